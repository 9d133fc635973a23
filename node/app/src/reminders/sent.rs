//! The reminders that were sent.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::messages::task::TaskSource;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{Timestamp, sha256};
use serde::{Deserialize, Serialize};

use crate::reminders::waiting::PendingItem;

/// How many hexadecimal digits of a digest identify an item.
const DIGEST_DIGITS: usize = 16;
/// How long a reminder also counts for ballots of the same group that arrive after it.
const ARRIVAL_MAX_SECONDS: i64 = 15 * 60;
/// How much later than the first deadline of a group a deadline may be, to share its second reminder.
const DEADLINES_APART_MAX_SECONDS: i64 = 86_400;

/// Sent reminders, by person and then by item. Items that are no longer pending are removed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SentReminders(BTreeMap<String, BTreeMap<String, Times>>);

/// The reminders that a person got for one item.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Times {
    first: Timestamp,
    /// Whether the second reminder was sent.
    again: bool,
    /// `None` in the note of a released version, until the item is seen again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    source: Option<TaskSource>,
}

/// The items that a person must be reminded of.
pub(super) type DueItems = BTreeMap<String, Times>;

impl SentReminders {
    /// An unreadable note, as after a downgrade, counts as empty: a repeated reminder is better than none.
    pub(super) fn from_json(text: &str) -> Self {
        canonical::from_slice(text.as_bytes()).unwrap_or_default()
    }

    pub(super) fn to_json(&self) -> String {
        // INVARIANT: what `to_vec` writes is UTF-8.
        String::from_utf8_lossy(&canonical::to_vec(self)).into_owned()
    }

    /// Forgets all other people.
    pub(super) fn keep_only(&mut self, people: &BTreeSet<String>) {
        self.0.retain(|person, _| people.contains(person));
    }

    /// Counts new ballots as reminded of, if the person has just been reminded of others of their group. Returns whether there were any.
    pub(super) fn add_late_arrivals(&mut self, person: &str, waiting: &[PendingItem], now: Timestamp) -> bool {
        let Some(known) = self.0.get_mut(person) else { return false };
        let grouped: Vec<_> = waiting.iter().filter_map(|it| Some((it.group?, digest(&it.what)))).collect();
        let is_recent = |times: &&Times| now.as_seconds() - times.first.as_seconds() <= ARRIVAL_MAX_SECONDS;
        let recent: BTreeMap<usize, Timestamp> = grouped
            .iter()
            .filter_map(|(group, what)| Some((*group, known.get(what).filter(is_recent)?.first)))
            .collect();
        let before = known.len();
        for (group, what) in grouped {
            if let Some(&first) = recent.get(&group) {
                known.entry(what).or_insert(Times { first, again: false, source: None });
            }
        }
        known.len() > before
    }

    /// Forgets a person's items that are no longer pending. Those of `unread` sources may still be, and stay.
    pub(super) fn forget_ended(&mut self, person: &str, waiting: &[PendingItem], unread: &BTreeSet<TaskSource>) {
        let pending: BTreeMap<String, TaskSource> = waiting.iter().map(|it| (digest(&it.what), it.source)).collect();
        self.0.entry(person.to_owned()).or_default().retain(|what, times| {
            times.source = pending.get(what).copied().or(times.source);
            pending.contains_key(what) || times.source.map_or(!unread.is_empty(), |source| unread.contains(&source))
        });
    }

    /// The items to remind a person of now.
    pub(super) fn due_items(&mut self, person: &str, waiting: &[PendingItem], now: Timestamp) -> DueItems {
        let waiting: BTreeMap<String, &PendingItem> = waiting.iter().map(|it| (digest(&it.what), it)).collect();
        let known = self.0.entry(person.to_owned()).or_default();
        let is_due_again = |it: &PendingItem, times: &Times| !times.again && is_time_to_remind(it, times.first, now);
        // For each group: a deadline of which the person is reminded now.
        let deadlines: BTreeMap<usize, Timestamp> = waiting
            .iter()
            .filter(|(what, it)| known.get(*what).is_some_and(|times| is_due_again(it, times)))
            .filter_map(|(_, it)| it.group.zip(it.until))
            .collect();
        let is_with_group = |it: &PendingItem| {
            let both = it.until.zip(it.group.and_then(|group| deadlines.get(&group)));
            both.is_some_and(|(own, other)| own.as_seconds() - other.as_seconds() <= DEADLINES_APART_MAX_SECONDS)
        };
        let due_items = waiting.into_iter().filter_map(|(what, it)| match known.get(&what) {
            None => Some((what, Times { first: now, again: false, source: Some(it.source) })),
            Some(times) if is_due_again(it, times) || (!times.again && is_with_group(it)) => {
                Some((what, Times { again: true, ..*times }))
            }
            Some(_) => None,
        });
        due_items.collect()
    }

    pub(super) fn add(&mut self, person: &str, due_items: DueItems) {
        self.0.entry(person.to_owned()).or_default().extend(due_items);
    }
}

/// The second reminder is due `again_days` before the deadline, but no earlier than halfway between the first and the
/// deadline.
fn is_time_to_remind(it: &PendingItem, first: Timestamp, now: Timestamp) -> bool {
    let Some(until) = it.until else { return false };
    let whole = until.as_seconds() - first.as_seconds();
    let before = it.again_days.saturating_mul(86_400).min(whole / 2);
    now < until && now.as_seconds() >= until.as_seconds() - before
}

fn digest(what: &str) -> String {
    Hex32(sha256(what.as_bytes())).to_string().chars().take(DIGEST_DIGITS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PERSON: &str = "approver/desk-2";

    fn at(text: &str) -> Timestamp {
        text.parse().unwrap()
    }

    fn pending(what: &str, until: Option<&str>) -> PendingItem {
        PendingItem {
            what: what.to_owned(),
            source: TaskSource::Ballots,
            until: until.map(at),
            again_days: 2,
            group: None,
        }
    }

    /// How many items are due at `now`. Marks them as sent, and reloads the state from its JSON.
    fn tell(told: &mut SentReminders, waiting: &[PendingItem], now: &str) -> usize {
        told.forget_ended(PERSON, waiting, &BTreeSet::new());
        told.add_late_arrivals(PERSON, waiting, at(now));
        let due_items = told.due_items(PERSON, waiting, at(now));
        let count = due_items.len();
        told.add(PERSON, due_items);
        *told = SentReminders::from_json(&told.to_json());
        count
    }

    #[test]
    fn reminders_are_sent_at_the_start_and_two_days_before_the_deadline() {
        let (mut told, one) = (SentReminders::default(), [pending("approval/A-1", Some("2027-03-15T12:00:00Z"))]);
        assert_eq!(tell(&mut told, &one, "2027-03-01T12:00:00Z"), 1);
        assert_eq!(tell(&mut told, &one, "2027-03-01T12:01:00Z"), 0);
        assert_eq!(tell(&mut told, &one, "2027-03-13T11:59:59Z"), 0);
        assert_eq!(tell(&mut told, &one, "2027-03-13T12:00:00Z"), 1);
        assert_eq!(tell(&mut told, &one, "2027-03-14T12:00:00Z"), 0);
        // Two new items give one message.
        let more = [&one[..], &[pending("ballot/1", None), pending("ballot/2", None)]].concat();
        assert_eq!(tell(&mut told, &more, "2027-03-14T12:01:00Z"), 2);
        assert_eq!(tell(&mut told, &more, "2029-03-14T12:01:00Z"), 0);
    }

    #[test]
    fn ballots_that_were_tabled_together_share_both_reminders() {
        let ballot = |what, group, until| PendingItem { group: Some(group), ..pending(what, Some(until)) };
        let all = [
            ballot("ballot/1", 0, "2027-03-15T12:00:00Z"),
            ballot("ballot/2", 0, "2027-03-15T12:05:00Z"),
            ballot("ballot/3", 1, "2027-03-15T12:05:00Z"),
            ballot("ballot/4", 0, "2027-03-25T12:00:00Z"),
        ];
        let mut told = SentReminders::default();
        assert_eq!(tell(&mut told, &all[..1], "2027-03-01T12:00:00Z"), 1);
        assert_eq!(tell(&mut told, &all[..2], "2027-03-01T12:01:00Z"), 0);
        assert_eq!(tell(&mut told, &all[..3], "2027-03-01T12:02:00Z"), 1, "of another group");
        assert_eq!(tell(&mut told, &all, "2027-03-01T12:16:00Z"), 1, "long after the reminder");
        assert_eq!(tell(&mut told, &all, "2027-03-13T12:00:00Z"), 2);
        assert_eq!(tell(&mut told, &all, "2027-03-13T12:05:00Z"), 1, "of the other group");
        assert_eq!(tell(&mut told, &all, "2027-03-23T12:00:00Z"), 1, "with a much later deadline");
    }

    #[test]
    fn a_short_deadline_gets_its_second_reminder_halfway_and_none_afterwards() {
        let (mut told, short) = (SentReminders::default(), [pending("ballot/1", Some("2027-03-01T18:00:00Z"))]);
        assert_eq!(tell(&mut told, &short, "2027-03-01T12:00:00Z"), 1);
        assert_eq!(tell(&mut told, &short, "2027-03-01T14:59:59Z"), 0);
        let mut late = told.clone();
        assert_eq!(tell(&mut told, &short, "2027-03-01T15:00:00Z"), 1);
        assert_eq!(tell(&mut late, &short, "2027-03-01T18:00:00Z"), 0);
    }

    #[test]
    fn a_source_that_cannot_be_read_keeps_its_own_items_and_no_others() {
        let gap = PendingItem { source: TaskSource::Gaps, ..pending("gap/1", None) };
        let (mut told, both) = (SentReminders::default(), [pending("silence/1", None), gap]);
        assert_eq!(tell(&mut told, &both, "2027-03-01T12:00:00Z"), 2);
        told.forget_ended(PERSON, &[], &[TaskSource::Gaps].into());
        let due = told.due_items(PERSON, &both, at("2027-03-02T12:00:00Z"));
        assert_eq!(Vec::from_iter(due.into_keys()), [digest("silence/1")]);
    }

    #[test]
    fn unsent_reminders_stay_due_and_finished_items_are_forgotten() {
        let (mut told, one) = (SentReminders::default(), [pending("approval/A-1", None)]);
        let now = at("2027-03-01T12:00:00Z");
        assert_eq!(told.due_items(PERSON, &one, now).len(), 1);
        assert_eq!(tell(&mut told, &one, "2027-03-01T12:00:00Z"), 1);
        assert_eq!(tell(&mut told, &[], "2027-03-01T13:00:00Z"), 0);
        assert_eq!(told.to_json(), r#"{"approver/desk-2":{}}"#);
        told.keep_only(&BTreeSet::new());
        assert_eq!(told, SentReminders::default());
    }
}
