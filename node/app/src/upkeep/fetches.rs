//! Partners whose withdrawals or recalls this node has failed to fetch for some time. Until it succeeds, people here can
//! read what the partner has withdrawn or recalled.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_core::MemberId;
use comity_core::warning::Warning;
use tokio::time::Instant;

/// What a node fetches from a partner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fetch {
    /// Releases and withdrawals.
    Pages,
    /// Recalls, which have their own call.
    Recalls,
}

/// Since when each fetch has failed without a success. Its size is limited by the roster.
#[derive(Debug)]
pub(super) struct FailingFetches {
    warn_after: Duration,
    since: Mutex<BTreeMap<(MemberId, Fetch), Instant>>,
}

impl FailingFetches {
    pub(super) fn new(warn_after: Duration) -> Self {
        Self { warn_after, since: Mutex::default() }
    }

    fn since(&self) -> MutexGuard<'_, BTreeMap<(MemberId, Fetch), Instant>> {
        self.since.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn failed(&self, partner: MemberId, fetch: Fetch, now: Instant) {
        self.since().entry((partner, fetch)).or_insert(now);
    }

    pub(super) fn succeeded(&self, partner: MemberId, fetch: Fetch) {
        self.since().remove(&(partner, fetch));
    }

    pub(super) fn forget_partners_but(&self, members: &[MemberId]) {
        self.since().retain(|(partner, _), _| members.contains(partner));
    }

    /// One for each partner. The error is left out, because it may name a record.
    pub(super) fn warnings(&self, is_recipient: bool, now: Instant) -> Vec<Warning> {
        let since = self.since();
        let long = since.iter().filter(|(_, since)| now.saturating_duration_since(**since) >= self.warn_after);
        let partners: BTreeSet<MemberId> = long.map(|((partner, _), _)| *partner).collect();
        let warning = |partner| Warning::ChangesNotFetched { partner, this_node_is_recipient: is_recipient };
        partners.into_iter().map(warning).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_partner_is_named_once_until_pages_and_recalls_are_fetched_again() {
        let (minute, start) = (Duration::from_secs(60), Instant::now());
        let (fetches, fr) = (FailingFetches::new(minute), "FR".parse().unwrap());
        fetches.failed(fr, Fetch::Pages, start);
        fetches.failed(fr, Fetch::Recalls, start);
        // A further failure does not restart the timer.
        fetches.failed(fr, Fetch::Recalls, start + minute / 2);
        assert!(fetches.warnings(false, start + minute / 2).is_empty());
        assert_eq!(fetches.warnings(false, start + minute).len(), 1);
        fetches.succeeded(fr, Fetch::Pages);
        for this_node_is_recipient in [true, false] {
            let expected = Warning::ChangesNotFetched { partner: fr, this_node_is_recipient };
            assert_eq!(fetches.warnings(this_node_is_recipient, start + minute), [expected]);
        }
        fetches.succeeded(fr, Fetch::Recalls);
        assert!(fetches.warnings(false, start + minute).is_empty());
    }
}
