//! Names for ballots whose text was erased because they were not adopted.

use comity_client::Node;
use comity_client::answer::{Ballot, Titles};
use comity_offline::output::Format;

/// Gives each such ballot the title of its proposal, if the reader still holds that. In JSON and YAML, `subject` stays what the list has.
pub(super) async fn from_proposals(node: &Node, format: Format, ballots: &mut [Ballot]) {
    if format != Format::Table {
        return;
    }
    let ids: Vec<_> = ballots.iter().filter_map(Ballot::proposal_with_name).collect();
    // Without titles, the ballots are still shown.
    let titles = Titles::get(node, ids).await.unwrap_or_default();
    for ballot in ballots {
        if let Some(found) = ballot.proposal_with_name().and_then(|id| titles.of(id)) {
            ballot.subject.clone_from(&found.title.english);
        }
    }
}
