//! Which items of a set a person has opened and struck. It is kept in memory, also after a session has ended, and has no texts.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Mutex, PoisonError};

use comity_client::answer::ShownWarnings;
use comity_core::approvals::approval::ApprovalId;

/// How many reviews are kept. A new one replaces the one that was not used for the longest time.
const REVIEWS_MAX: usize = 1_024;

/// By person and approval, the one that was used last at the end.
#[derive(Default)]
pub(crate) struct Reviews(Mutex<VecDeque<(String, ApprovalId, Review)>>);

/// Items are named by their numbers.
#[derive(Debug, Clone, Default)]
pub(crate) struct Review {
    /// The order of the items when the person began to read, so that none moves to a page that was read. Empty before that.
    pub(crate) order: Vec<usize>,
    /// The items that were shown, each with the digest of its command to sign.
    pub(crate) opened: BTreeMap<usize, String>,
    /// Those of them that were last shown as items that will not be done.
    pub(crate) prevented: BTreeSet<usize>,
    pub(crate) warnings: ShownWarnings,
    pub(crate) struck: BTreeSet<usize>,
}

impl Reviews {
    /// Reads or changes a review.
    pub(crate) fn with<T>(&self, person: &str, id: &ApprovalId, change: impl FnOnce(&mut Review) -> T) -> T {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let known = all.iter().position(|(who, approval, _)| who == person && approval == id);
        let mut review = known.and_then(|place| all.remove(place)).map(|(_, _, review)| review).unwrap_or_default();
        let result = change(&mut review);
        if !review.order.is_empty() {
            all.push_back((person.to_owned(), id.clone(), review));
        }
        if all.len() > REVIEWS_MAX {
            all.pop_front();
        }
        result
    }
}

impl Review {
    /// Notes how an item was shown.
    pub(crate) fn open(&mut self, number: usize, digest: String, is_prevented: bool) {
        self.opened.insert(number, digest);
        if is_prevented {
            self.prevented.insert(number);
        } else {
            self.prevented.remove(&number);
        }
    }

    /// Whether a yes would approve an item that was shown as one that will not be done.
    pub(crate) fn was_shown_prevented(&self, number: usize) -> bool {
        self.prevented.contains(&number) && !self.struck.contains(&number)
    }

    /// Of the items on one page, exactly the `ticked` ones are struck. Those on other pages stay as they are.
    pub(crate) fn strike(&mut self, on_page: &BTreeSet<usize>, ticked: &BTreeSet<usize>) {
        self.struck.retain(|number| !on_page.contains(number));
        self.struck.extend(on_page.intersection(ticked));
    }

    /// The numbers of the struck items, separated by commas.
    pub(crate) fn struck_text(&self) -> String {
        self.struck.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
    }

    /// Whether the item was shown with another command to sign than it has now.
    pub(crate) fn was_shown_otherwise(&self, number: usize, digest: &str) -> bool {
        !digest.is_empty() && self.opened.get(&number).is_some_and(|shown| shown != digest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn struck_items_are_kept_across_pages_for_one_person() {
        let (reviews, id) = (Reviews::default(), "A-7K3M9QXT".parse().unwrap());
        reviews.with("ada", &id, |review| review.order = vec![1, 2, 3, 4]);
        for (on_page, ticked, struck) in [([1, 2], [1, 2], "1,2"), ([3, 4], [4, 9], "1,2,4"), ([1, 2], [2, 2], "2,4")] {
            reviews.with("ada", &id, |review| review.strike(&on_page.into(), &ticked.into()));
            assert_eq!(reviews.with("ada", &id, |review| review.struck_text()), struck);
        }
        assert_eq!(reviews.with("max", &id, |review| review.struck_text()), "");
    }

    #[test]
    fn an_item_counts_as_prevented_until_it_is_shown_otherwise_or_struck() {
        let mut review = Review::default();
        (1..=3).for_each(|number| review.open(number, String::new(), true));
        review.open(2, String::new(), false);
        review.struck.insert(3);
        assert_eq!([1, 2, 3].map(|number| review.was_shown_prevented(number)), [true, false, false]);
    }

    #[test]
    fn a_command_that_differs_from_the_one_shown_is_noticed() {
        let review = Review { opened: [(1, "ab".to_owned()), (2, String::new())].into(), ..Review::default() };
        assert!(review.was_shown_otherwise(1, "cd") && review.was_shown_otherwise(2, "cd"));
        assert!(!review.was_shown_otherwise(1, "ab") && !review.was_shown_otherwise(1, ""));
    }
}
