//! What every page has around its content.

use crate::console::visitor::Visitor;

/// Checks the header, the breadcrumbs and the emblem as the visitor's current person, who must be an operator.
pub fn check_frame(visitor: &Visitor) {
    let start = visitor.get("/").text;
    assert!(start.contains("<bdi>Test Partnership</bdi>") && start.contains("popovertarget=\"menu\""), "{start}");
    assert!(!start.contains("class=\"breadcrumbs\""), "{start}");

    // An error page has no connection to the node, and still names the coalition and leads home.
    let missing = visitor.get("/ballots/none/such/page");
    assert_eq!(missing.status, 404);
    let breadcrumbs = missing.text.split("class=\"breadcrumbs\"").nth(1).unwrap().split("</nav>").next().unwrap();
    assert!(breadcrumbs.contains("href=\"/\"") && breadcrumbs.contains("href=\"/ballots\""), "{breadcrumbs}");
    assert!(missing.text.contains("Test Partnership"), "{}", missing.text);

    let emblem = visitor.get("/emblem");
    assert!(emblem.headers.contains("image/svg+xml") && emblem.headers.contains("sandbox"), "{}", emblem.headers);
    let style = visitor.get("/console.css").text;
    assert!(style.contains(".box.success") && style.contains(".tier-secret"));
}
