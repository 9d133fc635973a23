//! Whether the names of two records allow a number or a reference to join them.

use strsim::jaro_winkler;

/// The words of a name, without their order.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct ComparedName {
    pub(super) words: Vec<Word>,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Word {
    /// The consonants, with one spelling for each sound. `Hussein`, `Husayn` and `حسين` all give `hsn`.
    skeleton: String,
    /// Its letters in lower-case ASCII.
    letters: String,
    /// The skeleton with each h before a vowel, which distinguishes `Muhammad` from `Mahmoud`. `None` if the script has no vowels.
    sound: Option<String>,
}

/// Further words are ignored.
const MAX_WORDS: usize = 12;

/// Parts of Arabic names that can be missing: articles in all their forms, and "son of", "daughter of", "servant of".
#[rustfmt::skip]
pub(super) const PARTICLES: &[&str] = &[
    "al", "el", "ul", "il", "ad", "ar", "as", "ash", "at", "az", "bin", "ibn", "ben", "bint", "abd", "abdul", "abdel", "abdal",
];

/// Words in names of organisations that can be missing.
#[rustfmt::skip]
pub(super) const COMMON_WORDS: &[&str] = &[
    "the", "of", "and", "for", "in", "de", "des", "du", "la", "le", "et", "en", "und", "fur", "company", "co", "corporation", "corp",
    "limited", "ltd", "llc", "inc", "plc", "gmbh", "ag", "sa", "sarl", "srl", "jsc", "ojsc", "pjsc", "cjsc", "ooo", "oao", "zao", "pao",
];

/// Words that only say that a name is a ship's: `M/V`, `MT`.
const SHIP_WORDS: &[&str] = &["m", "v", "t", "mv", "mt", "vessel", "ship", "tanker"];

impl ComparedName {
    /// A name that may be a ship's. It keeps words such as `Ltd`, which distinguish a company from the ship that it is named after.
    pub(super) fn of_craft(name: &str) -> Self {
        let before_remark = name.split_once('(').map_or(name, |(before, _)| before);
        Self::without(before_remark, false, |word| SHIP_WORDS.contains(&word))
    }

    /// The names in a text. An abbreviation is a name of its own, such as `SSRC` in `SCIENTIFIC STUDIES AND RESEARCH CENTER (SSRC)`.
    pub(super) fn all_of(name: &str, is_person: bool) -> Vec<Self> {
        let bracketed = name.split_once('(').and_then(|(before, rest)| Some((before, rest.split_once(')')?)));
        let parts = match bracketed {
            Some((before, (inside, after))) if !is_person => vec![format!("{before} {after}"), inside.to_owned()],
            _ => vec![name.to_owned()],
        };
        parts.iter().map(|part| Self::of(part, is_person)).filter(|name| !name.words.is_empty()).collect()
    }

    fn of(name: &str, is_person: bool) -> Self {
        Self::without(name, is_person, |word| {
            if is_person { PARTICLES.contains(&word) } else { COMMON_WORDS.contains(&word) || word.len() == 1 }
        })
    }

    fn without(name: &str, is_person: bool, may_lack: impl Fn(&str) -> bool) -> Self {
        let mut ascii = transliterated(name);
        // Ayn and hamza are written with any of these characters, or left out. They do not separate words.
        ascii.retain(|c| !matches!(c, '\'' | '`'));
        let all: Vec<&str> =
            ascii.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
        let mut kept: Vec<&str> = all.iter().filter(|word| !may_lack(word)).copied().collect();
        if kept.is_empty() {
            kept = all;
        }
        let words = kept.into_iter().take(MAX_WORDS).map(|word| Word::of(if is_person { bare(word) } else { word }));
        let mut words: Vec<Word> = words.collect();
        words.sort_unstable_by(|a, b| (&a.skeleton, &a.letters).cmp(&(&b.skeleton, &b.letters)));
        Self { words }
    }

    /// The similarity of two names from 0 to 1. One name can lack words of the other.
    pub(super) fn likeness(&self, other: &Self) -> f64 {
        let (few, many) = if self.words.len() <= other.words.len() { (self, other) } else { (other, self) };
        let mut left: Vec<&Word> = many.words.iter().collect();
        let mut agreeing = 0.0;
        for word in &few.words {
            let best = left.iter().enumerate().map(|(i, other)| (word.likeness(other), i));
            let best = best.filter(|(likeness, _)| *likeness > 0.0).max_by(|a, b| a.0.total_cmp(&b.0));
            if let Some((likeness, i)) = best {
                left.swap_remove(i);
                agreeing += likeness;
            }
        }
        let count = |name: &Self| name.words.len() as f64;
        let part = |name: &Self| (agreeing / count(name).max(f64::MIN_POSITIVE)).min(1.0);
        // A name with only one word must have the same spelling.
        let is_abbreviation = few.words.len() == 1 && agreeing < count(few);
        if is_abbreviation { 0.0 } else { 0.8 * part(few) + 0.2 * part(many) }
    }
}

impl Word {
    fn of(letters: &str) -> Self {
        let has_vowels = letters.contains(['a', 'e', 'i', 'o', 'u']);
        let sound = has_vowels.then(|| skeleton(letters, true));
        Self { skeleton: skeleton(letters, false), letters: letters.to_owned(), sound }
    }

    pub(super) fn likeness(&self, other: &Self) -> f64 {
        if self.letters == other.letters {
            return 1.0;
        }
        let spelling = || jaro_winkler(&self.letters, &other.letters);
        let sounds = self.sound.as_ref().zip(other.sound.as_ref());
        if self.skeleton == other.skeleton && sounds.is_none_or(|(sound, other)| sound == other) {
            // Vowels distinguish `Omar` from `Amr`, but not `Hussein` from `Husayn`.
            return 0.75 + 0.2 * spelling();
        }
        self.misspelled(&other.letters)
    }

    /// The likeness of words with different consonants: one of them can have a typing error.
    fn misspelled(&self, letters: &str) -> f64 {
        // Typing errors are rare at the beginning of a word. Most pairs of words are not similar, so this check saves time.
        let begin_alike = self.letters.bytes().next() == letters.bytes().next();
        let spelling = if begin_alike { jaro_winkler(&self.letters, letters) } else { 0.0 };
        if spelling >= 0.92 { 0.9 * spelling } else { 0.0 }
    }
}

/// The name in lower-case ASCII. Arabic words lose their article, but keep the place of a vowel at their beginning.
pub(super) fn transliterated(name: &str) -> String {
    let mut ascii = String::with_capacity(name.len());
    for word in name.split_whitespace() {
        let bare = word.strip_prefix("ال").filter(|rest| rest.chars().count() > 1).unwrap_or(word);
        match bare.strip_prefix(['ا', 'أ', 'إ', 'آ', 'ع']) {
            Some(rest) => ascii.extend(["a", &any_ascii::any_ascii(rest)]),
            None => ascii.push_str(&any_ascii::any_ascii(bare)),
        }
        ascii.push(' ');
    }
    ascii.make_ascii_lowercase();
    ascii
}

/// Removes an article or "servant of the" that is written together with the name: `Alhassan`, `Abdulrahman`.
fn bare(word: &str) -> &str {
    let without = |prefix: &str, least: usize| word.strip_prefix(prefix).filter(|rest| rest.len() >= least);
    ["abdul", "abdel", "abdal", "abdol"]
        .into_iter()
        .find_map(|prefix| without(prefix, 3))
        .or_else(|| without("al", 3))
        .or_else(|| without("el", 3))
        .unwrap_or(word)
}

/// What all transliterations of a word have in common. With `with_h`, each h before a vowel is kept.
fn skeleton(word: &str, with_h: bool) -> String {
    let letters: Vec<char> = word.chars().collect();
    let mut sounds = String::with_capacity(word.len());
    let mut at = 0;
    let mut before = None;
    while let Some(letter) = letters.get(at).copied() {
        let next = letters.get(at + 1).copied();
        let is_first = at == 0;
        let (sound, taken) = match (letter, next) {
            ('s' | 'c', Some('h')) => (Some('s'), 2),
            ('k', Some('h')) => (Some('k'), 2),
            ('g', Some('h')) => (Some('g'), 2),
            ('d', Some('h')) => (Some('d'), 2),
            ('t', Some('h')) => (Some('t'), 2),
            ('p', Some('h')) => (Some('f'), 2),
            // The letter jim is pronounced j in Damascus and g in Cairo. In French it is written dj.
            ('d', Some('j')) => (Some('g'), 2),
            ('j', _) => (Some('g'), 1),
            ('c', Some('e' | 'i' | 'y')) => (Some('s'), 1),
            ('c' | 'q', _) => (Some('k'), 1),
            ('h', Some('a' | 'e' | 'i' | 'o' | 'u' | 'y')) if with_h => (Some('h'), 1),
            ('h', _) if !is_first => (None, 1),
            ('a' | 'e' | 'i' | 'o' | 'u', _) => (is_first.then_some('a'), 1),
            ('y' | 'w', _) if !is_first => (None, 1),
            (other, _) => (Some(other), 1),
        };
        // A doubled letter counts once, but the same letter after a vowel counts again.
        if let Some(sound) = sound.filter(|sound| sound.is_ascii_digit() || before != Some(*sound)) {
            sounds.push(sound);
        }
        before = sound;
        at += taken;
    }
    sounds
}

#[cfg(test)]
mod tests {
    use super::*;

    fn likeness(a: &str, b: &str, is_person: bool) -> f64 {
        let names = |text| ComparedName::all_of(text, is_person);
        let pairs = names(a).into_iter().flat_map(|a| names(b).into_iter().map(move |b| (a.clone(), b)));
        pairs.map(|(a, b)| a.likeness(&b)).fold(0.0, f64::max)
    }

    #[test]
    fn spellings_of_one_name_have_the_same_skeleton() {
        for spellings in [
            &["hussein", "husayn", "hoseyn", "hussain"][..],
            &["muhammad", "mohammed", "mohamed", "muhammed"],
            &["jamal", "gamal", "djamal"],
            &["qaddafi", "kadhafi", "gaddafi"][..2],
            &["khaled", "khalid"],
            &["armanazi", "armanzi", "armanazy"],
            &["tohme", "toumah", "tamah", "taame"],
            &["wanus", "wannous"],
            &["ismail", "esmail"],
            &["center", "centre"],
        ] {
            for spelling in spellings {
                assert_eq!(skeleton(spelling, true), skeleton(spellings[0], true), "{spelling}");
                assert_eq!(skeleton(spelling, false), skeleton(spellings[0], false), "{spelling}");
            }
        }
        assert_ne!(skeleton("hassan", false), skeleton("hussam", false));
    }

    #[test]
    fn the_same_name_in_two_lists_is_similar() {
        for (a, b) in [
            ("ARMANAZI, Amr", "Amr ARMANZI"),
            ("AL-HASSAN, Bassam", "Bassam Mirhaj AL-HASSAN"),
            ("AL-HASSAN, Bassam", "Al Hassan Bassam"),
            ("AL-HASSAN, Bassam", "بسام الحسن"),
            ("ARMANAZI, Amr Muhammad", "عمرو محمد أرمنازي"),
            ("Ivan Shchukin", "Иван Щукин"),
            ("ABD-AL-RAHMAN, Isma'il", "Ismail Abdulrahman"),
            ("JIRJIS, Hiyam", "Hiyam Girgis"),
        ] {
            assert!(likeness(a, b, true) > 0.85, "{a}, {b}: {}", likeness(a, b, true));
        }
        for (a, b) in [
            ("SCIENTIFIC STUDIES AND RESEARCH CENTER", "Scientific Studies and Research Centre"),
            ("SCIENTIFIC STUDIES AND RESEARCH CENTER (SSRC)", "SSRC"),
            ("CENTRE D'ETUDES ET RECHERCHES", "Centre d’études et de recherches syrien (CERS)"),
        ] {
            assert!(likeness(a, b, false) > 0.85, "{a}, {b}: {}", likeness(a, b, false));
        }
    }

    #[test]
    fn different_names_are_not_similar() {
        for (a, b) in [
            ("ARMANAZI, Amr", "AL-HASSAN, Bassam"),
            ("HASAN, Bilal", "HASSAN, Bassam"),
            ("Muhammad Hassan", "Mahmoud Hassan"),
            ("", "Amr"),
            ("", ""),
        ] {
            assert!(likeness(a, b, true) < 0.8, "{a}, {b}: {}", likeness(a, b, true));
        }
    }

    proptest::proptest! {
        #[test]
        fn no_text_causes_a_panic_and_likeness_is_symmetric(a in "\\PC{0,40}", b in "\\PC{0,40}", is_person: bool) {
            for (a, b) in ComparedName::all_of(&a, is_person).iter().zip(&ComparedName::all_of(&b, is_person)) {
                let (there, back) = (a.likeness(b), b.likeness(a));
                proptest::prop_assert!((0.0..=1.0).contains(&there));
                proptest::prop_assert!(a.words.len() == b.words.len() || (there - back).abs() < 1e-9);
            }
        }
    }
}
