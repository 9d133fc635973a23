//! Reads the record that an address names, and says its state.

use comity_client::answer::Record;
use comity_core::Role;
use comity_core::proposal::Proposal;

use super::words::Words;
use crate::language::Language;
use crate::parts::{Cell, Tone};
use crate::problem::Problem;
use crate::texts::fill;
use crate::visit::Visit;

pub(super) fn state(language: Language, record: &Record) -> Cell {
    let words = Words::of(language);
    let (text, tone) = match record.state.as_str() {
        "draft" => (words.draft, Tone::Waiting),
        "shared" => (words.is_shared, Tone::Waiting),
        "tabled" => (words.tabled, Tone::Calm),
        "withdrawn" => (words.withdrawn, Tone::Calm),
        "recalled" => (words.recalled, Tone::Alarm),
        _ => return Cell::from(fill(words.received, &[language.member(&record.originator)])),
    };
    Cell::tag(text, tone)
}

/// The record in the address.
pub(super) async fn record_of(visit: &Visit) -> Result<Record, Problem> {
    Ok(Record::get(visit.node(), visit.id("id")).await?)
}

/// The own proposal in the address, with all its parts, to be changed or shown.
pub(super) async fn own_proposal(visit: &Visit) -> Result<(Record, Proposal), Problem> {
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let record = record_of(visit).await?;
    let proposal = record.own_proposal().map_err(|_| Problem::Missing)?;
    Ok((record, proposal))
}
