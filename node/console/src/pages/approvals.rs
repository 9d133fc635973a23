//! Requests that need the approval of a second person.

mod consequence;
mod decide;
mod show;
mod stated;
pub(super) mod status;
mod words;

use askama::Template;
use comity_client::answer::{Approval, Ballot};
use comity_core::Role;
use comity_core::list::BallotId;
use comity_proto::v1;
use futures::future::join_all;
use jiff::Timestamp;

use self::status::state;
use self::words::Words;
use super::ballots::open_ballots;
use super::subject::{Subject, Task};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, NextPage, Table};
use crate::problem::Problem;
use crate::visit::Visit;

pub(super) const SUBJECT: Subject = Subject { pages: PAGES, waiting: |visit| Box::pin(waiting(visit)) };

const ASKERS: &[Role] = &[Role::Operator, Role::Approver, Role::Policy, Role::Admin];

const PAGES: &[Page] = &[
    Page {
        path: "/approvals",
        roles: ASKERS,
        call: "ApprovalService/ListApprovals",
        in_navigation: Some(|language| Words::of(language).title),
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/approvals/{id}",
        roles: ASKERS,
        call: "ApprovalService/GetApproval",
        in_navigation: None,
        show: |visit| Box::pin(show::show(visit)),
        send: Some(|visit| Box::pin(decide::decide(visit))),
    },
];

/// How many the start page shows. A list has the others.
const TASKS_MAX: usize = 200;

async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Approver {
        return Ok(Vec::new());
    }
    let (mut approvals, _) = Approval::list(visit.node(), false, TASKS_MAX).await?;
    // Nobody approves their own requests.
    approvals.retain(|approval| approval.state == "pending" && !approval.is_by(visit.node().caller()));
    // Approvals are shown even if too few nodes answer for the ballots to be read.
    let ballots = match approvals.iter().any(|approval| approval.resource.parse::<BallotId>().is_ok()) {
        true => open_ballots(visit, "").await.unwrap_or_default().0,
        false => Vec::new(),
    };
    let said = join_all(approvals.iter().map(|approval| visit.approval(approval))).await;
    let task = |(approval, text): (Approval, String)| Task {
        to: format!("/approvals/{}", approval.id),
        note: visit.language.person(&approval.author),
        due: due(&approval, &ballots),
        text,
        banner: approval.banner,
    };
    Ok(approvals.into_iter().zip(said).map(task).collect())
}

/// An answer to a ballot is due by the ballot's next deadline, which may come long before the approval expires.
fn due(approval: &Approval, ballots: &[Ballot]) -> Option<Timestamp> {
    let ballot = ballots.iter().find(|ballot| ballot.id == approval.resource);
    ballot.and_then(|ballot| ballot.due_time).into_iter().chain(approval.expire_time).min()
}

#[derive(Template)]
#[template(path = "approvals/list.html")]
struct List {
    approvals: Table,
    pages: NextPage,
}

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let request = v1::ListApprovalsRequest {
        page_size: 50,
        page_token: visit.asked(NextPage::TOKEN).to_owned(),
        all: true,
        ..Default::default()
    };
    let answer = visit.node().approvals().list_approvals(request).await?.into_inner();
    let approvals: Vec<Approval> = answer.approvals.into_iter().map(Approval::from).collect();
    let marking = HighestMarking::of(approvals.iter().map(|approval| approval.banner.as_str()));
    let said = join_all(approvals.iter().map(|approval| visit.approval(approval))).await;
    let rows = approvals.iter().zip(said).map(|(approval, said)| {
        vec![
            Cell::link(said, format!("/approvals/{}", approval.id)),
            state(language, approval),
            language.person(&approval.author).into(),
            language.time(approval.create_time).into(),
        ]
    });
    let columns = [words.what, words.state, words.asked_by, words.asked];
    let approvals = Table::new(language, words.newest, &columns, rows.collect());
    PageContent::new(words.title, marking, &List { approvals, pages: visit.next_page(&answer.next_page_token) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_objection_is_due_before_its_ballot_ends() {
        let at = |second| Timestamp::from_second(second).ok();
        let mut approval = Approval::from(v1::Approval { resource: "a6".into(), ..Default::default() });
        approval.expire_time = at(14);
        let ballot = |id: &str, due_time| Ballot { id: id.into(), due_time, ..v1::Ballot::default().into() };
        assert_eq!(due(&approval, &[ballot("b7", at(1)), ballot("a6", at(2))]), at(2));
        assert_eq!(due(&approval, &[ballot("a6", None)]), at(14));
    }
}
