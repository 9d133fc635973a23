//! The only task that appends. It writes many leaves in one transaction.

use std::sync::Arc;

use comity_core::audit::access::AccessLeaf;
use comity_core::signatures::merkle::Frontier;
use tokio::sync::{Notify, mpsc, watch};

use crate::audit::access_log::append::{Append, DeclaredChange, PreparedLeaf};
use crate::audit::access_log::index::{self, Run};
use crate::audit::access_log::types::{AccessLogError, Head, Incarnation, WriteProblem};
use crate::audit::access_log::{incarnation, segments, state};
use crate::copies::unconfirmed;
use crate::database::columns::sql_int;
use crate::database::sql::{Value, insert_rows_and, query};
use crate::database::{Connection, Database, WriteTransaction};
use crate::error::StoreError;
use crate::restore::history::LogPosition;

/// The most leaves in one transaction.
const BATCH_MAX_LEAVES: usize = 256;

pub(super) struct Writer {
    database: Database,
    frontier: Frontier,
    /// The search keys of the last leaves, which are not in the stored index yet.
    run: Run,
    /// Whether the last commit failed. It is unknown then whether its leaves are on disk.
    is_uncertain: bool,
    senders: StateSenders,
}

/// What others can watch.
pub(super) struct StateSenders {
    pub(super) head: watch::Sender<Head>,
    pub(super) incarnation: watch::Sender<Incarnation>,
    pub(super) archived: watch::Sender<u64>,
    pub(super) problem: watch::Sender<Option<WriteProblem>>,
}

impl Writer {
    pub(super) fn new(database: Database, frontier: Frontier, run: Run, senders: StateSenders) -> Self {
        Self { database, frontier, run, is_uncertain: false, senders }
    }

    /// Runs until every handle is dropped, or until the log is closed and nothing waits any more.
    pub(super) async fn run(mut self, mut queue: mpsc::Receiver<Append>, closing: Arc<Notify>) {
        let mut batch = Vec::with_capacity(BATCH_MAX_LEAVES);
        loop {
            let received = tokio::select! {
                biased;
                () = closing.notified() => {
                    queue.close();
                    continue;
                }
                received = queue.recv_many(&mut batch, BATCH_MAX_LEAVES) => received,
            };
            if received == 0 {
                return;
            }
            let begun = self.begin().await;
            gather(&mut queue, &mut batch).await;
            let (leaves, waiting): (Vec<_>, Vec<_>) = batch.drain(..).map(|append| (append.leaf, append.done)).unzip();
            let result = match begun {
                Ok(writing) => self.commit(writing, leaves).await,
                Err(error) => Err(error),
            };
            let problem = result.as_ref().err().map(WriteProblem::of);
            self.senders.problem.send_if_modified(|known| std::mem::replace(known, problem) != problem);
            if let Err(error) = &result {
                tracing::error!(leaves = waiting.len(), error = %cause(error), "access log not written");
            }
            for (done, offset) in waiting.into_iter().zip(0..) {
                // If the caller has stopped waiting, its leaf is in the log all the same.
                done.send(result.clone().map(|first| first + offset)).ok();
            }
        }
    }

    /// Begins the next transaction. It needs no task of its own, because nobody cancels this one.
    async fn begin(&mut self) -> Result<WriteTransaction, AccessLogError> {
        if self.is_uncertain {
            self.read_again().await?;
        }
        let begun = self.database.begin().await;
        self.is_uncertain = begun.is_err();
        begun.map_err(|error| AccessLogError::Unwritable(Arc::new(error)))
    }

    /// Writes the leaves. Returns the number of the first one.
    async fn commit(
        &mut self,
        mut writing: WriteTransaction,
        leaves: Vec<PreparedLeaf>,
    ) -> Result<u64, AccessLogError> {
        let first = self.frontier.size();
        let mut frontier = self.frontier.clone();
        let mut batch = Batch { first, ..Batch::default() };
        let mut search_keys = Vec::with_capacity(leaves.len());
        for (n, leaf) in (first..).zip(leaves) {
            batch.hashes.extend(frontier.append(leaf.hash).iter().flat_map(|hash| hash.0));
            batch.changes.extend(leaf.change.map(|change| (n, change)));
            let AccessLeaf { salt, record, annex } = leaf.leaf;
            batch.leaves.push([sql_int(n).into(), salt.0.to_vec().into(), record.into(), annex.into()]);
            search_keys.push((n, leaf.search_keys));
        }
        let changes = batch.changes.clone();
        // Archiving removes leaves from stored runs, so the present run must be stored first.
        let archives = || changes.iter().any(|(_, change)| matches!(change, DeclaredChange::Archive(_)));
        if self.run.is_full() || (!self.run.is_empty() && archives()) {
            let next = self.run.next();
            batch.run = Some(std::mem::replace(&mut self.run, next));
        }
        let written = async {
            let done = batch.insert(writing.connection()?).await;
            writing.end(done).await
        };
        // Done while the disk works. If the write fails, the index is read again.
        let indexed = async { search_keys.into_iter().for_each(|(n, search_keys)| self.run.push(n, &search_keys)) };
        let (written, ()) = tokio::join!(written, indexed);
        if let Err(error) = written {
            self.is_uncertain = true;
            return Err(AccessLogError::Unwritable(Arc::new(error)));
        }
        // INVARIANT: from here on, others can see what was written, whether or not anybody waits for it.
        for (n, change) in changes {
            match change {
                DeclaredChange::Incarnation(number) => {
                    self.senders.incarnation.send_replace(Incarnation { number, opened_by: Some(n) });
                }
                DeclaredChange::Archive(segment) => {
                    self.senders.archived.send_replace(segment.end);
                }
            }
        }
        self.advance(frontier);
        Ok(first)
    }

    async fn read_again(&mut self) -> Result<(), AccessLogError> {
        // The data must be on disk, not only in the system's memory.
        self.database.ensure_synced().await.map_err(|error| AccessLogError::Unwritable(Arc::new(error)))?;
        let on_disk = state::restore(&mut self.database.read().await?).await?;
        // INVARIANT: the log never gets shorter and never changes, whatever the disk does.
        state::expect_extends(&mut self.database.read().await?, &on_disk, &self.frontier).await?;
        self.senders.incarnation.send_replace(incarnation::restore(&mut self.database.read().await?).await?);
        self.senders.archived.send_replace(segments::restore(&mut self.database.read().await?).await?);
        self.run = index::resume(&self.database, on_disk.size()).await?;
        self.is_uncertain = false;
        self.advance(on_disk);
        Ok(())
    }

    fn advance(&mut self, frontier: Frontier) {
        self.frontier = frontier;
        let (size, root) = (self.frontier.size(), self.frontier.root());
        let incarnation = self.senders.incarnation.borrow().number;
        // Before anybody can sign this head, so that a declared loss includes every signed one.
        self.database.lease().history().saw_log(LogPosition { incarnation, size, root });
        self.senders.head.send_replace(Head { size, root });
    }
}

/// Collects more appends before the disk is used. Callers that got their answers together usually append again together, one shortly
/// after the other. Without this, the first of them would get a transaction of its own each time. Continues while new appends arrive, up
/// to a full batch.
async fn gather(queue: &mut mpsc::Receiver<Append>, batch: &mut Vec<Append>) {
    let mut before = 0;
    while before < batch.len() && batch.len() < BATCH_MAX_LEAVES {
        before = batch.len();
        // Lets other tasks run first.
        tokio::task::yield_now().await;
        while batch.len() < BATCH_MAX_LEAVES
            && let Ok(append) = queue.try_recv()
        {
            batch.push(append);
        }
    }
}

/// The innermost cause. The messages around it do not contain it.
fn cause(error: &AccessLogError) -> String {
    let mut inner: &dyn std::error::Error = error;
    while let Some(source) = inner.source() {
        inner = source;
    }
    inner.to_string()
}

#[derive(Default)]
struct Batch {
    first: u64,
    leaves: Vec<[Value; 4]>,
    hashes: Vec<u8>,
    changes: Vec<(u64, DeclaredChange)>,
    run: Option<Run>,
}

impl Batch {
    async fn insert(self, connection: &mut Connection) -> Result<(), StoreError> {
        let index = sql_int(Frontier::stored_before(self.first));
        let hashes = ("INSERT INTO access_hash (idx, hashes)", vec![index.into(), self.hashes.into()]);
        let leaves = "INSERT INTO access_leaf (n, salt, record, annex)";
        insert_rows_and(connection, leaves, "", self.leaves, Some(hashes)).await?;
        if let Some(run) = self.run {
            run.write(connection).await?;
        }
        for (n, change) in self.changes {
            match change {
                DeclaredChange::Incarnation(number) => {
                    query("INSERT INTO access_incarnation (incarnation, opened_by) VALUES ($1, $2)")
                        .bind(sql_int(number))
                        .bind(sql_int(n))
                        .execute(&mut *connection)
                        .await?;
                    // INVARIANT: after a declared loss, no received copy is shown until its originator has confirmed it.
                    unconfirmed::hide_all(connection).await?;
                    crate::sharing::policies::unconfirm_all(connection).await?;
                }
                DeclaredChange::Archive(segment) => segments::prune(connection, segment, n).await?,
            }
        }
        Ok(())
    }
}
