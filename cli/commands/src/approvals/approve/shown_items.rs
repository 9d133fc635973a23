//! What a person was shown of the items of a set, on any page. Items are named by their numbers.

use std::collections::{BTreeMap, BTreeSet};

use comity_client::answer::ShownWarnings;
use serde::{Deserialize, Serialize};

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct ShownItems {
    /// The order when the person began to read, so that no item moves to a page that was read. Empty before that.
    pub(super) order: Vec<usize>,
    /// The items whose texts were shown, each with its version if it has one.
    pub(super) versions: BTreeMap<usize, Option<String>>,
    /// Those that were shown as items that will not be done, also in the summary.
    pub(super) prevented: BTreeSet<usize>,
    #[serde(default)]
    pub(super) warnings: ShownWarnings,
}

impl ShownItems {
    /// Takes this order, unless there is one already.
    pub(super) fn begin(&mut self, order: impl Iterator<Item = usize>) {
        if self.order.is_empty() {
            self.order.extend(order);
        }
    }

    /// Notes that the text of an item was shown.
    pub(super) fn note(&mut self, number: usize, version: Option<String>, is_prevented: bool) {
        self.versions.insert(number, version);
        if is_prevented {
            self.prevented.insert(number);
        } else {
            self.prevented.remove(&number);
        }
    }

    /// A warning if some of these items were never shown. Each comes with whether it needs attention.
    pub(super) fn never_shown(&self, items: impl Iterator<Item = (usize, bool)>) -> Option<String> {
        let unseen: Vec<_> = items.filter(|(number, _)| !self.versions.contains_key(number)).collect();
        let (count, attention) = (unseen.len(), unseen.iter().filter(|(_, needs_attention)| *needs_attention).count());
        (count > 0).then(|| format!("warning: items whose texts were never shown to you here: {count} ({attention} with something that needs attention)"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_order_is_kept_and_items_that_were_never_shown_are_counted() {
        let mut shown = ShownItems::default();
        shown.begin([3, 1, 2].into_iter());
        shown.note(3, None, true);
        let mut shown: ShownItems = serde_json::from_value(serde_json::json!(shown)).unwrap();
        shown.begin([2, 3, 1].into_iter());
        assert_eq!((&shown.order, &shown.prevented), (&vec![3, 1, 2], &[3].into()));
        let warning = shown.never_shown([(1, false), (2, true), (3, true)].into_iter()).unwrap();
        assert!(warning.ends_with("2 (1 with something that needs attention)"), "{warning}");
        shown.note(3, None, false);
        assert!(shown.prevented.is_empty() && shown.never_shown([(3, true)].into_iter()).is_none());
    }
}
