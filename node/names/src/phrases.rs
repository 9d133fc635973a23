//! Tells the words that may be a name from the other words of a text.

use std::ops::Range;

use crate::letters::{Script, Token, may_be_initial, may_be_initials};
use crate::name::Class;
use crate::{dictionary, minor_words};

/// The longest word that may be one syllable of a name.
pub(crate) const SYLLABLE_LETTERS: usize = 5;
/// More words in a row are hardly one name of a person, or of a firm.
const PERSON_WORDS_MAX: usize = 9;
const FIRM_WORDS_MAX: usize = 20;
/// More single letters in a row are hardly initials.
const INITIALS_MAX: usize = 3;
/// As in `de la Cruz`.
const PARTICLES_MAX: usize = 2;
/// Those of the father and the mother.
const SURNAME_WORDS_MAX: usize = 2;
/// A group's longer name is rare enough to be found without a mark.
const GROUP_WORDS_MAX: usize = 2;
/// A longer word is hardly a part of a person's name.
const NAME_PART_LETTERS: usize = 14;

/// Where a text has words that may be a name of this class, and whose neighbours need not belong to it.
pub(crate) fn of(words: &[Token], class: Class) -> Vec<Range<usize>> {
    let mut phrases = between_other_words(words, class, follows_sign);
    if class == Class::Organization {
        // A full stop may also end an abbreviation: `Zarvand Shipp. Lines`.
        phrases.extend(between_other_words(words, class, |word| word.follows_comma));
        phrases.extend(groups(words));
    }
    if class == Class::Person {
        let with_surnames = phrases.iter().zip(phrases.iter().skip(1)).filter_map(|pair| with_surname(words, pair));
        phrases.extend(Vec::from_iter(with_surnames));
        phrases.extend(surnames(words).into_iter().flat_map(|surname| with_initials(words, surname)));
    }
    let words_max = if class == Class::Person { PERSON_WORDS_MAX } else { FIRM_WORDS_MAX };
    phrases.retain(|phrase| phrase.len() <= words_max && words.get(phrase.clone()).is_some_and(may_be_name));
    phrases.sort_by_key(|phrase| (phrase.start, phrase.end));
    phrases.dedup();
    phrases
}

/// The longest rows of words that may be in a name, in one script. A word that `is_apart` begins a new one.
fn between_other_words(words: &[Token], class: Class, is_apart: fn(&Token) -> bool) -> Vec<Range<usize>> {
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
                && !is_apart(word)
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

/// Both phrases of `Dravenne, Oskar`.
fn with_surname(words: &[Token], (first, second): (&Range<usize>, &Range<usize>)) -> Option<Range<usize>> {
    let is_after_comma = first.end == second.start && words.get(second.start)?.follows_comma;
    (first.len() == 1 && is_after_comma).then_some(first.start..second.end)
}

/// Whatever may be a surname of one word or two, with its particles and without: `von` is also a word of sentences.
fn surnames(words: &[Token]) -> Vec<Range<usize>> {
    let is_word_at = |at: &usize| words.get(*at).is_some_and(may_stand_by_initial);
    let is_particle_at = |at: &usize| words.get(*at).is_some_and(|it| minor_words::is_particle(it) && !is_initial(it));
    let mut surnames = Vec::new();
    for end in 1..=words.len() {
        for first in (0..end).rev().take(SURNAME_WORDS_MAX).take_while(is_word_at) {
            let particles = (0..first).rev().take(PARTICLES_MAX).take_while(is_particle_at);
            surnames.extend(particles.chain([first]).map(|start| start..end));
        }
    }
    surnames
}

/// In lower case, most words beside a single letter are words of a sentence.
fn may_stand_by_initial(word: &Token) -> bool {
    let is_unusual = word.letters.len() >= SYLLABLE_LETTERS && !is_of_sentences(word);
    (is_capitalised(word) || is_unusual) && !is_initial(word) && !minor_words::is_payee_word(&word.letters)
}

/// A surname with each number of the initials after it, and of those before it, which may follow a given name. They
/// mark it as a surname, whatever else stands there.
fn with_initials(words: &[Token], Range { start, end }: Range<usize>) -> impl Iterator<Item = Range<usize>> {
    let is_initial_at =
        move |at: &usize| words.get(*at).zip(words.get(end - 1)).is_some_and(|(word, last)| is_initial_of(word, last));
    // Before a surname, `MS` and `AL` are a title and a particle.
    let is_before = move |at: &usize| is_initial_at(at) && !words.get(*at).is_some_and(is_title_or_particle);
    let before = (0..start).rev().take(INITIALS_MAX).take_while(is_before).map(move |first| first..end);
    let with_given_name = before.clone().filter_map(|phrase| {
        let given = phrase.start.checked_sub(1)?;
        may_stand_by_initial(words.get(given)?).then_some(given..phrase.end)
    });
    let after = (end..words.len()).take(INITIALS_MAX).take_while(is_initial_at).map(move |last| start..last + 1);
    // Only the surname may end in a comma: `Dravenne, O.`.
    let is_joined =
        move |at: usize| words.get(at).is_some_and(|it| !it.follows_break && (!it.follows_comma || at == end));
    let phrases = before.chain(with_given_name).chain(after);
    phrases.filter(move |phrase| (phrase.start + 1..phrase.end).all(is_joined) && !cuts_abbreviation(words, phrase))
}

/// Whether a capitalised surname has only some of the small letters of `s.r.l.` or `u.a.`.
fn cuts_abbreviation(words: &[Token], phrase: &Range<usize>) -> bool {
    let is_cut_before = |at: usize, own: usize| {
        let Some([before, after]) = at.checked_sub(1).and_then(|before| words.get(before..=at)) else { return false };
        before.has_full_stop && is_initial(before) && is_initial(after) && words.get(own).is_some_and(is_lower_case)
    };
    words.get(phrase.clone()).is_some_and(|own| own.iter().any(is_capitalised))
        && (is_cut_before(phrase.start, phrase.start) || is_cut_before(phrase.end, phrase.end - 1))
}

fn is_title_or_particle(word: &Token) -> bool {
    minor_words::OF_PEOPLE.has(word)
}

/// Without a full stop, a short word may as well be one of the sentence, or a syllable of a name.
fn is_initial_of(word: &Token, surname: &Token) -> bool {
    match word.letters.as_slice() {
        _ if word.script != Script::Latin => false,
        letters if word.has_full_stop && may_be_initial(letters) => true,
        [_] => is_capitalised(word) == is_capitalised(surname),
        letters => {
            let is_in_capitals = word.written.chars().all(char::is_uppercase);
            let is_word = minor_words::is_payee_word(letters);
            may_be_initials(letters) && is_in_capitals && !is_word && surname.letters.len() >= SYLLABLE_LETTERS
        }
    }
}

/// Whether a word stands between a usual given name and a usual surname, as in `Andrew M Harris`.
pub(crate) fn is_middle_initial(words: &[Token], at: usize) -> bool {
    let Some([given, initial, surname]) = at.checked_sub(1).and_then(|before| words.get(before..=at + 1)) else {
        return false;
    };
    let are_names = dictionary::is_name(&given.letters) && dictionary::is_name(&surname.letters);
    are_names && is_initial(initial) && !follows_sign(initial)
}

/// Unlike `M.A.` and `Hong Kong`.
fn may_be_name(words: &[Token]) -> bool {
    let mut main = words.iter().filter(|word| !is_initial(word) && !minor_words::is_particle(word));
    let is_of_person = main.clone().all(is_of_people) || words.iter().any(is_initial);
    let is_place = main.clone().all(|word| dictionary::is_place(&word.letters)) && !is_of_person;
    !is_place && main.next().is_some()
}

fn follows_sign(word: &Token) -> bool {
    word.follows_comma || word.follows_break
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
    let is_of_firms =
        is_of_firms(word) && word.letters.len() > SYLLABLE_LETTERS && !dictionary::is_place(&word.letters);
    let is_long = word.script == Script::Latin && word.letters.len() > NAME_PART_LETTERS;
    let is_of_texts = is_of_sentences(word) || minor_words::OF_ESTATES.has(word);
    !minor_words::is_payee_word(&word.letters) && (is_of_people(word) || !(is_of_firms || is_long || is_of_texts))
}
