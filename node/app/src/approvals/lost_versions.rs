//! What an approver is told of the versions that a restore has lost. The ballots' cautions cover the commands.

use comity_core::RecordId;
use comity_core::approvals::action::{Action, RecallAction, RecordAction};
use comity_core::approvals::approval::CautionCode;

use crate::approvals::Approvals;
use crate::error::AppError;
use crate::records::shared_by::shared_by;

impl Approvals {
    /// The records of an action whose later versions were lost, and the last copies that it ends.
    pub(super) async fn cautions_of_lost_versions(&self, action: &Action) -> Result<Vec<CautionCode>, AppError> {
        match action {
            Action::Record(RecordAction::Dossier(selection)) => {
                let exhibits: Vec<RecordId> = selection.exhibits.iter().map(|it| it.record).collect();
                self.records.cautions.lost_versions(&exhibits).await
            }
            Action::Record(RecordAction::Custody { record, .. }) => {
                self.records.cautions.lost_versions(&[*record]).await
            }
            Action::Record(RecordAction::Correction(it)) => self.records.cautions.lost_versions(&[it.record]).await,
            Action::Record(
                action @ (RecordAction::Share { .. } | RecordAction::Grant { .. } | RecordAction::Reply(_)),
            ) => {
                let (records, parties) = shared_by(action);
                let mut found = self.records.cautions.lost_versions(&records).await?;
                found.extend(self.records.cautions.last_copies_ended(&records, Some(&parties)).await?);
                Ok(found)
            }
            Action::Recall(RecallAction::Recall { recall, .. }) => {
                self.records.cautions.last_copies_ended(&[recall.about], None).await
            }
            Action::Recall(RecallAction::TakeBack(take_back)) => {
                let records: Vec<RecordId> = take_back.records.iter().copied().collect();
                self.records.cautions.last_copies_ended(&records, Some(&[take_back.party])).await
            }
            _ => Ok(Vec::new()),
        }
    }
}
