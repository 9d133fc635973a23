//! Ballots: the state of each, and the answers of this ministry.

mod acknowledge;
mod answer;
mod next;
mod position;
mod read;
mod show;
mod words;

use askama::Template;
use comity_client::answer::{Ballot, BallotFilter};
use comity_core::Role;
use comity_core::rpc::Rpc;

use self::words::{Words, title};
use super::subject::{Subject, Task};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, NextPage, Search, Table};
use crate::problem::Problem;
use crate::texts::fill;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const PAGES: &[Page] = &[
    Page {
        path: "/ballots",
        call: Rpc::named("BallotService/ListBallots"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/ballots/{id}",
        call: Rpc::named("BallotService/GetBallot"),
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: Some(|visit| Box::pin(answer::send(visit))),
    },
];

/// How many open ballots are read to find the earliest deadlines.
const OPEN_MAX: usize = 1_000;
/// How many ballots one page of the complete list has.
const PAGE: usize = 50;

/// The open ballots, those with the earliest deadlines first, and whether there are more.
pub(super) async fn open_ballots(visit: &Visit, name: &str) -> Result<(Vec<Ballot>, bool), Problem> {
    let filter = BallotFilter { open_only: true, name: name.to_owned(), ..BallotFilter::default() };
    let (mut ballots, more) = Ballot::list(visit.node(), &filter, OPEN_MAX).await?;
    ballots.sort_by_key(|ballot| (ballot.due_time.is_none(), ballot.due_time));
    Ok((ballots, more))
}

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    // Recipients have no vote.
    if visit.person.role != Role::Operator || !visit.node().row().voting {
        return Ok(Vec::new());
    }
    let (ballots, _) = open_ballots(visit, "").await?;
    let tasks = ballots.into_iter().filter_map(|ballot| position::task(visit, &ballot));
    Ok(tasks.collect())
}

#[derive(Template)]
#[template(path = "ballots/list.html")]
struct List {
    search: Search,
    ballots: Table,
    /// The link to the other ballots.
    others: Cell,
    more: &'static str,
    pages: NextPage,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let name = visit.asked(Search::NAME).to_owned();
    let is_all = visit.asked("all") == "yes";
    let (ballots, more, token): (Vec<Ballot>, bool, String) = if is_all {
        let filter = BallotFilter { name, ..BallotFilter::default() };
        let (ballots, token) = Ballot::page(visit.node(), &filter, PAGE, visit.asked(NextPage::TOKEN)).await?;
        (ballots, false, token)
    } else {
        let (ballots, more) = open_ballots(visit, &name).await?;
        (ballots, more, String::new())
    };
    let rows = ballots.iter().map(|ballot| {
        let proposer = fill(words.proposed_by, &[language.member(ballot.proposer.as_str())]);
        vec![
            Cell::link(title(language, ballot), format!("/ballots/{}", ballot.id)).note(proposer),
            next::sentences(language, ballot).join(" ").into(),
            position::own(visit, ballot),
        ]
    });
    let (caption, next) = if is_all { (words.all, words.result) } else { (words.open, words.next) };
    let page = List {
        search: visit.search(words.search, words.search_hint).kept(if is_all { &[("all", "yes")] } else { &[] }),
        ballots: Table::new(language, caption, &[words.what, next, words.own], rows.collect()),
        others: if is_all {
            Cell::link(words.show_open, "/ballots")
        } else {
            Cell::link(words.show_all, "/ballots?all=yes")
        },
        more: if more { words.more } else { "" },
        pages: visit.next_page(&token),
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}
