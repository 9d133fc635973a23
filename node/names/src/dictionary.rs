//! The words that occur in texts without meaning anybody who is listed.

use std::sync::LazyLock;

use rustc_hash::FxHashSet;

use crate::name::Class;

/// A word of so few letters is mostly a code or an abbreviation.
pub(crate) const CODE_LETTERS: usize = 3;

type Words = LazyLock<FxHashSet<&'static [u8]>>;

static ENGLISH: Words = LazyLock::new(|| read(include_str!("../words/english.txt")));
static PLACES: Words = LazyLock::new(|| read(include_str!("../words/places.txt")));
static PROPER_NOUNS: Words = LazyLock::new(|| read(include_str!("../words/proper-nouns.txt")));

/// Whether it is one of about 40,000 English words.
pub(crate) fn is_english(letters: &[u8]) -> bool {
    ENGLISH.contains(letters)
}

/// Whether it is a word in the name of a country, a region or a large city, and no English one.
pub(crate) fn is_place(letters: &[u8]) -> bool {
    PLACES.contains(letters)
}

/// Whether it is a usual word in the names of listed people.
pub(crate) fn is_of_people(letters: &[u8]) -> bool {
    letters.len() > 2 && Class::Person.counts().is_frequent(letters)
}

/// Whether a text that has this word mostly does not mean the firm or the ship of that name.
pub(crate) fn is_ordinary(letters: &[u8], class: Class) -> bool {
    match class {
        Class::Person => false,
        _ if letters.len() <= CODE_LETTERS => true,
        // Some organisations are well-known proper nouns themselves.
        Class::Organization => is_english(letters) || PLACES.contains(letters) || is_of_people(letters),
        Class::Craft => is_known(letters),
    }
}

/// Whether it is a word, a place or a name of any of the lists.
pub(crate) fn is_known(letters: &[u8]) -> bool {
    is_english(letters) || PLACES.contains(letters) || PROPER_NOUNS.contains(letters) || is_of_people(letters)
}

fn read(words: &str) -> FxHashSet<&[u8]> {
    words.split_ascii_whitespace().map(str::as_bytes).collect()
}
