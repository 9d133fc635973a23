//! This member's own records with all their versions, their titles and markings, and their erasure.
//! It mainly uses `database`, `encryption`, `sharing` and `restore`.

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
mod revising;
pub(crate) mod rows;
pub(crate) mod sealed_title;
pub(crate) mod sharing;
pub mod stamps;
pub(crate) mod tabling;
pub mod titles;
pub(crate) mod types;
pub mod untabled;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use comity_core::records::document::{Document, LinkTarget};
use comity_core::sharing::share_row::ShareEvent;
use comity_core::sharing::share_terms::ShareTerms;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, RecordKind, Timestamp, VersionId};

pub use comity_core::sharing::share_row::{Onward, StoredShare};
pub use ended_terms::EndedTermsByParty;
pub use later_decisions::LaterDecision;
pub use types::{
    EarlierVersions, InvalidRecordState, LostVersion, NewRecord, NewShare, RecordError, RecordState, Revision,
    StoredRecord, VersionInfo,
};

use self::revising::{Change, revise};
use crate::boxed::boxed;
use crate::database::columns::{self, sql_limit};
use crate::database::page::Page;
use crate::database::sql::{query, select_in};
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

    #[boxed]
    pub async fn get(&self, id: RecordId) -> Result<Option<StoredRecord>, StoreError> {
        rows::load(&mut self.database.read().await?, &self.sealer, id).await
    }

    /// Loads these records, and skips the ids that do not exist.
    #[boxed]
    pub async fn get_many(&self, ids: &[RecordId]) -> Result<Vec<StoredRecord>, StoreError> {
        rows::load_all(&mut self.database.read().await?, &self.sealer, ids).await
    }

    /// Records of one base kind or of all, newest first, from below position `below` on. New records do not change the following pages. At
    /// most [`LIST_MAX_ROWS`].
    #[boxed]
    pub async fn list(
        &self,
        kind: Option<RecordKind>,
        below: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredRecord>, StoreError> {
        let select = match kind {
            None => "SELECT id, position FROM record WHERE position < $1 AND $3 = '' ORDER BY position DESC LIMIT $2",
            Some(_) => {
                "SELECT id, position FROM record WHERE position < $1 AND kind = $3
                        ORDER BY position DESC LIMIT $2"
            }
        };
        self.page(select, kind, below, limit).await
    }

    /// Like [`Self::list`], for the records that are recalled.
    #[boxed]
    pub async fn list_recalled(
        &self,
        kind: Option<RecordKind>,
        below: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredRecord>, StoreError> {
        let select = "SELECT id, position FROM record WHERE position < $1 AND recalled_at IS NOT NULL
                      AND ($3 = '' OR kind = $3) ORDER BY position DESC LIMIT $2";
        self.page(select, kind, below, limit).await
    }

    async fn page(
        &self,
        select: &'static str,
        kind: Option<RecordKind>,
        below: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredRecord>, StoreError> {
        let mut connection = self.database.read().await?;
        let mut page = Page::new(below, limit.min(LIST_MAX_ROWS));
        while let Some(rows) = page.next_rows(&mut connection, select, kind.map_or("", RecordKind::as_str)).await? {
            let ids: Vec<RecordId> =
                rows.iter().map(|row| columns::parse_column(row, "id")).collect::<Result<_, _>>()?;
            page.found.extend(rows::load_all(&mut connection, &self.sealer, &ids).await?);
        }
        Ok(page.found)
    }

    /// The ids of the own records whose present versions link to one of these, and those of their covering notes.
    #[boxed]
    pub async fn linking_to(&self, targets: &[LinkTarget]) -> Result<BTreeSet<RecordId>, StoreError> {
        let keys: Vec<String> = targets.iter().map(ToString::to_string).collect();
        let select = "SELECT record FROM record_link WHERE target IN ";
        let rows = select_in(&mut self.database.read().await?, select, None, &keys, "").await?;
        rows.iter().map(|row| columns::parse_column(row, "record")).collect()
    }

    /// Own records that answer a record, newest first. At most [`LIST_MAX_ROWS`].
    #[boxed]
    pub async fn about(&self, record: RecordId) -> Result<Vec<StoredRecord>, StoreError> {
        let mut connection = self.database.read().await?;
        let rows = query("SELECT id FROM record WHERE about = $1 ORDER BY position DESC LIMIT $2")
            .bind(record.to_string())
            .bind(sql_limit(LIST_MAX_ROWS))
            .fetch_all(&mut connection)
            .await?;
        let ids: Vec<RecordId> = rows.iter().map(|row| columns::parse_column(row, "id")).collect::<Result<_, _>>()?;
        rows::load_all(&mut connection, &self.sealer, &ids).await
    }

    /// The stamps of the own records that are neither erased nor recalls, and of the partners' open copies.
    #[boxed]
    pub async fn stamps(&self) -> Result<HashMap<RecordId, stamps::Stamp>, StoreError> {
        stamps::all(&mut self.database.read().await?).await
    }

    /// The number of records that are not erased.
    #[boxed]
    pub async fn count(&self) -> Result<u64, StoreError> {
        let row = query("SELECT COUNT(*) AS n FROM record WHERE LENGTH(seal_key) > 0")
            .fetch_one(&mut self.database.read().await?)
            .await?;
        columns::count(&row, "n")
    }

    /// Withdraws a record: every party that ever received it gets a retraction. Repeating the call changes nothing.
    ///
    /// # Errors
    /// There is no such record, it is being tabled, or the database failed.
    #[boxed]
    pub async fn withdraw(&self, id: RecordId, at: Timestamp) -> Result<StoredRecord, RecordError> {
        let (sealer, erasures) = (self.sealer.clone(), self.erasures.clone());
        let result = self
            .database
            .changing([id])
            .write(move |connection| {
                Box::pin(async move {
                    let found = rows::require(connection, &sealer, id).await?;
                    if found.state == RecordState::Withdrawn {
                        return Ok(found);
                    }
                    found.expect_no_tabling(None)?;
                    taken_back::note(connection, &erasures, id, None).await?;
                    rows::set_state(connection, id, RecordState::Withdrawn, at).await?;
                    shares::apply_to_record(connection, &sealer, id, |_| ShareEvent::Withdrawn).await?;
                    rows::require(connection, &sealer, id).await
                })
            })
            .await;
        self.notified(result)
    }

    /// Whether this version of a record was taken back, by the file beside the database. If the database was restored from a copy, the
    /// file may know more.
    pub fn was_taken_back(&self, id: RecordId, version: VersionId) -> bool {
        [Some(version), None].into_iter().any(|version| self.erasures.has_taken_back(&(id, version)))
    }

    /// Every record and party with a lost share, or with a copy that the policy has ended since a restore.
    #[boxed]
    pub async fn lost_shares(&self) -> Result<Vec<(RecordId, MemberId)>, StoreError> {
        lost_shares::all(&mut self.database.read().await?).await
    }

    /// Selects the records for which [`Self::terms_of_lost_shares`] can have a result.
    #[boxed]
    pub async fn with_reported_copies(&self, ids: &[RecordId]) -> Result<BTreeSet<RecordId>, StoreError> {
        let keys: Vec<String> = ids.iter().map(ToString::to_string).collect();
        let select = "SELECT record FROM share WHERE reported_version IS NOT NULL AND record IN ";
        let rows = select_in(&mut self.database.read().await?, select, None, &keys, "").await?;
        rows.iter().map(|row| columns::parse_column(row, "record")).collect()
    }

    /// The terms of the lost shares of one record. The result is empty if they are damaged.
    #[boxed]
    pub async fn terms_of_lost_shares(&self, id: RecordId) -> Result<BTreeMap<MemberId, ShareTerms>, StoreError> {
        let terms = lost_shares::terms(&mut self.database.read().await?, &self.sealer, id).await;
        Ok(self.sealer.unless_damaged(id, terms)?.unwrap_or_default())
    }

    /// Whether a record was withdrawn or recalled, by that file.
    pub fn was_withdrawn(&self, id: RecordId) -> bool {
        self.erasures.has_taken_back(&(id, None))
    }

    /// Every proposal for which [`Self::was_withdrawn`] holds.
    pub fn withdrawn_proposals(&self) -> Vec<RecordId> {
        let known = self.erasures.known();
        let withdrawn = known.iter().filter(|(id, version)| version.is_none() && id.kind() == RecordKind::Proposal);
        withdrawn.map(|(id, _)| *id).collect()
    }

    /// Checks that the present version of a record may be shared, handed over, tabled or put into a dossier.
    ///
    /// # Errors
    /// It was replaced, withdrawn or recalled after the backup from which this store comes.
    pub fn expect_up_to_date(&self, row: &StoredRecord) -> Result<(), RecordError> {
        lost_version::expect_up_to_date(&self.erasures, row)
    }

    /// The present version of each of these records, unless it is taken back or has a [`LostVersion`]. Nothing is
    /// decrypted for that.
    #[boxed]
    pub async fn versions_in_force(&self, ids: &[RecordId]) -> Result<BTreeMap<RecordId, VersionId>, StoreError> {
        let keys: Vec<String> = ids.iter().map(ToString::to_string).collect();
        let select = "SELECT id, version FROM record
                      WHERE state <> 'withdrawn' AND recalled_at IS NULL AND in_doubt = 0 AND id IN ";
        let rows = select_in(&mut self.database.read().await?, select, None, &keys, "").await?;
        rows.iter().map(|row| Ok((columns::parse_column(row, "id")?, columns::parse_column(row, "version")?))).collect()
    }

    /// When each of these records was created. Nothing is decrypted for that.
    #[boxed]
    pub async fn creation_times(&self, ids: &[RecordId]) -> Result<BTreeMap<RecordId, Timestamp>, StoreError> {
        let keys: Vec<String> = ids.iter().map(ToString::to_string).collect();
        let select = "SELECT id, created_at FROM record WHERE id IN ";
        let rows = select_in(&mut self.database.read().await?, select, None, &keys, "").await?;
        rows.iter().map(|row| Ok((columns::parse_column(row, "id")?, columns::instant(row, "created_at")?))).collect()
    }

    /// Loads those of these records that have a [`LostVersion`].
    #[boxed]
    pub async fn with_lost_versions(&self, ids: &[RecordId]) -> Result<Vec<StoredRecord>, StoreError> {
        let mut connection = self.database.read().await?;
        let found = lost_version::among(&mut connection, ids).await?;
        rows::load_all(&mut connection, &self.sealer, &found).await
    }

    /// The terms on which parties had these records until their shares ended, and those that they have reported.
    #[boxed]
    pub async fn ended_terms(&self, ids: &[RecordId]) -> Result<BTreeMap<RecordId, EndedTermsByParty>, StoreError> {
        ended_terms::read(&mut self.database.read().await?, &self.sealer, ids).await
    }

    /// The document of one version, unless it is damaged.
    #[boxed]
    pub async fn version(&self, id: RecordId, version: VersionId) -> Result<Option<Document>, StoreError> {
        let document = rows::document(&mut self.database.read().await?, &self.sealer, id, version).await;
        Ok(self.sealer.unless_damaged(id, document)?.flatten())
    }

    /// The versions of these records before their present ones, the first one first. Damaged ones are left out.
    #[boxed]
    pub async fn earlier_versions(&self, records: &[&StoredRecord]) -> Result<EarlierVersions, StoreError> {
        let revised = records.iter().filter(|record| record.ordinal > 1);
        let present: BTreeMap<RecordId, u64> = revised.map(|record| (record.id, record.ordinal)).collect();
        if present.is_empty() {
            return Ok(EarlierVersions::new());
        }
        rows::earlier_versions(&mut self.database.read().await?, &self.sealer, &present).await
    }

    /// The versions of a record, the first one first.
    #[boxed]
    pub async fn versions(&self, id: RecordId) -> Result<Vec<VersionInfo>, StoreError> {
        rows::versions(&mut self.database.read().await?, id).await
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
