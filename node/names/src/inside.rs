//! Finds whole listed names inside a longer text: `Nordlicht GmbH trading as Zarvand Solvents`.
//!
//! The index says which words of the text each listed name has. Where they stand together, that run of words is
//! compared like a customer's name. It must be rare enough not to occur by chance, and have all of the listed
//! name. Only a person may lack a patronymic or a second surname.

use rustc_hash::FxHashMap;

use crate::comparison::{Comparison, Lacks};
use crate::dictionary;
use crate::index::Index;
use crate::letters::{Script, Token};
use crate::listed::{Names, Place};
use crate::minor_words::{self, marks_a_name};
use crate::name::{Class, Name, Places, WORDS_MAX, merged};
use crate::verdict::Reason;

/// A long text is read in pieces of [`WORDS_MAX`] words, which begin so far apart.
const STEP_WORDS: usize = 36;
/// The longest name that is always within one piece.
const NAME_WORDS_MAX: u32 = (WORDS_MAX - STEP_WORDS) as u32;
/// A text of so many words is also compared as one name.
pub(crate) const SHORT_TEXT_WORDS: usize = 6;
/// A text of so many words may be no more than a person's name.
const PERSON_WORDS: usize = 3;
/// What the other words of the text take from the score.
const OTHER_WORDS: u8 = 5;

// How rare the words of a run must be, in bits.
const PERSON_BITS: f32 = 11.0;
const OTHER_BITS: f32 = 12.0;
/// Added if the run may be a part of another person's name.
const CONTINUED_BITS: f32 = 8.0;
/// Added if it lacks the last word of the listed name.
const LAST_WORD_BITS: f32 = 4.0;
/// Added for the cost of differences above [`SPELLING_COST`].
const BITS_PER_COST: f32 = 1.5;
const SPELLING_COST: f32 = 0.75;
const ONE_WORD_BITS: f32 = 9.0;
/// The longest word that may be one syllable of a name.
const SYLLABLE_LETTERS: usize = 5;
/// A longer word is hardly a part of a person's name.
const NAME_PART_LETTERS: usize = 14;

// The fewest letters of a name of one word: if it is equal, and if it is only similar.
const MARKED_WORD_LETTERS: [usize; 2] = [4, 7];
const PLAIN_WORD_LETTERS: [usize; 2] = [7, 10];
/// Most ships have an ordinary word as their name.
const PLAIN_CRAFT_LETTERS: [usize; 2] = [11, 11];

/// What is known of the text that is searched. Whatever is found in any text is found in a name without a kind, too.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sort {
    Text,
    Name,
    NameOfKind,
}

/// A listed name in a text.
pub(crate) struct Inside {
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
    /// Whether the whole text has lower-case letters, so that a word in capitals stands out.
    has_lower_case: bool,
    sort: Sort,
    /// By their first and last places.
    runs: FxHashMap<(usize, usize), Name>,
}

/// Puts a space between a long number and the letters beside it, as in `RE4471DRAVENNE`, and for the `@` of an e-mail
/// address.
pub(crate) fn set_apart(text: &str) -> String {
    let text = Vec::from_iter(text.split_inclusive(char::is_whitespace).flat_map(|word| {
        let is_address =
            word.split_once('@').is_some_and(|(_, domain)| domain.trim_end_matches([' ', '.']).contains('.'));
        word.chars().map(move |c| if c == '@' && is_address { ' ' } else { c })
    }));
    let mut apart = String::new();
    for run in text.chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()) {
        let space = (run.len() > 3 && run.iter().all(char::is_ascii_digit)).then_some(&' ');
        apart.extend(space.into_iter().chain(run).chain(space));
    }
    apart
}

/// The names of one class in a text.
pub(crate) fn find(names: Names<'_>, text: &[Token], sort: Sort) -> Vec<Inside> {
    let class = names.index.class;
    // A comma must not keep apart what a name without commas has as one word.
    let word = |word: &Token| Token { follows_comma: word.follows_comma && word.letters.len() > 2, ..word.clone() };
    let words = merged(text.iter().map(word).collect(), class);
    let has_lower_case = words.iter().any(|word| word.written.contains(char::is_lowercase));
    let mut found = Vec::new();
    for start in (0..=words.len().saturating_sub(WORDS_MAX + 1 - STEP_WORDS)).step_by(STEP_WORDS) {
        let words = words.get(start..words.len().min(start + WORDS_MAX)).unwrap_or_default();
        let name = names.index.read(plain(words), sort == Sort::Text);
        let mut piece = Piece { index: names.index, words, name, has_lower_case, sort, runs: FxHashMap::default() };
        for (at, common) in names.index.within(&piece.name, words) {
            if let Some(place) = names.place(at) {
                found.extend(piece.best_run(place, &names.name(at), common.alike));
            }
        }
    }
    found
}

fn places(first: usize, last: usize) -> Places {
    (Places::MAX >> (WORDS_MAX - last)) & (Places::MAX << first)
}

fn plain(words: &[Token]) -> Vec<Token> {
    words.iter().map(|word| Token { is_bracketed: false, follows_comma: false, ..word.clone() }).collect()
}

impl Piece<'_> {
    /// `alike` are the words of the text that are like one of the listed name.
    fn best_run(&mut self, place: Place, listed: &Name, alike: Places) -> Option<Inside> {
        let length = Some(listed.core().count_ones()).filter(|_| listed.all().count_ones() <= NAME_WORDS_MAX)?;
        let is_alike = |at: &usize| alike & (1 << at) != 0;
        let mut best: Option<Inside> = None;
        for first in (0..self.words.len()).filter(is_alike) {
            let main = self.name.main;
            let together = (first..self.words.len()).take_while(|at| is_alike(at) || main & (1 << at) == 0);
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

    fn compare(&mut self, place: Place, listed: &Name, first: usize, last: usize) -> Option<Inside> {
        // A legal form or a particle beside the run belongs to it, if the listed name has it, too.
        let is_listed = |at: &usize| {
            let letters = self.words.get(*at).filter(|_| self.name.main & (1 << at) == 0).map(|word| &word.letters);
            listed.words(listed.all()).any(|term| Some(&term.word.letters) == letters)
        };
        let first = (0..first).rev().take_while(is_listed).last().unwrap_or(first);
        let last = (last + 1..self.words.len()).take_while(is_listed).last().unwrap_or(last);
        let words = self.words.get(first..=last)?;
        let other_words = (self.name.main & !places(first, last)).count_ones();
        // A name and a short text are compared as a whole.
        if other_words == 0 && (self.sort != Sort::Text || self.words.len() <= SHORT_TEXT_WORDS) {
            return None;
        }
        let is_object = self.is_object(first, last);
        let is_craft = listed.class == Class::Craft && self.sort != Sort::NameOfKind;
        let is_rare_ship = is_craft && first == last && self.is_rare_and_alone(first);
        let is_of_shipping = is_craft && self.is_of_shipping(first, last);
        // A fleet makes its word frequent among ships, but not in texts: `ALVENNA V`.
        let is_of_fleet = is_craft && first < last && words.iter().any(is_long_and_rare);
        let run = self.runs.entry((first, last)).or_insert_with(|| self.index.read(plain(words), false));
        let comparison = Comparison::new(run, listed);
        let (cost, lacks) = comparison.cost_of_common_words()?;
        let is_whole = lacks == Lacks::Nothing;
        let before = first.checked_sub(1).and_then(|at| self.words.get(at));
        // `Yusuf Abbas` is not the name of `Ibrahim Yusuf Abbas`.
        let after = self.words.get(last + 1).filter(|word| !word.follows_comma);
        let before = before.filter(|_| words.first().is_some_and(|word| !word.follows_comma));
        let has_capitals = words.iter().any(|word| Case::of(word) != Case::Lower);
        let is_lower_case = |word: &Token| has_capitals && word.written.starts_with(char::is_lowercase);
        let is_continued = before.into_iter().chain(after).any(|word| is_of_people(word) && !is_lower_case(word));
        let has_own_word = || {
            run.words(run.main).any(|it| it.word.letters.len() > SYLLABLE_LETTERS && it.word.rarity >= ONE_WORD_BITS)
        };
        // With one more word, the whole text may be the name of somebody else.
        let other = self.words.get((self.name.main & !places(first, last)).trailing_zeros() as usize);
        let may_be_one_name = other_words == 1 && other.is_some_and(may_be_in_name);
        let is_enough = match (listed.class, (listed.core() & listed.needed).count_ones()) {
            (class, _) if !is_whole && (class != Class::Person || is_continued || may_be_one_name) => false,
            _ if (lacks == Lacks::Last || (!is_whole && is_of_syllables(listed))) && !has_own_word() => false,
            (Class::Person, ..=1) => false,
            // Even an ordinary word is a name in `CARGO HORIZON`. A number is none.
            _ if is_of_shipping && cost == 0.0 && words.iter().any(|it| it.written.contains(char::is_alphabetic)) => {
                true
            }
            (_, 2..) if is_of_fleet && cost == 0.0 => true,
            (class, ..=1) => {
                // People write their family name in capitals, too.
                let may_stand_out = self.has_lower_case && !is_continued && other_words > 2;
                let is_in_capitals = may_stand_out && words.iter().all(|word| Case::of(word) == Case::Upper);
                let is_proper_noun = first > 0
                    && words.iter().all(|word| Case::of(word) == Case::Title && !is_of_people(word))
                    && before.is_none_or(|word| Case::of(word) != Case::Title)
                    && after.is_none_or(|word| Case::of(word) == Case::Lower)
                    && (class == Class::Organization || has_rare_word(run));
                // Firms with a legal form, and ships, often have an ordinary word as their name. A coined word can be in
                // many listed names, as `IRGC` is.
                let is_coined =
                    class == Class::Organization && listed.written.len() == 1 && !run.has_only_common_words();
                let is_rare = !words.iter().any(is_of_people) && (is_coined || (is_object && has_rare_word(run)));
                let is_meant = self.sort != Sort::NameOfKind && cost == 0.0 && (is_rare || is_rare_ship);
                let is_marked = is_in_capitals || before.into_iter().chain(words).any(marks_a_name);
                let is_vague = self.sort == Sort::Text && !is_marked && comparison.is_only_a_similar_word();
                !is_vague && is_name_alone(run, words, before, cost, is_in_capitals || is_proper_noun || is_meant)
            }
            (class, _) => {
                let is_person = class == Class::Person;
                // `Rent Oskar Dravenne` is a text, unless the other word is known from names, or the name differs.
                let is_text =
                    self.sort != Sort::NameOfKind && is_whole && cost == 0.0 && !other.is_some_and(is_of_people);
                let is_doubtful =
                    (is_continued || (may_be_one_name && !is_text)) && (is_person || words.iter().all(is_of_people));
                let added = [(is_doubtful, CONTINUED_BITS), (lacks == Lacks::Last, LAST_WORD_BITS)];
                let added: f32 = added.iter().filter(|(applies, _)| *applies).map(|(_, bits)| bits).sum();
                let bits = if is_person { PERSON_BITS } else { OTHER_BITS } + added;
                comparison.rarity() >= bits + BITS_PER_COST * (cost - SPELLING_COST).max(0.0)
            }
        };
        is_enough.then(|| Inside {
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

    /// As in `M/V TERN`, `TERN VOYAGE 12` and `CREW WAGES TERN`.
    fn is_of_shipping(&self, first: usize, last: usize) -> bool {
        let is_shipping_word = |word: &Token| minor_words::OF_SHIPPING.has(word);
        let is_introduced = match self.words.get(..first).unwrap_or_default() {
            // `MT` is also a mountain, and a unit of weight.
            [.., prefix] if matches!(prefix.letters.as_slice(), b"mv" | b"vessel" | b"tanker") => true,
            [.., what, next] => is_shipping_word(what) && minor_words::OF_CHARGES.has(next),
            _ => false,
        };
        is_introduced || self.beside(first, last).any(is_shipping_word)
    }

    /// Whether a word is rare, and no part of the name of a person or a street.
    fn is_rare_and_alone(&self, at: usize) -> bool {
        let Some(word) = self.words.get(at) else { return false };
        let is_one_name = self.words.len() <= PERSON_WORDS && !self.words.iter().any(is_of_sentences);
        let continues = |next: &Token| {
            let are_capitalised = Case::of(word) == Case::Title && Case::of(next) == Case::Title;
            (are_capitalised || is_of_people(next)) && !is_of_sentences(next)
        };
        is_rare(word) && !is_one_name && !self.beside(at, at).any(continues)
    }

    /// Whether a run follows a preposition, in a text whose capitals say nothing: `FREIGHT FOR TERN IN MAY`. A usual
    /// word of firms must also stand alone there, unlike in `RENT FOR HORIZON HOUSE`.
    fn is_object(&self, first: usize, last: usize) -> bool {
        let is_preposition = |word: &Token| minor_words::OF_SENTENCES.has(word);
        let ends = |next: &Token| next.follows_comma || is_preposition(next) || next.written.contains(char::is_numeric);
        let is_usual = |word: &Token| Class::Organization.counts().is_frequent(&word.letters);
        !self.has_lower_case
            && self.words.get(..first).and_then(<[_]>::last).is_some_and(is_preposition)
            && (self.words.get(last + 1).is_none_or(ends) || !self.words.get(last).is_some_and(is_usual))
    }
}

/// How a word is written. A word without letters counts as lower case.
#[derive(PartialEq, Eq)]
enum Case {
    Lower,
    Title,
    Upper,
}

impl Case {
    fn of(word: &Token) -> Self {
        match (word.written.starts_with(char::is_uppercase), word.written.contains(char::is_lowercase)) {
            (false, _) => Self::Lower,
            (true, true) => Self::Title,
            (true, false) => Self::Upper,
        }
    }
}

/// Whether it has only short words, like a Korean or Chinese name. Two of those are the name of somebody else.
fn is_of_syllables(name: &Name) -> bool {
    name.words(name.main).all(|term| term.word.letters.len() <= SYLLABLE_LETTERS)
}

fn has_rare_word(name: &Name) -> bool {
    name.words(name.main).any(|term| term.word.rarity >= ONE_WORD_BITS)
}

/// Whether it is a usual word in the names of people.
fn is_of_people(word: &Token) -> bool {
    let is_usual = word.letters.len() > 2 && Class::Person.counts().is_frequent(&word.letters);
    is_usual || matches!(word.script, Script::Han | Script::Hangul)
}

/// Whether it is a number or an English word.
fn is_of_sentences(word: &Token) -> bool {
    word.written.contains(char::is_numeric) || dictionary::is_english(&word.letters) || marks_a_name(word)
}

/// Whether it is known neither as a word, nor as a place or a part of people's names.
fn is_rare(word: &Token) -> bool {
    !(dictionary::is_english(&word.letters) || dictionary::is_proper_noun(&word.letters) || is_of_people(word))
}

fn is_long_and_rare(word: &Token) -> bool {
    word.letters.len() > SYLLABLE_LETTERS && !word.written.contains(char::is_numeric) && is_rare(word)
}

/// Whether a word can be a part of a person's name, unlike `Trust` and `Erbengemeinschaft`.
fn may_be_in_name(word: &Token) -> bool {
    let is_of_firms = word.letters.len() > SYLLABLE_LETTERS && Class::Organization.counts().is_frequent(&word.letters);
    let is_long = word.script == Script::Latin && word.letters.len() > NAME_PART_LETTERS;
    is_of_people(word) || !(is_of_firms || is_long || minor_words::OF_ESTATES.has(word))
}

/// Whether a listed name of one main word is surely meant, and not an ordinary word of the text.
fn is_name_alone(run: &Name, words: &[Token], before: Option<&Token>, cost: f32, stands_out: bool) -> bool {
    let letters = run.words(run.main).flat_map(|term| &term.word.letters).filter(|it| !it.is_ascii_digit()).count();
    // As in `M/V Tern` and `(ex Tern)`. A word alone in brackets is mostly a place.
    let is_quoted = before.is_some_and(|before| {
        let is_ship = matches!(before.letters.as_slice(), b"ex" | b"mv" | b"mt" | b"vessel" | b"tanker");
        (is_ship && run.class == Class::Craft) || (before.is_bracketed && words.iter().all(|word| word.is_bracketed))
    });
    let is_of_person = words.iter().any(is_of_people);
    let has_legal_form = run.main != run.all() && !is_of_person && !run.has_only_common_words();
    let [equal, similar] = match run.class {
        _ if is_quoted || stands_out || has_legal_form => MARKED_WORD_LETTERS,
        _ if is_of_person => return false,
        Class::Craft => PLAIN_CRAFT_LETTERS,
        Class::Person | Class::Organization => PLAIN_WORD_LETTERS,
    };
    letters >= if cost == 0.0 { equal } else { similar }
        && (is_quoted || has_legal_form || stands_out || has_rare_word(run))
}
