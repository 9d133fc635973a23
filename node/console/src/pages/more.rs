//! The pages that the header has no room for.

use askama::Template;
use comity_core::rpc::Rpc;

use super::navigation::{SUBJECTS, is_in_header};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::Cell;
use crate::problem::Problem;
use crate::texts::texts;
use crate::visit::Visit;

pub(super) const PAGES: &[Page] = &[Page {
    path: "/more",
    call: Rpc::named("RecordService/ListRecords"),
    in_navigation: Some(|language| Words::of(language).navigation),
    show: |visit| Box::pin(std::future::ready(show(visit))),
    send: None,
}];

texts! { struct Words {
    navigation: "More", "Plus";
    title: "More sections", "Autres rubriques";
    recalls: "Recalls", "Rappels";
    releases: "Onward releases", "Transmissions à un tiers";
    measures: "Measures to end", "Mesures à lever";
} }

#[derive(Template)]
#[template(path = "more.html")]
struct More {
    links: Vec<Cell>,
}

fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let links = links(visit, |page| !is_in_header(page, visit.person.role));
    PageContent::new(Words::of(visit.language).title, HighestMarking::default(), &More { links })
}

/// Links to the sections that are wanted, and that this person can open.
pub(super) fn links(visit: &Visit, is_wanted: impl Fn(&Page) -> bool) -> Vec<Cell> {
    let words = Words::of(visit.language);
    let pages = SUBJECTS.iter().copied().flatten();
    let pages = pages.filter(|page| page.call.roles.contains(&visit.person.role) && is_wanted(page));
    let pages = pages.filter(|page| !page.call.needs_list || visit.node().row().voting);
    let links = pages.filter_map(|page| {
        let name = match page.path {
            "/recalls" => words.recalls,
            "/releases" => words.releases,
            "/measures" => words.measures,
            _ => page.in_navigation?(visit.language),
        };
        Some(Cell::link(name, page.path))
    });
    links.collect()
}
