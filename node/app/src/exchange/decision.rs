//! The result of the release decision on a record.

use comity_core::Timestamp;
use comity_core::records::document::LinkTarget;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::view::Terms;
use comity_policy::Delivery;
use comity_store::sharing::outbox::{DeliveryCandidate, NumberedChange, PartyAccess};

use crate::policies::terms::terms_digest;

/// The release decision on one record, with its reasons.
pub(super) struct Decision {
    pub(super) delivery: Delivery,
    pub(super) because: Vec<String>,
    pub(super) until: Option<Timestamp>,
    pub(super) terms: Option<Terms>,
    pub(super) links: Vec<LinkTarget>,
}

impl Decision {
    pub(super) fn access(&self) -> Option<PartyAccess> {
        let level = self.delivery.view()?;
        Some(PartyAccess { level, shown: terms_digest(self.terms.as_ref(), &self.links), until: self.until })
    }
}

/// A numbered row, with its candidate and the decision on it.
pub(super) struct ReleasedRow {
    pub(super) row: NumberedChange,
    pub(super) candidate: Option<DeliveryCandidate>,
    pub(super) decision: Decision,
}

/// For a retraction that only keeps the numbers in order, or that was decided before.
pub(super) fn denied(because: &str) -> Decision {
    let delivery = Delivery::Nothing(NoAccess::NotReleasable);
    Decision { delivery, because: vec![because.to_owned()], until: None, terms: None, links: Vec::new() }
}
