//! All that goes into a dossier.

use comity_core::MemberId;
use comity_core::list::consolidated_text::MergedDetail;
use comity_core::list::entry_graph::Tie;
use comity_core::list::export::ListDigest;
use comity_core::list::{AttachedMeasure, Publication};
use comity_core::members::contact::Contact;
use comity_core::members::genesis::Genesis;
use comity_core::values::canonical::Hex32;

use crate::contents::{Cover, EntryFacts};
use crate::exhibit::Exhibit;

#[derive(Debug)]
pub struct Dossier<'a> {
    pub genesis: &'a Genesis,
    pub member: MemberId,
    /// The member's address for the public.
    pub contact: Option<Contact>,
    pub cover: Cover,
    pub entry: EntryFacts,
    /// What mergers have added to the text of `entry`.
    pub merged_details: &'a [MergedDetail],
    /// The publications in `entry.history`, with who decided them.
    pub publications: &'a [Publication],
    /// The members' statement of reasons, if they have delisted the entry.
    pub delisting: Option<String>,
    pub measures: &'a [AttachedMeasure],
    pub ties: &'a [Tie],
    pub exhibits: Vec<Exhibit>,
    pub list: ListDigest,
    pub proof_sha256: Hex32,
}
