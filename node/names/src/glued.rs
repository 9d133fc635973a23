//! Finds whole listed names by their letters alone, whatever is glued to them: `PAYPAL *OSKARDRAVENNE`.
//!
//! It is a Rabin-Karp search: each name is known by the hash of its first letters. That needs a small part of the
//! memory and of the start-up time of an automaton for all names.

use std::hash::BuildHasher as _;
use std::ops::Range;

use rustc_hash::FxBuildHasher;

use crate::letters::{Letters, Script, Token};
use crate::name::{Class, WORDS_MAX, main_words, merge_tokens};
use crate::table::Table;
use crate::{arabic, dictionary, minor_words};

/// Shorter names are among the letters of too many innocent texts.
const LETTERS_MIN: usize = 12;

/// The names of one class, in each form in which they are looked for.
pub(crate) struct GluedNames {
    letters: Vec<u8>,
    /// Where each form is in `letters`, and the position of its name.
    forms: Vec<(Range<u32>, u32)>,
    /// Positions in `forms`.
    by_beginning: Table,
}

/// The letters of a text, without its digits, spaces and signs.
pub(crate) struct TextLetters {
    letters: Vec<u8>,
    /// For each word, where its letters end.
    ends: Vec<usize>,
}

impl GluedNames {
    pub(crate) fn new(class: Class, names: impl Iterator<Item = Vec<Token>>) -> Self {
        let mut letters = Vec::new();
        let mut forms = Vec::new();
        let mut beginnings = Vec::new();
        for (words, name) in names.zip(0..) {
            for form in forms_of(words, class) {
                let Some(beginning) = form.get(..LETTERS_MIN) else { continue };
                beginnings.push((hash(beginning), forms.len() as u32));
                let start = letters.len() as u32;
                letters.extend(form);
                forms.push((start..letters.len() as u32, name));
            }
        }
        Self { letters, forms, by_beginning: Table::new(beginnings) }
    }

    /// The position of each name that a text has, with the positions of the words that have its letters.
    pub(crate) fn find(&self, text: &TextLetters) -> Vec<(usize, Range<usize>)> {
        let mut found = Vec::new();
        for (start, beginning) in text.letters.windows(LETTERS_MIN).enumerate() {
            for (form, name) in self.by_beginning.get(hash(beginning)).filter_map(|at| self.form(at)) {
                let end = start + form.len();
                if text.letters.get(start..end) == Some(form) && text.may_divide(start) && text.may_divide(end) {
                    found.push((name, text.word_at(start)..text.word_at(end - 1) + 1));
                }
            }
        }
        found
    }

    fn form(&self, at: u32) -> Option<(&[u8], usize)> {
        let (place, name) = self.forms.get(at as usize)?;
        Some((self.letters.get(place.start as usize..place.end as usize)?, *name as usize))
    }
}

impl TextLetters {
    pub(crate) fn of(words: &[Token]) -> Self {
        let mut text = Self { letters: Vec::new(), ends: Vec::new() };
        for word in words {
            text.letters.extend(letters_of_word(word));
            text.ends.push(text.letters.len());
        }
        text
    }

    /// Whether a name may begin or end before this letter. A known word is not two that are glued: `Ivanovich` has no
    /// `Ivanov`.
    fn may_divide(&self, letter: usize) -> bool {
        let word = self.word_at(letter);
        let start = word.checked_sub(1).and_then(|before| self.ends.get(before)).copied().unwrap_or(0);
        let letters = self.ends.get(word).and_then(|end| self.letters.get(start..*end)).unwrap_or_default();
        letter == start || !dictionary::is_known(letters)
    }

    fn word_at(&self, letter: usize) -> usize {
        self.ends.partition_point(|end| *end <= letter)
    }
}

/// The letters of a name as it is listed, and as people shorten it. Each is there once.
fn forms_of(words: Vec<Token>, class: Class) -> Vec<Vec<u8>> {
    let mut forms = vec![letters_of(&words)];
    match class {
        Class::Person => forms.extend(forms_of_person(&words)),
        Class::Organization => forms.extend(without_legal_form(words)),
        Class::Craft => {}
    }
    forms.sort_unstable();
    forms.dedup();
    forms
}

/// All given names, and only the first, each before and after the surname.
fn forms_of_person(words: &[Token]) -> Vec<Vec<u8>> {
    let (given, surname) = given_names_and_surname(words);
    // A title can be all that a list has as the given name.
    let first = given.iter().find(|word| !minor_words::is_title(word)).or(given.first());
    let Some(first) = first else { return Vec::new() };
    let surname = letters_of(surname);
    let in_both_orders = |given: Vec<u8>| [[&*given, &*surname].concat(), [&*surname, &*given].concat()];
    [letters_of(given), letters_of([first])].into_iter().flat_map(in_both_orders).collect()
}

/// Without a comma, the surname is the last word with its particles.
fn given_names_and_surname(words: &[Token]) -> (&[Token], &[Token]) {
    if let Some(comma) = words.iter().position(|word| word.follows_comma) {
        let (surname, given) = words.split_at(comma);
        return (given, surname);
    }
    let before_last = words.split_last().map_or(words, |(_, before)| before);
    let last_given = before_last.iter().rposition(|word| !minor_words::OF_PEOPLE.has(word));
    words.split_at(last_given.map_or(0, |at| at + 1))
}

/// From the first main word to the last. `None` if those are all ordinary words.
fn without_legal_form(words: Vec<Token>) -> Option<Vec<u8>> {
    let mut words = merge_tokens(words, Class::Organization);
    words.truncate(WORDS_MAX);
    let (main, _) = main_words(&words, Class::Organization);
    let words = words.get(main.trailing_zeros() as usize..=main.checked_ilog2()? as usize)?;
    let is_rare = words.iter().any(|word| !dictionary::is_ordinary(&word.letters, Class::Organization));
    is_rare.then(|| letters_of(words))
}

pub(crate) fn letters_of<'a>(words: impl IntoIterator<Item = &'a Token>) -> Vec<u8> {
    words.into_iter().flat_map(letters_of_word).collect()
}

fn letters_of_word(word: &Token) -> Letters {
    match word.script {
        // Within glued words, nothing shows which letters are an article.
        Script::Arabic => arabic::spelled_out(&word.letters),
        _ => word.letters.iter().copied().filter(|letter| !letter.is_ascii_digit()).collect(),
    }
}

fn hash(letters: &[u8]) -> u32 {
    FxBuildHasher.hash_one(letters) as u32
}
