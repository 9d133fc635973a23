//! What the approver of a dossier must know: who gets it, and what happens to each record.

use comity_client::answer::OmittedRecord;
use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::approval::Details;
use comity_core::sharing::dossier::{Selection, WhyOmitted};
use comity_core::{RecordId, RecordKind};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Fact, Table, Tone};

texts! { pub(in crate::pages) struct Words {
    authority: "Authority", "Autorité destinataire";
    case: "Its case reference", "Référence de la procédure";
    intended_use: "Use", "Usage";
    caption: "What the dossier contains", "Pièces versées au dossier";
    omitted: "Evidence that concerns the dossier and is not in it. It may speak for the subject",
        "Pièces qui concernent le dossier sans y figurer. Elles peuvent être à décharge";
    record: "Record", "Document";
    marking: "Marking", "Marquage";
    treatment: "In the dossier", "Dans le dossier";
    with_sources: "With its sources", "Avec ses sources";
    sources: "The holder, fingerprint, size, collection and custody are included, and the material may be. Its storage location is not.", "Le détenteur, l’empreinte, la taille, la collecte et la chaîne de conservation y figurent, et la pièce elle-même peut être jointe. Son lieu de conservation n’y figure pas.";
    without_sources: "Without its sources", "Sans ses sources";
    left_out: "Left out", "Écarté";
    reason: "Your colleague’s reason: {}", "Motif de votre collègue : {}";
    never: "Its marking forbids any use in proceedings.", "Son marquage interdit tout usage en justice.";
    not_named: "It is ORCON, may never be used in court, or has a provider’s condition. A new request can add it.",
        "Cette pièce est ORCON, interdite d’usage en justice ou soumise à une condition de son fournisseur. Une \
        nouvelle demande peut l’ajouter.";
    unlinked: "An edit has removed its link to the entry or to an attack.",
        "Une modification a supprimé son lien avec l’inscription ou avec une attaque.";
    on_incident: "It is evidence on an attack, and is not linked to the entry. A new request can add it.",
        "Cette pièce porte sur une attaque, sans lien avec l’inscription. Une nouvelle demande peut l’ajouter.";
    later: "It was registered or linked after the request. Only a new request includes it.",
        "Cette pièce a été enregistrée ou rattachée après la demande. Seule une nouvelle demande l’inclura.";
    not_seen: "The requester could not see it as evidence on the entry.",
        "Le demandeur ne pouvait pas la voir parmi les pièces de l’inscription.";
    of_partner: "It is a partner’s record. Only that partner can give it to the authority.",
        "Cette pièce appartient à un partenaire, seul habilité à la remettre à l’autorité.";
    taken_back: "It was withdrawn or recalled, or a restore has lost its correction.",
        "Il a été retiré ou rappelé, ou une restauration a fait perdre sa correction.";
} }

pub(in crate::pages) fn facts(language: Language, selection: &Selection) -> Vec<Fact> {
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
    Some(Table::new(language, words.caption, &[words.record, words.marking, words.treatment], exhibits.collect()))
}

/// `None` if there are none.
pub(in crate::pages) fn omissions(language: Language, omissions: &[OmittedRecord]) -> Option<Table> {
    let words = Words::of(language);
    let row = |it: &OmittedRecord| {
        let why = match &it.why.code {
            Some(WhyOmitted::Reason { reason }) => fill(words.reason, &[reason]),
            Some(WhyOmitted::NeverInProceedings) => words.never.to_owned(),
            Some(WhyOmitted::NotNamed) => words.not_named.to_owned(),
            Some(WhyOmitted::Unlinked) => words.unlinked.to_owned(),
            Some(WhyOmitted::TakenBack) => words.taken_back.to_owned(),
            Some(WhyOmitted::OnIncident) => words.on_incident.to_owned(),
            Some(WhyOmitted::Later) => words.later.to_owned(),
            Some(WhyOmitted::NotSeen) => words.not_seen.to_owned(),
            Some(WhyOmitted::OfPartner) => words.of_partner.to_owned(),
            None => language.in_english(&it.why.english),
        };
        let (id, pages) =
            (it.id.to_string(), if it.id.kind() == RecordKind::Incident { "incidents" } else { "evidence" });
        let record = Cell::link(if it.title.is_empty() { &id } else { &it.title }, format!("/{pages}/{id}"));
        vec![record.note(id), Cell::marking(&it.banner), Cell::tag(words.left_out, Tone::Waiting).note(why)]
    };
    let columns = [words.record, words.marking, words.treatment];
    (!omissions.is_empty()).then(|| Table::new(language, words.omitted, &columns, omissions.iter().map(row).collect()))
}
