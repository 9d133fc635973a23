//! The handle on the access log, and how a record is appended.

use std::borrow::Borrow;
use std::sync::Arc;
use std::time::Duration;

use comity_core::KnownSync;
use comity_core::audit::access::{AccessLeaf, AccessRecord};
use tokio::sync::{Mutex, Notify, mpsc, oneshot, watch};
use tokio::task::JoinHandle;

use crate::audit::access_log::append::{Append, DeclaredChange, PreparedLeaf};
use crate::audit::access_log::types::{AccessLogError, Head, Incarnation, RECORD_MAX_BYTES, WriteProblem};
use crate::boxed::boxed;
use crate::database::Database;
use crate::database::lease::LeaseEnd;
use crate::database::reachability::Reachability;
use crate::restore::history::{LogPosition, LostWrites};

/// Longer than a node pauses between its attempts to write a log that failed.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(10);

/// The access log. Clones share one log.
#[derive(Debug, Clone)]
pub struct AccessLog {
    pub(super) inner: KnownSync<Inner>,
}

#[derive(Debug)]
pub(super) struct Inner {
    pub(super) database: Database,
    pub(super) appends: mpsc::Sender<Append>,
    pub(super) head: watch::Receiver<Head>,
    pub(super) incarnation: watch::Receiver<Incarnation>,
    /// The first leaf that is not in an archive.
    pub(super) archived: watch::Receiver<u64>,
    pub(super) problem: watch::Receiver<Option<WriteProblem>>,
    pub(super) closing: Arc<Notify>,
    pub(super) writer: Mutex<Option<JoinHandle<()>>>,
}

impl AccessLog {
    /// Appends a record. Returns the number of its leaf when it is on disk. If the caller stops waiting, the leaf is written all the
    /// same.
    ///
    /// # Errors
    /// The record is larger than [`RECORD_MAX_BYTES`], the disk failed, or the log is closed. The caller must then refuse what it wanted
    /// to record.
    pub async fn append(&self, record: impl Borrow<AccessRecord>) -> Result<u64, AccessLogError> {
        self.append_with(record.borrow(), None).await
    }

    /// Appends a record, and does what it declares.
    #[boxed]
    pub(super) async fn append_with(
        &self,
        record: &AccessRecord,
        change: Option<DeclaredChange>,
    ) -> Result<u64, AccessLogError> {
        let leaf = AccessLeaf::new(record, super::salts::next().ok_or(AccessLogError::Random)?);
        let bytes = leaf.record.len() + leaf.annex.len();
        if bytes > RECORD_MAX_BYTES {
            return Err(AccessLogError::TooLarge { bytes });
        }
        let (done, answer) = oneshot::channel();
        let append = Append { leaf: PreparedLeaf::new(record, leaf, change), done };
        self.inner.appends.send(append).await.map_err(|_| AccessLogError::Closed)?;
        answer.await.map_err(|_| AccessLogError::Closed)?
    }

    /// Whether the last append could be written. Only another append can find out that the log works again. So a caller that refuses to
    /// append while the log is not healthy must make sure that somebody else tries.
    pub fn is_healthy(&self) -> bool {
        self.write_problem().is_none()
    }

    /// Why the last append failed, if it did, or that the database's server was found unusable since.
    pub fn write_problem(&self) -> Option<WriteProblem> {
        if self.inner.appends.is_closed() {
            return Some(WriteProblem::Closed);
        }
        let database = &self.inner.database;
        if database.lease().end().is_some_and(|end| end != LeaseEnd::Taken) {
            return Some(WriteProblem::WentBack);
        }
        let outage = database.server().and_then(Reachability::outage).map(WriteProblem::of_outage);
        let problem = *self.inner.problem.borrow();
        // A write that waited in vain for the connection does not know why another statement keeps it.
        if problem == Some(WriteProblem::ServerAway) { outage.or(problem) } else { problem.or(outage) }
    }

    /// If the database's server was away or a standby and is back, waits until the log is written again, so that no call is refused for
    /// an outage that is over. Otherwise returns without waiting for the log.
    #[boxed]
    pub async fn wait_if_recovering(&self) {
        let is_outage = |problem| matches!(problem, Some(WriteProblem::ServerAway | WriteProblem::ServerReadOnly));
        if is_outage(self.write_problem())
            && let Some(server) = self.inner.database.server()
            && server.probe().await
        {
            let mut problem = self.watch_write_problem();
            let recovered = problem.wait_for(|problem| !is_outage(*problem));
            tokio::time::timeout(RECOVERY_TIMEOUT, recovered).await.ok();
        }
    }

    /// The writes that the store has lost, as far as this node has noticed that itself. A new incarnation of the log settles them.
    pub fn undeclared_losses(&self) -> Vec<LostWrites> {
        self.inner.database.lease().history().undeclared()
    }

    pub(crate) fn position(&self) -> LogPosition {
        let Head { size, root } = self.head();
        LogPosition { incarnation: self.inner.incarnation.borrow().number, size, root }
    }

    /// Changes when the log begins to fail, fails for another reason, or works again.
    pub fn watch_write_problem(&self) -> watch::Receiver<Option<WriteProblem>> {
        self.inner.problem.clone()
    }

    pub fn head(&self) -> Head {
        *self.inner.head.borrow()
    }

    /// Changes when leaves are appended.
    pub fn watch(&self) -> watch::Receiver<Head> {
        self.inner.head.clone()
    }

    /// Writes the waiting records and accepts no new ones.
    pub(crate) async fn close(&self) {
        self.inner.closing.notify_one();
        if let Some(task) = self.inner.writer.lock().await.take() {
            task.await.ok();
        }
    }
}
