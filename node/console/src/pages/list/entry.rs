//! Reads an entry and describes its state.

use comity_client::answer::Entry;

use super::words::Words;
use crate::language::Language;
use crate::parts::{Cell, Tone};
use crate::problem::Problem;
use crate::visit::Visit;

/// The state of an entry, as a tag.
pub(super) fn standing(language: Language, entry: &Entry) -> Cell {
    let tone = if entry.status == "listed" { Tone::Calm } else { Tone::Alarm };
    let note = match entry.status.as_str() {
        "merged" => entry.merged_into.clone(),
        "delisted" => language.term("ground", &entry.ground),
        _ if !entry.agreed => Words::of(language).not_agreed.to_owned(),
        _ => String::new(),
    };
    Cell::tag(language.term("entry", &entry.status), tone).note(note)
}

/// The entry in the address.
pub(super) async fn entry_of(visit: &Visit) -> Result<Entry, Problem> {
    Ok(Entry::get(visit.node(), visit.id("id")).await?)
}
