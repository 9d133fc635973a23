//! Requests to remove an entry from the list. A person or body wrote to this ministry or to another one, and the state that proposed the
//! entry answers.

mod register;
mod show;
mod status;
mod words;

use askama::Template;
use comity_client::answer::DelistingRequest;
use comity_core::Role;
use futures::future::join_all;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use self::status::{is_held_back, is_to_answer, name_of, requests, standing};
use self::words::Words;
use super::subject::{Subject, Task};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, NextPage, Table};
use crate::problem::Problem;
use crate::texts::fill;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const READERS: &[Role] = &[Role::Operator, Role::Approver];
const OPERATORS: &[Role] = &[Role::Operator];

const PAGES: &[Page] = &[
    Page {
        path: "/requests",
        roles: READERS,
        call: "DelistingService/ListDelistingRequests",
        in_navigation: Some(|language| Words::of(language).navigation),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/requests/{id}",
        roles: READERS,
        call: "DelistingService/ListDelistingRequests",
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: Some(|visit| Box::pin(show::send(visit))),
    },
    Page {
        path: "/requests/register/{id}",
        roles: OPERATORS,
        call: "DelistingService/RegisterDelistingRequest",
        in_navigation: None,
        show: |visit| Box::pin(register::show(visit)),
        send: Some(|visit| Box::pin(register::send(visit))),
    },
];

/// The requests that this ministry must answer, and those that its own rules withhold from the state that must answer.
async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    // Recipients have no list.
    if visit.person.role != Role::Operator || !visit.node().row().voting {
        return Ok(Vec::new());
    }
    let requests = requests(visit).await?;
    Ok(join_all(requests.into_iter().map(|request| task(visit, request))).await.into_iter().flatten().collect())
}

async fn task(visit: &Visit, request: DelistingRequest) -> Option<Task> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (text, note) = if is_to_answer(visit, &request) {
        let text = fill(words.task, &[&name_of(visit, &request.entry).await]);
        (text, fill(words.registered_by, &[language.member(&request.member)]))
    } else if is_held_back(visit, &request).await {
        let text = fill(words.held_back, &[&name_of(visit, &request.entry).await, language.member(&request.proposer)]);
        (text, words.held_back_note.to_owned())
    } else {
        return None;
    };
    // The end of the day in the reader's time zone, so that every page names the same day.
    let next_day = request.due.parse::<Date>().and_then(Date::tomorrow);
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
    let (requests, pages) = visit.part_of(requests(visit).await?);
    let names = join_all(requests.iter().map(|request| name_of(visit, &request.entry))).await;
    let rows = requests.iter().zip(names).map(|(request, name)| {
        let registered = fill(words.registered_by, &[language.member(&request.member)]);
        vec![
            Cell::link(name, format!("/requests/{}", request.id)).note(registered),
            standing(language, request),
            language.written_date(&request.due).into(),
            language.member(&request.proposer).into(),
        ]
    });
    let columns = [words.entry, words.stands, words.due, words.answers];
    let marking = HighestMarking::of(requests.iter().map(|request| request.banner.as_str()));
    let page = List { words, requests: Table::new(language, words.by_due, &columns, rows.collect()), pages };
    PageContent::new(words.title, marking, &page)
}
