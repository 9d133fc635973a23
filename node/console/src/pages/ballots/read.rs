//! Reading a ballot from the node.

use comity_client::Tabled;
use comity_client::answer::{Ballot, BallotError};

use crate::problem::Problem;
use crate::visit::Visit;

/// Reads the ballot in the address and checks its text against its id.
pub(super) async fn read(visit: &Visit) -> Result<(Ballot, Tabled), Problem> {
    let ballot = Ballot::find(visit.node(), visit.id("id")).await.map_err(|error| match error {
        BallotError::Call(error) => Problem::from(error),
        BallotError::Wrong(error) => Problem::from(error),
    })?;
    let tabled = ballot.tabled(visit.node())?;
    Ok((ballot, tabled))
}
