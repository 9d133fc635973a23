//! Reading a ballot from the node.

use comity_client::answer::{Ballot, BallotError};
use comity_client::{TabledCommand, TabledText};

use crate::language::Language;
use crate::list::motion;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// Reads the ballot in the address and checks its text against its id.
pub(super) async fn read(context: &RequestContext) -> Result<(Ballot, TabledCommand), Problem> {
    let ballot = Ballot::find(context.node(), context.id("id")).await.map_err(|error| match error {
        BallotError::Call(error) => Problem::from(error),
        BallotError::Wrong(error) => Problem::from(error),
    })?;
    let tabled = ballot.tabled(context.node())?;
    Ok((ballot, tabled))
}

/// The motion. The name in the checked text is used before the one that the node gives beside it.
pub(super) fn title(language: Language, ballot: &Ballot, tabled: &TabledCommand) -> String {
    let subject = match tabled.text() {
        TabledText::Subject(part) => part.subject.primary_name(),
        TabledText::Statement(_) | TabledText::Missing => &ballot.subject,
    };
    motion::in_words(language, tabled.motion(), subject)
}
