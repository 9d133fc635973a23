//! What a scope would bring in.

use serde::Serialize;

/// Numbers of subjects. Records that are not yet known to be about the same subject count separately.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ScopePreview {
    /// For each rule that includes, in the order of the scope.
    pub rules: Vec<RulePreview>,
    pub in_scope: u64,
    /// Selected by a rule, and excluded.
    pub excluded: u64,
    /// In this scope, and not in the one in force.
    pub added: u64,
    /// In the scope in force, and not in this one.
    pub removed: u64,
}

/// What one rule brings in, without the excluded subjects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct RulePreview {
    /// For example `legal_basis 2018/1542`.
    pub rule: String,
    pub subjects: u64,
    /// Those that no other rule brings in.
    pub only_by_this_rule: u64,
    /// The names of the first few subjects.
    pub examples: Vec<String>,
    /// A rule by text that brings in [`Self::BROAD_SUBJECTS`] or more.
    pub is_too_broad: bool,
}

impl RulePreview {
    pub const BROAD_SUBJECTS: usize = 1_000;
    pub(super) const EXAMPLES_MAX: usize = 3;
}
