//! Delisting requests. A person or body wrote to this ministry or to another one, and the state that proposed the
//! entry answers.

mod register;
mod show;
mod status;
mod words;

use askama::Template;
use comity_client::answer::DelistingRequest;
use comity_core::Role;
use comity_core::rpc::Rpc;
use futures::future::join_all;
use jiff::tz::TimeZone;

use self::status::{is_to_answer, name_of, status, why_not_sent};
use self::words::Words;
use super::subject::{Subject, Task};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, NextPage, Table};
use crate::problem::Problem;
use crate::texts::fill;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const PAGES: &[Page] = &[
    Page {
        path: "/requests",
        call: Rpc::named("DelistingService/ListDelistingRequests"),
        in_navigation: Some(|language| Words::of(language).navigation),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/requests/{id}",
        call: Rpc::named("DelistingService/ListDelistingRequests"),
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: Some(|visit| Box::pin(show::send(visit))),
    },
    Page {
        path: "/requests/register/{id}",
        call: Rpc::named("DelistingService/RegisterDelistingRequest"),
        in_navigation: None,
        show: |visit| Box::pin(register::show(visit)),
        send: Some(|visit| Box::pin(register::send(visit))),
    },
];

/// The requests that this ministry must answer, and those that it approved and that have not reached the state that must answer.
async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    // Recipients have no list.
    if visit.person.role != Role::Operator || !visit.node().row().voting {
        return Ok(Vec::new());
    }
    let requests = DelistingRequest::all(visit.node()).await?;
    Ok(join_all(requests.into_iter().map(|request| task(visit, request))).await.into_iter().flatten().collect())
}

async fn task(visit: &Visit, request: DelistingRequest) -> Option<Task> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (text, note) = if is_to_answer(visit, &request) {
        let text = fill(words.task, &[&name_of(visit, &request.entry).await]);
        (text, fill(words.registered_by, &[language.member(request.member.as_str())]))
    } else {
        let why = why_not_sent(visit, &request).await?;
        let name = name_of(visit, &request.entry).await;
        (fill(words.not_reached, &[&name, language.member(request.proposer.as_str())]), why)
    };
    // The end of the day in the reader's time zone, so that every page names the same day.
    let next_day = request.due.tomorrow();
    let due = next_day.and_then(|day| day.to_zoned_datetime(TimeZone::system())).ok().map(|end| end.timestamp());
    Some(Task { text, to: format!("/requests/{}", request.id), note, due, banner: request.banner })
}

#[derive(Template)]
#[template(path = "requests/list.html")]
struct List {
    words: &'static Words,
    requests: Table,
    pages: NextPage,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (requests, pages) = visit.part_of(DelistingRequest::all(visit.node()).await?);
    let names = join_all(requests.iter().map(|request| name_of(visit, &request.entry))).await;
    let rows = requests.iter().zip(names).map(|(request, name)| {
        let registered = fill(words.registered_by, &[language.member(request.member.as_str())]);
        vec![
            Cell::link(name, format!("/requests/{}", request.id)).note(registered),
            status(language, request),
            language.day(request.due).into(),
            language.member(request.proposer.as_str()).into(),
        ]
    });
    let columns = [words.entry, words.status, words.due, words.answers];
    let marking = HighestMarking::of(requests.iter().map(|request| request.banner.as_str()));
    let page = List { words, requests: Table::new(language, words.by_due, &columns, rows.collect()), pages };
    PageContent::new(words.title, marking, &page)
}
