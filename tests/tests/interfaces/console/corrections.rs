//! Correcting a shared record in the editor, and recalling one that nobody has any more.

use comity_core::Role::Operator;
use serde_json::Value;

use crate::console::records::{approve, pending, permit};
use crate::console::visitor::Visitor;
use crate::support::Setup;

const BUTTON: &str = "Request the correction";

#[tokio::test(flavor = "multi_thread")]
async fn a_shared_proposal_is_corrected_with_one_approval_and_can_be_recalled_after_an_edit() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    permit(&setup, "FR", "DE").await;
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("fr-operator-desk-1");
    let proposal = setup.draft("FR", &["DE"]).await;
    let editor = format!("/proposals/{proposal}/edit?page=case");
    assert!(!visitor.get(&editor).text.contains(BUTTON));

    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE", "--until", "90d"]).await;
    let page = visitor.get(&editor).text;
    assert!(page.rfind(BUTTON).unwrap() < page.find("Save, and end the sharing").unwrap(), "{page}");
    assert!(visitor.get(&format!("/proposals/{proposal}/edit?page=marking")).text.contains(BUTTON));
    let asked = visitor.send(&editor, "statement_of_case=The+case+for+correction.&correct=yes").text;
    assert!(asked.contains("Awaiting approval"), "{asked}");
    let own = visitor.get(&format!("/approvals/{}", pending(&setup, "FR").await)).text;
    assert!(own.contains("its new text is deleted"), "{own}");

    visitor.act_as("fr-approver-desk-2");
    let approval = visitor.get(&format!("/approvals/{}", pending(&setup, "FR").await)).text;
    for word in ["publication.", "correction."] {
        assert!(approval.contains(&format!("The case for <mark>{word}</mark>")), "{approval}");
    }
    approve(&setup, "FR").await;
    let germany = setup.context("DE", Operator);
    let is_corrected = |shown: &Value| shown.to_string().contains("for correction.") && shown["until"].is_string();
    setup.runner.until("the correction", &germany, &["proposal", "show", &proposal], is_corrected).await;

    visitor.act_as("fr-operator-desk-1");
    visitor.send(&editor, "statement_of_case=Another+case.");
    let is_with_nobody = |shown: &Value| shown["held_by"].is_null();
    let france = setup.context("FR", Operator);
    setup.runner.until("the retraction", &france, &["proposal", "show", &proposal], is_with_nobody).await;
    assert!(visitor.get(&format!("/proposals/{proposal}")).text.contains("Recall from partners"));
}
