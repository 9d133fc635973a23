//! Why cards were refused since their files were read. The doctor sees no card, so it asks the running node for this.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_identity::browser::CardFault;

/// Of each kind, so that strangers can neither flood the log nor crowd out the faults of real cards.
const CAUSES_MAX: usize = 32;

/// Each cause, and whether the administrator must mend it. Clones share them.
#[derive(Debug, Clone, Default)]
pub(crate) struct RefusedCards(Arc<Mutex<BTreeMap<String, bool>>>);

impl RefusedCards {
    /// Logs a cause once. `is_issued` says whether an authority under the roots has issued the card.
    pub(crate) fn note(&self, fault: &CardFault, is_issued: bool) {
        let must_be_mended = is_issued && !fault.is_wrong_choice();
        let mut causes = self.causes();
        let has_room = causes.values().filter(|kind| **kind == must_be_mended).count() < CAUSES_MAX;
        if has_room && causes.insert(fault.to_string(), must_be_mended).is_none() {
            tracing::warn!("a smart card was refused: {fault}");
        }
    }

    pub(crate) fn to_be_mended(&self) -> Vec<String> {
        self.causes().iter().filter(|(_, must_be_mended)| **must_be_mended).map(|(cause, _)| cause.clone()).collect()
    }

    pub(crate) fn forget(&self) {
        self.causes().clear();
    }

    fn causes(&self) -> MutexGuard<'_, BTreeMap<String, bool>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
