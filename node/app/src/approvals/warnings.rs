//! What the author and the approver of an action should know before it is carried out.

use std::collections::BTreeSet;

use comity_core::action::{Action, RecordAction};
use comity_core::document::{Document, GrantDecision, Purpose};
use comity_core::marking::Handling;
use comity_core::{Marking, MemberId, RecordKind};

use crate::approvals::Approvals;
use crate::approvals::view::ApprovalWarnings;
use crate::error::{AppError, InternalError};

impl Approvals {
    pub(super) async fn warnings(&self, action: &Action) -> Result<ApprovalWarnings, AppError> {
        let (parties, until, mut use_not_named): (&[MemberId], _, _) = match action {
            Action::Record(RecordAction::Share { parties, until, .. }) => (parties, *until, false),
            Action::Record(RecordAction::Grant { grant, .. }) if grant.decision == GrantDecision::Granted => {
                (std::slice::from_ref(&grant.to), grant.until, lacks_use(&grant.marking, &grant.purpose))
            }
            _ => return Ok(ApprovalWarnings::default()),
        };
        let mut lose_earlier = BTreeSet::new();
        for id in action.records().into_iter().filter(|id| until.is_some() || id.kind() == RecordKind::Request) {
            let Some(row) = self.store.records().get(id).await.map_err(InternalError::Store)? else { continue };
            if let Document::Request(request) = &row.document {
                use_not_named |= lacks_use(&request.marking, &request.purpose);
            }
            // New terms replace those that a party has.
            let lasts_longer = |party: &&MemberId| {
                row.shares.get(party).zip(until).is_some_and(|(share, until)| share.until.is_none_or(|end| end > until))
            };
            lose_earlier.extend(parties.iter().filter(lasts_longer));
        }
        Ok(ApprovalWarnings { use_not_named, lose_earlier })
    }
}

/// A request and a grant have the handling of the record that they are about.
fn lacks_use(marking: &Marking, purpose: &str) -> bool {
    marking.handling == Handling::Never && Purpose::from_text(purpose).intended_use.is_none()
}
