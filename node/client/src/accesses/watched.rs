//! The ids under which the log has those who saw one thing. Lists, tasks and searches show the name of a tabled
//! proposal's subject, and log only its ballot.

use comity_core::list::{BallotId, EntryId};
use comity_core::messages::reason::Reason;
use comity_core::{RecordId, RecordKind};
use comity_proto::v1;

use super::access::{Access, Part, Touch};
use crate::connection::Node;
use crate::refusal::CallError;

/// Something of which an auditor asks who saw it.
#[derive(Debug, Clone)]
pub struct WatchedResource {
    /// Its id, and then those of its ballots, or for an entry those of its whole case. Search the log for each.
    pub ids: Vec<String>,
}

impl WatchedResource {
    /// Something without ballots.
    pub fn alone(id: &str) -> Self {
        Self { ids: vec![id.to_owned()] }
    }

    /// A ballot's id, or its first digits, stands for its proposal.
    pub async fn get(node: &Node, id: &str) -> Result<Self, CallError> {
        let is_proposal = id.parse::<RecordId>().is_ok_and(|id| id.kind() == RecordKind::Proposal);
        let is_entry = id.parse::<EntryId>().is_ok();
        if !is_proposal && !is_entry && !id.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Ok(Self::alone(id));
        }
        let is_whole = is_proposal || is_entry || id.parse::<BallotId>().is_ok();
        let answer = node.audit().get_audited_ballots(v1::GetAuditedBallotsRequest { id: id.to_owned() }).await;
        match answer.map(tonic::Response::into_inner).map_err(CallError::from) {
            Ok(found) if found.ballots.is_empty() => Ok(Self::alone(id)),
            Ok(found) => {
                let first = if is_entry { id.to_owned() } else { found.proposal };
                let others = found.case_ids.into_iter().filter(|other| other != id).chain(found.ballots);
                let ids = [first].into_iter().filter(|id| !id.is_empty()).chain(others).collect();
                Ok(Self { ids })
            }
            Err(error) if is_whole && error.reason() == Some(Reason::NotFound) => Ok(Self::alone(id)),
            Err(error) => Err(error),
        }
    }

    /// Whether it is an entry, which stands for its whole case. Each row must then name its id.
    pub fn is_case(&self) -> bool {
        self.ids.first().is_some_and(|id| id.parse::<EntryId>().is_ok())
    }

    /// The ballots among the further ids.
    pub fn ballots(&self) -> impl Iterator<Item = &String> {
        self.ids.iter().skip(1).filter(|id| id.parse::<BallotId>().is_ok())
    }

    /// Whether it answers another record, whose pages show parts of it and are logged under that record's id.
    pub fn is_shown_with_another(&self) -> bool {
        let kind = self.ids.first().and_then(|id| id.parse::<RecordId>().ok()).map(|id| id.kind());
        kind.is_some_and(|kind| ![RecordKind::Proposal, RecordKind::Incident, RecordKind::Evidence].contains(&kind))
    }

    /// The rows of an access under all ids. A ballot adds none if the leaf says what was shown of its proposal.
    pub fn touches(&self, access: &Access) -> Vec<Touch> {
        let mut touches = access.touches();
        touches.retain(|touch| self.ids.contains(&touch.resource));
        let is_of_ballot = |touch: &Touch| self.ballots().any(|ballot| *ballot == touch.resource);
        // A case has several proposals, and a leaf need not name that of each ballot.
        let names_proposal =
            |touch: &Touch| !is_of_ballot(touch) && ["public_part", "name"].contains(&touch.view.as_str());
        if touches.iter().any(names_proposal)
            && (!self.is_case() || touches.iter().filter(|it| is_of_ballot(it)).count() == 1)
        {
            touches.retain(|touch| !is_of_ballot(touch));
        }
        for touch in touches.iter_mut().filter(|touch| is_of_ballot(touch)) {
            if touch.part == Part::Person && ["", "title"].contains(&touch.view.as_str()) {
                "name".clone_into(&mut touch.view);
            }
            touch.policies.extend((!self.is_case()).then(|| touch.resource.clone()));
        }
        touches
    }
}
