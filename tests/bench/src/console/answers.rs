//! The calls for the pages of the list, without the pages.

use comity_client::answer::{Ballot, BallotFilter, Entry, EntryFilter};
use comity_client::{CallError, Node};

/// The console itself reads up to 1,000 entries for a page.
const ENTRIES: usize = 400;
const BALLOTS: usize = 1_000;

/// How many ballots are open.
pub(super) async fn open_ballots(node: &Node) -> Result<usize, CallError> {
    let (ballots, _) =
        Ballot::list(node, &BallotFilter { open_only: true, ..BallotFilter::default() }, BALLOTS).await?;
    Ok(ballots.len())
}

/// The first page of the entries with this name.
pub(super) async fn entries(node: &Node, name: &str) -> Result<Vec<Entry>, CallError> {
    let filter = EntryFilter { name: name.to_owned(), ..EntryFilter::default() };
    Ok(Entry::page(node, &filter, ENTRIES, "").await?.0)
}
