//! Subjects, each with its records.

use std::borrow::Borrow;
use std::collections::{HashMap, HashSet};
use std::hash::{Hash, Hasher};

use crate::list::EntryId;
use crate::official::same_subject::evidence::{Join, UniqueNumber};
use crate::official::same_subject::profile::Profile;
use crate::subjects::subject::SourceRecord;

/// A person's decision about two records.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Decision {
    pub a: SourceRecord,
    pub b: SourceRecord,
    /// Whether they are about the same subject.
    pub is_same: bool,
    pub because: String,
}

/// The records of one subject.
#[derive(Debug, Clone)]
pub struct Group {
    pub(super) profiles: Vec<Profile>,
    pub(super) joins: Vec<Join>,
}

impl Group {
    /// The profile of each record, sorted by list and id. Never empty.
    pub fn profiles(&self) -> &[Profile] {
        &self.profiles
    }

    /// The records, sorted by list and id.
    pub fn records(&self) -> impl Iterator<Item = &SourceRecord> {
        self.profiles.iter().map(Profile::record)
    }

    /// The evidence that joins them, the strongest first.
    pub fn joins(&self) -> &[Join] {
        &self.joins
    }

    /// The entry of the agreed list, if there is one. There is at most one.
    pub fn entry(&self) -> Option<EntryId> {
        self.records().find_map(SourceRecord::entry)
    }

    /// The name of the agreed entry or, without one, of the first record.
    pub fn name(&self) -> &str {
        let agreed = self.profiles.iter().find(|profile| profile.record().entry().is_some());
        agreed.or(self.profiles.first()).map_or("", Profile::name)
    }
}

/// A decision that two records are one subject, which joins nothing because they belong to two entries.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct IgnoredDecision {
    pub(crate) records: [SourceRecord; 2],
    pub(crate) entries: [SourceRecord; 2],
}

/// A profile as a key that stands for its record. It takes a tenth of the memory of a copy of that.
#[derive(Debug, Clone)]
pub(super) struct ByRecord(pub(super) Profile);

impl Borrow<SourceRecord> for ByRecord {
    fn borrow(&self) -> &SourceRecord {
        self.0.record()
    }
}

impl Hash for ByRecord {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.record().hash(state);
    }
}

impl PartialEq for ByRecord {
    fn eq(&self, other: &Self) -> bool {
        self.0.record() == other.0.record()
    }
}

impl Eq for ByRecord {}

/// All subjects.
#[derive(Debug, Clone, Default)]
pub struct Groups {
    pub(super) groups: Vec<Group>,
    pub(super) positions: HashMap<ByRecord, usize>,
    /// Pairs of groups that a person has decided to be different subjects.
    pub(super) different: HashSet<(usize, usize)>,
    /// Evidence that was not applied, because it would have joined records that must stay separate.
    pub(super) contested: Vec<Join>,
    /// The numbers of the documents that some list calls forged.
    pub(super) forged: Vec<UniqueNumber>,
    pub(super) ignored: Vec<IgnoredDecision>,
}

impl Groups {
    /// In the order of their first records.
    pub fn all(&self) -> &[Group] {
        &self.groups
    }

    /// The index in [`Groups::all`] of the subject of a record.
    pub fn position(&self, record: &SourceRecord) -> Option<usize> {
        self.positions.get(record).copied()
    }

    pub fn of(&self, record: &SourceRecord) -> Option<&Group> {
        self.position(record).and_then(|position| self.groups.get(position))
    }

    /// Two of these records whose subjects a person has decided to be different.
    pub fn told_apart<'a>(&self, records: impl Iterator<Item = &'a SourceRecord>) -> Option<[SourceRecord; 2]> {
        let placed: Vec<_> = records.filter_map(|record| Some((self.position(record)?, record))).collect();
        let mut pairs = placed.iter().flat_map(|a| placed.iter().map(move |b| (a, b)));
        pairs.find(|(a, b)| self.different.contains(&(a.0, b.0))).map(|(a, b)| [a.1.clone(), b.1.clone()])
    }

    /// Two records of an entry, its own included, that were told apart.
    pub(crate) fn mixed_in(&self, entry: &SourceRecord) -> Option<[SourceRecord; 2]> {
        self.told_apart(self.named_by(entry).iter().chain([entry]))
    }

    /// The other records that the text of an entry or a record names.
    pub fn named_by(&self, record: &SourceRecord) -> &[SourceRecord] {
        let profile = self.of(record).and_then(|group| group.profiles.iter().find(|it| it.record() == record));
        profile.map_or(&[], |profile| &profile.references)
    }

    pub(crate) fn ignored(&self) -> &[IgnoredDecision] {
        &self.ignored
    }
}
