//! The entry and the ballots that belong to one subject.

use comity_core::RecordId;
use comity_core::list::CaseId;
use comity_proto::v1;
use tonic::Code;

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
    /// It is read from the node's own copy, so that it needs no quorum. Empty on a recipient's node, which has no list. `None` from
    /// nodes before 0.4.0.
    pub async fn get(node: &Node, id: &CaseId) -> Result<Option<Self>, CallError> {
        if !node.row().voting {
            return Ok(Some(Self::default()));
        }
        let case = match node.cases().get_case(local_read(v1::GetCaseRequest { id: id.to_string() })).await {
            Err(status) if status.code() == Code::Unimplemented => return Ok(None),
            answer => answer?.into_inner(),
        };
        let entry = case.entry.map(Entry::read).transpose()?;
        let ballots = case.ballots.into_iter().map(Ballot::read).collect::<Result<_, _>>()?;
        Ok(Some(match parse_all("proposals", &case.proposals)? {
            proposals if proposals.is_empty() => Self::of_released_node(entry, ballots),
            proposals => Self { entry, ballots, proposals },
        }))
    }

    /// Nodes before 0.7.0 do not say which proposals belong to a case.
    pub fn of_released_node(entry: Option<Entry>, ballots: Vec<Ballot>) -> Self {
        let proposals = ballots.iter().filter_map(|ballot| ballot.proposal).collect();
        Self { entry, ballots, proposals }
    }
}
