//! The result of the release decision on a record.

use comity_core::Timestamp;
use comity_core::canonical::{self, Hex32};
use comity_core::document::LinkTarget;
use comity_core::release::Action as View;
use comity_core::view::Terms;
use comity_store::outbox::{Candidate, Numbered, PartyAccess};

/// The release decision on one record, with its reasons.
pub(super) struct Decision {
    pub(super) level: Option<View>,
    pub(super) because: Vec<String>,
    pub(super) until: Option<Timestamp>,
    pub(super) terms: Option<Terms>,
    pub(super) links: Vec<LinkTarget>,
}

impl Decision {
    pub(super) fn access(&self) -> Option<PartyAccess> {
        let level = self.level?;
        Some(PartyAccess { level, shown: shown(self.terms.as_ref(), &self.links), until: self.until })
    }
}

/// A numbered row, with its candidate and the decision on it.
pub(super) struct Released {
    pub(super) row: Numbered,
    pub(super) candidate: Option<Candidate>,
    pub(super) decision: Decision,
}

pub(super) fn denied(because: &str) -> Decision {
    Decision { level: None, because: vec![because.to_owned()], until: None, terms: None, links: Vec::new() }
}

/// A digest of terms and links, so that a change of only these is sent, too.
pub(super) fn shown(terms: Option<&Terms>, links: &[LinkTarget]) -> Option<Hex32> {
    if terms.is_none() && links.is_empty() {
        return None;
    }
    Some(Hex32(comity_core::sha256(&canonical::to_vec(&(terms, links)))))
}
