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

pub(super) use self::show::facts;
pub(super) use self::status::status_cell;
use self::status::{Names, NotSent, is_to_answer};
use self::words::Words;
use super::subject::{Subject, Task};
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, Listing, Table};
use crate::problem::Problem;
use crate::texts::fill;
use crate::time_zone;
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
    let mut requests = DelistingRequest::all(visit.node()).await?;
    let not_sent = NotSent::of(visit, &requests).await?;
    requests.retain(|request| is_to_answer(visit, request) || not_sent.contains_key(&request.id));
    let names = Names::get(visit, &requests).await?;
    let task_of = |request: DelistingRequest| {
        let (name, why) = (names.of(&request.entry), not_sent.get(&request.id).copied());
        task(visit.language, request, &name, why)
    };
    Ok(requests.into_iter().map(task_of).collect())
}

fn task(language: Language, request: DelistingRequest, name: &str, not_sent: Option<NotSent>) -> Task {
    let words = Words::of(language);
    let (text, note) = match not_sent {
        Some(why) => {
            let (text, to) = if why.is_refusal() {
                (words.refusal_not_reached, request.member.as_str())
            } else {
                (words.not_reached, request.proposer.as_str())
            };
            let state = if language == Language::French { language.to_state(to) } else { language.the(to) };
            (fill(text, &[name, &state]), why.in_words(language).to_owned())
        }
        None if request.ballot.is_some() => (fill(words.task, &[name]), words.after_ballot.to_owned()),
        None => (fill(words.task, &[name]), fill(words.registered_by, &[&language.the(request.member.as_str())])),
    };
    let due = time_zone::end_of_day(request.due);
    Task { text, to: format!("/requests/{}", request.id), note, due, banner: request.banner }
}

#[derive(Template)]
#[template(path = "requests/list.html")]
struct List {
    words: &'static Words,
    requests: Listing,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let requests = DelistingRequest::all(visit.node()).await?;
    let names = Names::get(visit, &requests).await?;
    let rows = requests.iter().map(|request| {
        let registered = fill(words.registered_by, &[&language.the(request.member.as_str())]);
        vec![
            Cell::link(names.of(&request.entry), format!("/requests/{}", request.id)).note(registered),
            status_cell(language, request),
            language.day(request.due).into(),
            language.member(request.proposer.as_str()).into(),
        ]
    });
    let columns = [words.entry, words.status, words.due, words.answers];
    let marking = HighestMarking::of(requests.iter().map(|request| request.banner.as_str()));
    let page = List { words, requests: visit.listing(Table::new(language, words.by_due, &columns, rows.collect())) };
    PageContent::new(words.title, marking, &page)
}
