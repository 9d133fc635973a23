//! Whether enough of the voting members' nodes work to decide, and to agree on what was decided.

use std::time::Duration;

use comity_core::members::genesis::Genesis;
use comity_core::messages::warning::Warning;
use comity_core::{MemberId, Timestamp};

/// After this long without enough cosignatures, agreement has stalled even if the nodes answer.
const UNAGREED_MAX: Duration = Duration::from_secs(60);

/// The voting members' nodes, as this node sees them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Quorum {
    /// The number of voting members.
    pub nodes: usize,
    /// How many of their nodes answered the last greeting. This node counts, too.
    pub reachable: usize,
    /// The members whose nodes did not. A node that was not greeted yet is in neither.
    pub(super) unreachable: Vec<MemberId>,
    /// When the agreed position was cosigned.
    pub last_agreed: Option<Timestamp>,
    /// For how long this node has been trying to gather enough cosignatures.
    pub(super) unagreed_for: Duration,
}

impl Quorum {
    /// How many nodes must work to table, vote and adopt.
    pub fn needed_to_decide(&self) -> usize {
        self.nodes / 2 + 1
    }

    /// How many nodes must cosign.
    pub fn needed_to_agree(&self) -> usize {
        Genesis::cosigners_needed(self.nodes)
    }

    /// Whether nothing is agreed at present.
    pub fn is_stalled(&self) -> bool {
        self.lacks(self.needed_to_agree()) || self.unagreed_for > UNAGREED_MAX
    }

    fn lacks(&self, needed: usize) -> bool {
        self.nodes.saturating_sub(self.unreachable.len()) < needed
    }

    pub(super) fn warning(&self) -> Option<Warning> {
        self.is_stalled().then(|| Warning::NotAgreed {
            since: self.last_agreed,
            nodes: self.nodes,
            reachable: self.reachable,
            needed_to_decide: self.needed_to_decide(),
            needed_to_agree: self.needed_to_agree(),
            can_decide: !self.lacks(self.needed_to_decide()),
            unreachable: if self.lacks(self.needed_to_agree()) { self.unreachable.clone() } else { Vec::new() },
        })
    }
}

#[cfg(test)]
mod tests {
    use comity_core::testing::members;

    use super::*;

    fn with_down(nodes: usize, down: usize) -> Quorum {
        let (unreachable, last_agreed) = (members(down), "2026-12-01T10:00:00Z".parse().ok());
        Quorum { nodes, reachable: nodes - down, unreachable, last_agreed, unagreed_for: Duration::ZERO }
    }

    #[test]
    fn the_warning_begins_when_too_few_are_left_to_agree() {
        assert_eq!((with_down(5, 1).warning(), with_down(40, 13).warning()), (None, None));
        let message = |nodes, down| with_down(nodes, down).warning().unwrap().to_string();
        let expected =
            "26 of 40 nodes are reachable, 21 are needed to decide and 27 to publish. Ballots are still adopted";
        assert!(message(40, 14).contains(expected) && message(40, 14).contains("since 2026-12-01T10:00:00"));
        assert!(message(40, 19).contains("still adopted") && message(40, 20).contains("Nothing can be decided"));
    }

    #[test]
    fn nodes_that_answer_and_do_not_cosign_cause_the_warning_too() {
        let quorum = |seconds| Quorum { unagreed_for: Duration::from_secs(seconds), ..with_down(5, 0) };
        assert_eq!(quorum(10).warning(), None);
        assert!(quorum(61).warning().unwrap().to_string().contains("Too few of these nodes countersign"));
    }

    #[test]
    fn nodes_that_were_not_greeted_yet_cause_no_warning() {
        assert_eq!(Quorum { reachable: 1, ..with_down(5, 0) }.warning(), None);
    }
}
