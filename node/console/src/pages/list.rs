//! The agreed list: entries, measures, reviews.

pub(super) mod attach;
mod by_state;
mod delist;
mod end;
pub(super) mod entry;
mod erase_texts;
pub(super) mod history;
mod measures;
mod merge;
mod own;
pub(super) mod show;
mod ties;
mod to_amend;
pub(super) mod to_end;
mod words;

use askama::Template;
use comity_client::answer::Entry;
use comity_core::Role;
use comity_core::messages::rpc::Rpc;

pub(super) use self::entry::breadcrumbs;
use self::entry::{name, status};
use self::words::Words;
use crate::language::texts::fill;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Listing, NextPage, Search, Table};
use crate::list::entry_search;
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

/// How many entries are fetched while the list is neither sorted nor filtered. A longer list is shown in parts.
const PART: usize = 1_000;
/// How many entries are fetched to sort or filter them.
const SORTED_MAX: usize = 20_000;
/// The values after `?` with which the list of entries is sorted or filtered.
const SORT_AND_FILTER: [&str; 3] = ["entries-sort", "entries-filter", "entries-tag"];
/// How many states a row names.
const STATES_MAX: usize = 5;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/list",
        call: Rpc::named("ListService/ListEntries"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: "/list/{id}/measure",
        call: Rpc::named("ListService/AttachMeasure"),
        in_navigation: None,
        show: |context| Box::pin(attach::show(context)),
        send: Some(|context| Box::pin(attach::send(context))),
    },
    Page {
        path: "/list/{id}/end",
        call: Rpc::named("ListService/EndMeasure"),
        in_navigation: None,
        show: |context| Box::pin(end::show(context)),
        send: Some(|context| Box::pin(end::send(context))),
    },
    Page {
        path: "/measures/by-state",
        call: Rpc::named("ListService/ListEntries"),
        in_navigation: None,
        show: |context| Box::pin(by_state::show(context)),
        send: None,
    },
    Page {
        path: "/measures",
        call: Rpc::named("ListService/ListEntries"),
        in_navigation: None,
        show: |context| Box::pin(to_end::list(context)),
        send: None,
    },
    Page {
        path: "/list/{id}/review",
        call: Rpc::named("ListService/ReviewEntry"),
        in_navigation: None,
        show: |context| Box::pin(own::show(context)),
        send: Some(|context| Box::pin(own::send(context))),
    },
    Page {
        path: "/list/{id}/delist",
        call: Rpc::named("BallotService/TableMotion"),
        in_navigation: None,
        show: |context| Box::pin(delist::show(context)),
        send: Some(|context| Box::pin(delist::send(context))),
    },
    Page {
        path: "/list/{id}/erase-texts",
        call: Rpc::named("BallotService/TableMotion"),
        in_navigation: None,
        show: |context| Box::pin(erase_texts::show(context)),
        send: Some(|context| Box::pin(erase_texts::send(context))),
    },
    Page {
        path: "/list/{id}/merge",
        call: Rpc::named("BallotService/TableMotion"),
        in_navigation: None,
        show: |context| Box::pin(merge::show(context)),
        send: Some(|context| Box::pin(merge::send(context))),
    },
];

#[derive(Template)]
#[template(path = "list/list.html")]
struct List {
    search: Search,
    by_state: &'static str,
    entries: Listing,
    /// Says that the list is shown in parts. Empty if it is complete.
    in_parts: String,
    links: Vec<Cell>,
}

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let is_all = context.query_value("all") == "yes";
    let is_whole = SORT_AND_FILTER.iter().any(|name| !context.query_value(name).is_empty());
    let (size, from) = if is_whole { (SORTED_MAX, "") } else { (PART, context.query_value(NextPage::TOKEN)) };
    let (entries, token) = entry_search::page(context, context.searched(), is_all, size, from).await?;
    let columns = [words.name, words.status, words.measures, words.since];
    let caption = if is_all { words.all } else { words.listed };
    let table = Table::new(language, caption, &columns, entries.iter().map(|entry| row(context, entry)).collect());
    let (is_first, is_last) = (from.is_empty(), token.is_empty());
    let limit = if is_whole { words.too_many } else { words.in_parts };
    let part = |token: &str| {
        let values = [
            ("all", context.query_value("all")),
            (Search::NAME, context.query_value(Search::NAME)),
            (NextPage::TOKEN, token),
        ];
        address("/list", values.into_iter().filter(|(_, value)| !value.is_empty()))
    };
    let links = [
        (!is_first, words.first_part, part("")),
        (!is_last && !is_whole, words.next_part, part(&token)),
        (is_all, words.show_listed, "/list".to_owned()),
        (!is_all, words.show_all, "/list?all=yes".to_owned()),
        (context.person.role == Role::Operator, words.several, "/sets/measures".to_owned()),
        (context.person.role == Role::Operator, words.review_several, "/sets/reviews".to_owned()),
        (context.person.role == Role::Operator, words.delist_several, "/sets/delistings".to_owned()),
    ];
    let page = List {
        search: context.search(words.search, words.search_hint).kept(if is_all { &[("all", "yes")] } else { &[] }),
        by_state: by_state::Words::of(language).title,
        entries: context.named_listing("entries", table),
        in_parts: if is_first && is_last { String::new() } else { fill(limit, &[&size.to_string()]) },
        links: links
            .into_iter()
            .filter(|(is_shown, ..)| *is_shown)
            .map(|(_, text, to)| Cell::button(text, to))
            .collect(),
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

fn row(context: &RequestContext, entry: &Entry) -> Vec<Cell> {
    let (language, words, id) = (context.language, Words::of(context.language), &entry.id);
    let in_force = || entry.measures.iter().filter(|it| it.is_in_force());
    let mut states: Vec<&str> = in_force().map(|it| language.member(it.member.as_str())).collect();
    states.sort_unstable();
    states.dedup();
    let measures = match states.len() {
        0 => words.no_measure.to_owned(),
        1..=STATES_MAX => states.join(", "),
        count => {
            let has_own = in_force().any(|it| it.member == context.person.member);
            fill(if has_own { words.states_with_own } else { words.states }, &[&count.to_string()])
        }
    };
    let note = entry
        .subject_kind
        .map_or_else(|| id.to_string(), |kind| format!("{}, {id}", language.term("kind", kind.as_str())));
    vec![
        Cell::link(name(entry), format!("/list/{id}")).note(note),
        status(language, entry),
        Cell::from(measures).sorted_by(i64::try_from(states.len()).unwrap_or(i64::MAX)),
        language.time(entry.list_time).into(),
    ]
}
