//! What the tour of a demonstration shows.

use comity_core::RecordId;
use comity_core::list::EntryId;

/// The cases that it opens, and the address of its public site.
#[derive(Debug, Clone)]
pub struct Tour {
    /// France's proposal, which it shared only with Germany and has not tabled.
    pub proposal: RecordId,
    /// An entry that France proposed.
    pub entry: EntryId,
    /// A whole address, with its scheme.
    pub public_site: String,
}
