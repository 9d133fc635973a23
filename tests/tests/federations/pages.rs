//! Paging through filtered lists, and through lists whose items are removed between two pages.

use crate::support::Setup;
use comity_core::Role::Operator;
use comity_proto::v1;
use comity_proto::v1::ballot_service_client::BallotServiceClient;
use comity_proto::v1::gap_service_client::GapServiceClient;
use comity_tests::federation::{certificate, dial_lazily};
use tonic::transport::Channel;

fn channel(setup: &Setup) -> Channel {
    let (federation, member) = (&setup.federation, "FR".parse().unwrap());
    let host = federation.host("FR").unwrap();
    dial_lazily(federation, &host.operator, member, &certificate(federation, "FR", Operator, "desk-1")).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn each_ballot_that_matches_a_filter_is_on_exactly_one_page() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let mut wanted = Vec::new();
    for (name, is_wanted) in [("ROE, Rita", true), ("DOE, Ada", false), ("ROE, Max", true), ("DOE, Bo", false)] {
        let proposal = setup.draft_of("FR", name, "The case for publication.").await;
        let ballot = setup.table("FR", &proposal).await;
        wanted.extend(is_wanted.then_some(ballot));
    }
    let (mut ballots, mut found) = (BallotServiceClient::new(channel(&setup)), Vec::new());
    let mut request = v1::ListBallotsRequest { page_size: 1, name: "roe".to_owned(), ..Default::default() };
    for _ in 0..2 {
        let page = ballots.list_ballots(request.clone()).await.unwrap().into_inner();
        found.extend(page.ballots.into_iter().map(|ballot| ballot.id));
        request.page_token = page.next_page_token;
    }
    // Newest first, and the last page says that it is the last.
    wanted.reverse();
    assert_eq!((found, request.page_token), (wanted, String::new()));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_token_still_works_after_its_last_item_is_removed() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let (mut gaps, mut found) = (GapServiceClient::new(channel(&setup)), Vec::new());
    let mut page_token = String::new();
    // Nobody has contributed anything to the list yet.
    for _ in 0..3 {
        let request = v1::ListGapsRequest { page_size: 1, page_token, filter: None };
        let mut answers = gaps.list_gaps(request).await.unwrap().into_inner();
        let mut page = v1::ListGapsResponse::default();
        while let Some(answer) = answers.message().await.unwrap() {
            page.gaps.extend(answer.gaps);
            page.next_page_token = answer.next_page_token;
        }
        let [gap] = page.gaps.as_slice() else { panic!("{page:?}") };
        setup.ok("FR", Operator, &["gaps", "dismiss", &gap.id, "--reason", "it has just joined"]).await;
        found.push(gap.subject.clone());
        page_token = page.next_page_token;
    }
    assert_eq!((found.as_slice(), page_token.as_str()), (["CA", "DE", "FR"].map(str::to_owned).as_slice(), ""));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_names_only_partners_that_can_see_the_record() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let proposal = setup.draft("FR", &["DE"]).await;
    let asked = setup.ok("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    setup.approve("FR", asked["id"].as_str().unwrap()).await;
    // No policy lets Germany see it.
    let listed = &setup.ok("FR", Operator, &["proposal", "list"]).await["records"][0];
    assert_eq!((&listed["state"], &listed["shared_with"]), (&"draft".into(), &serde_json::json!([])));
    assert_eq!(listed["shares"], serde_json::json!([{ "party": "DE", "sees_nothing": true, "cause": "policy" }]));
}
