//! Verifies the whole log: computes everything again from the leaves and compares it with everything that is stored or signed.

use std::ops::Range;

use comity_core::audit::access::{AccessLeaf, ArchivedSegment, InvalidLeaf};
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::signatures::merkle::Frontier;
use comity_core::values::canonical::Hex32;

use crate::audit::access_log::handle::AccessLog;
use crate::audit::access_log::index::{Run, SearchKeys};
use crate::audit::access_log::types::{AccessLogError, Head, StoredLeaf, Tampering};
use crate::audit::access_log::{checkpoints, incarnation, index, leaves, proofs, segments};
use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql;
use crate::database::{Connection, Dialect};
use crate::error::StoreError;

/// The most faults that one verification lists.
pub const FAULTS_MAX: usize = 100;
/// How many leaves are read at a time. Others can read and write in between.
const STEP_LEAVES: u64 = 500;
/// A run of the search index with up to so many leaves is read in one step.
const RUN_LEAVES_MAX: u64 = 4_096;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verification {
    /// The number of leaves when the verification began.
    pub size: u64,
    /// The root that was computed from them.
    pub root: Hex32,
    /// How many stored checkpoints were compared.
    pub checkpoints: u64,
    /// Every contradiction, at most [`FAULTS_MAX`].
    pub faults: Vec<Tampering>,
}

impl Verification {
    pub fn is_sound(&self) -> bool {
        self.faults.is_empty()
    }
}

impl AccessLog {
    /// Computes every hash again. Compares leaves with their hashes and search keys, the tree with the stored hashes, and the roots with
    /// the checkpoints and with the head in memory. The caller, who knows the key, must verify the signatures of the checkpoints. This
    /// reads the whole log.
    ///
    /// # Errors
    /// The log could not be read. What contradicts is in [`Verification::faults`].
    #[boxed]
    pub async fn verify_stored(&self) -> Result<Verification, AccessLogError> {
        self.verify_stored_with_progress(|_, _| {}).await
    }

    /// The same. After each step it calls `report_progress` with the number of verified leaves and of all leaves.
    pub async fn verify_stored_with_progress(
        &self,
        mut report_progress: impl FnMut(u64, u64),
    ) -> Result<Verification, AccessLogError> {
        let head = self.head();
        let archived = segments::all(&mut self.inner.database.read().await?).await?;
        let mut verifier = Verifier::default();
        let mut checkpoints_left = StoredCheckpoints::default();
        checkpoints_left.advance(self, 0, &mut verifier).await?;
        while verifier.frontier.size() < head.size && verifier.faults.len() < FAULTS_MAX {
            let from = verifier.frontier.size();
            let (run, leaves) = {
                let connection = &mut self.inner.database.read().await?;
                // Read together with the leaves, because more may be archived at any time.
                verifier.archived = segments::restore(connection).await?;
                let run = verifier.next_run(connection, head.size).await?;
                let to = run.as_ref().map_or(head.size.min(from + STEP_LEAVES), |run| run.end);
                (run, load(connection, from, to).await?)
            };
            let to = leaves.end;
            verifier.run = run.is_some().then(|| Run::new(from));
            for n in from..to {
                verifier.leaf(n, &leaves);
                checkpoints_left.advance(self, n + 1, &mut verifier).await?;
            }
            verifier.end_run(run);
            report_progress(to, head.size);
        }
        if verifier.frontier.size() == head.size {
            if verifier.frontier.root() != head.root {
                verifier.fault(Tampering::Head);
            }
            checkpoints_left.expect_no_more(self, head, &mut verifier).await?;
            find_rows_without_leaf(&mut self.inner.database.read().await?, &mut verifier).await?;
            check_sqlite_indices(&mut self.inner.database.read().await?, &mut verifier).await?;
            find_triggers_and_views(&mut self.inner.database.read().await?, &mut verifier).await?;
            self.check_search_index(&mut verifier).await?;
            let mut next = 0;
            for named in &archived {
                let segment = &named.0;
                if segment.first != next || !verifier.segments.contains(named) {
                    verifier.fault(Tampering::Segment { first: segment.first });
                }
                next = segment.end;
            }
            let stored = incarnation::all(&mut self.inner.database.read().await?).await?;
            for (number, n) in &stored {
                if *n < head.size && !verifier.opened.contains(&(*number, *n)) {
                    verifier.fault(Tampering::Incarnation { number: *number });
                }
            }
            for (number, n) in std::mem::take(&mut verifier.opened) {
                if !stored.contains(&(number, n)) {
                    verifier.fault(Tampering::Incarnation { number });
                }
            }
        }
        verifier.faults.truncate(FAULTS_MAX);
        Ok(Verification {
            size: verifier.frontier.size(),
            root: verifier.frontier.root(),
            checkpoints: checkpoints_left.compared,
            faults: verifier.faults,
        })
    }
}

impl AccessLog {
    /// Compares the rest of the search index with the leaves, run by run. Otherwise a search could miss leaves.
    async fn check_search_index(&self, verifier: &mut Verifier) -> Result<(), AccessLogError> {
        let mut before = verifier.sound_run.clone();
        while verifier.faults.len() < FAULTS_MAX
            && let Some((leaves, fault)) = index::check(&mut self.inner.database.read().await?, before).await?
        {
            fault.into_iter().for_each(|fault| verifier.fault(fault));
            before = Some(leaves);
        }
        Ok(())
    }
}

/// Continues a verified tree up to `size` leaves, and checks each leaf.
///
/// # Errors
/// The first contradiction.
pub(super) async fn extend(
    connection: &mut Connection,
    frontier: Frontier,
    size: u64,
) -> Result<Frontier, AccessLogError> {
    let mut verifier = Verifier { frontier, ..Verifier::default() };
    while verifier.frontier.size() < size {
        let from = verifier.frontier.size();
        let to = size.min(from + STEP_LEAVES);
        let stored_leaves = load(connection, from, to).await?;
        (from..to).for_each(|n| verifier.leaf(n, &stored_leaves));
        if let Some(fault) = verifier.faults.first() {
            return Err(fault.clone().into());
        }
    }
    Ok(verifier.frontier)
}

/// Checks SQLite's indices. If one differs from its table, a search could miss leaves.
async fn check_sqlite_indices(connection: &mut Connection, verifier: &mut Verifier) -> Result<(), AccessLogError> {
    if connection.dialect() != Dialect::Sqlite {
        return Ok(());
    }
    for sql in [
        "PRAGMA integrity_check(access_leaf)",
        "PRAGMA integrity_check(access_run)",
        "PRAGMA integrity_check(access_key)",
        "PRAGMA integrity_check(access_segment)",
        "PRAGMA integrity_check(access_incarnation)",
    ] {
        for row in sql::query(sql).fetch_all(&mut *connection).await? {
            let problem = columns::text(&row, "integrity_check")?;
            if problem != "ok" {
                verifier.fault(Tampering::Index { problem });
            }
        }
    }
    Ok(())
}

/// Finds triggers, views and rules. They could hide leaves and show them again whenever somebody verifies the log.
async fn find_triggers_and_views(connection: &mut Connection, verifier: &mut Verifier) -> Result<(), AccessLogError> {
    let sql = match connection.dialect() {
        Dialect::Sqlite => "SELECT type AS kind, name FROM sqlite_schema WHERE type IN ('trigger', 'view') ORDER BY name",
        // Extensions of PostgreSQL have views in the same schema, so only views with the prefix of the log's tables count. The rule of a
        // view counts as the view.
        Dialect::Postgres => {
            "SELECT 'trigger' AS kind, CAST(tgname AS TEXT) AS name FROM pg_trigger JOIN pg_class ON pg_class.oid = tgrelid
             WHERE relnamespace = CAST(current_schema() AS REGNAMESPACE) AND NOT tgisinternal
             UNION ALL SELECT 'view', CAST(viewname AS TEXT) FROM pg_views
             WHERE schemaname = current_schema() AND strpos(CAST(viewname AS TEXT), 'access_') = 1
             UNION ALL SELECT 'rule', CAST(rulename AS TEXT) FROM pg_rules WHERE schemaname = current_schema()
             UNION ALL SELECT 'policy', CAST(policyname AS TEXT) FROM pg_policies WHERE schemaname = current_schema()"
        }
    };
    for row in sql::query(sql).fetch_all(connection).await? {
        verifier.fault(Tampering::Foreign { kind: columns::text(&row, "kind")?, name: columns::text(&row, "name")? });
    }
    Ok(())
}

/// Finds rows whose numbers are below the first leaf or after the last one. The checks of leaves do not read them, but searches would.
async fn find_rows_without_leaf(connection: &mut Connection, verifier: &mut Verifier) -> Result<(), AccessLogError> {
    let queries = [
        ("access_leaf", "SELECT MIN(n) AS first, CAST(NULL AS BIGINT) AS last FROM access_leaf WHERE n < 0"),
        (
            "access_run",
            "SELECT (SELECT MIN(first) FROM access_run WHERE first < 0) AS first,
                    (SELECT MAX(stop) FROM access_run WHERE stop > (SELECT COALESCE(MAX(n), -1) + 1 FROM access_leaf)) AS last",
        ),
        (
            "access_key",
            "SELECT MIN(run) AS first, MAX(run) AS last FROM access_key WHERE run NOT IN (SELECT first FROM access_run)",
        ),
        (
            "access_incarnation",
            "SELECT (SELECT MIN(opened_by) FROM access_incarnation WHERE opened_by < 0) AS first,
                    (SELECT MAX(opened_by) FROM access_incarnation
                     WHERE opened_by > (SELECT COALESCE(MAX(n), -1) FROM access_leaf)) AS last",
        ),
        ("access_hash", "SELECT MIN(idx) AS first, CAST(NULL AS BIGINT) AS last FROM access_hash WHERE idx < 0"),
        ("access_checkpoint", "SELECT MIN(size) AS first, CAST(NULL AS BIGINT) AS last FROM access_checkpoint WHERE size < 0"),
    ];
    for (table, sql) in queries {
        let row = sql::query(sql).fetch_one(&mut *connection).await?;
        for column in ["first", "last"] {
            if let Some(n) = row.get::<Option<i64>>(column)? {
                verifier.fault(Tampering::Stray { table, n });
            }
        }
    }
    Ok(())
}

#[derive(Default)]
struct Verifier {
    frontier: Frontier,
    faults: Vec<Tampering>,
    /// The incarnations that leaves declare.
    opened: Vec<(u64, u64)>,
    /// The archived segments that leaves declare, each with its leaf.
    segments: Vec<(ArchivedSegment, u64)>,
    /// Leaves before this one may be in files. Their stored hashes are used.
    archived: u64,
    /// The search keys of this step's leaves, if they are a run of the index.
    run: Option<Run>,
    /// The index is correct up to the end of this run.
    sound_run: Option<Range<u64>>,
}

/// The stored data of the leaves that are read at a time.
struct StoredLeaves {
    first: u64,
    end: u64,
    /// From `first` on.
    leaves: Vec<Option<AccessLeaf>>,
    first_hash: u64,
    /// From `first_hash` on.
    hashes: Vec<Option<Hex32>>,
}

impl StoredLeaves {
    fn leaf(&self, n: u64) -> Option<&AccessLeaf> {
        self.leaves.get((n - self.first) as usize)?.as_ref()
    }

    fn hash(&self, index: u64) -> Option<Hex32> {
        *self.hashes.get((index - self.first_hash) as usize)?
    }
}

impl Verifier {
    /// The stored run that begins at the next leaf, while all before it were correct. So each leaf is parsed once, for
    /// its hash and for the index. From the first doubtful run on, the index is compared on its own afterwards.
    async fn next_run(&self, connection: &mut Connection, size: u64) -> Result<Option<Run>, StoreError> {
        let next = self.frontier.size();
        if self.sound_run.as_ref().map_or(0, |run| run.end) != next {
            return Ok(None);
        }
        let run = Run::after(connection, self.sound_run.as_ref().map(|run| run.start)).await?;
        Ok(run.filter(|run| run.first == next && (next + 1..=size.min(next + RUN_LEAVES_MAX)).contains(&run.end)))
    }

    fn end_run(&mut self, stored: Option<Run>) {
        let Some((mut computed, stored)) = self.run.take().zip(stored) else { return };
        // Its last leaves may be archived.
        computed.end = self.frontier.size();
        if computed == stored {
            self.sound_run = Some(stored.first..stored.end);
        }
    }

    fn fault(&mut self, fault: Tampering) {
        if self.faults.len() < FAULTS_MAX {
            self.faults.push(fault);
        }
    }

    fn leaf(&mut self, n: u64, stored_leaves: &StoredLeaves) {
        let first = Frontier::stored_before(n);
        let stored = stored_leaves.hash(first);
        let computed = match stored_leaves.leaf(n) {
            None if n < self.archived => None,
            None => {
                self.fault(Tampering::MissingLeaf { n });
                None
            }
            Some(leaf) => self.read(n, leaf),
        };
        if computed.is_some() && stored.is_some() && computed != stored {
            self.fault(Tampering::Leaf { n });
        }
        // If a leaf is missing or changed, the stored hash is used, so that the other faults are found, too.
        let hash = stored.or(computed).unwrap_or(Hex32([0; 32]));
        for (hash, index) in self.frontier.append(hash).into_iter().zip(first..) {
            if stored_leaves.hash(index) != Some(hash) {
                self.fault(Tampering::StoredHash { index });
            }
        }
    }

    /// The hash of the leaf, if its annex belongs to it.
    fn read(&mut self, n: u64, leaf: &AccessLeaf) -> Option<Hex32> {
        match leaf.read() {
            // The annex is not part of the hash. Only its digest in the record proves it.
            Err(InvalidLeaf::Annex) => {
                self.fault(Tampering::Leaf { n });
                return None;
            }
            Err(_) => {}
            Ok(record) => {
                if let Some(run) = &mut self.run {
                    run.push(n, &SearchKeys::of(&record));
                }
                self.opened.extend(record.loss.map(|loss| (loss.incarnation, n)));
                self.segments.extend(record.archived.map(|segment| (segment, n)));
            }
        }
        Some(leaf.hash())
    }
}

async fn load(connection: &mut Connection, from: u64, to: u64) -> Result<StoredLeaves, AccessLogError> {
    let mut leaves = Vec::new();
    for StoredLeaf { n, leaf } in leaves::all(connection, from..to).await? {
        leaves.resize(n.saturating_sub(from) as usize, None);
        leaves.push(Some(leaf));
    }
    let first_hash = Frontier::stored_before(from);
    let hashes = proofs::fetch_in_order(connection, first_hash..Frontier::stored_before(to)).await?;
    Ok(StoredLeaves { first: from, end: to, leaves, first_hash, hashes })
}

/// The stored checkpoints. They are read in pages, in step with the leaves.
#[derive(Default)]
struct StoredCheckpoints {
    page: std::collections::VecDeque<SignedCheckpoint>,
    last: Option<u64>,
    exhausted: bool,
    compared: u64,
}

impl StoredCheckpoints {
    /// Compares the checkpoint of this size, if there is one.
    async fn advance(&mut self, log: &AccessLog, size: u64, verifier: &mut Verifier) -> Result<(), AccessLogError> {
        self.fill(log, verifier).await?;
        if self.page.front().is_none_or(|next| next.checkpoint.size != size) {
            return Ok(());
        }
        if let Some(next) = self.page.pop_front() {
            self.compared += 1;
            if next.checkpoint.root != verifier.frontier.root() {
                verifier.fault(Tampering::Root { size });
            }
        }
        Ok(())
    }

    /// Finds checkpoints of more leaves than there are: the last leaves were deleted.
    async fn expect_no_more(
        &mut self,
        log: &AccessLog,
        head: Head,
        verifier: &mut Verifier,
    ) -> Result<(), AccessLogError> {
        self.fill(log, verifier).await?;
        let size = log.head().size.max(head.size);
        if let Some(last) = self.page.back()
            && last.checkpoint.size > size
        {
            verifier.fault(Tampering::Shorter { size, checkpoint: last.checkpoint.size });
        }
        Ok(())
    }

    async fn fill(&mut self, log: &AccessLog, verifier: &mut Verifier) -> Result<(), AccessLogError> {
        if !self.page.is_empty() || self.exhausted {
            return Ok(());
        }
        match checkpoints::page(&mut log.inner.database.read().await?, self.last, 100).await {
            Ok(page) => {
                self.exhausted = page.len() < 100;
                self.last = page.last().map(|signed| signed.checkpoint.size).or(self.last);
                self.page.extend(page);
            }
            Err(AccessLogError::Tampered(fault)) => {
                self.exhausted = true;
                verifier.fault(fault);
            }
            Err(error) => return Err(error),
        }
        Ok(())
    }
}
