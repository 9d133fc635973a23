//! Decides whether a customer is one of the listed subjects, by name, date of birth, country and identifiers.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use comity_core::subjects::subject::{self, Subject};

use crate::comparison::chance::QueryContext;
use crate::comparison::{Comparison, SCORE_AT_ALLOWANCE};
use crate::customer::Customer;
use crate::evidence::{Evidence, MatchedWords, NameMatch, SAME_BIRTH_DAY};
use crate::garbled::{is_garbled, is_unreadable};
use crate::glued::TextLetters;
use crate::holders::{self, NameQuery};
use crate::inside::{SHORT_TEXT_WORDS, SearchedTextKind, TEXT_LETTERS_MIN};
use crate::letters::{Script, Token, tokens};
use crate::listed::{NameIndex, Place, may_be_of_person};
use crate::listed_subject::ListedSubject;
use crate::minor_words::is_title;
use crate::name::{Class, Name, WORDS_MAX, merge_tokens};
use crate::verdict::{Finding, Hit, NotChecked, Reason};
use crate::{birth, codes, dictionary, inside, number};

/// The lowest score of a hit, unless the user chooses another.
pub const DEFAULT_MIN_SCORE: u8 = SCORE_AT_ALLOWANCE;
/// The score of an equal name with other spaces.
const OTHER_SPACES_SCORE: u8 = 97;
/// The score of a name that is found only by its letters.
const GLUED_SCORE: u8 = 92;
/// The longest text that is searched for names.
pub const TEXT_MAX_CHARS: usize = 2_000;

/// Listed subjects, indexed for screening.
pub struct Screener {
    subjects: Vec<ListedSubject>,
    index: NameIndex,
}

/// The subjects that have a name or a number in common with a customer. Only they are needed for the verdict.
pub struct Leads {
    found: BTreeMap<usize, Evidence>,
    min_score: u8,
    not_checked: Option<NotChecked>,
}

impl Screener {
    /// Indexes the subjects.
    pub fn new(subjects: Vec<ListedSubject>) -> Self {
        let mut index = NameIndex::default();
        index.keeps_names = true;
        subjects.iter().for_each(|listed| index.add(&listed.subject));
        index.prepare();
        Self { subjects, index }
    }

    /// The subject of a hit.
    pub fn subject(&self, position: usize) -> Option<&Subject> {
        self.subjects.get(position).map(|listed| &listed.subject)
    }

    /// Whether an identifier is long enough to be compared, and neither rounded nor typed only to fill a field.
    pub fn compares_identifier(identifier: &str) -> bool {
        !number::readings(identifier).is_empty()
    }

    /// Finds the subjects with this score or more, and those with one of the customer's identifiers.
    pub fn screen(&self, customer: &Customer, min_score: u8) -> Finding {
        self.index.leads(customer, min_score).finding(customer, |at| self.subjects.get(at))
    }
}

/// Each party of a name such as `Hans & Grete Vollmer`. Empty if it names one.
pub fn joint_parties(customer: &Customer) -> Vec<String> {
    let is_party = |it: &NameQuery<'_>| match it.class {
        Some(class) => customer.kind.is_none_or(|kind| Class::of(kind) == class) && may_be_of_person(&it.text),
        None => true,
    };
    let parties = holders::other_names(customer).into_iter().filter(|it| it.is_holder && is_party(it));
    parties.map(|it| it.text.into_owned()).collect()
}

/// Whether the name of a firm must be compared with this `other` class: a column of companies can have `M/V Tern`.
fn is_ship_as_firm(tokens: &[Token], class: Option<Class>, other: Class) -> bool {
    let is_prefix = |word: &Token| matches!(word.letters.as_slice(), b"mv" | b"mt" | b"vessel" | b"tanker");
    class == Some(Class::Organization)
        && other == Class::Craft
        && merge_tokens(tokens.to_vec(), other).iter().any(is_prefix)
}

impl NameIndex {
    /// The first half of [`Screener::screen`].
    pub fn leads(&self, customer: &Customer, min_score: u8) -> Leads {
        let mut found = BTreeMap::<usize, Evidence>::new();
        for number in customer.identifiers.iter().flat_map(|text| number::readings(text)) {
            self.find_number(&number, true, &mut found);
        }
        // A BIC with a branch also has that of its bank.
        for code in customer.identifiers.iter().flat_map(|text| codes::in_text(text)) {
            self.find_number(&code, false, &mut found);
        }
        let least = min_score.min(DEFAULT_MIN_SCORE).saturating_sub_signed(SAME_BIRTH_DAY).max(1);
        let whole =
            NameQuery { is_text: customer.is_text, ..NameQuery::own(&customer.name, customer.kind.map(Class::of)) };
        for text in [&customer.name].into_iter().chain(&customer.aliases).chain(&customer.further_names) {
            let text = text.char_indices().nth(TEXT_MAX_CHARS).map_or(text.as_str(), |(end, _)| text.split_at(end).0);
            codes::in_text(text).iter().for_each(|code| self.find_number(code, false, &mut found));
            self.find_inside(&NameQuery { text: text.into(), ..whole }, least, &mut found);
            self.find_glued(text, &mut found);
            if let Some(parted) = inside::parted_at_digits(text) {
                let parted = NameQuery { text: parted.into(), ..whole };
                self.find_inside(&parted, least, &mut found);
                self.find_text(&NameQuery { is_text: true, ..parted }, least, &mut found);
            }
        }
        if customer.is_text {
            let not_checked = self.find_text(&whole, least, &mut found);
            return Leads { found, min_score, not_checked };
        }
        let not_checked = self.find_name(&whole, least, &mut found);
        for other in holders::other_names(customer) {
            self.find_name(&other, least, &mut found);
        }
        self.find_by_birthday(customer, &mut found);
        let has_garbled_part = customer.parts.iter().any(|part| is_garbled(part));
        let not_checked = not_checked.or(has_garbled_part.then_some(NotChecked::UnknownLetters));
        Leads { found, min_score, not_checked }
    }

    /// Few listed people share a customer's day of birth, so most of a name is enough there, however common it is.
    fn find_by_birthday(&self, customer: &Customer, found: &mut BTreeMap<usize, Evidence>) {
        let Some(names) = self.classes().find(|names| names.index.class == Class::Person) else { return };
        let score = DEFAULT_MIN_SCORE.saturating_sub_signed(SAME_BIRTH_DAY);
        for subject in birth::days(&customer.birth_dates).flat_map(|day| self.born_on(day)) {
            let asked = names.index.read(tokens(&customer.name), false);
            for at in names.of_subject(subject) {
                let Some((_, position)) = names.place(at) else { continue };
                let listed = names.name(at);
                let comparison = Comparison::new(&asked, &listed);
                if comparison.has_most_words() {
                    let reasons = comparison.reasons();
                    let name = NameMatch { position, score, reasons, has_kind: true, has_other_syllable: false };
                    found.entry(subject).or_default().add(MatchedWords::Customer, name);
                }
            }
        }
    }

    fn find_number(&self, number: &str, is_own: bool, found: &mut BTreeMap<usize, Evidence>) {
        for (subject, position) in self.with_number(number).filter_map(|(subject, at)| Some((subject, at?))) {
            found.entry(subject).or_default().add_identifier(position, is_own);
        }
    }

    /// Unlike a name, a text may have any words, or none.
    fn find_text(&self, whole: &NameQuery<'_>, least: u8, found: &mut BTreeMap<usize, Evidence>) -> Option<NotChecked> {
        if whole.text.chars().count() > TEXT_MAX_CHARS {
            return Some(NotChecked::TooLong);
        }
        let tokens = tokens(&whole.text);
        match tokens.as_slice() {
            _ if !whole.text.contains(char::is_alphabetic) => {}
            _ if tokens.len() > SHORT_TEXT_WORDS => self.find_equal(&tokens, found),
            [word] if word.script == Script::Latin && word.letters.len() < TEXT_LETTERS_MIN => {}
            _ => drop(self.find_name(whole, least, found)),
        }
        is_unreadable(&whole.text).then_some(NotChecked::UnknownLetters)
    }

    fn find_equal(&self, tokens: &[Token], found: &mut BTreeMap<usize, Evidence>) {
        for names in self.classes() {
            for (subject, position) in names.equal_to(tokens).filter_map(|at| names.place(at)) {
                let reasons = vec![Reason::SameName];
                let name = NameMatch {
                    position,
                    score: OTHER_SPACES_SCORE,
                    reasons,
                    has_kind: false,
                    has_other_syllable: false,
                };
                found.entry(subject).or_default().add(MatchedWords::Customer, name);
            }
        }
    }

    fn find_glued(&self, text: &str, found: &mut BTreeMap<usize, Evidence>) {
        let words = tokens(text);
        let letters = TextLetters::of(&words);
        for names in self.classes() {
            for (at, run) in names.glued().find(&letters) {
                let Some((subject, position)) = names.place_within_text(at) else { continue };
                let Some(run) = words.get(run) else { continue };
                let has_other_party = words.len() > run.len() + 1;
                let run = Vec::from_iter(run.iter().map(|word| word.written.as_str())).join(" ");
                let reasons = vec![Reason::OtherSpelling { customer: run.clone(), listed: names.written(at).into() }];
                let name =
                    NameMatch { position, score: GLUED_SCORE, reasons, has_kind: false, has_other_syllable: false };
                found.entry(subject).or_default().add(MatchedWords::Glued(run, has_other_party), name);
            }
        }
    }

    fn find_inside(&self, asked: &NameQuery<'_>, least: u8, found: &mut BTreeMap<usize, Evidence>) {
        let text = &*asked.text;
        let class = asked.class;
        let sort = match class {
            _ if asked.is_text => SearchedTextKind::Text,
            None => SearchedTextKind::Name,
            Some(_) => SearchedTextKind::NameOfKind,
        };
        let tokens = asked.words(&inside::set_apart(text));
        // Numbers with a letter before or after them are no name.
        let is_word = |word: &Token| word.letters.iter().filter(|letter| !letter.is_ascii_digit()).count() > 1;
        if !tokens.iter().any(|word| word.script != Script::Latin || is_word(word)) {
            return;
        }
        let is_plain = !text.contains([',', '(', '/', '&', ';', '\n']);
        // In a few words there is no party of another kind, but a firm can be named after a person. A person's own name
        // is found as well by comparing all of it.
        let may_be_there = |other: Class| match tokens.len() {
            0 | 1 => false,
            _ if is_ship_as_firm(&tokens, class, other) => true,
            2 if other == Class::Person => class.is_none(),
            3 if other == Class::Person => class != Some(Class::Person),
            2 | 3 => class.is_none_or(|class| class == other),
            4 if is_plain => class.is_none_or(|class| class == other || other == Class::Person),
            _ => true,
        };
        let classes = self.classes().filter(|names| may_be_there(names.index.class));
        for inside in classes.flat_map(|names| inside::find(names, &tokens, sort)).filter(|it| it.score >= least) {
            let inside::NameInText { place: (subject, position), score, reasons, run, other_words } = inside;
            let name = NameMatch { position, score, reasons, has_kind: false, has_other_syllable: false };
            found.entry(subject).or_default().add(MatchedWords::Run(run, other_words > 1), name);
        }
    }

    fn find_name(&self, name: &NameQuery<'_>, least: u8, found: &mut BTreeMap<usize, Evidence>) -> Option<NotChecked> {
        let (text, class) = (&*name.text, name.class);
        if !name.is_text && text.trim().chars().count() > subject::Name::MAX_CHARS {
            return Some(NotChecked::TooLong);
        }
        let mut add = |(subject, position): Place, score, reasons, has_other_syllable| {
            let has_kind = name.has_kind && self.has_kind(subject);
            let whose = if name.is_holder { MatchedWords::Holder(text.to_owned()) } else { MatchedWords::Customer };
            let name = NameMatch { position, score, reasons, has_kind, has_other_syllable };
            found.entry(subject).or_default().add(whose, name);
        };
        let tokens = name.words(text);
        // An equal name is found under any kind, because banks and authorities can have that wrong.
        let is_no_ship =
            name.is_text && matches!(&*tokens, [word] if dictionary::is_ordinary(&word.letters, Class::Craft));
        let classes = self.classes().filter(|names| !(is_no_ship && names.index.class == Class::Craft));
        for place in classes.flat_map(|names| names.equal_to(&tokens).filter_map(move |at| names.place(at))) {
            add(place, OTHER_SPACES_SCORE, vec![Reason::SameName], false);
        }
        if tokens.len() > WORDS_MAX {
            return Some(NotChecked::TooLong);
        }
        let is_unknown = is_garbled(text) || tokens.iter().any(|token| token.script == Script::Other);
        let mut problem = is_unknown.then_some(NotChecked::UnknownLetters);
        let mut has_name = false;
        let setting = if name.is_text { QueryContext::Text } else { QueryContext::Name };
        let may_be = |other| class.is_none_or(|class| class == other) || is_ship_as_firm(&tokens, class, other);
        for names in self.classes().filter(|names| may_be(names.index.class)) {
            let index = names.index;
            let asked = index.read(tokens.clone(), name.is_text);
            if !has_word(&asked) {
                continue;
            }
            has_name = true;
            let candidates = index.candidates(&asked);
            let is_common = index.class == Class::Organization && asked.has_only_common_words();
            let is_part = index.class == Class::Person && tokens.iter().filter(|it| !is_title(it)).count() < 2;
            let mut may_be_surname = class.is_some();
            for (listed, place) in candidates.into_iter().filter_map(|at| Some((names.name(at), names.place(at)?))) {
                let comparison = Comparison::new(&asked, &listed);
                let score = comparison.score();
                may_be_surname |= is_part && comparison.may_be_part_of_name();
                let may_be_firm = || class.is_none() && comparison.takes_legal_form_for_initials();
                if score >= least && !comparison.is_by_chance(setting) && !may_be_firm() {
                    add(place, score, comparison.reasons(), comparison.has_other_syllable());
                }
            }
            problem = problem
                .or(is_common.then_some(NotChecked::OnlyCommonWords))
                .or((is_part && may_be_surname).then_some(NotChecked::OneWord));
        }
        problem.or((!has_name).then_some(NotChecked::NoName))
    }
}

impl Leads {
    /// The positions in the index of the subjects that were found.
    pub fn subjects(&self) -> Vec<usize> {
        self.found.keys().copied().collect()
    }

    /// `subject_at` gives each as it was indexed, or leaves it out.
    pub fn finding<'a>(self, customer: &Customer, subject_at: impl Fn(usize) -> Option<&'a ListedSubject>) -> Finding {
        let (mut hits, mut namesakes) = (Vec::new(), Vec::new());
        for (at, evidence) in self.found {
            let Some(subject) = subject_at(at) else { continue };
            let (found, namesake) = evidence.hits(customer, at, subject, self.min_score);
            hits.extend(found);
            namesakes.extend(namesake);
        }
        let is_elsewhere = |hit: &Hit| hit.reasons.iter().any(|it| matches!(it, Reason::OtherCountry { .. }));
        hits.sort_by_key(|hit| (Reverse((hit.verdict, hit.score)), is_elsewhere(hit)));
        Finding { hits, namesakes, not_checked: self.not_checked }
    }
}

/// Whether it is more than initials and numbers. Ships and aircraft can be named by a code.
fn has_word(name: &Name) -> bool {
    name.words(name.all()).map(|term| &term.word).any(|word| {
        let letters = word.letters.iter().filter(|letter| letter.is_ascii_lowercase()).count();
        let is_counted =
            word.script != Script::Latin || name.class == Class::Craft && letters > 0 && name.written.len() > 1;
        word.letters.len() > 1 && (is_counted || 2 * letters >= word.letters.len())
    })
}

#[cfg(test)]
mod tests;
