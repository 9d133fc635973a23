//! The words that occur in texts without meaning anybody who is listed.

use std::sync::LazyLock;

use rustc_hash::FxHashSet;

type Words = LazyLock<FxHashSet<&'static [u8]>>;

static ENGLISH: Words = LazyLock::new(|| read(include_str!("../words/english.txt")));
static PROPER_NOUNS: Words = LazyLock::new(|| read(include_str!("../words/proper-nouns.txt")));

/// Whether it is one of about 11,000 frequent English words.
pub(crate) fn is_english(letters: &[u8]) -> bool {
    ENGLISH.contains(letters)
}

/// Whether it is a well-known given name, surname or place.
pub(crate) fn is_proper_noun(letters: &[u8]) -> bool {
    PROPER_NOUNS.contains(letters)
}

fn read(words: &str) -> FxHashSet<&[u8]> {
    words.split_ascii_whitespace().map(str::as_bytes).collect()
}
