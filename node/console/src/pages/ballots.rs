//! Ballots: the state of each, and the answers of this ministry.

mod acknowledge;
mod answer;
mod next;
pub(super) mod open;
mod position;
mod read;
mod row;
mod show;
mod together;
mod words;

use askama::Template;
use comity_client::answer::{Ballot, BallotFilter};
use comity_core::Role;
use comity_core::rpc::Rpc;

use self::open::{groups, open_ballots};
use self::words::Words;
use super::asked::Asked;
use super::subject::{Subject, Task};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, NextPage, Search, Table};
use crate::problem::Problem;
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
    Page {
        path: "/ballots/{id}/together",
        call: Rpc::named("BallotService/GetBallot"),
        in_navigation: None,
        show: |visit| Box::pin(together::show(visit)),
        send: None,
    },
];

/// How many ballots one page of the complete list has.
const PAGE: usize = 50;

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    // Recipients have no vote.
    if visit.person.role != Role::Operator || !visit.node().row().voting {
        return Ok(Vec::new());
    }
    let (ballots, _) = open_ballots(visit, "").await?;
    if ballots.is_empty() {
        return Ok(Vec::new());
    }
    // The start page reports it if the approvals cannot be read.
    let covered = Asked::pending(visit, None).await.unwrap_or_default().covered();
    let task = |group: &Vec<Ballot>| {
        let tasks = group.iter().filter_map(|ballot| Some((ballot, position::task(visit, ballot)?)));
        together::task(visit.language, tasks.filter(|(_, task)| !covered.contains(task)).collect())
    };
    Ok(groups(ballots).iter().filter_map(task).collect())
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
    let (rows, more, pages): (Vec<_>, _, _) = if is_all {
        let filter = BallotFilter { name, ..BallotFilter::default() };
        let (ballots, token) = Ballot::page(visit.node(), &filter, PAGE, visit.asked(NextPage::TOKEN)).await?;
        (ballots.iter().map(|ballot| row::of(visit, ballot)).collect(), false, visit.next_page(&token))
    } else {
        let (ballots, more) = open_ballots(visit, &name).await?;
        // A search shows each ballot that it finds.
        let groups = if name.is_empty() { groups(ballots) } else { ballots.into_iter().map(|it| vec![it]).collect() };
        let (shown, pages) = visit.part_of(groups);
        (shown.iter().filter_map(|group| together::row_of(visit, group)).collect(), more, pages)
    };
    let (caption, next) = if is_all { (words.all, words.result) } else { (words.open, words.next) };
    let page = List {
        search: visit.search(words.search, words.search_hint).kept(if is_all { &[("all", "yes")] } else { &[] }),
        ballots: Table::new(language, caption, &[words.what, next, words.own], rows),
        others: if is_all {
            Cell::link(words.show_open, "/ballots")
        } else {
            Cell::link(words.show_all, "/ballots?all=yes")
        },
        more: if more { words.more } else { "" },
        pages,
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}
