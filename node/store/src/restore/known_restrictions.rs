//! Which restrictions in the file `erasures` the database has. One that comes from a backup lacks the later ones.
//!
//! INVARIANT: a line becomes known in the transaction that stores its restriction or its stand-in. So it acts once,
//! wherever merging has put it in the file, and however often.

use std::collections::BTreeSet;

use comity_core::sha256;
use comity_core::values::canonical::Hex32;

use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::{Value, insert_rows, select_in};
use crate::error::StoreError;
use crate::restore::erasure_journal::ErasureJournal;
use crate::restore::restriction_lines::RestrictionLine;

/// Writes the lines of restrictions that this transaction stores. Call it last: if the transaction fails all the same,
/// the next start makes stand-ins.
pub(crate) async fn append(
    connection: &mut Connection,
    erasures: &ErasureJournal,
    lines: &[RestrictionLine],
) -> Result<(), StoreError> {
    if lines.is_empty() {
        return Ok(());
    }
    mark(connection, lines).await?;
    let texts: Vec<String> = lines.iter().map(ToString::to_string).collect();
    erasures.append(texts.join("\n")).await.map(drop)
}

pub(crate) async fn mark(connection: &mut Connection, lines: &[RestrictionLine]) -> Result<(), StoreError> {
    let rows = lines.iter().map(|line| [Value::from(digest(line))]).collect();
    insert_rows(connection, "INSERT INTO known_restriction (digest)", " ON CONFLICT (digest) DO NOTHING", rows).await
}

/// The lines that the database lacks, in their order and each once.
pub(crate) async fn lacking(
    connection: &mut Connection,
    lines: &[RestrictionLine],
) -> Result<Vec<RestrictionLine>, StoreError> {
    let digests: Vec<String> = lines.iter().map(digest).collect();
    let rows =
        select_in(connection, "SELECT digest FROM known_restriction WHERE digest IN ", None, &digests, "").await?;
    let mut seen = rows.iter().map(|row| columns::text(row, "digest")).collect::<Result<BTreeSet<_>, _>>()?;
    let lacking = lines.iter().zip(digests).filter(|(_, digest)| seen.insert(digest.clone()));
    Ok(lacking.map(|(line, _)| line.clone()).collect())
}

fn digest(line: &RestrictionLine) -> String {
    Hex32(sha256(line.to_string().as_bytes())).to_string()
}
