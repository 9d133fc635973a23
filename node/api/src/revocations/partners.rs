//! What each partner's node has reported of its revocation lists.

use std::collections::BTreeMap;
use std::time::Duration;

use comity_core::MemberId;
use comity_identity::revocation::{CrlNumber, ListId, RevocationList};
use comity_proto::v1;
use tokio::time::Instant;

use crate::revocations::versions::{OfferedList, Versions};

/// For how long this node counts as having a partner's lists after it has compared them. Three greetings.
const COMPARED_FOR: Duration = Duration::from_secs(30);
/// The shortest time between two fetches from one partner. Less than the time between two greetings.
const FETCH_PAUSE: Duration = Duration::from_secs(8);

#[derive(Debug, Default)]
pub(crate) struct Partners {
    known: BTreeMap<MemberId, Partner>,
    /// When the last attempt to ask them began that too few answered.
    tried: Option<Instant>,
}

#[derive(Debug, Default)]
struct Partner {
    digest: Option<[u8; 32]>,
    /// Empty if its digest was the same as this node's.
    numbers: BTreeMap<ListId, CrlNumber>,
    /// When this node last had all that it could use of the partner's lists.
    compared: Option<Instant>,
    fetched: Option<Instant>,
}

impl Partners {
    /// Notes the answer to a greeting, and returns the lists that it names.
    pub(crate) fn note_answer(&mut self, member: MemberId, summary: &v1::RevocationSummary) -> Vec<OfferedList> {
        let offered = OfferedList::all_in(summary);
        let partner = self.known.entry(member).or_default();
        partner.digest = summary.digest.as_slice().try_into().ok();
        partner.numbers = offered.iter().map(|list| (list.id, list.number.clone())).collect();
        offered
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

    /// Whether a partner's node has reported that it has all of this node's lists. `digest` is that of `own`.
    pub(crate) fn has_all(&self, member: MemberId, own: &Versions, digest: &[u8]) -> bool {
        let Some(partner) = self.known.get(&member) else { return false };
        let has = |list: &RevocationList| partner.numbers.get(&list.id()).is_some_and(|number| *number >= list.number);
        partner.digest.is_some_and(|theirs| theirs == digest || own.0.iter().all(|list| has(list)))
    }

    /// Which of these partners to ask, if this node's lists may have been out of date at the time `at`. None if they were compared with
    /// those of half of the partners, shortly before that time or after it.
    pub(crate) fn to_ask(&self, members: Vec<MemberId>, at: Instant) -> Vec<MemberId> {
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
        partners.note_compared(au, start);
        assert_eq!(to_ask(&partners, 0), [ca, de, jp]);
        partners.note_compared(ca, start);
        assert!(to_ask(&partners, 30).is_empty());
        assert_eq!(to_ask(&partners, 31), [au, ca, de, jp]);
        assert!(partners.to_ask(Vec::new(), start).is_empty());
    }

    #[test]
    fn a_partner_is_confirmed_only_by_its_answer() {
        let de = "DE".parse().unwrap();
        let own = Versions(Vec::new());
        let mut partners = Partners::default();
        assert!(!partners.has_all(de, &own, &own.digest()));
        partners.note_answer(de, &v1::RevocationSummary::default());
        assert!(!partners.has_all(de, &own, &own.digest()));
        partners.note_answer(de, &own.summary_for(&own.digest()));
        assert!(partners.has_all(de, &own, &own.digest()));
    }
}
