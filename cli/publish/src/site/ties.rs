//! An entry's links in both directions: a picture and a list on its page, and pages of their own if there are many.

use askama::Template;
use comity_core::list::EntryId;
use comity_core::list::entry_graph::{EndStatus, EntryGraph, Tie};
use comity_design::{Branch, Picture};

use super::facts::{Fact, Facts, Value};
use super::frame::{Frame, Link};
use super::paths::entry_path;
use super::words::Language;

/// The most ties of one relation on the page of their entry.
const SHOWN_MAX: usize = 20;
const ON_A_PAGE: usize = 100;

/// The part of an entry's page.
pub(super) struct Ties<'a> {
    /// Markup.
    pub(super) picture: String,
    pub(super) facts: Vec<Fact<'a>>,
}

impl<'a> Ties<'a> {
    pub(super) fn new(frame: &Frame<'_>, id: &EntryId, name: &str, ties: &'a [Tie]) -> Option<Self> {
        ties.first()?;
        let (language, words, up) = (frame.language, frame.words, frame.up());
        let (mut facts, mut branches, mut before) = (Facts::default(), Vec::new(), 0);
        for (relation, ties) in EntryGraph::by_relation(ties) {
            let (relation, page) =
                (language.relation(relation), (ties.len() > SHOWN_MAX).then(|| path(id, before / ON_A_PAGE)));
            let all =
                page.as_ref().map(|page| Value::own(format!("{} ({})", words.all_links, ties.len())).leading_to(page));
            facts.add(relation.clone(), ties.iter().take(SHOWN_MAX).map(|tie| value(tie, language)).chain(all));
            let page_of = |tie: &Tie| tie.end.entry.as_ref().map(|id| format!("{up}{}", entry_path(id)));
            let ends = ties.iter().filter(|tie| !tie.end.is_former());
            let ends = ends.map(|tie| (tie.caption(language as usize), page_of(tie)));
            let all = page.map_or_else(|| "#all-ties".to_owned(), |page| format!("{up}{page}"));
            branches.push(Branch { relation, is_uncertain: false, all, ends: ends.collect() });
            before += ties.len();
        }
        let (label, others, in_all, is_mirrored) =
            (words.picture, words.other_links, words.in_all, language == Language::Arabic);
        Some(Self {
            picture: Picture { label, centre: name, others, in_all, is_mirrored, branches }.to_svg(),
            facts: facts.0,
        })
    }
}

/// The paths of an entry's pages of ties. None if its own page has them all.
pub(super) fn paths<'a>(id: &'a EntryId, ties: &[Tie]) -> impl Iterator<Item = String> + use<'a> {
    let has_more = EntryGraph::by_relation(ties).any(|(_, ties)| ties.len() > SHOWN_MAX);
    (0..if has_more { ties.len().div_ceil(ON_A_PAGE) } else { 0 }).map(|page| path(id, page))
}

fn path(id: &EntryId, page: usize) -> String {
    format!("links/{id}-{}.html", page + 1)
}

#[derive(Template)]
#[template(path = "ties.html")]
pub(super) struct TiesPage<'a> {
    frame: Frame<'a>,
    entry: Link,
    facts: Vec<Fact<'a>>,
    pages: Vec<String>,
}

impl<'a> TiesPage<'a> {
    /// `page` is from 0.
    pub(super) fn new(frame: Frame<'a>, network: &'a EntryGraph, id: &EntryId, page: usize) -> Self {
        let (ties, mut facts) = (network.ties(id), Facts::default());
        let all = EntryGraph::by_relation(ties).flat_map(|(_, ties)| ties);
        let shown = Vec::from_iter(all.skip(page * ON_A_PAGE).take(ON_A_PAGE));
        for ties in shown.chunk_by(|a, b| a.relation == b.relation) {
            let Some(Tie { relation, .. }) = ties.first() else { continue };
            facts.add(frame.language.relation(relation), ties.iter().map(|tie| value(tie, frame.language)));
        }
        let entry = Link::new(network.end(id).map(|end| end.name).unwrap_or_default(), entry_path(id));
        let frame = Frame { title: format!("{} {} – {}", frame.title, page + 1, entry.title), ..frame };
        Self { frame, entry, facts: facts.0, pages: paths(id, ties).collect() }
    }
}

fn value(tie: &Tie, language: Language) -> Value<'_> {
    let (name, words) = (Value::record(tie.end.name.as_str()), language.words());
    let note = |status| language.listed(&Vec::from_iter(language.period(tie.period).into_iter().chain([status])));
    let Some(id) = &tie.end.entry else { return name.noted(note(words.name_only.to_owned())) };
    name.leading_to(entry_path(id)).noted(note(match tie.end.status {
        EndStatus::Listed | EndStatus::NameOnly => id.to_string(),
        EndStatus::Delisted => words.left.to_owned(),
        EndStatus::Annulled => words.annulled.to_owned(),
    }))
}
