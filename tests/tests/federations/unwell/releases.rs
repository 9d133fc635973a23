//! What leaves a node that has missed an expulsion, that finds no leader, or whose partner refuses a record.

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator};
use comity_core::Tier;
use comity_core::audit::access::PAGE_SENT;
use comity_testkit::wait_until;
use comity_tests::stores;
use sqlx::Connection as _;

use super::{WORDING, allow, draft_file, lock_log, net_of, rate_wording, share, shared_with_france, table_many, until};
use crate::support::{PATIENCE, Setup};

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];
const FR: usize = 0;
const DE: usize = 1;
const CA: usize = 2;
const OPCW: usize = 3;

async fn until_read(setup: &Setup, member: &str, id: &str) {
    until(setup, member, &["proposal", "show", id], |_| true).await;
}

async fn is_read(setup: &Setup, member: &str, id: &str) -> bool {
    setup.run(member, Operator, &["proposal", "show", id]).await.exit == Exit::Ok
}

async fn until_gone(setup: &Setup, member: &str, id: &str) {
    let is_gone = async || setup.run(member, Operator, &["proposal", "show", id]).await.exit == Exit::NotFound;
    wait_until("the copy to go", is_gone).await;
}

/// A file with France's record, releasable to nobody.
async fn without_partners(setup: &Setup, id: &str) -> String {
    let mut document = setup.ok("FR", Operator, &["proposal", "show", id]).await["document"].take();
    document["marking"]["releasable_to"] = serde_json::json!([]);
    setup.file("narrowed.json", &document.to_string())
}

/// DE and CA expel the recipient.
async fn expel(setup: &Setup) {
    let motion = ["member", "expel", "OPCW", "--statement", "It passed records on.", "--yes"];
    let ballot = setup.moved("DE", &motion).await;
    for member in ["DE", "CA"] {
        setup.vote(member, &ballot).await;
    }
    setup.ballot("DE", &ballot, |it| it["state"] == "adopted").await;
}

/// Stops France's node, and reads in its access log to whom it has sent a record.
async fn receivers_of(setup: &mut Setup, id: &str) -> Vec<String> {
    setup.federation.stop(FR, PATIENCE).await;
    let records = stores::access_records(&setup.federation, "FR".parse().unwrap()).await.unwrap();
    let pages = records.iter().filter(|it| it.action == PAGE_SENT && it.touched.iter().any(|it| it.resource == id));
    pages.map(|it| it.member.unwrap().to_string()).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_node_that_has_stopped_following_sends_only_withdrawals_and_then_recovers() {
    let mut setup = Setup::start_with_recipients(&MEMBERS, &["OPCW"], "quorum(2/3)").await;
    allow(&setup, "FR", "OPCW").await;
    allow(&setup, "FR", "DE").await;
    let kept = setup.draft("FR", &["DE"]).await;
    let withdrawn = setup.draft("FR", &["DE"]).await;
    let narrowed = setup.draft("FR", &["DE"]).await;
    for id in [&kept, &withdrawn, &narrowed] {
        share(&setup, "FR", id, "DE").await;
        until_read(&setup, "DE", id).await;
    }
    let lock = lock_log(&setup, "FR").await;
    table_many(&setup, 1, 100).await;
    setup.until_local_status("FR", "has stopped following").await;
    expel(&setup).await;

    let new = setup.draft("FR", &["DE", "OPCW"]).await;
    let asked = setup.ok("FR", Operator, &["proposal", "share", &new, "--with", "DE,OPCW"]).await;
    assert!(asked.to_string().contains("partners get nothing new"), "{asked}");
    setup.approve("FR", asked["id"].as_str().unwrap()).await;
    setup.ok("FR", Operator, &["proposal", "withdraw", &withdrawn, "--yes"]).await;
    until_gone(&setup, "DE", &withdrawn).await;
    setup.ok("FR", Operator, &["proposal", "edit", &narrowed, "-f", &without_partners(&setup, &narrowed).await]).await;
    until_gone(&setup, "DE", &narrowed).await;
    assert!(is_read(&setup, "DE", &kept).await && !is_read(&setup, "DE", &new).await);

    lock.close().await.unwrap();
    until_read(&setup, "DE", &new).await;
    assert_eq!(receivers_of(&mut setup, &new).await, ["DE"]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_share_that_waits_across_a_restart_does_not_reach_whoever_was_expelled_meanwhile() {
    let mut setup = Setup::laid_out_with_recipients(&MEMBERS, &["OPCW"], "quorum(2/3)");
    let net = net_of(&setup).await;
    setup.federation.start(PATIENCE).await.unwrap();
    allow(&setup, "FR", "OPCW").await;
    allow(&setup, "FR", "CA").await;
    setup.federation.stop(OPCW, PATIENCE).await;
    setup.federation.stop(CA, PATIENCE).await;
    let waiting = setup.draft("FR", &["CA", "OPCW"]).await;
    share(&setup, "FR", &waiting, "CA,OPCW").await;
    setup.federation.stop(FR, PATIENCE).await;
    setup.federation.spawn(CA).unwrap();
    setup.federation.spawn(OPCW).unwrap();
    setup.federation.wait_serving(CA, PATIENCE).await.unwrap();
    setup.federation.wait_serving(OPCW, PATIENCE).await.unwrap();
    // The recipient never learns of its expulsion, and FR learns of it only after seconds of other entries.
    net.cut(OPCW, DE);
    net.cut(OPCW, CA);
    table_many(&setup, 40, 8_000).await;
    expel(&setup).await;
    net.limit_bandwidth_to(FR, Some(32_000));

    setup.federation.spawn(FR).unwrap();

    until_read(&setup, "CA", &waiting).await;
    assert_eq!(receivers_of(&mut setup, &waiting).await, ["CA"]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn without_a_leader_members_and_recipients_go_on_sharing_and_read_since_when() {
    let mut setup = Setup::start_with_recipients(&MEMBERS, &["OPCW"], "quorum(2/3)").await;
    let pairs = [("FR", "OPCW"), ("OPCW", "FR")];
    for (member, party) in pairs {
        allow(&setup, member, party).await;
    }
    setup.federation.kill(DE);
    setup.federation.kill(CA);
    for (member, party) in pairs {
        setup.until_local_status(member, "nobody has confirmed this node's member list").await;
        let id = setup.draft(member, &[party]).await;
        let asked = setup.ok(member, Operator, &["proposal", "share", &id, "--with", party]).await;
        let approval = asked["id"].as_str().unwrap();
        let shown = setup.ok(member, Approver, &["approve", "show", approval]).await;
        for answer in [&asked, &shown] {
            assert!(answer.to_string().contains("member list since 20"), "{answer}");
        }
        setup.approve(member, approval).await;
        until_read(&setup, party, &id).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_refused_record_ends_its_older_copy_stops_nothing_else_and_can_be_shared_again() {
    let mut setup = Setup::laid_out(&["FR", "DE"], "unanimity");
    rate_wording(&setup, Tier::TopSecret);
    setup.federation.start(PATIENCE).await.unwrap();
    allow(&setup, "DE", "FR").await;
    let raised = shared_with_france(&setup, None).await;
    until_read(&setup, "FR", &raised).await;

    setup
        .ok("DE", Operator, &["proposal", "edit", &raised, "-f", &draft_file(&setup, Some(WORDING)), "--end-shares"])
        .await;
    share(&setup, "DE", &raised, "FR").await;
    until_gone(&setup, "FR", &raised).await;
    let show = ["proposal", "show", raised.as_str()];
    until(&setup, "DE", &show, |it| it["shares"][0]["cause"] == "refused").await;
    assert!(setup.read("DE", Operator, &show).await.contains("has refused the marking"));
    let later = shared_with_france(&setup, None).await;
    until_read(&setup, "FR", &later).await;

    setup.federation.stop(FR, PATIENCE).await;
    rate_wording(&setup, Tier::Restricted);
    setup.federation.start(PATIENCE).await.unwrap();
    share(&setup, "DE", &raised, "FR").await;
    until_read(&setup, "FR", &raised).await;
    assert_eq!(setup.ok("DE", Operator, &show).await["shared_with"][0], "FR");
}
