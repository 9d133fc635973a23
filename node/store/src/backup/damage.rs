//! Looks for corruption in a store, for the backup, its rehearsal and the doctor.

use std::future::poll_fn;

use sqlx::{ColumnIndex, Decode, PgConnection, Row, SqliteConnection, Type};

use crate::encryption::seal::Sealer;
use crate::error::StoreError;

/// For each table with sealed values: a statement that selects owner, key and values, and the place for which each
/// value is sealed.
const SEALED: [(&str, &str, &[&str]); 10] = [
    (
        "record_version",
        "SELECT v.record, r.seal_key, v.document, v.views FROM record_version v LEFT JOIN record r ON r.id = v.record",
        &["document", "views"],
    ),
    (
        "share",
        "SELECT r.id, r.seal_key, s.purpose, s.reported_purpose, s.after_annulment, s.kept
         FROM share s JOIN record r ON r.id = s.record
         WHERE COALESCE(s.purpose, s.reported_purpose, s.after_annulment, s.kept) IS NOT NULL",
        &["purpose", "purpose", "after_annulment", "kept"],
    ),
    ("copy", "SELECT record, seal_key, item FROM copy", &["item"]),
    ("copy_retained", "SELECT id, seal_key, item FROM copy_retained", &["item"]),
    ("copy_consent", "SELECT id, seal_key, purpose FROM copy_consent", &["purpose"]),
    ("recall_reason", "SELECT id, seal_key, reason FROM recall_reason", &["reason"]),
    ("approval", "SELECT id, seal_key, payload, summary, outcome FROM approval", &["payload", "summary", "outcome"]),
    (
        "approval_item",
        "SELECT i.approval, a.seal_key, i.outcome FROM approval_item i LEFT JOIN approval a ON a.id = i.approval",
        &["item outcome"],
    ),
    ("judgement", "SELECT id, seal_key, document FROM judgement", &["document"]),
    // Version 0.2.0 did not seal the digest.
    (
        "answered_call",
        "SELECT id, seal_key, answer, CASE WHEN LENGTH(digest) <> 32 THEN digest END FROM answered_call",
        &["answer", "digest"],
    ),
];

/// The same for the tables that `share` has replaced. A backup is checked without a migration.
const SEALED_BEFORE_SHARE: [(&str, &str, &[&str]); 2] = [
    (
        "record_share",
        "SELECT r.id, r.seal_key, s.purpose FROM record_share s JOIN record r ON r.id = s.record
         WHERE s.purpose IS NOT NULL",
        &["purpose"],
    ),
    (
        "lost_copy.purpose",
        "SELECT r.id, r.seal_key, c.purpose FROM lost_copy c JOIN record r ON r.id = c.record
         WHERE c.purpose IS NOT NULL",
        &["purpose"],
    ),
];

/// The tables, and the columns of the one that got its sealed value later.
const PARTS: &str =
    "SELECT name FROM sqlite_schema UNION SELECT 'lost_copy.' || name FROM pragma_table_info('lost_copy')";

/// Finds a record that would vanish, and was not erased. No index has these columns.
const DANGLING: &str = "SELECT 1 FROM record r WHERE marking NOT IN (SELECT id FROM marking)
    OR NOT (state = 'withdrawn' AND LENGTH(seal_key) = 0)
       AND NOT EXISTS (SELECT 1 FROM record_version v WHERE v.record = r.id AND v.version = r.version)";

/// Returns the first damage. It compares every index with its table and, with the keys of a national store, opens every
/// sealed value. The text names no record, because administrators may know of none.
pub(crate) async fn first(
    connection: &mut SqliteConnection,
    sealer: Option<&Sealer>,
) -> Result<Option<String>, StoreError> {
    let result: String = sqlx::query_scalar("PRAGMA integrity_check(1)").fetch_one(&mut *connection).await?;
    if result != "ok" {
        return Ok(result.lines().last().map(str::to_owned));
    }
    let Some(sealer) = sealer else { return Ok(None) };
    // The store may not be migrated yet.
    let tables: Vec<String> = sqlx::query_scalar(PARTS).fetch_all(&mut *connection).await?;
    let of_all_versions = SEALED.into_iter().chain(SEALED_BEFORE_SHARE);
    for (table, select, places) in of_all_versions.filter(|(table, ..)| tables.iter().any(|it| it == table)) {
        let mut rows = sqlx::query(select).fetch(&mut *connection);
        while let Some(row) = poll_fn(|context| rows.as_mut().poll_next(context)).await.transpose()? {
            if !opens(&row, places, sealer)? {
                return Ok(Some(unopened(table)));
            }
        }
    }
    let policies = sqlx::query_as::<_, (String, Vec<u8>)>("SELECT text, sha256 FROM policy_version");
    if policies
        .fetch_all(&mut *connection)
        .await?
        .iter()
        .any(|(text, sum)| *sum != comity_core::sha256(text.as_bytes()))
    {
        return Ok(Some("a policy or a table of people differs from its checksum".to_owned()));
    }
    let dangling = sqlx::query(DANGLING).fetch_optional(connection).await?;
    Ok(dangling.map(|_| "a record lacks its version or its marking".to_owned()))
}

/// The first sealed value that does not open, in a PostgreSQL store that is migrated.
pub(crate) async fn first_on_server(
    connection: &mut PgConnection,
    sealer: &Sealer,
) -> Result<Option<String>, StoreError> {
    for (table, select, places) in SEALED {
        let mut rows = sqlx::query(select).fetch(&mut *connection);
        while let Some(row) = poll_fn(|context| rows.as_mut().poll_next(context)).await.transpose()? {
            if !opens(&row, places, sealer)? {
                return Ok(Some(unopened(table)));
            }
        }
    }
    Ok(None)
}

/// Whether all values open in a row that a statement of [`SEALED`] has selected.
fn opens<'r, R: Row>(row: &'r R, places: &[&'static str], sealer: &Sealer) -> sqlx::Result<bool>
where
    usize: ColumnIndex<R>,
    &'r str: Decode<'r, R::Database> + Type<R::Database>,
    &'r [u8]: Decode<'r, R::Database> + Type<R::Database>,
{
    let wrapped = row.try_get::<Option<&[u8]>, usize>(1)?.unwrap_or_default();
    let Ok(key) = sealer.key(row.try_get::<&str, usize>(0)?, wrapped) else { return Ok(false) };
    for (column, place) in (2_usize..).zip(places) {
        if row.try_get::<Option<&[u8]>, usize>(column)?.is_some_and(|sealed| key.open(place, sealed).is_err()) {
            return Ok(false);
        }
    }
    Ok(true)
}

fn unopened(table: &str) -> String {
    format!("an encrypted value in the table {table} does not open")
}

#[cfg(test)]
mod tests {
    use crate::copies::tests::page_of;
    use crate::first_damage;
    use crate::test_store::{TestStore, record, version};

    #[tokio::test]
    async fn one_changed_bit_in_an_id_a_key_or_a_text_is_found_on_sqlite() {
        let test = TestStore::with_drafts(1).await;
        test.store.copies().apply_page(page_of(&[(1, 1, "One")])).await.unwrap();
        let select = "SELECT document FROM record_version UNION SELECT views FROM record_version
                      UNION SELECT seal_key FROM record UNION SELECT item FROM copy UNION SELECT seal_key FROM copy";
        let mut reader = test.outside_reader().await;
        let mut values: Vec<Vec<u8>> = sqlx::query_scalar(select).fetch_all(&mut reader).await.unwrap();
        values.push(record("FR", 1).to_string().into());
        // The copy has a version with the same id, which no index has.
        values.push(format!("draft{}", version(1)).into());
        sqlx::Connection::close(reader).await.unwrap();
        test.store.close().await;
        let (path, key) = (test.path(), test.key_file());
        assert_eq!(first_damage(&path, Some(&key)).await.unwrap(), None);
        let whole = std::fs::read(&path).unwrap();
        for value in values {
            let places = Vec::from_iter((0..whole.len()).filter(|at| whole[*at..].starts_with(&value[..20])));
            assert!(!places.is_empty());
            for at in places {
                let mut damaged = whole.clone();
                damaged[at + 19] ^= 1;
                std::fs::write(&path, damaged).unwrap();
                assert!(first_damage(&path, Some(&key)).await.unwrap().is_some(), "{at}");
            }
        }
    }

    #[tokio::test]
    async fn a_damaged_row_is_noted_and_does_not_shorten_a_page() {
        let test = TestStore::with_drafts(3).await;
        test.store.copies().apply_page(page_of(&[(1, 1, "One"), (2, 2, "Two"), (3, 3, "Three")])).await.unwrap();
        test.tamper("UPDATE record_version SET document = views WHERE record IN (SELECT MAX(id) FROM record)").await;
        test.tamper("UPDATE copy SET seal_key = item WHERE position = 3").await;
        assert_eq!(test.store.records().list(None, None, 2).await.unwrap().len(), 2);
        assert_eq!(test.store.copies().list(None, None, 2).await.unwrap().len(), 2);
        assert_eq!(*test.store.watch_damaged().borrow(), ["DE", "FR"].map(|of| record(of, 3).to_string()).into());
        assert!(test.store.records().get(record("FR", 3)).await.unwrap_err().is_damage());

        // The partner sends a new version of its record.
        test.store.copies().apply_page(page_of(&[(4, 3, "Three again")])).await.unwrap();
        test.store.forget_mended().await.unwrap();
        assert_eq!(*test.store.watch_damaged().borrow(), [record("FR", 3).to_string()].into());
    }
}
