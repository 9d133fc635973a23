//! Finds where the text of one entry names the subject of another.

use std::collections::BTreeSet;

use super::name::{COMMON_WORDS, PARTICLES, transliterated};
use crate::list::EntryId;
use crate::proposal::PublicPart;
use crate::subject::{Link, NameQuality, SourceRecord, Subject, SubjectKind};

/// The names and records of one entry, in all its texts. Other spellings than these are not found.
#[derive(Debug)]
pub struct Mention {
    /// The sorted words of each form of a name.
    names: BTreeSet<Vec<String>>,
    records: BTreeSet<SourceRecord>,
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
        let has_record =
            |link: &&Link| link.has_name() && link.record.as_ref().is_some_and(|it| self.records.contains(it));
        let links = part.subject.links.iter().filter(has_record).map(|link| link.name.as_str());
        Self::passages(part).filter(|passage| has_name(passage, &names)).chain(links).collect()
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
    let words = words(passage);
    let is_name = |run: &[String], name: &[String]| {
        run.iter().all(|it| name.contains(it)) && name.iter().all(|it| run.contains(it))
    };
    names.iter().any(|name| words.windows(name.len()).any(|run| is_name(run, name)))
}

/// A person is also named without middle names, and an organisation without its legal form or by the abbreviation in its brackets.
fn forms(subject: &Subject) -> BTreeSet<Vec<String>> {
    let mut forms = Vec::new();
    for name in subject.names.iter().filter(|name| name.quality != NameQuality::Weak) {
        if subject.kind == SubjectKind::Person {
            let (family, given) = name.full.split_once(',').unwrap_or(("", &name.full));
            let all = [words(given), words(family)].concat();
            if let [first, _, .., last] = all.as_slice() {
                forms.push(vec![first.clone(), last.clone()]);
            }
            forms.push(all);
        } else {
            let (main, brackets) =
                name.full.strip_suffix(')').and_then(|it| it.rsplit_once('(')).unwrap_or((&name.full, ""));
            let (mut main, brackets) = (words(main), words(brackets));
            let initials: String = main.iter().filter_map(|word| word.chars().next()).collect();
            forms.extend(
                matches!(&*brackets, [short] if short.chars().all(|c| initials.contains(c))).then_some(brackets),
            );
            while main.len() > 2 && main.pop_if(|word| COMMON_WORDS.contains(&word.as_str())).is_some() {}
            forms.push(main);
        }
    }
    forms.iter_mut().for_each(|form| form.sort_unstable());
    forms.into_iter().filter(|form| form.concat().len() > 2).collect()
}

fn words(text: &str) -> Vec<String> {
    let text = transliterated(text).replace("'s ", " ").replace(['\'', '`'], "");
    let words = text.split(|c: char| !c.is_ascii_alphanumeric());
    words.filter(|word| !word.is_empty() && !PARTICLES.contains(word)).map(str::to_owned).collect()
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
    fn a_name_is_found_as_people_write_it_in_prose() {
        let entry = "CW-2026-0001".parse().unwrap();
        for (kind, name, prose, is_found) in [
            ("person", "AL-ORLO, Anna Maria", "He is Anna Orlo’s deputy.", true),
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
