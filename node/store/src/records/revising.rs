//! Stores a new version of a record, and ends the shares of the one before.

use std::collections::BTreeSet;

use comity_core::sharing::share_row::ShareEvent;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, VersionId};

use super::rows::{self, LostVersionState};
use super::types::{RecordError, RecordState, Revision, StoredRecord};
use super::{lost_version, raised_marking};
use crate::database::Connection;
use crate::encryption::seal::Sealer;
use crate::records::markings::{self, MarkedVersion};
use crate::restore::erasure_journal::ErasureJournal;
use crate::restore::restriction_lines::{Restriction, RestrictionLine};
use crate::restore::{known_restrictions, taken_back};
use crate::sharing::shares;

/// How a new version comes about. The default is a save that ends all shares.
#[derive(Debug, Default)]
pub(super) struct Change {
    /// The record's ballot, if that has closed without adopting it.
    pub(super) closed: Option<Hex32>,
    /// The parties whose shares stay. Such a version is no check of a record whose later version was lost.
    pub(super) kept: Option<BTreeSet<MemberId>>,
    /// Whether it is refused if it would end a share.
    pub(super) must_end_no_share: bool,
}

pub(super) async fn revise(
    connection: &mut Connection,
    sealer: &Sealer,
    erasures: &ErasureJournal,
    id: RecordId,
    expected: VersionId,
    revision: Revision,
    change: Change,
) -> Result<StoredRecord, RecordError> {
    let found = rows::require(connection, sealer, id).await?;
    found.expect_revisable_to(expected, &revision.document, change.closed)?;
    if change.must_end_no_share {
        found.expect_no_share_ends(&revision.document, revision.at)?;
    }
    if change.kept.is_some() {
        lost_version::expect_up_to_date(erasures, &found)?;
    }
    if found.is_unchanged_by(&revision.document) {
        return Ok(found);
    }
    // Others have had a version that was shared or tabled.
    if found.state != RecordState::Draft {
        taken_back::note(connection, erasures, id, Some(expected)).await?;
    }
    let key = rows::key_of(connection, sealer, id).await?.ok_or(RecordError::NotFound { id })?;
    rows::insert_version(connection, &key, id, found.ordinal + 1, &revision).await?;
    let former = MarkedVersion { version: expected, marking: found.document.marking().clone(), since: found.written };
    markings::keep(connection, id, &former).await?;
    let marking = markings::intern(connection, revision.document.marking()).await?;
    let kept = change.kept.unwrap_or_default();
    let keeps_any_share = found.shares.keys().any(|party| kept.contains(party));
    let revised = |party| ShareEvent::Revised { keeps_this_share: kept.contains(&party), keeps_any_share };
    // This comes while the record has its old version, to which the terms of the ending shares belong.
    shares::apply_to_record(connection, sealer, id, revised).await?;
    rows::set_version(connection, id, &revision, marking).await?;
    if found.lost_version.is_some() {
        rows::set_lost_version_state(connection, id, LostVersionState::SavedAgain).await?;
    }
    if keeps_any_share {
        rows::set_state(connection, id, RecordState::Shared, revision.at).await?;
    }
    if raised_marking::is_raised(found.document.marking(), revision.document.marking()) {
        let line = RestrictionLine::now(Restriction::MarkingRaised { record: id, version: expected });
        known_restrictions::append(connection, erasures, &[line]).await?;
    }
    rows::require(connection, sealer, id).await
}
