//! The search index. Leaves that follow each other are grouped into runs. For each search key, a row lists the leaves of a run that have
//! it. These rows are written only when a run is full, so that an append changes nothing but the ends of its tables. Leaves after the
//! last full run are searched one by one.

use std::collections::{BTreeSet, HashMap};
use std::io::Write as _;
use std::ops::Range;

use comity_core::audit::access::{AccessRecord, Outcome};
use comity_core::{MemberId, Role, SpiffeId};

use crate::audit::access_log::filter::{ActionFilter, Order};
use crate::audit::access_log::types::{AccessLogError, Tampering};
use crate::audit::access_log::{leaves, packed};
use crate::database::columns::{self, sql_int};
use crate::database::sql::{self, Builder, Row, Value, insert_rows};
use crate::database::{Connection, Database};
use crate::error::StoreError;

/// The number of leaves in a full run.
const RUN_LEAVES: u64 = if cfg!(test) { 16 } else { 1_024 };
/// A run is also full when it has so many search keys. Its rows are written in one commit, and others wait for that.
const RUN_KEYS: usize = 4_096;
/// How many leaves are read at a time to build a run.
const STEP_LEAVES: usize = 256;

/// A search key as it is stored: a letter for its kind, then its text.
#[derive(Debug, Clone)]
pub(super) struct Key(Vec<u8>);

const WHO: u8 = b'w';
const ROLE: u8 = b'r';
const MEMBER: u8 = b'm';
const ACTION: u8 = b'a';
const OUTCOME: u8 = b'o';
const RESOURCE: u8 = b't';

impl Key {
    fn new(kind: u8, text: &str) -> Self {
        Self([&[kind], text.as_bytes()].concat())
    }

    pub(super) fn who(who: &SpiffeId) -> Self {
        Self::new(WHO, &who.to_string())
    }

    pub(super) fn role(role: Role) -> Self {
        Self::new(ROLE, role.as_str())
    }

    pub(super) fn member(member: MemberId) -> Self {
        Self::new(MEMBER, member.as_str())
    }

    fn action(action: &str) -> Self {
        Self::new(ACTION, action)
    }

    pub(super) fn outcome(outcome: Outcome) -> Self {
        Self::new(OUTCOME, outcome.as_str())
    }

    pub(super) fn resource(resource: &str) -> Self {
        Self::new(RESOURCE, resource)
    }
}

/// A range of search keys: from the first one up to, but not including, the second one.
#[derive(Debug, Clone)]
pub(super) struct KeyRange(Key, Key);

impl From<Key> for KeyRange {
    fn from(key: Key) -> Self {
        let mut after = key.clone();
        after.0.push(0);
        Self(key, after)
    }
}

impl From<&ActionFilter> for KeyRange {
    fn from(filter: &ActionFilter) -> Self {
        match filter {
            ActionFilter::Is(action) => Key::action(action).into(),
            ActionFilter::BeginsWith(beginning) => {
                let first = Key::action(beginning);
                let mut after = first.clone();
                // INVARIANT: the last byte of UTF-8 is never 255.
                after.0.last_mut().into_iter().for_each(|last| *last += 1);
                Self(first, after)
            }
        }
    }
}

/// The time and the search keys of one leaf.
#[derive(Debug)]
pub(super) struct SearchKeys {
    at: i64,
    /// Each key after a [`SEPARATOR`], so that an append allocates once for all of them. A key may be there twice.
    keys: Vec<u8>,
}

/// UTF-8 never has this byte.
const SEPARATOR: u8 = 0xff;

impl SearchKeys {
    pub(super) fn of(record: &AccessRecord) -> Self {
        let mut keys = Vec::with_capacity(128 + 32 * record.touched.len());
        if let Some(who) = &record.who {
            keys.extend_from_slice(&[SEPARATOR, WHO]);
            // Writing to a vector does not fail.
            write!(keys, "{who}").ok();
        }
        let mut add = |kind: u8, text: &str| {
            keys.push(SEPARATOR);
            keys.push(kind);
            keys.extend_from_slice(text.as_bytes());
        };
        record.who.iter().for_each(|who| add(ROLE, who.role().as_str()));
        record.member.iter().for_each(|member| add(MEMBER, member.as_str()));
        add(ACTION, &record.action);
        add(OUTCOME, record.outcome.as_str());
        record.touched.iter().for_each(|touched| add(RESOURCE, &touched.resource));
        Self { at: record.at.as_micros(), keys }
    }

    fn iter(&self) -> impl Iterator<Item = &[u8]> {
        self.keys.split(|byte| *byte == SEPARATOR).skip(1)
    }

    pub(super) fn has(&self, KeyRange(from, to): &KeyRange) -> bool {
        self.iter().any(|key| from.0.as_slice() <= key && key < to.0.as_slice())
    }
}

/// Leaves that follow each other, with their search keys.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Run {
    pub(super) first: u64,
    pub(super) end: u64,
    /// The earliest and the latest time. `None` if all leaves are in archives.
    times: Option<(i64, i64)>,
    /// For each search key, the positions of its leaves in the run, two bytes each.
    keys: HashMap<Vec<u8>, Vec<u8>>,
}

impl Run {
    pub(super) fn new(first: u64) -> Self {
        Self { first, end: first, times: None, keys: HashMap::new() }
    }

    /// Builds a run from the stored leaves. Leaves that are in archives are left out.
    async fn of(connection: &mut Connection, mut leaves: Range<u64>) -> Result<Self, StoreError> {
        let mut run = Self::new(leaves.start);
        while !leaves.is_empty() {
            let found = leaves::stretch(connection, &leaves, Order::OldestFirst, STEP_LEAVES).await?;
            // A leaf that cannot be read has no search keys. A verification finds it.
            let records = found.iter().filter_map(|stored| Some((stored.n, stored.record().ok()?)));
            records.for_each(|(n, record)| run.push(n, &SearchKeys::of(&record)));
            leaves.start = match found.last() {
                Some(last) if found.len() == STEP_LEAVES => last.n + 1,
                _ => leaves.end,
            };
        }
        run.end = leaves.end;
        Ok(run)
    }

    /// Adds the next leaf.
    pub(super) fn push(&mut self, n: u64, search_keys: &SearchKeys) {
        let (earliest, latest) = self.times.unwrap_or((search_keys.at, search_keys.at));
        self.times = Some((earliest.min(search_keys.at), latest.max(search_keys.at)));
        // INVARIANT: a run has at most RUN_LEAVES leaves, plus those of one commit.
        let place = u16::try_from(n - self.first).unwrap_or(u16::MAX).to_be_bytes();
        for key in search_keys.iter() {
            match self.keys.get_mut(key) {
                Some(places) if places.ends_with(&place) => {}
                Some(places) => places.extend_from_slice(&place),
                None => drop(self.keys.insert(key.to_vec(), place.to_vec())),
            }
        }
        self.end = n + 1;
    }

    pub(super) fn is_empty(&self) -> bool {
        self.end == self.first
    }

    pub(super) fn is_full(&self) -> bool {
        self.end - self.first >= RUN_LEAVES || self.keys.len() >= RUN_KEYS
    }

    /// An empty run that begins where this one ends.
    pub(super) fn next(&self) -> Self {
        Self::new(self.end)
    }

    /// Stores the run. It replaces the one that is there.
    pub(super) async fn write(self, connection: &mut Connection) -> Result<(), StoreError> {
        let first = sql_int(self.first);
        sql::query("DELETE FROM access_key WHERE run = $1").bind(first).execute(&mut *connection).await?;
        sql::query(
            "INSERT INTO access_run (first, stop, earliest, latest) VALUES ($1, $2, $3, $4)
             ON CONFLICT (first) DO UPDATE SET stop = excluded.stop, earliest = excluded.earliest, latest = excluded.latest",
        )
        .bind(first)
        .bind(sql_int(self.end))
        .bind(self.times.map(|(earliest, _)| earliest))
        .bind(self.times.map(|(_, latest)| latest))
        .execute(&mut *connection)
        .await?;
        // SQLite inserts fastest in the order of the table.
        let mut keys: Vec<_> = self.keys.into_iter().collect();
        keys.sort_unstable();
        let rows = keys.into_iter().map(|(key, leaves)| [first.into(), key.into(), leaves.into()]).collect();
        insert_rows(connection, "INSERT INTO access_key (run, key, leaves)", "", rows).await
    }

    /// The first stored run after a leaf, or the first of all.
    pub(super) async fn after(connection: &mut Connection, leaf: Option<u64>) -> Result<Option<Self>, StoreError> {
        let row = sql::query("SELECT * FROM access_run WHERE first > $1 ORDER BY first LIMIT 1")
            .bind(leaf.map_or(-1, sql_int))
            .fetch_optional(&mut *connection)
            .await?;
        let Some(row) = row else { return Ok(None) };
        let (first, end) = (columns::count(&row, "first")?, columns::count(&row, "stop")?);
        let times = row.get::<Option<i64>>("earliest")?.zip(row.get("latest")?);
        // This reads the keys as a search does. If somebody changed a key to text, SQLite sorts it before all others, and no search finds
        // it.
        let rows = packed::select(connection, "run", ["key", "leaves"], |query| {
            query.push("access_key WHERE run = ").push_bind(sql_int(first)).push(" AND key >= ").push_bind(Vec::new());
        });
        let keys = rows.await?.into_iter().map(|(_, [key, leaves])| (key, leaves)).collect();
        Ok(Some(Self { first, end, times, keys }))
    }

    /// The first leaf whose search keys differ between two runs of the same leaves.
    fn differs(&self, other: &Self) -> Option<u64> {
        if self == other {
            return None;
        }
        let places = |run: &Self, key: &[u8]| run.keys.get(key).map(|leaves| places(leaves)).unwrap_or_default();
        let differing = self.keys.keys().chain(other.keys.keys()).flat_map(|key| {
            let (here, there) = (places(self, key), places(other, key));
            here.symmetric_difference(&there).next().map(|place| self.first + u64::from(*place))
        });
        // If only the times differ, or bytes that are no positions, the first leaf stands for them.
        differing.min().or(Some(self.first))
    }
}

fn places(leaves: &[u8]) -> BTreeSet<u16> {
    let (places, _) = leaves.as_chunks::<2>();
    places.iter().map(|place| u16::from_be_bytes(*place)).collect()
}

/// The first leaf after the last stored run.
async fn first_unindexed(connection: &mut Connection) -> Result<u64, StoreError> {
    let last = sql::query("SELECT stop FROM access_run ORDER BY first DESC LIMIT 1").fetch_optional(connection).await?;
    last.map_or(Ok(0), |row| columns::count(&row, "stop"))
}

/// The first leaf after the last stored run, for a search.
///
/// # Errors
/// Runs are missing or overlap, so a search would miss leaves.
pub(super) async fn searchable(connection: &mut Connection) -> Result<u64, AccessLogError> {
    let sums = "SELECT COALESCE(MAX(stop), 0) AS stop, CAST(COALESCE(SUM(stop - first), 0) AS BIGINT) AS leaves FROM access_run";
    let row = sql::query(sums).fetch_one(connection).await?;
    let (stop, leaves) = (columns::count(&row, "stop")?, columns::count(&row, "leaves")?);
    if leaves == stop { Ok(stop) } else { Err(Tampering::Runs { leaves, stop }.into()) }
}

/// The first runs with leaves in a range, in the given order, that can have leaves between two times.
pub(super) async fn runs(
    connection: &mut Connection,
    stretch: &Range<u64>,
    times: (i64, i64),
    order: Order,
    limit: usize,
) -> Result<Vec<Range<u64>>, StoreError> {
    let mut query = Builder::new("SELECT first, stop FROM access_run WHERE first < ");
    query.push_bind(sql_int(stretch.end)).push(" AND stop > ").push_bind(sql_int(stretch.start));
    // Runs follow each other without gaps. So the last run that begins before the range is the first one that can reach into it.
    query.push(" AND first >= COALESCE((SELECT MAX(first) FROM access_run WHERE first <= ");
    query.push_bind(sql_int(stretch.start)).push("), 0) AND latest >= ").push_bind(times.0);
    query.push(" AND earliest <= ").push_bind(times.1);
    query.push(if order == Order::NewestFirst { " ORDER BY first DESC LIMIT " } else { " ORDER BY first LIMIT " });
    query.push_bind(columns::sql_limit(limit));
    let rows = query.build().fetch_all(connection).await?;
    rows.iter().map(|row| Ok(columns::count(row, "first")?..columns::count(row, "stop")?)).collect()
}

/// The leaves of these runs that have all wanted keys.
pub(super) async fn find(
    connection: &mut Connection,
    runs: &[Range<u64>],
    wanted: &[KeyRange],
) -> Result<BTreeSet<u64>, StoreError> {
    let mut found: Option<BTreeSet<u64>> = None;
    for KeyRange(from, to) in wanted {
        let mut query = Builder::new("SELECT run, leaves FROM access_key WHERE run IN ");
        query.push_list(runs.iter().map(|run| Value::from(sql_int(run.start))));
        query.push(" AND key >= ").push_bind(from.0.clone()).push(" AND key < ").push_bind(to.0.clone());
        let mut having = BTreeSet::new();
        for row in query.build().fetch_all(&mut *connection).await? {
            let first = columns::count(&row, "run")?;
            having.extend(places(&columns::bytes(&row, "leaves")?).iter().map(|place| first + u64::from(*place)));
        }
        found = Some(match found {
            None => having,
            Some(found) => found.intersection(&having).copied().collect(),
        });
    }
    Ok(found.unwrap_or_default())
}

/// Compares the stored runs of a range with their leaves.
///
/// # Errors
/// The first difference, or the database failed.
pub(super) async fn expect_sound(connection: &mut Connection, stretch: Range<u64>) -> Result<(), AccessLogError> {
    let before = sql::query("SELECT first, stop FROM access_run WHERE stop <= $1 ORDER BY first DESC LIMIT 1")
        .bind(sql_int(stretch.start))
        .fetch_optional(&mut *connection)
        .await?;
    let run = |row: Row| Ok::<_, StoreError>(columns::count(&row, "first")?..columns::count(&row, "stop")?);
    let mut before = before.map(run).transpose()?;
    while before.as_ref().is_none_or(|run| run.end < stretch.end)
        && let Some((run, fault)) = check(connection, before).await?
    {
        fault.map_or(Ok(()), Err)?;
        before = Some(run);
    }
    Ok(())
}

/// Builds the runs of a range again, from the leaves that are left.
pub(super) async fn renew(connection: &mut Connection, stretch: Range<u64>) -> Result<(), StoreError> {
    let rows = sql::query("SELECT first, stop FROM access_run WHERE first < $1 AND stop > $2")
        .bind(sql_int(stretch.end))
        .bind(sql_int(stretch.start))
        .fetch_all(&mut *connection)
        .await?;
    for row in rows {
        let leaves = columns::count(&row, "first")?..columns::count(&row, "stop")?;
        Run::of(connection, leaves).await?.write(connection).await?;
    }
    Ok(())
}

/// Continues the index of a log with `size` leaves. Returns the last run, which is not full yet. Full runs that are missing are stored
/// first.
///
/// # Errors
/// The index has more leaves than the log, or the database failed.
pub(super) async fn resume(database: &Database, size: u64) -> Result<Run, AccessLogError> {
    loop {
        let connection = &mut database.read().await?;
        let first = first_unindexed(connection).await?;
        if first > size {
            return Err(Tampering::BeyondLastLeaf.into());
        }
        let run = Run::of(connection, first..size.min(first + RUN_LEAVES)).await?;
        if !run.is_full() {
            return Ok(run);
        }
        database.write(move |connection| Box::pin(run.write(connection))).await?;
    }
}

/// Compares the run after `before`, or the first one, with its leaves. Returns its range and the difference, if any. `None` if there is
/// no such run.
pub(super) async fn check(
    connection: &mut Connection,
    before: Option<Range<u64>>,
) -> Result<Option<(Range<u64>, Option<Tampering>)>, StoreError> {
    let end = before.as_ref().map_or(0, |run| run.end);
    let Some(run) = Run::after(connection, before.map(|run| run.start)).await? else { return Ok(None) };
    let leaves = run.first..run.end;
    // INVARIANT: runs follow each other without gaps, otherwise a search would miss leaves. And a run has no more leaves than two bytes
    // can count.
    let follows = run.first == end && !leaves.is_empty() && run.end - run.first <= u64::from(u16::MAX);
    let wrong =
        if follows { run.differs(&Run::of(connection, leaves.clone()).await?) } else { Some(end.min(run.first)) };
    Ok(Some((leaves, wrong.map(|n| Tampering::Found { n }))))
}

#[cfg(test)]
mod tests {
    use comity_core::Timestamp;
    use comity_core::audit::access::AccessedResource;

    use super::*;

    #[test]
    fn a_leaf_is_listed_once_under_each_of_its_keys() {
        let record = AccessRecord {
            who: Some("spiffe://fr.comity.example/operator/desk-7".parse().unwrap()),
            member: Some("FR".parse().unwrap()),
            touched: ["\u{ff}", "", "\u{ff}"].map(|id| AccessedResource::resource(id.to_owned())).into(),
            ..AccessRecord::new(Timestamp::from_micros(1).unwrap(), "127.0.0.1:1", "Get")
        };
        let mut run = Run::new(10);
        run.push(10, &SearchKeys::of(&record));
        run.push(11, &SearchKeys::of(&record));
        let outcome = format!("o{}", record.outcome.as_str());
        let keys =
            ["wspiffe://fr.comity.example/operator/desk-7", "roperator", "mFR", "aGet", &outcome, "t\u{ff}", "t"];
        assert_eq!(run.keys, keys.map(|key| (key.as_bytes().to_vec(), vec![0, 0, 0, 1])).into());
    }
}
