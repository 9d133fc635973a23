//! Linearizable reads, and the age of the state for other reads.

use std::time::Duration;

use comity_consensus::{Observes, ReadError};

use crate::agreed_list::AgreedList;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::overload::{self, Quorum};

/// How long a read waits for a quorum to confirm the current state.
const BARRIER_TIMEOUT: Duration = Duration::from_secs(5);
/// How often a read waits that long under overload. Together it is less than the usual deadline of a call.
const READ_ATTEMPTS_MAX: usize = 4;
/// The same for the approval of a set.
const SET_ATTEMPTS_MAX: usize = 100;

impl AgreedList {
    /// Waits until what this node shows contains everything that any node acknowledged before.
    ///
    /// # Errors
    /// Too few of the members' nodes answer.
    #[boxed]
    pub async fn read_barrier(&self) -> Result<(), AppError> {
        self.barrier(READ_ATTEMPTS_MAX, Quorum::Lost).await
    }

    /// A read barrier that outlasts the other members' sets.
    pub(crate) async fn read_barrier_for_batch(&self) -> Result<(), AppError> {
        self.barrier(SET_ATTEMPTS_MAX, Quorum::Stalled).await
    }

    /// `silence` is what it means if enough nodes are connected, none is late, and the log does not grow.
    async fn barrier(&self, attempts_max: usize, silence: Quorum) -> Result<(), AppError> {
        let attempt = || async {
            let before = self.commands_applied();
            let result = self.consensus.read_barrier(BARRIER_TIMEOUT).await;
            let quorum = match &result {
                _ if self.commands_applied() != before => Quorum::Working,
                Err(ReadError::NoQuorum { unheard, .. }) => {
                    let voters = self.consensus.roster(|roster| roster.voters().len());
                    match (2 * unheard.unreachable.len() < voters, unheard.late.is_empty()) {
                        (false, _) => Quorum::Lost,
                        (true, false) => Quorum::Working,
                        (true, true) => silence,
                    }
                }
                _ => Quorum::Lost,
            };
            (result.map_err(AppError::from), quorum)
        };
        overload::outlast(attempts_max, attempt).await
    }

    /// How many commands this node has applied. While the number grows, there is a quorum.
    pub(crate) fn commands_applied(&self) -> u64 {
        self.consensus.subscribe().borrow().commands
    }

    /// Checks that this node has a copy of the list.
    ///
    /// # Errors
    /// It is a recipient's node, which has none.
    pub fn ensure_holds_list(&self) -> Result<(), AppError> {
        if self.consensus.observes() { Err(Observes.into()) } else { Ok(()) }
    }

    /// How long ago this node last knew of a quorum, in milliseconds; `None` if it never did.
    pub fn list_age_ms(&self) -> Option<u64> {
        self.consensus.age_ms()
    }
}

impl From<ReadError> for AppError {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::Observes(observes) => observes.into(),
            other => Self::NoQuorum(other.to_string()),
        }
    }
}
