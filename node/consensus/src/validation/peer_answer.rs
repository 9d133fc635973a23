//! Checks a peer's answer before openraft gets it: some answers would stop this node.

use crate::transport::wire::{AppendRequest, AppendResponse};
use crate::types::{LogId, Vote};

/// How much higher than the known term a term may be. Elections raise it by one. A node that lies could otherwise use up all terms and
/// prevent further elections.
pub(crate) const TERM_MAX_STEP: u64 = 1_000_000;

/// Why a peer's answer is not passed to openraft.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ImplausibleAnswer {
    /// A conflict before the first entry, where nothing can conflict.
    #[error("conflict before the first entry")]
    ConflictAtTheBeginning,
    /// A conflict at an entry that the peer had confirmed.
    #[error(
        "it confirmed entry {0} before and has it no more: its log was lost or rolled back, and it must not be believed"
    )]
    LostItsLog(u64),
    /// The vote in the answer is not higher.
    #[error("vote {answered} is not higher than {asked}")]
    NotHigher { asked: Vote, answered: Vote },
    /// The term is far too high.
    #[error("term {term} is far beyond {known}")]
    TermTooFar { term: u64, known: u64 },
}

fn term_of_answer(asked: &Vote, answered: &Vote) -> Result<(), ImplausibleAnswer> {
    let (term, known) = (answered.leader_id.term, asked.leader_id.term);
    if term > known.saturating_add(TERM_MAX_STEP) { Err(ImplausibleAnswer::TermTooFar { term, known }) } else { Ok(()) }
}

pub(crate) fn vote_answer(asked: &Vote, answered: &Vote) -> Result<(), ImplausibleAnswer> {
    term_of_answer(asked, answered)
}

/// The last entry that a peer has confirmed, and with which vote of this node.
#[derive(Debug, Default)]
pub(crate) struct ConfirmedEntries(Option<(Vote, u64)>);

impl ConfirmedEntries {
    /// Checks an answer, and remembers which entries it confirms.
    pub(crate) fn append_answer(
        &mut self,
        asked: &SentEntries,
        answer: &AppendResponse,
    ) -> Result<(), ImplausibleAnswer> {
        let confirmed = self.0.filter(|(vote, _)| *vote == asked.vote).map(|(_, index)| index);
        match (answer, asked.prev) {
            (AppendResponse::Success, _) => {
                if let Some(last) = asked.last.filter(|last| confirmed.is_none_or(|confirmed| confirmed < *last)) {
                    self.0 = Some((asked.vote, last));
                }
                Ok(())
            }
            // openraft panics at it.
            (AppendResponse::Conflict, None) => Err(ImplausibleAnswer::ConflictAtTheBeginning),
            // openraft goes on counting the peer for such an entry, or panics if its assertions are on.
            (AppendResponse::Conflict, Some(prev)) if confirmed.is_some_and(|confirmed| prev <= confirmed) => {
                Err(ImplausibleAnswer::LostItsLog(prev))
            }
            (AppendResponse::Conflict, Some(_)) => Ok(()),
            (AppendResponse::HigherVote(answered), _) if *answered > asked.vote => {
                term_of_answer(&asked.vote, answered)
            }
            (AppendResponse::HigherVote(answered), _) => {
                Err(ImplausibleAnswer::NotHigher { asked: asked.vote, answered: *answered })
            }
        }
    }
}

/// The parts of a request that are needed to check its answer: the vote, and the indexes of the previous and the last entry.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SentEntries {
    vote: Vote,
    prev: Option<u64>,
    last: Option<u64>,
}

impl SentEntries {
    /// An accepted snapshot confirms all entries up to its last one.
    pub(crate) fn snapshot(vote: Vote, last: &LogId) -> Self {
        Self { vote, prev: Some(last.index), last: Some(last.index) }
    }
}

impl From<&AppendRequest> for SentEntries {
    fn from(request: &AppendRequest) -> Self {
        let prev = request.prev_log_id.as_ref().map(|id| id.index);
        Self { vote: request.vote, prev, last: request.entries.last().map(|entry| entry.log_id.index).or(prev) }
    }
}

#[cfg(test)]
#[path = "peer_answer_tests.rs"]
mod tests;
