//! Each page as each role: the console refuses what the node refuses, and nothing else.

use comity_core::Role;

use crate::console::visitor::{Visitor, keys};
use crate::support::Setup;

const ROLES: [(Role, &str); 5] = [
    (Role::Operator, "desk-1"),
    (Role::Approver, "desk-2"),
    (Role::Policy, "legal-1"),
    (Role::Auditor, "audit-1"),
    (Role::Admin, "ops-1"),
];

/// Fills a path with ids of the right form that do not exist.
fn example(path: &str) -> String {
    let id = match path {
        path if path.starts_with("/approvals") || path.starts_with("/dossiers") => "A-7K3M9QXT",
        path if path.starts_with("/proposals") => "FR-P-8K3M9QXT2V4N6R7W",
        path if path.starts_with("/records") || path.starts_with("/recalls") => "DE-P-8K3M9QXT2V4N6R7W",
        path if path.starts_with("/evidence") => "FR-E-8K3M9QXT2V4N6R7W",
        path if path.starts_with("/releases") => "DE-Q-8K3M9QXT2V4N6R7W",
        path if path.starts_with("/ballots") => "3f9a3f9a3f9a3f9a3f9a3f9a3f9a3f9a3f9a3f9a3f9a3f9a3f9a3f9a3f9a3f9a",
        path if path.starts_with("/list") || path.starts_with("/requests/register") => "CW-2026-9999",
        path if path.starts_with("/requests") || path.starts_with("/inquiries") => "DE-O-8K3M9QXT2V4N6R7W",
        _ => "DE",
    };
    path.split('/').map(|part| if part.starts_with('{') { id } else { part }).collect::<Vec<_>>().join("/")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn each_page_refuses_the_same_roles_as_its_call() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    for (role, name) in ROLES {
        visitor.act_as(&setup.federation.host("FR").unwrap().context(role, name));
        if role == Role::Operator {
            crate::console::design::check_frame(&visitor);
        }
        for page in comity_console::pages() {
            let path = example(page.path);
            let answer = visitor.get(&path);
            let is_refused = answer.text.contains("This page is for other roles only");
            assert_eq!(
                (answer.status == 403, is_refused),
                {
                    let refused = !page.call.roles.contains(&role);
                    (refused, refused)
                },
                "{path} as {role}: {} {}",
                answer.status,
                answer.text
            );
            assert!(answer.status < 500, "{path} as {role}: {}", answer.text);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_form_is_carried_out_once_and_only_for_its_person() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let visitor = Visitor::at(&setup).await;
    let proposal = setup.draft_of("FR", "<b>DOE</b>, Ada", "The case.").await;
    let asked = setup.ok("FR", Role::Operator, &["proposal", "table", &proposal]).await;
    let id = asked["id"].as_str().unwrap();
    let page = format!("/approvals/{id}");

    visitor.act_as("fr-approver-desk-2");
    let shown = visitor.get(&page);
    assert!(shown.text.contains("&#60;b&#62;DOE&#60;/b&#62;, Ada") && !shown.text.contains("<b>"), "{}", shown.text);
    let keys = keys(&shown.text, &page);

    // The error is shown at its field, and the input is kept.
    let wrong = visitor.ask("POST", &page, &format!("{keys}&approve=maybe&reason=not+yet"));
    assert_eq!(wrong.status, 422);
    assert!(
        wrong.text.contains("Choose whether to approve or refuse") && wrong.text.contains("not yet</textarea>"),
        "{}",
        wrong.text
    );

    // A form that was opened as one person does nothing for another one, and keeps the input.
    visitor.act_as("fr-operator-desk-1");
    let other = visitor.ask("POST", &page, &format!("{keys}&approve=yes"));
    assert_eq!(other.status, 409);
    assert!(other.text.contains("opened before you last signed in, or under another name"), "{}", other.text);
    assert_eq!(setup.ok("FR", Role::Approver, &["approve", "show", id]).await["state"], "pending");

    // A form that is sent twice is carried out once, and confirmed both times.
    visitor.act_as("fr-approver-desk-2");
    for _ in 0..2 {
        let sent = visitor.ask("POST", &page, &format!("{keys}&approve=yes"));
        assert_eq!(sent.status, 303, "{}", sent.text);
        assert!(visitor.get("/").text.contains("Approved and carried out"));
    }
    assert_eq!(
        setup.ok("FR", Role::Operator, &["ballot", "list", "--open"]).await["ballots"].as_array().unwrap().len(),
        1
    );
}
