//! `kill -9` of a node while people read from it and a partner receives its pages. Every answered call is in the log,
//! the log is intact after each restart, and every share, ballot and erasure has a leaf with its approver.
//!
//! `COMITY_KILLS` is the number of kills, and `PROPTEST_RNG_SEED` chooses the run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use crate::support::{PATIENCE, Setup};
use comity_core::audit::access::{AccessLeaf, AccessRecord, Outcome, PAGE_RECEIVED, PAGE_SENT};
use comity_core::testing::tries;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, Role, Tier};
use comity_demo::federation::Federation;
use comity_proto::v1;
use comity_testkit::wait_until;
use comity_tests::initial_data::{InitialData, incident};
use comity_tests::seed::Seed;
use comity_tests::staff::Staff;
use comity_tests::stores;
use serde_json::Value;
use sqlx::Row as _;
use sqlx::sqlite::{SqliteConnectOptions, SqlitePool};
use tokio::task::JoinSet;

/// The default for `COMITY_KILLS`.
const KILLS: u32 = 20;
const FR: usize = 0;
/// The number of operators who read concurrently.
const READERS: usize = 8;
/// The number of records that they read.
const RECORDS: usize = 64;
const POLICY: &str = r#"@id("all") permit (principal, action in [Action::"discover", Action::"read"], resource) when { resource.tier <= 4 };"#;
const PROPOSAL: &str = r#"{"title":"A title","marking":{"tier":"restricted"},"involvement":["uses"],
    "subject":{"kind":"person","names":[{"full":"DOE, Ada","kind":"primary"}]},"statement_of_case":"The case."}"#;
const BRISK: &str = "[exchange]\nbackoff_max_ms = 500\n[access_log]\ncheckpoint_interval_s = 1\n";
/// How long a reader waits after a call that got no answer.
const PAUSE: Duration = Duration::from_millis(20);

/// How many reads of each record were answered.
type Answered = Arc<BTreeMap<RecordId, AtomicU64>>;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn whatever_was_answered_is_in_the_log_however_often_the_node_is_killed() {
    let kills = std::env::var("COMITY_KILLS").map_or(tries(KILLS) as usize, |n| n.parse().unwrap());
    let seed = Seed::take();
    let mut random = seed.random("log kills");
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", BRISK);
    let (fr, de): (MemberId, MemberId) = ("FR".parse().unwrap(), "DE".parse().unwrap());
    let initial_data = InitialData {
        member: fr,
        records: RECORDS,
        bytes: 600,
        tier: Tier::Restricted,
        parties: vec![de],
        policy: POLICY,
    };
    let records = initial_data.put(&setup.federation).await.unwrap();
    setup.federation.start(PATIENCE).await.unwrap();

    let answered: Answered = Arc::new(records.iter().map(|record| (*record, AtomicU64::new(0))).collect());
    let over = Arc::new(AtomicBool::new(false));
    let mut people = JoinSet::new();
    for _ in 0..READERS {
        let staff = Staff::of(&setup.federation, fr).unwrap();
        people.spawn(read(staff, Arc::clone(&answered), Arc::clone(&over)));
    }
    let desks =
        Act::ALL.map(|act| tokio::spawn(work(Staff::of(&setup.federation, fr).unwrap(), act, de, over.clone())));
    let mut longest = 0;
    for kill in 0..kills {
        tokio::time::sleep(Duration::from_millis(100 + random.below(500) as u64)).await;
        setup.federation.kill(FR);
        // Before the restart: every call that was answered so far must be on the disk.
        let answers: u64 = answered.values().map(|count| count.load(Ordering::SeqCst)).sum();
        let leaves = leaves_on_disk(&setup.federation).await;
        assert!(leaves.len() >= longest, "kill {kill}: {} leaves, {longest} before", leaves.len());
        longest = leaves.len();
        let reads = leaves.iter().filter(|record| is_read(record)).count() as u64;
        assert!(reads >= answers, "kill {kill} of {seed:?}: {answers} answers, {reads} recorded");
        setup.federation.spawn(FR).unwrap();
        // One time in four, the next kill hits a node that is still starting.
        if !random.once_in(4) {
            setup.federation.wait_serving(FR, PATIENCE).await.unwrap();
        }
    }
    setup.federation.start(PATIENCE).await.unwrap();
    over.store(true, Ordering::Relaxed);
    while people.join_next().await.transpose().unwrap().is_some() {}
    let drafted = futures::future::try_join_all(desks).await.unwrap().concat();
    until_all_acknowledged(&setup.federation, fr, de).await;
    setup.ok("FR", Role::Auditor, &["audit", "verify"]).await;
    let ballots = setup.ok("DE", Role::Operator, &["ballot", "list"]).await;
    assert_unfinished_calls_are_shown(&mut setup).await;
    setup.federation.shut_down(Duration::from_secs(20)).await;

    let (sent, received) = (
        stores::access_records(&setup.federation, fr).await.unwrap(),
        stores::access_records(&setup.federation, de).await.unwrap(),
    );
    for (record, count) in answered.iter() {
        let id = record.to_string();
        let reads =
            sent.iter().filter(|leaf| is_read(leaf) && leaf.touched.iter().any(|touched| touched.resource == id));
        let (reads, answers) = (reads.count() as u64, count.load(Ordering::SeqCst));
        assert!(reads >= answers, "{id}: {answers} answers, {reads} recorded");
    }
    assert_approvers_are_named(&setup.federation, &sent, &drafted, &ballots).await;
    let pages = pages(&received, PAGE_RECEIVED);
    let left = self::pages(&sent, PAGE_SENT);
    for page in pages.keys() {
        assert!(left.contains_key(page), "a page came that no leaf says was sent: {page:?}");
    }
    let answers: u64 = answered.values().map(|count| count.load(Ordering::SeqCst)).sum();
    eprintln!("{kills} kills, {answers} answers, {} leaves, {} pages", sent.len(), pages.len());
    // How many pages leave between two kills depends on how busy the machine is.
    assert!(answers > kills as u64 && pages.len() > 1, "{answers} answers, {} pages", pages.len());
}

/// Reads one record after the other, whatever happens to the node, and counts the answers.
async fn read(staff: Staff, answered: Answered, over: Arc<AtomicBool>) {
    while !over.load(Ordering::Relaxed) {
        for (record, count) in answered.iter() {
            match staff.get(*record).await {
                Ok(_) => drop(count.fetch_add(1, Ordering::SeqCst)),
                Err(_) => tokio::time::sleep(PAUSE).await,
            }
            if over.load(Ordering::Relaxed) {
                return;
            }
        }
    }
}

/// What two people do with a new record.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Act {
    Share,
    Table,
    Erase,
}

impl Act {
    const ALL: [Self; 3] = [Self::Share, Self::Table, Self::Erase];
}

/// Drafts one record after the other and acts on it, whatever happens to the node. Returns the records.
async fn work(staff: Staff, act: Act, partner: MemberId, over: Arc<AtomicBool>) -> Vec<RecordId> {
    let (kind, document) = match act {
        Act::Table => (v1::RecordKind::Proposal, PROPOSAL.to_owned()),
        Act::Share | Act::Erase => (v1::RecordKind::Incident, incident(Tier::Restricted, &[partner], "New.")),
    };
    let mut drafted = Vec::new();
    while !over.load(Ordering::Relaxed) {
        if let Ok(record) = staff.draft(kind, &document).await {
            let id = record.id.parse().unwrap();
            drafted.push(id);
            match act {
                Act::Share => staff.share(&[id], partner).await.ok(),
                Act::Table => staff.table(id).await.ok(),
                Act::Erase => staff.erase(id).await.ok(),
            };
        }
        tokio::time::sleep(PAUSE).await;
    }
    drafted
}

async fn assert_approvers_are_named(
    federation: &Federation,
    log: &[AccessRecord],
    drafted: &[RecordId],
    ballots: &Value,
) {
    let is_by_approver = |leaf: &&AccessRecord| leaf.who.as_ref().is_some_and(|who| who.role() == Role::Approver);
    let decisions = log.iter().filter(|leaf| leaf.begun_call() == Some("ApprovalService/DecideApproval"));
    let named: BTreeSet<&str> =
        decisions.filter(is_by_approver).flat_map(|leaf| &leaf.touched).map(|it| it.resource.as_str()).collect();
    for ballot in ballots["ballots"].as_array().unwrap() {
        assert!(named.contains(ballot["proposal"].as_str().unwrap()), "no approver is named for {ballot}");
    }
    let store = stores::open(federation, "FR".parse().unwrap()).await.unwrap();
    for id in drafted {
        // An erased record has no row.
        let row = store.records().get(*id).await.unwrap();
        let was_approved = row.is_none_or(|row| !row.shares.is_empty() || row.ballot.is_some());
        assert!(!was_approved || named.contains(id.to_string().as_str()), "no approver is named for {id}");
    }
    store.close().await;
}

/// The report lists the calls that the kills have broken off, and no others. So does `who-saw` for their records.
async fn assert_unfinished_calls_are_shown(setup: &mut Setup) {
    let report = setup.ok("FR", Role::Auditor, &["audit", "report"]).await;
    setup.federation.kill(FR);
    let log = leaves_on_disk(&setup.federation).await;
    setup.federation.start(PATIENCE).await.unwrap();
    let log = &log[..usize::try_from(report["log"]["size"].as_u64().unwrap()).unwrap()];
    let ended: BTreeSet<_> = log.iter().filter(|it| it.begun_call().is_none()).map(|it| &it.request_id).collect();
    let unfinished = (0_u64..).zip(log).filter(|(_, it)| it.begun_call().is_some() && !ended.contains(&it.request_id));
    let unfinished: Vec<_> = unfinished.collect();
    let listed = report["unfinished"].as_array().into_iter().flatten().map(|call| call["leaf"].as_u64().unwrap());
    assert_eq!(listed.collect::<Vec<_>>(), unfinished.iter().map(|(leaf, _)| *leaf).collect::<Vec<_>>());
    let touched = unfinished.iter().flat_map(|(_, leaf)| &leaf.touched);
    for record in touched.filter(|it| it.resource.parse::<RecordId>().is_ok()).take(3) {
        let seen = setup.ok("FR", Role::Auditor, &["audit", "who-saw", &record.resource]).await;
        assert_eq!(seen["unfinished"].as_array().map(Vec::len), Some(1), "{seen}");
    }
}

async fn until_all_acknowledged(federation: &Federation, of: MemberId, partner: MemberId) {
    let staff = Staff::of(federation, of).unwrap();
    wait_until("all receipts", async || match staff.partner(partner).await {
        Ok(status) if status.queued == 0 && status.unacknowledged == 0 => Ok(()),
        status => Err(format!("{status:?}")),
    })
    .await;
}

fn is_read(record: &AccessRecord) -> bool {
    record.action == "RecordService/GetRecord" && record.outcome == Outcome::Allowed
}

/// Pages by their root and last number.
fn pages(log: &[AccessRecord], action: &str) -> BTreeMap<(Hex32, u64), usize> {
    let mut pages = BTreeMap::new();
    for page in log.iter().filter(|record| record.action == action).filter_map(|record| record.page) {
        *pages.entry((page.root, page.last_number)).or_default() += 1;
    }
    pages
}

/// Reads every leaf from the files of FR's killed node, and checks that each is complete.
async fn leaves_on_disk(federation: &Federation) -> Vec<AccessRecord> {
    // Read a copy, so that the node finds its files as the kill left them.
    let folder = tempfile::tempdir().unwrap();
    let data = federation.hosts[FR].folder.join("data");
    for name in ["national.db", "national.db-wal"] {
        if data.join(name).exists() {
            std::fs::copy(data.join(name), folder.path().join(name)).unwrap();
        }
    }
    let options = SqliteConnectOptions::new().filename(folder.path().join("national.db"));
    let pool = SqlitePool::connect_with(options).await.unwrap();
    let rows = sqlx::query("SELECT n, salt, record, annex FROM access_leaf ORDER BY n").fetch_all(&pool).await.unwrap();
    let leaves = rows.iter().zip(0_i64..).map(|(row, n)| {
        assert_eq!(row.get::<i64, _>("n"), n);
        let salt = Hex32(row.get::<Vec<u8>, _>("salt").try_into().unwrap());
        AccessLeaf { salt, record: row.get("record"), annex: row.get("annex") }.read().unwrap()
    });
    let leaves = leaves.collect();
    pool.close().await;
    leaves
}
