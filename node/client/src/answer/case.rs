//! The entry and the ballots that belong to one subject.

use comity_core::RecordId;
use comity_core::list::CaseId;
use comity_proto::v1;

use super::ballot::Ballot;
use super::entry::Entry;
use crate::connection::{Node, local_read};
use crate::refusal::CallError;
use crate::wire::parse_all;

/// Texts are left out, as in lists.
#[derive(Debug, Clone, Default)]
pub struct CaseOutline {
    pub entry: Option<Entry>,
    /// The oldest first.
    pub ballots: Vec<Ballot>,
    /// Those of the ballots that belong to the case.
    pub proposals: Vec<RecordId>,
}

impl CaseOutline {
    /// It is read from the node's own copy, so that it needs no quorum. Empty on a recipient's node, which has no list.
    pub async fn get(node: &Node, id: &CaseId) -> Result<Self, CallError> {
        if !node.row().voting {
            return Ok(Self::default());
        }
        let case = node.cases().get_case(local_read(v1::GetCaseRequest { id: id.to_string() })).await?.into_inner();
        Ok(Self {
            entry: case.entry.map(Entry::read).transpose()?,
            ballots: case.ballots.into_iter().map(Ballot::read).collect::<Result<_, _>>()?,
            proposals: parse_all("proposals", &case.proposals)?,
        })
    }
}
