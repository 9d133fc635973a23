//! What the approver of a dossier must know: who gets it, and what happens to each record.

use comity_core::RecordId;
use comity_core::action::{Action, RecordAction};
use comity_core::approval::Details;
use comity_core::dossier::{Omission, Selection};

use crate::language::Language;
use crate::parts::{Cell, Fact, Table, Tone};
use crate::texts::{fill, texts};

texts! { struct Words {
    authority: "Authority", "Autorité destinataire";
    case: "Its case reference", "Référence de la procédure";
    intended_use: "Use", "Usage";
    caption: "What the dossier contains, and what is left out", "Pièces versées au dossier et pièces écartées";
    record: "Record", "Document";
    marking: "Marking", "Marquage";
    treatment: "In the dossier", "Dans le dossier";
    with_sources: "With its sources", "Avec ses sources";
    sources: "The holder, fingerprint, size, collection and custody are included, and the material may be. Its storage location is not.", "Le détenteur, l’empreinte, la taille, la collecte et la chaîne de conservation y figurent, et la pièce elle-même peut être jointe. Son lieu de conservation n’y figure pas.";
    without_sources: "Without its sources", "Sans ses sources";
    left_out: "Left out", "Écarté";
    reason: "Your colleague’s reason: {}", "Motif de votre collègue : {}";
    never: "Its marking forbids any use in proceedings.", "Son marquage interdit tout usage en justice.";
    unlinked: "An edit has removed its link to the entry.", "Une modification a supprimé son lien avec l’inscription.";
    taken_back: "It was withdrawn or recalled, or a restore has lost its correction.",
        "Il a été retiré ou rappelé, ou une restauration a fait perdre sa correction.";
} }

pub(super) fn facts(language: Language, selection: &Selection) -> Vec<Fact> {
    let words = Words::of(language);
    vec![
        Fact::new(words.authority, &selection.to.authority),
        Fact::new(words.case, &selection.to.case),
        Fact::new(words.intended_use, language.term("use", selection.intended_use.as_str())),
    ]
}

/// `None` for another action.
pub(super) fn records(language: Language, details: &Details) -> Option<Table> {
    let Action::Record(RecordAction::Dossier(selection)) = &details.action else { return None };
    let words = Words::of(language);
    let row = |id: RecordId, treatment: Cell| {
        let document = details.records.iter().find(|record| record.id == id).and_then(|record| record.own_document());
        let (title, banner) = document.map(|it| (it.title(), it.marking().to_string())).unwrap_or_default();
        vec![Cell::from(title).note(id.to_string()), Cell::marking(&banner), treatment]
    };
    let exhibits = selection.exhibits.iter().map(|it| match it.with_sources {
        true => row(it.record, Cell::tag(words.with_sources, Tone::Alarm).note(words.sources)),
        false => row(it.record, Cell::from(words.without_sources)),
    });
    let left_out = selection.left_out.iter().map(|it| {
        let why = match &it.why {
            Omission::Reason(reason) => fill(words.reason, &[reason]),
            Omission::NeverInProceedings => words.never.to_owned(),
            Omission::Unlinked => words.unlinked.to_owned(),
            Omission::TakenBack => words.taken_back.to_owned(),
        };
        row(it.record, Cell::tag(words.left_out, Tone::Waiting).note(why))
    });
    Some(Table::new(
        language,
        words.caption,
        &[words.record, words.marking, words.treatment],
        left_out.chain(exhibits).collect(),
    ))
}
