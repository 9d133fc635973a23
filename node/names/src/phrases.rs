//! Tells the words that may be a name from the other words of a text.

use std::ops::Range;

use crate::letters::{Script, Token, may_be_initial};
use crate::name::Class;
use crate::{dictionary, minor_words};

/// The most words of a person's name, and of a firm's. A longer row of words is hardly one name.
const PERSON_WORDS_MAX: usize = 9;
const FIRM_WORDS_MAX: usize = 20;
/// A longer row of single letters is hardly a person's initials.
const INITIALS_MAX: usize = 3;
/// A group's longer name is rare enough to be found without a mark.
const GROUP_WORDS_MAX: usize = 2;
/// A longer word is hardly a part of a person's name.
const NAME_PART_LETTERS: usize = 14;

/// Where a text has words that may be a name of this class, and whose neighbours need not belong to it.
pub(crate) fn of(words: &[Token], class: Class) -> Vec<Range<usize>> {
    let mut phrases = between_other_words(words, class);
    if class == Class::Organization {
        phrases.extend(groups(words));
    }
    if class == Class::Person {
        let with_surnames = phrases.iter().zip(phrases.iter().skip(1)).filter_map(|pair| with_surname(words, pair));
        phrases.extend(Vec::from_iter(with_surnames));
        phrases.extend(surnames(words).flat_map(|surname| with_initials(words, surname)));
    }
    let words_max = if class == Class::Person { PERSON_WORDS_MAX } else { FIRM_WORDS_MAX };
    phrases.retain(|phrase| phrase.len() <= words_max && words.get(phrase.clone()).is_some_and(may_be_name));
    phrases.sort_by_key(|phrase| (phrase.start, phrase.end));
    phrases.dedup();
    phrases
}

/// The longest rows of words that may be in a name, in one script. A comma or a break begins a new one.
fn between_other_words(words: &[Token], class: Class) -> Vec<Range<usize>> {
    let has_both_cases = words.iter().any(is_capitalised) && words.iter().any(is_lower_case);
    let is_part = |at: usize, word: &Token| match class {
        // Ships have any words as their names.
        Class::Craft => false,
        _ if minor_words::is_particle(word) => true,
        Class::Organization if matches!(word.letters.as_slice(), b"of" | b"and") => true,
        _ if has_both_cases && is_lower_case(word) => false,
        Class::Person => may_be_in_name(word),
        Class::Organization if has_both_cases && is_capitalised(word) && at > 0 => true,
        Class::Organization => {
            may_be_in_name(word) || (is_of_firms(word) && !minor_words::is_payee_word(&word.letters))
        }
    };
    let mut phrases: Vec<Range<usize>> = Vec::new();
    for (at, word) in words.iter().enumerate().filter(|(at, word)| is_part(*at, word)) {
        let goes_on = |phrase: &&mut Range<usize>| {
            phrase.end == at
                && !(word.follows_comma || word.follows_break)
                && words.get(phrase.start).is_some_and(|first| first.script == word.script)
        };
        match phrases.last_mut().filter(goes_on) {
            Some(phrase) => phrase.end += 1,
            None => phrases.push(at..at + 1),
        }
    }
    phrases
}

/// The word for a movement, with each number of the words after it that may be its name.
fn groups(words: &[Token]) -> impl Iterator<Item = Range<usize>> {
    let starts = words.iter().enumerate().filter(|(_, word)| minor_words::is_group_word(&word.letters));
    starts.flat_map(|(start, _)| (start + 1..words.len()).take(GROUP_WORDS_MAX).map(move |last| start..last + 1))
}

/// Joins two phrases if the first is a surname before a comma, as in `Dravenne, Oskar`.
fn with_surname(words: &[Token], (first, second): (&Range<usize>, &Range<usize>)) -> Option<Range<usize>> {
    let is_after_comma = first.end == second.start && words.get(second.start)?.follows_comma;
    (first.len() == 1 && is_after_comma).then_some(first.start..second.end)
}

/// Whatever may be a surname: one word, or two as in `Al-Verikadze`.
fn surnames(words: &[Token]) -> impl Iterator<Item = Range<usize>> {
    let all = (0..words.len()).flat_map(|start| [start..start + 1, start..start + 2]);
    all.filter(|surname| words.get(surname.clone()).is_some_and(|words| words.iter().all(may_stand_by_initial)))
}

/// In lower case, most words beside a single letter are words of a sentence.
fn may_stand_by_initial(word: &Token) -> bool {
    is_capitalised(word) && !is_initial(word) && !minor_words::is_payee_word(&word.letters)
}

/// A surname with each number of the initials after it, and of those before it, which may follow a given name. They
/// mark it as a surname, whatever else stands there.
fn with_initials(words: &[Token], Range { start, end }: Range<usize>) -> impl Iterator<Item = Range<usize>> {
    let is_initial_at = move |at: &usize| words.get(*at).is_some_and(is_initial_beside_surname);
    let before = (0..start).rev().take(INITIALS_MAX).take_while(is_initial_at).map(move |first| first..end);
    let with_given_name = before.clone().filter_map(|phrase| {
        let given = phrase.start.checked_sub(1)?;
        may_stand_by_initial(words.get(given)?).then_some(given..phrase.end)
    });
    let initials = (end..words.len()).take(INITIALS_MAX).take_while(is_initial_at);
    // A legal form stays whole, so that the comparison can tell it from initials.
    let letters: Vec<u8> = initials.clone().filter_map(|at| words.get(at)).flat_map(|it| it.letters.clone()).collect();
    let shorter = if minor_words::is_legal_form(&letters) { initials.clone().count() - 1 } else { 0 };
    let after = initials.skip(shorter).map(move |last| start..last + 1);
    // Only the surname may end in a comma: `Dravenne, O.`.
    let is_joined =
        move |at: usize| words.get(at).is_some_and(|it| !it.follows_break && (!it.follows_comma || at == end));
    before.chain(with_given_name).chain(after).filter(move |phrase| (phrase.start + 1..phrase.end).all(is_joined))
}

/// Without a full stop, a small letter may as well be a word of the sentence.
fn is_initial_beside_surname(word: &Token) -> bool {
    let has_full_stop = word.script == Script::Latin && word.has_full_stop && may_be_initial(&word.letters);
    has_full_stop || (is_initial(word) && is_capitalised(word))
}

/// Whether these words may be a name, which initials alone, such as `M.A.`, are not.
fn may_be_name(words: &[Token]) -> bool {
    words.iter().any(|word| !is_initial(word) && !minor_words::is_particle(word))
}

fn is_initial(word: &Token) -> bool {
    word.script == Script::Latin && word.letters.len() == 1
}

fn is_lower_case(word: &Token) -> bool {
    word.written.starts_with(char::is_lowercase)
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
    let is_long = word.script == Script::Latin && word.letters.len() > NAME_PART_LETTERS;
    !minor_words::is_payee_word(&word.letters) && (is_of_people(word) || !(is_long || is_of_sentences(word)))
}
