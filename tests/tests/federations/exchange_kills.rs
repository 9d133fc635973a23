//! Either side of an exchange is killed at random, and their connection is cut, while records are drafted, revised and
//! withdrawn and the policy changes. In the end the receiver has exactly what it may have, and the sender recorded
//! every release before it arrived.
//!
//! `COMITY_KILLS` is the number of kills, and `PROPTEST_RNG_SEED` chooses the run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use crate::support::{PATIENCE, Setup};
use comity_core::sharing::view::{Change, PageStatement, ViewName, verify_receipt};
use comity_core::signatures::dsse::{Envelope, PublicKey};
use comity_core::signatures::merkle;
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId, Role, Tier, Timestamp};
use comity_demo::net::Net;
use comity_proto::v1;
use comity_store::NationalStore;
use comity_store::copies::StoredCopy;
use comity_store::records::{RecordState, StoredRecord};
use comity_store::sharing::outbox::{NumberedChange, ReleasedChange};
use comity_testkit::wait_until;
use comity_tests::freeze::Frozen;
use comity_tests::initial_data::{InitialData, incident};
use comity_tests::seed::{Seed, SeededRandom};
use comity_tests::staff::Staff;
use comity_tests::stores;
use serde_json::Value;

/// The default for `COMITY_KILLS`.
const KILLS: usize = 10;
/// The number of records of each tier at the start.
const RECORDS: usize = 1_200;
const FR: usize = 0;
const DE: usize = 1;
/// Reopen streams quickly, so that many are cut.
const SHORT_BACKOFF: &str = "[exchange]\nbackoff_max_ms = 500\n";
const PAUSE: Duration = Duration::from_millis(100);

/// How much of a record the policies below release.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Level {
    Nothing,
    Discover,
    Read,
}

/// The policies to apply, and how much each releases of restricted and of confidential records.
const POLICIES: [(&str, Level, Level); 3] = [
    (
        r#"@id("all") permit (principal, action in [Action::"discover", Action::"read"], resource) when { resource.tier <= 4 };"#,
        Level::Read,
        Level::Read,
    ),
    (
        r#"@id("shy") permit (principal, action == Action::"discover", resource) when { resource.tier <= 4 };
           @id("low") permit (principal, action == Action::"read", resource) when { resource.tier <= 2 };"#,
        Level::Read,
        Level::Discover,
    ),
    (
        r#"@id("low") permit (principal, action in [Action::"discover", Action::"read"], resource) when { resource.tier <= 2 };"#,
        Level::Read,
        Level::Nothing,
    ),
];

/// What the node of FR acknowledged to its people.
#[derive(Debug, Default)]
struct Acknowledged {
    drafted: BTreeSet<RecordId>,
    withdrawn: BTreeSet<RecordId>,
    revised: BTreeMap<RecordId, String>,
}

/// Shared between the faults and FR's people.
#[derive(Debug, Default)]
struct Progress {
    changes: AtomicUsize,
    over: AtomicBool,
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_receiver_ends_with_the_allowed_records_whichever_side_is_killed() {
    let kills = std::env::var("COMITY_KILLS").map_or(KILLS, |n| n.parse().unwrap());
    let seed = Seed::take();
    let mut random = seed.random("exchange kills");
    let (mut setup, net, records) = start().await;
    let staff = Staff::of(&setup.federation, "FR".parse().unwrap()).unwrap();
    let progress = Arc::new(Progress::default());
    let changes = tokio::spawn(change(staff.clone(), records, seed.random("changes"), Arc::clone(&progress)));

    let mut killed = 0;
    let changed = || progress.changes.load(Ordering::Relaxed);
    // On a slow machine few changes succeed between two faults. Then there are more faults.
    while killed < kills || changed() <= kills {
        assert!(killed < 20 * kills.max(KILLS), "FR's people made only {} changes during {killed} kills", changed());
        tokio::time::sleep(Duration::from_millis(random.below(900) as u64)).await;
        killed += cause_fault(&mut setup, &net, &mut random).await;
    }
    net.mend();
    setup.federation.start(PATIENCE).await.unwrap();
    progress.over.store(true, Ordering::Relaxed);
    let acknowledged = changes.await.unwrap();
    // A last policy and a last record. When these have arrived, everything before them has, too.
    let (last_policy, ..) = POLICIES[random.below(POLICIES.len())];
    let de: MemberId = "DE".parse().unwrap();
    wait_until("the last policy", async || staff.apply_policy(de, last_policy).await).await;
    wait_until("the last record", async || share_new(&staff, Tier::Restricted).await.map(drop)).await;
    until_all_acknowledged(&staff, de).await;

    let (sent, received) = (log_of(&setup, "FR", "PeerService/Exchange page", "DE").await, {
        log_of(&setup, "DE", "receive page", "FR").await
    });
    for member in ["FR", "DE"] {
        setup.ok(member, Role::Auditor, &["audit", "verify"]).await;
    }
    for host in [FR, DE] {
        setup.federation.stop(host, Duration::from_secs(20)).await;
    }
    let sender = stores::open(&setup.federation, "FR".parse().unwrap()).await.unwrap();
    let receiver = stores::open(&setup.federation, de).await.unwrap();
    nothing_acknowledged_is_lost(&sender, &acknowledged).await;
    let held = assert_holds_allowed_copies(&setup, &sender, &receiver).await;
    receipts_verify(&setup, &sender).await;
    nothing_arrived_unrecorded(&sent, &received);
    let arrived: usize = received.values().map(Vec::len).sum();
    eprintln!("{killed} kills, {} changes acknowledged, {arrived} items arrived, {held} held", changed());
    assert!(arrived > RECORDS, "little arrived: {arrived}");
}

/// A federation with a proxy in front of each node. FR's store has many records that it shares with DE.
async fn start() -> (Setup, Net, Vec<RecordId>) {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", SHORT_BACKOFF);
    let net = Net::lay(&setup.federation).await.unwrap();
    let mut records = Vec::new();
    for tier in [Tier::Restricted, Tier::Confidential] {
        let (member, parties) = ("FR".parse().unwrap(), vec!["DE".parse().unwrap()]);
        let initial_data = InitialData { member, records: RECORDS, bytes: 600, tier, parties, policy: POLICIES[0].0 };
        records.extend(initial_data.put(&setup.federation).await.unwrap());
    }
    for host in 0..3 {
        setup.federation.spawn(host).unwrap();
    }
    setup.federation.start(PATIENCE).await.unwrap();
    (setup, net, records)
}

/// One fault: one or both sides are killed and restarted, perhaps with the connection cut meanwhile, or one side is
/// paused. Returns how many processes were killed.
async fn cause_fault(setup: &mut Setup, net: &Net, random: &mut SeededRandom) -> usize {
    let side = [FR, DE][random.below(2)];
    let victims: &[usize] = match random.below(6) {
        0 => {
            let frozen = Frozen::process(setup.federation.process_id(side).unwrap()).unwrap();
            tokio::time::sleep(Duration::from_millis(random.below(1_500) as u64)).await;
            drop(frozen);
            return 0;
        }
        1 => &[FR, DE],
        _ => &[side],
    };
    let cut = random.once_in(3);
    if cut {
        net.cut(FR, DE);
        tokio::time::sleep(Duration::from_millis(random.below(500) as u64)).await;
    }
    victims.iter().for_each(|host| setup.federation.kill(*host));
    tokio::time::sleep(Duration::from_millis(random.below(500) as u64)).await;
    victims.iter().for_each(|host| setup.federation.spawn(*host).unwrap());
    net.mend();
    // One time in four, the next kill hits a node that is still starting.
    if !random.once_in(4) {
        for host in victims {
            setup.federation.wait_serving(*host, PATIENCE).await.unwrap();
        }
    }
    victims.len()
}

/// FR's people keep changing records until the faults are over, whatever happens to their node.
async fn change(
    staff: Staff,
    mut records: Vec<RecordId>,
    mut random: SeededRandom,
    progress: Arc<Progress>,
) -> Acknowledged {
    let de = "DE".parse().unwrap();
    let mut done = Acknowledged::default();
    while !progress.over.load(Ordering::Relaxed) {
        let picked = random.below(records.len());
        let outcome = match random.below(6) {
            0 => {
                let (policy, ..) = POLICIES[random.below(POLICIES.len())];
                staff.apply_policy(de, policy).await
            }
            1 | 2 => {
                let record = records.swap_remove(picked);
                done.revised.remove(&record);
                staff.withdraw(record).await.map(|()| done.withdrawn.extend([record]))
            }
            3 | 4 => revise(&staff, records[picked], &mut done).await,
            _ => share_new(&staff, [Tier::Restricted, Tier::Confidential][random.below(2)]).await.map(|record| {
                records.push(record);
                done.drafted.insert(record);
            }),
        };
        progress.changes.fetch_add(usize::from(outcome.is_ok()), Ordering::Relaxed);
        tokio::time::sleep(PAUSE).await;
    }
    done
}

/// Changes the text of a record and shares it again. It keeps the tier of its marking.
async fn revise(staff: &Staff, record: RecordId, done: &mut Acknowledged) -> Result<(), tonic::Status> {
    let de: MemberId = "DE".parse().unwrap();
    done.revised.remove(&record);
    let found = staff.get(record).await?;
    let words: Value = serde_json::from_slice(&found.document).unwrap();
    let tier = if words["marking"]["tier"] == "confidential" { Tier::Confidential } else { Tier::Restricted };
    let revised = staff.revise(&found, &incident(tier, &[de], "Said anew.")).await?;
    done.revised.insert(record, revised.etag);
    staff.share(&[record], de).await
}

async fn share_new(staff: &Staff, tier: Tier) -> Result<RecordId, tonic::Status> {
    let de = "DE".parse().unwrap();
    let drafted = staff.draft(v1::RecordKind::Incident, &incident(tier, &[de], "New.")).await?;
    let record = drafted.id.parse().unwrap();
    staff.share(&[record], de).await?;
    Ok(record)
}

/// Waits until the partner has signed receipts for everything that it should have.
async fn until_all_acknowledged(staff: &Staff, partner: MemberId) {
    wait_until("all receipts", async || {
        let status = staff.partner(partner).await.unwrap();
        if status.queued == 0 && status.unacknowledged == 0 { Ok(()) } else { Err(status) }
    })
    .await;
}

/// For each record, version and view that was exchanged: the times at which that was recorded, in order.
type Exchanged = BTreeMap<(String, String, String), Vec<Timestamp>>;

/// The exchanged records in a member's access log, as its auditor reads them.
async fn log_of(setup: &Setup, member: &str, action: &str, partner: &str) -> Exchanged {
    let command =
        ["audit", "log", "--action", action, "--member", partner, "--outcome", "allowed", "--limit", "1000000"];
    let log = setup.ok(member, Role::Auditor, &command).await;
    let mut crossed = Exchanged::new();
    for record in log["records"].as_array().unwrap() {
        let at: Timestamp = record["time"].as_str().unwrap().parse().unwrap();
        for touched in record["touched"].as_array().unwrap() {
            let [id, version, view] = ["resource", "version", "view"].map(|f| touched[f].as_str().unwrap().to_owned());
            crossed.entry((id, version, view)).or_default().push(at);
        }
    }
    crossed.values_mut().for_each(|at| at.sort_unstable());
    crossed
}

/// Checks that each arrival has its own release, which was recorded earlier.
fn nothing_arrived_unrecorded(sent: &Exchanged, received: &Exchanged) {
    for (what, arrivals) in received {
        let releases = sent.get(what).map(Vec::as_slice).unwrap_or_default();
        for (n, arrival) in arrivals.iter().enumerate() {
            let release = releases.get(n);
            assert!(release.is_some_and(|at| at <= arrival), "{what:?} came at {arrival}; released at {releases:?}");
        }
    }
}

async fn nothing_acknowledged_is_lost(sender: &NationalStore, acknowledged: &Acknowledged) {
    for record in &acknowledged.drafted {
        assert!(sender.records().get(*record).await.unwrap().is_some(), "{record} was drafted");
    }
    for record in &acknowledged.withdrawn {
        let state = sender.records().get(*record).await.unwrap().unwrap().state;
        assert_eq!(state, RecordState::Withdrawn, "{record} was withdrawn");
    }
    for (record, version) in &acknowledged.revised {
        let found = sender.records().get(*record).await.unwrap().unwrap().version.to_string();
        assert_eq!(&found, version, "{record} was revised");
    }
}

/// Checks that the receiver has exactly the copies that the sender's records, shares and policy allow. Each has the
/// current version, its latest number and a valid proof of origin. Returns how many there are.
async fn assert_holds_allowed_copies(setup: &Setup, sender: &NationalStore, receiver: &NationalStore) -> usize {
    let (fr, de): (MemberId, MemberId) = ("FR".parse().unwrap(), "DE".parse().unwrap());
    let policy = sender.policies().current(de).await.unwrap().unwrap().text;
    let (_, restricted, confidential) = *POLICIES.iter().find(|(text, ..)| *text == policy).unwrap();
    let may = |record: &StoredRecord| match record.state {
        RecordState::Shared if !record.shares.contains_key(&de) => Level::Nothing,
        RecordState::Shared if record.document.marking().tier == Tier::Restricted => restricted,
        RecordState::Shared => confidential,
        _ => Level::Nothing,
    };
    let numbered = all_numbered(sender, de).await;
    assert!(numbered.iter().zip(1..).all(|(row, n)| row.number == n), "numbers are not dense");
    let latest: BTreeMap<RecordId, NumberedChange> = numbered.into_iter().map(|row| (row.record, row)).collect();
    assert_eq!(
        receiver.copies().progress(fr).await.unwrap().last_number,
        sender.outbox().last_number(de).await.unwrap()
    );

    let mut copies = all_copies(receiver).await;
    let numbers: BTreeSet<u64> = copies.values().map(|copy| copy.item.number).collect();
    assert_eq!(numbers.len(), copies.len(), "one number, two copies");
    let held = copies.len();
    for record in all_records(sender).await {
        let copy = copies.remove(&record.id);
        let expected = may(&record);
        let found = copy.as_ref().map_or(Level::Nothing, level_of);
        assert_eq!(found, expected, "{} is {}, {}", record.id, record.state, record.document.marking().tier);
        let Some(copy) = copy else { continue };
        assert_eq!(copy.item.discover().unwrap().unwrap().version, record.version, "{}", record.id);
        assert_eq!(copy.item.number, latest[&record.id].number, "{}", record.id);
        assert!(
            matches!(latest[&record.id].change, ReleasedChange::Upsert { version, .. } if version == record.version)
        );
        proves_its_origin(&copy, &setup.federation.genesis.member(fr).unwrap().node_key);
    }
    assert!(copies.is_empty(), "copies of records that are not there: {:?}", copies.keys());
    held
}

fn level_of(copy: &StoredCopy) -> Level {
    let Change::Upsert(documents) = &copy.item.change else { return Level::Nothing };
    if documents.iter().any(|document| document.view == ViewName::Read) { Level::Read } else { Level::Discover }
}

fn proves_its_origin(copy: &StoredCopy, key: &PublicKey) {
    let envelope = Envelope::from_bytes(&copy.page_envelope).unwrap();
    envelope.verify(&key.0).unwrap();
    let page: PageStatement = canonical::from_slice(&envelope.payload).unwrap();
    let leaf = copy.sealed.leaf();
    assert!(merkle::check_inclusion(&copy.path, page.count, page.root, copy.leaf_index, leaf), "{}", copy.record);
    assert_eq!(page.first_number + copy.leaf_index, copy.item.number);
}

/// Checks the receipts that the sender has stored: the receiver's node key signed each, with the stored number and
/// root, and the last one is for the last number that was sent.
async fn receipts_verify(setup: &Setup, sender: &NationalStore) {
    let de: MemberId = "DE".parse().unwrap();
    let key = setup.federation.genesis.member(de).unwrap().node_key;
    let last = sender.outbox().last_number(de).await.unwrap();
    let mut after = 0;
    loop {
        let receipts = sender.outbox().receipts(de, after, 500).await.unwrap();
        let Some(newest) = receipts.last() else { break };
        after = newest.last_number;
        for receipt in receipts {
            let signed = verify_receipt(&Envelope::from_bytes(&receipt.envelope).unwrap(), &key.0).unwrap();
            assert_eq!((signed.last_number, signed.root, signed.to), (receipt.last_number, receipt.root, de));
        }
    }
    assert_eq!(after, last, "the last number that was given is signed for");
}

async fn all_numbered(store: &NationalStore, party: MemberId) -> Vec<NumberedChange> {
    let mut all: Vec<NumberedChange> = Vec::new();
    loop {
        let after = all.last().map_or(0, |row| row.number);
        let rows = store.outbox().released_after(party, after, 1_000).await.unwrap();
        if rows.is_empty() {
            return all;
        }
        all.extend(rows);
    }
}

async fn all_records(store: &NationalStore) -> Vec<StoredRecord> {
    let mut all: Vec<StoredRecord> = Vec::new();
    loop {
        let below = all.last().map(|row| row.position);
        let rows = store.records().list(None, below, 200).await.unwrap();
        if rows.is_empty() {
            return all;
        }
        all.extend(rows);
    }
}

async fn all_copies(store: &NationalStore) -> BTreeMap<RecordId, StoredCopy> {
    let (mut all, mut below) = (BTreeMap::new(), None);
    loop {
        let rows = store.copies().list(None, below, 200).await.unwrap();
        let Some(last) = rows.last() else { return all };
        below = Some(last.position);
        all.extend(rows.into_iter().map(|copy| (copy.record, copy)));
    }
}
