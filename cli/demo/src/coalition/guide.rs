//! Leads a visitor through the tour: finds out how its case stands, and does what the other people do.
//!
//! The visitor can also act beside the tour, so every scene is reached from what the nodes say now.

use comity_cli::{Exit, Output};
use comity_console::{Arrival, Detour, Scene, Tour, TourRequest};
use futures::future::try_join_all;
use serde_json::Value;
use tokio::sync::mpsc;

use super::ministry::Ministry;
use super::subjects::{self, SUSPECTS};
use crate::federation::Federation;
use crate::runner::{CommandRunner, StepError, rows, text};
use crate::site::Site;

pub(crate) struct Guide {
    /// France's draft.
    pub(super) proposal: String,
    /// The place of its subject among the [`SUSPECTS`].
    pub(super) suspect: usize,
    pub(super) requests: mpsc::Receiver<TourRequest>,
}

/// The tour's case at one moment.
struct Case<'a> {
    all: &'a [Ministry<'a>; 4],
    site: &'a Site,
    proposal: &'a str,
    shared_with: Vec<Value>,
    /// The last one, as Canada's node has it.
    ballot: Option<Value>,
}

impl Guide {
    /// Answers the console until that ends.
    pub(crate) async fn serve(mut self, federation: &Federation, site: &Site, output: &mut Output) {
        let runner = CommandRunner::new(&federation.folder);
        let Ok(all) = Ministry::all(&runner, federation) else { return };
        while let Some(request) = self.requests.recv().await {
            // A visitor who has left needs no answer.
            let answered = match request {
                TourRequest::Reach(scene, answer) => {
                    Box::pin(self.reach(&all, site, scene)).await.map(|arrival| drop(answer.send(arrival)))
                }
                TourRequest::Screen(name, answer) => site.screen(&name).await.map(|result| drop(answer.send(result))),
            };
            if let Err(error) = answered {
                output.note(&format!("\nThe tour cannot go on: {error}"));
            }
        }
    }

    /// A tour that is started again gets a fresh case.
    async fn reach(&mut self, all: &[Ministry<'_>; 4], site: &Site, scene: Scene) -> Result<Arrival, StepError> {
        let [france, ..] = all;
        let mut arrival = Case::now(all, site, &self.proposal).await?.reach(scene).await?;
        let is_used = (arrival.scene, arrival.detour) == (Scene::Case, Some(Detour::Passed));
        if let Some(next) = SUSPECTS.get(self.suspect + 1).filter(|_| is_used) {
            self.proposal = france.store(&["proposal", "draft"], &subjects::suspect(next)).await?;
            self.suspect += 1;
            arrival = Case::now(all, site, &self.proposal).await?.reach(scene).await?;
        }
        let listed = SUSPECTS.get(self.suspect).filter(|_| arrival.scene == Scene::Bank);
        Ok(Arrival { customer: listed.map(|suspect| suspect.misspelt), ..arrival })
    }
}

impl<'a> Case<'a> {
    async fn now(all: &'a [Ministry<'a>; 4], site: &'a Site, proposal: &'a str) -> Result<Self, StepError> {
        let [france, _, canada, _] = all;
        let record = france.run(&["proposal", "show", proposal]).await?;
        // The record does not name a ballot that has failed.
        let newest_first = canada.run(&["ballot", "list", "--each"]).await?;
        let ballot = rows(&newest_first, "ballots").iter().find(|ballot| text(ballot, "proposal") == proposal);
        let ballot = match ballot {
            Some(ballot) => Some(canada.run(&["ballot", "show", text(ballot, "id")]).await?),
            None => None,
        };
        Ok(Self { all, site, proposal, shared_with: rows(&record, "shared_with").to_vec(), ballot })
    }

    async fn reach(&self, scene: Scene) -> Result<Arrival, StepError> {
        let [france, germany, canada, _] = self.all;
        let case = format!("/cases/{}", self.proposal);
        let is_tabled = self.ballot.is_some();
        let is_shared_with = |partner: &Ministry<'_>| self.shared_with.iter().any(|code| code == partner.code());
        Ok(match scene {
            Scene::Case => {
                // While the node compares the official lists, the page begins with a warning that tasks may be missing.
                france.run(&["gaps"]).await?;
                passed_if(is_tabled || !self.shared_with.is_empty(), at(scene, france.operator(), case))
            }
            Scene::Approval if is_tabled || is_shared_with(germany) => {
                passed_if(true, at(scene, france.approver(), case))
            }
            Scene::Approval => self.approval().await?,
            Scene::Germany if is_tabled => passed_if(true, at(scene, germany.operator(), case)),
            Scene::Germany if is_shared_with(germany) => {
                germany.until(&["proposal", "show", self.proposal], |_| true).await?;
                at(scene, germany.operator(), case)
            }
            Scene::Germany => waits(self.approval().await?),
            Scene::Canada => {
                let knows = is_tabled || canada.exit_of(&["proposal", "show", self.proposal]).await != Exit::NotFound;
                passed_if(knows, at(scene, canada.operator(), case))
            }
            Scene::Vote => self.vote().await?,
            Scene::VoteApproval | Scene::Rejected | Scene::Bank => self.after_vote(scene).await?,
            Scene::Auditor => at(scene, france.auditor(), format!("/audit/record?record={}", self.proposal)),
        })
    }

    /// France's desk officer asks to share the case, unless she has.
    async fn approval(&self) -> Result<Arrival, StepError> {
        let [france, ..] = self.all;
        let approval = match france.pending("share", self.proposal).await? {
            Some(approval) => approval,
            None => text(&france.run(&["proposal", "share", self.proposal, "--with", "DE"]).await?, "id").to_owned(),
        };
        Ok(at(Scene::Approval, france.approver(), format!("/approvals/{approval}")))
    }

    /// France tables the case, unless it has, and all states but Canada vote.
    async fn vote(&self) -> Result<Arrival, StepError> {
        let [france, germany, canada, australia] = self.all;
        let tabled = self.ballot.as_ref().filter(|ballot| ["open", "adopted"].contains(&text(ballot, "state")));
        let id = match tabled {
            Some(ballot) => text(ballot, "id").to_owned(),
            None => france.table(self.proposal, &[]).await?,
        };
        let others = [france, germany, australia];
        let silent = others.into_iter().filter(|state| !tabled.is_some_and(|ballot| has_voted(ballot, state)));
        try_join_all(silent.map(|state| Box::pin(state.vote(&id, "yes", "The case is made.")))).await?;
        let have_voted = |ballot: &Value| others.iter().all(|state| has_voted(ballot, state));
        let ballot = canada.until(&["ballot", "show", &id], have_voted).await?;
        Ok(passed_if(text(&ballot, "state") != "open", at(Scene::Vote, canada.operator(), format!("/ballots/{id}"))))
    }

    /// Canada's vote is the visitor's, and decides where the tour goes.
    async fn after_vote(&self, wanted: Scene) -> Result<Arrival, StepError> {
        let [_, _, canada, _] = self.all;
        let Some(ballot) = &self.ballot else { return self.vote().await };
        let id = text(ballot, "id");
        Ok(match text(ballot, "state") {
            "adopted" => {
                self.site.until_published(text(ballot, "entry")).await?;
                Arrival { scene: Scene::Bank, person: None, to: Tour::BANK.to_owned(), detour: None, customer: None }
            }
            "open" => match canada.pending("vote", id).await? {
                Some(approval) => {
                    let arrival = at(Scene::VoteApproval, canada.approver(), format!("/approvals/{approval}"));
                    if wanted == Scene::VoteApproval { arrival } else { waits(arrival) }
                }
                None => waits(self.vote().await?),
            },
            _ => at(Scene::Rejected, canada.operator(), format!("/ballots/{id}")),
        })
    }
}

fn has_voted(ballot: &Value, state: &Ministry<'_>) -> bool {
    rows(ballot, "votes").iter().any(|vote| text(vote, "member") == state.code())
}

fn at(scene: Scene, person: String, to: String) -> Arrival {
    Arrival { scene, person: Some(person), to, detour: None, customer: None }
}

fn waits(arrival: Arrival) -> Arrival {
    Arrival { detour: arrival.detour.or(Some(Detour::Waits)), ..arrival }
}

fn passed_if(has_passed: bool, arrival: Arrival) -> Arrival {
    Arrival { detour: has_passed.then_some(Detour::Passed), ..arrival }
}
