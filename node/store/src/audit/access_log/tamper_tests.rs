//! Changes the log on disk at a thousand places while its node is stopped. Each change is either found and described, or it has no
//! effect, and later checkpoints continue all earlier ones.

mod kept;

use std::path::Path;

use comity_core::audit::access::{AccessRecord, AccessedResource};
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::signatures::merkle::{self, Frontier};
use comity_core::testing::tries;
use comity_core::values::canonical::Hex32;
use ed25519_dalek::SigningKey;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{AssertSqlSafe, ConnectOptions as _, Connection as _, Row as _, SqliteConnection};
use tempfile::TempDir;

use super::{AccessFilter, AccessLogError, Order};
use crate::test_store::{FEDERATION, TestStore, at, member, open_copy, person};

const ORIGIN: &str = "fr.comity.example/access-log/1";
const LEAVES: u64 = 300;
/// No checkpoint covers the last eleven leaves.
const SIGNED: [u64; 6] = [1, 37, 100, 128, 200, 289];
/// The size of a run in tests.
const RUN: u64 = 16;
const PLACES: u32 = 1_000;
const BYTES: u32 = 200;

fn key() -> SigningKey {
    SigningKey::from_bytes(&[3; 32])
}

fn access(n: u64) -> AccessRecord {
    AccessRecord {
        who: Some(person("operator", &format!("desk-{}", n % 3))),
        member: Some(member("FR")),
        touched: vec![AccessedResource::resource(format!("R-{}", n % 7)), AccessedResource::resource("R-all")],
        ..AccessRecord::new(at(n as i64), "127.0.0.1:4000", "GetProposal")
    }
}

/// A generator of random numbers that gives the same ones for the same seed: splitmix64.
struct SeededRandom(u64);

impl SeededRandom {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    fn below(&mut self, bound: u64) -> u64 {
        self.next() % bound
    }
}

/// The unchanged log, and what others have stored about it.
struct Original {
    test: TestStore,
    leaves: Vec<Hex32>,
    signed: Vec<SignedCheckpoint>,
    /// A copy of the file from when it had half of the leaves.
    half: Vec<u8>,
}

impl Original {
    async fn new() -> Self {
        let test = TestStore::new().await;
        let (mut signed, mut half) = (Vec::new(), Vec::new());
        let log = test.store.access_log();
        for n in 0..LEAVES {
            log.append(access(n)).await.unwrap();
            if SIGNED.contains(&(n + 1)) {
                signed.push(log.checkpoint_now(ORIGIN, &key()).await.unwrap());
            }
            if n == 150 {
                let (folder, path) = test.crash_copy();
                open_copy(&folder, member("FR"), FEDERATION).await.unwrap().close().await;
                half = std::fs::read(path).unwrap();
            }
        }
        let leaves = log.leaves(0, 1_000).await.unwrap().into_iter().map(|leaf| leaf.leaf.hash()).collect();
        test.store.close().await;
        Self { test, leaves, signed, half }
    }
}

/// The result of a change.
#[derive(Debug, PartialEq, Eq)]
enum Found {
    /// The message.
    Named(String),
    Nothing,
}

/// Opens the log and verifies it completely, as an auditor with the member's key.
async fn look(folder: &TempDir) -> Found {
    let store = match open_copy(folder, member("FR"), FEDERATION).await {
        Ok(store) => store,
        Err(error) => return Found::Named(sentence(&error)),
    };
    let log = store.access_log();
    let mut found = match log.verify_stored().await {
        Ok(verified) => verified.faults.first().map(ToString::to_string),
        Err(error) => Some(sentence(&error)),
    };
    if found.is_none() {
        let all = log.checkpoints(None, 1_000).await.unwrap();
        let forged = all.iter().find(|signed| signed.verify(ORIGIN, &key().verifying_key()).is_err());
        found =
            forged.map(|signed| format!("the checkpoint at {} is not signed by this member", signed.checkpoint.size));
    }
    store.close().await;
    found.map_or(Found::Nothing, Found::Named)
}

fn sentence(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut inner = error.source();
    while let Some(error) = inner {
        text = format!("{text}: {error}");
        inner = error.source();
    }
    text
}

/// Continues a log in which no problem was found, and signs it. An independent computation from the original leaves checks that the new
/// checkpoint continues all earlier ones.
async fn expect_to_continue(original: &Original, folder: &TempDir, what: &str) {
    let store = open_copy(folder, member("FR"), FEDERATION).await.unwrap();
    let log = store.access_log();
    let mut leaves = original.leaves.clone();
    leaves.truncate(log.head().size as usize);
    for n in 0..3 {
        let n = log.append(access(1_000 + n)).await.unwrap();
        leaves.extend(log.leaves(n, 1).await.unwrap().iter().map(|leaf| leaf.leaf.hash()));
    }
    let later = log.checkpoint_now(ORIGIN, &key()).await.unwrap().checkpoint;
    assert_eq!((later.size, later.root), (leaves.len() as u64, merkle::root_of(leaves.iter().copied())), "{what}");
    for earlier in &original.signed {
        let earlier = &earlier.checkpoint;
        assert!(earlier.size <= later.size, "{what}");
        assert_eq!(merkle::root_of(leaves.iter().take(earlier.size as usize).copied()), earlier.root, "{what}");
    }
    store.close().await;
}

/// A change with the possible messages. If there are none, the change has no effect, for the given reason.
struct Change {
    what: String,
    names: Vec<String>,
    harmless: Option<&'static str>,
}

impl Change {
    fn found(what: String, names: &[String]) -> Self {
        Self { what, names: names.to_vec(), harmless: None }
    }

    fn harmless(what: String, why: &'static str) -> Self {
        Self { what, names: Vec::new(), harmless: Some(why) }
    }
}

fn leaf(n: u64) -> String {
    format!("log entry {n} ")
}

fn hash(index: u64) -> String {
    format!("stored hash {index} ")
}

fn first_hash(n: u64) -> String {
    hash(Frontier::stored_before(n))
}

/// The message for a checkpoint that is wrong.
fn checkpoint(size: u64) -> [String; 2] {
    [format!("checkpoint at {size} "), format!("first {size} log entries")]
}

/// The possible messages for the hashes that are stored with a leaf: the hash, its leaf, or the checkpoint that depends on it.
fn of_hashes(n: u64) -> Vec<String> {
    let hashes = (Frontier::stored_before(n)..Frontier::stored_before(n + 1)).map(hash);
    hashes.chain([leaf(n)]).chain(SIGNED.iter().flat_map(|size| checkpoint(*size))).collect()
}

struct Shell(SqliteConnection);

impl Shell {
    async fn open(path: &Path) -> Self {
        // SQLite's shell checks nothing by default.
        let options = SqliteConnectOptions::new().filename(path).foreign_keys(false);
        Self(options.connect().await.unwrap())
    }

    async fn run(&mut self, sql: String) -> u64 {
        sqlx::query(AssertSqlSafe(sql)).execute(&mut self.0).await.unwrap().rows_affected()
    }

    async fn bytes(&mut self, sql: String) -> Option<Vec<u8>> {
        sqlx::query(AssertSqlSafe(sql)).fetch_one(&mut self.0).await.unwrap().get(0)
    }

    /// Changes one bit of a value. An empty value gets one byte.
    async fn flip(&mut self, table: &str, key: &str, n: u64, column: &str, text: bool, random: &mut SeededRandom) {
        let value = self.bytes(format!("SELECT CAST({column} AS BLOB) FROM {table} WHERE {key} = {n}")).await;
        let mut value = value.unwrap_or_default();
        if value.is_empty() {
            value.push(b'x');
        } else {
            let at = random.below(value.len() as u64) as usize;
            value[at] ^= 1 << random.below(6);
        }
        let value: String = value.iter().map(|byte| format!("{byte:02x}")).collect();
        let value = if text { format!("CAST(x'{value}' AS TEXT)") } else { format!("x'{value}'") };
        assert_eq!(self.run(format!("UPDATE {table} SET {column} = {value} WHERE {key} = {n}")).await, 1);
    }

    /// Exchanges two rows.
    async fn swap(&mut self, table: &str, key: &str, a: u64, b: u64) {
        for (from, to) in [(a, 1_000_000), (b, a), (1_000_000, b)] {
            self.run(format!("UPDATE {table} SET {key} = {to} WHERE {key} = {from}")).await;
        }
    }

    async fn change(&mut self, random: &mut SeededRandom) -> Change {
        let (n, other) = (random.below(LEAVES), random.below(LEAVES));
        // Each leaf was written alone, together with its hashes.
        let (index, another) = (Frontier::stored_before(n), Frontier::stored_before(other));
        let (size, other_size) = (SIGNED[random.below(6) as usize], SIGNED[random.below(6) as usize]);
        // Runs have 16 leaves, so the last leaves are in none.
        let run = n.min(LEAVES - LEAVES % RUN - 1) / RUN * RUN;
        let found = |what: String| {
            let in_run = (run..run + RUN).map(leaf).chain([format!("numbered {run},")]);
            Change::found(what, &in_run.collect::<Vec<_>>())
        };
        match random.below(19) {
            0..=2 => {
                let column = ["salt", "record", "annex"][random.below(3) as usize];
                self.flip("access_leaf", "n", n, column, false, random).await;
                Change::found(format!("{column} of log entry {n}"), &[leaf(n)])
            }
            3 => {
                let column = ["earliest", "latest", "stop"][random.below(3) as usize];
                let by = 1 + random.below(9);
                self.run(format!("UPDATE access_run SET {column} = {column} + {by} WHERE first = {run}")).await;
                let next = [leaf(run + RUN), leaf(run + RUN + by), format!("numbered {},", run + RUN + by)];
                let mut change = found(format!("{column} of run {run}"));
                change.names.extend(next);
                change
            }
            4 => {
                self.run(format!("DELETE FROM access_run WHERE first = {run}")).await;
                let what = format!("run {run} removed");
                let is_last = run + 2 * RUN > LEAVES;
                if is_last {
                    Change::harmless(what, "the last run is made anew from its log entries")
                } else {
                    found(what)
                }
            }
            5 => {
                self.flip("access_hash", "idx", index, "hashes", false, random).await;
                Change::found(format!("a hash of log entry {n}"), &of_hashes(n))
            }
            6 => {
                self.run(format!("DELETE FROM access_hash WHERE idx = {index}")).await;
                Change::found(format!("hashes of log entry {n} removed"), &of_hashes(n))
            }
            7 if n != other => {
                self.swap("access_hash", "idx", index, another).await;
                Change::found(
                    format!("hashes of log entries {n} and {other} swapped"),
                    &[of_hashes(n), of_hashes(other)].concat(),
                )
            }
            8 => {
                self.flip("access_key", "key = CAST('tR-all' AS BLOB) AND run", run, "leaves", false, random).await;
                found(format!("who touched something in run {run}"))
            }
            9 => {
                self.run(format!("DELETE FROM access_key WHERE run = {run} AND key = CAST('tR-all' AS BLOB)")).await;
                found(format!("what run {run} touched removed"))
            }
            10 => {
                let at = [format!("{run}"), format!("{}", run + 1), format!("-{}", n + 1)];
                let at = &at[random.below(3) as usize];
                let values = format!("({at}, CAST('tR-other' AS BLOB), x'0001')");
                self.run(format!("INSERT INTO access_key (run, key, leaves) VALUES {values}")).await;
                let mut change = found(format!("something touched in {at}"));
                change.names.push(format!("numbered {at},"));
                change
            }
            11 => {
                self.run(format!("DELETE FROM access_leaf WHERE n = {n}")).await;
                let last = "beyond the last log entry".to_owned();
                let names = if n + 1 == LEAVES { vec![last, leaf(n)] } else { vec![leaf(n)] };
                Change::found(format!("log entry {n} removed"), &names)
            }
            12 if n != other => {
                self.swap("access_leaf", "n", n, other).await;
                Change::found(
                    format!("log entries {n} and {other} swapped"),
                    &[leaf(n), leaf(other), first_hash(n), first_hash(other)],
                )
            }
            13 => {
                let at = [format!("{LEAVES}"), format!("-{}", n + 1)];
                let at = &at[random.below(2) as usize];
                let columns = "salt, record, annex";
                self.run(format!(
                    "INSERT INTO access_leaf (n, {columns}) SELECT {at}, {columns} FROM access_leaf WHERE n = {n}"
                ))
                .await;
                Change::found(
                    format!("log entry {at} invented"),
                    &[format!("log entry {at} "), format!("numbered {at},"), first_hash(LEAVES)],
                )
            }
            14 => {
                self.flip("access_checkpoint", "size", size, "note", false, random).await;
                Change::found(format!("checkpoint at {size}"), &checkpoint(size))
            }
            15 => {
                if size == other_size || random.below(2) == 0 {
                    self.run(format!("DELETE FROM access_checkpoint WHERE size = {size}")).await;
                    let why = "the log still has that root, and whoever holds the checkpoint still has it";
                    return Change::harmless(format!("checkpoint at {size} removed"), why);
                }
                self.swap("access_checkpoint", "size", size, other_size).await;
                Change::found(
                    format!("checkpoints {size} and {other_size} swapped"),
                    &[checkpoint(size), checkpoint(other_size)].concat(),
                )
            }
            16 => {
                let what = format!("what run {run} touched made text");
                self.run(format!(
                    "UPDATE access_key SET key = CAST(key AS TEXT) WHERE run = {run} AND key > CAST('t' AS BLOB)"
                ))
                .await;
                found(what)
            }
            17 => {
                let when = ["AFTER INSERT ON access_leaf", "AFTER UPDATE ON store_lease"][random.below(2) as usize];
                let hides = format!("DELETE FROM access_key WHERE run = {run}");
                self.run(format!("CREATE TRIGGER helpful_{run} {when} BEGIN {hides}; END")).await;
                Change::found(format!("a trigger {when}"), &[format!("`helpful_{run}`")])
            }
            _ => {
                let keep = LEAVES - 1 - random.below(40);
                self.run(format!("DELETE FROM access_key WHERE run + {RUN} > {keep}")).await;
                self.run(format!("DELETE FROM access_run WHERE stop > {keep}")).await;
                self.run(format!("DELETE FROM access_leaf WHERE n >= {keep}")).await;
                self.run(format!("DELETE FROM access_hash WHERE idx >= {}", Frontier::stored_before(keep))).await;
                if keep < SIGNED[5] {
                    let names = [format!("has {keep} log entries, and a checkpoint was signed for {}", SIGNED[5])];
                    return Change::found(format!("cut off after {keep} log entries"), &names);
                }
                let why = "nobody was ever shown that there were more: nothing was signed for them";
                Change::harmless(format!("cut off after {keep} log entries"), why)
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_change_at_a_thousand_random_places_is_found_or_harmless_on_sqlite() {
    let original = Original::new().await;
    let seed = comity_testkit::seed();
    let (mut random, mut harmless) = (SeededRandom(seed), 0);
    let places = tries(PLACES);
    for place in 0..places {
        let (folder, path) = original.test.closed_copy();
        let mut shell = Shell::open(&path).await;
        let change = shell.change(&mut random).await;
        shell.0.close().await.unwrap();
        let what = format!("place {place} of seed {seed}: {}", change.what);
        match (look(&folder).await, change.harmless) {
            (Found::Named(said), None) => {
                assert!(change.names.iter().any(|name| said.contains(name)), "{what}: {said}")
            }
            (Found::Nothing, Some(_)) => {
                harmless += 1;
                expect_to_continue(&original, &folder, &what).await;
            }
            (found, why) => panic!("{what}: {found:?}; harmless since {why:?}"),
        }
    }
    eprintln!("{places} places: {} found, {harmless} harmless", places - harmless);
}

/// Changes bytes of the file, as a failing disk or an editor would.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_changed_byte_of_the_file_is_found_or_harmless_on_sqlite() {
    let original = Original::new().await;
    let seed = comity_testkit::seed();
    let (mut random, mut found, mut harmless) = (SeededRandom(seed), 0, 0);
    let places = tries(BYTES);
    for place in 0..places {
        let (folder, path) = original.test.closed_copy();
        let mut bytes = std::fs::read(&path).unwrap();
        let at = random.below(bytes.len() as u64) as usize;
        bytes[at] ^= 1 << random.below(8);
        std::fs::write(&path, bytes).unwrap();
        let what = format!("place {place} of seed {seed}: byte {at}");
        match look(&folder).await {
            Found::Named(said) => {
                found += 1;
                // The message says what to do, or names the wrong leaf, hash, checkpoint or table.
                let tells = [
                    "log entry ",
                    "stored hash",
                    "leaves",
                    "checkpoint",
                    "numbered",
                    "search",
                    "disk",
                    "backup",
                    "key",
                    "schema",
                    "store",
                ];
                assert!(tells.iter().any(|word| said.contains(word)), "{what}: {said}");
            }
            Found::Nothing => {
                harmless += 1;
                expect_searches_to_find_all(&folder, &what).await;
                expect_to_continue(&original, &folder, &what).await;
            }
        }
    }
    eprintln!("{places} bytes: {found} found, {harmless} in what the log does not stand on");
    assert!(found > places / 20, "{found}");
}

/// Whichever index a search uses.
async fn expect_searches_to_find_all(folder: &TempDir, what: &str) {
    let store = open_copy(folder, member("FR"), FEDERATION).await.unwrap();
    let third = |n: u64| (0..LEAVES).filter(move |other| other % 3 == n).count();
    let filters = [
        (AccessFilter { who: Some(person("operator", "desk-1")), ..AccessFilter::default() }, third(1)),
        (AccessFilter { member: Some(member("FR")), ..AccessFilter::default() }, 300),
        (AccessFilter { since: Some(at(100)), until: Some(at(199)), ..AccessFilter::default() }, 100),
        (AccessFilter { resource: Some("R-all".to_owned()), ..AccessFilter::default() }, 300),
    ];
    for (filter, expected) in filters {
        let found = store.access_log().query(&filter, Order::OldestFirst, 0..LEAVES, 1_000).await.unwrap();
        assert_eq!(found.len(), expected, "{what}: {filter:?}");
    }
    store.close().await;
}

/// If an old copy of the whole file is put back, it is consistent, so nothing is found here. But it contradicts what others have stored.
#[tokio::test]
async fn a_restored_older_file_contradicts_checkpoints_held_elsewhere_on_sqlite() {
    let original = Original::new().await;
    let (folder, path) = original.test.closed_copy();
    std::fs::write(&path, &original.half).unwrap();
    assert_eq!(look(&folder).await, Found::Nothing);
    let store = open_copy(&folder, member("FR"), FEDERATION).await.unwrap();
    let log = store.access_log();
    let held = &original.signed[5].checkpoint;
    assert!(matches!(log.root_at(held.size).await, Err(AccessLogError::BeyondEnd { .. })));
    for n in log.head().size..LEAVES {
        log.append(access(n)).await.unwrap();
    }
    // Even the same accesses give another tree, because each leaf has its own salt.
    assert_ne!(log.root_at(held.size).await.unwrap(), held.root);
    let before = &original.signed[3].checkpoint;
    assert_eq!(log.root_at(before.size).await.unwrap(), before.root);
}
