//! The records of one subject in all official lists.

use crate::list::Entry;
use crate::official::same_subject::{Group, Groups, Profile};
use crate::records::proposal::PublicPart;
use crate::subjects::subject::SourceRecord;

/// Including those that have left their lists.
#[derive(Debug)]
pub struct Listings<'a> {
    pub(super) name: &'a str,
    pub profiles: Vec<&'a Profile>,
    /// The records that its entry cites, and that this node has never seen, not even as a former id.
    pub(super) unseen: Vec<&'a SourceRecord>,
}

impl<'a> Listings<'a> {
    pub(super) fn of(group: &'a Group) -> Self {
        let official = group.profiles().iter().filter(|profile| profile.record().entry().is_none());
        Self { name: group.name(), profiles: official.collect(), unseen: Vec::new() }
    }

    /// Those of a listed entry.
    pub fn of_entry(entry: &Entry, groups: &'a Groups) -> Option<Self> {
        let own = SourceRecord::of_entry(&entry.id);
        Some(Self::of(groups.of(&own)?).citing(groups.named_by(&own), groups))
    }

    /// A former entry is in no group, so its subject is that of the records which its text names.
    pub fn of_former(part: &'a PublicPart, groups: &'a Groups) -> Self {
        let named = part.subject.source_records.iter().filter_map(|record| groups.of(record));
        let mut profiles = Vec::from_iter(named.flat_map(|group| Self::of(group).profiles));
        profiles.sort_unstable_by_key(|profile| profile.record());
        profiles.dedup_by_key(|profile| profile.record());
        Self { name: part.subject.primary_name(), profiles, unseen: Vec::new() }
            .citing(&part.subject.source_records, groups)
    }

    fn citing(self, cited: &'a [SourceRecord], groups: &Groups) -> Self {
        let is_former_id = |record: &SourceRecord| {
            self.profiles.iter().any(|it| it.record().list == record.list && it.references().contains(record))
        };
        let unseen = cited.iter().filter(|record| groups.of(record).is_none() && !is_former_id(record)).collect();
        Self { unseen, ..self }
    }

    pub(super) fn records(&self, is_so: impl Fn(&Profile) -> bool) -> Vec<SourceRecord> {
        self.profiles.iter().filter(|profile| is_so(profile)).map(|profile| profile.record().clone()).collect()
    }
}
