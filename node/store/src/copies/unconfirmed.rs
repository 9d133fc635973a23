//! A restored store may have copies that their originators have withdrawn, recalled or corrected since. They are hidden until the
//! originator's node says that this node has all its changes.

use comity_core::MemberId;

use crate::database::columns;
use crate::database::sql::query;
use crate::database::{Connection, Database};
use crate::error::StoreError;
use crate::records::markings::HiddenMarkings;

/// Hides the copies of every originator.
pub(crate) async fn hide_all(connection: &mut Connection) -> Result<(), StoreError> {
    let insert = "INSERT INTO copy_unconfirmed (origin) SELECT origin FROM copy_source
                  WHERE origin NOT IN (SELECT origin FROM copy_unconfirmed)";
    query(insert).execute(connection).await.map(drop)
}

/// Shows an originator's copies again. Returns whether they were hidden. Writes nothing otherwise.
pub(super) async fn confirm(database: &Database, origin: MemberId) -> Result<bool, StoreError> {
    let select = query("SELECT origin FROM copy_unconfirmed WHERE origin = $1").bind(origin.as_str());
    if select.fetch_optional(&mut database.read().await?).await?.is_none() {
        return Ok(false);
    }
    let delete = query("DELETE FROM copy_unconfirmed WHERE origin = $1").bind(origin.as_str());
    Ok(database.write(move |connection| Box::pin(delete.execute(connection))).await? > 0)
}

/// The originators of which a copy is hidden.
pub(super) async fn origins(connection: &mut Connection, hidden: &HiddenMarkings) -> Result<Vec<MemberId>, StoreError> {
    let select = "SELECT u.origin FROM copy_unconfirmed u
                  WHERE EXISTS (SELECT 1 FROM copy c WHERE c.origin = u.origin AND c.retained = 0
                                AND $1 NOT LIKE '%,' || c.marking || ',%') ORDER BY u.origin";
    let rows = query(select).bind(hidden.to_sql()).fetch_all(connection).await?;
    rows.iter().map(|row| columns::parse_column(row, "origin")).collect()
}
