//! Who agreed to a listing, and who only did not object.

use comity_core::MemberId;
use comity_core::list::export::PublicEntry;
use comity_core::list::{AdoptedBallot, DecidedBy, PublishedEvent};

use crate::proven::ListedEntryState;

/// The members that were present under the silence procedure and did not vote yes.
///
/// INVARIANT: the newest edition never names them as agreeing. The proof has only the command by which a member took notice, so it
/// does not show whether the member abstained later.
pub(crate) fn not_objecting(standing: &ListedEntryState<'_>) -> Vec<MemberId> {
    standing.silent.iter().filter(|member| !standing.consents.contains(member)).copied().collect()
}

/// The members that could vote on a listing, and are in the proof neither with a yes nor as silent.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Others {
    /// Enough others had voted yes. The proof does not show whether these had voted.
    pub(crate) not_consenting: Vec<MemberId>,
    /// They were not counted under the silence procedure.
    pub(crate) absent: Vec<MemberId>,
}

impl Others {
    pub(crate) fn of(entry: &PublicEntry) -> Self {
        let listing = entry.history.iter().find_map(|(_, publication)| match (&publication.event, &publication.by) {
            (PublishedEvent::Listed { .. }, DecidedBy::Ballot(decided)) => Some(decided),
            _ => None,
        });
        listing.map(|decided| Self::in_ballot(decided)).unwrap_or_default()
    }

    fn in_ballot(decided: &AdoptedBallot) -> Self {
        let is_named =
            |member: &MemberId| decided.consents.iter().chain(&decided.silent).any(|it| it.member == *member);
        let others = decided.electorate.iter().copied().filter(|member| !is_named(member));
        let (absent, not_consenting) = others.partition(|member| decided.absent.contains(member));
        Self { not_consenting, absent }
    }
}

#[cfg(test)]
mod tests {
    use comity_core::values::canonical::Hex32;
    use serde_json::json;

    use super::*;

    #[test]
    fn every_voter_who_neither_agreed_nor_was_silent_is_among_the_others() {
        let digest = Hex32([0; 32]);
        let consent = |member| json!({ "member": member, "command": digest });
        let decided = json!({
            "ballot": digest, "proposer": "FR", "public_part": digest, "procedure": { "rule": "unanimity" },
            "electorate": ["AU", "CA", "DE", "FR"], "consents": [consent("FR")], "silent": [consent("DE")],
            "absent": ["CA", "FR"],
        });
        let [australia, canada] = ["AU", "CA"].map(|code| vec![code.parse().unwrap()]);
        let others = Others::in_ballot(&serde_json::from_value(decided).unwrap());
        assert_eq!(others, Others { not_consenting: australia, absent: canada });
    }
}
