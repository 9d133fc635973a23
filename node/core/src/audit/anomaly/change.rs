//! Finds people and parties that got many new records after a policy or the clearances were changed.

use std::collections::{BTreeMap, BTreeSet};

use crate::audit::access::Outcome;
use crate::audit::anomaly::access::Access;
use crate::audit::anomaly::finding::{Finding, IDENTITIES_MAX, Identity, LEAVES_MAX, span};
use crate::audit::anomaly::rules::{PolicyChangeThenReads, Rule};
use crate::members::member::MemberId;
use crate::records::record::RecordId;
use crate::values::timestamp::Timestamp;

/// How many pairs of a reader and a record are remembered. If there are more, earlier reads can count as new. So there can be too many
/// findings, but never too few.
const KNOWN_MAX: usize = 500_000;
/// The action that puts a change into force.
const DECIDED: &str = "ApprovalService/DecideApproval";
/// The note in the record that the change is in force.
const DONE: &str = "done";

/// A change whose window has not ended.
#[derive(Debug, Clone, Copy)]
struct Change {
    at: Timestamp,
    leaf: u64,
}

/// New records that a reader got after a change.
#[derive(Debug)]
struct NewlyReadRecords {
    change: Change,
    records: BTreeSet<RecordId>,
    /// Those of them of which a text was shown.
    texts: BTreeSet<RecordId>,
    to: Timestamp,
    leaves: Vec<u64>,
    last_leaf: u64,
}

#[derive(Debug, Default)]
pub(super) struct Changes {
    /// The last change of each party's policy.
    of_party: BTreeMap<MemberId, Change>,
    /// The last change of people's clearances.
    of_people: Option<Change>,
    known: BTreeSet<(Identity, RecordId)>,
    gained: BTreeMap<Identity, NewlyReadRecords>,
    forgotten: u64,
}

impl Changes {
    pub(super) fn take(&mut self, rule: PolicyChangeThenReads, access: &Access<'_>) -> Vec<Finding> {
        let mut findings = self.note_changes(rule, access);
        let Some(who) = access.reader() else { return findings };
        let change = match &who {
            Identity::Party(party) => self.of_party.get(party).copied(),
            _ => self.of_people,
        };
        let at = access.record.at;
        let open = change.filter(|change| at.as_micros().saturating_sub(change.at.as_micros()) <= rule.window_micros);
        if open.is_none() {
            findings.extend(self.close(rule, &who));
        }
        for record in &access.records {
            let is_new = !self.known.contains(&(who.clone(), *record));
            if is_new && self.known.len() < KNOWN_MAX {
                self.known.insert((who.clone(), *record));
            } else if is_new {
                self.forgotten += 1;
            }
            if let Some(change) = open.filter(|_| is_new) {
                self.add_gained(&who, change, access, *record);
            }
        }
        // A record is usually opened after a list has shown its title, and is not new then.
        if let Some(gained) = self.gained.get_mut(&who) {
            gained.texts.extend(access.texts.intersection(&gained.records));
        }
        findings
    }

    pub(super) fn finish(&mut self, rule: PolicyChangeThenReads) -> Vec<Finding> {
        let all: Vec<Identity> = self.gained.keys().cloned().collect();
        all.iter().filter_map(|who| self.close(rule, who)).collect()
    }

    pub(super) fn forgotten(&self) -> u64 {
        self.forgotten
    }

    /// A new change ends the finding of the one before it.
    fn note_changes(&mut self, rule: PolicyChangeThenReads, access: &Access<'_>) -> Vec<Finding> {
        let record = access.record;
        // The change took effect even if the answer was withheld.
        if record.action != DECIDED || !matches!(record.outcome, Outcome::Allowed | Outcome::Withheld) {
            return Vec::new();
        }
        let change = Change { at: record.at, leaf: access.leaf };
        let mut findings = Vec::new();
        for touched in record.touched.iter().filter(|touched| touched.view.as_deref() == Some(DONE)) {
            let party = touched.resource.strip_prefix("policy/").and_then(|party| party.parse::<MemberId>().ok());
            if let Some(party) = party {
                findings.extend(self.close(rule, &Identity::Party(party)));
                self.of_party.insert(party, change);
            } else if touched.resource == "people" {
                let people: Vec<Identity> =
                    self.gained.keys().filter(|who| !matches!(who, Identity::Party(_))).cloned().collect();
                findings.extend(people.iter().filter_map(|who| self.close(rule, who)));
                self.of_people = Some(change);
            }
        }
        findings
    }

    fn add_gained(&mut self, who: &Identity, change: Change, access: &Access<'_>, record: RecordId) {
        if self.gained.len() >= IDENTITIES_MAX && !self.gained.contains_key(who) {
            self.gained.pop_first();
            self.forgotten += 1;
        }
        let gained = self.gained.entry(who.clone()).or_insert_with(|| NewlyReadRecords {
            change,
            records: BTreeSet::new(),
            texts: BTreeSet::new(),
            to: access.record.at,
            leaves: vec![change.leaf],
            last_leaf: access.leaf,
        });
        gained.records.insert(record);
        gained.to = gained.to.max(access.record.at);
        gained.last_leaf = access.leaf;
        if gained.leaves.len() < LEAVES_MAX && gained.leaves.last() != Some(&access.leaf) {
            gained.leaves.push(access.leaf);
        }
    }

    fn close(&mut self, rule: PolicyChangeThenReads, who: &Identity) -> Option<Finding> {
        let gained = self.gained.remove(who)?;
        let count = gained.records.len() as u64;
        if count <= rule.records {
            return None;
        }
        let (what, got) = match who {
            Identity::Party(party) => (format!("the policy for {party} was changed"), "was sent"),
            _ => ("clearances were changed".to_owned(), "read"),
        };
        let sentence = format!(
            "{what}, and within {} {who} {got} {count} records that it never had before: more than {}",
            span(rule.window_micros),
            rule.records
        );
        Some(Finding {
            rule: Rule::PolicyChangeThenReads,
            who: who.clone(),
            from: gained.change.at,
            to: gained.to,
            count,
            texts: Some(gained.texts.len() as u64),
            threshold: rule.records,
            leaves: gained.leaves,
            last_leaf: gained.last_leaf,
            sentence,
        })
    }
}
