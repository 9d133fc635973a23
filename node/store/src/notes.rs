//! Encrypted notes of any service, by kind and matter, each with its author and time. Some are people's decisions, such
//! as a match or a dismissed gap, and others are what a service must remember, such as the draft for a gap. No note is
//! ever changed. The last one about a matter counts.
//! It uses `database`, `encryption` and `records`.

pub mod gap_notes;
mod kind;

use std::collections::BTreeMap;

use comity_core::{SpiffeId, Timestamp};

pub use kind::{ErasedBy, NoteKind};

use crate::boxed::boxed;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, query, select_in};
use crate::database::{Connection, Database};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::rows;

/// The most matters of one kind. A matter is what a note is about, such as a gap or a record.
pub const MATTERS_MAX: usize = 100_000;

const DOCUMENT: &str = "document";

/// Notes, by kind and matter. The store does not read their content.
#[derive(Debug, Clone)]
pub struct NoteStore {
    database: Database,
    sealer: Sealer,
}

/// One decision.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredNote {
    /// Later decisions have greater numbers. 0 for one that is not stored yet.
    pub position: u64,
    pub kind: NoteKind,
    /// The ids of what it is about. Not encrypted.
    pub matter: String,
    /// The decision and its reason.
    pub document: Vec<u8>,
    pub author: SpiffeId,
    pub at: Timestamp,
}

impl StoredNote {
    /// The key of its row, and the owner of its encryption key.
    pub(crate) fn id(&self) -> String {
        format!("judgement/{}", self.position)
    }
}

/// Why nothing was added.
#[derive(Debug, thiserror::Error)]
pub enum NoteError {
    #[error("somebody has decided on it since you looked")]
    Conflict,
    #[error("{MATTERS_MAX} matters are decided on: no more can be")]
    TooMany,
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl NoteStore {
    pub(crate) fn new(database: Database, sealer: Sealer) -> Self {
        Self { database, sealer }
    }

    /// The position of the last decision of one of these kinds, or 0.
    #[boxed]
    pub async fn last_position(&self, kinds: &[NoteKind]) -> Result<u64, StoreError> {
        let (mut connection, mut last) = (self.database.read().await?, 0);
        for kind in kinds {
            let select =
                query("SELECT COALESCE(MAX(position), 0) AS last FROM judgement WHERE kind = $1").bind(kind.as_str());
            last = last.max(columns::count(&select.fetch_one(&mut connection).await?, "last")?);
        }
        Ok(last)
    }

    /// Adds decisions, all of them or none. `expected` is the position that the last decision about each matter must have, 0 if there
    /// must be none.
    ///
    /// # Errors
    /// There is another decision, there are too many, or the database failed.
    #[boxed]
    pub async fn add(&self, new: Vec<StoredNote>, expected: Option<u64>) -> Result<(), NoteError> {
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| Box::pin(async move { add(connection, &sealer, new, expected).await }))
            .await
    }

    /// The last decision about each matter of a kind, oldest first.
    #[boxed]
    pub async fn in_force(&self, kind: NoteKind) -> Result<Vec<StoredNote>, StoreError> {
        let rows = query(
            "SELECT * FROM judgement j WHERE kind = $1 AND position =
             (SELECT MAX(position) FROM judgement l WHERE l.kind = j.kind AND l.matter = j.matter)
             ORDER BY position",
        )
        .bind(kind.as_str())
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(|row| read(&self.sealer, kind, row)).collect()
    }

    /// The last decision about each of these matters.
    #[boxed]
    pub async fn last_of(&self, kind: NoteKind, matters: &[String]) -> Result<Vec<StoredNote>, StoreError> {
        if matters.is_empty() {
            return Ok(Vec::new());
        }
        last_of(&mut self.database.read().await?, &self.sealer, kind, matters).await
    }

    /// Every decision about a matter, newest first, from below position `before` on.
    #[boxed]
    pub async fn history(
        &self,
        kind: NoteKind,
        matter: &str,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredNote>, StoreError> {
        let rows = query(
            "SELECT * FROM judgement WHERE kind = $1 AND matter = $2 AND position < $3 ORDER BY position DESC LIMIT $4",
        )
        .bind(kind.as_str())
        .bind(matter)
        .bind(before.map_or(i64::MAX, sql_int))
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(|row| read(&self.sealer, kind, row)).collect()
    }
}

/// [`NoteStore::add`], as a part of a transaction.
pub(crate) async fn add(
    connection: &mut Connection,
    sealer: &Sealer,
    new: Vec<StoredNote>,
    expected: Option<u64>,
) -> Result<(), NoteError> {
    let mut position = newest_position(connection).await?;
    // Counting reads all matters of a kind, so it is done once.
    let mut matters: BTreeMap<NoteKind, u64> = BTreeMap::new();
    for note in new {
        let last = last_position(connection, note.kind, &note.matter).await?;
        if let Some(expected) = expected
            && (expected != last || rows::is_erased(connection, &note.matter).await?)
        {
            return Err(NoteError::Conflict);
        }
        if last == 0 {
            let before = match matters.get(&note.kind) {
                Some(before) => *before,
                None => count_matters(connection, note.kind).await?,
            };
            if before >= MATTERS_MAX as u64 {
                return Err(NoteError::TooMany);
            }
            matters.insert(note.kind, before + 1);
        }
        position += 1;
        insert(connection, sealer, StoredNote { position, ..note }).await?;
    }
    Ok(())
}

async fn last_of(
    connection: &mut Connection,
    sealer: &Sealer,
    kind: NoteKind,
    matters: &[String],
) -> Result<Vec<StoredNote>, StoreError> {
    let select = "SELECT * FROM judgement j WHERE matter IN ";
    let is_last = " AND kind = $1 AND position =
                   (SELECT MAX(position) FROM judgement l WHERE l.kind = j.kind AND l.matter = j.matter)";
    let rows = select_in(connection, select, Some(kind.as_str().into()), matters, is_last).await?;
    rows.iter().map(|row| read(sealer, kind, row)).collect()
}

pub(crate) fn read(sealer: &Sealer, kind: NoteKind, row: &Row) -> Result<StoredNote, StoreError> {
    Ok(StoredNote {
        position: columns::count(row, "position")?,
        kind,
        matter: columns::text(row, "matter")?,
        document: document(sealer, row)?,
        author: columns::parse_column(row, "author")?,
        at: columns::instant(row, "at")?,
    })
}

/// Opens the document of a selected row.
pub(crate) fn document(sealer: &Sealer, row: &Row) -> Result<Vec<u8>, StoreError> {
    let key = sealer.key(&columns::text(row, "id")?, &columns::bytes(row, "seal_key")?)?;
    key.open(DOCUMENT, &columns::bytes(row, DOCUMENT)?)
}

/// Stores a decision at its position.
pub(crate) async fn insert(connection: &mut Connection, sealer: &Sealer, note: StoredNote) -> Result<(), StoreError> {
    let id = note.id();
    let (key, wrapped) = sealer.new_key(&id)?;
    query(
        "INSERT INTO judgement (id, position, kind, matter, seal_key, document, author, at)
         VALUES ($1, $2, $3, $4, $5, $6, $7, $8)",
    )
    .bind(id)
    .bind(sql_int(note.position))
    .bind(note.kind.as_str())
    .bind(note.matter)
    .bind(wrapped)
    .bind(key.seal(DOCUMENT, &note.document)?)
    .bind(note.author.to_string())
    .bind(note.at.as_micros())
    .execute(connection)
    .await
    .map(drop)
}

/// The position of the last decision of any kind; 0 if there is none.
pub(crate) async fn newest_position(connection: &mut Connection) -> Result<u64, StoreError> {
    let last = query("SELECT COALESCE(MAX(position), 0) AS last FROM judgement");
    columns::count(&last.fetch_one(connection).await?, "last")
}

/// Adds notes as a part of another change, which bounds their number.
pub(crate) async fn append(
    connection: &mut Connection,
    sealer: &Sealer,
    notes: Vec<StoredNote>,
) -> Result<(), StoreError> {
    for note in notes {
        let position = newest_position(connection).await? + 1;
        insert(connection, sealer, StoredNote { position, ..note }).await?;
    }
    Ok(())
}

/// The position of the last decision about a matter; 0 if there is none.
async fn last_position(connection: &mut Connection, kind: NoteKind, matter: &str) -> Result<u64, StoreError> {
    let last = query("SELECT COALESCE(MAX(position), 0) AS last FROM judgement WHERE kind = $1 AND matter = $2");
    columns::count(&last.bind(kind.as_str()).bind(matter).fetch_one(connection).await?, "last")
}

async fn count_matters(connection: &mut Connection, kind: NoteKind) -> Result<u64, StoreError> {
    let count = query("SELECT COUNT(DISTINCT matter) AS matters FROM judgement WHERE kind = $1");
    columns::count(&count.bind(kind.as_str()).fetch_one(connection).await?, "matters")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_store::{TestStore, at, person};

    fn judged(kind: NoteKind, matter: &str, says: &str, second: i64) -> StoredNote {
        StoredNote {
            position: 0,
            kind,
            matter: matter.to_owned(),
            document: says.as_bytes().to_vec(),
            author: person("operator", "desk-7"),
            at: at(second),
        }
    }

    fn says(found: &[StoredNote]) -> Vec<(&str, &str)> {
        found.iter().map(|j| (j.matter.as_str(), std::str::from_utf8(&j.document).unwrap())).collect()
    }

    #[tokio::test]
    async fn the_latest_judgement_counts_and_earlier_ones_are_kept() {
        let test = TestStore::new().await;
        let notes = test.store.notes();
        let first = vec![judged(NoteKind::Match, "a=b", "same", 1), judged(NoteKind::Match, "a=c", "same", 1)];
        notes.add(first, None).await.unwrap();
        notes.add(vec![judged(NoteKind::Gap, "a=b", "none", 2)], None).await.unwrap();
        notes.add(vec![judged(NoteKind::Match, "a=b", "different", 3)], Some(1)).await.unwrap();
        let test = test.reopen().await;
        let notes = test.store.notes();
        assert_eq!(says(&notes.in_force(NoteKind::Match).await.unwrap()), [("a=c", "same"), ("a=b", "different")]);
        assert_eq!(says(&notes.in_force(NoteKind::Gap).await.unwrap()), [("a=b", "none")]);
        let history = notes.history(NoteKind::Match, "a=b", None, 10).await.unwrap();
        assert_eq!(says(&history), [("a=b", "different"), ("a=b", "same")]);
        assert_eq!((history[0].position, history[0].at, &history[0].author), (4, at(3), &person("operator", "desk-7")));
        let before = notes.history(NoteKind::Match, "a=b", Some(4), 10).await.unwrap();
        assert_eq!(says(&before), [("a=b", "same")]);
    }

    #[tokio::test]
    async fn a_judgement_based_on_an_old_position_is_refused() {
        let test = TestStore::new().await;
        let notes = test.store.notes();
        notes.add(vec![judged(NoteKind::Scope, "", "one", 1)], Some(0)).await.unwrap();
        let two = vec![judged(NoteKind::Scope, "", "two", 2), judged(NoteKind::Scope, "other", "two", 2)];
        assert!(matches!(notes.add(two, Some(0)).await, Err(NoteError::Conflict)));
        assert_eq!(says(&notes.in_force(NoteKind::Scope).await.unwrap()), [("", "one")]);
    }

    #[tokio::test]
    async fn reasons_are_encrypted_and_readable_after_a_key_rotation() {
        let test = TestStore::new().await;
        test.store.notes().add(vec![judged(NoteKind::Gap, "G-1", "a quiet reason", 1)], None).await.unwrap();
        assert_eq!(test.store.rotate_key().await.unwrap(), 1);
        let test = test.reopen().await;
        assert_eq!(says(&test.store.notes().in_force(NoteKind::Gap).await.unwrap()), [("G-1", "a quiet reason")]);
        if test.is_on_sqlite() {
            let path = test.path();
            test.store.close().await;
            let bytes = std::fs::read(path).unwrap();
            assert!(!bytes.windows(7).any(|window| window == b"a quiet"));
        }
    }
}
