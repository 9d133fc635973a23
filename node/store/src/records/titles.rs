//! The sealed titles of own records and of copies, so that a search reads only the documents that it finds.
//!
//! INVARIANT: a title only spares reading. A record whose title is missing or damaged is read whole.

use std::collections::BTreeMap;

use comity_core::sharing::view::{Change, ReadView, ViewName};
use comity_core::{RecordId, RecordKind};

use crate::boxed::boxed;
use crate::copies::{Copies, StoredCopy};
use crate::database::Database;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, query};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::sealed_title::{TITLE, search_text};
use crate::records::{Records, StoredRecord};

/// How many titles one statement reads.
const STEP_ROWS: usize = 1_000;

#[derive(Debug, Clone)]
pub struct Titles {
    database: Database,
    sealer: Sealer,
    records: Records,
    copies: Copies,
}

/// One page of a list, as [`Records::list`] has it, but only of records that may be wanted.
#[derive(Debug, Clone, Copy)]
pub struct Search {
    pub kind: Option<RecordKind>,
    pub below: Option<u64>,
    pub limit: usize,
}

struct Table {
    select: &'static str,
    /// It changes nothing if the record has got another version meanwhile.
    update: &'static str,
}

const OWN: Table = Table {
    select: "SELECT id, position, seal_key, title FROM record
             WHERE position < $1 AND ($3 = '' OR kind = $3) AND LENGTH(seal_key) > 0 ORDER BY position DESC LIMIT $2",
    update: "UPDATE record SET title = $3 WHERE id = $1 AND seal_key = $2 AND title IS NULL",
};
const RECEIVED: Table = Table {
    select: "SELECT record AS id, position, seal_key, title FROM copy
             WHERE position < $1 AND ($3 = '' OR kind = $3) AND retained = 0 ORDER BY position DESC LIMIT $2",
    update: "UPDATE copy SET title = $3 WHERE record = $1 AND seal_key = $2",
};

/// What a search reads whole.
trait Titled: Sized {
    const TABLE: Table;
    async fn load(titles: &Titles, ids: &[RecordId]) -> Result<Vec<Self>, StoreError>;
    fn id_and_position(&self) -> (RecordId, u64);
    fn searched(&self) -> Option<String>;
}

impl Titles {
    pub(crate) fn new(database: Database, sealer: Sealer, records: Records, copies: Copies) -> Self {
        Self { database, sealer, records, copies }
    }

    /// `may_want` gets an id, and a text that has the record's title in each of its forms.
    #[boxed]
    pub async fn own(
        &self,
        search: Search,
        may_want: &(dyn Fn(RecordId, &str) -> bool + Sync),
    ) -> Result<Vec<StoredRecord>, StoreError> {
        self.find(search, may_want).await
    }

    /// As [`Self::own`].
    #[boxed]
    pub async fn received(
        &self,
        search: Search,
        may_want: &(dyn Fn(RecordId, &str) -> bool + Sync),
    ) -> Result<Vec<StoredCopy>, StoreError> {
        self.find(search, may_want).await
    }

    async fn find<T: Titled>(
        &self,
        search: Search,
        may_want: &(dyn Fn(RecordId, &str) -> bool + Sync),
    ) -> Result<Vec<T>, StoreError> {
        let mut found = Vec::new();
        let mut below = search.below.map_or(i64::MAX, sql_int);
        while found.len() < search.limit {
            let select = query(T::TABLE.select).bind(below).bind(sql_limit(STEP_ROWS));
            let select = select.bind(search.kind.map_or("", RecordKind::as_str));
            let rows = select.fetch_all(&mut self.database.read().await?).await?;
            if rows.is_empty() {
                break;
            }
            let mut ids = Vec::new();
            let mut untitled = BTreeMap::new();
            for row in &rows {
                below = row.get("position")?;
                let id = columns::parse_column(row, "id")?;
                match self.title_in(row) {
                    Some(title) if !may_want(id, &title) => continue,
                    Some(_) => {}
                    None => drop(untitled.insert(id, columns::bytes(row, "seal_key")?)),
                }
                ids.push(id);
                if found.len() + ids.len() == search.limit {
                    break;
                }
            }
            let mut whole = T::load(self, &ids).await?;
            whole.sort_by_key(|it| std::cmp::Reverse(it.id_and_position().1));
            self.keep(&whole, untitled).await;
            found.extend(whole);
        }
        Ok(found)
    }

    fn title_in(&self, row: &Row) -> Option<String> {
        let sealed = columns::bytes_if_any(row, TITLE).ok()??;
        let key = self.sealer.key(&columns::text(row, "id").ok()?, &columns::bytes(row, "seal_key").ok()?).ok()?;
        String::from_utf8(key.open(TITLE, &sealed).ok()?).ok()
    }

    /// `untitled` has the wrapped keys. A failure only makes the next search slower.
    async fn keep<T: Titled>(&self, whole: &[T], mut untitled: BTreeMap<RecordId, Vec<u8>>) {
        let update = |record: &T| {
            let (id, wrapped) = untitled.remove_entry(&record.id_and_position().0)?;
            let key = self.sealer.key(&id.to_string(), &wrapped).ok()?;
            let sealed = key.seal(TITLE, record.searched()?.as_bytes()).ok()?;
            Some(query(T::TABLE.update).bind(id.to_string()).bind(wrapped).bind(sealed))
        };
        let updates = Vec::from_iter(whole.iter().filter_map(update));
        if updates.is_empty() {
            return;
        }
        // No follower of the feed needs to compare because of this.
        let database = self.database.unwatched();
        let written: Result<(), StoreError> = database
            .write(move |connection| {
                Box::pin(async move {
                    for update in updates {
                        update.execute(&mut *connection).await?;
                    }
                    Ok(())
                })
            })
            .await;
        if let Err(error) = written {
            tracing::debug!(%error, "titles cannot be stored");
        }
    }
}

impl Titled for StoredRecord {
    const TABLE: Table = OWN;

    async fn load(titles: &Titles, ids: &[RecordId]) -> Result<Vec<Self>, StoreError> {
        titles.records.get_many(ids).await
    }

    fn id_and_position(&self) -> (RecordId, u64) {
        (self.id, self.position)
    }

    fn searched(&self) -> Option<String> {
        Some(search_text(self.document.title(), &self.document.title_code()))
    }
}

impl Titled for StoredCopy {
    const TABLE: Table = RECEIVED;

    async fn load(titles: &Titles, ids: &[RecordId]) -> Result<Vec<Self>, StoreError> {
        titles.copies.get_many(ids).await
    }

    fn id_and_position(&self) -> (RecordId, u64) {
        (self.record, self.position)
    }

    fn searched(&self) -> Option<String> {
        let Change::Upsert(documents) = &self.item.change else { return None };
        let Some(read) = documents.iter().find(|it| it.view == ViewName::Read) else { return Some(String::new()) };
        let view: ReadView = columns::document(read.text.as_bytes(), TITLE).ok()?;
        Some(search_text(view.body.title(), &view.body.title_code()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::copies::tests::page_of;
    use crate::test_store::{TestStore, record, revision, version};

    fn has_alpha(_: RecordId, title: &str) -> bool {
        title.contains("Alpha")
    }

    const FIRST_TWO: Search = Search { kind: None, below: None, limit: 2 };

    #[tokio::test]
    async fn own_records_are_found_by_their_present_titles_also_after_the_migration() {
        let test = TestStore::with_drafts(5).await;
        for (n, title) in [(1, "Alpha"), (2, "Alpha"), (3, "Alpha"), (4, "Alpha")] {
            test.store.records().revise(record("FR", n), version(n), revision(10 + n, title)).await.unwrap();
        }
        test.store.records().revise(record("FR", 3), version(13), revision(23, "Beta")).await.unwrap();
        let positions = async |below| {
            let found = test.store.titles().own(Search { below, ..FIRST_TWO }, &has_alpha).await.unwrap();
            Vec::from_iter(found.iter().map(|it| it.position))
        };
        assert_eq!([positions(None).await, positions(Some(2)).await], [vec![4, 2], vec![1]]);
        assert!(!test.is_on_sqlite() || !test.files_have(b"Alpha"));

        test.tamper("UPDATE record SET title = NULL").await;
        assert_eq!([positions(None).await, positions(Some(4)).await], [vec![5, 4], vec![3, 2]]);
        assert_eq!(positions(None).await, [4, 2]);
    }

    #[tokio::test]
    async fn a_copy_is_read_whole_once_for_each_version() {
        let test = TestStore::new().await;
        let found = async || {
            let found = test.store.titles().received(FIRST_TWO, &has_alpha).await.unwrap();
            Vec::from_iter(found.iter().map(|it| it.position))
        };
        test.store.copies().apply_page(page_of(&[(1, 1, "Alpha"), (2, 2, "Beta")])).await.unwrap();
        assert_eq!([found().await, found().await], [vec![2, 1], vec![1]]);
        test.store.copies().apply_page(page_of(&[(3, 1, "Beta"), (4, 2, "Alpha")])).await.unwrap();
        assert_eq!([found().await, found().await], [vec![2, 1], vec![2]]);
    }
}
