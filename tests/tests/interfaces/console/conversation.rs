//! A partner's question and its reply, across an edit, a tabling and a withdrawal of the proposal.

use comity_core::Role::Operator;

use crate::console::states::{allow_reading, approve, assert_shows, shown};
use crate::console::visitor::Visitor;
use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_conversation_survives_an_edit_and_the_new_text_can_be_shared_after_tabling() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let (french, german) = (Visitor::at(&setup).await, Visitor::at(&setup).await);
    french.act_as("fr-operator-desk-1");
    german.act_as("de-operator-desk-1");
    allow_reading(&setup, "FR", "DE").await;
    allow_reading(&setup, "DE", "FR").await;
    let proposal = setup.draft("FR", &["DE"]).await;
    let (page, case) = (format!("/proposals/{proposal}"), format!("/cases/{proposal}"));
    assert_eq!(german.get(&case).status, 404);
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    shown(&german, &page, "The quiet title").await;
    german.send(&format!("{page}/say"), "stance=question&text=When+was+he+born");
    approve(&setup, "DE").await;
    let again = format!("{page}/share?parties=DE");
    assert!(!shown(&french, &page, "When was he born").await.contains(&again));

    french.send(&format!("{page}/edit?page=assessment"), "assessment=A+later+view.");
    let replied = french.send(&format!("{page}/say"), "parties=DE&text=In+1972.").text;
    assert!(replied.contains(&again), "{replied}");
    let approval = replied.split("href=\"/approvals/").nth(1).unwrap().split('"').next().unwrap();
    assert_shows(&french, &format!("/approvals/{approval}"), "When was he born");
    approve(&setup, "FR").await;
    let read = shown(&german, &case, "In 1972.").await;
    assert!(read.contains("When was he born") && !read.contains("The quiet title"), "{read}");
    assert_shows(&german, "/news", &format!("{case}#questions"));

    french.send(&format!("{page}/edit?page=marking"), "marking.handling=never");
    let excluded = french.get(&page).text;
    assert!(!excluded.contains(&again) && !excluded.contains(r#"value="DE" checked"#), "{excluded}");
    french.send(&format!("{page}/edit?page=marking"), "marking.releasable_to=DE");

    let ballot = setup.table("FR", &proposal).await;
    shown(&german, &format!("/cases/{ballot}"), &format!("{page}#questions")).await;
    assert_shows(&german, &page, "In 1972.");
    assert_shows(&french, &page, &again);
    assert_shows(&french, &again, r#"value="DE" checked"#);
    french.send(&again, "parties=DE");
    approve(&setup, "FR").await;
    shown(&german, &page, "A later view.").await;
    german.send(&format!("{page}/say"), "stance=question&text=And+where");
    approve(&setup, "DE").await;
    shown(&french, &page, "And where").await;
    assert!(!french.get(&format!("/approvals/{approval}")).text.contains("And where"));

    setup.approved("FR", Operator, &["proposal", "withdraw", &proposal, "--yes"]).await;
    let copy = format!("/proposals/new?copy={proposal}");
    assert_shows(&french, &page, &copy);
    let copied = french.send(&copy, "subject.kind=person&primary_name=DOE").text;
    assert!(copied.contains("Saved: The quiet title"), "{copied}");
}
