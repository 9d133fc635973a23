//! Asks the node for pairs of records that may be one subject, and for the decisions on them.

use clap::Args;
use comity_client::answer::{Candidate, MatchDecision, NewMatchDecision};
use comity_client::{CallError, Node, UndecidedPairs};
use comity_offline::failure::Failure;

use crate::connection::refusal::CallContext;

/// Which pairs of records are shown.
#[derive(Debug, Clone, Args)]
pub(crate) struct CandidateOptions {
    /// Also show pairs that concern neither the coalition nor its list
    #[arg(long)]
    pub(super) all: bool,
    /// Show at most this many
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u16).range(1..=1_000), value_name = "N")]
    pub(super) limit: u16,
}

pub(super) async fn candidates(node: &Node, options: &CandidateOptions) -> Result<Vec<Candidate>, Failure> {
    let asked = CallContext::about("candidates", "comity import lists");
    Candidate::list(node, options.limit, options.all).await.map_err(|error| asked.refused(error))
}

pub(crate) async fn undecided_pairs(node: &Node) -> Result<UndecidedPairs, Failure> {
    UndecidedPairs::get(node)
        .await
        .map_err(|error| CallContext::about("candidates", "comity import lists").refused(error))
}

/// Why a decision was not stored.
pub(super) fn decision_failure(decision: &NewMatchDecision, error: CallError) -> Failure {
    // One of the records may not be on any list.
    CallContext::about(format!("{} and {}", decision.a, decision.b), "comity match list").refused(error)
}

/// The decisions in force, newest first.
pub(super) async fn decisions_in_force(node: &Node) -> Result<Vec<MatchDecision>, Failure> {
    let asked = CallContext::about("decisions", "comity node status");
    MatchDecision::all(node).await.map_err(|error| asked.refused(error))
}
