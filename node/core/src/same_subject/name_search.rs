//! Searches for a name: the whole name or some of its words, in any script and spelling.

use std::collections::BTreeSet;

use crate::same_subject::name::{ComparedName, Word};
use crate::subject::{Subject, SubjectKind};

/// The least similarity of a matching word. Words with the same consonants reach it.
const LEAST_LIKENESS: f64 = 0.75;

/// How French, German and Polish write the sounds of Cyrillic and Arabic names, and how English does. Longer groups come first.
#[rustfmt::skip]
const SPELLINGS: [&[(&str, &str)]; 4] = [
    &[("tch", "ch"), ("ch", "sh"), ("dj", "j"), ("j", "zh"), ("iou", "yu"), ("ia", "ya"), ("oua", "wa"), ("ou", "u"), ("x", "ks")],
    &[("tsch", "ch"), ("dsch", "j"), ("sch", "sh"), ("ch", "kh"), ("j", "y"), ("w", "v"), ("z", "ts"), ("x", "ks")],
    // German writes zh as it writes sh, and z as it writes s.
    &[("tsch", "ch"), ("sch", "zh"), ("ch", "kh"), ("ss", "s"), ("s", "z"), ("j", "y"), ("w", "v"), ("z", "ts"), ("x", "ks")],
    &[("sz", "sh"), ("cz", "ch"), ("ch", "kh"), ("dż", "j"), ("ż", "zh"), ("c", "ts"), ("j", "y"), ("w", "v")],
];

/// The search text.
#[derive(Debug, Clone)]
pub struct NameSearch {
    text: String,
    /// The text as a number of a document is compared.
    number: String,
    /// Its words, read as a person's name and as any other name, as typed and in each of [`SPELLINGS`].
    words: [Vec<ComparedName>; 2],
}

impl NameSearch {
    /// `None` if there is nothing to search for.
    pub fn new(text: &str) -> Option<Self> {
        let text = text.trim().to_lowercase();
        let texts: BTreeSet<String> =
            SPELLINGS.iter().map(|spelling| in_english(&text, spelling)).chain([text.clone()]).collect();
        let words = [true, false]
            .map(|is_person| texts.iter().flat_map(|text| ComparedName::all_of(text, is_person)).collect());
        (!text.is_empty()).then_some(Self { number: as_number(&text), text, words })
    }

    /// Whether a name or a number of the subject matches.
    pub fn is_of(&self, subject: &Subject) -> bool {
        let is_person = subject.kind == SubjectKind::Person;
        subject.names.iter().any(|name| self.is_in(&name.full, is_person))
            || subject.identifiers.iter().any(|number| self.is_number(&number.value))
    }

    fn is_number(&self, value: &str) -> bool {
        value.to_lowercase() == self.text || self.number().is_some_and(|number| as_number(value) == number)
    }

    /// `None` if the text has neither letters nor digits.
    pub(super) fn number(&self) -> Option<&str> {
        Some(self.number.as_str()).filter(|number| !number.is_empty())
    }

    /// Whether a name contains the text, or a similar word for each of its words.
    pub fn is_in(&self, name: &str, is_person: bool) -> bool {
        name.to_lowercase().contains(&self.text)
            || ComparedName::all_of(name, is_person)
                .iter()
                .any(|known| self.names(is_person).iter().any(|words| words.is_within(known)))
    }

    /// In lower case.
    pub(super) fn text(&self) -> &str {
        &self.text
    }

    /// The text, read as a person's name or as any other name.
    pub(super) fn names(&self, is_person: bool) -> &[ComparedName] {
        let [of_people, of_others] = &self.words;
        if is_person { of_people } else { of_others }
    }

    /// Whether a word of the text can match a word with these letters and this skeleton.
    pub(super) fn may_match(word: &Word, letters: &str, skeleton: &str) -> bool {
        word.likeness_at_most(letters, skeleton) >= LEAST_LIKENESS
    }
}

/// Only letters and digits, in lower case, so that `N 002/345-a` and `N002345A` are equal.
pub(super) fn as_number(text: &str) -> String {
    text.to_lowercase().chars().filter(|c| c.is_alphanumeric()).collect()
}

fn in_english(text: &str, spelling: &[(&str, &str)]) -> String {
    let (mut english, mut rest) = (String::new(), text.chars());
    while !rest.as_str().is_empty() {
        match spelling.iter().find_map(|(from, to)| Some((rest.as_str().strip_prefix(from)?, to))) {
            Some((after, to)) => {
                english.push_str(to);
                rest = after.chars();
            }
            None => english.extend(rest.next()),
        }
    }
    english
}

impl ComparedName {
    /// Whether the other name has a similar word for each word.
    fn is_within(&self, other: &Self) -> bool {
        let is_there = |word| other.words.iter().any(|known| known.likeness(word) >= LEAST_LIKENESS);
        !self.words.is_empty() && self.words.iter().all(is_there)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_of_a_name_is_found_in_any_script_and_spelling() {
        let is_found = |text: &str, name: &str| NameSearch::new(text).unwrap().is_in(name, true);
        for (text, name) in [
            ("husayn", "AL-HUSSEIN, Omar"),
            ("hussein omar", "AL-HUSSEIN, Omar Khalid"),
            ("qasrel", "QASRELI, Bahur Imdad"),
            ("الحسن", "AL-HASSAN, Bassam"),
            ("Bassam al-Hassan", "بسام الحسن"),
            ("Shchukin", "Иван Щукин"),
            ("Chevtchenko", "Шевченко"),
            ("Schewtschenko", "Шевченко"),
            ("Szewczenko", "SHEVCHENKO"),
            ("Iouri Joukov", "Юрий Жуков"),
            ("Schukow", "Жуков"),
            ("Kusnezow", "Кузнецов"),
            ("Dschamal Chalid", "جمال خالد"),
            ("Oualid", "وليد"),
        ] {
            assert!(is_found(text, name), "{text} in {name}");
        }
        for (text, name) in [("hussein amin", "AL-HUSSEIN, Omar"), ("omar", "PETROV, Ivan"), ("al", "Ivan Petrov")] {
            assert!(!is_found(text, name), "{text} in {name}");
        }
        assert!(NameSearch::new(" \n").is_none());
    }
}
