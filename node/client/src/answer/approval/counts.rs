//! How many items a set has, and how far they are.

use comity_proto::v1;
use serde::Serialize;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct ApprovalBatch {
    pub items: usize,
    /// How many items need attention. Only while the set waits, and not in lists.
    pub attention: usize,
    pub done: usize,
    pub not_done: usize,
    pub struck: usize,
    /// The ids of the proposals, ballots or entries whose items have no result yet and are not struck.
    #[serde(skip)]
    pub resources: Vec<String>,
}

impl From<v1::ApprovalSet> for ApprovalBatch {
    fn from(set: v1::ApprovalSet) -> Self {
        Self {
            items: set.items as usize,
            attention: set.attention as usize,
            done: set.done as usize,
            not_done: set.not_done as usize,
            struck: set.struck as usize,
            resources: set.resources,
        }
    }
}
