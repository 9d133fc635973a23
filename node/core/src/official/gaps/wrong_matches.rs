//! The gaps of entries that are not about exactly one subject of their own.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::Entry;
use crate::official::gaps::gap::{Gap, GapId, GapKind};
use crate::official::same_subject::Groups;
use crate::subjects::subject::SourceRecord;

pub(super) fn of(entry: &Entry, groups: &Groups) -> Vec<Gap> {
    let own = SourceRecord::of_entry(&entry.id);
    let gap = |kind, records: &[SourceRecord; 2], what| {
        let id = GapId::of(kind, &[&own.id, &records[0].to_string(), &records[1].to_string()]);
        Gap {
            records: records.iter().filter(|record| record.entry().is_none()).cloned().collect(),
            members: BTreeSet::from([entry.proposer]),
            ..Gap::of_entry(kind, id, &entry.id, groups.of(&own).map_or("", |group| group.name()), what)
        }
    };
    let mixed = groups.mixed_in(&own).map(|records| {
        let [a, b] = &records;
        gap(GapKind::MixedEntry, &records, format!("it mixes {a} and {b}, which were decided to be two subjects"))
    });
    let ignored = groups.ignored().iter().filter(|it| it.entries[0] == own).map(|it| {
        let ([a, b], other) = (&it.records, &it.entries[1].id);
        let what =
            format!("the decision that {a} and {b} are one subject is ignored: it would join this entry and {other}");
        let records = vec![a.clone(), b.clone(), it.entries[1].clone()];
        Gap { records, ..gap(GapKind::IgnoredMatch, &it.records, what) }
    });
    mixed.into_iter().chain(ignored).collect()
}

/// The gap of two entries that seem to be about one subject. `None` if a person has told them apart.
pub fn duplicate_entry(older: &Entry, newer: &Entry, groups: &Groups) -> Option<Gap> {
    let records = [older, newer].map(|entry| SourceRecord::of_entry(&entry.id));
    let [first, second] = records.each_ref().map(|record| groups.of(record).map_or("", |group| group.name()));
    let id = GapId::of(GapKind::DuplicateEntry, &[&older.id.to_string(), &newer.id.to_string()]);
    let what = format!("it seems to be about the same subject as {} ({first})", older.id);
    groups.told_apart(records.iter()).is_none().then(|| Gap {
        records: vec![SourceRecord::of_entry(&older.id)],
        members: BTreeSet::from([older.proposer, newer.proposer]),
        ..Gap::of_entry(GapKind::DuplicateEntry, id, &newer.id, second, what)
    })
}

/// The subjects, by their position, that lose their entry because it mixes them or names a record of another entry.
/// They need an amendment or a merger, and not a further entry each.
pub(super) fn subjects_of_contested<'a>(entries: impl Iterator<Item = &'a Entry>, groups: &Groups) -> BTreeSet<usize> {
    let entries: Vec<SourceRecord> = entries.map(|entry| SourceRecord::of_entry(&entry.id)).collect();
    let mut named_by: BTreeMap<&SourceRecord, BTreeSet<&SourceRecord>> = BTreeMap::new();
    for entry in &entries {
        for record in groups.named_by(entry) {
            named_by.entry(record).or_default().insert(entry);
        }
    }
    let sharing = named_by.into_values().filter(|entries| entries.len() > 1).flatten();
    let contested = sharing.chain(entries.iter().filter(|entry| groups.mixed_in(entry).is_some()));
    contested.flat_map(|entry| groups.named_by(entry)).filter_map(|record| groups.position(record)).collect()
}
