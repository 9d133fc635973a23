//! The type `Outbox`. Its methods are in the files beside this one.

use crate::database::Database;
use crate::encryption::seal::Sealer;
use crate::records::known_markings::KnownMarkings;

/// The outboxes of all partners.
#[derive(Debug, Clone)]
pub struct Outbox {
    pub(super) database: Database,
    pub(super) sealer: Sealer,
    pub(super) markings: KnownMarkings,
}

impl Outbox {
    pub(crate) fn new(database: Database, sealer: Sealer) -> Self {
        Self { database, sealer, markings: KnownMarkings::default() }
    }
}
