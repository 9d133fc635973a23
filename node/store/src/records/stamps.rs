//! Tells which own records and copies have changed, without reading them.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use comity_core::RecordId;

use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;
use crate::error::StoreError;

/// It differs whenever the text of its record or copy does. It says nothing about that text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stamp(u64);

/// A recall has none, because an erasure replaces its reason and keeps its version.
const OWN: &str = "SELECT id, version FROM record WHERE LENGTH(seal_key) > 0 AND kind <> 'recall'";
/// A partner can send one version again with other links, but each copy that arrives gets a new key.
const COPIES: &str = "SELECT record, seal_key FROM copy WHERE retained = 0";

/// The stamps of the own records that are not erased, and of the open copies.
pub(crate) async fn all(connection: &mut Connection) -> Result<HashMap<RecordId, Stamp>, StoreError> {
    let mut stamps = HashMap::new();
    for row in query(OWN).fetch_all(connection).await? {
        stamps.insert(columns::parse_column(&row, "id")?, stamp(columns::text(&row, "version")?.as_bytes()));
    }
    for row in query(COPIES).fetch_all(connection).await? {
        stamps.insert(columns::parse_column(&row, "record")?, stamp(&columns::bytes(&row, "seal_key")?));
    }
    Ok(stamps)
}

fn stamp(bytes: &[u8]) -> Stamp {
    let mut hasher = DefaultHasher::new();
    bytes.hash(&mut hasher);
    Stamp(hasher.finish())
}
