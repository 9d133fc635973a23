//! Finds the few listed names that are worth comparing with a customer's.
//!
//! Each word has keys: its spelling and sounds, these with one letter deleted, and its consonants. Words that share a key are compared. A
//! name is chosen if it has enough words that are alike.

use std::borrow::Cow;
use std::hash::BuildHasher as _;
use std::sync::{Arc, OnceLock};

use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

use crate::arabic;
use crate::letters::{Letters, Script, Token};
use crate::name::{Class, Name, Places, Term};
use crate::sound::{consonants, skeleton};
use crate::word::Word;

/// One common word of this rarity is enough to choose a name.
const RARE_BITS: f32 = 9.0;
/// The common words must have this share of the rarity of the customer's name.
const SHARE_MIN: f32 = 0.36;
/// In longer words, no letter is deleted.
const DELETION_MAX_LETTERS: usize = 32;
/// A shorter word is hardly two words in another spelling.
const TWO_WORDS_MIN_LETTERS: usize = 7;

/// The names of one class.
pub(crate) struct Index {
    pub(crate) class: Class,
    pub(crate) names: Vec<Name>,
    words: Vec<IndexedWord>,
    /// Positions in `words`, by the hashes of their keys.
    by_key: FxHashMap<u32, SmallVec<[u32; 2]>>,
}

struct IndexedWord {
    word: Arc<Word>,
    /// Whether it occurs only as neighbours written together.
    is_joined: bool,
    /// See [`needs_deletions`].
    has_deletions: bool,
    /// Positions in `names`.
    names: SmallVec<[u32; 2]>,
    alike: OnceLock<Vec<Alike>>,
}

/// The position of a word that is like another, and whether that alone is enough to choose its names.
type Alike = (u32, bool);

/// The flag says whether the listed word is joined. Such words are many, and like few others.
#[derive(Clone, Copy, Hash)]
enum Key {
    Whole,
    Spelling,
    Consonants(bool),
    /// Also says whether the listed word is in the Arabic script. Only words of the other script look for it.
    Skeleton(bool, bool),
}

impl Index {
    pub(crate) fn new(class: Class, names: impl Iterator<Item = Vec<Token>>) -> Self {
        let mut words: Vec<IndexedWord> = Vec::new();
        let mut known = FxHashMap::<(Letters, Script, bool), (usize, Arc<Word>)>::default();
        let add = |(tokens, number): (Vec<Token>, u32)| {
            let mut positions = SmallVec::<[usize; 16]>::new();
            let name = Name::with(tokens, class, |letters, script, is_korean| {
                let (position, word) = known.entry((letters.into(), script, is_korean)).or_insert_with(|| {
                    let word = Arc::new(Word::new(letters, script, is_korean, class.counts()));
                    words.push(IndexedWord {
                        word: Arc::clone(&word),
                        is_joined: true,
                        has_deletions: false,
                        names: SmallVec::new(),
                        alike: OnceLock::new(),
                    });
                    (words.len() - 1, word)
                });
                positions.push(*position);
                Arc::clone(word)
            });
            for (term, position) in name.terms.iter().zip(positions).filter(|(term, _)| term.places & name.main != 0) {
                if let Some(word) = words.get_mut(position) {
                    word.is_joined &= term.is_joined();
                    word.has_deletions |= needs_deletions(term, &name);
                    word.names.push(number);
                }
            }
            name
        };
        let names = names.zip(0..).map(add).collect();
        let mut by_key = FxHashMap::<_, SmallVec<_>>::default();
        for (indexed, position) in words.iter().zip(0..) {
            let IndexedWord { word, is_joined, has_deletions, .. } = indexed;
            let whole = (!is_joined).then(|| hash(Key::Whole, &word.letters));
            for key in keys(word, *has_deletions, &[*is_joined], word.script == Script::Arabic).into_iter().chain(whole)
            {
                by_key.entry(key).or_default().push(position);
            }
        }
        Self { class, names, words, by_key }
    }

    /// Positions in `names`.
    pub(crate) fn candidates(&self, asked: &Name) -> Vec<usize> {
        // For each name: the customer's words that it has, and whether one of them is rare.
        let mut common = FxHashMap::<u32, (Places, bool)>::with_capacity_and_hasher(400, FxBuildHasher);
        for term in asked.terms.iter().filter(|term| term.places & asked.main != 0) {
            for (position, is_rare) in self.alike(term, asked).iter().copied() {
                let Some(listed) = self.words.get(position as usize) else { continue };
                for name in &listed.names {
                    let (places, has_rare) = common.entry(*name).or_default();
                    (*places, *has_rare) = (*places | term.places, *has_rare || is_rare);
                }
            }
        }
        let outside_brackets = asked.main & !asked.bracketed;
        let long_words = asked
            .words(outside_brackets)
            .filter(|term| term.word.letters.len() > 1 && term.word.value.is_none())
            .count();
        let (words_min, bits_min) = (long_words.min(2), SHARE_MIN * asked.rarity(outside_brackets));
        let chosen = common.into_iter().filter(|(_, (places, has_rare))| {
            (*has_rare || (places & asked.main).count_ones() as usize >= words_min) && asked.rarity(*places) >= bits_min
        });
        chosen.map(|(name, _)| name as usize).collect()
    }

    /// The result is kept for a word that the lists have, too, because most customers have such words.
    fn alike(&self, term: &Term, asked: &Name) -> Cow<'_, [Alike]> {
        let spelled = self.by_key.get(&hash(Key::Whole, &term.word.letters)).filter(|_| !term.is_joined());
        let mut spelled = spelled.into_iter().flatten().filter_map(|position| self.words.get(*position as usize));
        match spelled.find(|listed| listed.word == term.word) {
            Some(listed) => Cow::Borrowed(listed.alike.get_or_init(|| self.search(term, asked))),
            None => Cow::Owned(self.search(term, asked)),
        }
    }

    fn search(&self, term: &Term, asked: &Name) -> Vec<Alike> {
        let may_be_two = !term.is_joined() && term.word.letters.len() >= TWO_WORDS_MIN_LETTERS;
        let joined: &[bool] = if may_be_two { &[false, true] } else { &[false] };
        let keys = keys(&term.word, needs_deletions(term, asked), joined, term.word.script != Script::Arabic);
        let mut found: Vec<u32> = keys.iter().filter_map(|key| self.by_key.get(key)).flatten().copied().collect();
        found.sort_unstable();
        found.dedup();
        let alike = |position: u32| {
            let listed = self.words.get(position as usize)?;
            let (_, cost) = term.word.likeness_joined(&listed.word, (term.is_joined(), listed.is_joined))?;
            Some((position, term.word.rarity.min(listed.word.rarity) - cost / 2.0 >= RARE_BITS))
        };
        found.into_iter().filter_map(alike).collect()
    }
}

/// Words that are written together need keys with a deleted letter only if the name has nothing else to be found by.
fn needs_deletions(term: &Term, name: &Name) -> bool {
    !term.is_joined() || name.main & !term.places == 0
}

/// The last two arguments are the flags of [`Key`].
fn keys(word: &Word, has_deletions: bool, joined: &[bool], is_arabic: bool) -> SmallVec<[u32; 64]> {
    let mut keys = SmallVec::<[u32; 64]>::new();
    let mut add = |key: Key, letters: &[u8]| keys.push(hash(key, letters));
    for (n, spelling) in [&word.letters].into_iter().chain(&word.sounds).enumerate() {
        add(Key::Spelling, spelling);
        if n < 2 && has_deletions && (4..=DELETION_MAX_LETTERS).contains(&spelling.len()) {
            for at in 0..spelling.len() {
                let mut shorter = Letters::from_slice(spelling);
                shorter.remove(at);
                add(Key::Spelling, &shorter);
            }
        }
    }
    for joined in joined.iter().copied() {
        if word.script == Script::Arabic {
            arabic::skeletons(&word.letters)
                .iter()
                .for_each(|skeleton| add(Key::Skeleton(joined, is_arabic), skeleton));
            continue;
        }
        for sound in &word.sounds {
            add(Key::Consonants(joined), &consonants(sound).collect::<Letters>());
            add(Key::Skeleton(joined, is_arabic), &skeleton(sound));
        }
    }
    keys.sort_unstable();
    keys.dedup();
    keys
}

fn hash(key: Key, letters: &[u8]) -> u32 {
    FxBuildHasher.hash_one((key, letters)) as u32
}

#[cfg(test)]
mod tests;
