//! Checks a store for `comity-node doctor` without changing it, and without its lock or lease, so also while a node uses it.

use std::path::Path;

use comity_core::MemberId;
use comity_core::values::canonical::Hex32;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _, SqliteConnection};

use crate::backup::damage;
use crate::database::identity::KEY_CHECK;
use crate::database::location::StoreLocation;
use crate::database::reachability::{Reachability, close, in_time};
use crate::database::schema::SCHEMA_VERSION;
use crate::encryption::seal::{KeyFile, KeyFileError, Sealer};
use crate::error::StoreError;
use crate::open_error::OpenError;

const IDENTITY: &str =
    "SELECT member, federation, key_check, (SELECT MAX(version) FROM _sqlx_migrations) AS version FROM store_identity";

/// The row of [`IDENTITY`].
type Identity = (String, Vec<u8>, Vec<u8>, i64);

/// Checks that a store can be reached, is this member's in this federation, is not of a newer version, and opens with the key. Returns its
/// schema version, or `None` if no node has used it yet. It reads the key's file on this thread.
///
/// # Errors
/// What the node's start would report.
pub async fn inspect(
    location: &StoreLocation,
    key_file: &KeyFile,
    member: MemberId,
    federation: Hex32,
) -> Result<Option<i64>, OpenError> {
    let Some((found_member, found_federation, key_check, version)) = identity(location).await? else { return Ok(None) };
    let undecodable = |problem: String| StoreError::from(sqlx::Error::Decode(problem.into()));
    let found: MemberId = found_member.parse().map_err(|_| undecodable("store_identity.member".into()))?;
    if found != member {
        return Err(OpenError::OtherMember { found, expected: member });
    }
    let found = Hex32(found_federation.try_into().map_err(|_| undecodable("store_identity.federation".into()))?);
    if found != federation {
        return Err(OpenError::OtherFederation { found, expected: federation });
    }
    if version > SCHEMA_VERSION {
        return Err(OpenError::NewerSchema { found: version, known: SCHEMA_VERSION });
    }
    let path = || key_file.path().to_owned();
    let keys = key_file.read()?.ok_or_else(|| KeyFileError::Missing { path: path() })?;
    Sealer::new(keys).key(KEY_CHECK, &key_check).map_err(|_| KeyFileError::Other { path: path() })?;
    Ok(Some(version))
}

async fn identity(location: &StoreLocation) -> Result<Option<Identity>, StoreError> {
    match location {
        StoreLocation::File(path) if path.try_exists().is_ok_and(|exists| !exists) => Ok(None),
        StoreLocation::File(path) => {
            let mut connection = read_only(path).await?;
            let exists = sqlx::query("SELECT 1 FROM sqlite_schema WHERE name = 'store_identity'");
            let row = match exists.fetch_optional(&mut connection).await? {
                Some(_) => sqlx::query_as(IDENTITY).fetch_optional(&mut connection).await?,
                None => None,
            };
            connection.close().await?;
            Ok(row)
        }
        StoreLocation::Server(options) => {
            let mut connection = Reachability::new((**options).clone()).connect().await?;
            let row = in_time(sqlx::query_as(IDENTITY).persistent(false).fetch_optional(&mut connection)).await;
            close(connection).await;
            match row {
                // undefined_table
                Err(sqlx::Error::Database(error)) if error.code().as_deref() == Some("42P01") => Ok(None),
                row => Ok(row?),
            }
        }
    }
}

/// Reads every page of a SQLite file, and returns the first damage that it finds. Meanwhile, deleted data stays in the file.
/// `store_key` is for a national store that [`inspect`] has accepted.
///
/// # Errors
/// The file cannot be opened or read.
pub async fn first_damage(path: &Path, store_key: Option<&KeyFile>) -> Result<Option<String>, StoreError> {
    let sealer = store_key.and_then(|file| file.read().ok().flatten()).map(Sealer::new);
    let mut connection = read_only(path).await?;
    let damage = damage::first(&mut connection, sealer.as_ref()).await?;
    connection.close().await?;
    Ok(damage)
}

pub(crate) async fn read_only(path: &Path) -> sqlx::Result<SqliteConnection> {
    SqliteConnectOptions::new().filename(path).read_only(true).disable_statement_logging().connect().await
}
