//! The titles and addresses of the pages for the work with official lists, which link to each other.

use std::fmt::Display;

use askama::Template;
use comity_core::Role;
use comity_core::subjects::subject::SourceRecord;

use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Listing};
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Sections {
    lists: "Official lists", "Listes officielles";
    gaps: "Gaps in the agreed list", "Lacunes de la liste commune";
    matches: "Matches between lists", "Rapprochements entre listes";
    scope: "Scope", "Périmètre";
} }

pub(super) const LISTS_PATH: &str = "/official-lists";
pub(super) const GAPS_PATH: &str = "/proposals/gaps";
pub(super) const MATCHES_PATH: &str = "/matches";
pub(super) const PAIR_PATH: &str = "/matches/pair";
pub(super) const SCOPE_PATH: &str = "/scope";

/// A page of the work with official lists that consists of tables.
#[derive(Template)]
#[template(path = "listings_page.html")]
pub(super) struct ListingsPage {
    intro: &'static str,
    neighbours: Vec<Cell>,
    listings: Vec<Listing>,
}

impl ListingsPage {
    pub(super) fn new(context: &RequestContext, intro: &'static str, listings: Vec<Listing>) -> Self {
        Self { intro, neighbours: neighbours(context), listings }
    }

    pub(super) fn with_link(mut self, link: Cell) -> Self {
        self.neighbours.push(link);
        self
    }
}

/// Links to the other pages of the work with official lists.
pub(super) fn neighbours(context: &RequestContext) -> Vec<Cell> {
    let titles = Sections::of(context.language);
    let scope = (context.person.role == Role::Operator).then_some((titles.scope, SCOPE_PATH));
    let pages = [(titles.lists, LISTS_PATH), (titles.gaps, GAPS_PATH), (titles.matches, MATCHES_PATH)];
    pages
        .into_iter()
        .chain(scope)
        .filter(|(_, to)| *to != context.path)
        .map(|(title, to)| Cell::link(title, to))
        .collect()
}

/// The address of the page on which a pair is decided.
pub(super) fn pair_address(a: &SourceRecord, b: &SourceRecord) -> String {
    address(PAIR_PATH, [("a", a.to_string().as_str()), ("b", &b.to_string())])
}

/// The address of a gap's page.
pub(super) fn gap_address(gap: &impl Display) -> String {
    format!("{GAPS_PATH}/{gap}")
}

/// The text and the address of a link to all gaps.
pub(super) fn gaps_link(language: Language) -> (String, String) {
    (Sections::of(language).gaps.to_owned(), GAPS_PATH.to_owned())
}
