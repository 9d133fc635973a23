//! Words that a name can have or lack without becoming another: titles, particles, legal forms, and the prefixes of ships.

use std::sync::LazyLock;

use rustc_hash::FxHashMap;

use crate::letters::{Letters, Token, tokens};

const TITLES: &str = "mr, mrs, ms, miss, mme, mlle, monsieur, madame, herr, frau, senor, senora, sra, sir, dame, lord, dr, doctor, prof, \
    professor, eng, engineer, ing, phd, esq, jr, junior, sr, senior, ii, iii, president, minister, excellency, honourable, general, gen, \
    brigadier, brig, major, maj, colonel, col, lieutenant, lt, captain, capt, admiral, commander, sheikh, shaikh, shaykh, sheik, cheikh, \
    haji, hajji, hajj, hadji, alhaj, mullah, maulavi, mawlawi, maulana, qari, mufti, ayatollah, ип, الشيخ, الدكتور, الحاج, حاجي, اللواء, العميد";

const PARTICLES: &str = "al, el, es, ech, ez, ol, ul, ur, ud, ad, ar, as, ash, at, az, bin, ben, ibn, bint, binti, ould, de, del, della, di, da, dos, du, \
    la, las, los, van, von, der, den, ogly, oglu, kyzy, بن, ابن, بنت, ولد, آل";

const LEGAL_FORMS: &str = "co, company, corp, corporation, inc, incorporated, ltd, limited, llc, llp, lp, plc, pte, pty, pvt, private limited, \
    public limited, limited liability, limited partnership, joint stock, open joint stock, closed joint stock, public joint stock, \
    private joint stock, jsc, ojsc, cjsc, pjsc, pjs, ooo, oao, zao, pao, ao, too, tov, fgup, gup, eood, ood, doo, sro, sp zoo, sia, uab, \
    unitary enterprise, private unitary enterprise, state enterprise, slu, sociedad limitada unipersonal, \
    federal state unitary enterprise, state unitary enterprise, общество с ограниченной ответственностью, акционерное общество, \
    obshchestvo s ogranichennoy otvetstvennostyu, открытое, закрытое, публичное, государственная корпорация, гк, \
    gmbh, mbh, ag, kg, ev, aktiengesellschaft, \
    gesellschaft mit beschränkter haftung, sa, sas, sarl, sprl, bvba, bv, nv, ab, as, oy, spa, srl, sl, sal, sac, scs, ca, cv, rl, eu, s de rl, \
    s en c, s en cs, ltda, lda, limitada, cia, cie, compania, compagnie, sociedad anonima, sociedad limitada, capital variable, \
    sociedad de responsabilidad limitada, société anonyme, société à responsabilité limitée, società per azioni, anonim şirketi, \
    şirketi, sti, fze, fzc, fzco, fz, fzllc, free zone establishment, dmcc, wll, est, establishment, sdn, bhd, berhad, شركة, شرکت, 有限公司";

/// What Arabic and Russian put before the name of a group, as they put a legal form before that of a firm.
const GROUP_WORDS: &str = "حركة, تنظيم, منظمة, جماعة, لحركة, لتنظيم, لمنظمة, لجماعة, движение, движения, движению, \
    организация, организации, группировка, группировки, группировке";

/// What those words are in the English name of a group.
const ENGLISH_GROUP_WORDS: &str = "organization, organisation, movement, group";

/// The sounds that replace the `l` of the Arabic article before them.
const SUN_LETTERS: [&str; 10] = ["t", "th", "d", "dh", "r", "z", "s", "sh", "ch", "n"];

/// Each has the spellings and translations of one legal form.
const SAME_FORMS: [&str; 4] = [
    "co, company, cia, cie, compania, compagnie",
    "corp, corporation, inc, incorporated",
    "ltd, limited, ltda, limitada, llc, ooo, too, tov",
    "jsc, ojsc, cjsc, pjsc, pjs, ao, oao, zao, pao, stock",
];

const CONNECTIVES: &str = "the, of, and, for, in, de, del, des, du, la, las, le, les, los, el, al, ul, ol, bin, ibn, et, y, \
    e, und, für";

const SHIP_PREFIXES: &str = "mv, mt, ms, ss, fv, my, sv, motor vessel, motor tanker, vessel, tanker, ship, the, no";

/// What stands beside the name of a ship in payments.
const SHIPPING_WORDS: &str = "cargo, freight, voyage, voy, vsl, charter, hire, bunker, bunkers, bunkering, demurrage, \
    pilotage, towage, drydock, crew, aboard, onboard, imo, schiff, fracht, seefracht, ladung, navire, fret, cargaison, \
    buque, flete";

/// What stands beside a payee and is in no name. Longer English words are known from the dictionary.
const PAYEE_WORDS: &str = "for, from, to, by, via, with, of, on, in, mr, mrs, fbo, attn, ref, inv, iban, bic, vat, \
    usd, eur, gbp, chf, rub, aed, cny, jpy, für, fuer, pour, par, para, per, voor, miete, loyer, для, от, за, без, \
    ндс, перевод, оплата, платеж, возврат, إلى, من, عن, دفعة, تحويل, حوالة, تبرع, إيجار, فاتورة";

static OF_GROUPS: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[GROUP_WORDS]));
pub(crate) static OF_SHIPPING: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[SHIPPING_WORDS]));
pub(crate) static OF_PEOPLE: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[TITLES, PARTICLES]));
pub(crate) static OF_ORGANIZATIONS: LazyLock<Phrases> =
    LazyLock::new(|| Phrases::of(&[LEGAL_FORMS, GROUP_WORDS, CONNECTIVES]));
pub(crate) static OF_CRAFT: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[SHIP_PREFIXES]));

/// Whether a word only joins others. Any other minor word of a firm or a ship is a legal form or a prefix.
pub(crate) fn is_connective(letters: &[u8]) -> bool {
    static WORDS: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[CONNECTIVES, "my, no"]));
    WORDS.0.contains_key(letters)
}

/// Whether a word is a legal form, such as `SA`.
pub(crate) fn is_legal_form(letters: &[u8]) -> bool {
    static WORDS: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[LEGAL_FORMS]));
    WORDS.0.get(letters).is_some_and(|phrases| phrases.iter().any(|words| words.len() == 1))
}

/// Whether a word means a group or movement, such as `Движение`.
pub(crate) fn is_group_word(letters: &[u8]) -> bool {
    OF_GROUPS.0.contains_key(letters)
}

/// Whether a word is an English one for a group, such as `Movement`.
pub(crate) fn is_english_group_word(letters: &[u8]) -> bool {
    static WORDS: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[ENGLISH_GROUP_WORDS]));
    WORDS.0.contains_key(letters)
}

/// Whether the word at this place may be the article of `an-Nur` or `ut-Tahrir`.
pub(crate) fn is_assimilated_article(words: &[Token], at: usize) -> bool {
    let Some([word, next]) = words.get(at..=at + 1) else { return false };
    let [b'a' | b'e' | b'u', sound @ ..] = word.letters.as_slice() else { return false };
    SUN_LETTERS.iter().any(|letter| letter.as_bytes() == sound) && next.letters.starts_with(sound)
}

/// Whether it is a usual word beside a payee, such as `for`.
pub(crate) fn is_payee_word(letters: &[u8]) -> bool {
    static WORDS: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[PAYEE_WORDS]));
    WORDS.0.contains_key(letters)
}

/// Whether two words mean the same legal form, such as `Ltd` and `Limited`.
pub(crate) fn are_same_form(one: &[u8], other: &[u8]) -> bool {
    static FORMS: LazyLock<[Phrases; 4]> = LazyLock::new(|| SAME_FORMS.map(|words| Phrases::of(&[words])));
    FORMS.iter().any(|form| form.0.contains_key(one) && form.0.contains_key(other))
}

/// Whether a word is a title or an article. Other particles can be names: `Ben`, `Di`.
pub(crate) fn is_title(word: &Token) -> bool {
    static NO_NAMES: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[TITLES, "al, el"]));
    NO_NAMES.has(word)
}

/// Whether a word is a particle such as `al` or `van`, which stand in lower case within a name.
pub(crate) fn is_particle(word: &Token) -> bool {
    static WORDS: LazyLock<Phrases> = LazyLock::new(|| Phrases::of(&[PARTICLES]));
    WORDS.has(word)
}

/// Sequences of words, by their first word.
pub(crate) struct Phrases(FxHashMap<Letters, Vec<Vec<Letters>>>);

impl Phrases {
    fn of(lists: &[&str]) -> Self {
        let mut phrases = FxHashMap::<_, Vec<_>>::default();
        for phrase in lists.iter().flat_map(|list| list.split(',')) {
            let words: Vec<Letters> = tokens(phrase).into_iter().map(|token| token.letters).collect();
            phrases.entry(words.first().cloned().unwrap_or_default()).or_default().push(words);
        }
        Self(phrases)
    }

    pub(crate) fn has(&self, word: &Token) -> bool {
        self.longest(std::slice::from_ref(word)) > 0
    }

    /// The length of the longest phrase with which these words begin, or 0.
    pub(crate) fn longest(&self, words: &[Token]) -> usize {
        let phrases = words.first().and_then(|first| self.0.get(&first.letters)).into_iter().flatten();
        let found =
            phrases.filter(|phrase| words.iter().take(phrase.len()).map(|word| &word.letters).eq(phrase.iter()));
        found.map(Vec::len).max().unwrap_or(0)
    }
}
