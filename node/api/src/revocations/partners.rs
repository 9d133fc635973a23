//! What each partner's node has reported of its revocation lists.

use std::collections::BTreeMap;
use std::time::Duration;

use comity_core::MemberId;
use comity_identity::revocation::{CrlNumber, ListId};
use comity_proto::v1;
use tokio::time::Instant;

use crate::revocations::versions::{Offered, Versions};

/// For how long this node counts as having a partner's lists after it has compared them. Three greetings.
const COMPARED_FOR: Duration = Duration::from_secs(30);
/// The shortest time between two fetches from one partner. Less than the time between two greetings.
const FETCH_PAUSE: Duration = Duration::from_secs(8);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Enforcement {
    /// Its node has all lists that this node has.
    Confirmed,
    Unconfirmed,
    /// Its node's version knows no revocation lists, or no partitions while one revokes something.
    Impossible,
}

#[derive(Debug, Default)]
pub(crate) struct Partners {
    known: BTreeMap<MemberId, Partner>,
    /// When the last attempt to ask them began that too few answered.
    tried: Option<Instant>,
}

#[derive(Debug, Default)]
struct Partner {
    is_too_old: bool,
    keeps_partitions: bool,
    digest: Option<[u8; 32]>,
    /// Empty if its digest was the same as this node's.
    numbers: BTreeMap<ListId, CrlNumber>,
    /// What it offered as complete lists, and were partitions.
    misnamed: BTreeMap<ListId, CrlNumber>,
    /// When this node last had all that it could use of the partner's lists.
    compared: Option<Instant>,
    fetched: Option<Instant>,
}

impl Partners {
    /// Notes the answer to a greeting, and returns the lists that it names.
    pub(crate) fn note_answer(&mut self, member: MemberId, summary: Option<&v1::RevocationSummary>) -> Vec<Offered> {
        let mut offered = summary.map(Offered::all_in).unwrap_or_default();
        let partner = self.known.entry(member).or_default();
        partner.is_too_old = summary.is_none();
        partner.digest = summary.and_then(|summary| summary.digest.as_slice().try_into().ok());
        partner.numbers = offered.iter().map(|list| (list.id, list.number.clone())).collect();
        partner.keeps_partitions = summary.is_some_and(|summary| summary.keeps_partitions);
        partner.misnamed.retain(|id, number| !partner.keeps_partitions && partner.numbers.get(id) == Some(number));
        offered.retain(|list| !partner.misnamed.contains_key(&list.id));
        offered
    }

    /// So that it is not fetched again and again.
    pub(crate) fn note_misnamed(&mut self, member: MemberId, id: ListId, number: CrlNumber) {
        self.known.entry(member).or_default().misnamed.insert(id, number);
    }

    /// Its node has sent a digest, so it has been upgraded if it was too old.
    pub(crate) fn note_digest_from(&mut self, member: MemberId) {
        if let Some(partner) = self.known.get_mut(&member) {
            partner.is_too_old = false;
        }
    }

    pub(crate) fn is_too_old(&self, member: MemberId) -> bool {
        self.known.get(&member).is_some_and(|partner| partner.is_too_old)
    }

    pub(crate) fn note_compared(&mut self, member: MemberId, now: Instant) {
        self.known.entry(member).or_default().compared = Some(now);
    }

    pub(crate) fn note_tried(&mut self, began: Instant) {
        self.tried = Some(began);
    }

    pub(crate) fn was_tried_after(&self, at: Instant) -> bool {
        self.tried.is_some_and(|began| began >= at)
    }

    /// Whether a fetch may begin now. If so, it is noted.
    pub(crate) fn begin_fetch(&mut self, member: MemberId, now: Instant) -> bool {
        let fetched = &mut self.known.entry(member).or_default().fetched;
        let may = fetched.is_none_or(|at| now >= at + FETCH_PAUSE);
        if may {
            *fetched = Some(now);
        }
        may
    }

    /// `digest` is that of `own`.
    pub(crate) fn enforcement(&self, member: MemberId, own: &Versions, digest: &[u8]) -> Enforcement {
        let Some(partner) = self.known.get(&member) else { return Enforcement::Unconfirmed };
        let has_each = || {
            let mut offered = own.0.iter().filter(|list| partner.keeps_partitions || list.scope.is_none());
            offered.all(|list| {
                !partner.misnamed.contains_key(&list.id())
                    && partner.numbers.get(&list.id()).is_some_and(|number| *number >= list.number)
            })
        };
        let needs_partitions = || own.0.iter().any(|list| list.scope.is_some() && !list.serials.is_empty());
        match partner.digest {
            _ if partner.is_too_old => Enforcement::Impossible,
            Some(_) if !partner.keeps_partitions && needs_partitions() => Enforcement::Impossible,
            Some(theirs) if theirs == digest || has_each() => Enforcement::Confirmed,
            _ => Enforcement::Unconfirmed,
        }
    }

    /// Which of these partners to ask, if this node's lists may have been out of date at the time `at`. None if they were compared with
    /// those of half of the partners that have lists at all, shortly before that time or after it.
    pub(crate) fn to_ask(&self, mut members: Vec<MemberId>, at: Instant) -> Vec<MemberId> {
        members.retain(|member| !self.is_too_old(*member));
        let needed = members.len().div_ceil(2);
        let is_compared = |member: &MemberId| {
            self.known
                .get(member)
                .and_then(|partner| partner.compared)
                .is_some_and(|compared| compared + COMPARED_FOR >= at)
        };
        let (compared, others): (Vec<MemberId>, Vec<MemberId>) = members.into_iter().partition(is_compared);
        if compared.len() >= needed { Vec::new() } else { others }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_was_cut_off_asks_until_half_of_its_partners_have_answered() {
        let [au, ca, de, jp] = ["AU", "CA", "DE", "JP"].map(|code| code.parse::<MemberId>().unwrap());
        let (mut partners, start) = (Partners::default(), Instant::now());
        let to_ask =
            |partners: &Partners, after_s| partners.to_ask(vec![au, ca, de, jp], start + Duration::from_secs(after_s));
        assert_eq!(to_ask(&partners, 0), [au, ca, de, jp]);
        partners.note_answer(jp, None);
        partners.note_compared(au, start);
        assert_eq!(to_ask(&partners, 0), [ca, de], "an older node is neither asked nor counted");
        partners.note_compared(ca, start);
        assert!(to_ask(&partners, 30).is_empty());
        assert_eq!(to_ask(&partners, 31), [au, ca, de]);
        assert!(partners.to_ask(Vec::new(), start).is_empty());
    }

    #[test]
    fn a_partner_cannot_enforce_revocations_until_its_upgrade() {
        let (de, own) = ("DE".parse().unwrap(), Versions(Vec::new()));
        let mut partners = Partners::default();
        assert_eq!(partners.enforcement(de, &own, &own.digest()), Enforcement::Unconfirmed);
        partners.note_answer(de, None);
        assert_eq!(partners.enforcement(de, &own, &own.digest()), Enforcement::Impossible);
        assert!(partners.is_too_old(de));
        partners.note_digest_from(de);
        assert!(!partners.is_too_old(de), "its own greeting shows the upgrade");
        assert_eq!(partners.enforcement(de, &own, &own.digest()), Enforcement::Unconfirmed);
        partners.note_answer(de, Some(&own.summary_for(&own.digest())));
        assert_eq!(partners.enforcement(de, &own, &own.digest()), Enforcement::Confirmed);
    }
}
