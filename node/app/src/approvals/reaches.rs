//! What the partners get by a share, a grant, an answer, a handover or a correction that waits for approval.

use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::approval::CautionCode;
use comity_core::records::document::{Document, GrantDecision};
use comity_core::sharing::release::Share;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::{MemberId, RecordId, SpiffeId};
use comity_store::approvals::Approval;

use crate::approvals::Approvals;
use crate::approvals::shown::Shown;
use crate::error::{AppError, InternalError};
use crate::policies::releases::{Inactive, Proposed};
use crate::records::waiting_document::waiting_document;

/// Which records an action gives to whom.
struct Giving<'a> {
    parties: Vec<MemberId>,
    records: Vec<RecordId>,
    proposed: Proposed<'a>,
}

impl<'a> Giving<'a> {
    /// What an action gives. With a `page`, a share or an answer has only the records on that page. `waiting` is the
    /// text of a correction.
    fn of(action: &Action, page: Option<&[RecordId]>, waiting: Option<&'a Document>) -> Option<Self> {
        let Action::Record(action) = action else { return None };
        let is_wanted = |record: &RecordId| page.is_none_or(|page| page.contains(record));
        Some(match action {
            RecordAction::Share { records, parties, until } => Self {
                parties: parties.clone(),
                records: records.iter().map(|shared| shared.record).filter(is_wanted).collect(),
                proposed: Proposed::Share(Share { until: *until, granted: false }),
            },
            RecordAction::Grant { grant, .. } if grant.decision == GrantDecision::Granted => Self {
                parties: vec![grant.to],
                records: vec![grant.about],
                proposed: Proposed::Share(Share { until: grant.until, granted: true }),
            },
            RecordAction::Reply(planned) => Self {
                parties: vec![planned.reply.about.originator()],
                records: planned.records.iter().map(|shared| shared.record).filter(is_wanted).collect(),
                proposed: Proposed::Share(Share::PLAIN),
            },
            RecordAction::Custody { record, parties, .. } => {
                Self { parties: parties.clone(), records: vec![*record], proposed: Proposed::Revision(None) }
            }
            RecordAction::Correction(correction) => Self {
                parties: correction.parties.clone(),
                records: vec![correction.record],
                proposed: Proposed::Revision(waiting),
            },
            RecordAction::Grant { .. } | RecordAction::Dossier(_) => return None,
        })
    }
}

impl Approvals {
    /// What each party of an action gets of the records on a page.
    pub(super) async fn reaches(
        &self,
        reader: &SpiffeId,
        shown: Shown<'_>,
        page: &[RecordId],
        inactive: Inactive,
    ) -> Result<Vec<ReleasePreview>, AppError> {
        let waiting = waiting_text(shown.approval, shown.action)?;
        let Some(giving) = Giving::of(shown.action, Some(page), waiting.as_ref()) else { return Ok(Vec::new()) };
        self.policies.reached(reader, &giving.parties, &giving.records, giving.proposed, inactive).await
    }

    /// What an action changes only when a rule ends, or when a party is readmitted. For a policy, also the last
    /// copies that it ends.
    pub(super) async fn later_changes(
        &self,
        reader: &SpiffeId,
        approval: &Approval,
        action: &Action,
    ) -> Result<Vec<CautionCode>, AppError> {
        if let Action::Policy(action) = action {
            return self.policies.cautions_of_policy(reader, action).await;
        }
        let waiting = waiting_text(approval, action)?;
        let Some(giving) = Giving::of(action, None, waiting.as_ref()) else { return Ok(Vec::new()) };
        self.policies.later_gains(&giving.parties, &giving.records, giving.proposed).await
    }
}

/// The stored action is read again only for a correction, because that of a set is large.
fn waiting_text(approval: &Approval, action: &Action) -> Result<Option<Document>, InternalError> {
    if action.correction().is_some() { waiting_document(approval) } else { Ok(None) }
}
