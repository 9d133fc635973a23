//! People decide on exactly what they are shown. They see changes beside the old text, and are warned of partners that
//! would see nothing and of votes that do not count. Also tests ids that were copied inexactly.

use crate::support::{Setup, flat};
use comity_cli::Exit;
use comity_core::Role::{Approver, Auditor, Operator, Policy};
use comity_proto::v1;
use comity_tests::staff::Staff;
use serde_json::Value;

const VOTERS: [&str; 2] = ["FR", "DE"];

fn id(value: &Value) -> &str {
    value["id"].as_str().unwrap()
}

async fn amend(setup: &Setup, entry: &str, case: &str) -> Value {
    let proposal = setup.draft_of("FR", "DOE, Ada", case).await;
    setup.ok("FR", Operator, &["proposal", "table", &proposal, "--amends", entry]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_amendment_is_approved_as_it_was_shown_or_not_at_all() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let entry = setup.listed("FR", &VOTERS, "DOE, Ada").await;
    let first = amend(&setup, &entry, "She ran the laboratory.").await;
    let second = amend(&setup, &entry, "She paid for the laboratory.").await;

    let shown = setup.ok("FR", Approver, &["approve", "show", id(&second)]).await;
    let change = &shown["details"]["change"];
    assert_eq!(change["before"]["statement_of_case"], "The case for publication.");
    assert_eq!(change["after"]["statement_of_case"], "She paid for the laboratory.");
    assert_eq!(shown["details"]["parties"], serde_json::json!(["CA", "DE"]));
    let page = flat(&setup.read("FR", Approver, &["approve", "show", id(&second)]).await);
    assert!(page.contains("old The case for publication. new She paid for the laboratory."), "{page}");

    // Another amendment replaces the text that this one was compared with.
    let done = setup.approve("FR", id(&first)).await;
    let ballot = done["outcome"].as_str().unwrap().rsplit(' ').next().unwrap().to_owned();
    for voter in VOTERS {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot("FR", &ballot, |ballot| ballot["state"] == "adopted").await;
    let yes = ["approve", "yes", id(&second)];
    setup.refused(Exit::Conflict, "FR", Approver, &yes, &["changed since you looked", "comity approve show"]).await;
    let shown = setup.ok("FR", Approver, &["approve", "show", id(&second)]).await;
    assert_eq!(shown["state"], "pending");
    assert_eq!(shown["details"]["change"]["before"]["statement_of_case"], "She ran the laboratory.");
    setup.refused(Exit::Conflict, "FR", Approver, &yes, &["was amended after this was drafted"]).await;
    let proposal = shown["resource"].as_str().unwrap();
    let again = setup.ok("FR", Operator, &["proposal", "table", proposal, "--amends", &entry, "--confirm-base"]).await;
    assert_eq!(setup.approve("FR", id(&again)).await["state"], "done");

    // Everybody who was given the public part is listed as having seen it.
    let saw = setup.ok("FR", Auditor, &["audit", "who-saw", proposal]).await;
    let mut parties: Vec<&str> =
        saw["sent"].as_array().unwrap().iter().map(|row| row["party"].as_str().unwrap()).collect();
    parties.sort_unstable();
    assert_eq!(parties, ["CA", "DE"], "{saw}");
}

#[tokio::test(flavor = "multi_thread")]
async fn actions_without_effect_are_shown_as_such() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(1/2)").await;
    let proposal = setup.draft("FR", &["DE"]).await;

    // No policy lets Germany see anything. The warning is shown before the request, to the approver, and afterwards.
    let share = ["proposal", "share", &proposal, "--with", "DE"];
    let asked = setup.run("FR", Operator, &[&share[..], &["-o", "json"]].concat()).await;
    assert!(asked.err.contains(&format!("DE would see nothing of {proposal}")), "{}", asked.err);
    let asked: Value = serde_json::from_str(&asked.out).unwrap();
    let page = flat(&setup.read("FR", Approver, &["approve", "show", id(&asked)]).await);
    assert!(page.contains(&format!("DE NOTHING of {proposal}")), "{page}");
    let done = setup.ok("FR", Approver, &["approve", "yes", id(&asked)]).await;
    assert!(done["outcome"].as_str().unwrap().contains("DE sees nothing"), "{done}");
    // The approver of a policy is told which of the already shared records it reveals.
    let reads = r#"@id("reads") permit (principal, action in [Action::"discover", Action::"read"], resource);"#;
    let policy = setup.file("DE.cedar", reads);
    let asked = setup.ok("FR", Policy, &["policy", "apply", "--party", "DE", &policy]).await;
    let page = flat(&setup.read("FR", Approver, &["approve", "show", id(&asked)]).await);
    assert!(page.contains(&format!("DE {proposal} without its sources")), "{page}");
    setup.ok("FR", Approver, &["approve", "no", id(&asked), "--reason", "Not yet."]).await;

    // The author has changed the text since. Nobody can approve it, and the approval says so.
    let edited = setup.draft_of("FR", "POE, Pia", "The first case.").await;
    let asked = setup.ok("FR", Operator, &["proposal", "table", &edited]).await;
    setup.complete("FR", &edited).await;
    let page = flat(&setup.read("FR", Approver, &["approve", "show", id(&asked)]).await);
    assert!(page.contains("Can no longer be approved"), "{page}");
    setup.refused(Exit::Conflict, "FR", Approver, &["approve", "yes", id(&asked)], &["must be requested again"]).await;

    // A vote that waited for its second person until the others had decided.
    let tabled = setup.draft_of("FR", "ROE, Rita", "The case for publication.").await;
    let twin = setup.draft_of("FR", "Rita Roe", "Another case.").await;
    let waiting = setup.ok("FR", Operator, &["proposal", "table", &twin]).await;
    // A proposal can be tabled again after its ballot was rejected.
    let rejected = setup.table("FR", &tabled).await;
    for voter in VOTERS {
        setup.ballot(voter, &rejected, |_| true).await;
        setup.approved(voter, Operator, &["ballot", "vote", &rejected, "no"]).await;
    }
    setup.ballot("FR", &rejected, |ballot| ballot["state"] == "rejected").await;
    let ballot = setup.table("FR", &tabled).await;
    setup.ballot("CA", &ballot, |_| true).await;
    let late = setup.ok("CA", Operator, &["ballot", "vote", &ballot, "no"]).await;
    for voter in VOTERS {
        setup.vote(voter, &ballot).await;
    }
    setup.ballot("CA", &ballot, |ballot| ballot["state"] == "adopted").await;
    setup
        .refused(Exit::Conflict, "CA", Approver, &["approve", "yes", id(&late)], &["too late", "closed: adopted"])
        .await;
    let shown = setup.ok("CA", Approver, &["approve", "show", id(&late)]).await;
    assert!(shown["outcome"].as_str().unwrap().starts_with("the vote came too late and does not count"), "{shown}");

    let saw = setup.ok("CA", Auditor, &["audit", "who-saw", &tabled]).await;
    assert!(saw["people"].to_string().contains("ApprovalService/GetApproval"), "{saw}");

    // The subject was listed while another proposal about it waited. That one is withdrawn, and never reaches the members.
    setup
        .refused(Exit::Ok, "FR", Approver, &["approve", "show", id(&waiting)], &["ROE, Rita is on the list already"])
        .await;
    setup.ok("FR", Operator, &["proposal", "withdraw", &twin, "--yes"]).await;
    let page = flat(&setup.read("FR", Approver, &["approve", "show", id(&waiting)]).await);
    assert!(page.contains("Can no longer be approved"), "{page}");
    setup.refused(Exit::Conflict, "FR", Approver, &["approve", "yes", id(&waiting)], &["is withdrawn"]).await;
    let ballots = setup.ok("FR", Operator, &["ballot", "list", "--name", "rita roe"]).await["ballots"].to_string();
    assert!(ballots.contains(&ballot) && !ballots.contains("Rita Roe"), "{ballots}");

    // A call whose answer was lost is repeated. Only one approval is created.
    let mut records = Staff::of(&setup.federation, "FR".parse().unwrap()).unwrap().records();
    let mut shared = async |request_id: &str, with: &str| {
        let records_of = vec![v1::RecordVersion { id: proposal.clone(), etag: String::new() }];
        let request_id = request_id.to_owned();
        let request = v1::ShareRecordsRequest {
            records: records_of,
            parties: vec![with.to_owned()],
            request_id,
            ..Default::default()
        };
        records.share_records(request).await.map(|approval| approval.into_inner().id)
    };
    let first = shared("call-1", "DE").await.unwrap();
    assert_eq!(shared("call-1", "DE").await.unwrap(), first);
    assert_ne!(shared("call-2", "DE").await.unwrap(), first);
    assert_eq!(shared("call-1", "CA").await.unwrap_err().code(), tonic::Code::Aborted);

    // Ids as people copy them: in lower case, with spaces, or only their beginning.
    let small = format!(" {}\u{a0}", proposal.to_lowercase());
    let begun = &proposal[..proposal.len() - 8];
    for typed in [small.as_str(), begun, &begun.to_lowercase()] {
        assert_eq!(id(&setup.ok("FR", Operator, &["proposal", "show", typed]).await), proposal);
    }
    setup.refused(Exit::NotFound, "FR", Operator, &["proposal", "show", "fr-p-0000"], &["comity proposal list"]).await;
    let looked =
        setup.ok("FR", Auditor, &["audit", "log", "--record", &small, "--action", "RecordService/CreateRecord"]).await;
    assert_eq!(looked["records"].as_array().map(Vec::len), Some(1), "{looked}");
    setup.refused(Exit::Usage, "FR", Auditor, &["audit", "log", "--record", begun], &["whole ids"]).await;
}
