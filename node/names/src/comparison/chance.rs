//! Decides whether two names have their one or two common words by chance.

use super::{Comparison, Pair, USUAL_SPELLING};
use crate::dictionary;
use crate::distance::{TYPO, between, one_edit};
use crate::letters::{ARTICLE, Script};
use crate::minor_words::{are_same_form, is_group_word, is_legal_form};
use crate::name::{Class, Name, Places, Term};
use crate::word::{CLOSE_MAX, Likeness, Word};

/// The fewest letters of a word that may be misspelt. Shorter words are so often alike that they must be equal.
const MISSPELT_LETTERS: usize = 5;
/// A shorter word in another script has too many Latin spellings.
const OTHER_SCRIPT_LETTERS: usize = 4;
/// Within a text, a shorter word needs the legal form of the listed name.
const WITHOUT_FORM_LETTERS: usize = 7;
/// A word of this length may differ by more than a spelling or a typing error.
const LONG_LETTERS: usize = 8;
/// A firm's only word of this length is found with any one typing error.
const MISTYPED_LETTERS: usize = 6;
/// In a text, a listed word of this length is found with two typing errors, and without a mark.
const UNMARKED_LETTERS: usize = 8;
/// The same length for an Arabic word. It is shorter because Arabic leaves out the short vowels.
const UNMARKED_ARABIC_LETTERS: usize = 6;
/// The least rarity, in bits, of a surname with initials in a text. Very many payees are `M. Ali`.
const INITIALS_BITS: f32 = 9.0;
/// The most that it may differ, which is one close vowel.
const SURNAME_COST: f32 = 1.0;
/// From this score on, a short word is as good as equal.
const ONE_WORD_SCORE: u8 = 97;

/// What the asked words are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum QueryContext {
    /// The asked words are given as a name.
    Name,
    /// The asked words are a whole text.
    Text,
    /// The asked words are a [phrase](crate::phrases) of a text.
    Phrase,
    /// They are a part of a text, or of a longer name. Its other words may mark them as the name of a ship.
    Within { is_ship: bool },
}

impl Comparison<'_> {
    /// Whether it is no hit, whatever its score.
    pub(crate) fn is_by_chance(&self, setting: QueryContext) -> bool {
        // The words of a listed name's remark cannot stand in for missing words of the name itself.
        if self.listed.has_remark && self.missing & self.listed.core() != 0 {
            return true;
        }
        // One short word, such as `Rent`, is like too many names to be taken for one because it fills a cell.
        let is_loose = setting == QueryContext::Text && is_one_short_word(self.asked) && self.score() < ONE_WORD_SCORE;
        let setting = if is_loose { QueryContext::Phrase } else { setting };
        let mut pairs = self.main_pairs();
        match (pairs.next(), pairs.next(), pairs.next()) {
            _ if self.is_other_romanisation() => false,
            _ if setting == QueryContext::Phrase && self.has_weak_surname() => true,
            (Some(only), None, _) if only.likeness == Likeness::Equal => !self.is_equal_word_meant(only, setting),
            (Some(only), None, _) => !self.is_similar_word_meant(only, setting),
            (Some(_), Some(_), None) => {
                let is_named = self.is_given_as_name(setting) || self.has_listed_group_word();
                !is_named && self.has_only_ordinary_words() && !self.is_whole()
            }
            _ => false,
        }
    }

    /// Whether all that agrees beside one word are initials which spell a legal form: `NORTE S.A.`. With a patronymic,
    /// that is the usual way to write a person's name.
    pub(crate) fn takes_legal_form_for_initials(&self) -> bool {
        let is_person = self.asked.class == Class::Person;
        if !is_person || !self.main_pairs().any(|pair| pair.likeness == Likeness::Shortened) {
            return false;
        }
        let forms = legal_forms(self.asked);
        self.main_pairs().filter(|pair| pair.asked & forms == 0).count() < 2
            && !self.listed.words(self.listed.main).any(Term::is_patronymic)
    }

    /// Whether a customer's only word may be a part of this person's name. An English word is no misspelt one.
    pub(crate) fn may_be_part_of_name(&self) -> bool {
        let letters = self.asked.letters(self.asked.needed);
        let is_english =
            is_in_latin(self.asked) && dictionary::is_english(&letters) && !dictionary::is_of_people(&letters);
        self.main_pairs().any(|pair| match pair.likeness {
            Likeness::Equal => true,
            _ if is_english => false,
            Likeness::Spelling => true,
            Likeness::Similar => self.is_similar_word_meant(pair, QueryContext::Name),
            Likeness::Shortened => false,
        })
    }

    fn is_equal_word_meant(&self, only: &Pair, setting: QueryContext) -> bool {
        // Many firms end in an ordinary word and some legal form, so within a text that must be the listed one.
        let lacks_form = self.asked.class == Class::Organization && self.missing != 0 && !self.has_same_form();
        let letters = self.asked.letters(only.asked);
        let is_unknown = !dictionary::is_known(&letters);
        let has_all_words = self.missing & self.listed.main == 0;
        match setting {
            _ if self.is_given_as_name(setting) => true,
            _ if self.has_only_ordinary_words() => self.is_marked(setting) && !lacks_form,
            QueryContext::Name | QueryContext::Text => true,
            QueryContext::Phrase if self.asked.class == Class::Person => {
                is_unknown && letters.len() >= WITHOUT_FORM_LETTERS
            }
            QueryContext::Phrase if is_unknown && has_all_words && letters.len() >= MISSPELT_LETTERS => true,
            QueryContext::Phrase | QueryContext::Within { .. } => {
                !lacks_form || self.is_marked(setting) || letters.len() >= WITHOUT_FORM_LETTERS
            }
        }
    }

    /// Unlike `Zamora` for `CAMORRA`, or `Mace` for `MATSA`.
    fn is_similar_word_meant(&self, only: &Pair, setting: QueryContext) -> bool {
        let asked = self.asked.letters(only.asked);
        let listed = self.listed.letters(only.listed);
        let shorter = asked.len().min(listed.len());
        let is_typing_error = asked.len().max(listed.len()) >= MISSPELT_LETTERS && one_edit(&asked, &listed).is_some();
        let is_spelling = only.likeness == Likeness::Spelling || self.is_close_transliteration(only);
        let letters_min = if is_spelling { MISSPELT_LETTERS } else { LONG_LETTERS };
        // The letters of Arabic words, and those of syllables, cannot be compared with others one by one.
        let sounds_alike = shorter >= letters_min || !self.has_vowels(only);
        // Arabic leaves out vowels, so its words of three letters are no codes.
        let is_arabic = self.asked.words(only.asked).any(|term| term.word.script == Script::Arabic);
        let is_ordinary = !is_arabic && self.has_only_ordinary_words();
        let is_near = is_typing_error || (sounds_alike && !is_ordinary);
        if !is_near || self.is_given_as_name(setting) {
            return is_near;
        }
        let has_most_letters = match is_arabic {
            true => only.likeness == Likeness::Spelling && asked.len() >= UNMARKED_ARABIC_LETTERS,
            // People rarely get the first letter wrong, and another one as well.
            false if asked.first() != listed.first() => between(&asked, &listed, TYPO).is_some(),
            false => between(&asked, &listed, 2.0 * TYPO).is_some(),
        };
        let is_long = has_most_letters && listed.len() >= UNMARKED_LETTERS;
        let is_rare = !is_all_ordinary(self.listed, only.listed) && !dictionary::is_of_people(&listed);
        let stands_out = match setting {
            QueryContext::Phrase if self.asked.class == Class::Person => return false,
            QueryContext::Name | QueryContext::Text => !is_in_latin(self.asked) || !is_in_latin(self.listed),
            QueryContext::Phrase if is_rare && self.is_firm_in_other_script(only) => true,
            QueryContext::Phrase | QueryContext::Within { .. } => {
                self.is_marked(setting) && asked.len() >= MISSPELT_LETTERS
            }
        };
        !is_ordinary && (stands_out || (is_long && is_rare))
    }

    /// Whether it is a firm's only word with a typing error, and too long and too unusual to be that by chance.
    pub(super) fn is_mistyped_firm(&self) -> bool {
        let are_single_words = self.asked.main.is_power_of_two() && self.listed.main.is_power_of_two();
        if self.asked.class != Class::Organization || !are_single_words || !is_in_latin(self.asked) {
            return false;
        }
        let typed = self.asked.letters(self.asked.main);
        let meant = self.listed.letters(self.listed.main);
        self.may_be_mistyped()
            && meant.len() >= MISTYPED_LETTERS
            && typed.first() == meant.first()
            && !dictionary::is_known(&typed)
            && !is_all_ordinary(self.listed, self.listed.main)
    }

    /// Whether it spells an organisation's whole name as well as another script can, in which nothing is equal to it.
    fn is_firm_in_other_script(&self, only: &Pair) -> bool {
        let letters = self.asked.letters(only.asked).iter().filter(|letter| **letter != ARTICLE).count();
        self.asked.class == Class::Organization
            && !is_in_latin(self.asked)
            && (only.cost <= USUAL_SPELLING || self.is_close_transliteration(only))
            && (self.missing == 0 || (self.has_vowels(only) && self.missing & self.listed.main == 0))
            && letters >= OTHER_SCRIPT_LETTERS
            && self.listed.letters(only.listed).len() >= MISSPELT_LETTERS
    }

    /// Another alphabet has no exact letter for many sounds: `Ростех` is `Rostec`.
    fn is_close_transliteration(&self, only: &Pair) -> bool {
        let is_long = self.listed.letters(only.listed).len() > MISSPELT_LETTERS;
        !is_in_latin(self.asked) && self.has_vowels(only) && is_long && only.cost <= CLOSE_MAX
    }

    /// Whether both words are in an alphabet that writes its vowels.
    fn has_vowels(&self, pair: &Pair) -> bool {
        self.asked.words(pair.asked).chain(self.listed.words(pair.listed)).all(|term| term.word.script == Script::Latin)
    }

    /// Whether a person's only whole word says too little beside initials: it is very common, spelt otherwise, or only
    /// a given name.
    fn has_weak_surname(&self) -> bool {
        let (initials, whole): (Vec<&Pair>, Vec<&Pair>) =
            self.main_pairs().partition(|pair| pair.likeness == Likeness::Shortened);
        let is_last = |pair: &Pair| pair.listed.leading_zeros() == self.listed.main.leading_zeros();
        match (self.asked.class, &*initials, &*whole) {
            (Class::Person, [initial], [_]) if is_last(initial) => true,
            (Class::Person, [_, ..], [surname]) => surname.cost > SURNAME_COST || self.rarity() < INITIALS_BITS,
            _ => false,
        }
    }

    /// Whether it has the listed legal form, which marks even ordinary words as the name of a firm.
    pub(crate) fn has_listed_form(&self) -> bool {
        self.is_marked(QueryContext::Text) && (self.missing == 0 || self.has_same_form())
    }

    /// Whether the asked name has a word for a group that the listed one has, too, such as `حركة` for `Movement`.
    fn has_listed_group_word(&self) -> bool {
        self.asked.words(!self.extra).any(|term| is_group_word(&term.word.letters))
    }

    /// Whether it has the listed legal form in another spelling.
    fn has_same_form(&self) -> bool {
        let is_listed = |own: &[u8]| self.listed.words(self.missing).any(|it| are_same_form(own, &it.word.letters));
        self.asked.words(self.extra).any(|term| is_listed(&term.word.letters))
    }

    fn is_given_as_name(&self, setting: QueryContext) -> bool {
        setting == QueryContext::Name || (setting == QueryContext::Text && self.is_marked(setting))
    }

    /// Whether a legal form, a word of shipping or the word for a movement says that the asked words are a name.
    fn is_marked(&self, setting: QueryContext) -> bool {
        setting == QueryContext::Within { is_ship: true } || self.asked.marks().next().is_some()
    }

    /// Whether all asked words that match the listed name are ordinary words.
    fn has_only_ordinary_words(&self) -> bool {
        !self.has_listed_code() && is_all_ordinary(self.asked, self.asked.main & !self.extra)
    }

    /// Whether the asked words have all of a short primary name such as `VTB`. Aliases do not count, because three
    /// letters abbreviate too much else.
    fn has_listed_code(&self) -> bool {
        let letters = self.listed.letters(self.listed.main);
        self.listed.is_primary
            && letters.len() == dictionary::CODE_LETTERS
            && letters == self.asked.letters(self.asked.main & !self.extra)
            && is_in_latin(self.asked)
            && !dictionary::is_known(&letters)
    }

    /// Whether it has all main words of the listed name, in their spelling and order.
    fn is_whole(&self) -> bool {
        self.missing & self.listed.core() == 0
            && self.main_pairs().all(|pair| pair.likeness == Likeness::Equal)
            && self.order_cost() == 0.0
    }
}

/// The places of the legal forms after the first word of a person's name, where `S.A.` is two words.
fn legal_forms(name: &Name) -> Places {
    let words: Vec<&Term> = name.words(name.all()).collect();
    let abbreviations = words.chunk_by(|a, b| a.word.letters.len() == 1 && b.word.letters.len() == 1);
    let places = abbreviations.map(|terms| terms.iter().fold(0, |places, term| places | term.places));
    // What stood before a comma is at the end.
    let follows_name = |places: &Places| places & 1 == 0 || name.surname != 0;
    let forms = places.filter(follows_name).filter(|places| is_legal_form(&name.letters(*places)));
    if is_in_latin(name) { forms.sum() } else { 0 }
}

/// A long word may lack a letter.
fn is_one_short_word(name: &Name) -> bool {
    let is_short = |word: &Word| word.script != Script::Latin || word.letters.len() + 1 < UNMARKED_LETTERS;
    name.written.len() == 1 && name.words(name.all()).all(|term| is_short(&term.word))
}

fn is_all_ordinary(name: &Name, places: Places) -> bool {
    name.words(places).all(|term| dictionary::is_ordinary(&term.word.letters, name.class))
}

/// Whether it is written in Latin letters, and not only transliterated into them.
fn is_in_latin(name: &Name) -> bool {
    name.written.iter().all(|word| word.chars().all(|c| c < '\u{370}'))
}
