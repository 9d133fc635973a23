//! What the tour of a demonstration shows.

use comity_core::RecordId;
use comity_core::list::EntryId;

/// The case of the demonstration's story, and the address of its public site.
#[derive(Debug, Clone)]
pub struct Tour {
    /// France's proposal, which it shared only with Germany.
    pub proposal: RecordId,
    /// The entry that it became.
    pub entry: EntryId,
    /// A whole address, with its scheme.
    pub public_site: String,
}
