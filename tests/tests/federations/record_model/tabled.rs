//! Whoever has got the unpublished name of a ballot, from any call, is in `who-saw` of its proposal.

use std::collections::BTreeSet;

use comity_core::Role::{Approver, Auditor, Operator};

use crate::record_model::calls::{BALLOT_READS, READS};
use crate::record_model::ministries::{Ministries, head};
use crate::record_model::model::Model;
use crate::record_model::plan::{Level, MEMBERS, Policy};
use crate::support::Setup;

#[tokio::test]
#[ignore = "slow"]
async fn whoever_got_a_tabled_canary_is_in_who_saw() {
    let ministries = Ministries::start(&Model::new([[Level::LOWEST; 2]; 2], [Policy::EVERYTHING; 2])).await;
    let setup = &ministries.setup;
    let proposal = setup.draft_of(MEMBERS[0], "CANARY, Zorvex Imdad", "The case.").await;
    let ballot = setup.table(MEMBERS[0], &proposal).await;
    for (member, code) in MEMBERS.into_iter().enumerate() {
        setup.ballot(code, &ballot, |_| true).await;
        // Its tabling warns of the ballot, with the name as that has it.
        let duplicate = setup.draft_of(code, "Zorvex Imdad Canary", "Another case.").await;
        let warned = setup.ok(code, Operator, &["proposal", "table", &duplicate]).await;
        let ids = [&proposal, &ballot, &duplicate, warned["id"].as_str().unwrap()];
        let mut got = BTreeSet::new();
        // The vote comes last, because it ends the task.
        for person in [head(member, Operator), head(member, Approver)] {
            for (read, id) in READS.iter().chain(BALLOT_READS).flat_map(|read| ids.map(|id| (read, id))) {
                if (read.call)(ministries.node(person), vec![id.to_owned()]).await.text().contains("CANARY, Zorvex") {
                    got.insert((person.name, read.rpc));
                }
            }
        }
        for rpc in ["BallotService/ListBallots", "TaskService/ListTasks", "ApprovalService/GetApproval"] {
            assert!(got.contains(&("desk-1", rpc)), "{rpc} has not shown it at {code}");
        }
        for asked in [&proposal, &ballot[..10]] {
            let answer = setup.ok(code, Auditor, &["audit", "who-saw", asked]).await;
            let rows = answer["people"].as_array().unwrap().iter().filter(|row| row["view"] != "no_title");
            let seen = rows.filter_map(|row| Some((row["who"].as_str()?.rsplit('/').next()?, row["action"].as_str()?)));
            assert_eq!(&got - &seen.collect(), BTreeSet::new(), "{code}");
        }
    }
}

#[tokio::test]
#[ignore = "slow"]
async fn who_saw_has_the_readers_of_a_refusal_and_not_those_of_an_erased_ballot() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/3)").await;
    let seen_by_lists = async |id: &str| {
        let answer = setup.ok("FR", Auditor, &["audit", "who-saw", id]).await;
        let mut rows = answer["people"].as_array().unwrap().clone();
        rows.retain(|row| row["who"].as_str().unwrap().contains("/approver/"));
        rows.retain(|row| row["action"].as_str().unwrap().contains("/List"));
        Vec::from_iter(rows.iter().map(|row| row["view"].as_str().unwrap_or_default().to_owned()))
    };
    let proposal = setup.draft_of("FR", "CANARY, Zorvex", "The case.").await;
    let ballot = setup.table("FR", &proposal).await;
    setup.approved("FR", Operator, &["ballot", "withdraw", &ballot, "--yes"]).await;
    setup.ballot("FR", &ballot, |ballot| ballot["state"] == "withdrawn").await;
    setup.ok("FR", Approver, &["ballot", "list"]).await;
    assert_eq!(seen_by_lists(&proposal).await, ["no_text"]);

    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let register = ["delisting", "register", &entry, "--received", "2026-01-12", "--due", "2026-04-12"];
    let request = setup.ok("FR", Operator, &register).await;
    let refuse = ["delisting", "refuse", request["id"].as_str().unwrap(), "--reason", "The reasons hold."];
    let refusal = setup.ok("FR", Operator, &refuse).await;
    setup.ok("FR", Approver, &["delisting", "list"]).await;
    assert_eq!(seen_by_lists(refusal["id"].as_str().unwrap()).await.len(), 1);
}
