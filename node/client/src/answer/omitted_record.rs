//! A record that a dossier omits.

use comity_core::RecordId;
use comity_core::sharing::dossier::WhyOmitted;
use serde::Serialize;

use crate::coded::Coded;

/// Evidence that concerns a dossier and is not in it.
#[derive(Debug, Clone, Serialize)]
pub struct OmittedRecord {
    pub id: RecordId,
    /// Empty if a partner has not released it.
    pub title: String,
    pub banner: String,
    pub why: Coded<WhyOmitted>,
    /// Whether it came or changed after the request.
    pub is_later: bool,
}
