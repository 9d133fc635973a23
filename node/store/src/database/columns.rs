//! Converts columns to types of the domain and back.

use std::str::FromStr;

use comity_core::Timestamp;
use comity_core::records::document::DocumentVersion;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::values::canonical::{self, Hex32};

use crate::database::sql::Row;
use crate::error::StoreError;

/// The most rows that one call returns, whatever its limit. Some calls return fewer, and say so.
pub const PAGE_MAX_ROWS: usize = 1_000;

pub(crate) fn text(row: &Row, column: &'static str) -> Result<String, StoreError> {
    row.get(column)
}

pub(crate) fn text_if_any(row: &Row, column: &'static str) -> Result<Option<String>, StoreError> {
    row.get(column)
}

pub(crate) fn bytes(row: &Row, column: &'static str) -> Result<Vec<u8>, StoreError> {
    row.get(column)
}

pub(crate) fn bytes_if_any(row: &Row, column: &'static str) -> Result<Option<Vec<u8>>, StoreError> {
    row.get(column)
}

/// Parses a text column.
pub(crate) fn parse_column<T: FromStr>(row: &Row, column: &'static str) -> Result<T, StoreError> {
    text(row, column)?.parse().map_err(|_| StoreError::Corrupt { column })
}

/// Parses a text column that may be NULL.
pub(crate) fn parsed_if_any<T: FromStr>(row: &Row, column: &'static str) -> Result<Option<T>, StoreError> {
    let text = text_if_any(row, column)?;
    text.map(|text| text.parse().map_err(|_| StoreError::Corrupt { column })).transpose()
}

pub(crate) fn count(row: &Row, column: &'static str) -> Result<u64, StoreError> {
    let value: i64 = row.get(column)?;
    u64::try_from(value).map_err(|_| StoreError::Corrupt { column })
}

pub(crate) fn document_version(row: &Row) -> Result<DocumentVersion, StoreError> {
    let column = "document_version";
    u32::try_from(count(row, column)?).ok().and_then(DocumentVersion::new).ok_or(StoreError::Corrupt { column })
}

pub(crate) fn instant(row: &Row, column: &'static str) -> Result<Timestamp, StoreError> {
    Timestamp::from_micros(row.get(column)?).ok_or(StoreError::Corrupt { column })
}

pub(crate) fn instant_if_any(row: &Row, column: &'static str) -> Result<Option<Timestamp>, StoreError> {
    let micros: Option<i64> = row.get(column)?;
    micros.map(|micros| Timestamp::from_micros(micros).ok_or(StoreError::Corrupt { column })).transpose()
}

pub(crate) fn digest(row: &Row, column: &'static str) -> Result<Hex32, StoreError> {
    digest_of(&bytes(row, column)?, column)
}

pub(crate) fn digest_if_any(row: &Row, column: &'static str) -> Result<Option<Hex32>, StoreError> {
    bytes_if_any(row, column)?.map(|bytes| digest_of(&bytes, column)).transpose()
}

pub(crate) fn digest_of(bytes: &[u8], column: &'static str) -> Result<Hex32, StoreError> {
    bytes.try_into().map(Hex32).map_err(|_| StoreError::Corrupt { column })
}

/// Parses a column with canonical JSON.
pub(crate) fn document<T: serde::de::DeserializeOwned>(bytes: &[u8], column: &'static str) -> Result<T, StoreError> {
    canonical::from_slice(bytes).map_err(|_| StoreError::Corrupt { column })
}

pub(crate) fn action(text: &str, column: &'static str) -> Result<ReleaseLevel, StoreError> {
    ReleaseLevel::ALL.into_iter().find(|action| action.as_str() == text).ok_or(StoreError::Corrupt { column })
}

/// SQL integers are signed. No count here comes near their maximum.
pub(crate) fn sql_int(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

/// The caller's limit, at most [`PAGE_MAX_ROWS`].
pub(crate) fn sql_limit(limit: usize) -> i64 {
    i64::try_from(limit.min(PAGE_MAX_ROWS)).unwrap_or(0)
}
