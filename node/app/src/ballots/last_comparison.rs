//! Keeps the newest comparison of a batch's items, so that its pages need not repeat it.

use std::sync::{Arc, Mutex, PoisonError};

use comity_core::approvals::usual_marking::UsualMarking;
use comity_core::values::canonical::Hex32;

use crate::ballots::duplicates::Duplicates;

#[derive(Debug)]
pub(crate) struct Comparison {
    pub(super) duplicates: Duplicates,
    pub(super) usual: UsualMarking,
}

/// The newest comparison, and the digest of what was compared.
#[derive(Debug, Default)]
pub(super) struct LastComparison(Mutex<Option<(Hex32, Arc<Comparison>)>>);

impl LastComparison {
    pub(super) fn get(&self, compared: Hex32) -> Option<Arc<Comparison>> {
        let last = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        last.as_ref().filter(|(digest, _)| *digest == compared).map(|(_, found)| Arc::clone(found))
    }

    pub(super) fn keep(&self, compared: Hex32, found: Arc<Comparison>) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some((compared, found));
    }
}
