//! Writes to `consensus.db`. One task writes everything that waits in one transaction, and answers after the sync.

use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use comity_core::list::PublicText;
use comity_core::values::canonical::Hex32;
use openraft::storage::IOFlushed;
use sqlx::sqlite::SqliteConnection;
use sqlx::{Connection as _, Row as _};
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;

use super::archive_rows::{self, SegmentOnDisk};
use super::commands::{self, PurgedLog};
use super::compact;
use super::leaves::Leaves;
use super::mark::{self, AccessLogMark, WitnessedHead};
use super::recent::entry_bytes;
use super::rows;
use super::state::{State, lock};
use crate::types::{Command, Entry, LogId, TypeConfig, Vote};

/// How many bytes of entries one transaction may have.
const BATCH_MAX_BYTES: usize = 8 * 1024 * 1024;
/// How long the committed position may wait for another write.
const COMMITTED_DELAY: Duration = Duration::from_millis(100);
/// How many entries one transaction purges, so that other writes do not wait long.
const PURGE_MAX_ENTRIES: u64 = 256;
/// How long to wait for readers before the write-ahead log is emptied, which removes erased texts from it. Nobody can write meanwhile.
const CHECKPOINT_BUSY_TIMEOUT_MS: u32 = 100;
/// The pause before that is tried again.
const CHECKPOINT_AGAIN_AFTER: Duration = Duration::from_secs(1);
/// After so many attempts, the reader is hardly this node itself.
const CHECKPOINT_QUIET_ATTEMPTS: u32 = 5;
const BUSY_TIMEOUT_MS: u32 = 5_000;

type Done = oneshot::Sender<io::Result<()>>;

/// A write. They are carried out in the order in which they were requested.
pub(super) enum Write {
    Append {
        entries: Vec<Entry>,
        done: IOFlushed<TypeConfig>,
    },
    Vote {
        vote: Vote,
        done: Done,
    },
    Truncate {
        from: u64,
        done: Done,
    },
    /// The committed position has changed. It is in the shared state.
    Committed,
    /// Purges the beginning of the log: in small steps, or at once if a caller waits for it.
    Purge {
        upto: LogId,
        done: Option<Done>,
    },
    /// Stores fetched commands of a snapshot, from leaf `first` on.
    Stage {
        first: u64,
        commands: Vec<Command>,
        done: Done,
    },
    /// Deletes the fetched commands.
    ClearStaged(Done),
    /// Installs a snapshot whose leaves from `staged_from` on were fetched, and deletes these texts.
    Install {
        snapshot: PurgedLog,
        staged_from: u64,
        erased: Vec<Hex32>,
        done: Done,
    },
    Erase {
        digest: Hex32,
        done: Done,
    },
    /// Stores a text that did not come with its command.
    Text {
        digest: Hex32,
        text: PublicText,
        done: Done,
    },
    /// Stores how far the access log is offered to other members.
    Mark {
        mark: AccessLogMark,
        done: Done,
    },
    /// Stores a head of another member's access log that is to be cosigned.
    Witnessed {
        head: WitnessedHead,
        done: Done,
    },
    /// Records an archive, and deletes the attestations of its segment.
    Archive {
        archived: SegmentOnDisk,
        done: Done,
    },
    /// Gives the free pages of the file back, after the transaction.
    Compact(Done),
    /// Finds out whether the file can be written, also after a failure.
    Probe(Done),
    Close(Done),
}

impl Write {
    fn bytes(&self) -> usize {
        match self {
            Self::Append { entries, .. } => entries.iter().map(entry_bytes).sum(),
            Self::Stage { commands, .. } => commands.iter().map(Command::size_bytes).sum(),
            Self::Archive { archived, .. } => archived.kept.iter().map(|command| command.envelope.len()).sum(),
            Self::Text { text, .. } => text.bytes.len(),
            _ => 0,
        }
    }

    fn erases(&self) -> bool {
        match self {
            Self::Erase { .. } => true,
            Self::Install { erased, .. } => !erased.is_empty(),
            _ => false,
        }
    }

    pub(super) fn answer(self, result: io::Result<()>) {
        match self {
            Self::Append { done, .. } => done.io_completed(result),
            // A receiver that was dropped needs no answer.
            Self::Vote { done, .. }
            | Self::Truncate { done, .. }
            | Self::Purge { done: Some(done), .. }
            | Self::Stage { done, .. }
            | Self::ClearStaged(done)
            | Self::Install { done, .. }
            | Self::Erase { done, .. }
            | Self::Text { done, .. }
            | Self::Mark { done, .. }
            | Self::Witnessed { done, .. }
            | Self::Archive { done, .. }
            | Self::Compact(done)
            | Self::Probe(done)
            | Self::Close(done) => drop(done.send(result)),
            Self::Committed | Self::Purge { done: None, .. } => {}
        }
    }
}

pub(super) async fn run(mut writer: Writer, mut queue: mpsc::Receiver<Write>) {
    let mut committed_due: Option<Instant> = None;
    loop {
        let checkpoint_due = writer.checkpoint_due.filter(|_| writer.failed.is_none());
        let due = if writer.has_more() {
            Some(Instant::now())
        } else {
            committed_due.into_iter().chain(checkpoint_due).min()
        };
        let next = match due {
            Some(due) => tokio::time::timeout_at(due, queue.recv()).await,
            None => Ok(queue.recv().await),
        };
        let mut batch = match next {
            Ok(Some(Write::Committed)) => {
                committed_due.get_or_insert_with(|| Instant::now() + COMMITTED_DELAY);
                continue;
            }
            Ok(Some(probe @ Write::Probe(_))) => {
                probe.answer(writer.probe().await);
                continue;
            }
            Ok(Some(write)) => vec![write],
            Ok(None) => return,
            Err(_) => Vec::new(),
        };
        committed_due = None;
        let mut bytes: usize = batch.iter().map(Write::bytes).sum();
        while bytes < BATCH_MAX_BYTES
            && let Ok(write) = queue.try_recv()
        {
            bytes += write.bytes();
            batch.push(write);
        }
        let result = writer.write(&batch).await;
        if batch.iter().any(|write| matches!(write, Write::Close(_))) {
            // Everything that was answered is synced already. Closing only empties the write-ahead log.
            if let Err(error) = writer.db.close().await {
                tracing::warn!(%error, "consensus.db did not close cleanly");
            }
            batch.into_iter().for_each(|write| write.answer(copy(&result)));
            return;
        }
        batch.into_iter().for_each(|write| write.answer(copy(&result)));
    }
}

pub(super) struct Writer {
    db: SqliteConnection,
    state: Arc<Mutex<State>>,
    leaves: Leaves,
    /// The purged part on the disk, and the last entry that may be purged.
    purged: Option<PurgedLog>,
    purge_upto: Option<LogId>,
    /// When to empty the write-ahead log, after a text was erased or the file was compacted, and how often that has failed.
    checkpoint_due: Option<Instant>,
    checkpoints_failed: u32,
    /// The index after the last entry on the disk.
    end: u64,
    /// The committed position on the disk.
    committed: Option<LogId>,
    /// INVARIANT: after a failed write nothing is written any more, because the log would have a gap.
    failed: Option<io::Error>,
}

impl Writer {
    pub(super) fn new(
        db: SqliteConnection,
        state: Arc<Mutex<State>>,
        leaves: Leaves,
        purged: Option<PurgedLog>,
    ) -> Self {
        let end = lock(&state).end();
        let (purge_upto, checkpoint_due, committed, failed) = (None, None, None, None);
        Self { db, state, leaves, purged, purge_upto, checkpoint_due, checkpoints_failed: 0, end, committed, failed }
    }

    /// Whether there is work without a new request.
    fn has_more(&self) -> bool {
        self.failed.is_none() && self.purge_upto.is_some()
    }

    async fn write(&mut self, batch: &[Write]) -> io::Result<()> {
        if let Some(error) = &self.failed {
            return Err(clone(error));
        }
        // INVARIANT: readers of the file see that its beginning may be purged meanwhile.
        let purges = |write: &Write| matches!(write, Write::Purge { .. } | Write::Install { .. });
        let cutting = self.purge_upto.is_some() || batch.iter().any(purges);
        lock(&self.state).cutting += u32::from(cutting);
        let mut result = self.transaction(batch).await;
        {
            let mut state = lock(&self.state);
            if result.is_ok() {
                if let Some(purged) = self.purged.as_ref().filter(|_| cutting) {
                    self.leaves.purged(purged.commands, purged.end());
                    state.purged(purged.last);
                }
                state.recent.mark_durable(self.end);
            }
            state.cutting -= u32::from(cutting);
            state.cuts += u64::from(cutting);
        }
        if result.is_ok() && batch.iter().any(|write| matches!(write, Write::Compact(_))) {
            result = compact::vacuum(&mut self.db).await;
            self.checkpoint_due = Some(Instant::now());
        }
        if let Err(error) = &result {
            tracing::error!(%error, "consensus.db cannot be written: this node takes no part until it can be again");
            lock(&self.state).failure = Some(error.to_string());
            self.failed = Some(clone(error));
            return result;
        }
        let is_first = self.checkpoint_due.is_none() && batch.iter().any(Write::erases);
        if is_first || self.checkpoint_due.is_some_and(|due| due <= Instant::now()) {
            self.forget_erased().await;
        }
        Ok(())
    }

    /// Locks the file, and writes and syncs one page with the content that it has.
    async fn probe(&mut self) -> io::Result<()> {
        // A failed transaction may still be open. If not, this is an error that means nothing.
        let _ = sqlx::raw_sql("ROLLBACK").execute(&mut self.db).await;
        sqlx::raw_sql("PRAGMA user_version = 0").execute(&mut self.db).await.map(drop).map_err(rows::io_error)
    }

    /// INVARIANT: this is tried until it works, even if nothing more is written. The list does not wait for it, because any program
    /// that reads the file could then stop this node.
    async fn forget_erased(&mut self) {
        match checkpoint(&mut self.db).await {
            Ok(true) => {
                (self.checkpoint_due, self.checkpoints_failed) = (None, 0);
                return;
            }
            Ok(false) => {}
            Err(error) => tracing::warn!(%error, "the write-ahead log of consensus.db could not be emptied"),
        }
        self.checkpoint_due = Some(Instant::now() + CHECKPOINT_AGAIN_AFTER);
        self.checkpoints_failed = self.checkpoints_failed.saturating_add(1);
        if self.checkpoints_failed == CHECKPOINT_QUIET_ATTEMPTS {
            tracing::warn!(
                "erased texts are still in the files of consensus.db, because a program keeps reading it: end that program"
            );
        }
    }

    async fn transaction(&mut self, batch: &[Write]) -> io::Result<()> {
        let (db, mut end) = (&mut self.db, self.end);
        let (mut purged, mut purge_upto) = (self.purged.clone(), self.purge_upto);
        sqlx::raw_sql("BEGIN IMMEDIATE").execute(&mut *db).await.map_err(rows::io_error)?;
        let mut at = 0;
        while let Some(write) = batch.get(at) {
            at += 1;
            match write {
                Write::Append { entries, .. } => {
                    // The next writes of entries are inserted with the same statements.
                    let mut run: Vec<&Entry> = entries.iter().collect();
                    while let Some(Write::Append { entries, .. }) = batch.get(at) {
                        run.extend(entries);
                        at += 1;
                    }
                    rows::insert(&mut *db, &run).await?;
                    end = run.last().map_or(end, |entry| entry.log_id.index + 1);
                }
                Write::Vote { vote, .. } => rows::save_vote(&mut *db, vote).await?,
                Write::Truncate { from, .. } => {
                    rows::truncate(&mut *db, *from).await?;
                    end = end.min(*from);
                }
                Write::Purge { upto, done: None } => purge_upto = Some(*upto),
                Write::Purge { upto, done: Some(_) } => {
                    purged = Some(commands::purge(&mut *db, purged.as_ref(), upto, u64::MAX, &self.leaves).await?);
                    end = end.max(upto.index + 1);
                }
                Write::Stage { first, commands, .. } => commands::stage(&mut *db, *first, commands).await?,
                Write::ClearStaged(_) => commands::clear_staged(&mut *db).await?,
                Write::Install { snapshot, staged_from, erased, .. } => {
                    for digest in erased {
                        commands::erase(&mut *db, *digest).await?;
                    }
                    commands::install(&mut *db, snapshot, *staged_from, &self.leaves).await?;
                    end = end.max(snapshot.end());
                    purged = Some(snapshot.clone());
                }
                Write::Erase { digest, .. } => commands::erase(&mut *db, *digest).await?,
                Write::Text { digest, text, .. } => rows::keep_text(&mut *db, *digest, text).await?,
                Write::Mark { mark, .. } => mark::save(&mut *db, mark).await?,
                Write::Witnessed { head, .. } => mark::save_witnessed(&mut *db, head).await?,
                Write::Archive { archived, .. } => archive_rows::save(&mut *db, archived).await?,
                Write::Committed | Write::Compact(_) | Write::Probe(_) | Write::Close(_) => {}
            }
        }
        let reached =
            |purged: &Option<PurgedLog>, upto: &LogId| purged.as_ref().is_some_and(|p| p.last.index >= upto.index);
        if let Some(upto) = purge_upto.take_if(|upto| !reached(&purged, upto)) {
            let step = commands::purge(&mut *db, purged.as_ref(), &upto, PURGE_MAX_ENTRIES, &self.leaves).await?;
            purged = Some(step);
            purge_upto = Some(upto).filter(|upto| !reached(&purged, upto));
        } else {
            purge_upto = None;
        }
        // INVARIANT: the committed position is never after the last entry of this transaction. Otherwise the next start could look for
        // entries that were lost in a crash. It is part of every write, so that a text that is erased after a commit is only missing
        // together with the committed position.
        let committed = lock(&self.state).committed.filter(|id| id.index < end && Some(*id) != self.committed);
        if let Some(committed) = &committed {
            rows::save_committed(&mut *db, committed).await?;
        }
        sqlx::raw_sql("COMMIT").execute(&mut *db).await.map_err(rows::io_error)?;
        self.end = end;
        self.committed = committed.or(self.committed);
        (self.purged, self.purge_upto) = (purged, purge_upto);
        Ok(())
    }
}

/// Empties the write-ahead log, which would otherwise contain erased texts until it is overwritten. Returns whether it is empty.
async fn checkpoint(db: &mut SqliteConnection) -> io::Result<bool> {
    let busy = |milliseconds: u32| sqlx::AssertSqlSafe(format!("PRAGMA busy_timeout = {milliseconds}"));
    sqlx::query(busy(CHECKPOINT_BUSY_TIMEOUT_MS)).execute(&mut *db).await.map_err(rows::io_error)?;
    let row = sqlx::query("PRAGMA wal_checkpoint(TRUNCATE)").fetch_one(&mut *db).await;
    sqlx::query(busy(BUSY_TIMEOUT_MS)).execute(&mut *db).await.map_err(rows::io_error)?;
    Ok(row.and_then(|row| row.try_get::<i64, _>(0)).map_err(rows::io_error)? == 0)
}

fn clone(error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), error.to_string())
}

fn copy(result: &io::Result<()>) -> io::Result<()> {
    result.as_ref().copied().map_err(clone)
}
