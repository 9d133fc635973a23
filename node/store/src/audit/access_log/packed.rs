//! Reads many small rows of the log at once.
//!
//! sqlx copies each value that SQLite returns, and sends each row to another thread. That takes longer than hashing a
//! leaf, so SQLite joins the rows into one.

use crate::database::columns;
use crate::database::sql::{Builder, Row};
use crate::database::{Connection, Dialect};
use crate::error::StoreError;

/// Selects a number and `N` columns of bytes, in the order of the number. `source` adds what follows `FROM`.
///
/// A value of another type is read as its text, or as empty. It then does not match its hash.
pub(super) async fn select<const N: usize>(
    connection: &mut Connection,
    number: &'static str,
    columns: [&'static str; N],
    source: impl FnOnce(&mut Builder),
) -> Result<Vec<(u64, [Vec<u8>; N])>, StoreError> {
    let mut query = Builder::new("SELECT ");
    let is_packed = connection.dialect() == Dialect::Sqlite;
    if is_packed {
        query.push("group_concat(").push(number);
        for column in columns {
            query.push(" || ',' || ifnull(octet_length(").push(column).push("), 0)");
        }
        query.push(") AS sizes, CAST(group_concat(concat(''");
    } else {
        query.push(number);
    }
    for column in columns {
        query.push(", ").push(column);
    }
    source(query.push(if is_packed { "), '') AS BLOB) AS bytes FROM " } else { " FROM " }));
    let rows = query.build().fetch_all(connection).await?;
    let read = |row: &Row| {
        Ok((columns::count(row, number)?, columns.map(|column| columns::bytes(row, column).unwrap_or_default())))
    };
    let mut rows = match rows.first() {
        Some(row) if is_packed => {
            let sizes = row.get::<Option<&str>>("sizes")?.unwrap_or_default();
            let bytes = row.get::<Option<&[u8]>>("bytes")?.unwrap_or_default();
            unpack(sizes, bytes).ok_or(StoreError::Corrupt { column: number })?
        }
        _ => rows.iter().map(read).collect::<Result<_, StoreError>>()?,
    };
    rows.sort_by_key(|(number, _)| *number);
    Ok(rows)
}

/// `sizes` has each row's number and the lengths of its values, with commas between them.
fn unpack<const N: usize>(sizes: &str, mut bytes: &[u8]) -> Option<Vec<(u64, [Vec<u8>; N])>> {
    let mut sizes = sizes.split_terminator(',');
    let mut rows = Vec::new();
    while let Some(number) = sizes.next() {
        let mut values = [const { Vec::new() }; N];
        for value in &mut values {
            *value = bytes.split_off(..sizes.next()?.parse().ok()?)?.to_vec();
        }
        rows.push((number.parse().ok()?, values));
    }
    bytes.is_empty().then_some(rows)
}
