//! Finds whole listed names inside a longer text: `Nordlicht GmbH trading as Zarvand Solvents`.
//!
//! The index says which words of the text each listed name has. Where they stand together, that run of words is
//! compared like a customer's name. It must be rare enough not to occur by chance, and have all of the listed
//! name. Only a person may lack a patronymic or a second surname.
//!
//! Where the text itself shows how far a name goes, that [phrase](crate::phrases) may differ as much as a customer's
//! name.

use std::ops::Range;

use rustc_hash::FxHashMap;

use crate::comparison::chance::QueryContext;
use crate::comparison::{Comparison, Lacks};
use crate::dictionary;
use crate::index::Index;
use crate::letters::{Script, Token};
use crate::listed::{Names, Place};
use crate::minor_words;
use crate::name::{Class, Name, Places, Term, WORDS_MAX, merge_tokens};
use crate::phrases::{self, is_of_people, is_of_sentences, may_be_in_name};
use crate::verdict::Reason;

/// A long text is read in pieces of [`WORDS_MAX`] words, which begin so far apart.
const STEP_WORDS: usize = 36;
/// The longest name that is always within one piece.
const NAME_WORDS_MAX: u32 = (WORDS_MAX - STEP_WORDS) as u32;
/// A text of so many words is also compared as one name.
pub(crate) const SHORT_TEXT_WORDS: usize = 6;
/// A text with fewer letters is a code, such as that of a state.
pub(crate) const TEXT_LETTERS_MIN: usize = 3;
/// A text of so many words may be no more than a person's name.
const PERSON_WORDS: usize = 3;
/// The longest word that may be one syllable of a name.
const SYLLABLE_LETTERS: usize = 5;
/// What the other words of the text take from the score.
const OTHER_WORDS: u8 = 5;

// How rare the words of a run must be, in bits.
const PERSON_BITS: f32 = 11.0;
const OTHER_BITS: f32 = 12.0;
/// Added if the run may be a part of another person's name.
const CONTINUED_BITS: f32 = 8.0;
/// Added for the cost of differences above [`SPELLING_COST`].
const BITS_PER_COST: f32 = 1.5;
const SPELLING_COST: f32 = 0.75;
/// A word of this rarity is a person's own.
const ONE_WORD_BITS: f32 = 9.0;

/// What is known of the text that is searched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SearchedTextKind {
    Text,
    Name,
    NameOfKind,
}

/// A listed name in a text.
pub(crate) struct NameInText {
    pub(crate) place: Place,
    pub(crate) score: u8,
    pub(crate) reasons: Vec<Reason>,
    /// The words of the text that are the name.
    pub(crate) run: String,
    /// How many main words the text has beside them.
    pub(crate) other_words: u32,
}

/// A part of a text that is short enough to be a [`Name`].
struct Piece<'a> {
    index: &'a Index,
    words: &'a [Token],
    name: Name,
    sort: SearchedTextKind,
    /// Runs of consecutive words as names, by the places of their first and last words.
    runs: FxHashMap<(usize, usize), Name>,
}

/// Puts a space for the `@` of an e-mail address.
pub(crate) fn set_apart(text: &str) -> String {
    let is_address =
        |word: &str| word.split_once('@').is_some_and(|(_, domain)| domain.trim_end_matches([' ', '.']).contains('.'));
    let words = text.split_inclusive(char::is_whitespace);
    words.map(|word| if is_address(word) { word.replace('@', " ") } else { word.to_owned() }).collect()
}

/// Puts spaces around all digits, as in `RE4471DRAVENNE` and MT940's `?32IVO HALDEK?34`. `None` if that shows no word.
pub(crate) fn parted_at_digits(text: &str) -> Option<String> {
    let is_digit = |c: char| c.is_ascii_digit();
    let is_glued = text.split_whitespace().any(|word| word.contains(is_digit) && word.contains(char::is_alphabetic));
    let has_word = || text.split(|c: char| !c.is_alphabetic()).any(|word| word.len() >= TEXT_LETTERS_MIN);
    if !is_glued || !has_word() {
        return None;
    }
    let characters: Vec<char> = text.chars().collect();
    let runs: Vec<String> = characters.chunk_by(|a, b| is_digit(*a) == is_digit(*b)).map(String::from_iter).collect();
    Some(runs.join(" "))
}

/// The names of one class in a text.
pub(crate) fn find(names: Names<'_>, text: &[Token], sort: SearchedTextKind) -> Vec<NameInText> {
    let class = names.index.class;
    let words = merge_tokens(text.to_vec(), class);
    let mut found = Vec::new();
    for start in (0..=words.len().saturating_sub(WORDS_MAX + 1 - STEP_WORDS)).step_by(STEP_WORDS) {
        let words = words.get(start..words.len().min(start + WORDS_MAX)).unwrap_or_default();
        let name = names.index.read(plain(words), sort == SearchedTextKind::Text);
        let mut piece = Piece { index: names.index, words, name, sort, runs: FxHashMap::default() };
        for (at, common) in names.index.within(&piece.name, words) {
            if let Some(place) = names.place_within_text(at) {
                found.extend(piece.best_run(place, &names.name(at), common.alike));
            }
        }
    }
    if sort != SearchedTextKind::NameOfKind {
        found.extend(phrases::of(&words, class).into_iter().flat_map(|phrase| named_by(names, &words, phrase, sort)));
    }
    found
}

/// The names that are like a phrase of a text.
fn named_by(names: Names<'_>, text: &[Token], phrase: Range<usize>, sort: SearchedTextKind) -> Vec<NameInText> {
    let Some(words) = text.get(phrase).filter(|words| words.len() < text.len()) else { return Vec::new() };
    // Only a comma within the phrase says which word is the surname.
    let word = |(word, at): (&Token, u32)| Token {
        is_bracketed: false,
        follows_comma: word.follows_comma && at > 0,
        ..word.clone()
    };
    let tokens: Vec<Token> = words.iter().zip(0..).map(word).collect();
    // A name is compared as a whole, so a part of it must be all of a listed one: `Andrew M Harris` is not `M Harris`.
    let equal: Option<Vec<usize>> = (sort != SearchedTextKind::Text).then(|| names.equal_to(&tokens).collect());
    if equal.as_ref().is_some_and(Vec::is_empty) {
        return Vec::new();
    }
    let asked = names.index.read(tokens, false);
    let inside = |at: usize| {
        let listed = names.name(at);
        let comparison = Comparison::new(&asked, &listed);
        // A firm's name may go on in ordinary words, unlike a person's.
        let score = match listed.class {
            Class::Person => comparison.score().min(100 - OTHER_WORDS),
            Class::Organization | Class::Craft => comparison.score().saturating_sub(OTHER_WORDS),
        };
        let is_meant = || !comparison.is_by_chance(QueryContext::Phrase) && !comparison.takes_legal_form_for_initials();
        let place = names.place_within_text(at).filter(|_| score > 0 && is_meant())?;
        let run = Vec::from_iter(words.iter().map(|word| word.written.as_str())).join(" ");
        Some(NameInText {
            place,
            score,
            reasons: comparison.reasons(),
            run,
            other_words: (text.len() - words.len()) as u32,
        })
    };
    equal.unwrap_or_else(|| names.index.candidates(&asked)).into_iter().filter_map(inside).collect()
}

fn places(first: usize, last: usize) -> Places {
    (Places::MAX >> (WORDS_MAX - last)) & (Places::MAX << first)
}

fn plain(words: &[Token]) -> Vec<Token> {
    words.iter().map(|word| Token { is_bracketed: false, follows_comma: false, ..word.clone() }).collect()
}

impl Piece<'_> {
    /// `alike` are the words of the text that are like one of the listed name.
    fn best_run(&mut self, place: Place, listed: &Name, alike: Places) -> Option<NameInText> {
        let length = (listed.all().count_ones() <= NAME_WORDS_MAX).then(|| listed.core().count_ones())?;
        let is_alike = |at: &usize| alike & (1 << at) != 0;
        let mut best: Option<NameInText> = None;
        for first in (0..self.words.len()).filter(is_alike) {
            let main = self.name.main;
            let is_minor = |at: usize| main & (1 << at) == 0 || minor_words::is_assimilated_article(self.words, at);
            let together = (first..self.words.len()).take_while(|at| is_alike(at) || is_minor(*at));
            for last in together.take(listed.written.len() + 3).filter(is_alike) {
                // Words can be written together or apart.
                let count = (main & places(first, last)).count_ones();
                if count + 2 < length || count > listed.main.count_ones() + 2 {
                    continue;
                }
                let found = self.compare(place, listed, first, last);
                best = best.into_iter().chain(found).max_by_key(|it| it.score);
            }
        }
        best
    }

    fn compare(&mut self, place: Place, listed: &Name, first: usize, last: usize) -> Option<NameInText> {
        // A legal form or a particle beside the run belongs to it, if the listed name has it, too.
        let is_listed = |at: &usize| {
            let letters = self.words.get(*at).filter(|_| self.name.main & (1 << at) == 0).map(|word| &word.letters);
            let is_same = |own: &[u8]| letters.is_some_and(|it| **it == *own || minor_words::are_same_form(it, own));
            listed.words(listed.all()).any(|term| is_same(&term.word.letters))
        };
        let first = (0..first).rev().take_while(is_listed).last().unwrap_or(first);
        let last = (last + 1..self.words.len()).take_while(is_listed).last().unwrap_or(last);
        let words = self.words.get(first..=last)?;
        if listed.class == Class::Person && has_two_scripts(words) {
            return None;
        }
        let other_words = (self.name.main & !places(first, last)).count_ones();
        // A name and a short text are compared as a whole.
        if other_words == 0 && (self.sort != SearchedTextKind::Text || self.words.len() <= SHORT_TEXT_WORDS) {
            return None;
        }
        let is_craft = listed.class == Class::Craft && self.sort != SearchedTextKind::NameOfKind;
        let is_of_shipping = is_craft && self.is_of_shipping(first, last);
        let is_ship = is_of_shipping || (listed.class == Class::Craft && self.has_ship_prefix(first));
        // Many ships have the name of a person.
        let may_be_other_name =
            listed.class == Class::Craft && !is_ship && (!is_craft || self.may_be_person(first, last));
        let run = self.runs.entry((first, last)).or_insert_with(|| self.index.read(plain(words), false));
        let comparison = Comparison::new(run, listed);
        let (cost, lacks) = comparison.cost_of_common_words()?;
        let is_whole = lacks == Lacks::Nothing;
        // Within a name, a word that is only like a ship's, or has three letters, is mostly a given name.
        let is_loose_ship = || cost > 0.0 || run.letters(run.main).len() <= dictionary::CODE_LETTERS;
        let may_be_other_name = may_be_other_name
            || (listed.class == Class::Craft && !is_ship && self.sort == SearchedTextKind::Name && is_loose_ship());
        let before = first.checked_sub(1).and_then(|at| self.words.get(at));
        // `Yusuf Abbas` is not the name of `Ibrahim Yusuf Abbas`.
        let after = self.words.get(last + 1).filter(|word| !word.follows_comma);
        let before = before.filter(|_| words.first().is_some_and(|word| !word.follows_comma));
        let has_capitals = words.iter().any(|word| word.written.starts_with(char::is_uppercase));
        let is_lower_case = |word: &Token| has_capitals && word.written.starts_with(char::is_lowercase);
        let is_continued = before.into_iter().chain(after).any(|word| is_of_people(word) && !is_lower_case(word));
        let has_own_word = || {
            run.words(run.main).any(|it| it.word.letters.len() > SYLLABLE_LETTERS && it.word.rarity >= ONE_WORD_BITS)
        };
        // With one more word, the whole text may be the name of somebody else. But `Rent Oskar Dravenne` is a text,
        // unless the other word is known from names.
        let other = self.words.get((self.name.main & !places(first, last)).trailing_zeros() as usize);
        let may_be_one_name = other_words == 1
            && other.is_some_and(|word| {
                may_be_in_name(word) && (self.sort == SearchedTextKind::NameOfKind || is_of_people(word))
            });
        let is_enough = match (listed.class, (listed.core() & listed.needed).count_ones()) {
            (class, _) if !is_whole && (class != Class::Person || is_continued) => false,
            _ if lacks == Lacks::Last && self.sort != SearchedTextKind::Text => false,
            _ if lacks == Lacks::Last && ends_with_only_surname(listed) => false,
            _ if (lacks == Lacks::Last || (!is_whole && is_of_syllables(listed))) && !has_own_word() => false,
            (Class::Person, ..=1) => false,
            // Even an ordinary word is a name in `CARGO HORIZON`. A number is none.
            _ if is_of_shipping && cost == 0.0 && words.iter().any(|it| it.written.contains(char::is_alphabetic)) => {
                true
            }
            _ if comparison.is_by_chance(QueryContext::Within { is_ship }) => false,
            (Class::Organization, 2..) if cost == 0.0 && comparison.has_listed_form() => true,
            (_, ..=1) => !may_be_other_name,
            (class, _) => {
                let is_person = class == Class::Person;
                let is_doubtful = (is_continued || may_be_one_name) && (is_person || words.iter().all(is_of_people));
                let added = if is_doubtful { CONTINUED_BITS } else { 0.0 };
                let bits = if is_person { PERSON_BITS } else { OTHER_BITS } + added;
                comparison.rarity_in_text() >= bits + BITS_PER_COST * (cost - SPELLING_COST).max(0.0)
            }
        };
        is_enough.then(|| NameInText {
            place,
            score: comparison.score().saturating_sub(OTHER_WORDS),
            reasons: comparison.reasons(),
            run: run.text(run.all()),
            other_words,
        })
    }

    fn beside(&self, first: usize, last: usize) -> impl Iterator<Item = &Token> {
        [first.checked_sub(1), Some(last + 1)].into_iter().flatten().filter_map(|at| self.words.get(at))
    }

    /// Whether the words stand in a context of shipping, as in `M/V TERN`, `TERN VOYAGE 12` and `CREW WAGES TERN`.
    fn is_of_shipping(&self, first: usize, last: usize) -> bool {
        let before = self.words.get(first.saturating_sub(2)..first).unwrap_or_default();
        // `MT` is also a mountain, and a unit of weight.
        let has_prefix = before.last().is_some_and(|it| matches!(it.letters.as_slice(), b"mv" | b"vessel" | b"tanker"));
        has_prefix || before.iter().chain(self.words.get(last + 1)).any(|word| minor_words::OF_SHIPPING.has(word))
    }

    fn has_ship_prefix(&self, first: usize) -> bool {
        let before = self.words.get(..first).and_then(<[_]>::last);
        before.is_some_and(|word| matches!(word.letters.as_slice(), b"ex" | b"mv" | b"mt" | b"vessel" | b"tanker"))
    }

    /// Whether a run stands beside a part of a person's name, or in a text that may be no more than such a name.
    fn may_be_person(&self, first: usize, last: usize) -> bool {
        let is_one_name = self.words.len() <= PERSON_WORDS && !self.words.iter().any(is_of_sentences);
        is_one_name || self.beside(first, last).any(|word| is_of_people(word) && !is_of_sentences(word))
    }
}

/// Whether it has only short words, like a Korean or Chinese name. Two of those are the name of somebody else.
fn is_of_syllables(name: &Name) -> bool {
    name.words(name.main).all(|term| term.word.letters.len() <= SYLLABLE_LETTERS)
}

/// Whether its last word is the only surname, because a patronymic stands before it.
fn ends_with_only_surname(name: &Name) -> bool {
    matches!(*Vec::from_iter(name.words(name.core()).map(Term::is_patronymic)), [false, true, false])
}

/// Whether it has Arabic words beside others. Those fit too many Latin spellings to be a part of such a name.
fn has_two_scripts(words: &[Token]) -> bool {
    let arabic = words.iter().filter(|word| word.script == Script::Arabic).count();
    (1..words.len()).contains(&arabic)
}
