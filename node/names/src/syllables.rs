//! Korean and Chinese names: a family name of one syllable, and a given name of one or two.
//!
//! Their syllables are few and short, so one other letter makes another name, while another romanisation can change
//! most letters. So a spelling is read back into all the syllables that it may stand for, and these are compared.

mod chinese;
mod korean;
mod romanisation;

use smallvec::SmallVec;

use self::romanisation::{Romanisation, Syllable};
use crate::letters::{Script, Token};

/// Two long syllables.
const GIVEN_NAME_MAX_LETTERS: usize = 13;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Language {
    Korean,
    Chinese,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SyllableName {
    language: Language,
    family: Syllable,
    given: (Syllable, Option<Syllable>),
}

/// All readings of a name, sorted. A name of another culture has none, and neither have most with a typing error.
#[derive(Debug, Clone, Default)]
pub(crate) struct Readings(Box<[SyllableName]>);

/// What the syllables say of two names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Syllables {
    Same,
    Different,
    /// One of them is neither Korean nor Chinese.
    Unknown,
}

impl Readings {
    /// The family name is the first or the last of the words. A comma says that it is the last.
    pub(crate) fn of(words: &[&Token], ends_with_family: bool) -> Self {
        let mut all = Vec::new();
        if let [first, .., last] = words
            && words.len() <= 3
        {
            if ends_with_family || last.script == Script::Latin {
                add(last, words.split_at(words.len() - 1).0, &mut all);
            }
            // Lists can have the comma after the given name.
            if !ends_with_family || all.is_empty() {
                add(first, words.split_at(1).1, &mut all);
            }
        }
        all.sort_unstable();
        all.dedup();
        Self(all.into())
    }

    pub(crate) fn compare(&self, other: &Self) -> Syllables {
        if self.0.is_empty() || other.0.is_empty() {
            return Syllables::Unknown;
        }
        if self.0.iter().any(|reading| other.0.binary_search(reading).is_ok()) {
            return Syllables::Same;
        }
        Syllables::Different
    }

    /// Two syllables occur in texts by chance.
    pub(crate) fn with_three_syllables(self) -> Self {
        Self(self.0.into_iter().filter(|reading| reading.given.1.is_some()).collect())
    }

    pub(crate) fn is_only_korean(&self) -> bool {
        self.is_in(Language::Korean) && !self.is_in(Language::Chinese)
    }

    fn is_in(&self, language: Language) -> bool {
        self.0.iter().any(|reading| reading.language == language)
    }

    /// Names with the same syllables share one of these.
    pub(crate) fn keys(&self) -> impl Iterator<Item = [[u8; 2]; 3]> {
        self.0.iter().map(|it| [it.family, it.given.0, it.given.1.unwrap_or(Syllable::MAX)].map(u16::to_le_bytes))
    }
}

fn add(family: &Token, given: &[&Token], all: &mut Vec<SyllableName>) {
    let letters: usize = given.iter().map(|word| word.letters.len()).sum();
    if letters > GIVEN_NAME_MAX_LETTERS || given.iter().any(|word| word.script != family.script) {
        return;
    }
    let has_initial = |word: &&Token| word.script == Script::Latin && word.letters.len() == 1;
    if given.iter().any(has_initial) {
        return;
    }
    let mut read = |language, families: &Romanisation, system: &Romanisation| {
        let before = all.len();
        for family in families.syllables(&family.letters).iter().copied() {
            all.extend(given_names(given, system).into_iter().map(|given| SyllableName { language, family, given }));
        }
        all.len() > before
    };
    match family.script {
        Script::Hangul => drop(read(Language::Korean, &korean::REVISED, &korean::REVISED)),
        Script::Han => drop(read(Language::Chinese, &chinese::PINYIN, &chinese::PINYIN)),
        // Cyrillic has systems of its own, in which `н` is `ng`.
        Script::Latin if given.iter().any(|word| word.written.contains(|c| matches!(c, 'Α'..='ӿ'))) => {}
        Script::Latin => {
            read(Language::Korean, &korean::FAMILY, &korean::ANY);
            // Many spellings are valid in both. Pinyin writes a given name as one word, and Wade-Giles as two.
            if !read(Language::Chinese, &chinese::PINYIN_FAMILY, &chinese::PINYIN) || given.len() > 1 {
                read(Language::Chinese, &chinese::WADE_GILES_FAMILY, &chinese::WADE_GILES);
            }
        }
        Script::Arabic | Script::Other => {}
    }
}

/// One word is two syllables only if it cannot be one: `Myong` is not `Mi Yong`.
fn given_names(words: &[&Token], system: &Romanisation) -> SmallVec<[(Syllable, Option<Syllable>); 16]> {
    let both = |(first, second): (&[u8], &[u8])| {
        let seconds = system.syllables(second);
        system.syllables(first).iter().flat_map(move |first| seconds.iter().map(|second| (*first, Some(*second))))
    };
    match words {
        [first, second] => both((&first.letters, &second.letters)).collect(),
        [only] => match system.syllables(&only.letters) {
            [] => (1..only.letters.len()).map(|at| only.letters.split_at(at)).flat_map(both).collect(),
            whole => whole.iter().map(|syllable| (*syllable, None)).collect(),
        },
        _ => SmallVec::new(),
    }
}
