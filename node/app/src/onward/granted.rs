//! The consents and onward grants that people must remember when they take a record back.

use std::collections::BTreeSet;

use comity_core::approvals::action::{Action, CommandAction, RecallAction};
use comity_core::approvals::approval::CautionCode;
use comity_core::records::document::{Document, GrantDecision, Purpose};
use comity_core::{Marking, MemberId, RecordId, RecordKind, SpiffeId};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::onward::OnwardReleases;
use crate::records::ROWS_PER_PAGE;

impl OnwardReleases {
    /// Every grant of a record that a person may see, the newest first. Those that have ended count, too: a court may
    /// still have the record. The caller has checked that the person may know the record.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn grants_of(&self, person: &SpiffeId, record: RecordId) -> Result<Vec<CautionCode>, AppError> {
        Ok(self.granted(person, &[record].into(), None).await?.0)
    }

    /// The same for the records that an action takes back, with the markings of the grants.
    pub(crate) async fn grants_ended_by(
        &self,
        person: &SpiffeId,
        action: &Action,
    ) -> Result<(Vec<CautionCode>, Vec<Marking>), AppError> {
        match action {
            Action::Recall(RecallAction::Recall { recall, .. }) => {
                self.granted(person, &[recall.about].into(), None).await
            }
            Action::Recall(RecallAction::TakeBack(it)) => self.granted(person, &it.records, Some(it.party)).await,
            Action::Command(CommandAction::Withdraw { proposal: Some(proposal), .. }) => {
                self.granted(person, &[*proposal].into(), None).await
            }
            _ => Ok(Default::default()),
        }
    }

    async fn granted(
        &self,
        person: &SpiffeId,
        records: &BTreeSet<RecordId>,
        party: Option<MemberId>,
    ) -> Result<(Vec<CautionCode>, Vec<Marking>), AppError> {
        let mut found = Vec::new();
        let mut markings = Vec::new();
        let mut below = None;
        loop {
            let rows = self.store.records().list(Some(RecordKind::Grant), below, ROWS_PER_PAGE).await;
            let rows = rows.map_err(InternalError::Store)?;
            below = rows.get(ROWS_PER_PAGE - 1).map(|last| last.position);
            for row in rows.iter().filter(|row| self.record_visibility.may_see_own(person, row)) {
                let Document::Grant(grant) = &row.document else { continue };
                let is_wanted = records.contains(&grant.about) && party.is_none_or(|party| party == grant.to);
                if is_wanted && grant.decision == GrantDecision::Granted {
                    let Purpose { intended_use, text: purpose } = Purpose::from_text(&grant.purpose);
                    let record = grant.about;
                    let until = grant.until;
                    found.push(CautionCode::Granted {
                        grant: row.id,
                        record,
                        party: grant.to,
                        purpose,
                        intended_use,
                        until,
                    });
                    markings.push(grant.marking.clone());
                }
            }
            if below.is_none() {
                return Ok((found, markings));
            }
        }
    }
}
