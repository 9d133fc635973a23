//! Names for ballots whose text was erased because they were not adopted.

use comity_client::answer::{Ballot, Titles};

use crate::layout::marking::HighestMarking;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// Gives each such ballot the title of its proposal, if the reader still holds that. Returns the marking of the
/// names of all ballots.
pub(super) async fn from_proposals(
    context: &RequestContext,
    ballots: &mut [Ballot],
) -> Result<HighestMarking, Problem> {
    let ids: Vec<_> = ballots.iter().filter_map(Ballot::proposal_with_name).collect();
    let titles = Titles::get(context.node(), ids).await?;
    for ballot in &mut *ballots {
        if let Some(found) = ballot.proposal_with_name().and_then(|id| titles.of(id)) {
            ballot.subject = context.language.title(&found.title);
        }
    }
    Ok(HighestMarking::of(titles.banners()).and(&HighestMarking::of_ballots(&*ballots)))
}
