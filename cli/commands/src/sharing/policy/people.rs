//! The table of this member's own people.

use std::collections::BTreeSet;

use comity_client::StatusCode;
use comity_client::answer::Policy;
use comity_core::messages::reason::Reason;
use comity_core::records::clearance::People;
use comity_core::records::marking::Compartment;
use comity_core::{SpiffeId, Tier};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, table};
use serde::Serialize;

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument;
use crate::records;
use crate::records::draft_file;
use crate::records::draft_file::VersionedDocument;

/// An example of clearances.
pub(super) const EXAMPLE: &str = include_str!("people.yaml");

pub(super) async fn apply(session: &mut Session<'_>, file: &str) -> Result<(), Failure> {
    let VersionedDocument::<People, u64> { version, document: people } =
        draft_file::read_as(file).map_err(|e| Failure::error(e).next("comity policy people --example"))?;
    let node = session.node().await?;
    let approval = Policy::apply_people(&node, &people, version).await.map_err(|error| {
        let option = if error.code() == Some(StatusCode::Aborted) { "--document" } else { "--example" };
        CallContext::about("clearances", format!("comity policy people {option}")).refused(error)
    })?;
    approve::report_pending(session, &node, approval, |_| false).await
}

pub(super) async fn show(session: &mut Session<'_>, as_document: bool) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("clearances", "comity policy people --example");
    let found = Policy::get_people(&node).await.map_err(|error| {
        // It is not secret that no clearances are set, so the message says so.
        if error.code() == Some(StatusCode::NotFound) {
            let message = "no clearances are set: nobody is cleared above restricted, or for a compartment";
            return Failure::new(Exit::NotFound, message)
                .because(Reason::NotFound)
                .next("comity policy people --example");
        }
        asked.refused(error)
    })?;
    let people = found
        .people()
        .map_err(|violations| Failure::error("the node's clearances cannot be read").fields(&violations))?;
    if as_document {
        return records::print_draft(session, &VersionedDocument { version: Some(found.version), document: people });
    }
    let view = PeopleView {
        version: found.version,
        author: found.author,
        approver: found.approver,
        apply_time: found.apply_time,
        people,
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("Clearances, version {}", view.version));
        page.field("applied", time_argument::local(view.apply_time));
        page.field("author", crate::connection::wire::person(&view.author));
        page.field("approver", view.approver.to_string());
        let mut text = page.finish();
        let row = |name: &str, tier: Tier, compartments: &BTreeSet<Compartment>| {
            let compartments: Vec<&str> = compartments.iter().map(|c| c.as_str()).collect();
            let compartments = if compartments.is_empty() { "-".to_owned() } else { compartments.join(",") };
            vec![name.to_owned(), tier.to_string(), compartments]
        };
        let named = view.people.people.iter().map(|(name, person)| row(name, person.tier, &person.compartments));
        let rows = std::iter::once(row("everybody else", view.people.default.tier, &view.people.default.compartments));
        text.push('\n');
        text.push_str(&table(style, &["PERSON", "CLEARED FOR", "COMPARTMENTS"], named.chain(rows).collect()));
        let details = details(&view.people);
        if !details.is_empty() {
            text.push('\n');
            text.push_str(&table(style, &["PERSON", "DISPLAY NAME", "SEES TITLES"], details));
        }
        text
    })
}

/// A row for each person who has more than a clearance.
fn details(people: &People) -> Vec<Vec<String>> {
    let rows = people.people.iter().filter_map(|(name, person)| {
        let cells = [person.display_name.clone(), person.sees_titles.then(|| "yes".to_owned())];
        let has_any = cells.iter().any(Option::is_some);
        has_any.then(|| {
            std::iter::once(name.clone()).chain(cells.map(|cell| cell.unwrap_or_else(|| "-".to_owned()))).collect()
        })
    });
    rows.collect()
}

#[derive(Debug, Clone, Serialize)]
struct PeopleView {
    version: i64,
    author: SpiffeId,
    approver: SpiffeId,
    apply_time: Option<jiff::Timestamp>,
    #[serde(flatten)]
    people: People,
}
