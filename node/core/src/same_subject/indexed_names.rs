//! The names of a subject, prepared for fast searches.

use super::name::ComparedName;
use super::name_search::{NameSearch, as_number};
use crate::subject::{Subject, SubjectKind};

/// What a search needs of a subject, in some 200 bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IndexedNames {
    is_person: bool,
    /// Names and numbers in lower case, one per line. Numbers also stand without their spaces and punctuation.
    written: Box<str>,
    /// The words of all names, each with its skeleton: `amr/amr hussein/hsn`.
    words: Box<str>,
}

impl IndexedNames {
    pub fn of(subject: &Subject) -> Self {
        let is_person = subject.kind == SubjectKind::Person;
        let names = subject.names.iter().map(|name| name.full.as_str());
        let numbers = subject.identifiers.iter().map(|number| number.value.as_str());
        let mut written: Vec<String> = names.clone().chain(numbers.clone()).map(str::to_lowercase).collect();
        written.extend(numbers.filter(|number| !number.chars().all(char::is_alphanumeric)).map(as_number));
        let compared: Vec<ComparedName> = names.flat_map(|name| ComparedName::all_of(name, is_person)).collect();
        let words = compared.iter().flat_map(|name| &name.words);
        let mut words: Vec<String> = words.map(|word| format!("{}/{}", word.letters, word.skeleton)).collect();
        words.sort_unstable();
        words.dedup();
        Self { is_person, written: written.join("\n").into(), words: words.join(" ").into() }
    }
}

impl NameSearch {
    /// Whether [`NameSearch::is_of`] can be true for the subject. For most other subjects this is false, and it is much faster.
    pub fn may_be_of(&self, indexed: &IndexedNames) -> bool {
        let known = || indexed.words.split(' ').filter_map(|word| word.split_once('/'));
        let is_there = |word: &_| known().any(|(letters, skeleton)| Self::may_match(word, letters, skeleton));
        indexed.written.contains(self.text())
            || self.number().is_some_and(|number| indexed.written.contains(number))
            || self.names(indexed.is_person).iter().any(|name| name.words.iter().all(is_there))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const WORDS: [&str; 18] = [
        "al-Hassan",
        "Hussein",
        "Husayn",
        "حسين",
        "الحسن",
        "Omar",
        "Amr",
        "Иван",
        "Ivan",
        "Petrov",
        "Pétrov",
        "Petrow",
        "Company",
        "Ltd",
        "(SSRC)",
        "Research",
        "Researsh",
        "A1",
    ];

    fn name() -> impl Strategy<Value = String> {
        proptest::collection::vec(proptest::sample::select(&WORDS[..]), 1..4).prop_map(|words| words.join(" "))
    }

    fn subject(is_person: bool, names: &[String]) -> Subject {
        let kind = if is_person { "person" } else { "organization" };
        let names: Vec<_> = names.iter().map(|name| serde_json::json!({"full": name})).collect();
        let numbers = serde_json::json!([{"kind": "passport", "value": "N 12"}]);
        serde_json::from_value(serde_json::json!({"kind": kind, "names": names, "identifiers": numbers})).unwrap()
    }

    proptest! {
        #[test]
        fn the_index_misses_no_match(text in name(), names in proptest::collection::vec(name(), 1..3), is_person: bool) {
            let subject = subject(is_person, &names);
            let search = NameSearch::new(&text).unwrap();
            prop_assert!(!search.is_of(&subject) || search.may_be_of(&IndexedNames::of(&subject)));
        }
    }

    #[test]
    fn a_number_is_found_with_any_spaces_and_punctuation() {
        let subject = subject(true, &["Ivan Petrov".to_owned()]);
        let is_found = |text: &str| {
            let search = NameSearch::new(text).unwrap();
            search.may_be_of(&IndexedNames::of(&subject)) && search.is_of(&subject)
        };
        assert_eq!(["n12", "N-1.2", "N 12"].map(is_found), [true; 3]);
        assert_eq!(["n123", "12", "-"].map(is_found), [false; 3]);
    }

    #[test]
    fn the_index_excludes_other_names() {
        let indexed = IndexedNames::of(&subject(true, &["Ivan Petrov".to_owned()]));
        let may_be = |text: &str| NameSearch::new(text).unwrap().may_be_of(&indexed);
        assert_eq!(["Omar Hussein", "Ivan Husayn", "N 13"].map(may_be), [false; 3]);
        assert_eq!(["Петров", "etro", "n 12"].map(may_be), [true; 3]);
    }
}
