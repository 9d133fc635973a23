//! The status of a proposal, from its record and its latest ballot.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::{BallotId, BallotOutcome, EntryId};
use comity_core::{RecordId, RecordKind};
use comity_proto::v1;

use super::ballot::{Ballot, BallotKind, BallotState};
use super::record::{Record, RecordState};
use crate::coded::Coded;
use crate::connection::{Node, local_read};
use crate::refusal::CallError;

/// The most ballots in one answer, and the most proposals in one request.
const PAGE_MAX: u8 = 200;
/// The most calls for one list of proposals.
const CALLS_MAX: usize = 10_000;

/// What became of a proposal, this member's or a partner's. Other kinds of records never have a status with a ballot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProposalStatus {
    Draft,
    Shared,
    /// A partner's, without a ballot that this node knows.
    Received,
    /// Its ballot is open.
    Tabled {
        ballot: BallotId,
        amends: Option<EntryId>,
    },
    /// It created or amended the entry, which may have been delisted since.
    Adopted {
        ballot: BallotId,
        entry: EntryId,
        is_amendment: bool,
    },
    /// It was tabled for an entry that the members have annulled since.
    Annulled {
        ballot: BallotId,
        entry: EntryId,
    },
    /// By votes, by an objection, or because the ballot lapsed.
    Rejected {
        ballot: BallotId,
        reason: Coded<BallotOutcome>,
    },
    /// The ballot was withdrawn, but not the proposal.
    BallotWithdrawn {
        ballot: BallotId,
    },
    /// It was tabled, and the node no longer has its ballot.
    NotAdopted,
    Withdrawn,
    Recalled,
    /// The node's answers are incomplete, or have a state that this client does not know.
    Unknown,
}

impl ProposalStatus {
    /// The entry that a proposal has created, or that it amends or is to amend.
    pub async fn entry_of(node: &Node, proposal: &Record) -> Result<Option<EntryId>, CallError> {
        Ok(match Self::of(node, proposal).await? {
            Self::Adopted { entry, .. } | Self::Tabled { amends: Some(entry), .. } => Some(entry),
            _ => proposal.amends.clone(),
        })
    }

    pub async fn of(node: &Node, record: &Record) -> Result<Self, CallError> {
        Ok(Self::of_all(node, std::slice::from_ref(record)).await?.pop().unwrap_or(Self::Unknown))
    }

    /// The status of each record, in the same order. The ballots of all are fetched together.
    ///
    /// Like the records, they are read from the node's own copy, so that this works without a quorum.
    pub async fn of_all(node: &Node, records: &[Record]) -> Result<Vec<Self>, CallError> {
        let mut search = BallotSearch::new(records, node.row().voting);
        for _ in 0..CALLS_MAX {
            let Some(request) = search.request() else { break };
            search.add(node.ballots().list_ballots(local_read(request)).await?.into_inner())?;
        }
        Ok(records.iter().map(|record| Self::derive(record, search.found.get(&record.id))).collect())
    }

    /// The status by the ballots of its case, which begin with the oldest.
    pub fn among(record: &Record, ballots: &[Ballot]) -> Self {
        Self::derive(record, ballots.iter().rev().find(|ballot| ballot.proposal == Some(record.id)))
    }

    fn derive(record: &Record, latest: Option<&Ballot>) -> Self {
        match (record.state, latest) {
            (RecordState::Draft, _) => Self::Draft,
            (RecordState::Shared, _) => Self::Shared,
            (RecordState::Withdrawn, _) => Self::Withdrawn,
            (RecordState::Recalled, _) => Self::Recalled,
            (RecordState::Unknown, _) => Self::Unknown,
            (RecordState::Tabled | RecordState::Received, Some(ballot)) => Self::of_ballot(ballot),
            (RecordState::Tabled, None) if record.ballot.is_none() => Self::NotAdopted,
            // Its ballot is open or adopted it, and the node does not say which.
            (RecordState::Tabled, None) => Self::Unknown,
            (RecordState::Received, None) => Self::Received,
        }
    }

    fn of_ballot(latest: &Ballot) -> Self {
        let (ballot, entry) = (latest.id, latest.entry.clone());
        let is_amendment = latest.kind == BallotKind::Amend;
        match latest.state {
            _ if latest.annulled => entry.map_or(Self::Unknown, |entry| Self::Annulled { ballot, entry }),
            BallotState::Open => Self::Tabled { ballot, amends: entry.filter(|_| is_amendment) },
            BallotState::Adopted => entry.map_or(Self::Unknown, |entry| Self::Adopted { ballot, entry, is_amendment }),
            BallotState::Rejected => {
                latest.outcome.clone().map_or(Self::Unknown, |reason| Self::Rejected { ballot, reason })
            }
            BallotState::Withdrawn => Self::BallotWithdrawn { ballot },
            BallotState::Unknown => Self::Unknown,
        }
    }

    /// Its latest ballot.
    pub fn ballot(&self) -> Option<BallotId> {
        match self {
            Self::Tabled { ballot, .. }
            | Self::Adopted { ballot, .. }
            | Self::Annulled { ballot, .. }
            | Self::Rejected { ballot, .. }
            | Self::BallotWithdrawn { ballot } => Some(*ballot),
            Self::Draft
            | Self::Shared
            | Self::Received
            | Self::NotAdopted
            | Self::Withdrawn
            | Self::Recalled
            | Self::Unknown => None,
        }
    }
}

/// Finds the latest ballot of each proposal in the node's list of ballots, which begins with the newest.
struct BallotSearch {
    wanted: BTreeSet<RecordId>,
    found: BTreeMap<RecordId, Ballot>,
    /// `None` at the end of the list.
    page_token: Option<String>,
}

impl BallotSearch {
    /// A recipient's node has no list, and so no ballots.
    fn new(records: &[Record], has_list: bool) -> Self {
        let may_have_ballot = |record: &&Record| {
            record.kind == RecordKind::Proposal && matches!(record.state, RecordState::Tabled | RecordState::Received)
        };
        let wanted = records.iter().filter(may_have_ballot).map(|record| record.id).collect();
        Self { wanted, found: BTreeMap::new(), page_token: has_list.then(String::new) }
    }

    /// `None` if the search is complete.
    fn request(&self) -> Option<v1::ListBallotsRequest> {
        let page_token = self.page_token.clone().filter(|_| self.found.len() < self.wanted.len())?;
        let missing = self.wanted.iter().filter(|proposal| !self.found.contains_key(proposal));
        let fits = self.wanted.len() - self.found.len() <= usize::from(PAGE_MAX);
        let proposals = if fits { missing.map(ToString::to_string).collect() } else { Vec::new() };
        Some(v1::ListBallotsRequest { page_size: PAGE_MAX.into(), page_token, proposals, ..Default::default() })
    }

    /// A page has the ballots of other proposals, too, if too many are wanted for a filter.
    fn add(&mut self, page: v1::ListBallotsResponse) -> Result<(), CallError> {
        for ballot in page.ballots {
            let proposal = ballot.proposal.parse().ok();
            if let Some(proposal) = proposal.filter(|id| self.wanted.contains(id) && !self.found.contains_key(id)) {
                self.found.insert(proposal, Ballot::read(ballot)?);
            }
        }
        self.page_token = Some(page.next_page_token).filter(|token| !token.is_empty());
        Ok(())
    }
}
