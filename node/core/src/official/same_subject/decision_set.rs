//! Checks many decisions together, each against the earlier ones.

use std::borrow::Cow;

use crate::official::same_subject::contradiction::{self, Contradiction};
use crate::official::same_subject::groups::{Decision, Group, Groups};
use crate::official::same_subject::join;

/// The most decisions in one set.
pub const DECISION_SET_MAX: usize = 1_000;

/// What becomes of one decision of a set.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PairOutcome {
    /// It takes effect. All others are left out.
    New,
    /// The same decision is in force.
    AlreadyDecided,
    /// The same decision is earlier in the set.
    Duplicate,
    /// It names one record twice.
    OneRecord,
    /// No list has one of its records.
    NotImported,
    /// These decisions are in force or earlier in the set, and cannot be true together with it.
    Contradicts(Vec<Decision>),
    /// It would join two entries of the agreed list.
    JoinsEntries,
}

pub(super) fn outcomes(groups: &Groups, earlier: &[Decision], new: &[Decision]) -> Vec<PairOutcome> {
    let (mut groups, mut decided) = (Cow::Borrowed(groups), earlier.to_vec());
    let mut outcomes = Vec::with_capacity(new.len());
    for decision in new {
        let outcome = outcome(&groups, &decided, earlier.len(), decision);
        if outcome == PairOutcome::New {
            decided.push(decision.clone());
            // An automatic join that was overruled must not count against later decisions. Joining is slow, so it is done only then.
            if !decision.is_same && groups.position(&decision.a) == groups.position(&decision.b) {
                let profiles = groups.all().iter().flat_map(Group::profiles).cloned().collect();
                groups = Cow::Owned(join::groups(profiles, &decided));
            }
        }
        outcomes.push(outcome);
    }
    outcomes
}

/// The first `in_force` of `decided` are stored, and the others are from the set.
fn outcome(groups: &Groups, decided: &[Decision], in_force: usize, new: &Decision) -> PairOutcome {
    if new.a == new.b {
        return PairOutcome::OneRecord;
    }
    if groups.position(&new.a).is_none() || groups.position(&new.b).is_none() {
        return PairOutcome::NotImported;
    }
    let is_same_pair = |other: &Decision| [(&new.a, &new.b), (&new.b, &new.a)].contains(&(&other.a, &other.b));
    match decided.iter().enumerate().find(|(_, other)| is_same_pair(other)) {
        Some((_, other)) if other.is_same != new.is_same => PairOutcome::Contradicts(vec![other.clone()]),
        Some((i, _)) if i < in_force => PairOutcome::AlreadyDecided,
        Some(_) => PairOutcome::Duplicate,
        None => match contradiction::find(groups, decided, new) {
            None => PairOutcome::New,
            Some(Contradiction::Decisions { decisions, .. }) => PairOutcome::Contradicts(decisions),
            Some(Contradiction::Entries(_)) => PairOutcome::JoinsEntries,
        },
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::PairOutcome::{AlreadyDecided, Contradicts, Duplicate, New, NotImported, OneRecord};
    use super::*;
    use crate::official::same_subject::profile::Profile;

    /// Record 1 of the lists `aa` to `dd`. With `refers`, that of `bb` refers to that of `aa`.
    fn groups(refers: bool, decisions: &[Decision]) -> Groups {
        let profile = |list: &str| {
            let mut records = vec![json!({"list": list, "id": "1"})];
            records.extend((refers && list == "bb").then(|| json!({"list": "aa", "id": "1"})));
            let subject =
                json!({"kind": "person", "names": [{"full": "Ada Doe", "kind": "primary"}], "source_records": records});
            Profile::of(&serde_json::from_value(json!({"record": records[0], "subject": subject})).unwrap())
        };
        join::groups(["aa", "bb", "cc", "dd"].map(profile).into(), decisions)
    }

    fn decision(a: &str, b: &str, is_same: bool) -> Decision {
        let record = |list: &str| format!("{list}:1").parse().unwrap();
        Decision { a: record(a), b: record(b), is_same, because: "seen".to_owned() }
    }

    #[test]
    fn each_decision_of_a_set_is_checked_against_stored_and_earlier_ones() {
        let earlier = [decision("aa", "bb", false)];
        let (new, expected): (Vec<_>, Vec<_>) = [
            (decision("bb", "aa", false), AlreadyDecided),
            (decision("aa", "bb", true), Contradicts(earlier.to_vec())),
            (decision("aa", "cc", true), New),
            (decision("cc", "aa", true), Duplicate),
            (decision("cc", "aa", false), Contradicts(vec![decision("aa", "cc", true)])),
            (decision("bb", "cc", true), Contradicts(earlier.to_vec())),
            (decision("dd", "dd", true), OneRecord),
            (decision("dd", "zz", true), NotImported),
            (decision("bb", "dd", true), New),
        ]
        .into_iter()
        .unzip();
        assert_eq!(outcomes(&groups(false, &earlier), &earlier, &new), expected);
    }

    #[test]
    fn an_overruled_automatic_join_does_not_count_against_the_rest_of_the_set() {
        let (groups, new) = (groups(true, &[]), [decision("aa", "bb", false), decision("aa", "cc", true)]);
        assert_eq!(groups.all().len(), 3);
        assert_eq!(outcomes(&groups, &[], &new), [New, New]);
    }
}
