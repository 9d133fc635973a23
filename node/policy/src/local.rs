//! The decision for the node's own people.

use comity_core::records::clearance::{Clearance, MissingClearance};
use comity_core::sharing::release::{HardRule, RecordHeader, ReleaseLevel};
use comity_core::{MemberId, Role, Timestamp};

use crate::decide::Decision;

/// The conditions under which this member holds a copy of another member's record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CopyConditions {
    /// Whether the marking names this member, or the copy was released onward to it.
    pub for_us: bool,
    /// The copy must be deleted then. From that instant on, nobody sees it.
    pub until: Option<Timestamp>,
}

/// Whether a person of `own` may see this part of a record on its node. `held` is for received copies.
///
/// | role | own records | received copies |
/// |---|---|---|
/// | operator, approver | everything that they are cleared for | what was received and they are cleared for, while this member may have it |
/// | policy | that a record exists, if they are cleared for it, to test a policy | nothing |
/// | auditor, admin, node | nothing | nothing |
///
/// A person is cleared for a record if its tier is not above their clearance and they belong to every compartment of its marking. An
/// auditor reads the access log, which has ids but no contents. An administrator runs the node and reads neither. A received copy has only
/// what its originator released, so nothing more needs to be withheld from it.
///
/// `because` is the role (`local:operator`), what the person lacks (`local:clearance`, `local:compartment`), or the originator's limit
/// (`hard:not-releasable`, `hard:ended`).
pub fn decide_local(
    own: MemberId,
    role: Role,
    clearance: &Clearance,
    action: ReleaseLevel,
    header: &RecordHeader,
    held: Option<&CopyConditions>,
    at: Timestamp,
) -> Decision {
    let is_own = header.originator == own;
    let by_role = match role {
        Role::Operator | Role::Approver => true,
        Role::Policy => is_own && action == ReleaseLevel::Discover,
        Role::Auditor | Role::Admin | Role::Node => false,
    };
    if !by_role {
        return Decision::deny(format!("local:{}", role.as_str()));
    }
    let mut until = None;
    if !is_own {
        // INVARIANT: the originator's limits apply to this member's own people, too. Nobody sees a copy whose conditions are unknown.
        let Some(held) = held.filter(|held| held.for_us) else {
            return Decision::hard(HardRule::NotReleasable);
        };
        if held.until.is_some_and(|until| until <= at) {
            return Decision::hard(HardRule::Ended);
        }
        until = held.until;
    }
    let (allow, because) = match clearance.lacks(header.tier, &header.marking) {
        None => (true, role.as_str()),
        Some(MissingClearance::Tier) => (false, "clearance"),
        Some(MissingClearance::Compartment) => (false, "compartment"),
    };
    Decision { allow, because: vec![format!("local:{because}")], until }
}

#[cfg(test)]
mod tests {
    use comity_core::{Marking, RecordId, RecordKind, Tier};

    use super::*;

    fn member(code: &str) -> MemberId {
        code.parse().unwrap()
    }

    fn header(originator: &str) -> RecordHeader {
        let marking = Marking::originator_only(Tier::Confidential);
        RecordHeader::new(RecordId::new(member(originator), RecordKind::Proposal, [7; 10]), marking)
    }

    fn cleared(tier: Tier, compartments: &[&str]) -> Clearance {
        Clearance { tier, compartments: compartments.iter().map(|c| c.parse().unwrap()).collect() }
    }

    fn now() -> Timestamp {
        Timestamp::from_micros(1_000).unwrap()
    }

    #[test]
    fn the_table_of_roles_is_followed() {
        let (de, clearance) = (member("DE"), cleared(Tier::Confidential, &[]));
        let (own, copy) = (header("DE"), header("FR"));
        let (held, lost) =
            (CopyConditions { for_us: true, until: None }, CopyConditions { for_us: false, until: None });
        for role in Role::ALL {
            for action in ReleaseLevel::ALL {
                let ask = |header, held| decide_local(de, role, &clearance, action, header, held, now()).allow;
                let reads = matches!(role, Role::Operator | Role::Approver);
                let tests = role == Role::Policy && action == ReleaseLevel::Discover;
                assert_eq!(ask(&own, None), reads || tests, "{role} own {action:?}");
                assert_eq!(ask(&copy, Some(&held)), reads, "{role} copy {action:?}");
                assert!(!ask(&copy, Some(&lost)), "{role} copy that is no longer for us");
                assert!(!ask(&copy, None), "{role} copy of unknown terms");
            }
        }
        let because = |role, held| decide_local(de, role, &clearance, ReleaseLevel::Read, &copy, held, now()).because;
        assert_eq!(because(Role::Operator, Some(&lost)), ["hard:not-releasable"]);
        assert_eq!(because(Role::Operator, None), ["hard:not-releasable"]);
        assert_eq!(because(Role::Operator, Some(&held)), ["local:operator"]);
        assert_eq!(because(Role::Auditor, Some(&held)), ["local:auditor"]);
        assert_eq!(because(Role::Policy, Some(&held)), ["local:policy"]);
    }

    #[test]
    fn nobody_sees_records_above_their_clearance() {
        let de = member("DE");
        let held = CopyConditions { for_us: true, until: None };
        for originator in ["DE", "FR"] {
            let mut record = header(originator);
            record.marking.compartments.insert("TIGER".parse().unwrap());
            let ask = |role, clearance: &Clearance, record: &RecordHeader| {
                decide_local(de, role, clearance, ReleaseLevel::Discover, record, Some(&held), now())
            };
            let full = cleared(Tier::Confidential, &["LION", "TIGER"]);
            let wording = RecordHeader { tier: Tier::Secret, ..record.clone() };
            let roles = [Role::Operator, Role::Approver, Role::Policy];
            for role in roles.into_iter().filter(|role| *role != Role::Policy || originator == "DE") {
                assert!(ask(role, &full, &record).allow, "{role} {originator}");
                assert_eq!(ask(role, &full, &wording), Decision::deny("local:clearance"));
                let (low, outside) = (cleared(Tier::Restricted, &["TIGER"]), cleared(Tier::TopSecret, &["LION"]));
                assert_eq!(ask(role, &low, &record), Decision::deny("local:clearance"));
                assert_eq!(ask(role, &outside, &record), Decision::deny("local:compartment"));
            }
        }
    }

    #[test]
    fn a_copy_is_shown_only_before_its_end() {
        let (de, copy, clearance) = (member("DE"), header("FR"), cleared(Tier::Secret, &[]));
        let ask = |until| {
            let held = CopyConditions { for_us: true, until: Timestamp::from_micros(until) };
            decide_local(de, Role::Operator, &clearance, ReleaseLevel::Read, &copy, Some(&held), now())
        };
        assert_eq!((ask(1_001).allow, ask(1_001).until), (true, Timestamp::from_micros(1_001)));
        assert_eq!(ask(1_000), Decision::deny("hard:ended"));
        assert_eq!(ask(999), Decision::deny("hard:ended"));
    }
}
