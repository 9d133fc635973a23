//! Finds the few listed names that are worth comparing with a customer's.
//!
//! Each word has keys: its spelling and sounds, these with one letter deleted, and its consonants. Words that share a key are compared. A
//! name is chosen if it has enough words that are alike.

use std::borrow::Cow;
use std::collections::hash_map;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

use crate::arabic;
use crate::letters::{Letters, Script, Token, may_be_initials};
use crate::name::{Class, Name, Places, Term};
use crate::recent::{RecentValues, SharedRecent};
use crate::sound::{consonants, skeleton};
use crate::syllables::Readings;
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
    /// The positions of Korean and Chinese names, by the hashes of their readings.
    by_reading: Table,
    /// The words of recent customers and texts, and what each has found. Most of them come again.
    recent_words: SharedRecent<(Letters, Script, bool), Arc<Word>, 3_000>,
    recent_searches: SharedRecent<SoughtWord, (Arc<Word>, Arc<[Alike]>), 3_000>,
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
type KeptSearch = OnceLock<Arc<[Alike]>>;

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
pub(crate) struct SearchedWords(RecentValues<SoughtWord, (Arc<Word>, Arc<[Alike]>), 50_000>);

/// The address of an asked word, whether it is joined, and whether it [`needs_deletions`].
type SoughtWord = (usize, bool, bool);

/// The positions of names, with their words.
pub(crate) struct Holders(hash_map::IntoIter<u32, Common>);

impl Iterator for Holders {
    type Item = (usize, Common);

    fn next(&mut self) -> Option<Self::Item> {
        self.0.next().map(|(name, common)| (name as usize, common))
    }
}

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
#[derive(Clone, Copy)]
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
        let mut by_reading = Vec::new();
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
            by_reading.extend(reading_keys(&name.readings).map(|key| (key, number)));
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
            by_reading: Table::new(by_reading),
            recent_words: SharedRecent::default(),
            recent_searches: SharedRecent::default(),
        }
    }

    /// The words of a customer's name or of any text, read as a name of this class.
    pub(crate) fn read(&self, tokens: Vec<Token>, is_text: bool) -> Name {
        let word = |letters: &[u8], script, is_korean| {
            let new = || Arc::new(Word::new(letters, script, is_korean, self.class.counts()));
            match has_number(letters, script) {
                true => new(),
                false => self.recent_words.get_or_insert_with((letters.into(), script, is_korean), new),
            }
        };
        Name { is_text, shares_words: true, ..Name::with(tokens, self.class, word) }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.lengths.is_empty()
    }

    /// The number of a name's [core](Name::core) words.
    pub(crate) fn length(&self, name: usize) -> u32 {
        self.lengths.get(name).map_or(0, |length| u32::from(*length))
    }

    /// The position of each name with a word that is like an asked one.
    pub(crate) fn common_words(&self, asked: &Name) -> Holders {
        self.holders(asked, usize::MAX, |_| true, |term| self.recently_alike(term, asked))
    }

    /// The names that may stand in a text as a whole. A person is never known there by one word.
    pub(crate) fn within(&self, text: &Name, words: &[Token]) -> Vec<(usize, Common)> {
        let is_person = self.class == Class::Person;
        let is_enough_alone = |word: &Alike| word.is_joined || !is_person;
        let all = self.holders(text, usize::MAX, is_enough_alone, |term| self.recently_alike(term, text));
        let mut within = Vec::from_iter(all.filter(|(name, common)| {
            let length = self.length(*name);
            let count = common.alike.count_ones();
            let may_lack_words = is_person && (common.has_rare || count + 1 == length);
            let found = count + u32::from(common.has_joined);
            (found >= length || (may_lack_words && count > 1)) && !(is_person && length < 2)
        }));
        if is_person {
            within.extend(self.romanised_within(words));
        }
        within.sort_by_key(|(name, _)| *name);
        within
    }

    /// The Korean and Chinese names whose syllables two or three neighbouring words spell.
    fn romanised_within(&self, words: &[Token]) -> Vec<(usize, Common)> {
        let words = Vec::from_iter(words);
        let mut found = Vec::new();
        for (start, run) in [2, 3].into_iter().flat_map(|length| words.windows(length).enumerate()) {
            let common = Common { alike: ((1 << run.len()) - 1) << start, ..Common::default() };
            let readings = Readings::of(run, false).with_three_syllables();
            let names = reading_keys(&readings).flat_map(|key| self.by_reading.get(key));
            found.extend(names.map(|name| (name as usize, common)));
        }
        found
    }

    fn recently_alike(&self, term: &Term, asked: &Name) -> Arc<[Alike]> {
        if !asked.shares_words {
            return self.alike(term, asked, 0);
        }
        // In a text, a number, and a word together with one, is only like its own spelling.
        let word = &term.word;
        if asked.is_text && has_number(&word.letters, word.script) && (term.is_joined() || word.is_number()) {
            return self.alike_among(term, &[hash(Key::Spelling, &term.word.letters)]);
        }
        let key = (Arc::as_ptr(&term.word).addr(), term.is_joined(), needs_deletions(term, asked));
        self.recent_searches.get_or_insert_with(key, || (Arc::clone(&term.word), self.alike(term, asked, 0))).1
    }

    /// The names with the words that `alike` finds. A word that more than `holders_max` names have does not choose
    /// them, unless no asked word is rarer.
    fn holders(
        &self,
        asked: &Name,
        holders_max: usize,
        is_enough_alone: impl Fn(&Alike) -> bool,
        mut alike: impl FnMut(&Term) -> Arc<[Alike]>,
    ) -> Holders {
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
        let choosing = terms.iter().map(|(holders, ..)| *holders).filter(|holders| *holders <= holders_max.max(fewest));
        let mut names = FxHashMap::<u32, Common>::with_capacity_and_hasher(choosing.sum(), FxBuildHasher);
        let last = terms.len().saturating_sub(1);
        for (at, (holders, term, alike)) in terms.into_iter().enumerate() {
            for word in alike.iter() {
                let add = |common: &mut Common| {
                    common.alike |= term.places;
                    common.close |= if word.is_close { term.places } else { 0 };
                    common.has_rare |= word.is_rare;
                    common.has_joined |= word.is_joined;
                };
                let with_word = self.by_word.get(word.position);
                // The most frequent word comes last, so the names that it would add have no other.
                let adds_nothing = at == last && !term.is_joined() && !is_enough_alone(word);
                if holders <= holders_max.max(fewest) && !adds_nothing {
                    with_word.for_each(|name| add(names.entry(name).or_default()));
                } else if with_word.len() < 8 * names.len() {
                    with_word.for_each(|name| names.get_mut(&name).into_iter().for_each(add));
                } else {
                    names.iter_mut().filter(|it| self.by_word.contains(word.position, *it.0)).for_each(|it| add(it.1));
                }
            }
        }
        // Another romanisation can leave no word alike.
        for name in reading_keys(&asked.readings).flat_map(|key| self.by_reading.get(key)) {
            let common = names.entry(name).or_default();
            common.alike |= asked.main;
            common.close |= asked.main;
        }
        Holders(names.into_iter())
    }

    /// The names that have three quarters of the asked one's words, or the reverse: one rare word, or a third of the longer name.
    pub(crate) fn near(&self, asked: &Name, searched: &mut SearchedWords) -> Vec<usize> {
        let own = asked.core().count_ones();
        let alike = |term: &Term| {
            let key = (Arc::as_ptr(&term.word).addr(), term.is_joined(), needs_deletions(term, asked));
            let search = || (Arc::clone(&term.word), self.alike(term, asked, KEPT_HOLDERS_MIN));
            Arc::clone(&searched.0.get_or_insert_with(key, search).1)
        };
        let near = self.holders(asked, HOLDERS_MAX, |_| true, alike).filter(|(name, common)| {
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
        let is_short = |letters: &[u8]| letters.len() == 1 || (self.class != Class::Craft && may_be_initials(letters));
        let is_long = |term: &&Term| !is_short(&term.word.letters) && term.word.value.is_none();
        let long_words = asked.words(outside_brackets).filter(is_long).count();
        let (words_min, bits_min) = (long_words.min(2), SHARE_MIN * asked.rarity(outside_brackets));
        let is_enough_alone = |word: &Alike| word.is_rare || words_min < 2;
        let common = self.holders(asked, usize::MAX, is_enough_alone, |term| self.recently_alike(term, asked));
        // An abbreviation finds nothing itself, and seems rare: `CK Intl`.
        let may_be_abbreviated = |common: Places| {
            self.class == Class::Organization && long_words == 1 && asked.words(common).any(|it| !is_long(&it))
        };
        let chosen = common.filter(|(_, Common { alike: places, has_rare, .. })| {
            let has_words = *has_rare || (places & asked.main).count_ones() as usize >= words_min;
            has_words && (asked.rarity(*places) >= bits_min || may_be_abbreviated(*places))
        });
        let mut chosen = Vec::from_iter(chosen.map(|(name, _)| name));
        // The order of a map differs between machines, and would decide between equal scores.
        chosen.sort_unstable();
        chosen
    }

    /// The result is kept for a word that at least `holders_min` listed names have, too, because most customers have
    /// such words.
    fn alike(&self, term: &Term, asked: &Name, holders_min: usize) -> Arc<[Alike]> {
        let spelled = (!term.is_joined()).then(|| self.by_key.get(hash(Key::Whole, &term.word.letters)));
        let kept = spelled.into_iter().flatten().find_map(|position| match &self.words.get(position as usize)?.form {
            Form::Ready(ready) if ready.0 == term.word && self.by_word.get(position).len() >= holders_min => {
                Some(&ready.1)
            }
            _ => None,
        });
        match kept {
            Some(alike) => Arc::clone(alike.get_or_init(|| self.search(term, asked))),
            None => self.search(term, asked),
        }
    }

    fn search(&self, term: &Term, asked: &Name) -> Arc<[Alike]> {
        let may_be_two = !term.is_joined() && term.word.letters.len() >= TWO_WORDS_MIN_LETTERS;
        let joined: &[bool] = if may_be_two { &[false, true] } else { &[false] };
        let keys = keys(&term.word, needs_deletions(term, asked), joined, term.word.script != Script::Arabic);
        self.alike_among(term, &keys)
    }

    /// Those of the words with these keys that are like a term.
    fn alike_among(&self, term: &Term, keys: &[u32]) -> Arc<[Alike]> {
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

/// Some Arabic letters have the bytes of digits.
fn has_number(letters: &[u8], script: Script) -> bool {
    script != Script::Arabic && letters.iter().any(u8::is_ascii_digit)
}

/// Words that are written together need keys with a deleted letter only if the name has nothing else to be found by.
fn needs_deletions(term: &Term, name: &Name) -> bool {
    !term.is_joined() || name.main & !term.places == 0
}

/// The last two arguments are the flags of [`Key`].
fn keys(word: &Word, has_deletions: bool, joined: &[bool], is_arabic: bool) -> SmallVec<[u32; 64]> {
    let mut keys = SmallVec::<[u32; 64]>::new();
    for (n, spelling) in [&word.letters].into_iter().chain(&word.sounds).enumerate() {
        // Many words are spelled as they sound.
        if n > 0 && *spelling == word.letters {
            continue;
        }
        keys.push(hash(Key::Spelling, spelling));
        if n < 2 && has_deletions && (4..=DELETION_MAX_LETTERS).contains(&spelling.len()) {
            let without = |at: usize| spelling.split_at(at).0.iter().chain(spelling.split_at(at + 1).1);
            keys.extend((0..spelling.len()).map(|at| hash(Key::Spelling, without(at))));
        }
    }
    let mut add = |key: Key, letters: &[u8]| keys.push(hash(key, letters));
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

fn reading_keys(readings: &Readings) -> impl Iterator<Item = u32> {
    readings.keys().map(|syllables| hash(Key::Whole, syllables.as_flattened()))
}

/// FNV-1a. Unlike the hashers of maps, it is the same in a browser, so the same names are compared there.
fn hash<'a>(key: Key, letters: impl IntoIterator<Item = &'a u8>) -> u32 {
    let tag = match key {
        Key::Whole => 0,
        Key::Spelling => 1,
        Key::Consonants(is_joined) => 2 + u8::from(is_joined),
        Key::Skeleton(is_joined, is_arabic) => 4 + u8::from(is_joined) + 2 * u8::from(is_arabic),
    };
    let step = |hash: u32, byte: &u8| (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193);
    letters.into_iter().fold(step(0x811c_9dc5, &tag), step)
}

#[cfg(test)]
mod tests;
