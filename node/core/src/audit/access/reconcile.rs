//! Compares two members' access logs: each release by one needs a receipt by the other, and each receipt needs a release.
//!
//! Pages match if they have the same root, which covers their items. If a receipt was lost, the page was sent again with the same numbers
//! and another root. Its items are then compared by number, record, version and view.

use std::collections::BTreeMap;

use crate::audit::access::bundle::{BundleContents, InvalidBundle, LeafBytes};
use crate::audit::access::{AccessRecord, PAGE_RECEIVED, PAGE_SENT};
use crate::members::member::MemberId;
use crate::records::record::VersionId;
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// The most items of one side in memory.
pub const ITEMS_MAX: usize = 5_000_000;

/// How long after its last leaf a checkpoint is cosigned at the latest, with an allowance for different clocks.
const COSIGNED_WITHIN_MICROS: i64 = 60 * 1_000_000;

/// Why two logs cannot be compared.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Irreconcilable {
    /// A leaf cannot be read.
    #[error(transparent)]
    Leaf(#[from] InvalidBundle),
    /// The item numbers of a page are impossible.
    #[error(
        "log entry {leaf}: a page of {items} items that ends with number {last_number}: expected numbers from 1 on"
    )]
    Numbers { leaf: u64, items: usize, last_number: u64 },
    /// There are more items than fit into memory.
    #[error("more than {ITEMS_MAX} items: export both sides for a shorter time")]
    TooMany,
}

/// One item of a page, as one of the two logs names it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Item {
    /// The leaf about the page.
    pub leaf: u64,
    /// The time of the leaf, by the clock of that member.
    pub at: Timestamp,
    /// The root of the page.
    pub root: Hex32,
    /// The number that the sender gave it for this partner.
    pub number: u64,
    pub record: String,
    /// The version. `None` if the record was taken back.
    pub version: Option<VersionId>,
    /// How much of the record it shows, or `retract`.
    pub view: Option<String>,
}

impl Item {
    fn says_as(&self, other: &Self) -> bool {
        (&self.record, &self.version, &self.view) == (&other.record, &other.version, &other.view)
    }
}

/// The items in one direction, by number. Items with the same number are in the order of the log.
type Items = BTreeMap<u64, Vec<Item>>;

/// The exchange with one partner, as one member's log names it.
#[derive(Debug, Clone)]
pub struct Side {
    partner: MemberId,
    sent: Items,
    received: Items,
    count: usize,
    span: Span,
}

/// The period that a bundle covers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Span {
    /// `None` if it begins with the log.
    from: Option<Timestamp>,
    to: Option<Timestamp>,
}

impl Side {
    /// Starts with an empty log, for the exchange with this partner.
    pub fn with(partner: MemberId) -> Self {
        Self { partner, sent: Items::new(), received: Items::new(), count: 0, span: Span::default() }
    }

    /// Adds a leaf of the bundle. Ignores leaves that are not about a page of this partner.
    ///
    /// # Errors
    /// The leaf cannot be read, or there are too many items.
    pub fn take(&mut self, leaf: LeafBytes<'_>) -> Result<(), Irreconcilable> {
        let record = leaf.read()?;
        if record.member != Some(self.partner) {
            return Ok(());
        }
        let items = match record.action.as_str() {
            PAGE_SENT => &mut self.sent,
            PAGE_RECEIVED => &mut self.received,
            _ => return Ok(()),
        };
        self.count += add(items, leaf.number, record)?;
        if self.count > ITEMS_MAX { Err(Irreconcilable::TooMany) } else { Ok(()) }
    }

    /// Sets the period that the bundle covers, once it is proven. `cosigned` is the time of the first cosignature of its checkpoint.
    pub fn covers(&mut self, proven: &BundleContents, cosigned: Option<Timestamp>) {
        let (first, last) = proven.times.unzip();
        let header = &proven.header;
        // If the bundle reaches the end of the log, it also proves that nothing came between its last leaf and shortly before the
        // cosignature.
        let reached = cosigned.filter(|_| header.end == header.note.checkpoint.size);
        let reached = reached.and_then(|at| Timestamp::from_micros(at.as_micros() - COSIGNED_WITHIN_MICROS));
        // INVARIANT: the beginning of a range is proven. For selected leaves only the exporter says where the selection began. If that is
        // false, its own log will lack items.
        let from = first.or(header.asked.0).unwrap_or(Timestamp::MAX);
        self.span = Span { from: (header.first > 0).then_some(from), to: last.max(reached) };
    }

    /// How many items there are, in both directions.
    pub fn items(&self) -> usize {
        self.count
    }
}

fn add(items: &mut Items, leaf: u64, record: AccessRecord) -> Result<usize, Irreconcilable> {
    let Some(page) = record.page else { return Ok(0) };
    let count = record.touched.len();
    let before = page.last_number.checked_sub(count as u64);
    let before = before.ok_or(Irreconcilable::Numbers { leaf, items: count, last_number: page.last_number })?;
    for (touched, number) in record.touched.into_iter().zip(before.saturating_add(1)..) {
        let (at, root) = (record.at, page.root);
        let item =
            Item { leaf, at, root, number, record: touched.resource, version: touched.version, view: touched.view };
        items.entry(number).or_default().push(item);
    }
    Ok(count)
}

/// The comparison in one direction, from the sender to the receiver.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Direction {
    /// How many items are in the same page in both logs.
    pub matched: u64,
    /// How many items were received in a later page than the first in which they were sent, under the same number and unchanged.
    pub sent_again: u64,
    /// Items that were sent but never received, because another item took their number.
    pub superseded: Vec<Item>,
    /// Items that were sent, without a receipt in the other log.
    pub no_receipt: Vec<Item>,
    /// Items that were received, without a release in the other log.
    pub no_release: Vec<Item>,
    /// Pages that are in both logs with different items: (release, receipt).
    pub differ: Vec<(Item, Item)>,
    /// Releases outside the period of the receiver's bundle.
    pub releases_not_covered: Vec<Item>,
    /// Receipts outside the period of the sender's bundle.
    pub receipts_not_covered: Vec<Item>,
}

impl Direction {
    /// Whether both logs agree, as far as both bundles reach.
    pub fn agrees(&self) -> bool {
        self.no_receipt.is_empty() && self.no_release.is_empty() && self.differ.is_empty()
    }
}

/// Compares the items that `releaser` sent with those that `receiver` got.
pub fn reconcile(releaser: &Side, receiver: &Side) -> Direction {
    let mut found = Direction::default();
    let none: &[Item] = &[];
    for (number, releases) in &releaser.sent {
        let receipts = receiver.received.get(number).map_or(none, Vec::as_slice);
        if let (true, Some(release)) = (receipts.is_empty(), releases.last()) {
            // Report an item that never arrived once, however often it was sent. An item that was sent within the receiver's period cannot
            // have been received before it.
            let within = receiver.span.from.is_none_or(|from| release.at >= from);
            match reaches(receiver.span, &receiver.received, release, within) {
                true => found.no_receipt.push(release.clone()),
                false => found.releases_not_covered.push(release.clone()),
            }
            continue;
        }
        for release in releases {
            release_with_receipts(&mut found, release, releases, receipts);
        }
    }
    for (number, receipts) in &receiver.received {
        let releases = releaser.sent.get(number).map_or(none, Vec::as_slice);
        for (at, receipt) in receipts.iter().enumerate() {
            let before = receipts.get(..at).unwrap_or_default();
            // A page is logged before it is stored, and again if storing it failed.
            let is_repeated = before.iter().any(|earlier| earlier.root == receipt.root);
            if is_repeated || releases.iter().any(|release| release.root == receipt.root) {
                continue;
            }
            let within = releaser.span.from.is_none();
            match reaches(releaser.span, &releaser.sent, receipt, within) {
                true => found.no_release.push(receipt.clone()),
                false => found.receipts_not_covered.push(receipt.clone()),
            }
        }
    }
    found
}

/// Classifies a release if something with its number was received.
fn release_with_receipts(found: &mut Direction, release: &Item, releases: &[Item], receipts: &[Item]) {
    if let Some(receipt) = receipts.iter().find(|receipt| receipt.root == release.root) {
        match receipt.says_as(release) {
            true => found.matched += 1,
            false => found.differ.push((release.clone(), receipt.clone())),
        }
        return;
    }
    // Another page with this number arrived. Either it was sent, too, or its receipt is reported as one without a release.
    let arrived = releases.iter().filter(|other| receipts.iter().any(|receipt| receipt.root == other.root));
    let mut arrived = arrived.peekable();
    if arrived.peek().is_none() {
        found.no_receipt.push(release.clone());
    } else if arrived.any(|other| other.says_as(release)) {
        found.sent_again += 1;
    } else {
        found.superseded.push(release.clone());
    }
}

/// Whether a bundle must have the counterpart of an item. `within` says that the counterpart cannot be from before the bundle's period.
/// Numbers are given in order, so a number between two that the bundle has must be in it, whatever the clocks say. After the last number,
/// the clocks decide.
fn reaches(span: Span, items: &Items, item: &Item, within: bool) -> bool {
    let (lowest, highest) = (items.keys().next(), items.keys().next_back());
    let after_first = within || lowest.is_some_and(|lowest| *lowest <= item.number);
    let before_last = highest.is_some_and(|highest| item.number <= *highest) || span.to.is_some_and(|to| item.at <= to);
    after_first && before_last
}

#[cfg(test)]
#[path = "reconcile_tests.rs"]
mod tests;
