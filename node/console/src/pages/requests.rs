//! Delisting requests. A person or body wrote to this ministry or to another one, and the state that proposed the
//! entry answers.

mod register;
mod show;
mod status;
mod words;

use askama::Template;
use comity_client::answer::DelistingRequest;
use comity_core::messages::rpc::Rpc;

pub(super) use self::show::facts;
use self::status::Names;
pub(super) use self::status::{NotSent, due_cell, status_cell};
pub(super) use self::words::Words;
use crate::language::texts::fill;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Listing, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/requests",
        call: Rpc::named("DelistingService/ListDelistingRequests"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: "/requests/{id}",
        call: Rpc::named("DelistingService/ListDelistingRequests"),
        in_navigation: None,
        show: |context| Box::pin(show::show(context)),
        send: Some(|context| Box::pin(show::send(context))),
    },
    Page {
        path: "/requests/register/{id}",
        call: Rpc::named("DelistingService/RegisterDelistingRequest"),
        in_navigation: None,
        show: |context| Box::pin(register::show(context)),
        send: Some(|context| Box::pin(register::send(context))),
    },
];

#[derive(Template)]
#[template(path = "requests/list.html")]
struct List {
    words: &'static Words,
    requests: Listing,
}

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let requests = DelistingRequest::all(context.node()).await?;
    let names = Names::get(context, &requests).await?;
    let rows = requests.iter().map(|request| {
        let registered = fill(words.registered_by, &[&language.the(request.member.as_str())]);
        vec![
            Cell::link(names.of(&request.entry), format!("/requests/{}", request.id)).note(registered),
            status_cell(language, request),
            due_cell(language, request),
            language.member(request.proposer.as_str()).into(),
        ]
    });
    let columns = [words.entry, words.status, words.due, words.answers];
    let marking = HighestMarking::of(requests.iter().map(|request| request.banner.as_str()));
    let page = List { words, requests: context.listing(Table::new(language, words.by_due, &columns, rows.collect())) };
    PageContent::new(words.title, marking, &page)
}
