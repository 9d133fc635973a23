//! Reads an entry and describes its status.

use comity_client::answer::{Entry, EntryStatus};
use comity_client::wire::text_or_empty;
use comity_core::list::{EntryId, Ground};

use super::words;
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Tone};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    listed: "Listed", "Inscrite";
    annulled: "Annulled", "Annulée";
    delisted: "Delisted", "Radiée";
    merged: "Merged into another entry", "Fusionnée avec une autre inscription";
    unknown: "Unknown to this version", "Inconnu de cette version";
    not_agreed: "adopted; the other nodes’ signatures are pending", "adoptée ; les signatures des autres nœuds sont attendues";
} }

/// The status of an entry, as a tag.
pub(in crate::pages) fn status(language: Language, entry: &Entry) -> Cell {
    let words = Words::of(language);
    match entry.status {
        EntryStatus::Listed => {
            Cell::tag(words.listed, Tone::Calm).note(if entry.agreed { "" } else { words.not_agreed })
        }
        EntryStatus::Delisted => {
            let ground = entry.ground.map(|ground| language.term("ground", ground.as_str()));
            Cell::tag(if is_annulled(entry) { words.annulled } else { words.delisted }, Tone::Removed)
                .note(ground.unwrap_or_default())
        }
        EntryStatus::Merged => Cell::tag(words.merged, Tone::Neutral).note(text_or_empty(entry.merged_into.as_ref())),
        EntryStatus::Unknown => Cell::tag(words.unknown, Tone::Neutral),
    }
}

/// The subject's name, or the entry's id if the name was erased.
pub(in crate::pages) fn name(entry: &Entry) -> String {
    if entry.subject.is_empty() { entry.id.to_string() } else { entry.subject.clone() }
}

/// Whether the subject should never have been listed.
pub(super) fn is_annulled(entry: &Entry) -> bool {
    entry.ground.is_some_and(Ground::annuls)
}

/// The pages above a form about the entry.
pub(in crate::pages) fn breadcrumbs(language: Language, entry: &Entry) -> Vec<(String, String)> {
    vec![
        (words::Words::of(language).title.to_owned(), "/list".to_owned()),
        (name(entry), format!("/list/{}", entry.id)),
    ]
}

/// The entry in the address.
pub(super) async fn entry_of(context: &RequestContext) -> Result<Entry, Problem> {
    let id: EntryId = context.parsed_id("id")?;
    Ok(Entry::get(context.node(), &id).await?)
}
