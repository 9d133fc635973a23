//! Counts of routine calls. Those of all partners' nodes share one leaf for each RPC, so that the log of an idle node does not grow with
//! the number of partners.

use std::collections::{BTreeMap, BTreeSet};

use super::{AccessRecord, AccessedResource, Outcome};
use crate::Role;
use crate::members::member::MemberId;
use crate::members::spiffe::SpiffeId;

/// The resource of a shared leaf. Its view has the count of each member: `AU 90, CA 88`.
pub const CALLERS: &str = "callers";
/// What a shared leaf has in place of an address.
const SEVERAL_NODES: &str = "several nodes";
/// The most callers that are remembered. Beyond that all are forgotten, and each gets its own leaves once more.
const KNOWN_MAX: usize = 4_096;

/// Combines counts. It remembers which nodes called from which addresses.
#[derive(Debug, Default)]
pub struct Combiner {
    known: BTreeSet<(SpiffeId, String)>,
}

impl Combiner {
    /// Makes the leaves for the counts of one interval.
    ///
    /// INVARIANT: refusals, people, and a node that is new or calls from a new address keep their own leaves.
    pub fn combine(&mut self, counts: Vec<AccessRecord>) -> Vec<AccessRecord> {
        let (mut leaves, mut new_callers) = (Vec::new(), Vec::new());
        let mut by_action = BTreeMap::<String, Vec<AccessRecord>>::new();
        for record in counts {
            match calling_node(&record) {
                Some(caller) if self.known.contains(&caller) => {
                    by_action.entry(record.action.clone()).or_default().push(record);
                }
                caller => {
                    new_callers.extend(caller);
                    leaves.push(record);
                }
            }
        }
        if self.known.len() >= KNOWN_MAX {
            self.known.clear();
        }
        self.known.extend(new_callers);
        leaves.extend(by_action.into_values().filter_map(shared_leaf));
        leaves
    }
}

/// The node and its address, if the record counts allowed calls of a node.
fn calling_node(record: &AccessRecord) -> Option<(SpiffeId, String)> {
    let who = record.who.as_ref().filter(|who| who.role() == Role::Node)?;
    (record.outcome == Outcome::Allowed && record.member.is_some()).then(|| (who.clone(), record.from.clone()))
}

/// One leaf for counts of the same action. A single count stays as it is.
fn shared_leaf(mut counts: Vec<AccessRecord>) -> Option<AccessRecord> {
    let [first, _, ..] = counts.as_slice() else { return counts.pop() };
    let mut by_member = BTreeMap::<MemberId, u64>::new();
    for record in &counts {
        let sum = by_member.entry(record.member?).or_default();
        *sum = sum.saturating_add(record.count);
    }
    let callers: Vec<String> = by_member.iter().map(|(member, count)| format!("{member} {count}")).collect();
    Some(AccessRecord {
        // The roster limits its length, so it is not shortened like a caller's text.
        touched: vec![AccessedResource { view: Some(callers.join(", ")), ..AccessedResource::resource(CALLERS) }],
        count: by_member.into_values().fold(0, u64::saturating_add),
        ..AccessRecord::new(first.at, SEVERAL_NODES, first.action.as_str())
    })
}

/// The calls of each member in a shared leaf. `None` for any other leaf.
pub fn calls_by_member(record: &AccessRecord) -> Option<Vec<(MemberId, u64)>> {
    let [touched] = record.touched.as_slice() else { return None };
    if record.who.is_some() || record.from != SEVERAL_NODES || touched.resource != CALLERS {
        return None;
    }
    let read = |caller: &str| {
        let (member, count) = caller.split_once(' ')?;
        Some((member.parse().ok()?, count.parse().ok()?))
    };
    touched.view.as_deref()?.split(", ").map(read).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::timestamp::Timestamp;

    const RPCS: [&str; 2] = ["LineService/Greet", "PeerService/Exchange"];

    fn count(n: u8, role: &str, action: &str) -> AccessRecord {
        let code = format!("X{}{}", char::from(b'A' + n / 26), char::from(b'A' + n % 26));
        AccessRecord {
            who: Some(format!("spiffe://{}.comity.example/{role}/one", code.to_lowercase()).parse().unwrap()),
            member: Some(code.parse().unwrap()),
            count: 90 + u64::from(n),
            ..AccessRecord::new(Timestamp::from_micros(0).unwrap(), format!("10.0.0.{n}"), action)
        }
    }

    fn of_partners() -> Vec<AccessRecord> {
        (0..39).flat_map(|n| RPCS.map(|action| count(n, "node", action))).collect()
    }

    #[test]
    fn known_nodes_share_one_leaf_for_each_rpc_and_no_count_is_lost() {
        let mut combiner = Combiner::default();
        assert_eq!(combiner.combine(of_partners()), of_partners());
        let leaves = combiner.combine(of_partners());
        assert_eq!(leaves.iter().map(|leaf| leaf.action.as_str()).collect::<Vec<_>>(), RPCS);
        let counts = (0..39).map(|n| count(n, "node", ""));
        let expected: Vec<_> = counts.map(|record| (record.member.unwrap(), record.count)).collect();
        for leaf in &leaves {
            assert_eq!(calls_by_member(leaf).unwrap(), expected);
            assert_eq!(leaf.count, expected.iter().map(|(_, count)| count).sum::<u64>());
            assert!(crate::values::canonical::to_vec(leaf).len() < 600);
        }
    }

    #[test]
    fn refusals_people_and_new_addresses_keep_their_own_leaves() {
        let mut combiner = Combiner::default();
        let separate = vec![
            AccessRecord { outcome: Outcome::Denied, ..count(1, "node", RPCS[0]) },
            AccessRecord { outcome: Outcome::Denied, ..count(2, "node", RPCS[0]) },
            count(1, "admin", "NodeService/GetNodeStatus"),
            count(2, "admin", "NodeService/GetNodeStatus"),
        ];
        combiner.combine([separate.clone(), of_partners()].concat());
        let moved = vec![AccessRecord { from: "192.0.2.1".into(), ..count(3, "node", RPCS[0]) }];
        let separate = [separate, moved].concat();
        let leaves = combiner.combine([separate.clone(), of_partners()].concat());
        assert_eq!((&leaves[..5], leaves.len()), (&separate[..], 7));
        assert!(separate.iter().all(|leaf| calls_by_member(leaf).is_none()));
    }
}
