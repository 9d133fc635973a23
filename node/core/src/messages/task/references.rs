//! The records, entries and ballots that a task names. They decide which case it concerns.

use super::TaskKind;
use crate::list::{BallotId, Motion};

impl TaskKind {
    /// The ids among its arguments. Those of an approval's tasks are in its action.
    pub fn references(&self) -> Vec<String> {
        match self {
            Self::EndMeasure { entry, .. }
            | Self::RemoveAnnulledName { entry }
            | Self::EraseEarlierTexts { entry }
            | Self::MeasureExpires { entry, .. }
            | Self::ReviewEntry { entry }
            | Self::AttachMeasure { entry }
            | Self::NumberLinks { entry, .. }
            | Self::DecideMatch { entry, .. } => vec![entry.to_string()],
            Self::CloseGap { entry, .. } => entry.iter().map(ToString::to_string).collect(),
            Self::TellCourt { record, .. }
            | Self::DecidePausedShare { record, .. }
            | Self::DecideLostShare { record, .. }
            | Self::TakeBackAgain { record, .. }
            | Self::FinishErasure { record, .. }
            | Self::FollowUpRecall { record, .. }
            | Self::ReadEvidence { record }
            | Self::AnswerInquiry { inquiry: record, .. }
            | Self::AnswerRelease { request: record, .. }
            | Self::ConsiderConcern { proposal: record, .. }
            | Self::GiveOpinion { proposal: record, .. }
            | Self::AnswerQuestion { proposal: record, .. }
            | Self::FinishDraft { proposal: record, .. } => vec![record.to_string()],
            Self::DestroyPrintouts { recall, record } => vec![recall.to_string(), record.to_string()],
            // `listed_as` is left out, because it may be a namesake's entry.
            Self::TellDelisted { request: record, entry, .. }
            | Self::TakeBackDelisted { record, entry, .. }
            | Self::RecallAnnulled { record, entry, .. }
            | Self::AnswerDelisting { request: record, entry, .. }
            | Self::SendDelisting { request: record, entry, .. }
            | Self::TellApplicant { request: record, entry }
            | Self::DelistingNotSent { request: record, entry, .. } => vec![record.to_string(), entry.to_string()],
            Self::Vote { ballot, motion, .. }
            | Self::Acknowledge { ballot, motion, .. }
            | Self::SilenceRuns { ballot, motion, .. }
            | Self::OwnHoldEnds { ballot, motion, .. }
            | Self::HoldOnProposal { ballot, motion, .. } => ids_of_ballot(ballot, motion),
            Self::NoteChange { entry, ballot, motion, .. } => {
                [vec![entry.to_string()], ids_of_ballot(ballot, motion)].concat()
            }
            Self::TellAuthority { approval, .. } => vec![approval.clone()],
            Self::UndoLateRequest { ballot, .. } => ballot.iter().map(ToString::to_string).collect(),
            Self::Approve
            | Self::ContinueSet
            | Self::WithdrawRequest
            | Self::ReportKey { .. }
            | Self::ConfirmPins { .. }
            | Self::DecidePinning { .. }
            | Self::DecideHeldRecords { .. }
            | Self::ImportList { .. }
            | Self::UnblockMessages { .. }
            | Self::RenewPolicy { .. }
            | Self::ExtendGroupPolicy { .. }
            | Self::ReviewQuarter { .. }
            | Self::RenewCertificate { .. } => Vec::new(),
        }
    }
}

fn ids_of_ballot(ballot: &BallotId, motion: &Motion) -> Vec<String> {
    let entries = motion.entries().map(ToString::to_string);
    let proposal = motion.proposal().map(|id| id.to_string());
    entries.chain(proposal).chain([ballot.to_string()]).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::sharing::dossier::DossierChange;
    use crate::values::code::{Code as _, RawCode};

    #[test]
    fn every_kind_refers_to_each_record_entry_and_ballot_among_its_arguments() {
        let ids = json!({
            "entry": "CW-2026-0012", "record": "FR-E-7K3M9QXT2V4N6R8W", "recall": "FR-R-7K3M9QXT2V4N6R8W",
            "request": "DE-O-7K3M9QXT2V4N6R8W", "inquiry": "CA-O-7K3M9QXT2V4N6R8W",
            "proposal": "FR-P-7K3M9QXT2V4N6R8W", "ballot": "a6".repeat(32),
        });
        let merger = ["CW-2026-0031", "CW-2026-0032"];
        let motion = Motion::Merge { entry: merger[0].parse().unwrap(), into: merger[1].parse().unwrap() };
        let change = DossierChange::Annulled { entry: merger[0].parse().unwrap() };
        let person = "spiffe://fr.comity.example/operator/desk-7";
        let record = json!({ "list": "un-sc", "id": "1" });
        let time = "2026-11-24T09:00:00Z";
        let of_cases = json!({
            "motion": motion, "change": change, "proposer": "DE", "holders": [], "measures": [], "is_annulled": false,
            "recipients": [], "members": [], "has_other_cases": false, "approval": "A-7K3M9QXT", "authority": "A court",
            "case": "1/26", "purposes": [], "is_recalled": false, "parties": [], "cause": "policy", "is_stopped": true,
            "was_rejected": false, "to": "DE", "is_refusal": false, "is_held_back": false, "is_reply_blocked": false,
            "purpose": "A trial", "asker": "DE", "received": time, "a": record, "b": record, "author": person,
        });
        let of_others = json!({
            "who": person, "port": "operator", "key": "a", "newer": "b", "at": time, "party": "DE", "records": 1,
            "is_expelled": false, "list": "un-sc", "imported": time, "kind": "missing_detail", "lists": [],
            "group": "@eu", "quarter": "2026-Q1", "certificate": "node", "remedy": "check", "askers": [],
            "numbers": {}, "note": null,
        });
        let arguments = [&ids, &of_cases, &of_others].into_iter().flat_map(|group| group.as_object().unwrap());
        for code in TaskKind::CODES {
            let raw = arguments.clone().fold(RawCode::new(*code), |raw, (name, value)| raw.with(name, value));
            let kind = TaskKind::from_raw(&raw).unwrap_or_else(|| panic!("the examples lack an argument of {code}"));
            let own = kind.to_raw().arguments;
            let named = own.keys().filter_map(|name| ids.get(name)?.as_str());
            for id in named.chain(merger.into_iter().filter(|_| own.contains_key("motion"))) {
                assert!(kind.references().iter().any(|reference| reference == id), "{code} lacks {id}");
            }
        }
    }
}
