//! The content of a request for assistance, for its own page and for approvers.

use comity_core::MemberId;
use comity_core::records::document::Inquiry;

use crate::language::texts::texts;
use crate::language::{Language, capitalised};
use crate::layout::parts::{Cell, Fact};
use crate::records::case::incident_cell;

texts! { pub(crate) struct Words {
    asker: "Requested by", "Demandeur";
    case: "Case reference", "Référence de l’affaire";
    wanted: "What is wanted", "Objet de la demande";
    entries: "Entries", "Inscriptions";
    subjects: "Other people and bodies", "Autres personnes et entités";
    incidents: "Attacks", "Attaques";
    used: "Intended use", "Usage prévu";
    due: "Reply due by", "Échéance de la réponse";
    marking: "Marking", "Marquage";
} }

pub(crate) fn inquiry_facts(language: Language, asker: MemberId, inquiry: &Inquiry, has_list: bool) -> Vec<Fact> {
    let words = Words::of(language);
    let Inquiry { marking, case, entries, subjects, incidents, wanted, intended_use, due } = inquiry;
    let entry = |id: String| if has_list { Cell::link(&id, format!("/list/{id}")) } else { id.into() };
    let facts = [
        Some(Fact::new(words.asker, language.member(asker.as_str()))),
        Some(Fact::new(words.case, case)),
        Some(Fact::new(words.wanted, wanted.trim_end())),
        Fact::several(words.entries, entries.iter().map(ToString::to_string).map(entry)),
        Fact::several(words.subjects, subjects),
        Fact::several(words.incidents, incidents.iter().map(|incident| incident_cell(language, incident))),
        Some(Fact::new(words.used, capitalised(&language.term("use", intended_use.as_str())))),
        Some(Fact::new(words.due, language.day(*due))),
        Some(Fact::new(words.marking, marking.to_string())),
    ];
    facts.into_iter().flatten().collect()
}
