//! Says in words what a partner sees.

use comity_client::answer::AccessLevel;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_core::{RecordId, RecordKind};

use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::Cell;

texts! { struct Words {
    nothing: "nothing", "rien";
    on_approval: "The approval", "L’approbation";
    on_readmission: "Its readmission", "Sa réadmission";
    discover: "that it exists, and its marking", "son existence et son marquage";
    read: "the text, without its sources", "le texte, sans ses sources";
    read_sources: "the text with its sources", "le texte avec ses sources";
    read_proposal: "the text with your assessment, if it has one, without its sources", "le texte avec votre évaluation, s’il en a une, sans ses sources";
    read_proposal_sources: "the text with its sources, and your assessment if it has one", "le texte avec ses sources, et votre évaluation s’il en a une";
    unknown: "a part that this version of the console does not know", "une partie que cette version de la console ne connaît pas";
} }

/// A record, named by its kind. Policy officers and auditors may not see titles.
pub(super) fn record(language: Language, id: RecordId) -> Cell {
    Cell::from(language.term("record", id.kind().as_str())).note(id.to_string())
}

/// Describes a partner's view of a record whose text is not loaded. Read access to a proposal includes its assessment.
pub(crate) fn sees(language: Language, record: RecordId, level: AccessLevel) -> String {
    let (words, is_proposal) = (Words::of(language), record.kind() == RecordKind::Proposal);
    let text = match level {
        AccessLevel::Nothing => words.nothing,
        AccessLevel::Discover => words.discover,
        AccessLevel::Read if is_proposal => words.read_proposal,
        AccessLevel::Read => words.read,
        AccessLevel::ReadSources if is_proposal => words.read_proposal_sources,
        AccessLevel::ReadSources => words.read_sources,
        AccessLevel::Unknown => words.unknown,
    };
    text.to_owned()
}

/// From when a change holds. Empty if the node does not say.
pub(in crate::pages) fn effective_time(language: Language, from: Option<EffectiveTime>) -> Cell {
    match from {
        Some(EffectiveTime::Now) => Words::of(language).on_approval.into(),
        Some(EffectiveTime::At(at)) => language.end(Some(at.to_jiff())).into(),
        Some(EffectiveTime::OnReadmission) => Words::of(language).on_readmission.into(),
        None => Cell::default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_in_an_id_has_words() {
        for kind in RecordKind::BASE {
            assert!(Language::French.known_term("record", kind.as_str()).is_some(), "{kind}");
        }
    }
}
