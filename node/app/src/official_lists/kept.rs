//! What the node keeps of the lists between calls. Each call compares it with the versions of its inputs.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use comity_core::same_subject::{Decision, Groups, Profile};
use comity_core::scope::Scope;
use comity_names::NameIndex;
use comity_store::official::Snapshot;

use crate::agreed_list::names::AgreedNames;

/// All records that an official list has or had.
#[derive(Default)]
pub(super) struct ImportedRecords {
    /// The newest snapshot of each list.
    pub(super) snapshots: Vec<Snapshot>,
    pub(super) index: NameIndex,
    /// In the order of the index.
    pub(super) profiles: Vec<Profile>,
    /// The positions of those that the newest snapshot lacks.
    pub(super) gone: BTreeSet<usize>,
}

/// The subjects of all lists.
pub(super) struct Joined {
    pub(super) imported: Arc<ImportedRecords>,
    pub(super) agreed: Arc<AgreedNames>,
    /// The position of the last judgement.
    pub(super) judged: u64,
    pub(super) decisions: Vec<Decision>,
    pub(super) groups: Arc<Groups>,
    /// Without the rules about record ids that were reused.
    pub(super) scope: Scope,
    /// Those rules, in words.
    pub(super) lapsed_rules: Vec<String>,
    /// For the position of each subject that a rule is about: whether it is in the scope, and why.
    pub(super) standing: HashMap<usize, (bool, Arc<str>)>,
}
