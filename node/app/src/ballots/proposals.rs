//! The proposal in a record, and the motion that tables it.

use comity_core::approvals::action::CommandAction;
use comity_core::list::{EntryId, Motion};
use comity_core::records::document::Document;
use comity_core::records::proposal::Proposal;
use comity_core::{Cause, RecordId, Violations};
use comity_store::records::StoredRecord;

use crate::error::AppError;

/// The record's document, which must be a proposal.
pub(crate) fn proposal_of(row: &StoredRecord) -> Result<&Proposal, AppError> {
    match &row.document {
        Document::Proposal(proposal) => Ok(proposal),
        other => Err(Violations::one(
            "id",
            Cause::RecordKind.explained(format!("{} is a {}: expected a proposal", row.id, other.kind())),
        )
        .into()),
    }
}

pub(super) fn motion_of(proposal: RecordId, amends: Option<EntryId>) -> Motion {
    match amends {
        None => Motion::List { proposal },
        Some(entry) => Motion::Amend { entry, proposal },
    }
}

/// The motion that a command tables.
pub(super) fn tabled_by(action: &CommandAction) -> Option<Motion> {
    match action {
        CommandAction::Table { proposal, amends, .. } => Some(motion_of(*proposal, amends.clone())),
        CommandAction::Motion { motion, .. } => Some(motion.clone()),
        _ => None,
    }
}
