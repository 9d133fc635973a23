//! What a screening has lost since an earlier one: customers, records, or the newness of a list.
//!
//! INVARIANT: a receipt keeps what was there before a loss, so that the loss counts until it is mended or accepted.

use std::collections::BTreeMap;

use comity_core::values::edtf::PartialDate;
use serde::{Deserialize, Serialize};

use crate::list_version::{ListContent, ListVersion};
use crate::words::list_title;

/// More of a loss is no ordinary change.
const LOSS_MAX_PERCENT: u64 = 5;

/// How much a screening had.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ScreeningExtent {
    /// Those that could be checked.
    customers: u64,
    lists: BTreeMap<String, ListExtent>,
}

/// Of all files of one list.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ListExtent {
    records: u64,
    date: Option<PartialDate>,
    /// Of the agreed list.
    position: Option<u64>,
}

/// Whether more than a twentieth is gone.
pub fn has_dwindled(before: u64, after: u64) -> bool {
    before.saturating_sub(after) * 100 > before * LOSS_MAX_PERCENT
}

impl ScreeningExtent {
    pub(super) fn of(customers: u64, versions: &[ListVersion]) -> Self {
        let mut lists = BTreeMap::<String, ListExtent>::new();
        for version in versions {
            let list = lists.entry(version.list.clone()).or_default();
            list.records += version.entries as u64;
            list.date = list.date.max(version.date);
            if let ListContent::Agreed { size, .. } = version.content {
                list.position = Some(size);
            }
        }
        Self { customers, lists }
    }

    /// What a later screening has lost of this, in words, and what the one after that must have.
    pub(super) fn losses(&self, now: &Self) -> (Vec<String>, Self) {
        let mut losses = Vec::new();
        let mut due = now.clone();
        if has_dwindled(self.customers, now.customers) {
            losses.push(format!("the checked customers have dwindled from {} to {}", self.customers, now.customers));
            due.customers = self.customers;
        }
        for (name, before) in &self.lists {
            if let Some(loss) = before.loss(&list_title(name), now.lists.get(name)) {
                losses.push(loss);
                due.lists.insert(name.clone(), *before);
            }
        }
        (losses, due)
    }
}

impl ListExtent {
    fn loss(&self, name: &str, now: Option<&Self>) -> Option<String> {
        let Some(now) = now else { return Some(format!("{name} is missing")) };
        match (self.date.zip(now.date), self.position.zip(now.position)) {
            (_, Some((before, after))) if after < before => {
                Some(format!("{name} is at version {after}, and was at {before} before"))
            }
            // The agreed list proves what it has lost, and members' folders of one position have different dates.
            (_, Some(_)) => None,
            (Some((before, after)), None) if after < before => {
                Some(format!("{name} is of {after}, and was of {before} before"))
            }
            _ => has_dwindled(self.records, now.records)
                .then(|| format!("the records of {name} have dwindled from {} to {}", self.records, now.records)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn extent(customers: u64, lists: &[(&str, usize, &str)]) -> ScreeningExtent {
        let version = |&(list, entries, date): &(&str, usize, &str)| {
            let content = ListContent::Files { format: String::new(), sha256: Vec::new() };
            ListVersion { list: list.to_owned(), date: date.parse().ok(), entries, content }
        };
        ScreeningExtent::of(customers, &Vec::from_iter(lists.iter().map(version)))
    }

    #[test]
    fn each_loss_counts_on_later_days_until_it_is_mended() {
        let whole = extent(40, &[("un", 100, "2026-03-02"), ("us", 100, "")]);
        for (day, count) in [
            (extent(38, &[("un", 95, "2026-03-02"), ("us", 60, ""), ("us", 40, "")]), 0),
            (extent(37, &[("un", 100, "2026-03-03"), ("us", 100, "")]), 1),
            (extent(40, &[("un", 100, "2020-03-20"), ("us", 94, "")]), 2),
            (extent(40, &[("us", 100, "")]), 1),
        ] {
            let (losses, due) = whole.losses(&day);
            assert_eq!(losses.len(), count, "{losses:?}");
            assert_eq!(due.losses(&day).0, losses);
            assert_eq!(due.losses(&extent(41, &[("un", 100, "2026-03-04"), ("us", 100, "")])).0, [""; 0]);
        }
    }
}
