//! How a ballot ended, in words.

use comity_client::Coded;
use comity_core::list::{BallotOutcome, MootReason};

pub(crate) fn in_words(outcome: &Coded<BallotOutcome>) -> String {
    let Some(code) = &outcome.code else { return outcome.english.clone() };
    match code {
        BallotOutcome::NobodyAgreed => "rejected: no other member that could be reached agreed".to_owned(),
        BallotOutcome::Moot { reason } => {
            format!("rejected: it could no longer be carried out, because {}", why_moot(reason))
        }
        BallotOutcome::Adopted
        | BallotOutcome::AdoptedAs { .. }
        | BallotOutcome::RejectedByVotes
        | BallotOutcome::Objected { .. }
        | BallotOutcome::TooFewPresent
        | BallotOutcome::EntryKept
        | BallotOutcome::Withdrawn => code.to_string(),
    }
}

fn why_moot(reason: &MootReason) -> &'static str {
    match reason {
        MootReason::AlreadyAdopted => "the proposal had already been adopted",
        MootReason::NotListed => "the entry was no longer listed",
        MootReason::MeasureInForce => "a member had attached a measure to the entry in the meantime",
        MootReason::MemberStatus => "the status of the member had changed",
        MootReason::KeyInUse => "one of its keys was already in use",
        MootReason::TrustDomainTaken => "its trust domain was already in use",
        MootReason::NodeReplaced => "the member's node had been replaced",
        MootReason::RulesVersion => "the rules could not be raised to this version",
        MootReason::RulesTooOld => "it needs a newer version of the rules",
        MootReason::NoChange => "it would have changed nothing",
        MootReason::BoundReached => "a limit was reached",
        MootReason::EntryNumbersSpent => "all entry numbers of the year were used",
        MootReason::AnnulmentOpen => "the annulment of the entry was open",
        MootReason::Unknown(_) => "the rules no longer allowed it",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reason_of_a_moot_ballot_is_given_in_words() {
        let code = BallotOutcome::Moot { reason: MootReason::NotListed };
        let outcome = Coded { english: code.to_string(), code: Some(code) };
        assert_eq!(
            in_words(&outcome),
            "rejected: it could no longer be carried out, because the entry was no longer listed"
        );
    }
}
