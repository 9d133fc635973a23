use std::collections::BTreeSet;

use comity_core::RecordId;
use comity_core::testing::{member, proposal_id, tries};
use proptest::prelude::*;

use super::{PageFill, Step};

const RECORDS: usize = 40;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// The partner never got it, and may not get it.
    Hidden,
    /// The partner has it as it is.
    Unchanged,
    /// It becomes an item.
    Changed,
}

#[derive(Debug, Clone)]
struct Record {
    kind: Kind,
    /// The records that link to it, and so are queued when it is sent.
    linked_from: Vec<usize>,
}

/// What happens before a page, and how it is made.
#[derive(Debug, Clone)]
struct Pull {
    queued: Vec<usize>,
    room: usize,
    /// The store gives at most so many rows at once.
    read_max: usize,
}

/// The queue of one partner. Records are known by their places in its order.
struct Outbox<'a> {
    records: &'a [Record],
    has_hidden_rows: bool,
    queue: BTreeSet<usize>,
    last_sent: Option<usize>,
}

impl<'a> Outbox<'a> {
    fn new(records: &'a [Record], has_hidden_rows: bool) -> Self {
        Self { records, has_hidden_rows, queue: BTreeSet::new(), last_sent: None }
    }

    fn enqueue(&mut self, places: &[usize]) {
        for &place in places {
            if self.has_hidden_rows || self.records[place].kind != Kind::Hidden {
                self.queue.insert(place);
            }
        }
    }

    fn page(&mut self, pull: &Pull) -> Vec<usize> {
        self.enqueue(&pull.queued);
        let mut fill = PageFill::new(self.last_sent.map(id), pull.room);
        let mut page = Vec::new();
        loop {
            match fill.next_step() {
                Step::Read { after, limit } => {
                    let first = after.map_or(0, |after| place_of(after) + 1);
                    let read = Vec::from_iter(self.queue.range(first..).copied().take(limit.min(pull.read_max)));
                    let visible = read.iter().filter(|place| self.records[**place].kind != Kind::Hidden);
                    fill.was_read(read.last().copied().map(id), visible.map(|place| (id(*place), *place)).collect());
                }
                Step::Release(rows) => {
                    let items = self.release(rows);
                    fill.was_released(items.len());
                    page.extend(items);
                }
                Step::Done => break,
            }
        }
        self.last_sent = page.last().copied().or(self.last_sent);
        page
    }

    fn release(&mut self, mut rows: Vec<usize>) -> Vec<usize> {
        self.queue.retain(|place| !rows.contains(place));
        rows.retain(|place| self.records[*place].kind == Kind::Changed);
        for &place in &rows {
            self.enqueue(&self.records[place].linked_from);
        }
        rows
    }

    fn waiting_changes(&self) -> BTreeSet<usize> {
        self.queue.iter().copied().filter(|place| self.records[*place].kind == Kind::Changed).collect()
    }
}

/// The ids are not in the order of the queue, as under a database's own collation.
fn id(place: usize) -> RecordId {
    proposal_id(member("FR"), (place * 7 % RECORDS) as u64)
}

fn place_of(record: RecordId) -> usize {
    (0..RECORDS).find(|place| id(*place) == record).unwrap()
}

fn records() -> impl Strategy<Value = Vec<Record>> {
    let kind = prop_oneof![3 => Just(Kind::Hidden), 1 => Just(Kind::Unchanged), 3 => Just(Kind::Changed)];
    let linked_from = prop::collection::vec(0..RECORDS, 0..3);
    prop::collection::vec((kind, linked_from).prop_map(|(kind, linked_from)| Record { kind, linked_from }), RECORDS)
}

fn pull() -> impl Strategy<Value = Pull> {
    let queued = prop::collection::vec(0..RECORDS, 0..25);
    (queued, 1..12_usize, 1..20_usize).prop_map(|(queued, room, read_max)| Pull { queued, room, read_max })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: tries(1_000), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn hidden_rows_never_change_a_page(records in records(), pulls in prop::collection::vec(pull(), 1..12)) {
        let mut with_hidden = Outbox::new(&records, true);
        let mut without = Outbox::new(&records, false);
        for pull in &pulls {
            prop_assert_eq!(with_hidden.page(pull), without.page(pull));
        }
    }

    /// Also while other records are queued again and again, faster than they are sent.
    #[test]
    fn every_queued_record_is_reached(records in records(), first in pull(), again in pull()) {
        let mut outbox = Outbox::new(&records, true);
        outbox.page(&first);
        outbox.enqueue(&Vec::from_iter(0..RECORDS));
        let mut waiting = outbox.waiting_changes();
        for _ in 0..RECORDS.div_ceil(again.room) {
            let page = outbox.page(&again);
            waiting.retain(|place| !page.contains(place));
        }
        prop_assert_eq!(waiting, BTreeSet::new());
    }

    #[test]
    fn a_page_is_full_or_has_every_change(records in records(), pulls in prop::collection::vec(pull(), 1..6)) {
        let mut outbox = Outbox::new(&records, true);
        for pull in &pulls {
            outbox.enqueue(&pull.queued);
            let waiting = outbox.waiting_changes();
            let page = outbox.page(pull);
            let items = BTreeSet::from_iter(page.iter().copied());
            prop_assert_eq!(items.len(), page.len(), "a record is on the page twice");
            prop_assert!(page.len() <= pull.room);
            prop_assert!(page.len() == pull.room || items.is_superset(&waiting));
        }
    }
}
