//! Tells a list that lost a part on its way from one with ordinary delistings.

use std::collections::BTreeMap;

/// Fewer records than this can be delisted at once, whatever their share.
const SHRINK_FROM: u64 = 50;
/// A source with fewer rows can become empty by ordinary delistings.
const SOURCE_FROM: u64 = 5;

crate::words! {
    /// What an import could not read. That the list lacks it then does not show that the authority has removed it.
    pub enum Unread {
        /// Some records are cut short.
        Details = "details",
        /// Some rows were left out, so records and details can be missing.
        Records = "records",
    }
}

/// One of the lists that a consolidated list is made of, and that a newer file has lost.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostSource {
    /// As the file calls it.
    pub name: String,
    /// How many rows are left.
    pub rows: u64,
    /// How many there were.
    pub before: u64,
}

impl LostSource {
    /// Compares the rows of each source. `removed` is the number of records that the newer file lacks.
    pub fn between(older: &BTreeMap<String, u64>, newer: &BTreeMap<String, u64>, removed: u64) -> Option<Self> {
        // A source that only got another name removes nobody. A client need not send the sources.
        older.iter().filter(|_| removed > 0 && !newer.is_empty()).find_map(|(name, before)| {
            let (rows, before) = (newer.get(name).copied().unwrap_or(0), *before);
            let is_gone = rows <= before / 10 && before >= SOURCE_FROM;
            (is_gone || has_shrunk(before.saturating_sub(rows), before)).then(|| Self {
                name: name.clone(),
                rows,
                before,
            })
        })
    }
}

/// Whether more records are gone than an authority delists at once.
pub fn has_shrunk(removed: u64, before: u64) -> bool {
    removed >= SHRINK_FROM && removed > before / 2
}
