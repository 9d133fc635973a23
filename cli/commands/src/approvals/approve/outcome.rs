//! The words for the outcome of an approval, and the next step.

use comity_client::Coded;
use comity_client::answer::{Approval, ApprovalState};
use comity_core::approvals::approval::{ApprovalId, LateEffect};
use comity_core::approvals::outcome::{NodeAfterLoss, Outcome};
use comity_core::messages::reason::Reason;
use comity_core::personal_data::erasure::ErasureResidue;

const CORRECT_VOTE: &str = "a desk officer replaces the vote that counts: comity ballot vote ... --correct";

/// Empty while there is no outcome.
pub(super) fn in_words(approval: &Approval) -> String {
    let outcome = approval.outcome.as_ref().map(coded_in_words).unwrap_or_default();
    let late_effect = match approval.late_effect {
        None => return outcome,
        Some(LateEffect::Happened) => "It had been submitted, and has taken effect all the same",
        Some(LateEffect::Possible) if approval.goes_to_log() => {
            "It had been submitted. This node no longer sends it, but other nodes may hold it, so it may still take \
             effect. The desk officers then get a task to undo it"
        }
        Some(LateEffect::Possible) => "An earlier attempt was interrupted, and may have taken effect",
    };
    if outcome.is_empty() {
        late_effect.to_owned()
    } else {
        format!("{}. {late_effect}", outcome.trim_end_matches('.'))
    }
}

pub(super) fn coded_in_words(outcome: &Coded<Outcome>) -> String {
    outcome.code.as_ref().map_or_else(|| outcome.english.clone(), sentence)
}

pub(super) fn next_step(approval: &Approval) -> Option<String> {
    let id = &approval.id;
    match (approval.state, &approval.outcome) {
        (ApprovalState::Pending, None) => {
            Some(format!("comity approve yes {id}, or  comity approve no {id} --reason TEXT"))
        }
        (ApprovalState::Pending, Some(_)) if approval.may_be_submitted() => Some(format!(
            "wait: the node finishes it once the members' log has it. To submit it again:  comity approve yes {id}. \
             To stop sending it:  comity approve no {id} --reason TEXT"
        )),
        // It may have taken effect, so it cannot be refused.
        (ApprovalState::Pending, Some(_)) => Some(format!("comity approve yes {id}")),
        (ApprovalState::Done | ApprovalState::Failed, outcome) => after(id, outcome.as_ref()?.code.as_ref()?),
        (ApprovalState::Running | ApprovalState::Refused | ApprovalState::Expired | ApprovalState::Unknown, _) => None,
    }
}

/// The next step after an approval failed for this reason, where it differs from that of other commands.
pub(super) fn after_failure(id: &ApprovalId, reason: Reason) -> Option<String> {
    match reason {
        Reason::AlreadyVoted | Reason::NothingToReplace => Some(CORRECT_VOTE.to_owned()),
        Reason::SignatureMissing => Some(format!(
            "its author runs  comity approve sign {id}, then you run  comity approve yes {id}  with your signing key"
        )),
        _ => None,
    }
}

/// The English text, unless the JSON has a shorter one.
fn sentence(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Withdrawn => "withdrawn by its author".to_owned(),
        Outcome::ErasuresBegun { erased, waiting, stopped, remains } => {
            let [erased, waiting, stopped] = [erased, waiting, stopped].map(Vec::clone);
            let begun = Outcome::ErasuresBegun { erased, waiting, stopped, remains: Vec::new() };
            let lines: Vec<String> = remains.iter().filter_map(crate::personal_data::erasure_residue::line).collect();
            format!("{begun}. What remains: {}", lines.join("; "))
        }
        Outcome::Erased { record, remains } => {
            let lines: Vec<String> = remains.iter().filter_map(crate::personal_data::erasure_residue::line).collect();
            format!("{record} is erased. What remains: {}", lines.join("; "))
        }
        Outcome::Expired => "nobody decided before it expired".to_owned(),
        Outcome::ShareExpired { until, .. } => {
            format!("not shared: the share expired at {until}, before it was approved")
        }
        Outcome::CopyNoLongerRetained { record } => {
            format!("the copy of {record} is no longer retained: it is destroyed if it is recalled")
        }
        Outcome::CannotComply { originator, record } => {
            format!("{originator} is notified that its recall of {record} cannot be complied with")
        }
        outcome => outcome.to_string(),
    }
}

fn after(id: &ApprovalId, outcome: &Outcome) -> Option<String> {
    match outcome {
        Outcome::Failed { reason, .. } => after_failure(id, (*reason)?),
        Outcome::DossierApproved => Some(format!("another person, its requester, runs  comity dossier write {id} DIR")),
        Outcome::VoteNotCounted { .. } => Some(CORRECT_VOTE.to_owned()),
        Outcome::Erased { remains, .. } | Outcome::ErasuresBegun { remains, .. } => (remains
            .contains(&ErasureResidue::DatabaseServer))
        .then(|| "an administrator runs  comity node rotate-store-key".to_owned()),
        Outcome::Recalled { recall, .. } => Some(format!("comity recall status {recall}")),
        Outcome::TakenBack { party, .. } => Some(format!("comity recall held --party {party}")),
        Outcome::LostRecordsRecalled { has_more, .. } => has_more.then(|| "comity recall lost".to_owned()),
        Outcome::LossDeclared { node: NodeAfterLoss::Serving, .. } => Some("comity recall lost".to_owned()),
        Outcome::LossDeclared { .. } => Some("comity node status; once the node serves: comity recall lost".to_owned()),
        Outcome::Refused { .. }
        | Outcome::Withdrawn
        | Outcome::Expired
        | Outcome::EndedByLoss
        | Outcome::Submitted
        | Outcome::Interrupted
        | Outcome::Shared { .. }
        | Outcome::ShareExpired { .. }
        | Outcome::Released { .. }
        | Outcome::ReleaseStopped { .. }
        | Outcome::ReleaseRefused { .. }
        | Outcome::HandoverAdded { .. }
        | Outcome::Corrected { .. }
        | Outcome::Tabled { .. }
        | Outcome::Voted { .. }
        | Outcome::BallotWithdrawn { .. }
        | Outcome::HoldPlaced { .. }
        | Outcome::HoldExtensionAgreed { .. }
        | Outcome::HoldLifted { .. }
        | Outcome::Objected { .. }
        | Outcome::MeasureAttached { .. }
        | Outcome::MeasureEnded { .. }
        | Outcome::MeasureEndsLater { .. }
        | Outcome::Reviewed { .. }
        | Outcome::ReasonsErased { .. }
        | Outcome::KeysChanged { .. }
        | Outcome::CopyRetained { .. }
        | Outcome::CopyNoLongerRetained { .. }
        | Outcome::CannotComply { .. }
        | Outcome::AnsweredDestroyed { .. }
        | Outcome::SetCarriedOut { .. }
        | Outcome::PolicyApplied { .. }
        | Outcome::PoliciesApplied { .. }
        | Outcome::PinsApplied { .. }
        | Outcome::ClearancesApplied { .. } => None,
    }
}

#[cfg(test)]
mod tests {
    use comity_core::values::code::Code as _;

    use super::*;

    #[test]
    fn every_outcome_has_words_and_the_command_names_the_next_step() {
        let (id, examples) = ("A-7K3M9QXT".parse().unwrap(), Outcome::examples());
        assert!(examples.iter().all(|outcome| !sentence(outcome).is_empty()));
        let next = |code| after(&id, examples.iter().find(|outcome| outcome.code() == code).unwrap()).unwrap();
        assert_eq!(next("LOSS_DECLARED"), "comity recall lost");
        assert!(next("VOTE_NOT_COUNTED").ends_with("--correct"));
        assert!(after_failure(&id, Reason::SignatureMissing).unwrap().contains("comity approve sign A-7K3M9QXT"));
    }
}
