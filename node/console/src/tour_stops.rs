//! What the tour of a demonstration shows.

use comity_core::RecordId;
use comity_core::list::EntryId;
use comity_core::proposal::IncidentMention;

/// The cases that it opens, and the address of its public site.
#[derive(Debug, Clone)]
pub struct Tour {
    /// France's proposal, which it shared only with Germany and has not tabled.
    pub proposal: RecordId,
    /// An entry that France proposed.
    pub entry: EntryId,
    /// An attack in which entries have roles.
    pub attack: IncidentMention,
    /// The unit that carried it out, and that has had two commanders.
    pub unit: EntryId,
    /// Its commander on that day, whose entry has a warrant and a French translation.
    pub commander: EntryId,
    /// A whole address, with its scheme.
    pub public_site: String,
}
