//! When this node's store was last restored, or replaced by an empty one.

use comity_store::NationalStore;
use comity_store::sharing::outbox::{RestoreMark, ResumePoint};

use crate::error::{AppError, InternalError};

/// For how long people, also those of partners, are warned of it.
const WARNED_FOR_S: i64 = 14 * 86_400;

/// `None` if no loss was ever declared.
pub(crate) async fn last(store: &NationalStore) -> Result<Option<RestoreMark>, AppError> {
    let log = store.access_log();
    let opening = log.opening().await.map_err(InternalError::AccessLog)?;
    let Some(record) = opening.and_then(|leaf| leaf.record().ok()) else { return Ok(None) };
    Ok(Some(RestoreMark { incarnation: log.incarnation().number, at: record.at }))
}

/// Like [`last`], but only while people are warned of it.
pub(crate) async fn lately(store: &NationalStore) -> Result<Option<RestoreMark>, AppError> {
    Ok(last(store).await?.filter(is_recent))
}

pub(crate) fn is_recent(restored: &RestoreMark) -> bool {
    restored.at.as_seconds() > comity_system::now().as_seconds() - WARNED_FOR_S
}

/// Whether a party has yet to report what it holds: since a declared loss, or since its numbers showed one.
pub(crate) fn lacks_report(restored: Option<RestoreMark>, resume_point: Option<&ResumePoint>) -> bool {
    let incarnation = resume_point.map_or(0, |point| point.incarnation);
    restored.is_some_and(|restored| incarnation < restored.incarnation)
        || resume_point.is_some_and(|point| !point.is_answered)
}
