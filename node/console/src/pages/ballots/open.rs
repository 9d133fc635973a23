//! The open ballots, and which of them were tabled together.

use comity_client::answer::{Ballot, BallotFilter};
use comity_core::list::tabled_together::tabled_together;

use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// How many open ballots are read: those of several full sets.
const OPEN_MAX: usize = 5_000;

/// The open ballots, those with the earliest deadlines first, and whether there are more.
pub(crate) async fn open_ballots(context: &RequestContext, name: &str) -> Result<(Vec<Ballot>, bool), Problem> {
    let filter = BallotFilter { open_only: true, name: name.to_owned(), ..BallotFilter::default() };
    let (mut ballots, more) = Ballot::list(context.node(), &filter, OPEN_MAX).await?;
    ballots.sort_by_key(|ballot| (ballot.due_time.is_none(), ballot.due_time));
    Ok((ballots, more))
}

/// Ballots keep their order, and a group has the place of its first ballot.
pub(super) fn groups(ballots: Vec<Ballot>) -> Vec<Vec<Ballot>> {
    tabled_together(ballots, Ballot::tabling)
}
