//! Requests that need the approval of a second person.

mod about;
pub(super) mod attention;
mod consequence;
mod content;
mod decide;
mod decision;
mod documents;
mod dossier;
mod endings;
mod items;
mod names;
pub(super) mod outcome;
mod policies;
mod recall;
mod set;
mod set_decision;
mod show;
mod stated;
pub(super) mod status;
mod words;

use std::collections::HashMap;

use askama::Template;
use comity_client::answer::{Approval, ApprovalFilter, ApprovalState};
use comity_core::Role;
use comity_core::list::BallotId;
use comity_core::rpc::Rpc;
use jiff::Timestamp;

use self::status::state;
use self::words::Words;
use super::ballots::open::open_ballots;
use super::subject::{Subject, Task};
use crate::fields::address;
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, Listing, Table};
use crate::problem::Problem;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const PAGES: &[Page] = &[
    Page {
        path: "/approvals",
        call: Rpc::named("ApprovalService/ListApprovals"),
        in_navigation: Some(|language| Words::of(language).title),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/approvals/{id}",
        call: Rpc::named("ApprovalService/GetApproval"),
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: Some(|visit| Box::pin(decide::decide(visit))),
    },
    Page {
        path: "/approvals/{id}/items",
        call: Rpc::named("SetService/ListApprovalItems"),
        in_navigation: None,
        show: |visit| Box::pin(items::show(visit)),
        send: Some(|visit| Box::pin(items::strike(visit))),
    },
];

/// How many the start page shows. A list has the others.
const TASKS_MAX: usize = 200;
/// How many the list reads at once. It sorts and filters those.
const PAGE_SIZE: usize = 400;
/// The name after `?` of the position where older approvals begin.
const OLDER: &str = "older";

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Approver {
        return Ok(Vec::new());
    }
    let (mut approvals, _) = Approval::list(visit.node(), &ApprovalFilter::default(), TASKS_MAX).await?;
    // Nobody approves their own requests.
    approvals.retain(|approval| approval.state == ApprovalState::Pending && !approval.is_by(visit.node().caller()));
    // Approvals are shown even if too few nodes answer for the ballots to be read.
    let ballots = match approvals.iter().any(|approval| ballots_of(approval).next().is_some()) {
        true => open_ballots(visit, "").await.unwrap_or_default().0,
        false => Vec::new(),
    };
    let titles = visit.approval_sentences(&approvals).await;
    let deadlines = ballots.iter().filter_map(|ballot| Some((ballot.id, ballot.due_time?))).collect();
    let task = |(approval, text): (Approval, String)| Task {
        to: format!("/approvals/{}", approval.id),
        note: visit.colleague(&approval.author.to_string()),
        due: due(ballots_of(&approval), approval.expire_time, &deadlines),
        text,
        banner: approval.banner,
    };
    Ok(approvals.into_iter().zip(titles).map(task).collect())
}

/// The ballot that it acts on, or those of a set.
fn ballots_of(approval: &Approval) -> impl Iterator<Item = BallotId> {
    let in_set = approval.set.iter().flat_map(|set| &set.resources).filter_map(|id| id.parse().ok());
    approval.ballot().into_iter().chain(in_set)
}

/// An answer to a ballot is due by the ballot's next deadline, which may come long before the approval expires.
fn due(
    ballots: impl IntoIterator<Item = BallotId>,
    expires: Option<Timestamp>,
    deadlines: &HashMap<BallotId, Timestamp>,
) -> Option<Timestamp> {
    ballots.into_iter().filter_map(|ballot| deadlines.get(&ballot).copied()).chain(expires).min()
}

#[derive(Template)]
#[template(path = "approvals/list.html")]
struct List {
    listing: Listing,
    /// The address of the older approvals. Empty if there are none.
    older: String,
    older_text: &'static str,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let filter = ApprovalFilter { decided: true, about: None };
    let (approvals, token) = Approval::page(visit.node(), &filter, PAGE_SIZE, visit.asked(OLDER)).await?;
    let marking = HighestMarking::of(approvals.iter().map(|approval| approval.banner.as_str()));
    let titles = visit.approval_sentences(&approvals).await;
    let rows = approvals.iter().zip(titles).map(|(approval, title)| {
        vec![
            Cell::link(title, format!("/approvals/{}", approval.id)),
            state(language, approval),
            visit.colleague(&approval.author.to_string()).into(),
            language.time(approval.create_time).into(),
        ]
    });
    let columns = [words.what, words.state, words.asked_by, words.asked];
    let listing = visit.listing(Table::new(language, words.newest, &columns, rows.collect()));
    let older = if token.is_empty() { token } else { address("/approvals", [(OLDER, token.as_str())]) };
    PageContent::new(words.title, marking, &List { listing, older, older_text: words.older })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_objection_is_due_before_its_ballot_ends() {
        let at = |second| Timestamp::from_second(second).ok();
        let [own, other] = [6, 7].map(|byte| comity_core::canonical::Hex32([byte; 32]));
        let deadlines = HashMap::from([(other, at(1).unwrap()), (own, at(2).unwrap())]);
        assert_eq!(due([own], at(14), &deadlines), at(2));
        assert_eq!(due([own, other], at(14), &deadlines), at(1));
        assert_eq!(due([own], at(14), &HashMap::new()), at(14));
    }
}
