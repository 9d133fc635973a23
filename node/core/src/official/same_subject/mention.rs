//! Finds where the text of one entry names the subject of another.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::name::COMMON_WORDS;
use super::prose::{Prose, sorted, words};
use crate::list::EntryId;
use crate::records::proposal::PublicPart;
use crate::sha256;
use crate::subjects::subject::{Link, NameQuality, SourceRecord, Subject, SubjectKind};
use crate::values::canonical::Hex32;

/// The names and records of one entry, in all its texts. Other spellings than these are not found.
#[derive(Debug)]
pub struct Mention {
    /// The sorted words of each form of a name.
    names: BTreeSet<Vec<String>>,
    records: BTreeSet<SourceRecord>,
}

/// The forms in which prose names a subject.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NameForms {
    pub(super) forms: BTreeSet<Vec<String>>,
    is_person: bool,
}

/// Finds the entries or ballots whose subjects a text names, in a time that does not depend on their number.
#[derive(Debug)]
pub struct NameBearers<T> {
    /// By the sorted words of a form.
    all: BTreeMap<Vec<String>, BTreeSet<T>>,
    /// One bearer of each form of a person's name that has two words or more.
    pub(super) people: BTreeMap<Vec<String>, T>,
    pub(super) lengths: BTreeSet<usize>,
}

/// Recognises a name that is no longer known. Whoever has this can test a guess.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NameDigests {
    key: Hex32,
    /// Each with the number of its words.
    digests: BTreeSet<(usize, Hex32)>,
}

impl NameForms {
    pub fn of(subject: &Subject) -> Self {
        Self { forms: forms(subject), is_person: subject.kind == SubjectKind::Person }
    }

    /// Adds the names that another text has for the same subject.
    pub fn add(&mut self, subject: &Subject) {
        self.forms.extend(forms(subject));
    }
}

impl<T> Default for NameBearers<T> {
    fn default() -> Self {
        Self { all: BTreeMap::new(), people: BTreeMap::new(), lengths: BTreeSet::new() }
    }
}

impl<T: Clone + Ord> NameBearers<T> {
    pub fn add(&mut self, bearer: &T, names: &NameForms) {
        for form in &names.forms {
            self.lengths.insert(form.len());
            self.all.entry(form.clone()).or_default().insert(bearer.clone());
            if names.is_person && form.len() > 1 {
                self.people.entry(form.clone()).or_insert_with(|| bearer.clone());
            }
        }
    }

    /// Those that a text names. A name that `own` has, too, is taken to be that of `own`.
    pub fn in_text(&self, text: &str, own: Option<&Subject>) -> BTreeSet<T> {
        let prose = Prose::of(text);
        let own = own.map(forms).unwrap_or_default();
        let runs = self.lengths.iter().flat_map(|length| prose.runs(*length)).map(|run| run.words);
        runs.filter(|run| !own.contains(run)).filter_map(|run| self.all.get(&run)).flatten().cloned().collect()
    }
}

impl NameDigests {
    /// Whether a text has one of the names, in any of its passages.
    pub fn are_in(&self, part: &PublicPart) -> bool {
        Mention::passages(part).map(Prose::of).any(|prose| {
            let is_there = |(length, digest): &(usize, Hex32)| {
                prose.runs(*length).any(|run| keyed_digest(self.key, &run.words) == *digest)
            };
            self.digests.iter().any(is_there)
        })
    }
}

/// Each word of a name beside the initial of another: `M. Karstovan`.
fn with_initials(name: &[String]) -> impl Iterator<Item = Vec<String>> {
    let pairs = name.iter().flat_map(|word| name.iter().map(move |other| (word, other)));
    let pairs = pairs.filter(|(word, other)| word != other && word.len() > 2);
    pairs.map(|(word, other)| vec![word.clone(), other.chars().take(1).collect()])
}

fn keyed_digest(key: Hex32, run: &[String]) -> Hex32 {
    Hex32(sha256(format!("{key} {}", sorted(run).join(" ")).as_bytes()))
}

impl Mention {
    /// `subjects` are from the texts of the entry.
    pub fn of(entry: &EntryId, subjects: &[Subject]) -> Self {
        let records = subjects.iter().flat_map(|it| it.source_records.clone()).chain([SourceRecord::of_entry(entry)]);
        Self { names: subjects.iter().flat_map(forms).collect(), records: records.collect() }
    }

    /// The [passages](Self::passages) that name the subject. In the text of a namesake, the name is that of its own subject.
    pub fn in_text<'a>(&self, part: &'a PublicPart) -> BTreeSet<&'a str> {
        let own = forms(&part.subject);
        let names: Vec<&Vec<String>> = self.names.difference(&own).collect();
        Self::passages(part).filter(|passage| has_name(passage, &names)).chain(self.in_links(part)).collect()
    }

    /// The names under which a text links to one of the subject's records.
    fn in_links<'a>(&self, part: &'a PublicPart) -> impl Iterator<Item = &'a str> {
        let has_record =
            |link: &&Link| link.has_name() && link.record.as_ref().is_some_and(|it| self.records.contains(it));
        part.subject.links.iter().filter(has_record).map(|link| link.name.as_str())
    }

    /// The digests of the words that name the subject in these texts, also with an initial. No other name of it is
    /// among them.
    pub fn digests_in(&self, parts: &[PublicPart], key: Hex32) -> NameDigests {
        let mut found = BTreeSet::new();
        for part in parts {
            let own = forms(&part.subject);
            let is_there = |name: &&Vec<String>| Self::passages(part).any(|passage| has_name(passage, &[name]));
            found.extend(self.names.difference(&own).filter(is_there).cloned());
            found.extend(self.in_links(part).map(|name| sorted(&words(name))).filter(|name| !own.contains(name)));
        }
        let names = found.iter().flat_map(|name| with_initials(name).chain([name.clone()]));
        NameDigests { key, digests: names.map(|name| (name.len(), keyed_digest(key, &name))).collect() }
    }

    /// Whether a statement, a reason or a measure has one of the names.
    pub fn is_in_wording(&self, text: &str) -> bool {
        has_name(text, &Vec::from_iter(&self.names))
    }

    /// Whether a text has the family name of a person. Beside that person's entry, it says who is meant.
    pub fn has_family_name(subject: &Subject, text: &str) -> bool {
        let names = subject.names.iter().filter(|name| name.quality != NameQuality::Weak);
        let families = Vec::from_iter(names.map(|name| family_name(&name.full)).filter(|it| it.concat().len() > 2));
        subject.kind == SubjectKind::Person && has_name(text, &Vec::from_iter(&families))
    }

    /// Whether a text has a name of the subject.
    pub fn is_named(subject: &Subject, text: &str) -> bool {
        has_name(text, &Vec::from_iter(&forms(subject)))
    }

    /// The names of a text's links, and each paragraph of its prose.
    pub fn passages(part: &PublicPart) -> impl Iterator<Item = &str> {
        let Subject { links, notes, positions, addresses, craft, .. } = &part.subject;
        let optional = (part.measures.iter().map(|it| &it.note))
            .chain(addresses.iter().flat_map(|it| [&it.street, &it.remark]))
            .chain(craft.iter().map(|it| &it.owner));
        let prose = optional.flatten().chain(notes).chain(positions).chain(part.reasons().map(|(_, text)| text));
        // A paragraph can be wrapped in the middle of a name.
        prose.flat_map(|text| text.split("\n\n")).chain(links.iter().map(|link| link.name.as_str()))
    }
}

fn has_name(passage: &str, names: &[&Vec<String>]) -> bool {
    let prose = Prose::of(passage);
    names.iter().any(|name| prose.has(&sorted(name)))
}

/// What stands before the comma, or in capitals among other words, or else last.
fn family_name(full: &str) -> Vec<String> {
    if let Some((family, _)) = full.split_once(',') {
        return words(family);
    }
    let is_in_capitals =
        |word: &&str| word.matches(char::is_uppercase).count() > 1 && !word.contains(char::is_lowercase);
    let in_capitals = Vec::from_iter(full.split_whitespace().filter(is_in_capitals));
    if !in_capitals.is_empty() && full.contains(char::is_lowercase) {
        return words(&in_capitals.join(" "));
    }
    Vec::from_iter(words(full).pop())
}

/// The sorted words of each form of a subject's names.
fn forms(subject: &Subject) -> BTreeSet<Vec<String>> {
    let names = subject.names.iter().filter(|name| name.quality != NameQuality::Weak);
    let forms = names.map(|name| WordsOfName::of(&name.full, subject.kind == SubjectKind::Person));
    forms.flat_map(|name| name.whole.into_iter().chain(name.short)).collect()
}

/// The forms of one name, each as its sorted words. Forms of one or two letters are left out.
pub(super) struct WordsOfName {
    /// For an organisation, without its legal form.
    pub(super) whole: Option<Vec<String>>,
    /// A person without middle names, or the abbreviation in an organisation's brackets.
    pub(super) short: Option<Vec<String>>,
}

impl WordsOfName {
    pub(super) fn of(full: &str, is_person: bool) -> Self {
        let (whole, short) = if is_person { forms_of_person(full) } else { forms_of_body(full) };
        let is_long_enough = |form: &Vec<String>| form.concat().len() > 2;
        Self {
            whole: Some(sorted(&whole)).filter(is_long_enough),
            short: short.map(|short| sorted(&short)).filter(is_long_enough),
        }
    }
}

fn forms_of_person(full: &str) -> (Vec<String>, Option<Vec<String>>) {
    let (family, given) = full.split_once(',').unwrap_or(("", full));
    let all = [words(given), words(family)].concat();
    let short = if let [first, _, .., last] = all.as_slice() { Some(vec![first.clone(), last.clone()]) } else { None };
    (all, short)
}

fn forms_of_body(full: &str) -> (Vec<String>, Option<Vec<String>>) {
    let (main, brackets) = full.strip_suffix(')').and_then(|it| it.rsplit_once('(')).unwrap_or((full, ""));
    let mut main = words(main);
    let brackets = words(brackets);
    let initials: String = main.iter().filter_map(|word| word.chars().next()).collect();
    let is_abbreviation = matches!(&*brackets, [short] if short.chars().all(|c| initials.contains(c)));
    while main.len() > 2 && main.pop_if(|word| COMMON_WORDS.contains(&word.as_str())).is_some() {}
    (main, is_abbreviation.then_some(brackets))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn part(kind: &str, name: &str, statement: &str) -> PublicPart {
        let subject = json!({ "kind": kind, "names": [{ "full": name, "kind": "primary" }] });
        serde_json::from_value(json!({ "subject": subject, "statement_of_case": statement })).unwrap()
    }

    #[test]
    fn digests_find_the_name_that_was_there_whatever_else_changes() {
        let mention = Mention::of(&"CW-2026-0001".parse().unwrap(), &[part("person", "ORLO, Anna Maria", "").subject]);
        let digests = mention.digests_in(&[part("person", "Rim", "Deputy of Anna Orlo.")], Hex32([7; 32]));
        for (prose, is_found) in [
            ("Driver of ORLO, Anna.", true),
            ("With A. Orlo.", true),
            ("Maria Orlo.", false),
            ("Deputy of Anna Vek and Milo Orlo.", false),
        ] {
            assert_eq!(digests.are_in(&part("person", "Rim", prose)), is_found, "{prose}");
        }
    }

    #[test]
    fn a_family_name_is_known_in_each_order_of_a_name() {
        for name in ["VAN ORLO, Anna", "ORLO Anna", "Anna ORLO", "Anna M. Orlo", "ANNA ORLO"] {
            let subject = part("person", name, "").subject;
            assert!(Mention::has_family_name(&subject, "Not Mrs van Orlo’s fault."), "{name}");
            assert!(!Mention::has_family_name(&subject, "Anna Orlova was meant."), "{name}");
        }
        assert!(!Mention::has_family_name(&part("organization", "Tellban Pumps", "").subject, "It sold pumps."));
    }

    #[test]
    fn a_name_is_found_as_people_write_it_in_prose() {
        let entry = "CW-2026-0001".parse().unwrap();
        for (kind, name, prose, is_found) in [
            ("person", "AL-ORLO, Anna Maria", "He is Anna Orlo’s deputy.", true),
            ("person", "SA'ID, Ali", "Le frère d’Ali Sa'id.", true),
            ("person", "José MÜLLER", "Works for Muller,\nJose.", true),
            ("person", "بسام الحسن", "يعمل لدى بسام الحسن", true),
            ("person", "ORLO, Anna", "Anna Vek met Milo Orlo and Joanna Orlov.", false),
            ("organization", "TELLBAN PUMPS CO. LTD.", "Director of Tellban Pumps.", true),
            ("organization", "TELLBAN CO.", "The attack at Tellban.", false),
            ("organization", "Meridan Research Center (MRC)", "An MRC front.", true),
            ("organization", "Meridan Bank (Syria)", "Lives in Syria.", false),
        ] {
            let mention = Mention::of(&entry, &[part(kind, name, "").subject]);
            assert_eq!(mention.in_text(&part("person", "Rim Sarvo", prose)).len(), usize::from(is_found), "{prose}");
            assert!(mention.in_text(&part(kind, name, prose)).is_empty(), "a namesake: {prose}");
        }
    }
}
