//! Finds the few listed names that are worth comparing with a customer's.
//!
//! Each word has keys: its spelling and sounds, these with one letter deleted, and its consonants. Words that share a key are compared. A
//! name is chosen if it has enough words that are alike.

use std::borrow::Cow;
use std::hash::BuildHasher as _;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

use crate::arabic;
use crate::letters::{Letters, Script, Token};
use crate::name::{Class, Name, Places, Term};
use crate::recent::{Recent, SharedRecent};
use crate::sound::{consonants, skeleton};
use crate::table::Table;
use crate::word::Word;

/// One common word of this rarity is enough to choose a name.
const RARE_BITS: f32 = 9.0;
/// The common words must have this share of the rarity of the customer's name.
const SHARE_MIN: f32 = 0.36;
/// Pairs are not sought by a word that more names have, since their number grows with its square.
const HOLDERS_MAX: usize = 1_000;
/// While pairs are sought, most rarer words are asked for once, so what they find is not kept.
const KEPT_HOLDERS_MIN: usize = 3;
/// In longer words, no letter is deleted.
const DELETION_MAX_LETTERS: usize = 32;
/// A shorter word is hardly two words in another spelling.
const TWO_WORDS_MIN_LETTERS: usize = 7;

/// The names of one class.
pub(crate) struct Index {
    pub(crate) class: Class,
    /// Empty unless it keeps them.
    pub(crate) names: Vec<Name>,
    /// For each name, the number of its [core](Name::core) words.
    lengths: Vec<u8>,
    words: Vec<IndexedWord>,
    spellings: Vec<u8>,
    /// Positions in `words`, by the hashes of their keys.
    by_key: Table,
    /// The positions of names, by the positions of their words.
    by_word: Table,
    /// The words of recent texts, and what each has found. Texts have many words, and mostly the same.
    text_words: SharedRecent<(Letters, Script, bool), Arc<Word>, 3_000>,
    text_searches: SharedRecent<SoughtWord, (Arc<Word>, Vec<Alike>), 3_000>,
}

struct IndexedWord {
    form: Form,
    /// Whether it occurs only as neighbours written together.
    is_joined: bool,
    /// See [`needs_deletions`].
    has_deletions: bool,
}

/// Joined words are most of all words, and are seldom compared. So an index that keeps no names has only their spellings.
enum Form {
    /// With its place in [`Index::spellings`].
    Spelled(Range<u32>, Script, bool),
    Ready(Box<(Arc<Word>, KeptSearch)>),
}

/// The words that are like a listed one, once it has been asked for.
type KeptSearch = OnceLock<Box<[Alike]>>;

/// A word that is like another.
#[derive(Clone, Copy)]
struct Alike {
    position: u32,
    /// Whether that alone is enough to choose its names.
    is_rare: bool,
    /// See [`Word::is_close`].
    is_close: bool,
    /// Whether it is neighbours written together.
    is_joined: bool,
}

/// What recent searches have found in one index. Each value holds its word, so that no other gets its address.
#[derive(Default)]
pub(crate) struct SearchedWords(Recent<SoughtWord, (Arc<Word>, Vec<Alike>), 50_000>);

/// The address of an asked word, whether it is joined, and whether it [`needs_deletions`].
type SoughtWord = (usize, bool, bool);

/// Which of the asked words a name has.
#[derive(Clone, Copy, Default)]
pub(crate) struct Common {
    pub(crate) alike: Places,
    pub(crate) close: Places,
    pub(crate) has_rare: bool,
    /// Whether one of them may stand for two of the name's words.
    pub(crate) has_joined: bool,
}

/// The flag says whether the listed word is joined. Such words are many, and like few others.
#[derive(Clone, Copy, Hash)]
enum Key {
    Whole,
    Spelling,
    Consonants(bool),
    /// Also says whether the listed word is in the Arabic script. Only words of the other script look for it.
    Skeleton(bool, bool),
}

impl IndexedWord {
    fn word(&self, class: Class, spellings: &[u8]) -> Cow<'_, Arc<Word>> {
        match &self.form {
            Form::Spelled(place, script, is_korean) => {
                let letters = spellings.get(place.start as usize..place.end as usize).unwrap_or_default();
                Cow::Owned(Arc::new(Word::new(letters, *script, *is_korean, class.counts())))
            }
            Form::Ready(ready) => Cow::Borrowed(&ready.0),
        }
    }
}

impl Index {
    pub(crate) fn new(class: Class, listed: impl Iterator<Item = Vec<Token>>, keeps_names: bool) -> Self {
        let (mut names, mut lengths, mut by_word) = (Vec::new(), Vec::new(), Vec::new());
        let (mut words, mut spellings) = (Vec::<IndexedWord>::new(), Vec::new());
        let mut known = FxHashMap::<(Letters, Script, bool), usize>::default();
        for (tokens, number) in listed.zip(0..) {
            let mut positions = SmallVec::<[usize; 16]>::new();
            let name = Name::with(tokens, class, |letters, script, is_korean| {
                let position = *known.entry((letters.into(), script, is_korean)).or_insert(words.len());
                positions.push(position);
                words.get(position).map(|known| known.word(class, &spellings).into_owned()).unwrap_or_else(|| {
                    let start = spellings.len() as u32;
                    spellings.extend_from_slice(letters);
                    let form = Form::Spelled(start..spellings.len() as u32, script, is_korean);
                    words.push(IndexedWord { form, is_joined: true, has_deletions: false });
                    Arc::new(Word::new(letters, script, is_korean, class.counts()))
                })
            });
            for (term, position) in name.terms.iter().zip(positions) {
                let Some(word) = words.get_mut(position) else { continue };
                if (keeps_names || !term.is_joined()) && matches!(word.form, Form::Spelled(..)) {
                    word.form = Form::Ready(Box::new((Arc::clone(&term.word), OnceLock::new())));
                }
                if term.places & (name.main | name.needed) != 0 {
                    word.is_joined &= term.is_joined();
                    word.has_deletions |= needs_deletions(term, &name);
                    by_word.push((position as u32, number));
                }
            }
            lengths.push(name.core().count_ones() as u8);
            names.extend(keeps_names.then_some(name));
        }
        drop(known);
        let mut by_key = Vec::new();
        for (indexed, position) in words.iter().zip(0..) {
            let word = indexed.word(class, &spellings);
            let keys = keys(&word, indexed.has_deletions, &[indexed.is_joined], word.script == Script::Arabic);
            let whole = (!indexed.is_joined).then(|| hash(Key::Whole, &word.letters));
            by_key.extend(keys.into_iter().chain(whole).map(|key| (key, position)));
        }
        Self {
            class,
            names,
            lengths,
            words,
            spellings,
            by_key: Table::new(by_key),
            by_word: Table::new(by_word),
            text_words: SharedRecent::default(),
            text_searches: SharedRecent::default(),
        }
    }

    /// The words of a text, read as a name of this class.
    pub(crate) fn text(&self, tokens: Vec<Token>) -> Name {
        let word = |letters: &[u8], script, is_korean| {
            let new = || Arc::new(Word::new(letters, script, is_korean, self.class.counts()));
            match has_number(letters) {
                true => new(),
                false => self.text_words.get_or_insert_with((letters.into(), script, is_korean), new),
            }
        };
        Name { is_text: true, ..Name::with(tokens, self.class, word) }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.lengths.is_empty()
    }

    /// The number of a name's [core](Name::core) words.
    pub(crate) fn length(&self, name: usize) -> u32 {
        self.lengths.get(name).map_or(0, |length| u32::from(*length))
    }

    /// The position of each name with a word that is like an asked one.
    pub(crate) fn common_words(&self, asked: &Name) -> impl Iterator<Item = (usize, Common)> {
        self.holders(asked, usize::MAX, |term| match asked.is_text {
            true => Cow::Owned(self.alike_in_text(term, asked)),
            false => self.alike(term, asked, 0),
        })
    }

    /// A number, and a word together with one, is only like its own spelling.
    fn alike_in_text(&self, term: &Term, asked: &Name) -> Vec<Alike> {
        if has_number(&term.word.letters) && (term.is_joined() || term.word.is_number()) {
            return self.alike_among(term, &[hash(Key::Spelling, &term.word.letters)]);
        }
        let key = (Arc::as_ptr(&term.word).addr(), term.is_joined(), needs_deletions(term, asked));
        self.text_searches.get_or_insert_with(key, || (Arc::clone(&term.word), self.search(term, asked))).1
    }

    /// The names with the words that `alike` finds. A word that more than `holders_max` names have does not choose
    /// them, unless no asked word is rarer.
    fn holders<'a>(
        &self,
        asked: &Name,
        holders_max: usize,
        mut alike: impl FnMut(&Term) -> Cow<'a, [Alike]>,
    ) -> impl Iterator<Item = (usize, Common)> {
        let mut names = FxHashMap::<u32, Common>::with_capacity_and_hasher(400, FxBuildHasher);
        let terms = asked.terms.iter().filter(|term| term.places & (asked.main | asked.needed) != 0).map(|term| {
            let alike = alike(term);
            (alike.iter().map(|word| self.by_word.get(word.position).len()).sum::<usize>(), term, alike)
        });
        let mut terms: Vec<_> = terms.collect();
        terms.sort_by_key(|(holders, ..)| *holders);
        let fewest = terms
            .iter()
            .find(|(holders, term, _)| *holders > 0 && !term.is_joined())
            .map_or(0, |(holders, ..)| *holders);
        for (holders, term, alike) in terms {
            for word in alike.iter() {
                let add = |common: &mut Common| {
                    common.alike |= term.places;
                    common.close |= if word.is_close { term.places } else { 0 };
                    common.has_rare |= word.is_rare;
                    common.has_joined |= word.is_joined;
                };
                let with_word = self.by_word.get(word.position);
                if holders <= holders_max.max(fewest) {
                    with_word.for_each(|name| add(names.entry(name).or_default()));
                } else if with_word.len() < 8 * names.len() {
                    with_word.for_each(|name| names.get_mut(&name).into_iter().for_each(add));
                } else {
                    names.iter_mut().filter(|it| self.by_word.contains(word.position, *it.0)).for_each(|it| add(it.1));
                }
            }
        }
        names.into_iter().map(|(name, common)| (name as usize, common))
    }

    /// The names that have three quarters of the asked one's words, or the reverse: one rare word, or a third of the longer name.
    pub(crate) fn near(&self, asked: &Name, searched: &mut SearchedWords) -> Vec<usize> {
        let own = asked.core().count_ones();
        let alike = |term: &Term| {
            let key = (Arc::as_ptr(&term.word).addr(), term.is_joined(), needs_deletions(term, asked));
            let search = || (Arc::clone(&term.word), self.alike(term, asked, KEPT_HOLDERS_MIN).into_owned());
            Cow::Owned(searched.0.get_or_insert_with(key, search).1.clone())
        };
        let near = self.holders(asked, HOLDERS_MAX, alike).filter(|(name, common)| {
            let (both, other) = ((common.alike & asked.main).count_ones(), self.length(*name));
            let is_enough = if both == 1 { common.has_rare || own == other } else { 3 * both >= own.max(other) };
            4 * both >= 3 * own.min(other) && is_enough
        });
        let mut near: Vec<usize> = near.map(|(name, _)| name).collect();
        near.sort_unstable();
        near
    }

    /// The names that a customer's is compared with.
    pub(crate) fn candidates(&self, asked: &Name) -> Vec<usize> {
        let outside_brackets = asked.main & !asked.bracketed;
        let long_words = asked
            .words(outside_brackets)
            .filter(|term| term.word.letters.len() > 1 && term.word.value.is_none())
            .count();
        let (words_min, bits_min) = (long_words.min(2), SHARE_MIN * asked.rarity(outside_brackets));
        let chosen = self.common_words(asked).filter(|(_, Common { alike: places, has_rare, .. })| {
            (*has_rare || (places & asked.main).count_ones() as usize >= words_min) && asked.rarity(*places) >= bits_min
        });
        chosen.map(|(name, _)| name).collect()
    }

    /// The result is kept for a word that at least `holders_min` listed names have, too, because most customers have
    /// such words.
    fn alike(&self, term: &Term, asked: &Name, holders_min: usize) -> Cow<'_, [Alike]> {
        let spelled = (!term.is_joined()).then(|| self.by_key.get(hash(Key::Whole, &term.word.letters)));
        let kept = spelled.into_iter().flatten().find_map(|position| match &self.words.get(position as usize)?.form {
            Form::Ready(ready) if ready.0 == term.word && self.by_word.get(position).len() >= holders_min => {
                Some(&ready.1)
            }
            _ => None,
        });
        match kept {
            Some(alike) => Cow::Borrowed(alike.get_or_init(|| self.search(term, asked).into())),
            None => Cow::Owned(self.search(term, asked)),
        }
    }

    fn search(&self, term: &Term, asked: &Name) -> Vec<Alike> {
        let may_be_two = !term.is_joined() && term.word.letters.len() >= TWO_WORDS_MIN_LETTERS;
        let joined: &[bool] = if may_be_two { &[false, true] } else { &[false] };
        let keys = keys(&term.word, needs_deletions(term, asked), joined, term.word.script != Script::Arabic);
        self.alike_among(term, &keys)
    }

    /// Those of the words with these keys that are like a term.
    fn alike_among(&self, term: &Term, keys: &[u32]) -> Vec<Alike> {
        let mut found: Vec<u32> = keys.iter().flat_map(|key| self.by_key.get(*key)).collect();
        found.sort_unstable();
        found.dedup();
        let alike = |position: u32| {
            let listed = self.words.get(position as usize)?;
            let word = listed.word(self.class, &self.spellings);
            let (_, cost) = term.word.likeness_joined(&word, (term.is_joined(), listed.is_joined))?;
            let is_rare = term.word.rarity.min(word.rarity) - cost / 2.0 >= RARE_BITS;
            Some(Alike {
                position,
                is_rare,
                is_joined: listed.is_joined,
                is_close: term.word.is_close(&word, cost, term.is_joined() || listed.is_joined),
            })
        };
        found.into_iter().filter_map(alike).collect()
    }
}

fn has_number(letters: &[u8]) -> bool {
    letters.iter().any(u8::is_ascii_digit)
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
