//! Replaces the store's key. The new key is on disk before anything is encrypted with it, and the old key is deleted when nothing is
//! encrypted with it any more. If a crash interrupts this, it is completed when the store is opened.

use crate::database::columns;
use crate::database::identity;
use crate::database::sql::{Builder, query};
use crate::database::{Connection, Database};
use crate::encryption::seal::{KEY_ID_BYTES, KeyFile, KeyFileError, Sealer};
use crate::error::StoreError;
use crate::open_error::RotationError;

/// Keys per transaction. Others can write between two transactions.
const STEP_ROWS: i64 = 500;

/// The tables in which each row has its own key.
const TABLES: [Table; 8] = [
    Table {
        select: "SELECT id AS owner, seal_key FROM record WHERE id > $1 ORDER BY id LIMIT $2",
        update: "UPDATE record SET seal_key = CASE id",
        rewrite: "VACUUM FULL record",
    },
    Table {
        select: "SELECT record AS owner, seal_key FROM copy WHERE record > $1 ORDER BY record LIMIT $2",
        update: "UPDATE copy SET seal_key = CASE record",
        rewrite: "VACUUM FULL copy",
    },
    Table {
        select: "SELECT id AS owner, seal_key FROM approval WHERE id > $1 ORDER BY id LIMIT $2",
        update: "UPDATE approval SET seal_key = CASE id",
        rewrite: "VACUUM FULL approval",
    },
    Table {
        select: "SELECT id AS owner, seal_key FROM judgement WHERE id > $1 ORDER BY id LIMIT $2",
        update: "UPDATE judgement SET seal_key = CASE id",
        rewrite: "VACUUM FULL judgement",
    },
    Table {
        select: "SELECT id AS owner, seal_key FROM answered_call WHERE id > $1 ORDER BY id LIMIT $2",
        update: "UPDATE answered_call SET seal_key = CASE id",
        rewrite: "VACUUM FULL answered_call",
    },
    Table {
        select: "SELECT id AS owner, seal_key FROM copy_retained WHERE id > $1 ORDER BY id LIMIT $2",
        update: "UPDATE copy_retained SET seal_key = CASE id",
        rewrite: "VACUUM FULL copy_retained",
    },
    Table {
        select: "SELECT id AS owner, seal_key FROM copy_consent WHERE id > $1 ORDER BY id LIMIT $2",
        update: "UPDATE copy_consent SET seal_key = CASE id",
        rewrite: "VACUUM FULL copy_consent",
    },
    Table {
        select: "SELECT id AS owner, seal_key FROM recall_reason WHERE id > $1 ORDER BY id LIMIT $2",
        update: "UPDATE recall_reason SET seal_key = CASE id",
        rewrite: "VACUUM FULL recall_reason",
    },
];

struct Table {
    select: &'static str,
    update: &'static str,
    /// Has PostgreSQL write the table to a new file, without its deleted rows.
    rewrite: &'static str,
}

/// Makes a new key and encrypts all keys of records with it. Returns how many.
pub(crate) async fn rotate(database: &Database, sealer: &Sealer, file: &KeyFile) -> Result<u64, RotationError> {
    if file.is_credential() {
        return Err(KeyFileError::Credential { path: file.path().to_owned() }.into());
    }
    file.begin_change()?;
    sealer.replace(file.require()?);
    let wrapped = finish(database, sealer, file).await?;
    if database.forget_deleted_patiently().await? { Ok(wrapped) } else { Err(RotationError::StillInLog) }
}

/// Completes a change of the key, if one was begun.
pub(crate) async fn finish(database: &Database, sealer: &Sealer, file: &KeyFile) -> Result<u64, RotationError> {
    let mut keys = file.require()?;
    if keys.len() < 2 {
        return Ok(0);
    }
    let current = sealer.current()?;
    let mut wrapped = 0;
    for table in &TABLES {
        let mut after = String::new();
        loop {
            let (sealer, from) = (sealer.clone(), after.clone());
            let step = database.write(move |c| Box::pin(step(c, table, from, sealer, current))).await?;
            wrapped += step.wrapped;
            match step.last {
                Some(last) => after = last,
                None => break,
            }
        }
    }
    let again = sealer.clone();
    database.write(move |c| Box::pin(async move { identity::rewrap(c, &again).await })).await?;
    // INVARIANT: the old key is deleted only when everything that it encrypted is on disk under the new key.
    keys.truncate(1);
    // Whoever has sealed both keys into a credential removes the old one.
    if !file.is_credential() {
        file.end_change()?;
    }
    sealer.replace(keys);
    Ok(wrapped)
}

struct Step {
    wrapped: u64,
    last: Option<String>,
}

async fn step(
    connection: &mut Connection,
    table: &'static Table,
    after: String,
    sealer: Sealer,
    current: [u8; KEY_ID_BYTES],
) -> Result<Step, StoreError> {
    let rows = query(table.select).bind(after).bind(STEP_ROWS).fetch_all(&mut *connection).await?;
    let mut owners = Vec::new();
    let mut update = Builder::new(table.update);
    let mut last = None;
    for row in &rows {
        let owner = columns::text(row, "owner")?;
        let seal_key = columns::bytes(row, "seal_key")?;
        // An erased record has no key.
        if !seal_key.is_empty() && !seal_key.starts_with(&current) {
            update.push(" WHEN ").push_bind(owner.as_str()).push(" THEN ").push_bind(sealer.rewrap(&owner, &seal_key)?);
            owners.push(owner.clone());
        }
        last = Some(owner);
    }
    if !owners.is_empty() {
        update.push(" END WHERE ").push(table.key()).push(" IN ").push_list(owners.iter().map(|o| o.as_str().into()));
        update.build().execute(connection).await?;
    }
    Ok(Step { wrapped: owners.len() as u64, last })
}

impl Table {
    fn key(&self) -> &'static str {
        self.update.rsplit(' ').next().unwrap_or_default()
    }
}

/// The statements that rewrite every table with keys.
pub(crate) fn rewrites() -> impl Iterator<Item = &'static str> {
    TABLES.iter().map(|table| table.rewrite)
}
