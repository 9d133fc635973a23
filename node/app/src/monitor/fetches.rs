//! Partners whose withdrawals or recalls this node has failed to fetch for some time. Until it succeeds, people here can
//! read what the partner has withdrawn or recalled.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_core::MemberId;
use comity_core::messages::warning::Warning;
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

    /// Whether no pages have come from any of these partners for a while.
    pub(super) fn fail_for_all(&self, partners: &[MemberId], now: Instant) -> bool {
        /// Longer than a partner takes to restart.
        const A_WHILE: Duration = Duration::from_secs(30);
        let since = self.since();
        let fails = |partner: &MemberId| since.get(&(*partner, Fetch::Pages)).is_some_and(|at| *at + A_WHILE <= now);
        !partners.is_empty() && partners.iter().all(fails)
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
    fn a_node_is_cut_off_once_no_partner_has_sent_pages_for_a_while() {
        let start = Instant::now();
        let later = start + Duration::from_secs(30);
        let fetches = FailingFetches::new(Duration::MAX);
        let [de, ca] = ["DE", "CA"].map(|code| code.parse().unwrap());
        fetches.failed(de, Fetch::Pages, start);
        assert!(fetches.fail_for_all(&[de], later));
        assert!(!fetches.fail_for_all(&[de], start));
        assert!(!fetches.fail_for_all(&[de, ca], later));
    }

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
