//! The approval of a recall or an erasure names dossiers. Its readers are cleared for its record, but not for those.

use comity_core::approvals::action::{Action, RecallAction};
use comity_core::approvals::outcome::Outcome;
use comity_core::personal_data::erasure::ErasureResidue;
use comity_core::values::code::Code as _;
use comity_core::{Marking, SpiffeId};
use comity_store::approvals::{Approval, StoredOutcome};

use crate::error::AppError;
use crate::recalls::{Recalls, dossier_in_summary};

impl Recalls {
    /// Removes the dossiers that a reader may not see from the stored summary and outcome. Returns the markings of the
    /// others.
    pub(crate) async fn remove_hidden_dossiers(
        &self,
        reader: &SpiffeId,
        approval: &mut Approval,
        action: &Action,
    ) -> Result<Vec<Marking>, AppError> {
        let record = match action {
            Action::Recall(RecallAction::Recall { recall, .. }) => recall.about,
            Action::Recall(RecallAction::Erase(erasure)) => erasure.record,
            Action::Recall(RecallAction::EraseMany(_)) => {
                let addressees = self.dossiers.addressees(Some(reader), &action.records()).await?;
                return Ok(addressees.into_values().flat_map(|it| it.markings).collect());
            }
            _ => return Ok(Vec::new()),
        };
        let addressees = self.dossiers.addressees_of(Some(reader), record).await?;
        for words in addressees.to_remove().map(dossier_in_summary) {
            for joined in [format!("{words}, "), format!(", {words}"), format!(" from {words}")] {
                approval.summary = approval.summary.replace(&joined, "");
            }
        }
        let outcome = approval.outcome.as_ref().and_then(|stored| Outcome::from_raw(stored.code.as_ref()?));
        if let Some(Outcome::Erased { record, mut remains }) = outcome {
            let count = remains.len();
            remains.retain(|it| !matches!(it, ErasureResidue::Dossier { to } if !addressees.named.contains(to)));
            if remains.len() < count {
                approval.outcome = Some(StoredOutcome::from(&Outcome::Erased { record, remains }));
            }
        }
        Ok(addressees.markings)
    }
}
