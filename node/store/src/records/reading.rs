//! Reads own records, their versions, and what is known of them since a restore.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use comity_core::records::document::{Document, LinkTarget};
use comity_core::sharing::share_terms::ShareTerms;
use comity_core::{MemberId, RecordId, RecordKind, Timestamp, VersionId};

use crate::boxed::boxed;
use crate::database::columns::{self, sql_limit};
use crate::database::page::Page;
use crate::database::sql::{query, select_in};
use crate::error::StoreError;
use crate::records::ended_terms::{self, EndedTermsByParty};
use crate::records::types::{EarlierVersions, RecordError, StoredRecord, VersionInfo};
use crate::records::{LIST_MAX_ROWS, Records, lost_shares, lost_version, rows, stamps};

impl Records {
    #[boxed]
    pub async fn get(&self, id: RecordId) -> Result<Option<StoredRecord>, StoreError> {
        rows::load(&mut self.database.read().await?, &self.sealer, id).await
    }

    /// Loads these records, and skips the ids that do not exist.
    #[boxed]
    pub async fn get_many(&self, ids: &[RecordId]) -> Result<Vec<StoredRecord>, StoreError> {
        rows::load_all(&mut self.database.read().await?, &self.sealer, ids).await
    }

    /// Records of one base kind or of all, newest first, from below position `below` on. New records do not change the
    /// following pages. At most [`LIST_MAX_ROWS`].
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

    /// Whether this version of a record was taken back, by the file beside the database. If the database was restored
    /// from a copy, the file may know more.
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

    /// The present version of each of these records, unless it is taken back or has a lost version. Nothing is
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

    /// Loads those of these records that have a [`LostVersion`](super::LostVersion).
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
}
