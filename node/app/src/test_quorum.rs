//! A lost quorum, for a test node that decides alone: other nodes hold its commands, and may commit them later.

use std::sync::{Arc, Mutex};

use comity_consensus::Consensus;
use comity_core::list::Submission;

use crate::error::AppError;

/// Clones share the commands. There are none while there is a quorum.
#[derive(Debug, Clone, Default)]
pub(crate) struct TestQuorum(Arc<Mutex<Option<Vec<Submission>>>>);

impl TestQuorum {
    pub(crate) fn lose(&self) {
        self.0.lock().unwrap().get_or_insert_default();
    }

    pub(crate) fn is_lost(&self) -> bool {
        self.0.lock().unwrap().is_some()
    }

    pub(crate) fn hold_if_lost(&self, submission: &Submission) -> Result<(), AppError> {
        let mut held = self.0.lock().unwrap();
        let Some(held) = held.as_mut() else { return Ok(()) };
        held.push(submission.clone());
        Err(AppError::NoQuorum("too few nodes answer".to_owned()))
    }

    /// Brings the quorum back, and returns the commands that the other nodes hold.
    pub(crate) fn restore(&self) -> Vec<Submission> {
        self.0.lock().unwrap().take().unwrap_or_default()
    }
}

/// Submits held commands as another node would. The rules may refuse them by now.
pub(crate) async fn commit(consensus: &Consensus, held: Vec<Submission>) {
    for submission in held {
        consensus.submit(submission).await.ok();
    }
}
