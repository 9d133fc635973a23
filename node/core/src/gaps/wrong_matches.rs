//! The gaps that follow from people's decisions on matches.

use std::collections::BTreeSet;

use crate::gaps::gap::{Gap, GapId, GapKind};
use crate::list::Entry;
use crate::same_subject::Groups;
use crate::subject::SourceRecord;

pub(super) fn of(entry: &Entry, groups: &Groups) -> Vec<Gap> {
    let own = SourceRecord::of_entry(&entry.id);
    let gap = |kind, records: &[SourceRecord; 2], what| Gap {
        kind,
        entry: Some(entry.id.clone()),
        subject: groups.of(&own).map(|group| group.name().to_owned()).unwrap_or_default(),
        what,
        records: records.iter().filter(|record| record.entry().is_none()).cloned().collect(),
        members: BTreeSet::from([entry.proposer]),
        detail: None,
        known_as: BTreeSet::new(),
        id: GapId::of(kind, &[&own.id, &records[0].to_string(), &records[1].to_string()]),
    };
    let mixed = groups.mixed_in(&own).map(|records| {
        let [a, b] = &records;
        gap(GapKind::MixedEntry, &records, format!("it mixes {a} and {b}, which were decided to be two subjects"))
    });
    let ignored = groups.ignored().iter().filter(|it| it.entries[0] == own).map(|it| {
        let ([a, b], other) = (&it.records, &it.entries[1].id);
        let what =
            format!("the decision that {a} and {b} are one subject is ignored: it would join this entry and {other}");
        gap(GapKind::IgnoredMatch, &it.records, what)
    });
    mixed.into_iter().chain(ignored).collect()
}

/// The subjects, by their position, that lose their entry because it mixes them. They need an amendment, and not a further entry each.
pub(super) fn subjects_in_mixed<'a>(entries: impl Iterator<Item = &'a Entry>, groups: &Groups) -> BTreeSet<usize> {
    let mixed = entries.map(|entry| SourceRecord::of_entry(&entry.id)).filter(|entry| groups.mixed_in(entry).is_some());
    mixed.flat_map(|entry| groups.named_by(&entry)).filter_map(|record| groups.position(record)).collect()
}
