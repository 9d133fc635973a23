//! Completes migration 13, which cannot read markings from sealed documents. After a crash, it begins again.
//!
//! A document that cannot be read is skipped, so that it does not keep the node from starting.

use crate::copies::{self, apply::marked_version};
use crate::database::columns;
use crate::database::sql::query;
use crate::database::{Connection, Database};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::markings::{self, MarkedVersion};
use crate::records::rows;

/// How many positions of records and of copies one transaction covers.
const STEP: usize = 200;

pub(crate) async fn run(database: &Database, sealer: &Sealer) -> Result<(), StoreError> {
    let due = query(
        "SELECT (SELECT COALESCE(MAX(position), 0) FROM record) AS records,
                (SELECT COALESCE(MAX(position), 0) FROM copy) AS copies
         FROM store_note WHERE name = 'markings_to_fill'",
    );
    let Some(last) = due.fetch_optional(&mut database.writer().await?).await? else { return Ok(()) };
    for first in (0..=last.get::<i64>("records")?.max(last.get("copies")?)).step_by(STEP) {
        let sealer = sealer.clone();
        database.write(move |connection| Box::pin(fill(connection, sealer, first))).await?;
    }
    let done = query("DELETE FROM store_note WHERE name = 'markings_to_fill'");
    database.write(move |connection| Box::pin(done.execute(connection))).await.map(drop)
}

async fn fill(connection: &mut Connection, sealer: Sealer, first: i64) -> Result<(), StoreError> {
    let end = first + columns::sql_limit(STEP);
    let former = query(
        "SELECT v.record, v.version, v.at FROM record r JOIN record_version v ON v.record = r.id
         WHERE r.position >= $1 AND r.position < $2 AND v.version <> r.version",
    );
    for row in former.bind(first).bind(end).fetch_all(connection).await? {
        let (id, version) = (columns::parse_column(&row, "record")?, columns::parse_column(&row, "version")?);
        let document = match rows::document(connection, &sealer, id, version).await {
            Ok(None) | Err(StoreError::Corrupt { .. } | StoreError::Sealed { .. }) => continue,
            Ok(Some(document)) => document,
            Err(error) => return Err(error),
        };
        let (marking, since) = (document.marking().clone(), columns::instant(&row, "at")?);
        markings::keep(connection, id, &MarkedVersion { version, marking, since }).await?;
    }
    let unmarked = query(
        "SELECT c.*, p.envelope, p.received_at
         FROM copy c JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
         WHERE c.position >= $1 AND c.position < $2 AND c.marking IS NULL",
    );
    for row in unmarked.bind(first).bind(end).fetch_all(connection).await? {
        let Ok(copy) = copies::read(&row, &sealer) else { continue };
        let Ok(Some(marked)) = marked_version(&copy.item, copy.received) else { continue };
        query("UPDATE copy SET version = $2, marking = $3 WHERE record = $1")
            .bind(copy.record.to_string())
            .bind(marked.version.to_string())
            .bind(markings::intern(connection, &marked.marking).await?)
            .execute(connection)
            .await?;
    }
    Ok(())
}
