//! The item in the row of a copy.

use comity_core::sharing::view::{Change, DiscoverView, PageItem, SealedItem, ViewName};
use comity_core::values::canonical::Hex32;

use crate::database::columns;
use crate::database::sql::Row;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;

const ITEM: &str = "item";

/// The item in the row of a copy: parsed, and as it was sent.
pub(super) fn open_item(row: &Row, sealer: &Sealer) -> Result<(PageItem, SealedItem), StoreError> {
    let key = sealer.key(&columns::text(row, "record")?, &columns::bytes(row, "seal_key")?)?;
    let opened = key.open(ITEM, &columns::bytes(row, ITEM)?)?;
    let (salt, bytes) = opened.split_first_chunk::<32>().ok_or(StoreError::Corrupt { column: ITEM })?;
    Ok((columns::document(bytes, ITEM)?, SealedItem { salt: Hex32(*salt), bytes: bytes.to_vec() }))
}

/// Encrypts an item with a new key. Returns that key, wrapped, and the item.
pub(super) fn seal_item(sealer: &Sealer, owner: &str, item: &SealedItem) -> Result<(Vec<u8>, Vec<u8>), StoreError> {
    let (key, wrapped) = sealer.new_key(owner)?;
    Ok((wrapped, key.seal(ITEM, &[item.salt.0.as_slice(), &item.bytes].concat())?))
}

/// `None` for a retraction.
pub(super) fn discover_of(item: &PageItem) -> Result<Option<DiscoverView>, StoreError> {
    let Change::Upsert(documents) = &item.change else { return Ok(None) };
    let discover = documents.iter().find(|it| it.view == ViewName::Discover).map_or("", |it| &it.text);
    columns::document(discover.as_bytes(), ITEM).map(Some)
}
