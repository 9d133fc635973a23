//! A leaf of the command log, as some node first showed it.

use comity_core::list::Command;
use comity_core::values::canonical::Hex32;
use comity_core::{Envelope, MemberId};

pub(crate) struct Leaf {
    pub(crate) number: u64,
    pub(crate) hash: Hex32,
    pub(crate) envelope: Vec<u8>,
    pub(crate) command: Command,
    pub(crate) signed: Envelope,
    pub(crate) shown_by: MemberId,
}
