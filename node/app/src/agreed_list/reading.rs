//! Linearizable reads, and the age of the state for other reads.

use std::time::Duration;

use comity_consensus::{Observes, ReadError};

use crate::agreed_list::AgreedList;
use crate::boxed::boxed;
use crate::error::AppError;

/// How long a read waits for a quorum to confirm the current state.
const BARRIER_TIMEOUT: Duration = Duration::from_secs(5);

impl AgreedList {
    /// Waits until what this node shows contains everything that any node acknowledged before.
    ///
    /// # Errors
    /// Too few of the members' nodes answer.
    #[boxed]
    pub async fn read_barrier(&self) -> Result<(), AppError> {
        Ok(self.consensus.read_barrier(BARRIER_TIMEOUT).await?)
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
