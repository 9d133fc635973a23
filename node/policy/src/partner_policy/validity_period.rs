//! Finds the policies of a file that are in force at an instant. Policies can end.

use std::sync::OnceLock;

use cedar_policy::{PolicyId as CedarId, PolicySet};
use comity_core::Timestamp;

use crate::by_action::ByAction;
use crate::entry::Entry;

/// The periods between the ends of a file's policies.
#[derive(Debug, Clone)]
pub(super) struct ValidityPeriods {
    all: PolicySet,
    /// The policies before the first end.
    first: ByAction,
    /// The instants at which policies end, in order.
    ends: Vec<End>,
}

#[derive(Debug, Clone)]
struct End {
    at: Timestamp,
    ended: Vec<CedarId>,
    /// The policies that are left from then on. Computed when needed, because most files are replaced before most of their ends.
    left: OnceLock<ByAction>,
}

/// The policies that are in force at an instant.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Term<'a> {
    /// How many ends have passed. The same number means the same policies.
    pub(crate) number: usize,
    pub(crate) policies: &'a ByAction,
    /// The next instant at which any policy ends.
    pub(crate) until: Option<Timestamp>,
}

impl ValidityPeriods {
    pub(super) fn new(all: PolicySet, entries: &[Entry]) -> Self {
        let mut instants: Vec<Timestamp> = entries.iter().filter_map(|entry| entry.until).collect();
        instants.sort_unstable();
        instants.dedup();
        let ended = |at| {
            let ended = entries.iter().filter(|entry| entry.has_ended(at));
            ended.map(|entry| CedarId::new(entry.id.as_str())).collect()
        };
        let ends = instants.into_iter().map(|at| End { at, ended: ended(at), left: OnceLock::new() });
        Self { ends: ends.collect(), first: ByAction::new(all.policies()), all }
    }

    pub(super) fn at(&self, at: Timestamp) -> Term<'_> {
        let number = self.ends.partition_point(|end| end.at <= at);
        let until = self.ends.get(number).map(|end| end.at);
        let last = number.checked_sub(1).and_then(|last| self.ends.get(last));
        let policies = last.map_or(&self.first, |end| end.left.get_or_init(|| self.without(&end.ended)));
        Term { number, policies, until }
    }

    fn without(&self, ended: &[CedarId]) -> ByAction {
        ByAction::new(self.all.policies().filter(|policy| !ended.contains(policy.id())))
    }
}
