//! The types that the access log returns, and its errors.

use std::sync::Arc;

use comity_core::audit::access::{AccessLeaf, AccessRecord, InvalidLeaf};
use comity_core::values::canonical::Hex32;
use sqlx::sqlite::SqliteError;

use crate::database::reachability::Outage;
use crate::error::StoreError;

/// The largest record together with its annex, as JSON.
pub const RECORD_MAX_BYTES: usize = 256 * 1024;

/// The size and the root of the log at one moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Head {
    pub size: u64,
    /// RFC 9162.
    pub root: Hex32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredLeaf {
    /// Its number, from 0.
    pub n: u64,
    /// Salt, record and annex.
    pub leaf: AccessLeaf,
}

impl StoredLeaf {
    /// Parses the record.
    ///
    /// # Errors
    /// The leaf is not an access record. Comity did not write it.
    pub fn record(&self) -> Result<AccessRecord, InvalidLeaf> {
        self.leaf.read()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Incarnation {
    /// Its number, from 1.
    pub number: u64,
    /// The leaf that began it. `None` for the first one.
    pub opened_by: Option<u64>,
}

impl Incarnation {
    /// The incarnation of a log that was never restored.
    pub const FIRST: Self = Self { number: 1, opened_by: None };
}

/// A sign that something other than comity changed the log.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Tampering {
    #[error("it has {size} log entries, and a checkpoint was signed for {checkpoint}")]
    Shorter { size: u64, checkpoint: u64 },
    #[error("its first {size} log entries do not have the root of the checkpoint that was signed for them")]
    Root { size: u64 },
    #[error("the checkpoint at {size} is not what was signed")]
    Checkpoint { size: u64 },
    #[error("log entry {n} is missing")]
    MissingLeaf { n: u64 },
    #[error("log entry {n} is not the one that was logged, or its stored hash was changed")]
    Leaf { n: u64 },
    #[error("log entry {n} would be found under something else than it says")]
    Found { n: u64 },
    #[error(
        "a search would pass log entries by: what {leaves} of the first {stop} are found by is there; verifying the \
         log names them"
    )]
    Runs { leaves: u64, stop: u64 },
    #[error(
        "the database has the {kind} `{name}`, which comity does not make: it could hide log entries whenever \
         nobody verifies"
    )]
    Foreign { kind: String, name: String },
    #[error("stored hash {index} is missing or not that of its log entries")]
    StoredHash { index: u64 },
    #[error("{table} has a row that is numbered {n}, where there is no log entry")]
    Stray { table: &'static str, n: i64 },
    #[error("a search would miss something or find too much: {problem}")]
    Index { problem: String },
    #[error("hashes, or what log entries are found by, are stored beyond the last log entry")]
    BeyondLastLeaf,
    #[error("log entries from {first} on are said to be archived, and no log entry says where")]
    Segment { first: u64 },
    #[error("incarnation {number} is not opened by the log entry that it is said to be opened by")]
    Incarnation { number: u64 },
    #[error("it was rewritten while the node was running")]
    Head,
}

#[derive(Debug, Clone, thiserror::Error)]
pub enum AccessLogError {
    #[error("the access log could not be written, so nothing may be answered: see whether the disk is full or broken")]
    Unwritable(#[source] Arc<StoreError>),
    #[error("the access log could not be read")]
    Unreadable(#[source] Arc<StoreError>),
    #[error("the access log is closed: the node is stopping")]
    Closed,
    #[error("the system gave no random bytes for the log entry's salt")]
    Random,
    #[error("the access record has {bytes} bytes: at most {RECORD_MAX_BYTES}; touch fewer records at once")]
    TooLarge { bytes: usize },
    #[error("the record declares incarnation {declared} of the log, which is in incarnation {now}")]
    NoLaterIncarnation {
        /// 0 if the record declares none.
        declared: u64,
        now: u64,
    },
    #[error("the record names no archive")]
    NothingArchived,
    #[error(
        "the access log was tampered with: {0}; keep the disk as evidence and compare with a checkpoint held elsewhere. If national.db was just put back \
         from a copy, put it back once more and remove national.db-wal and national.db-shm before the start: they belong to the file that was there"
    )]
    Tampered(#[from] Tampering),
    #[error("{asked} is not in the access log's first {size} log entries")]
    BeyondEnd {
        /// A leaf or a size.
        asked: u64,
        size: u64,
    },
}

/// Why the log cannot be written. This may be shown to the member's own people.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WriteProblem {
    DiskFull,
    ReadOnly,
    Moved,
    Forbidden,
    DiskFailing,
    ServerAway,
    ServerReadOnly,
    ServerNotDurable,
    ServerBlocked,
    ServerStalled,
    /// The store lacks writes that it had acknowledged.
    WentBack,
    /// Another node has the store.
    Taken,
    /// Something other than comity changed the log.
    Tampered,
    Closed,
    Other,
}

impl WriteProblem {
    /// The cause that an error stands for.
    pub(super) fn of(error: &AccessLogError) -> Self {
        match error {
            AccessLogError::Unwritable(error) | AccessLogError::Unreadable(error) => Self::of_store(error),
            AccessLogError::Tampered(_) => Self::Tampered,
            AccessLogError::Closed => Self::Closed,
            _ => Self::Other,
        }
    }

    fn of_store(error: &StoreError) -> Self {
        if let Some(outage) = Outage::of(error) {
            return Self::of_outage(outage);
        }
        match error {
            StoreError::Moved { .. } => Self::Moved,
            StoreError::Forbidden { .. } => Self::Forbidden,
            StoreError::LeaseLost => Self::Taken,
            StoreError::Interrupted => Self::Closed,
            StoreError::WentBack | StoreError::WentBackUnnoted => Self::WentBack,
            StoreError::Database(sqlx::Error::Database(error)) => match error.code().as_deref() {
                Some("53100") => Self::DiskFull,
                Some("25006") => Self::ServerReadOnly,
                Some(code) if error.try_downcast_ref::<SqliteError>().is_some() => Self::of_sqlite(code),
                _ => Self::Other,
            },
            _ => Self::Other,
        }
    }

    pub(super) const fn of_outage(outage: Outage) -> Self {
        match outage {
            Outage::Away => Self::ServerAway,
            Outage::ReadOnly => Self::ServerReadOnly,
            Outage::NotDurable => Self::ServerNotDurable,
            Outage::Blocked => Self::ServerBlocked,
            Outage::Stalled => Self::ServerStalled,
        }
    }

    /// SQLite's codes. The lowest eight bits say what happened, the others say where.
    fn of_sqlite(code: &str) -> Self {
        match code.parse::<u32>().map(|code| code & 0xff) {
            Ok(13) => Self::DiskFull,
            Ok(8) => Self::ReadOnly,
            Ok(10 | 14) => Self::DiskFailing,
            Ok(11 | 26) => Self::Tampered,
            _ => Self::Other,
        }
    }

    /// The text for use in a sentence.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::DiskFull => "the disk is full",
            Self::ReadOnly => "its file system is read-only",
            Self::Moved => "its file was moved, removed or replaced",
            Self::Forbidden => "this node may not open its file any more",
            Self::DiskFailing => "the disk fails",
            Self::ServerAway => "its database cannot be reached",
            Self::ServerReadOnly => "its database is a standby, or is read-only",
            Self::ServerNotDurable => "its database has synchronous_commit, fsync or full_page_writes off",
            Self::ServerBlocked => "its database waits for a lock or for a synchronous standby",
            Self::ServerStalled => "its database has not finished a statement for 30 seconds",
            Self::WentBack => "the national database went back in time",
            Self::Taken => "another node has taken the national database",
            Self::Tampered => "it was changed by something else than this node",
            Self::Closed => "the node is stopping",
            Self::Other => "its database refuses",
        }
    }
}

impl From<StoreError> for AccessLogError {
    fn from(error: StoreError) -> Self {
        Self::Unreadable(Arc::new(error))
    }
}
