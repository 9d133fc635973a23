//! Which records the committed transactions have changed.

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_core::RecordId;
use tokio::sync::broadcast::{self, error::TryRecvError};

/// A follower that is more transactions behind is told that anything may have changed.
const BACKLOG_TRANSACTIONS: usize = 1_024;

/// What a transaction changes.
#[derive(Debug, Clone)]
pub(crate) enum Scope {
    /// These records and copies, with their shares and releases, and nothing else.
    Records(Arc<[RecordId]>),
    Anything,
}

pub(crate) fn channel() -> broadcast::Sender<Scope> {
    broadcast::Sender::new(BACKLOG_TRANSACTIONS)
}

/// What some transactions have changed.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct ChangeSummary {
    /// The records and copies that they have named.
    pub records: BTreeSet<RecordId>,
    /// Whether a transaction has named no record, and so may have changed any.
    pub has_unnamed: bool,
}

/// Collects what is committed from its creation on.
#[derive(Debug)]
pub struct ChangeFollower(pub(crate) broadcast::Receiver<Scope>);

impl ChangeFollower {
    /// What was committed since the last call.
    pub fn take(&mut self) -> ChangeSummary {
        let mut changed = ChangeSummary::default();
        loop {
            match self.0.try_recv() {
                Ok(Scope::Records(records)) => changed.records.extend(records.iter()),
                Ok(Scope::Anything) | Err(TryRecvError::Lagged(_)) => changed.has_unnamed = true,
                Err(TryRecvError::Empty | TryRecvError::Closed) => return changed,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{member, proposal_id};

    use super::*;

    #[test]
    fn a_follower_that_has_missed_a_transaction_is_told_that_anything_may_have_changed() {
        let record = proposal_id(member("FR"), 1);
        let sender = channel();
        let mut follower = ChangeFollower(sender.subscribe());
        for (transactions, has_unnamed) in [(BACKLOG_TRANSACTIONS, false), (BACKLOG_TRANSACTIONS + 1, true)] {
            for _ in 0..transactions {
                sender.send(Scope::Records([record].into())).unwrap();
            }
            assert_eq!(follower.take(), ChangeSummary { records: [record].into(), has_unnamed });
        }
        assert_eq!(follower.take(), ChangeSummary::default());
    }
}
