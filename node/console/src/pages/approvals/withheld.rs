//! Says beside each part of a record who does not get it, so that the approver of a share need not work that out.

use comity_core::approval::RecordDetails;
use comity_core::reached::Reached;
use comity_core::{RecordId, release};

use crate::language::Language;
use crate::parts::Fact;
use crate::texts::{fill, texts};

texts! { struct Words {
    not_sent: "Stays behind: not sent {}.", "Reste chez vous : pas de transmission {}.";
    never_sent: "Stays behind: this is never sent to a partner.", "Reste chez vous : jamais transmis à un partenaire.";
} }

/// The fields of incidents and evidence that only `read_sources` releases.
const SOURCES: [&str; 6] = ["sources", "holder", "sha256", "bytes", "collected", "custody"];
/// Where the material of evidence is kept.
const LOCATOR: &str = "locator";

/// Empty if all its parties get the sources of this record.
pub(super) fn of_sources(language: Language, reaches: &[Reached], record: RecordId) -> String {
    // A party whose node is too old may get them after its upgrade.
    let reached = reaches.iter().filter(|reached| reached.record == record && !reached.is_held_back());
    let without = reached.filter(|reached| reached.sees != Some(release::Action::ReadSources));
    let parties = Vec::from_iter(without.map(|reached| reached.party.as_str()));
    if parties.is_empty() {
        return String::new();
    }
    fill(Words::of(language).not_sent, &[&language.to_states(parties)])
}

/// Adds the note to a fact of `facts_of`.
pub(super) fn noted(language: Language, reaches: &[Reached], record: &RecordDetails, mut fact: Fact) -> Fact {
    let note = match fact.field_names().first().map(String::as_str) {
        Some(LOCATOR) if !reaches.is_empty() => Words::of(language).never_sent.to_owned(),
        Some(field) if SOURCES.contains(&field) => of_sources(language, reaches, record.id),
        _ => return fact,
    };
    if let Some(value) = fact.values.last_mut() {
        value.note = note;
    }
    fact
}
