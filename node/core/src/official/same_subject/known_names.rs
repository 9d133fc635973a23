//! Replaces the names in a text that can never be erased, such as a statement, a reason or the title of an act.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::mention::{NameBearers, NameForms};
use super::prose::Prose;
use super::suppression::SuppressionList;
use crate::list::{BallotId, EntryId};

const OWN_SUBJECT: &str = "the subject";

/// The names of everybody whose entry an annulment may erase, or has erased.
#[derive(Debug, Default)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct KnownNames {
    pub entries: Arc<NameBearers<EntryId>>,
    pub open_ballots: NameBearers<BallotId>,
    pub annulled: SuppressionList,
}

impl KnownNames {
    /// The text without the whole names of its `own` subject, and without any other person's name of two words or
    /// more. `None` if it has no such name.
    pub fn replace_in(&self, text: &str, own: &NameForms) -> Option<String> {
        let prose = Prose::of(text);
        let known = [&self.entries.lengths, &self.open_ballots.lengths, &self.annulled.name_lengths];
        let lengths: BTreeSet<usize> =
            known.into_iter().flatten().copied().chain(own.forms.iter().map(Vec::len)).collect();
        let mut replaced = String::new();
        let mut copied_to = 0;
        let mut at = 0;
        while at < prose.word_count() {
            let name_of = |length: &usize| {
                let mut runs = prose.runs_at(at, *length).into_iter();
                runs.find_map(|run| Some((*length, run.bytes, self.substitute(&run.words, own)?)))
            };
            let Some((length, bytes, substitute)) = lengths.iter().rev().find_map(name_of) else {
                at += 1;
                continue;
            };
            replaced.extend([text.get(copied_to..bytes.start).unwrap_or_default(), &substitute]);
            copied_to = bytes.end;
            at += length;
        }
        (copied_to > 0).then(|| replaced + text.get(copied_to..).unwrap_or_default())
    }

    fn substitute(&self, name: &[String], own: &NameForms) -> Option<String> {
        if own.forms.contains(name) {
            return Some(OWN_SUBJECT.to_owned());
        }
        let entry = self.entries.people.get(name).or_else(|| self.annulled.person_named(name));
        let of_ballot =
            || Some(format!("the subject of ballot {:.10}", self.open_ballots.people.get(name)?.to_string()));
        entry.map(EntryId::to_string).or_else(of_ballot)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::official::same_subject::SubjectDigests;
    use crate::subjects::subject::Subject;
    use crate::values::canonical::Hex32;

    fn subject(kind: &str, name: &str) -> Subject {
        serde_json::from_value(json!({"kind": kind, "names": [{"full": name, "kind": "primary"}]})).unwrap()
    }

    #[test]
    fn the_own_subject_and_other_people_are_replaced_and_nothing_else_changes() {
        let mut entries = NameBearers::default();
        for (number, kind, name) in
            [(1, "person", "VEK, Milo"), (2, "organization", "Tellban Pumps"), (3, "person", "Rim")]
        {
            entries.add(&format!("CW-2026-000{number}").parse().unwrap(), &NameForms::of(&subject(kind, name)));
        }
        let mut known = KnownNames { entries: Arc::new(entries), ..KnownNames::default() };
        known.open_ballots.add(&Hex32([0xab; 32]), &NameForms::of(&subject("person", "بسام الحسن")));
        let annulled = SubjectDigests::of(Hex32([7; 32]), &[subject("person", "VARNEK, Ilo")]);
        known.annulled.add(&"CW-2026-0004".parse().unwrap(), annulled);
        let own = NameForms::of(&subject("person", "AL-ORLO, Anna María"));
        for (text, expected) in [
            ("Order 7 against Anna Maria al-Orlo.", Some("Order 7 against the subject.")),
            ("«Al-Orlo, Anna» is Milo Vek’s cousin", Some("«the subject» is CW-2026-0001’s cousin")),
            ("Not 'Anna Mari\u{301}a Orlo'.", Some("Not 'the subject'.")),
            ("مع بسام الحسن", Some("مع the subject of ballot ababababab")),
            ("Like Ilo Varnek.", Some("Like CW-2026-0004.")),
            ("Les avoirs d'Anna Orlo, qu’Ilo Varnek gère", Some("Les avoirs d'the subject, qu’CW-2026-0004 gère")),
            ("Milo Veks Firma", Some("CW-2026-0001 Firma")),
            ("Mrs Orlo of Tellban Pumps knows Rim.", None),
            ("", None),
        ] {
            assert_eq!(known.replace_in(text, &own).as_deref(), expected, "{text}");
        }
    }
}
