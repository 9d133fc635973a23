//! The items of a person's tasks, as far as notifications need them.

use std::collections::BTreeMap;

use comity_core::Timestamp;
use comity_core::messages::task::{Deadline, TaskSource};

use crate::tasks::FoundTasks;

/// One item of pending work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct PendingItem {
    /// A unique key.
    pub(super) what: String,
    pub(super) source: TaskSource,
    /// Its deadline, if it has one.
    pub(super) until: Option<Timestamp>,
    /// How long before the deadline the second reminder is sent.
    pub(super) again_days: i64,
    /// Items that share their reminders, such as ballots that were tabled together, have the same number.
    pub(super) group: Option<usize>,
}

impl PendingItem {
    /// One for each key of each item.
    pub(super) fn of(found: &FoundTasks) -> Vec<Self> {
        let (mut waiting, mut groups) = (Vec::new(), BTreeMap::new());
        for (item, &source) in found.items.iter().zip(&found.sources) {
            let group = item.group.as_ref().filter(|group| group.is_notified_once).map(|group| {
                let next = groups.len();
                *groups.entry((item.kind.word(), &group.key)).or_insert(next)
            });
            let (until, again_days) = (item.due.map(Deadline::instant), item.again_days);
            waiting.extend(item.keys.iter().map(|key| Self { what: key.clone(), source, until, again_days, group }));
        }
        waiting
    }
}
