//! The agreed list: entries, measures, reviews.

mod attach;
mod delist;
mod entry;
mod history;
mod measures;
mod own;
mod show;
mod words;

use askama::Template;
use comity_client::answer::{Entry, EntryFilter};
use comity_core::list::EntryId;
use comity_core::reason::Reason;
use comity_core::rpc::Rpc;

use self::entry::{name, status};
use self::words::Words;
use super::subject::{Subject, nothing_waits};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, NextPage, Search, Table};
use crate::problem::Problem;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: nothing_waits };

/// How many entries one page has.
const PAGE: usize = 50;

const PAGES: &[Page] = &[
    Page {
        path: "/list",
        call: Rpc::named("ListService/ListEntries"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/list/{id}",
        call: Rpc::named("ListService/GetEntry"),
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: None,
    },
    Page {
        path: "/list/{id}/measure",
        call: Rpc::named("ListService/AttachMeasure"),
        in_navigation: None,
        show: |visit| Box::pin(attach::show(visit)),
        send: Some(|visit| Box::pin(attach::send(visit))),
    },
    Page {
        path: "/list/{id}/review",
        call: Rpc::named("ListService/ReviewEntry"),
        in_navigation: None,
        show: |visit| Box::pin(own::show(visit)),
        send: Some(|visit| Box::pin(own::send(visit))),
    },
    Page {
        path: "/list/{id}/delist",
        call: Rpc::named("BallotService/TableMotion"),
        in_navigation: None,
        show: |visit| Box::pin(delist::show(visit)),
        send: Some(|visit| Box::pin(delist::send(visit))),
    },
];

#[derive(Template)]
#[template(path = "list/list.html")]
struct List {
    search: Search,
    entries: Table,
    others: Cell,
    pages: NextPage,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let is_all = visit.asked("all") == "yes";
    let (entries, token) = found(visit, is_all).await?;
    let rows = entries.iter().map(|entry| {
        let mut states: Vec<&str> =
            entry.measures.iter().filter(|it| it.is_in_force()).map(|it| language.member(it.member.as_str())).collect();
        states.sort_unstable();
        states.dedup();
        let states = if states.is_empty() { words.no_measure.to_owned() } else { states.join(", ") };
        let id = &entry.id;
        let note = entry
            .subject_kind
            .map_or_else(|| id.to_string(), |kind| format!("{}, {id}", language.term("kind", kind.as_str())));
        vec![
            Cell::link(name(entry), format!("/list/{id}")).note(note),
            status(language, entry),
            states.into(),
            language.time(entry.list_time).into(),
        ]
    });
    let columns = [words.name, words.status, words.measures, words.since];
    let caption = if is_all { words.all } else { words.listed };
    let page = List {
        search: visit.search(words.search, words.search_hint).kept(if is_all { &[("all", "yes")] } else { &[] }),
        entries: Table::new(language, caption, &columns, rows.collect()),
        others: if is_all {
            Cell::link(words.show_listed, "/list")
        } else {
            Cell::link(words.show_all, "/list?all=yes")
        },
        pages: visit.next_page(&token),
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

/// The entries with a name, or the entry with a number.
async fn found(visit: &Visit, all: bool) -> Result<(Vec<Entry>, String), Problem> {
    let name = visit.asked(Search::NAME).to_owned();
    if let Some(id) = entry_number(&name) {
        match Entry::get(visit.node(), &id).await {
            Ok(entry) => return Ok((vec![entry], String::new())),
            // The number of a document can have the same form.
            Err(error) if error.reason() == Some(Reason::NotFound) => {}
            Err(error) => return Err(error.into()),
        }
    }
    let filter = EntryFilter { all, name, status: None };
    Ok(Entry::page(visit.node(), &filter, PAGE, visit.asked(NextPage::TOKEN)).await?)
}

/// The number of an entry, with any punctuation, and with or without its leading zeros.
fn entry_number(text: &str) -> Option<EntryId> {
    let parts: Vec<&str> = text.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty()).collect();
    let [list, year, number] = parts.as_slice() else { return None };
    format!("{}-{year}-{number:0>4}", list.to_ascii_uppercase()).parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_an_entry_is_read_as_people_type_it() {
        for typed in ["CW-2026-0002", "cw 2026 2", "CW\u{2013}2026\u{2013}0002"] {
            assert_eq!(entry_number(typed).unwrap().to_string(), "CW-2026-0002", "{typed}");
        }
        assert_eq!(["CW 2026 2 1", "CW 2026", "Abu Ali Hassan"].map(entry_number), [None, None, None]);
    }
}
