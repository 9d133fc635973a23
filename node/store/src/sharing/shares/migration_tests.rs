use std::path::Path;

use comity_core::values::canonical::Hex32;
use comity_testkit::{Need, SAVED_RUNS, need, unpack_saved_run};
use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _, SqliteConnection};
use tempfile::TempDir;

use super::*;
use crate::database::identity;
use crate::database::schema::{self, LAST_WITHOUT_SHARE};
use crate::encryption::seal::KeyFile;
use crate::notes::{NoteKind, StoredNote};
use crate::sharing::shares::table;
use crate::test_store::{TestStore, at, draft, member, record};
use crate::{NationalStore, StoreLocation};

/// FR's node of a saved run.
struct Saved {
    folder: TempDir,
}

impl Saved {
    fn unpack(name: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        unpack_saved_run(name, folder.path());
        Self { folder }
    }

    fn file(&self, name: &str) -> std::path::PathBuf {
        self.folder.path().join("FR").join(name)
    }

    async fn open(&self, location: &StoreLocation) -> NationalStore {
        let select = sqlx::query_scalar::<_, Vec<u8>>("SELECT federation FROM store_identity");
        let federation = select.fetch_one(&mut sqlite(&self.file("national.db")).await).await.unwrap();
        let federation = Hex32(federation.try_into().unwrap());
        let key = KeyFile::at(self.file("store.key"));
        NationalStore::open(location, key, self.file("erasures"), member("FR"), federation).await.unwrap()
    }

    async fn migrated_rows(&self) -> Vec<(Pair, ShareRow)> {
        all_rows(&self.open(&StoreLocation::File(self.file("national.db"))).await).await
    }
}

async fn sqlite(path: &Path) -> SqliteConnection {
    SqliteConnection::connect(&format!("sqlite://{}", path.display())).await.unwrap()
}

/// Also checks that no old note is left.
async fn all_rows(store: &NationalStore) -> Vec<(Pair, ShareRow)> {
    let connection = &mut store.eraser().database.read().await.unwrap();
    let notes = query("SELECT id FROM judgement WHERE kind IN ('last_terms', 'share_cap', 'shared_again')");
    assert_eq!(notes.fetch_all(connection).await.unwrap().len(), 0);
    let select = query("SELECT s.*, r.seal_key FROM share s JOIN record r ON r.id = s.record");
    let mut rows = Vec::new();
    for row in select.fetch_all(connection).await.unwrap() {
        let pair = table::pair_of(&row).unwrap();
        rows.push((pair, table::share_row(&row, &store.eraser().sealer, pair.0).unwrap()));
    }
    rows.sort();
    rows
}

/// Each transaction is whole or missing after a kill, so these are all the states that one can leave.
#[tokio::test]
#[ignore = "needs zstd"]
async fn a_migration_that_stops_after_any_transaction_gives_the_same_rows_on_sqlite() {
    for name in SAVED_RUNS {
        let expected = Saved::unpack(name).migrated_rows().await;
        assert_ne!(expected, []);
        for done in 0..=3 {
            let saved = Saved::unpack(name);
            let database = Database::open_file(&saved.file("national.db")).await.unwrap();
            let mut writer = database.writer().await.unwrap();
            schema::migrate(&mut writer).await.unwrap();
            let sealer = identity::keys(&mut writer, &KeyFile::at(saved.file("store.key"))).await.unwrap();
            for kind in [LAST_TERMS, SHARE_CAP, SHARED_AGAIN].into_iter().take(done) {
                move_notes(&mut writer, &sealer, kind).await.unwrap();
            }
            drop(writer);
            database.close().await;
            assert_eq!(saved.migrated_rows().await, expected, "{name} after {done}");
        }
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL, zstd"]
async fn the_saved_stores_give_the_same_rows_on_postgres() {
    for name in SAVED_RUNS {
        let test = TestStore::at_server(Some(need(Need::Postgres))).await;
        test.store.close().await;
        let StoreLocation::Server(options) = &test.location else { panic!("the database is a file") };
        test.tamper(
            "DO $$ DECLARE own TEXT := current_schema(); BEGIN
            EXECUTE format('DROP SCHEMA %I CASCADE; CREATE SCHEMA %I', own, own); END $$",
        )
        .await;
        let database = Database::open_server((**options).clone()).await.unwrap();
        schema::apply(&mut database.writer().await.unwrap(), LAST_WITHOUT_SHARE).await.unwrap();
        database.close().await;
        let saved = Saved::unpack(name);
        let inserts = inserts_for_postgres(&saved.file("national.db")).await;
        sqlx::raw_sql(AssertSqlSafe(inserts)).execute(&mut options.connect().await.unwrap()).await.unwrap();
        let store = saved.open(&test.location).await;
        assert_eq!(all_rows(&store).await, Saved::unpack(name).migrated_rows().await, "{name}");
        store.close().await;
    }
}

/// The statements that give the tables of a new PostgreSQL store the rows of a SQLite file.
async fn inserts_for_postgres(path: &Path) -> String {
    let mut file = sqlite(path).await;
    let tables =
        "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT IN ('_sqlx_migrations', 'store_lease')
                  AND name NOT LIKE 'sqlite%' ORDER BY rowid";
    let mut statements = Vec::new();
    for table in sqlx::query_scalar::<_, String>(tables).fetch_all(&mut file).await.unwrap() {
        let columns = sqlx::query_scalar::<_, String>("SELECT name FROM pragma_table_info($1)").bind(&table);
        let columns = columns.fetch_all(&mut file).await.unwrap();
        let literal = |it: &String| format!("iif(typeof({it}) = 'blob', quote('\\x' || hex({it})), quote({it}))");
        let literals: Vec<String> = columns.iter().map(literal).collect();
        let select = format!("SELECT {} FROM {table}", literals.join(" || ', ' || "));
        statements.push(format!("DELETE FROM {table}"));
        for values in sqlx::query_scalar::<_, String>(AssertSqlSafe(select)).fetch_all(&mut file).await.unwrap() {
            statements.push(format!("INSERT INTO {table} ({}) VALUES ({values})", columns.join(", ")));
        }
    }
    statements.join(";")
}

/// Stores notes of the three old kinds, and starts again as if the SQL of the migration had just run.
async fn with_old_notes(test: TestStore, notes: Vec<(&'static str, String, &str)>) -> TestStore {
    let stand_in = |kind| match kind {
        LAST_TERMS => NoteKind::Match,
        SHARE_CAP => NoteKind::Scope,
        _ => NoteKind::Exported,
    };
    let author = draft(1).author;
    let note = |(kind, matter, document): (&'static str, String, &str)| StoredNote {
        position: 0,
        kind: stand_in(kind),
        matter,
        document: document.into(),
        author: author.clone(),
        at: at(3),
    };
    test.store.notes().add(notes.into_iter().map(note).collect(), None).await.unwrap();
    test.tamper(
        "UPDATE judgement
         SET kind = CASE kind WHEN 'match' THEN 'last_terms' WHEN 'scope' THEN 'share_cap' ELSE 'shared_again' END;
         INSERT INTO store_note (name, value) VALUES ('shares_to_complete', '')",
    )
    .await;
    test.reopen().await
}

#[tokio::test]
async fn a_note_that_cannot_be_read_gives_the_party_nothing_more() {
    let test = TestStore::with_drafts(1).await;
    let id = record("FR", 1);
    test.share(1, 1, &["DE"]).await;
    test.tamper("INSERT INTO outbox_item (party, number, record, at) SELECT 'DE', 1, id, 0 FROM record").await;
    let notes = vec![
        (LAST_TERMS, id.to_string(), "?"),
        (SHARE_CAP, format!("{id}/DE"), "?"),
        (SHARED_AGAIN, format!("{id}/DE"), "?"),
    ];
    let test = with_old_notes(test, notes).await;
    let (_, row) = all_rows(&test.store).await.remove(0);
    assert_eq!(row.share().unwrap().cap, Some(ShareCap { most: None, number: 2 }));
    assert_eq!(row.share().unwrap().after_annulment, None);
    assert!(test.store.records().ended_terms(&[id]).await.unwrap_err().is_damage());
    test.store.forget_mended().await.unwrap();
    assert_eq!(*test.store.watch_damaged().borrow(), [id.to_string()].into());
}

#[tokio::test]
async fn only_the_last_note_counts_however_many_steps_the_notes_need() {
    let test = TestStore::with_drafts(1).await;
    let id = record("FR", 1);
    test.share(1, 1, &["CA", "DE"]).await;
    // These come first in the order of matters, and are about no share.
    let mut notes: Vec<_> = (0..MATTERS_PER_STEP).map(|n| (SHARE_CAP, format!("{n}"), r#"{"at":null}"#)).collect();
    for (party, documents) in [("CA", [r#"{"at":null}"#, r#""lifted""#]), ("DE", [r#""lifted""#, r#"{"at":"read"}"#])] {
        notes.extend(documents.map(|document| (SHARE_CAP, format!("{id}/{party}"), document)));
    }
    let test = with_old_notes(test, notes).await;
    let rows = all_rows(&test.store).await;
    let caps: Vec<_> = rows.iter().map(|(_, row)| row.share().unwrap().cap.map(|cap| cap.most)).collect();
    assert_eq!(caps, [None, Some(Some(ReleaseLevel::Read))]);
}
