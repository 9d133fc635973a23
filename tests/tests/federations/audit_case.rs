//! Who saw an entry's case.

use comity_core::Role::{Approver, Auditor, Operator};
use comity_testkit::wait_until;

use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
async fn who_saw_an_entry_has_the_readers_of_its_ballot_and_of_its_approvals_with_what_they_saw() {
    let setup = Setup::start(&["FR", "DE"], "unanimity").await;
    let entry = &setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    setup.agreed("DE").await;
    setup.ok("DE", Operator, &["list", "list"]).await;
    let delisting =
        setup.ok("DE", Operator, &["list", "delist", entry, "--ground", "death", "--statement", "Dead."]).await;
    setup.ok("DE", Approver, &["approve", "show", delisting["id"].as_str().unwrap()]).await;

    let answer = setup.ok("DE", Auditor, &["audit", "who-saw", entry]).await;
    let has_row = |id: &str, action: &str, view: &str| {
        let mut rows = answer["people"].as_array().unwrap().iter();
        rows.any(|row| row["id"] == id && row["action"] == action && row["view"] == view)
    };
    assert!(has_row(entry, "ListService/ListEntries", "name"), "{answer}");
    assert!(has_row(entry, "ApprovalService/GetApproval", "public_part"), "{answer}");
    let shown = setup.ok("DE", Operator, &["list", "show", entry]).await;
    assert!(has_row(shown["proposal"].as_str().unwrap(), "ApprovalService/GetApproval", "public_part"), "{answer}");
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_lists_the_ballots_of_an_annulled_entry_is_not_said_to_have_seen_its_name() {
    let setup = Setup::start(&["FR", "DE"], "unanimity").await;
    let entry = &setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let annul = ["list", "delist", entry, "--ground", "mistaken_identity", "--statement", "A namesake."];
    let ballot = setup.moved("FR", &annul).await;
    for voter in ["FR", "DE"] {
        setup.vote(voter, &ballot).await;
    }
    setup.agreed("DE").await;
    wait_until("the erasure of the name", async || {
        let ballots = setup.ok("DE", Operator, &["ballot", "list", "--each"]).await.to_string();
        if ballots.contains("DOE") { Err(ballots) } else { Ok(()) }
    })
    .await;

    let answer = setup.ok("DE", Auditor, &["audit", "who-saw", entry]).await;
    let mut rows = answer["people"].as_array().unwrap().iter();
    assert!(rows.any(|row| row["id"] == ballot.as_str() && row["view"] == "no_text"), "{answer}");
}
