//! Ballots: the state of each, and the answers of this ministry.

mod acknowledge;
mod answer;
mod brief;
mod brief_subject;
mod names;
pub(super) mod next;
pub(super) mod open;
pub(super) mod position;
mod question;
mod read;
mod row;
mod show;
mod together;
pub(super) mod words;

use askama::Template;
use comity_client::answer::{Ballot, BallotFilter};
use comity_core::list::tabled_together::BallotClass;
use comity_core::messages::rpc::Rpc;

use self::open::{groups, open_ballots};
use self::words::Words;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Listing, Search, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/ballots",
        call: Rpc::named("BallotService/ListBallots"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: "/ballots/{id}",
        call: Rpc::named("BallotService/GetBallot"),
        in_navigation: None,
        show: |context| Box::pin(show::show(context)),
        send: Some(|context| Box::pin(answer::send(context))),
    },
    Page {
        path: "/ballots/agenda",
        call: Rpc::named("BallotService/ListBallots"),
        in_navigation: None,
        show: |context| Box::pin(brief::agenda(context)),
        send: None,
    },
    Page {
        path: "/ballots/{id}/brief",
        call: Rpc::named("BallotService/GetBallot"),
        in_navigation: None,
        show: |context| Box::pin(brief::brief(context)),
        send: None,
    },
    Page {
        path: "/ballots/{id}/together",
        call: Rpc::named("BallotService/GetBallot"),
        in_navigation: None,
        show: |context| Box::pin(together::show(context)),
        send: None,
    },
];

/// How many of the newest ballots the complete list has.
const ALL_MAX: usize = 1_000;

#[derive(Template)]
#[template(path = "ballots/list.html")]
struct List {
    /// Only if the list does not have all ballots, so that its own filter may miss one.
    search: Option<Search>,
    ballots: Listing,
    buttons: Vec<Cell>,
    more: &'static str,
}

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let name = context.searched();
    let is_all = context.query_value("all") == "yes";
    let (mut ballots, more) = if is_all {
        Ballot::list(context.node(), &BallotFilter { name: name.to_owned(), ..BallotFilter::default() }, ALL_MAX)
            .await?
    } else {
        open_ballots(context, name).await?
    };
    let marking = names::from_proposals(context, &mut ballots).await?;
    let unanswered =
        ballots.iter().filter(|ballot| together::can_answer_in_set(context, ballot, BallotClass::Listings)).count();
    let many = (unanswered > 1).then(|| Cell::button(words.answer_many, "/sets/votes"));
    // A search or a filter shows each ballot that it finds.
    let rows = if is_all
        || [name, context.query_value("filter"), context.query_value("tag")].iter().any(|asked| !asked.is_empty())
    {
        ballots.iter().map(|ballot| row::of(context, ballot)).collect()
    } else {
        groups(ballots).iter().filter_map(|group| together::row_of(context, group)).collect()
    };
    let (caption, others) = if is_all {
        (words.all, Cell::button(words.show_open, "/ballots"))
    } else {
        (words.open, Cell::button(words.show_all, "/ballots?all=yes"))
    };
    let search = context.search(words.search, words.search_hint).kept(if is_all { &[("all", "yes")] } else { &[] });
    let page = List {
        search: (more || !name.is_empty()).then_some(search),
        ballots: context.listing(Table::new(language, caption, &row::columns(language), rows)),
        buttons: many.into_iter().chain([others, Cell::button(words.agenda, "/ballots/agenda")]).collect(),
        more: if more { words.more } else { "" },
    };
    PageContent::new(words.title, marking, &page)
}
