//! Acknowledges a ballot. This needs no second person. The person signs it if the ministry requires that.

use comity_client::answer::Ballot;
use comity_client::signing;
use comity_core::list::BallotId;
use comity_core::messages::reason::Reason;

use super::read::read;
use crate::approvals::signatures;
use crate::language::texts::texts;
use crate::layout::page::Done;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    done: "Your ministry has acknowledged it. All states can see this.", "Votre ministère en a accusé réception. Tous les États en sont informés.";
} }

pub(super) async fn acknowledge(context: &RequestContext, id: BallotId) -> Result<Done, Problem> {
    if let Err(error) = Ballot::acknowledge(context.node(), id).await {
        // Only the node knows whether the person must sign.
        if error.reason() != Some(Reason::SignatureMissing) {
            return Err(error.into());
        }
        let (_, tabled) = read(context).await?;
        tabled.ensure_text(id)?;
        let command_id = signing::command_id().map_err(|error| Problem::Key(error.to_string()))?;
        // The form's request id belongs to the unsigned call. The node accepts a ballot that is acknowledged already.
        let node = context.node().with_request_id(command_id.to_string());
        Ballot::acknowledge_signed(&node, id, command_id, &signatures::key(context)?).await?;
    }
    Ok(Done::new(format!("/ballots/{id}"), Words::of(context.language).done))
}
