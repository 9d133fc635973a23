//! Tells the words that may be a name from the other words of a text.

use std::ops::Range;

use crate::letters::{Script, Token};
use crate::name::Class;
use crate::{dictionary, minor_words};

/// The longest word that may be one syllable of a name.
pub(crate) const SYLLABLE_LETTERS: usize = 5;
/// More words in a row are hardly one name.
const WORDS_MAX: usize = 9;
/// A longer word is hardly a part of a person's name.
const NAME_PART_LETTERS: usize = 14;

/// Where a text has words that may be a name of this class, and whose neighbours cannot belong to it. Ships have any
/// words as their names.
pub(crate) fn of(words: &[Token], class: Class) -> Vec<Range<usize>> {
    let has_capitals = words.iter().any(is_capitalised);
    let is_part = |word: &Token| match class {
        Class::Craft => false,
        _ if minor_words::is_particle(word) => true,
        _ if has_capitals && word.written.starts_with(char::is_lowercase) => false,
        Class::Person => may_be_in_name(word),
        Class::Organization => may_be_in_name(word) || (is_of_firms(word) && !minor_words::BEFORE_PAYEES.has(word)),
    };
    let mut phrases: Vec<Range<usize>> = Vec::new();
    for (at, word) in words.iter().enumerate().filter(|(_, word)| is_part(word)) {
        // Only a surname stands before the comma of a name.
        let goes_on = |phrase: &&mut Range<usize>| {
            phrase.end == at
                && (!word.follows_comma || phrase.len() == 1)
                && words.get(phrase.start).is_some_and(|first| first.script == word.script)
        };
        match phrases.last_mut().filter(goes_on) {
            Some(phrase) => phrase.end += 1,
            None => phrases.push(at..at + 1),
        }
    }
    phrases.retain(|phrase| words.get(phrase.clone()).is_some_and(may_be_name));
    phrases
}

/// Unlike `M.A.` and `Hong Kong`.
fn may_be_name(words: &[Token]) -> bool {
    let is_initial = |word: &Token| word.script == Script::Latin && word.letters.len() == 1;
    let mut main = words.iter().filter(|word| !is_initial(word) && !minor_words::is_particle(word));
    let is_place = main.clone().all(|word| dictionary::is_place(&word.letters)) && !main.clone().all(is_of_people);
    words.len() <= WORDS_MAX && !is_place && main.next().is_some()
}

/// Whether it is a usual word in the names of listed firms.
fn is_of_firms(word: &Token) -> bool {
    Class::Organization.counts().is_frequent(&word.letters)
}

fn is_capitalised(word: &Token) -> bool {
    word.written.starts_with(char::is_uppercase)
}

/// Whether it is a usual word in the names of people.
pub(crate) fn is_of_people(word: &Token) -> bool {
    dictionary::is_of_people(&word.letters) || matches!(word.script, Script::Han | Script::Hangul)
}

/// Whether it is a number or an English word.
pub(crate) fn is_of_sentences(word: &Token) -> bool {
    word.written.contains(char::is_numeric) || (word.written.is_ascii() && dictionary::is_english(&word.letters))
}

/// Whether a word can be a part of a person's name, unlike `for`, `Trust` and `Erbengemeinschaft`.
pub(crate) fn may_be_in_name(word: &Token) -> bool {
    let is_of_firms =
        is_of_firms(word) && word.letters.len() > SYLLABLE_LETTERS && !dictionary::is_place(&word.letters);
    let is_long = word.script == Script::Latin && word.letters.len() > NAME_PART_LETTERS;
    let is_of_texts = is_of_sentences(word) || minor_words::OF_ESTATES.has(word);
    !minor_words::BEFORE_PAYEES.has(word) && (is_of_people(word) || !(is_of_firms || is_long || is_of_texts))
}
