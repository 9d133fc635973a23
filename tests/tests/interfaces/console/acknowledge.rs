//! Acknowledging a ballot in the console, where the ministry requires personal signatures.

use comity_client::ContextsFile;
use comity_console::Person;
use comity_core::Role::{Admin, Approver, Operator};
use comity_core::members::rule::BallotKind;

use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
async fn a_signed_acknowledgement_that_is_sent_twice_is_confirmed_both_times() {
    let setup = Setup::start_by(&["FR", "DE", "CA"], "quorum(2/3)", &[(BallotKind::List, "no_objection")]).await;
    let host = setup.federation.host("FR").unwrap();
    let key_of = |name: &str| host.folder.join(format!("{name}.key"));
    for (role, name) in [(Operator, "desk-1"), (Approver, "desk-2")] {
        let key = key_of(name).display().to_string();
        setup.ok("FR", Operator, &["pki", "person", "--name", name, "-O", &key]).await;
        setup.approved("FR", Admin, &["member", "enroll", name, "--role", &role.to_string(), "--key", &key]).await;
    }
    setup.approved("FR", Admin, &["member", "require-signatures", "on"]).await;
    let proposal = setup.draft_of("DE", "DOE, Ada", "The case.").await;
    let ballot = setup.table("DE", &proposal).await;
    setup.ballot("FR", &ballot, |ballot| ballot["public_part"].is_object()).await;

    let contexts = ContextsFile::read(&setup.federation.contexts()).unwrap();
    let (id, mut context) = contexts.choose(Some(&host.context(Operator, "desk-1"))).unwrap();
    context.signing_key = Some(key_of("desk-1"));
    let person =
        Person { id, member: host.member, role: Operator, name: "desk-1".to_owned(), context, state_folder: None };
    let visitor = Visitor::of(vec![person]).await;
    visitor.act_as("fr-operator-desk-1");
    let page = format!("/ballots/{ballot}");
    let form = format!("{}&choice=notice", keys(&visitor.get(&page).text, &page));
    for _ in 0..2 {
        let sent = visitor.ask("POST", &page, &form);
        assert_eq!(sent.status, 303, "{}", sent.text);
        assert!(visitor.get(&page).text.contains("Your ministry has acknowledged it"));
    }
}
