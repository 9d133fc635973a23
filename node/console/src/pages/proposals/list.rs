//! The list of proposals: this ministry's, and those of partners.

use askama::Template;
use comity_client::answer::{ProposalStatus, Record, RecordFilter};
use comity_core::{RecordKind, Role};

use super::record::names;
use super::status::status_cell;
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Listing, Search, Table};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Proposals", "Propositions";
    new: "Write a new proposal", "Rédiger une nouvelle proposition";
    gaps: "Review gaps in the agreed list", "Examiner les lacunes de la liste commune";
    official: "Start from an official list", "Partir d’une liste officielle";
    several: "Table several proposals", "Déposer plusieurs propositions";
    search: "Search all proposals", "Rechercher dans toutes les propositions";
    search_hint: "Enter all or part of the title.", "Saisissez tout ou partie du titre.";
    more: "This list has only a part of the proposals: your ministry’s come first, then those of partners. Its filter \
        and its order apply to this part. The search covers all.",
        "Cette liste ne contient qu’une partie des propositions : d’abord celles de votre ministère, puis celles des \
        partenaires. Le filtre et le tri portent sur cette partie, et la recherche sur l’ensemble.";
    further: "Further proposals", "Propositions suivantes";
    all: "Your ministry’s proposals and those shared by partners", "Propositions de votre ministère et propositions partagées par des partenaires";
    what: "Proposal", "Proposition";
    status: "Status", "Statut";
    marking: "Marking", "Marquage";
    shared: "Shared with", "Partagée avec";
    nobody: "No one", "Personne";
    ours: "Your ministry", "Votre ministère";
    changed: "Last updated", "Dernière mise à jour";
} }

/// How many the list reads at once. It sorts and filters those.
const PAGE_SIZE: usize = 400;
/// The name after `?` of the position where the list begins.
const FROM: &str = "from";

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).title
}

#[derive(Template)]
#[template(path = "proposals/list.html")]
struct List {
    new: Option<&'static str>,
    others: Vec<Cell>,
    /// Only if the list does not have all proposals.
    more: Option<&'static str>,
    further: Option<Cell>,
    search: Option<Search>,
    listing: Listing,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let title = context.searched().to_owned();
    let filter = RecordFilter { title, ..RecordFilter::of_kind(RecordKind::Proposal) };
    let (records, next) = Record::page(context.node(), &filter, PAGE_SIZE, context.query_value(FROM)).await?;
    let is_part = !next.is_empty() || !context.query_value(FROM).is_empty();
    let further = address("/proposals", [(Search::NAME, context.query_value(Search::NAME)), (FROM, next.as_str())]);
    let statuses = ProposalStatus::of_all(context.node(), &records).await?;
    let rows = records.iter().zip(&statuses).map(|(record, status)| {
        let title = Some(language.record_title(record)).filter(|title| !title.is_empty());
        let shared = match names(language, &record.readers()) {
            _ if record.originator != context.person.member => words.ours.to_owned(),
            names if names.is_empty() => words.nobody.to_owned(),
            names => names,
        };
        vec![
            Cell::link(title.unwrap_or_else(|| record.id.to_string()), format!("/proposals/{}", record.id)),
            status_cell(language, record, status),
            Cell::marking(&record.banner),
            shared.into(),
            language.time(record.update_time).into(),
        ]
    });
    let columns = [words.what, words.status, words.marking, words.shared, words.changed];
    let is_operator = context.person.role == Role::Operator;
    let others = [(words.gaps, "/proposals/gaps"), (words.official, "/proposals/official")];
    let others = others.into_iter().chain(is_operator.then_some((words.several, "/sets/table")));
    let page = List {
        new: is_operator.then_some(words.new),
        // Recipients have no list.
        others: others.filter(|_| context.node().row().voting).map(|(text, to)| Cell::link(text, to)).collect(),
        more: is_part.then_some(words.more),
        further: (!next.is_empty()).then(|| Cell::link(words.further, further)),
        search: (is_part || !filter.title.is_empty()).then(|| context.search(words.search, words.search_hint)),
        listing: context.listing(Table::new(language, words.all, &columns, rows.collect())),
    };
    PageContent::new(words.title, HighestMarking::of(records.iter().map(|record| record.banner.as_str())), &page)
}
