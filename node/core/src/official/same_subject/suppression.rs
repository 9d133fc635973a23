//! Recognises the subject of an annulled entry by keyed digests, as a suppression list does. Its names are erased, so
//! only the same spelling is found. Whoever has the key can test a guess.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::evidence::UniqueNumber;
use super::mention::WordsOfName;
use super::profile::Profile;
use crate::list::EntryId;
use crate::sha256;
use crate::subjects::subject::{NameQuality, SourceRecord, Subject, SubjectKind};
use crate::values::canonical::Hex32;

/// What is kept of one annulled subject.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SubjectDigests {
    key: Hex32,
    digests: BTreeSet<Hex32>,
    /// How many words its names have.
    name_lengths: BTreeSet<usize>,
}

/// The digests of all annulled subjects.
#[derive(Debug, Clone, Default)]
pub struct SuppressionList {
    /// A node has one key, unless its notes come from several stores.
    keys: BTreeSet<Hex32>,
    entries: BTreeMap<Hex32, BTreeSet<EntryId>>,
    pub(super) name_lengths: BTreeSet<usize>,
}

/// What a digest is made of.
#[derive(Debug, Clone, Copy)]
enum Trait<'a> {
    Name { words: &'a [String], is_person: bool, is_whole: bool },
    Number(&'a str),
    Record(&'a SourceRecord),
}

impl Trait<'_> {
    /// INVARIANT: these digests are stored, so the text never changes.
    fn digest(self, key: Hex32) -> Hex32 {
        let text = match self {
            Self::Name { words, is_person, is_whole } => format!("name {is_person} {is_whole} {}", words.join(" ")),
            Self::Number(value) => format!("number {value}"),
            Self::Record(record) => format!("record {record}"),
        };
        Hex32(sha256(format!("{key} {text}").as_bytes()))
    }
}

impl SubjectDigests {
    /// `subjects` are from the texts of one entry.
    pub fn of(key: Hex32, subjects: &[Subject]) -> Self {
        let mut found = Self { key, digests: BTreeSet::new(), name_lengths: BTreeSet::new() };
        for subject in subjects {
            let is_person = subject.kind == SubjectKind::Person;
            for name in subject.names.iter().filter(|name| name.quality != NameQuality::Weak) {
                let WordsOfName { whole, short } = WordsOfName::of(&name.full, is_person);
                for (words, is_whole) in whole.iter().zip([true]).chain(short.iter().zip([false])) {
                    found.name_lengths.insert(words.len());
                    found.digests.insert(Trait::Name { words, is_person, is_whole }.digest(key));
                }
            }
            found.digests.extend(numbers_of(subject).iter().map(|number| Trait::Number(number.value()).digest(key)));
            found.digests.extend(subject.source_records.iter().map(|record| Trait::Record(record).digest(key)));
        }
        found
    }
}

fn numbers_of(subject: &Subject) -> Vec<UniqueNumber> {
    subject.identifiers.iter().filter_map(|identifier| UniqueNumber::of(identifier, subject.kind)).collect()
}

impl SuppressionList {
    pub fn add(&mut self, entry: &EntryId, subject: SubjectDigests) {
        self.keys.insert(subject.key);
        self.name_lengths.extend(subject.name_lengths);
        for digest in subject.digests {
            self.entries.entry(digest).or_default().insert(entry.clone());
        }
    }

    /// The key for a further subject. `None` if there is no subject yet.
    pub fn key(&self) -> Option<Hex32> {
        self.keys.first().copied()
    }

    /// The annulled entries that had one of the names, numbers or official records of a profile.
    pub fn entries_of(&self, profile: &Profile) -> BTreeSet<EntryId> {
        let names = profile.names.iter().map(String::as_str);
        self.entries_with(profile.kind, names, &profile.numbers, profile.references.iter().chain([profile.record()]))
    }

    /// Like [`Self::entries_of`], for the subject of a draft.
    pub fn entries_of_subject(&self, subject: &Subject) -> BTreeSet<EntryId> {
        let names = subject.names.iter().map(|name| name.full.as_str());
        self.entries_with(subject.kind, names, &numbers_of(subject), subject.source_records.iter())
    }

    /// The annulled entries that had the name or number that somebody has typed.
    pub fn entries_of_typed(&self, text: &str) -> BTreeSet<EntryId> {
        let number: String = text.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_uppercase).collect();
        let mut found = &self.named(text, true) | &self.named(text, false);
        found.extend(self.having(Trait::Number(number.strip_prefix("IMO").unwrap_or(&number))).cloned());
        found
    }

    /// An annulled entry whose subject is a person with these sorted words as a name.
    pub(super) fn person_named(&self, words: &[String]) -> Option<&EntryId> {
        let is_possible = words.len() > 1 && self.name_lengths.contains(&words.len());
        let named = |is_whole| self.having(Trait::Name { words, is_person: true, is_whole }).next();
        if is_possible { named(true).or_else(|| named(false)) } else { None }
    }

    fn entries_with<'a>(
        &self,
        kind: SubjectKind,
        names: impl Iterator<Item = &'a str>,
        numbers: &[UniqueNumber],
        records: impl Iterator<Item = &'a SourceRecord>,
    ) -> BTreeSet<EntryId> {
        if self.keys.is_empty() {
            return BTreeSet::new();
        }
        let mut found: BTreeSet<EntryId> =
            names.flat_map(|name| self.named(name, kind == SubjectKind::Person)).collect();
        for number in numbers {
            found.extend(self.having(Trait::Number(number.value())).cloned());
        }
        for record in records {
            found.extend(self.having(Trait::Record(record)).cloned());
        }
        found
    }

    /// Two names that agree only without their middle names are different names.
    fn named(&self, name: &str, is_person: bool) -> BTreeSet<EntryId> {
        let WordsOfName { whole, short } = WordsOfName::of(name, is_person);
        let mut found = BTreeSet::new();
        for (words, is_whole) in [(&whole, true), (&whole, false), (&short, true)] {
            if let Some(words) = words {
                found.extend(self.having(Trait::Name { words, is_person, is_whole }).cloned());
            }
        }
        found
    }

    fn having(&self, wanted: Trait<'_>) -> impl Iterator<Item = &EntryId> + use<'_> {
        let digests: Vec<Hex32> = self.keys.iter().map(|key| wanted.digest(*key)).collect();
        digests.into_iter().filter_map(|digest| self.entries.get(&digest)).flatten()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn subject(name: &str, passport: &str) -> Subject {
        let names = json!([{"full": name, "kind": "primary"}]);
        let identifiers = json!([{"kind": "passport", "value": passport}]);
        serde_json::from_value(json!({"kind": "person", "names": names, "identifiers": identifiers})).unwrap()
    }

    #[test]
    fn a_subject_is_found_by_a_name_or_a_number_and_nothing_that_is_kept_has_either() {
        let digests = SubjectDigests::of(Hex32([7; 32]), &[subject("ORLO, Anna Maria", "N 0412877")]);
        let kept = serde_json::to_string(&digests).unwrap().to_lowercase();
        assert!(!kept.contains("orlo") && !kept.contains("0412877"), "{kept}");
        let mut list = SuppressionList::default();
        list.add(&"CW-2026-0001".parse().unwrap(), digests);
        for (name, passport, is_found) in [
            ("Anna Maria Orló", "X7391246", true),
            ("ORLO, Anna", "X7391246", true),
            ("VEK, Milo", "n0412877", true),
            ("ORLO, Anna Sofia", "X7391246", false),
            ("ORLO, Milo", "X7391246", false),
        ] {
            assert_eq!(!list.entries_of_subject(&subject(name, passport)).is_empty(), is_found, "{name}");
        }
        assert_eq!(["anna orlo", "N-0412877", "orlo"].map(|typed| list.entries_of_typed(typed).len()), [1, 1, 0]);
    }
}
