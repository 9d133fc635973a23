//! A name that is prepared for comparisons.

use std::sync::{Arc, LazyLock};

use comity_core::subjects::subject::SubjectKind;
use rustc_hash::FxHashSet;
use smallvec::SmallVec;

use crate::letters::{Letters, Script, Token};
use crate::minor_words;
use crate::rarity::{self, Rarity};
use crate::syllables::Readings;
use crate::word::{Outline, Word};

/// A bit for each word of a name.
pub(crate) type Places = u64;
/// Further words are ignored.
pub(crate) const WORDS_MAX: usize = Places::BITS as usize - 1;

/// Kinds of subjects whose names are read in the same way.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Class {
    Person,
    Organization,
    Craft,
}

impl Class {
    pub(crate) const ALL: [Self; 3] = [Self::Person, Self::Organization, Self::Craft];

    pub(crate) fn of(kind: SubjectKind) -> Self {
        match kind {
            SubjectKind::Person => Self::Person,
            SubjectKind::Organization | SubjectKind::PublicBody => Self::Organization,
            SubjectKind::Vessel | SubjectKind::Aircraft => Self::Craft,
        }
    }

    pub(crate) fn counts(self) -> &'static Rarity {
        if self == Self::Person { &rarity::OF_PEOPLE } else { &rarity::OF_ORGANIZATIONS }
    }
}

#[derive(Debug, Clone)]
pub(crate) struct Name {
    pub(crate) class: Class,
    /// Its words as they are written. A family name that stood before a comma is at the end.
    pub(crate) written: Vec<String>,
    /// Each word, then neighbouring words written together, and then other forms of both.
    pub(crate) terms: Vec<Term>,
    /// All words but titles, particles and legal forms.
    pub(crate) main: Places,
    /// The words that a search must find. Unlike `main`, this can be one word of a person's two.
    pub(crate) needed: Places,
    pub(crate) bracketed: Places,
    /// The words of a person's name that stood before a comma.
    pub(crate) surname: Places,
    /// The word that a short field may have cut, if the name is long enough for that.
    pub(crate) cut: Places,
    pub(crate) is_korean: bool,
    pub(crate) readings: Readings,
    /// Whether a list has it as a subject's primary name.
    pub(crate) is_primary: bool,
    /// Whether it is a listed name with a remark. The index also has it without.
    pub(crate) has_remark: bool,
    /// Whether it is any text.
    pub(crate) is_text: bool,
    /// Whether an index has read it. That then remembers what its words find.
    pub(crate) shares_words: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct Term {
    pub(crate) places: Places,
    pub(crate) word: Arc<Word>,
    pub(crate) outline: Outline,
    /// Whether it is only what the written word may be without its inflection.
    pub(crate) is_base_form: bool,
}

impl Term {
    pub(crate) fn is_joined(&self) -> bool {
        !self.places.is_power_of_two()
    }

    pub(crate) fn is_patronymic(&self) -> bool {
        self.word.letters.ends_with(b"vich") || self.word.letters.ends_with(b"vna")
    }

    /// Whether a search for this term finds a word, or neighbouring words written together.
    pub(crate) fn finds(&self, other: &Word, is_joined: bool) -> bool {
        let likeness = self.word.likeness_joined(other, (self.is_joined(), is_joined));
        likeness.is_some_and(|(_, cost)| self.word.is_close(other, cost, self.is_joined() || is_joined))
    }
}

/// An organisation's name needs a word of this rarity, or three words.
const DISTINCTIVE_BITS: f32 = 6.0;
/// A name with fewer letters was not cut by a field.
const CUT_MIN_LETTERS: usize = 14;

const KOREAN_FAMILY_NAMES: &str = "kim gim lee ri yi rhee pak park bak choe choi jong chong jung jeong chung kang gang jo cho yun yoon \
    jang chang rim lim im han o oh so seo sin shin kwon gwon hwang an ahn song ryu yoo hong jon chon jeon ko go mun moon son paek baek ho heo";

impl Name {
    pub(crate) fn new(tokens: Vec<Token>, class: Class) -> Self {
        Self::with(tokens, class, |letters, script, is_korean| {
            Arc::new(Word::new(letters, script, is_korean, class.counts()))
        })
    }

    /// `word` takes the first arguments of [`Word::new`]. It lets many names share their words, and is called once for
    /// each of [`Self::terms`], in their order.
    pub(crate) fn with(
        tokens: Vec<Token>,
        class: Class,
        mut word: impl FnMut(&[u8], Script, bool) -> Arc<Word>,
    ) -> Self {
        let mut tokens = merge_tokens(tokens, class);
        tokens.truncate(WORDS_MAX);
        if class == Class::Organization {
            add_plain_articles(&mut tokens);
        }
        let count = tokens.len();
        let comma = tokens.iter().position(|token| token.follows_comma).filter(|_| class == Class::Person).unwrap_or(0);
        tokens.rotate_left(comma);
        let (main, needed) = main_words(&tokens, class);
        let readings = if class == Class::Person { readings(&tokens, comma == 1) } else { Readings::default() };
        let is_korean = readings.is_only_korean() || is_korean(&tokens, main, class);

        let mut terms = Vec::with_capacity(2 * count + 1);
        let mut base_forms = Vec::new();
        let mut term = |places, letters: &[u8], script, is_base_form| {
            let word = word(letters, script, is_korean);
            Term { places, outline: word.outline, word, is_base_form }
        };
        for length in 1..=count.min(3) {
            // The family name can also be written together with the given name after it.
            let starts = if comma > 0 && length == 2 { count } else { count + 1 - length };
            for start in 0..starts {
                let places = (start..start + length).fold(0, |places, at| places | (1 << (at % count)));
                let words = || tokens.iter().cycle().skip(start).take(length);
                let script = words().next().map_or(Script::Latin, |token| token.script);
                let is_usual = length < 3 || main & (2 << start) == 0 || words().all(|token| token.letters.len() < 5);
                if is_usual && words().all(|token| token.script == script) {
                    let joined = |first: &Letters| -> Letters {
                        first.iter().chain(words().skip(1).flat_map(|token| &token.letters)).copied().collect()
                    };
                    let Some(first) = words().next() else { continue };
                    terms.push(term(places, &joined(&first.letters), script, false));
                    // Only Arabic inflects the beginning of a word, which is also that of joined words.
                    if length == 1 || script == Script::Arabic {
                        base_forms.extend(first.base_forms.iter().map(|form| (places, joined(form), script)));
                    }
                }
            }
        }
        terms.extend(base_forms.iter().map(|(places, letters, script)| term(*places, letters, *script, true)));
        let bracketed = tokens.iter().rev().fold(0, |places, token| (places << 1) | Places::from(token.is_bracketed));
        let is_long = tokens.iter().map(|token| token.letters.len()).sum::<usize>() >= CUT_MIN_LETTERS;
        let cut = if is_long { 1 << (count - 1 - comma) } else { 0 };
        let written = tokens.into_iter().map(|token| token.written).collect();
        Self {
            class,
            written,
            terms,
            main,
            needed,
            bracketed,
            surname: ((1 << comma) - 1) << (count - comma),
            cut,
            is_korean,
            readings,
            is_primary: false,
            has_remark: false,
            is_text: false,
            shares_words: false,
        }
    }

    pub(crate) fn all(&self) -> Places {
        (1 << self.written.len()) - 1
    }

    /// The main words outside brackets, or else all of them.
    pub(crate) fn core(&self) -> Places {
        Some(self.main & !self.bracketed).filter(|places| *places != 0).unwrap_or(self.main)
    }

    /// The single words at these places.
    pub(crate) fn words(&self, places: Places) -> impl Iterator<Item = &Term> {
        self.terms.iter().take(self.written.len()).filter(move |term| term.places & places != 0)
    }

    /// The letters of the words at these places, without spaces.
    pub(crate) fn letters(&self, places: Places) -> Letters {
        self.words(places).flat_map(|term| term.word.letters.iter().copied()).collect()
    }

    /// The rarity of the main words at these places, in bits.
    pub(crate) fn rarity(&self, places: Places) -> f32 {
        self.words(places & self.main).map(|term| term.word.rarity).sum()
    }

    /// The minor words that say what bears the name.
    pub(crate) fn marks(&self) -> impl Iterator<Item = &[u8]> {
        let words = self.words(!self.main).map(|term| term.word.letters.as_slice());
        words.filter(|letters| !minor_words::is_connective(letters))
    }

    pub(crate) fn has_legal_form(&self) -> bool {
        self.marks().any(|mark| !minor_words::is_group_word(mark))
    }

    /// Whether all words of the name are common ones, as in `Trading Company`.
    pub(crate) fn has_only_common_words(&self) -> bool {
        let mut words = self.words(self.main).map(|term| &term.word);
        self.main.count_ones() < 3 && words.all(|word| word.is_frequent && word.rarity < DISTINCTIVE_BITS)
    }

    pub(crate) fn text(&self, places: Places) -> String {
        let words = self.written.iter().enumerate().filter(|(at, _)| places & (1 << at) != 0);
        words.map(|(_, word)| word.as_str()).collect::<Vec<_>>().join(" ")
    }
}

/// Makes one word of `Abd al` and of `S.A.`.
pub(crate) fn merge_tokens(tokens: Vec<Token>, class: Class) -> Vec<Token> {
    let mut words: Vec<Token> = Vec::with_capacity(tokens.len());
    let mut follows_letter = false;
    for token in tokens {
        let is_letter =
            class != Class::Person && token.script == Script::Latin && matches!(*token.letters, [b'a'..=b'z']);
        let is_article =
            matches!(*token.letters, [b'a' | b'e' | b'u', b'l' | b'r' | b's']) || *token.letters == *b"allah";
        match words.last_mut().filter(|_| !token.follows_comma) {
            Some(last) if (follows_letter && is_letter) || (is_article && *last.letters == *b"abd") => {
                last.written.extend([" ", &token.written]);
                last.letters.extend(token.letters);
            }
            _ => words.push(token),
        }
        // A ship's name can begin with a letter, too: `M.T. S-Tern`.
        let is_prefix = |word: &Token| class == Class::Craft && matches!(word.letters.as_slice(), b"mv" | b"mt");
        follows_letter = is_letter && !words.last().is_some_and(is_prefix);
    }
    words
}

/// Lets `Ash-Sham` be `Al-Sham`, too. That is only a guess, because `Ash` and `An` are also words of their own.
fn add_plain_articles(tokens: &mut [Token]) {
    for at in 0..tokens.len() {
        if minor_words::is_assimilated_article(tokens, at)
            && let Some(article) = tokens.get_mut(at)
        {
            article.base_forms.push(Letters::from_slice(b"al"));
        }
    }
}

/// [`Name::main`] and [`Name::needed`].
pub(crate) fn main_words(tokens: &[Token], class: Class) -> (Places, Places) {
    let phrases = match class {
        Class::Person => &minor_words::OF_PEOPLE,
        Class::Organization => &minor_words::OF_ORGANIZATIONS,
        Class::Craft => &minor_words::OF_CRAFT,
    };
    let all: Places = (1 << tokens.len()) - 1;
    let is_number = |token: &Token| token.script == Script::Latin && token.letters.iter().all(u8::is_ascii_digit);
    let minor = tokens.iter().enumerate().map(|(at, token)| {
        let length =
            if is_number(token) && class == Class::Person { 1 } else { phrases.longest(tokens.split_at(at).1) };
        ((1 << length) - 1) << at
    });
    let main = minor.fold(all, |main, minor: Places| main & !minor);
    // `Ben Smith` and `Li Bin` have no particle.
    let least = if class == Class::Person { 2 } else { 1 };
    // A list may have the word for a movement in Latin letters, as a main word: `Harakat`.
    let is_needed = |token: &Token| is_number(token) || minor_words::is_group_word(&token.letters);
    let needed = tokens.iter().rev().fold(0, |places, token| (places << 1) | Places::from(is_needed(token)));
    (if main.count_ones() < least { all } else { main }, if main == 0 { all } else { main | needed })
}

/// Only titles are left out: `Bin` and `De` are syllables, too.
fn readings(tokens: &[Token], ends_with_family: bool) -> Readings {
    let words = tokens.iter().filter(|word| !word.is_bracketed && !minor_words::is_title(word));
    Readings::of(&words.take(4).collect::<SmallVec<[_; 4]>>(), ends_with_family)
}

fn is_korean(tokens: &[Token], main: Places, class: Class) -> bool {
    static NAMES: LazyLock<FxHashSet<&[u8]>> =
        LazyLock::new(|| KOREAN_FAMILY_NAMES.split(' ').map(str::as_bytes).collect());
    let is_family_name = |token: &Token| NAMES.contains(token.letters.as_slice());
    tokens.iter().any(|token| token.script == Script::Hangul)
        || (class == Class::Person
            && main.count_ones() <= 3
            && tokens.iter().any(|token| token.script == Script::Latin && is_family_name(token)))
}
