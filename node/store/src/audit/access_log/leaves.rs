//! Reading stored leaves in the order of their numbers.

use std::ops::Range;

use comity_core::audit::access::AccessLeaf;
use comity_core::values::canonical::Hex32;

use crate::audit::access_log::filter::Order;
use crate::audit::access_log::packed;
use crate::audit::access_log::types::StoredLeaf;
use crate::database::Connection;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Builder, Row, query};
use crate::error::StoreError;

pub(super) async fn page(connection: &mut Connection, from: u64, limit: usize) -> Result<Vec<StoredLeaf>, StoreError> {
    stretch(connection, &(from..u64::MAX), Order::OldestFirst, limit).await
}

/// All leaves of a range.
pub(super) async fn all(connection: &mut Connection, range: Range<u64>) -> Result<Vec<StoredLeaf>, StoreError> {
    let rows = packed::select(connection, "n", ["salt", "record", "annex"], |query| {
        query.push("access_leaf WHERE n >= ").push_bind(sql_int(range.start));
        query.push(" AND n < ").push_bind(sql_int(range.end));
    });
    let leaf = |(n, [salt, record, annex]): (u64, [Vec<u8>; 3])| {
        let salt = Hex32(salt.try_into().unwrap_or_default());
        StoredLeaf { n, leaf: AccessLeaf { salt, record, annex } }
    };
    Ok(rows.await?.into_iter().map(leaf).collect())
}

/// Up to `limit` leaves from one on, whose records have at most `max_bytes` unless it is only one.
pub(super) async fn within(
    connection: &mut Connection,
    from: u64,
    mut limit: usize,
    max_bytes: u64,
) -> Result<Vec<StoredLeaf>, StoreError> {
    loop {
        let measure = query(
            "SELECT COALESCE(MAX(n) + 1, 0) AS stop, CAST(COALESCE(SUM(size), 0) AS BIGINT) AS bytes
             FROM (SELECT n, LENGTH(record) AS size FROM access_leaf WHERE n >= $1 ORDER BY n LIMIT $2) AS page",
        );
        let page = measure.bind(sql_int(from)).bind(sql_limit(limit)).fetch_one(connection).await?;
        if limit <= 1 || columns::count(&page, "bytes")? <= max_bytes {
            return all(connection, from..columns::count(&page, "stop")?).await;
        }
        limit /= 2;
    }
}

/// The first leaves of a range, in the given order.
pub(super) async fn stretch(
    connection: &mut Connection,
    stretch: &Range<u64>,
    order: Order,
    limit: usize,
) -> Result<Vec<StoredLeaf>, StoreError> {
    let mut query = Builder::new("SELECT n, salt, record, annex FROM access_leaf WHERE n >= ");
    query.push_bind(sql_int(stretch.start)).push(" AND n < ").push_bind(sql_int(stretch.end)).push(order.by_number());
    query.push(" LIMIT ").push_bind(sql_limit(limit));
    let rows = query.build().fetch_all(connection).await?;
    rows.iter().map(read).collect()
}

pub(super) fn read(row: &Row) -> Result<StoredLeaf, StoreError> {
    Ok(StoredLeaf { n: columns::count(row, "n")?, leaf: leaf(row) })
}

/// Reads salt, record and annex. A column that cannot be read counts as empty. The leaf then does not match its hash, and a verification
/// finds it.
pub(super) fn leaf(row: &Row) -> AccessLeaf {
    AccessLeaf {
        salt: columns::digest(row, "salt").unwrap_or(Hex32([0; 32])),
        record: columns::bytes(row, "record").unwrap_or_default(),
        annex: columns::bytes(row, "annex").unwrap_or_default(),
    }
}
