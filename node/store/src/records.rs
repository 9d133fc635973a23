//! This member's own records with all their versions, their titles and markings, and their erasure.
//! It mainly uses `database`, `encryption`, `sharing` and `restore`.

pub(crate) mod covering_notes;
mod ended_terms;
pub(crate) mod erasing;
pub mod feed_steps;
pub(crate) mod known_markings;
mod later_decisions;
pub(crate) mod lost_shares;
pub(crate) mod lost_version;
pub(crate) mod marking_backfill;
pub mod markings;
pub mod message_times;
pub(crate) mod raised_marking;
mod reading;
mod revising;
pub(crate) mod rows;
pub(crate) mod sealed_title;
pub(crate) mod sharing;
pub mod stamps;
pub(crate) mod tabling;
pub mod titles;
pub(crate) mod types;
pub mod untabled;

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::share_row::ShareEvent;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

pub use comity_core::sharing::share_row::{Onward, StoredShare};
pub use ended_terms::EndedTermsByParty;
pub use later_decisions::LaterDecision;
pub use types::{
    EarlierVersions, InvalidRecordState, LostVersion, NewRecord, NewShare, RecordError, RecordState, Revision,
    StoredRecord, VersionInfo,
};

use self::revising::{Change, revise};
use crate::boxed::boxed;
use crate::database::{Connection, Database};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::notes::{self, StoredNote};
use crate::restore::erasure_journal::ErasureJournal;
use crate::restore::taken_back;
use crate::sharing::shares;

/// The most records that [`Records::list`] returns. Each can have half a megabyte.
pub const LIST_MAX_ROWS: usize = 200;

#[derive(Debug, Clone)]
pub struct Records {
    database: Database,
    sealer: Sealer,
    member: MemberId,
    erasures: ErasureJournal,
}

impl Records {
    pub(crate) fn new(database: Database, sealer: Sealer, member: MemberId, erasures: ErasureJournal) -> Self {
        Self { database, sealer, member, erasures }
    }

    /// Stores a draft.
    ///
    /// # Errors
    /// The request id was used before, the record id is taken or belongs to another member, or the database failed.
    #[boxed]
    pub async fn create(&self, new: NewRecord) -> Result<StoredRecord, RecordError> {
        self.create_with_notes(new, Vec::new()).await
    }

    /// Stores a draft together with notes about it, so that no note is left without a record to erase.
    ///
    /// # Errors
    /// As [`Records::create`].
    #[boxed]
    pub async fn create_with_notes(&self, new: NewRecord, notes: Vec<StoredNote>) -> Result<StoredRecord, RecordError> {
        self.ensure_ours(&new)?;
        let sealer = self.sealer.clone();
        let database = self.database.changing([new.id]);
        let written = database.write(move |connection| {
            Box::pin(async move {
                notes::append(connection, &sealer, notes).await?;
                create(connection, sealer, new).await
            })
        });
        written.await
    }

    /// Stores many drafts, all of them or none.
    ///
    /// # Errors
    /// As [`Records::create`], for the first one that cannot be stored.
    #[boxed]
    pub async fn create_all(&self, new: Vec<NewRecord>) -> Result<(), RecordError> {
        new.iter().try_for_each(|new| self.ensure_ours(new))?;
        let sealer = self.sealer.clone();
        let database = self.database.changing(new.iter().map(|new| new.id));
        database.write(move |c| Box::pin(async move { create_all(c, &sealer, new).await })).await
    }

    /// Stores new drafts and new versions, each after the version that is named, in one transaction: all of them or none.
    /// Returns the version that each revised record has then.
    ///
    /// # Errors
    /// As [`Records::create`] and [`Records::revise`], for the first one that cannot be stored.
    #[boxed]
    pub async fn save_all(
        &self,
        new: Vec<NewRecord>,
        revised: Vec<(RecordId, VersionId, Revision)>,
    ) -> Result<BTreeMap<RecordId, VersionId>, RecordError> {
        new.iter().try_for_each(|new| self.ensure_ours(new))?;
        let (sealer, erasures) = (self.sealer.clone(), self.erasures.clone());
        let result = self
            .database
            .changing(new.iter().map(|new| new.id).chain(revised.iter().map(|(id, ..)| *id)))
            .write(move |c| Box::pin(async move { save_all(c, &sealer, &erasures, new, revised).await }))
            .await;
        self.notified(result)
    }

    fn ensure_ours(&self, new: &NewRecord) -> Result<(), RecordError> {
        if new.id.originator() != self.member {
            return Err(RecordError::NotOurs { id: new.id, member: self.member });
        }
        if new.id.kind() != new.document.kind().base() {
            return Err(RecordError::Kind { id: new.id, kind: new.document.kind() });
        }
        Ok(())
    }

    /// Stores a new version of a draft or shared record. The record is a draft again, because two people decided to share only the
    /// version that they saw. The parties that it was shared with lose it until it is shared again, and their terms are
    /// kept for [`Records::ended_terms`]. The same document changes nothing, unless its version is known to be replaced.
    ///
    /// # Errors
    /// There is no such record, it has another version by now, it is tabled, withdrawn or recalled, the new version does not continue the
    /// one before, or the database failed.
    #[boxed]
    pub async fn revise(
        &self,
        id: RecordId,
        expected: VersionId,
        revision: Revision,
    ) -> Result<StoredRecord, RecordError> {
        self.revise_by(id, expected, revision, Change::default()).await
    }

    /// As [`Records::revise`], for a proposal whose ballot the caller knows to have closed without adopting it. It becomes a draft.
    ///
    /// # Errors
    /// As [`Records::revise`], also if it has been tabled again.
    #[boxed]
    pub async fn revise_after_ballot(
        &self,
        id: RecordId,
        expected: VersionId,
        revision: Revision,
        closed: Hex32,
    ) -> Result<StoredRecord, RecordError> {
        self.revise_by(id, expected, revision, Change { closed: Some(closed), ..Change::default() }).await
    }

    /// As [`Records::revise`], unless that would end a share. `closed` is as for [`Records::revise_after_ballot`].
    ///
    /// # Errors
    /// As [`Records::revise`] and [`StoredRecord::expect_no_share_ends`].
    #[boxed]
    pub async fn revise_unless_shared(
        &self,
        id: RecordId,
        expected: VersionId,
        revision: Revision,
        closed: Option<Hex32>,
    ) -> Result<StoredRecord, RecordError> {
        self.revise_by(id, expected, revision, Change { closed, kept: None, must_end_no_share: true }).await
    }

    /// Stores the version of a handover or a correction. The shares of the parties in `kept` stay, on the same terms.
    /// `closed` is as for [`Records::revise_after_ballot`].
    ///
    /// # Errors
    /// As [`Records::revise`] and [`Records::expect_up_to_date`].
    #[boxed]
    pub async fn revise_for(
        &self,
        id: RecordId,
        expected: VersionId,
        revision: Revision,
        kept: BTreeSet<MemberId>,
        closed: Option<Hex32>,
    ) -> Result<StoredRecord, RecordError> {
        self.revise_by(id, expected, revision, Change { closed, kept: Some(kept), ..Change::default() }).await
    }

    async fn revise_by(
        &self,
        id: RecordId,
        expected: VersionId,
        revision: Revision,
        change: Change,
    ) -> Result<StoredRecord, RecordError> {
        let (sealer, erasures) = (self.sealer.clone(), self.erasures.clone());
        let result = self
            .database
            .changing([id])
            .write(move |c| {
                Box::pin(async move { revise(c, &sealer, &erasures, id, expected, revision, change).await })
            })
            .await;
        self.notified(result)
    }

    /// Withdraws a record with its covering notes: every party that ever received it gets a retraction. Repeating the
    /// call changes nothing.
    ///
    /// # Errors
    /// There is no such record, it is being tabled, or the database failed.
    #[boxed]
    pub async fn withdraw(&self, id: RecordId, at: Timestamp) -> Result<StoredRecord, RecordError> {
        let (sealer, erasures) = (self.sealer.clone(), self.erasures.clone());
        let notes = covering_notes::ending_with(&mut self.database.read().await?, &[id].into()).await?;
        let result = self
            .database
            .changing(notes.iter().copied().chain([id]))
            .write(move |connection| {
                Box::pin(async move {
                    let found = rows::require(connection, &sealer, id).await?;
                    if found.state == RecordState::Withdrawn {
                        return Ok(found);
                    }
                    found.expect_no_tabling(None)?;
                    for record in notes.into_iter().chain([id]) {
                        withdraw(connection, &sealer, &erasures, record, at).await?;
                    }
                    rows::require(connection, &sealer, id).await
                })
            })
            .await;
        self.notified(result)
    }

    fn notified<T, E>(&self, result: Result<T, E>) -> Result<T, E> {
        if result.is_ok() {
            self.database.notify_queued();
        }
        result
    }
}

async fn create(connection: &mut Connection, sealer: Sealer, new: NewRecord) -> Result<StoredRecord, RecordError> {
    let id = new.id;
    insert(connection, &sealer, new).await?;
    rows::require(connection, &sealer, id).await
}

async fn create_all(connection: &mut Connection, sealer: &Sealer, new: Vec<NewRecord>) -> Result<(), RecordError> {
    for new in new {
        insert(connection, sealer, new).await?;
    }
    Ok(())
}

async fn save_all(
    connection: &mut Connection,
    sealer: &Sealer,
    erasures: &ErasureJournal,
    new: Vec<NewRecord>,
    revised: Vec<(RecordId, VersionId, Revision)>,
) -> Result<BTreeMap<RecordId, VersionId>, RecordError> {
    // A rollback does not undo the note that a shared version is taken back, so all versions are compared first.
    for (id, expected, revision) in &revised {
        let row = rows::require(connection, sealer, *id).await?;
        row.expect_revisable(*expected)?;
        row.expect_no_share_ends(&revision.document, revision.at)?;
    }
    create_all(connection, sealer, new).await?;
    let mut versions = BTreeMap::new();
    for (id, expected, revision) in revised {
        let row = revise(connection, sealer, erasures, id, expected, revision, Change::default()).await?;
        versions.insert(id, row.version);
    }
    Ok(versions)
}

pub(crate) async fn withdraw(
    connection: &mut Connection,
    sealer: &Sealer,
    erasures: &ErasureJournal,
    id: RecordId,
    at: Timestamp,
) -> Result<(), StoreError> {
    taken_back::note(connection, erasures, id, None).await?;
    rows::set_state(connection, id, RecordState::Withdrawn, at).await?;
    shares::apply_to_record(connection, sealer, id, |_| ShareEvent::Withdrawn).await
}

/// Stores a new record within the caller's transaction.
pub(crate) async fn insert(connection: &mut Connection, sealer: &Sealer, new: NewRecord) -> Result<(), RecordError> {
    if rows::position(connection, new.id).await?.is_some() {
        return Err(RecordError::IdTaken { id: new.id });
    }
    let marking = markings::intern(connection, new.document.marking()).await?;
    let position = rows::next_position(connection).await?;
    Ok(rows::insert(connection, sealer, new, marking, position).await?)
}

#[cfg(test)]
mod tests;
