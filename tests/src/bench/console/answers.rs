//! The calls that the console makes for a page, without the page.

use comity_client::answer::{
    Ballot, BallotFilter, DelistingRequest, Entry, EntryFilter, GapFilter, Gaps, NodeStatus, OnwardRelease,
    ReceivedRecall, Record, RecordFilter, RecordState,
};
use comity_client::{CallError, Node};
use comity_core::RecordKind;
use comity_core::gaps::GapKind;

use super::case::{Case, NOBODY};

/// As many entries as on a page of the console.
const ENTRIES: usize = 50;
const DRAFTS: usize = 50;
const OPINIONS: usize = 200;
const RECALLS: usize = 200;
const BALLOTS: usize = 1_000;
const GAPS: u16 = 1_000;

/// Makes the calls for one page.
pub(super) async fn to(node: &Node, case: Case) -> Result<(), CallError> {
    match case {
        Case::Start => Box::pin(start(node)).await,
        Case::List => entries(node, "").await,
        Case::Search => entries(node, NOBODY).await,
    }
}

/// Everything that can wait for an operator.
async fn start(node: &Node) -> Result<(), CallError> {
    let drafts = RecordFilter { state: Some(RecordState::Draft), ..RecordFilter::of_kind(RecordKind::Proposal) };
    let opinions = RecordFilter::of_kind(RecordKind::Opinion);
    let missing_entries = GapFilter { kinds: vec![GapKind::MissingEntry], ..GapFilter::default() };
    tokio::try_join!(
        NodeStatus::get(node),
        Record::list(node, &drafts, DRAFTS),
        Record::list(node, &opinions, OPINIONS),
        DelistingRequest::all(node),
        ReceivedRecall::list(node, RECALLS),
        OnwardRelease::all(node),
        Gaps::page(node, &missing_entries, GAPS, ""),
        open_ballots(node)
    )?;
    Ok(())
}

/// How many ballots are open.
pub(super) async fn open_ballots(node: &Node) -> Result<usize, CallError> {
    let (ballots, _) =
        Ballot::list(node, &BallotFilter { open_only: true, ..BallotFilter::default() }, BALLOTS).await?;
    Ok(ballots.len())
}

async fn entries(node: &Node, name: &str) -> Result<(), CallError> {
    let filter = EntryFilter { name: name.to_owned(), ..EntryFilter::default() };
    Entry::page(node, &filter, ENTRIES, "").await.map(drop)
}
