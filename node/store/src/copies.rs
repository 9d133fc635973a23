//! Copies of partners' records: for each record, the last version that its originator released to this member, with the
//! proof of that.
//! It uses `database`, `encryption` and `records`.

pub(crate) mod apply;
mod item;
mod refused;
pub(crate) mod replaced;
pub(crate) mod unconfirmed;

use std::collections::BTreeMap;

use comity_core::sharing::view::{ItemDocument, PageItem, SealedItem};
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, RecordKind, Timestamp};

pub use self::apply::{AppliedPage, CopyError, Progress, ReceivedItem, ReceivedPage};
use self::apply::{apply, progress};
use self::item::open_item;
pub use self::replaced::FormerConsent;
use crate::boxed::boxed;
use crate::database::Database;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::page::Page;
use crate::database::sql::{Row, query, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::markings::HiddenMarkings;

/// The most copies that [`Copies::list`] returns. Each can have a megabyte.
pub const LIST_MAX_ROWS: usize = 200;

#[derive(Debug, Clone)]
pub struct Copies {
    database: Database,
    sealer: Sealer,
}

/// A copy of a partner's record. The item, its path and the page's envelope together prove where it comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredCopy {
    pub record: RecordId,
    /// The member that it belongs to.
    pub origin: MemberId,
    /// The order in which records first arrived. [`Copies::list`] continues from it.
    pub position: u64,
    /// The content: always an upsert.
    pub item: PageItem,
    /// The item as it was sent.
    pub sealed: SealedItem,
    /// The number of its leaf in the page's tree.
    pub leaf_index: u64,
    /// The inclusion proof of that leaf.
    pub path: Vec<Hex32>,
    /// The page's DSSE envelope.
    pub page_envelope: Vec<u8>,
    /// When this version arrived with these views and terms. A change of its links alone does not count.
    pub received: Timestamp,
}

impl Copies {
    pub(crate) fn new(database: Database, sealer: Sealer) -> Self {
        Self { database, sealer }
    }

    /// Stores a page and its cursor in one transaction. An upsert replaces the whole copy, a retraction deletes it. Items that are stored
    /// already are skipped. If the page ends before the last stored item, the cursor does not change. Records that were destroyed because
    /// their originator asked for it are not stored again.
    ///
    /// # Errors
    /// Items are missing, an item is about another member's record, or the database failed.
    #[boxed]
    pub async fn apply_page(&self, page: ReceivedPage) -> Result<AppliedPage, CopyError> {
        let sealer = self.sealer.clone();
        let database = self.database.changing(page.items.iter().map(|received| received.item.record));
        database.write(move |connection| Box::pin(async move { apply(connection, &sealer, page).await })).await
    }

    /// How many of a partner's changes have arrived, and where to continue.
    #[boxed]
    pub async fn progress(&self, from: MemberId) -> Result<Progress, StoreError> {
        progress(&mut self.database.read().await?, from).await
    }

    /// Notes that an originator has nothing more to send. Returns whether its copies were hidden until now, after a restore.
    #[boxed]
    pub async fn confirm(&self, origin: MemberId) -> Result<bool, StoreError> {
        unconfirmed::confirm(&self.database, origin).await
    }

    /// The originators whose copies are hidden until [`Self::confirm`] is called.
    #[boxed]
    pub async fn unconfirmed_origins(&self, hidden: &HiddenMarkings) -> Result<Vec<MemberId>, StoreError> {
        unconfirmed::origins(&mut self.database.read().await?, hidden).await
    }

    /// INVARIANT: this, [`Self::list`] and [`Self::counts`] leave out copies that are retained or unconfirmed.
    #[boxed]
    pub async fn get(&self, record: RecordId) -> Result<Option<StoredCopy>, StoreError> {
        Ok(self.get_many(&[record]).await?.pop())
    }

    /// Like [`Self::get`] for several records. Those for which it would return nothing are skipped.
    #[boxed]
    pub async fn get_many(&self, records: &[RecordId]) -> Result<Vec<StoredCopy>, StoreError> {
        let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
        let rows = select_in(
            &mut self.database.read().await?,
            "SELECT c.record, c.origin, c.position, c.leaf_index, c.path, c.seal_key, c.item, p.envelope,
                 COALESCE(c.arrived_at, p.received_at) AS received_at
             FROM copy c JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
             WHERE c.retained = 0 AND c.origin NOT IN (SELECT origin FROM copy_unconfirmed) AND c.record IN ",
            None,
            &keys,
            "",
        )
        .await?;
        self.undamaged(&rows)
    }

    /// Copies of one kind or of all, from below position `below` on, the record that arrived last first. At most [`LIST_MAX_ROWS`].
    #[boxed]
    pub async fn list(
        &self,
        kind: Option<RecordKind>,
        below: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredCopy>, StoreError> {
        let kind = kind.map_or("", RecordKind::as_str);
        let select = "SELECT c.record, c.origin, c.position, c.leaf_index, c.path, c.seal_key, c.item, p.envelope,
                 COALESCE(c.arrived_at, p.received_at) AS received_at
             FROM copy c JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
             WHERE c.position < $1 AND c.retained = 0 AND ($3 = '' OR c.kind = $3)
               AND c.origin NOT IN (SELECT origin FROM copy_unconfirmed)
             ORDER BY c.position DESC LIMIT $2";
        let (mut connection, mut page) = (self.database.read().await?, Page::new(below, limit.min(LIST_MAX_ROWS)));
        while let Some(rows) = page.next_rows(&mut connection, select, kind).await? {
            page.found.extend(self.undamaged(&rows)?);
        }
        Ok(page.found)
    }

    fn undamaged(&self, rows: &[Row]) -> Result<Vec<StoredCopy>, StoreError> {
        let read = |row| self.sealer.unless_damaged(columns::text(row, "record")?, read(row, &self.sealer));
        rows.iter().filter_map(|row| read(row).transpose()).collect()
    }

    /// Copies of one originator's records with a number up to `up_to`, in order, retained ones included, each with the first number of
    /// its page. `after` is the first number of the page and the number of the last copy that the caller has.
    #[boxed]
    pub async fn by_number(
        &self,
        origin: MemberId,
        after: (u64, u64),
        up_to: u64,
        limit: usize,
    ) -> Result<Vec<(u64, StoredCopy)>, StoreError> {
        let rows = query(
            "SELECT c.record, c.origin, c.position, c.leaf_index, c.path, c.seal_key, c.item, c.page, p.envelope, p.received_at
             FROM copy c JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
             WHERE c.origin = $1 AND c.page >= $2 AND c.page <= $4 AND c.number > $3 AND c.number <= $4
             ORDER BY c.page, c.number LIMIT $5",
        )
        .bind(origin.as_str())
        .bind(sql_int(after.0))
        .bind(sql_int(after.1))
        .bind(sql_int(up_to))
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(|row| Ok((columns::count(row, "page")?, read(row, &self.sealer)?))).collect()
    }

    /// The documents of a record's retained copies that were replaced or taken back.
    #[boxed]
    pub async fn closed_documents(&self, record: RecordId) -> Result<Vec<ItemDocument>, StoreError> {
        replaced::closed_documents(&mut self.database.read().await?, &self.sealer, record).await
    }

    /// The consents to use in proceedings that replaced or deleted copies had, the oldest first.
    #[boxed]
    pub async fn former_consents(&self) -> Result<Vec<FormerConsent>, StoreError> {
        replaced::consents(&mut self.database.read().await?, &self.sealer).await
    }

    /// The number of copies of each originator's records.
    #[boxed]
    pub async fn counts(&self, hidden: &HiddenMarkings) -> Result<BTreeMap<MemberId, u64>, StoreError> {
        let rows = query(
            "SELECT origin, COUNT(*) AS n FROM copy
             WHERE retained = 0 AND origin NOT IN (SELECT origin FROM copy_unconfirmed)
               AND $1 NOT LIKE '%,' || marking || ',%' GROUP BY origin",
        )
        .bind(hidden.to_sql())
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(|row| Ok((columns::parse_column(row, "origin")?, columns::count(row, "n")?))).collect()
    }
}

pub(crate) fn read(row: &Row, sealer: &Sealer) -> Result<StoredCopy, StoreError> {
    let record: RecordId = columns::parse_column(row, "record")?;
    let (item, sealed) = open_item(row, sealer)?;
    let path = columns::bytes(row, "path")?;
    Ok(StoredCopy {
        record,
        origin: columns::parse_column(row, "origin")?,
        position: columns::count(row, "position")?,
        item,
        sealed,
        leaf_index: columns::count(row, "leaf_index")?,
        path: path.chunks(32).map(|hash| columns::digest_of(hash, "path")).collect::<Result<_, _>>()?,
        page_envelope: columns::bytes(row, "envelope")?,
        received: columns::instant(row, "received_at")?,
    })
}

#[cfg(test)]
#[path = "copies_tests.rs"]
pub(crate) mod tests;
