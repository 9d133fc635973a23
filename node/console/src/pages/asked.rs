//! Pending and unsuccessful approvals, shown so that people do not ask twice or wait for a request that has ended.

use comity_client::answer::Approval;
use comity_core::Role;
use comity_proto::v1;
use futures::future::join_all;
use jiff::{SignedDuration, Timestamp};

use super::approvals::status::state;
use super::subject::Task;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, Table};
use crate::problem::Problem;
use crate::texts::texts;
use crate::visit::Visit;

texts! { struct Words {
    title: "Asked for, and not done", "Demandé, et non exécuté";
    what: "What was asked for", "Ce qui a été demandé";
    state: "State", "État";
    second: "for a second person", "d’une seconde personne";
} }

/// How many waiting approvals are read.
const PENDING_MAX: i32 = 200;
/// How many of the newest approvals are searched for refused, failed or expired ones.
const NEWEST_MAX: i32 = 50;
/// How long these are shown.
const ENDED_SHOWN: SignedDuration = SignedDuration::from_hours(7 * 24);

#[derive(Default)]
pub(super) struct Asked(Vec<Approval>);

impl Asked {
    /// The ministry's pending approvals, and an operator's own unsuccessful ones that were not requested again.
    pub(super) async fn of_person(visit: &Visit) -> Result<Self, Problem> {
        let (mut ended, pending) = match visit.person.role {
            Role::Operator => futures::try_join!(Self::ended(visit), Self::pending(visit, ""))?,
            Role::Policy => return Self::pending(visit, "").await,
            _ => return Ok(Self::default()),
        };
        ended.0.extend(pending.0);
        Ok(ended)
    }

    async fn read(visit: &Visit, request: v1::ListApprovalsRequest) -> Result<Self, Problem> {
        let approvals = visit.node().approvals().list_approvals(request).await?.into_inner().approvals;
        Ok(Self(approvals.into_iter().map(Approval::from).collect()))
    }

    async fn pending(visit: &Visit, about: &str) -> Result<Self, Problem> {
        let request =
            v1::ListApprovalsRequest { page_size: PENDING_MAX, about: about.to_owned(), ..Default::default() };
        let mut asked = Self::read(visit, request).await?;
        asked.0.retain(|approval| approval.state == "pending");
        Ok(asked)
    }

    async fn ended(visit: &Visit) -> Result<Self, Problem> {
        let request = v1::ListApprovalsRequest { page_size: NEWEST_MAX, all: true, ..Default::default() };
        let mut asked = Self::read(visit, request).await?;
        let (now, mut seen) = (Timestamp::now(), std::collections::HashSet::new());
        asked.0.retain(|approval| {
            let is_newest = seen.insert((approval.kind.clone(), approval.resource.clone()));
            is_newest
                && matches!(approval.state.as_str(), "refused" | "failed" | "expired")
                && approval.is_by(visit.node().caller())
                && !approval.is_taken_back()
                && approval.decide_time.or(approval.expire_time).is_some_and(|at| now.duration_since(at) < ENDED_SHOWN)
        });
        Ok(asked)
    }

    /// Whether a task only needs its approval.
    pub(super) fn covers(&self, task: &Task) -> bool {
        self.0.iter().filter(|approval| approval.state == "pending").any(|approval| {
            let page = match approval.kind.as_str() {
                "share" | "table" => "/proposals/",
                // A task with a deadline is shown until the vote is cast.
                "vote" if task.due.is_none() => "/ballots/",
                _ => return false,
            };
            task.to.strip_prefix(page) == Some(approval.resource.as_str())
        })
    }

    pub(super) fn marking(&self) -> HighestMarking {
        HighestMarking::of(self.0.iter().map(|approval| approval.banner.as_str()))
    }

    async fn links(&self, visit: &Visit) -> Vec<Cell> {
        let said = join_all(self.0.iter().map(|approval| visit.approval(approval))).await;
        self.0.iter().zip(said).map(|(it, said)| Cell::link(said, format!("/approvals/{}", it.id))).collect()
    }

    pub(super) async fn table(&self, visit: &Visit) -> Table {
        let (language, words) = (visit.language, Words::of(visit.language));
        let links = self.links(visit).await;
        let rows = self.0.iter().zip(links).map(|(approval, link)| {
            let note = match approval.state.as_str() {
                "pending" => words.second,
                "refused" => &approval.outcome,
                _ => "",
            };
            vec![link.note(language.person(&approval.author)), state(language, approval).note(note)]
        });
        Table::new(language, words.title, &[words.what, words.state], rows.collect())
    }
}

impl PageContent {
    /// Adds links to the pending approvals about a record, ballot, entry or policy.
    pub(super) async fn with_undecided(self, visit: &Visit, about: &str) -> Result<Self, Problem> {
        let may_see = match visit.person.role {
            Role::Operator | Role::Approver => true,
            role => role == Role::Policy && about.starts_with("policy/"),
        };
        if !may_see {
            return Ok(self);
        }
        let asked = Asked::pending(visit, about).await?;
        Ok(Self { undecided: asked.links(visit).await, marking: self.marking.and(&asked.marking()), ..self })
    }
}
