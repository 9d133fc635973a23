//! Whose store it is, and which key it is encrypted with. A node that is started with another genesis, member or key must not write
//! anything.

use comity_core::MemberId;
use comity_core::values::canonical::Hex32;

use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;
use crate::encryption::seal::{KeyFile, KeyFileError, Sealer, StoreKey};
use crate::error::StoreError;
use crate::open_error::OpenError;

/// The owner of the key that is used only to check the store's key.
pub(crate) const KEY_CHECK: &str = "store";

/// Refuses a store that belongs to another member or federation. A new store is accepted.
pub(crate) async fn check(connection: &mut Connection, member: MemberId, federation: Hex32) -> Result<(), OpenError> {
    // The table does not exist before the first migration. The failed statement has no other effect.
    let row = query("SELECT member, federation FROM store_identity").fetch_optional(connection).await;
    let Ok(Some(row)) = row else { return Ok(()) };
    let found: MemberId = columns::parse_column(&row, "member")?;
    if found != member {
        return Err(OpenError::OtherMember { found, expected: member });
    }
    let found = columns::digest(&row, "federation")?;
    if found != federation {
        return Err(OpenError::OtherFederation { found, expected: federation });
    }
    Ok(())
}

/// Reads the store's key. If nothing was encrypted in the store yet, makes a new key.
pub(crate) async fn keys(connection: &mut Connection, file: &KeyFile) -> Result<Sealer, OpenError> {
    let row = query("SELECT key_check FROM store_identity").fetch_optional(connection).await?;
    let path = || file.path().to_owned();
    match (file.read()?, row) {
        (None, Some(_)) => Err(KeyFileError::Missing { path: path() }.into()),
        (None, None) => {
            let key = StoreKey::fresh()?;
            file.write(&[&key])?;
            Ok(Sealer::new(vec![key]))
        }
        (Some(keys), None) => Ok(Sealer::new(keys)),
        (Some(keys), Some(row)) => {
            let sealer = Sealer::new(keys);
            let check = columns::bytes(&row, "key_check")?;
            sealer.key(KEY_CHECK, &check).map_err(|_| KeyFileError::Other { path: path() })?;
            Ok(sealer)
        }
    }
}

/// Writes the member and the federation into a new store.
pub(crate) async fn claim(
    connection: &mut Connection,
    member: MemberId,
    federation: Hex32,
    sealer: &Sealer,
) -> Result<(), StoreError> {
    let (_, key_check) = sealer.new_key(KEY_CHECK)?;
    query(
        "INSERT INTO store_identity (only_row, member, federation, key_check) VALUES (1, $1, $2, $3)
         ON CONFLICT (only_row) DO NOTHING",
    )
    .bind(member.as_str())
    .bind(federation.0.to_vec())
    .bind(key_check)
    .execute(connection)
    .await?;
    Ok(())
}

/// Encrypts the check with the present key of the store.
pub(crate) async fn rewrap(connection: &mut Connection, sealer: &Sealer) -> Result<(), StoreError> {
    let (_, key_check) = sealer.new_key(KEY_CHECK)?;
    query("UPDATE store_identity SET key_check = $1 WHERE only_row = 1").bind(key_check).execute(connection).await?;
    connection.note_erasure();
    Ok(())
}
