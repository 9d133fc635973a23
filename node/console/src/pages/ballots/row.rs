//! A ballot as a row of a list.

use comity_client::answer::Ballot;

use super::words::{Words, title};
use super::{next, position};
use crate::language::Language;
use crate::language::texts::fill;
use crate::layout::parts::Cell;
use crate::server::request_context::RequestContext;

pub(super) fn columns(language: Language) -> [&'static str; 5] {
    let words = Words::of(language);
    [words.what, words.status, words.next, words.own, words.tabled]
}

pub(super) fn of(context: &RequestContext, ballot: &Ballot) -> Vec<Cell> {
    let language = context.language;
    let proposer = fill(Words::of(language).proposed_by, &[&language.the(ballot.proposer.as_str())]);
    vec![
        Cell::link(title(language, ballot), format!("/ballots/{}", ballot.id)).note(proposer),
        position::status(language, ballot),
        Cell::from(next::sentences(language, ballot).join(" ")).sorted_by(urgency(ballot)),
        position::own_position(context, ballot),
        language.time(ballot.table_time).into(),
    ]
}

/// The earliest deadline has the lowest number.
pub(super) fn urgency(ballot: &Ballot) -> i64 {
    ballot.due_time.map_or(i64::MAX, |due| due.as_second())
}
