//! The warnings on the items of a set that an approver was shown, so that one that came later is not approved unseen.

use std::collections::BTreeSet;

use comity_core::approvals::approval::CautionCode;
use comity_core::values::canonical::Hex32;
use serde::{Deserialize, Serialize};

use crate::answer::batch_item::BatchItem;
use crate::coded::Coded;

/// Each is the number of an item, and a hash of the warning.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct ShownWarnings(BTreeSet<(usize, Hex32)>);

impl ShownWarnings {
    /// Notes that the warnings of these items were shown.
    pub fn note(&mut self, items: &[BatchItem]) {
        self.0.extend(items.iter().flat_map(|item| keys(item.number, &item.attention)));
    }

    /// Whether the item has a warning that must be shown, and was not.
    pub fn lacks_one_of(&self, item: &BatchItem) -> bool {
        keys(item.number, &item.attention).any(|key| !self.0.contains(&key))
    }
}

fn keys(number: usize, found: &[Coded<CautionCode>]) -> impl Iterator<Item = (usize, Hex32)> {
    let warnings = found.iter().filter_map(|it| it.code.as_ref()).filter(|it| it.must_be_shown());
    warnings.map(move |it| (number, Hex32(comity_core::sha256(it.to_string().as_bytes()))))
}
