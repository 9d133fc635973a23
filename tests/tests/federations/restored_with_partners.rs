//! FR's store is restored from a copy, and its partner cannot prove what it holds. Records that were withdrawn after
//! the copy was made are not sent again. The shares in the copy are listed until somebody decides on them.

use std::collections::BTreeMap;
use std::path::PathBuf;

use crate::audit_witnesses::cosigned_of;
use crate::exchange_bad_input::{Next, Partner, Stream, items};
use crate::restored::{
    DATABASE, DE, FR, Ids, READS, SETTINGS, STOP, copied, copy, data, member, names, put_back, shared, start,
    until_held, until_warned,
};
use crate::support::{PATIENCE, Setup};
use comity_core::sharing::view::Change;
use comity_core::{RecordId, Role, Tier};
use comity_proto::v1::RecordKind;
use comity_proto::v1::exchange_request::Message as Ask;
use comity_tests::initial_data::{InitialData, incident};
use comity_tests::staff::Staff;
use serde_json::Value;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _, Row as _};

/// Waits until CA has cosigned all of FR's access log.
async fn until_seen(setup: &Setup) {
    let size = setup.log_size("FR").await;
    let auditor = setup.context("CA", Role::Auditor);
    let all = |witnesses: &Value| cosigned_of(witnesses, "FR") >= size;
    setup.runner.until("CA's cosignature", &auditor, &["audit", "witnesses"], all).await;
}

/// Clears all of FR's people for its highest tier and these compartments.
async fn clear_for(setup: &Setup, compartments: &str) {
    let people = format!("default: {{tier: secret, compartments: [{compartments}]}}\npeople: {{}}\n");
    setup.approved("FR", Role::Policy, &["policy", "people", "--apply", &setup.file("people.yaml", &people)]).await;
}

/// Waits until exactly these are listed as withheld from DE.
async fn until_withheld(setup: &Setup, expected: &Ids) {
    let operator = setup.context("FR", Role::Operator);
    let listed = |listed: &Value| {
        let shares = listed["withheld"].as_array().unwrap().iter();
        let of_de = shares.filter(|share| share["parties"] == serde_json::json!(["DE"]));
        of_de.map(|share| share["record"].as_str().unwrap().to_owned()).collect::<Ids>() == *expected
    };
    setup.runner.until("what is withheld", &operator, &["recall", "lost"], listed).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_partner_whose_store_is_gone_too_is_not_given_what_was_withdrawn() {
    let (mut setup, staff) = start().await;
    clear_for(&setup, "TIGER").await;
    let mut text: Value = serde_json::from_str(&incident(Tier::Restricted, &[member("DE")], "For few.")).unwrap();
    text["marking"]["compartments"] = serde_json::json!(["TIGER"]);
    let tiger: RecordId = staff.draft(RecordKind::Incident, &text.to_string()).await.unwrap().id.parse().unwrap();
    staff.share(&[tiger], member("DE")).await.unwrap();
    let kept = shared(&staff, 3).await;
    until_held(&setup, &names(&[&kept])).await;
    let older = copied(&mut setup, FR, "older").await;
    staff.withdraw(kept[0]).await.unwrap();
    until_held(&setup, &names(&[&kept[1..]])).await;
    until_seen(&setup).await;

    put_back(&mut setup, &[(FR, &older), (DE, &PathBuf::from("/nonexistent"))]).await;
    let new = shared(&staff, 1).await;
    until_held(&setup, &names(&[&new])).await;
    until_withheld(&setup, &names(&[&kept, &[tiger]])).await;
    // A record in a compartment is not listed for people outside it.
    clear_for(&setup, "").await;
    until_withheld(&setup, &names(&[&kept])).await;
    clear_for(&setup, "TIGER").await;
    staff.withdraw(tiger).await.unwrap();
    until_warned(&setup, "FR", "SHARES_WITHHELD", true).await;
    until_warned(&setup, "DE", "PARTNER_RESTORED", true).await;
    // Somebody decides on each.
    staff.share(&kept[1..], member("DE")).await.unwrap();
    staff.withdraw(kept[0]).await.unwrap();
    until_held(&setup, &names(&[&new, &kept[1..]])).await;
    until_withheld(&setup, &Ids::new()).await;
    until_warned(&setup, "FR", "SHARES_WITHHELD", false).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_record_queued_in_the_copy_is_not_sent_after_it_was_withdrawn() {
    let (mut setup, staff) = start().await;
    let first = shared(&staff, 1).await;
    until_held(&setup, &names(&[&first])).await;
    setup.federation.stop(DE, STOP).await;
    let waiting = shared(&staff, 2).await;
    let older = copied(&mut setup, FR, "older").await;
    staff.withdraw(waiting[0]).await.unwrap();
    until_seen(&setup).await;

    put_back(&mut setup, &[(FR, &older)]).await;
    // The list is not shown as complete while DE is down.
    let listed = setup.run("FR", Role::Operator, &["recall", "lost"]).await;
    assert!(listed.err.contains("DE has not yet reported what it holds"), "{}", listed.err);
    setup.federation.spawn(DE).unwrap();
    setup.federation.wait_serving(DE, PATIENCE).await.unwrap();
    let new = shared(&staff, 1).await;
    until_held(&setup, &names(&[&first, &new])).await;
    until_warned(&setup, "FR", "HOLDINGS_UNKNOWN", false).await;
    until_withheld(&setup, &names(&[&waiting])).await;
    staff.share(&waiting[1..], member("DE")).await.unwrap();
    until_held(&setup, &names(&[&first, &new, &waiting[1..]])).await;
}

/// The cursor with which DE's node continues its exchange with FR's node, which does not run.
async fn cursor_of_de(setup: &Setup) -> Vec<u8> {
    let store = SqliteConnectOptions::new().filename(data(setup, DE).join("national.db"));
    let mut store = store.connect().await.unwrap();
    let row =
        sqlx::query("SELECT page_cursor FROM copy_source WHERE origin = 'FR'").fetch_one(&mut store).await.unwrap();
    store.close().await.unwrap();
    row.get(0)
}

/// Reads a stream until there is nothing new. Returns for each record whether the partner should hold it.
async fn read_updates(partner: &Partner, stream: &mut Stream) -> BTreeMap<RecordId, bool> {
    let mut told = BTreeMap::new();
    loop {
        match stream.next().await.unwrap() {
            Next::Page(page) => {
                told.extend(items(&page).into_iter().map(|item| (item.record, item.change != Change::Retract)));
                stream.say(Ask::Receipt(partner.signed(&page))).await;
            }
            Next::NothingNew => return told,
            Next::End => panic!("it ended after {told:?}"),
        }
    }
}

/// The test acts as a DE node of the first released version, which reports neither its last number nor what it holds.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_partner_that_cannot_say_what_it_holds_is_not_given_what_was_withdrawn() {
    let (mut setup, staff) = start().await;
    let kept = shared(&staff, 2).await;
    until_held(&setup, &names(&[&kept])).await;
    let older = copied(&mut setup, FR, "older").await;
    staff.withdraw(kept[0]).await.unwrap();
    until_held(&setup, &names(&[&kept[1..]])).await;
    until_seen(&setup).await;
    setup.federation.stop(DE, STOP).await;
    let cursor = cursor_of_de(&setup).await;

    put_back(&mut setup, &[(FR, &older)]).await;
    let new = shared(&staff, 1).await;
    let partner = Partner::of(&setup.federation, "DE").await;
    let mut stream = partner.open(&cursor).await.unwrap();
    assert_eq!(read_updates(&partner, &mut stream).await, BTreeMap::from([(new[0], true)]));
    drop(stream);
    until_withheld(&setup, &names(&[&kept])).await;
    until_warned(&setup, "FR", "HOLDINGS_UNKNOWN", true).await;

    // DE's node is now of a version that reports it. What it proves to hold needs no decision.
    setup.federation.spawn(DE).unwrap();
    setup.federation.wait_serving(DE, PATIENCE).await.unwrap();
    until_withheld(&setup, &names(&[&kept[..1]])).await;
    until_warned(&setup, "FR", "HOLDINGS_UNKNOWN", false).await;
    until_held(&setup, &names(&[&kept[1..], &new])).await;
}

/// The partner needs several messages to report what it holds.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_partner_proves_all_its_copies_even_if_there_are_many() {
    const RECORDS: usize = 1_100;
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", SETTINGS);
    let parties = vec![member("DE")];
    let initial_data = InitialData {
        member: member("FR"),
        records: RECORDS,
        bytes: 300,
        tier: Tier::Restricted,
        parties,
        policy: READS,
    };
    initial_data.put(&setup.federation).await.unwrap();
    let older = setup.file_at("older");
    copy(&data(&setup, FR), &older, &DATABASE);
    setup.federation.start(PATIENCE).await.unwrap();
    let (fr, de) = (setup.context("FR", Role::Admin), setup.context("DE", Role::Admin));
    let partner = |status: &Value, code: &str| -> Value {
        status["peers"].as_array().unwrap().iter().find(|peer| peer["member"] == code).cloned().unwrap_or_default()
    };
    let holds_all = |status: &Value| partner(status, "FR")["copies"] == RECORDS;
    setup.runner.until("all copies", &de, &["node", "status"], holds_all).await;
    until_seen(&setup).await;

    put_back(&mut setup, &[(FR, &older)]).await;
    let is_settled = |status: &Value| {
        let (warnings, de) = (status["warnings"].to_string(), partner(status, "DE"));
        !warnings.contains("HOLDINGS_UNKNOWN")
            && !warnings.contains("SHARES_WITHHELD")
            && (&de["queued"], &de["unacknowledged"]) == (&0.into(), &0.into())
            && de["last_heard_seconds"].as_i64().is_some_and(|seconds| seconds >= 0)
    };
    setup.runner.until("both in step", &fr, &["node", "status"], is_settled).await;
    let new = shared(&Staff::of(&setup.federation, member("FR")).unwrap(), 1).await;
    let operator = setup.context("DE", Role::Operator);
    setup.runner.until("a new one", &operator, &["incident", "show", &new[0].to_string()], |_| true).await;
    let status = setup.ok("DE", Role::Admin, &["node", "status"]).await;
    assert_eq!(partner(&status, "FR")["copies"], RECORDS + 1, "{status}");
    until_withheld(&setup, &Ids::new()).await;
}
