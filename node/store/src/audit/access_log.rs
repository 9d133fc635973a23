//! The access log: append-only, RFC 9162 hashing, one leaf for each access.
//!
//! [`AccessLog::append`] returns only when the leaf is on disk, so that nothing is answered that is not recorded. One task writes.
//! Appends that arrive while it writes go into its next transaction together, so that one sync serves many callers. If a transaction
//! fails, all appends in it fail and the log stays as it was. The next append tries again.
//!
//! The head is kept in memory and on disk. When the log is opened, the head is computed from the stored hashes and compared with the last
//! signed checkpoint. [`AccessLog::verify_stored`] computes everything again from the leaves.

mod append;
mod checkpoints;
mod filter;
mod handle;
mod incarnation;
mod index;
mod leaves;
mod packed;
mod proofs;
mod query;
mod salts;
mod segments;
mod state;
mod superseded;
pub(crate) mod types;
mod verify;
mod writer;

use std::sync::Arc;

use comity_core::KnownSync;
use tokio::sync::{Mutex, Notify, mpsc, watch};

pub use filter::{AccessFilter, ActionFilter, Order};
pub use handle::AccessLog;
pub use query::FoundLeaves;
pub use types::{AccessLogError, Head, Incarnation, RECORD_MAX_BYTES, StoredLeaf, Tampering, WriteProblem};
pub use verify::{FAULTS_MAX, Verification};

use crate::database::Database;
use handle::Inner;
use writer::{StateSenders, Writer};

/// The most appends that may wait. Further ones wait until there is room.
pub const QUEUE_MAX: usize = 1_024;

impl AccessLog {
    /// Continues the log that is on disk.
    pub(crate) async fn open(database: Database) -> Result<Self, AccessLogError> {
        let frontier = state::restore(&mut database.read().await?).await?;
        let run = index::resume(&database, frontier.size()).await?;
        let senders = StateSenders {
            head: watch::Sender::new(Head { size: frontier.size(), root: frontier.root() }),
            incarnation: watch::Sender::new(incarnation::restore(&mut database.read().await?).await?),
            archived: watch::Sender::new(segments::restore(&mut database.read().await?).await?),
            problem: watch::Sender::new(None),
        };
        let (head, problem) = (senders.head.subscribe(), senders.problem.subscribe());
        let (incarnation, archived) = (senders.incarnation.subscribe(), senders.archived.subscribe());
        let (appends, queue) = mpsc::channel(QUEUE_MAX);
        let closing = Arc::new(Notify::new());
        let writer = Writer::new(database.clone(), frontier, run, senders);
        let task = tokio::spawn(writer.run(queue, Arc::clone(&closing)));
        let inner =
            Inner { database, appends, head, incarnation, archived, problem, closing, writer: Mutex::new(Some(task)) };
        Ok(Self { inner: KnownSync::new(inner) })
    }
}

#[cfg(test)]
mod fault_tests;
#[cfg(test)]
mod tamper_tests;
#[cfg(test)]
mod tests;
