//! The fields for the warrants, judgments and other events that concern a subject.

use comity_core::records::proposal::{Proposal, SubjectEvent};

use crate::language::texts::texts;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::EditorContext;
use crate::records::case::event_cell;

texts! { struct Words {
    numbered: "Event {}", "Événement {}";
    new: "Add a warrant, a judgment or another event", "Ajouter un mandat, un jugement ou un autre événement";
    kind: "What happened?", "Que s’est-il passé ?";
    kind_hint: "An event imposes no measure. If a warrant was quashed, keep it and add a second event.",
        "Un événement n’impose aucune mesure. Si un mandat a été annulé, conservez-le et ajoutez un second \
        événement.";
    date: "Date", "Date";
    date_hint: "For example, 14 November 2023 or 2023.", "Par exemple : 14 novembre 2023 ou 2023.";
    no_date: "Enter the date of the event.", "Saisissez la date de l’événement.";
    authority: "Court or other authority (optional)", "Juridiction ou autre autorité (facultatif)";
    reference: "Number of the case or document (optional)", "Numéro de l’affaire ou de l’acte (facultatif)";
} }

pub(super) fn groups(editor: &EditorContext<'_>, proposal: &Proposal) -> Vec<Group> {
    let (language, words) = (editor.context.language, Words::of(editor.context.language));
    let mut groups = editor.items("events", [words.numbered, words.new], &proposal.events, |at, event| {
        let line =
            |name, label, text: Option<String>| Input::line(&format!("{at}.{name}"), label, text.unwrap_or_default());
        let kind = event.map_or("", |it| it.kind.as_str());
        vec![
            Input::term(language, &format!("{at}.kind"), words.kind, "subject_event", kind).hint(words.kind_hint),
            line("date", words.date, event.map(|it| language.date(it.date))).hint(words.date_hint),
            line("authority", words.authority, event.and_then(|it| it.authority.clone())),
            line("reference", words.reference, event.and_then(|it| it.reference.clone())),
        ]
    });
    Group::fold(&mut groups, proposal.events.iter().map(|event| event_cell(language, event).text));
    groups
}

pub(super) fn read(reader: &mut FormReader, proposal: &mut Proposal) {
    proposal.events = reader.items("events", |reader, at| {
        let (kind, date) = (reader.code(&format!("{at}.kind")), format!("{at}.date"));
        reader.required(&date, Words::of(reader.language).no_date);
        let [authority, reference] = ["authority", "reference"].map(|name| reader.optional(&format!("{at}.{name}")));
        Some(SubjectEvent { date: reader.value(&date)?, kind: kind?, authority, reference })
    });
}
