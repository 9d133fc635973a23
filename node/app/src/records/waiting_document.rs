//! The document that waits in the stored action of a correction.

use comity_core::approvals::action::Correction;
use comity_core::records::document::Document;
use comity_store::approvals::Approval;

use crate::error::InternalError;

/// The document that waits in a correction, still with the links that are hidden from its readers. `None` if the
/// approval is of another kind or is decided, or if its record was erased.
pub(crate) fn waiting_document(approval: &Approval) -> Result<Option<Document>, InternalError> {
    approval.action().map_err(InternalError::Store)?.correction().map_or(Ok(None), document_of)
}

pub(super) fn document_of(correction: &Correction) -> Result<Option<Document>, InternalError> {
    let Some(json) = &correction.document else { return Ok(None) };
    Document::from_json(correction.record.kind(), json.as_bytes())
        .map(Some)
        .map_err(|error| InternalError::Corrupt { what: "document of a correction", problem: error.to_string() })
}
