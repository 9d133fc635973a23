//! A ballot as a row of a list.

use comity_client::answer::Ballot;

use super::words::{Words, title};
use super::{next, position};
use crate::parts::Cell;
use crate::texts::fill;
use crate::visit::Visit;

/// What it decides, what happens next, and the position of this ministry.
pub(super) fn of(visit: &Visit, ballot: &Ballot) -> Vec<Cell> {
    let language = visit.language;
    let proposer = fill(Words::of(language).proposed_by, &[language.member(ballot.proposer.as_str())]);
    vec![
        Cell::link(title(language, ballot), format!("/ballots/{}", ballot.id)).note(proposer),
        next::sentences(language, ballot).join(" ").into(),
        position::own(visit, ballot),
    ]
}
