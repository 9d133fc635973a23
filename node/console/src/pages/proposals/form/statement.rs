//! The page with the subject's involvement, the statement of case and the measures sought.

use comity_core::official::gaps::with_statement;
use comity_core::records::proposal::{Involvement, MeasureSought, Proposal};

use super::translations;
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::Choice;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::{EditorContext, State};

texts! { struct Words {
    involvement: "How is the subject involved with chemical weapons?", "Quelle est l’implication de la personne ou de l’entité en matière d’armes chimiques ?";
    involvement_hint: "Select all that apply. Tabling requires at least one, unless the proposal cites an incident.", "Cochez toutes les réponses pertinentes. Le dépôt en exige au moins une, sauf si la proposition cite un incident.";
    statement: "Statement of case", "Exposé des motifs";
    statement_hint: "Write it for publication. You can finish it later, but it is required for tabling.", "Rédigez-le en vue de sa publication. Vous pouvez le terminer plus tard, mais il est requis pour le dépôt.";
    begun_hint: "This text is marked as unfinished until you have revised it. Write it for publication.", "Ce texte est considéré comme inachevé tant que vous ne l’avez pas révisé. Rédigez-le en vue de sa publication.";
    noted_hint: "This text cannot be tabled until you remove the note that begins “To be completed before tabling”.", "Ce texte ne pourra être déposé qu’une fois supprimée la note commençant par « To be completed before tabling ».";
    measures: "Measures sought", "Mesures demandées";
    to_write: "the statement of case.", "l’exposé des motifs.";
} }

/// The most frequent measures.
const USUAL: [&str; 4] = ["asset_freeze", "travel_ban", "funds_ban", "arms_embargo"];

/// The statement of a draft that has none yet.
pub(crate) fn unwritten(language: Language) -> String {
    format!("{} {}", Proposal::TO_BE_COMPLETED, Words::of(language).to_write)
}

/// A statement without comity's own sentence which says that it is incomplete. What a person wrote after the marker stays, with the marker.
fn without_draft_notice(statement: &str) -> &str {
    if with_statement(statement, "").contains(Proposal::TO_BE_COMPLETED) {
        return statement.trim();
    }
    statement.split(Proposal::TO_BE_COMPLETED).next().unwrap_or_default().trim()
}

pub(crate) fn state(proposal: &Proposal) -> State {
    if proposal.public_part().check_case().is_ok() { State::Completed } else { State::Incomplete }
}

pub(super) fn groups(editor: &EditorContext<'_>, proposal: &Proposal) -> Vec<Group> {
    let (language, words) = (editor.context.language, Words::of(editor.context.language));
    let involvement = Involvement::ALL.map(|it| Choice::new(it.as_str(), language.term("involvement", it.as_str())));
    let sought = proposal.measures.iter().map(|measure| measure.kind.as_str());
    let kinds = USUAL.into_iter().chain(sought.clone().filter(|kind| !USUAL.contains(kind)));
    let measures = kinds.map(|kind| Choice::new(kind, language.term("imposes", kind))).collect();
    let text = without_draft_notice(&proposal.statement_of_case);
    let hint = if text.contains(Proposal::TO_BE_COMPLETED) {
        words.noted_hint
    } else if !text.is_empty() && proposal.statement_of_case.contains(Proposal::TO_BE_COMPLETED) {
        words.begun_hint
    } else {
        words.statement_hint
    };
    let case = Group::plain(vec![
        Input::many(
            "involvement",
            words.involvement,
            involvement.into(),
            proposal.involvement.iter().map(|it| it.as_str()),
        )
        .hint(words.involvement_hint),
        Input::text("statement_of_case", words.statement, 12, text).hint(hint),
        Input::many("measures", words.measures, measures, sought),
    ]);
    [case].into_iter().chain(translations::groups(editor, proposal)).collect()
}

pub(super) fn read(reader: &mut FormReader, proposal: &mut Proposal) {
    translations::read(reader, proposal);
    proposal.involvement = reader.typed.all("involvement").filter_map(|code| code.parse().ok()).collect();
    // An unchanged, incomplete text stays marked as incomplete.
    if reader.typed.get("statement_of_case") != without_draft_notice(&proposal.statement_of_case) {
        proposal.statement_of_case = reader.optional("statement_of_case").unwrap_or_else(|| unwritten(reader.language));
    }
    proposal.measures.retain(|measure| reader.typed.all("measures").any(|code| code == measure.kind.as_str()));
    for kind in reader.typed.all("measures").filter_map(|code| code.parse().ok()) {
        if proposal.measures.iter().all(|measure| measure.kind != kind) {
            proposal.measures.push(MeasureSought { kind, note: None });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_person_wrote_after_the_marker_is_shown() {
        for language in [Language::English, Language::French] {
            assert_eq!(without_draft_notice(&format!("Ours. {}", unwritten(language))), "Ours.");
        }
        let noted = format!(
            "Ours. {} the dates.

More of ours.",
            Proposal::TO_BE_COMPLETED
        );
        assert_eq!(without_draft_notice(&noted), noted);
    }
}
