//! What people take back reaches a suspended member whose node is of the last release.

use comity_core::Role::{Approver, Operator};
use serde_json::json;

use crate::released::both_versions::{NEWEST_RULES, Programs, exchange};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs xz, outside test data"]
async fn a_suspended_node_of_the_released_version_deletes_what_is_withdrawn_or_taken_back() {
    let old = Programs::unpack();
    let setup = old.federation(NEWEST_RULES).await;
    let kept = exchange(&setup, "CA", "DE").await;
    let withdrawn = setup.draft("CA", &["DE"]).await;
    let taken = setup.draft("CA", &["DE"]).await;
    setup.approved("CA", Operator, &["proposal", "share", &withdrawn, &taken, "--with", "DE"]).await;
    let until_germany_holds = async |count: usize| {
        let is_due = |held: &serde_json::Value| {
            let states = held["records"].as_array().unwrap().iter().map(|it| it["state"].clone());
            Vec::from_iter(states) == vec![json!("acknowledged"); count]
        };
        let canada = setup.context("CA", Operator);
        setup.runner.until("the receipts", &canada, &["recall", "held", "--party", "DE"], is_due).await;
    };
    until_germany_holds(3).await;
    let ballot = setup.moved("CA", &["member", "suspend", "DE", "--statement", "A breach."]).await;
    for voter in ["CA", "AU", "FR"] {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot("CA", &ballot, |ballot| ballot["state"] == "adopted").await;

    setup.ok("CA", Operator, &["proposal", "withdraw", &withdrawn, "--yes"]).await;
    let asked = setup.ok("CA", Operator, &["recall", "take-back", &taken, "--from", "DE"]).await;
    // An approver with the older program still sees what waits.
    assert!(old.output(&setup, "CA", Approver, &["approve", "list"]).status.success());
    setup.approve("CA", asked["id"].as_str().unwrap()).await;
    until_germany_holds(1).await;
    let left = setup.ok("DE", Operator, &["--stale-ok", "proposal", "list"]).await.to_string();
    assert_eq!([&kept, &withdrawn, &taken].map(|id| left.contains(id)), [true, false, false]);
}
