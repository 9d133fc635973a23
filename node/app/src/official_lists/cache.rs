//! What the node keeps of the lists between calls. Each call compares it with the versions of its inputs.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use comity_core::Timestamp;
use comity_core::official::same_subject::{Decision, Group, Groups, Profile};
use comity_core::official::scope::Scope;
use comity_core::values::edtf::PartialDate;
use comity_names::{IndexedList, NameIndex};
use comity_store::official::Snapshot;

use crate::agreed_list::names::AgreedNames;

/// All records that one official list has or had.
pub(super) struct ImportedList {
    /// Its newest snapshot.
    pub(super) snapshot: Snapshot,
    /// The day of its first snapshot.
    pub(super) first_day: PartialDate,
    /// The days still to come on which it removes records.
    pub(super) later_delistings: Vec<PartialDate>,
    pub(super) index: NameIndex,
    /// In the order of the index.
    pub(super) profiles: Vec<Profile>,
    /// The positions of those that the newest snapshot lacks.
    pub(super) gone: BTreeSet<usize>,
    /// Whether any name in the newest snapshot is weak.
    pub(super) has_weak_name: bool,
}

/// The subjects of all lists.
pub(super) struct JoinedSubjects {
    pub(super) imported: Vec<Arc<ImportedList>>,
    pub(super) agreed: Arc<AgreedNames>,
    /// The position of the last judgement.
    pub(super) judged: u64,
    pub(super) decisions: Vec<Decision>,
    pub(super) groups: Arc<Groups>,
    /// The scope, without its rules about record ids that a list has reused.
    pub(super) scope: Scope,
    /// The rules that were left out of `scope` because their record id was reused, in words.
    pub(super) lapsed_rules: Vec<String>,
    /// For the position of each subject that a rule is about: whether it is in the scope, and why.
    pub(super) standing: HashMap<usize, (bool, Arc<str>)>,
}

impl ImportedList {
    /// Whether reading it again would give the same.
    pub(super) fn is_current(&self, newest: &[Snapshot], now: Timestamp) -> bool {
        newest.contains(&self.snapshot) && self.later_delistings.iter().all(|day| day.is_after(now))
    }
}

impl JoinedSubjects {
    pub(super) fn snapshots(&self) -> Vec<Snapshot> {
        self.imported.iter().map(|list| list.snapshot.clone()).collect()
    }

    /// Whether a subject is in the scope or on the agreed list.
    pub(super) fn is_of_concern(&self, group: &Group) -> bool {
        let position = group.records().next().and_then(|record| self.groups.position(record));
        position.and_then(|at| self.standing.get(&at)).is_some_and(|(is_in, _)| *is_in) || group.entry().is_some()
    }

    /// The imported lists and the agreed one.
    pub(super) fn lists(&self) -> Vec<IndexedList<'_>> {
        let imported = self
            .imported
            .iter()
            .map(|it| IndexedList { index: &it.index, profiles: it.profiles.iter().map(Some).collect() });
        let profiles = self.agreed.indexed.iter().map(|(_, profile)| profile.as_ref()).collect();
        imported.chain([IndexedList { index: &self.agreed.index, profiles }]).collect()
    }
}
