//! The scenes of a demonstration's tour. The console shows them, and the demonstration acts for its other people.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::list::EntryId;
use comity_core::records::proposal::IncidentMention;
use tokio::sync::{mpsc, oneshot};

#[derive(Debug, Clone)]
pub struct Tour {
    pub guide: mpsc::Sender<TourRequest>,
    /// An attack in which entries have roles.
    pub attack: IncidentMention,
    /// The unit that carried it out, and that has had two commanders.
    pub unit: EntryId,
    /// Its commander on that day, whose entry has a warrant and a French translation.
    pub commander: EntryId,
    /// A whole address, with its scheme.
    pub public_site: String,
}

/// If the guide fails, it drops the sender of the answer.
#[derive(Debug)]
pub enum TourRequest {
    Reach(Scene, oneshot::Sender<Arrival>),
    /// Screen this name against the published list.
    Screen(String, oneshot::Sender<BankResult>),
}

comity_core::words! {
    /// One page, seen by one person. A stop has one or two.
    pub enum Scene {
        Case = "case",
        Approval = "approval",
        Germany = "germany",
        Canada = "canada",
        Vote = "vote",
        VoteApproval = "vote_approval",
        Rejected = "rejected",
        Bank = "bank",
        Auditor = "auditor",
    }
}

/// Where the visitor is. It can be another scene than the one that was asked for.
#[derive(Debug, Clone)]
pub struct Arrival {
    pub scene: Scene,
    /// The id of the person. A bank is nobody of a ministry.
    pub person: Option<String>,
    /// The address of the page.
    pub to: String,
    pub detour: Option<Detour>,
    /// The tour's subject, as a bank has misspelt him. Until he is listed, even that is France's secret.
    pub customer: Option<&'static str>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Detour {
    /// The visitor must first do what this scene asks.
    Waits,
    /// The case has gone further, so the scene's text is no longer true.
    Passed,
    /// The guide could not go on.
    Failed,
}

#[derive(Debug)]
pub enum BankResult {
    Checked(Vec<BankHit>),
    NotChecked,
}

#[derive(Debug)]
pub struct BankHit {
    pub entry: String,
    pub listed_name: String,
    /// Whether the entry has left the list.
    pub is_former: bool,
    /// Up to 1.
    pub score: f64,
}

impl Tour {
    /// The address of the bank's page.
    pub const BANK: &str = "/tour/bank";

    pub(crate) async fn ask<T>(&self, request: impl FnOnce(oneshot::Sender<T>) -> TourRequest) -> Option<T> {
        let (sender, answer) = oneshot::channel();
        self.guide.send(request(sender)).await.ok()?;
        answer.await.ok()
    }
}
