//! Takes notice of a ballot. This happens at once. The person signs it if the ministry requires that.

use comity_client::signing;
use comity_core::list::BallotId;
use comity_proto::v1;

use super::read::read;
use crate::page::Done;
use crate::problem::Problem;
use crate::signatures;
use crate::texts::texts;
use crate::visit::Visit;

texts! { struct Words {
    done: "Your ministry has taken notice. All states see it.", "Votre ministère a pris acte. Tous les États le voient.";
} }

pub(super) async fn take_notice(visit: &Visit) -> Result<Done, Problem> {
    let ballot = visit.id("id").to_owned();
    let request =
        v1::AcknowledgeBallotRequest { ballot: ballot.clone(), request_id: visit.request_id(), ..Default::default() };
    let answer = visit.node().ballots().acknowledge_ballot(request.clone()).await.map_err(Problem::from);
    // Only the node knows whether the person must sign.
    if let Err(problem) = answer {
        if problem.reason() != "SIGNATURE_MISSING" {
            return Err(problem);
        }
        let (_, tabled) = read(visit).await?;
        let id: BallotId = ballot.parse().map_err(|_| Problem::Missing)?;
        tabled.ensure_text(id)?;
        let request = signing::sign_notice(visit.node(), id, &signatures::key(visit)?, request)
            .map_err(|error| Problem::Key(error.to_string()))?;
        visit.node().ballots().acknowledge_ballot(request).await?;
    }
    Ok(Done::new(format!("/ballots/{ballot}"), Words::of(visit.language).done))
}
