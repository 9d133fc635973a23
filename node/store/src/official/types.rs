//! The types that the store of official lists takes and returns.

use std::collections::BTreeMap;

use comity_core::official::designation::{Designation, Unread};
use comity_core::subjects::subject::Slug;
use comity_core::values::edtf::PartialDate;
use comity_core::{MemberId, SpiffeId, Timestamp};

use crate::database::columns;
use crate::database::sql::Row;
use crate::error::StoreError;

/// The most designations of a list. The largest official one has about 18,000.
pub(super) const RECORDS_MAX: usize = 500_000;

/// An import that changed a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Snapshot {
    pub list: Slug,
    /// 1 for the first import of this list.
    pub number: u64,
    /// The member whose measures the list contains, if any.
    pub member: Option<MemberId>,
    /// The date of the list, if its file has one.
    pub published: Option<PartialDate>,
    /// The sanctions programmes that were imported. Empty if the whole list was.
    pub programmes: Vec<String>,
    /// If the file combines several lists: their names, and how many rows each has.
    pub sources: BTreeMap<String, u64>,
    /// The number of designations.
    pub records: u64,
    /// How many designations are new since the last snapshot.
    pub added: u64,
    /// How many designations have another text than in the last snapshot.
    pub changed: u64,
    /// How many designations of the last snapshot are missing.
    pub removed: u64,
    pub author: SpiffeId,
    pub at: Timestamp,
}

/// What is known about a list besides its designations.
#[derive(Debug, Clone)]
pub struct NewSnapshot {
    /// The member whose measures the list contains, if any.
    pub member: Option<MemberId>,
    /// The date of the list, if its file has one.
    pub published: Option<PartialDate>,
    /// The sanctions programmes that were imported. Empty if the whole list was.
    pub programmes: Vec<String>,
    /// If the file combines several lists: their names, and how many rows each has.
    pub sources: BTreeMap<String, u64>,
    pub unread: Option<Unread>,
    /// Whether the columns that the list's format does not have were left out.
    pub has_only_official_columns: bool,
    pub author: SpiffeId,
    pub at: Timestamp,
}

/// The last import of a list, even if it changed nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LastImport {
    pub at: Timestamp,
    pub unread: Option<Unread>,
    /// Whether the columns that the list's format does not have were left out.
    pub has_only_official_columns: bool,
}

/// What people have set for a list. `None` where they have set nothing.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ListSettings {
    /// Whether the list no longer counts.
    pub is_retired: Option<bool>,
    /// How many days after an import the next one is due.
    pub max_age_days: Option<u32>,
}

/// The result of an import.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ImportResult {
    /// The list has changed.
    New(Snapshot),
    /// The list is the same as in this snapshot. Only the time of the import was stored.
    Unchanged(Snapshot),
}

/// A change of one record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Version {
    /// The snapshot that changed it.
    pub snapshot: Snapshot,
    /// False if the snapshot removed the record.
    pub is_there: bool,
}

/// A record that differs between two snapshots.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    /// The record's id in the list.
    pub id: String,
    /// `None` if it was added.
    pub before: Option<Designation>,
    /// `None` if it was removed.
    pub after: Option<Designation>,
}

/// Why a list was not imported. Nothing of it is in effect then.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    #[error("another list is being imported: try again once that is done")]
    Busy,
    #[error("record {id}: expected records of list {list}, each once")]
    Record { id: String, list: Slug },
    #[error("more than {RECORDS_MAX} designations: no official list has so many")]
    TooMany,
    #[error("the list is empty: expected at least one designation")]
    Empty,
    #[error("the list is of {published}, and one of {current} is there already")]
    Older { published: PartialDate, current: PartialDate },
    #[error("the newest snapshot is of {current}, and this list has no date of publication")]
    Undated { current: PartialDate },
    #[error("the list is the same as the earlier snapshot {number}, and has no newer date: it seems to be an old file")]
    Earlier { number: u64 },
    #[error("{removed} of the {records} designations that there were are gone")]
    Shrunk { removed: u64, records: u64 },
    #[error(
        "the newest snapshot was kept to other programmes: what one of the two lacks would look as if the authority had removed it"
    )]
    OtherProgrammes,
    #[error(
        "the file has {rows} of the {before} rows of its source `{name}`, and the others would count as delisted: download it again later"
    )]
    SourceGone { name: String, rows: u64, before: u64 },
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Reads a row of `list_snapshot`.
pub(super) fn snapshot(row: &Row) -> Result<Snapshot, StoreError> {
    let sources = columns::bytes_if_any(row, "sources")?.map(|bytes| columns::document(&bytes, "sources"));
    Ok(Snapshot {
        list: columns::parse_column(row, "list")?,
        number: columns::count(row, "number")?,
        member: columns::parsed_if_any(row, "member")?,
        published: columns::parsed_if_any(row, "published")?,
        programmes: columns::document(&columns::bytes(row, "programmes")?, "programmes")?,
        sources: sources.transpose()?.unwrap_or_default(),
        records: columns::count(row, "records")?,
        added: columns::count(row, "added")?,
        changed: columns::count(row, "changed")?,
        removed: columns::count(row, "removed")?,
        author: columns::parse_column(row, "author")?,
        at: columns::instant(row, "at")?,
    })
}
