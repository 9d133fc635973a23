//! The pages with what identifies a subject, and with the less usual details that official lists bring.

use comity_core::records::proposal::Proposal;
use comity_core::subjects::subject::{Craft, Programme, Subject, SubjectKind, gender_code};

use super::{addresses, documents, links};
use crate::language::texts::{fill, texts};
use crate::layout::parts::Choice;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::lines::write;
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::{EditorContext, State};
use crate::records::case::{self, source_record};

texts! { struct Words {
    per_line: "One per line.", "Un élément par ligne.";
    born_hint: "One per line, as precisely as it is known. For example, 7 February 1961, about 1961, or between 1960 and 1962.", "Une date par ligne, aussi précise que possible. Par exemple : 7 février 1961, vers 1961, entre 1960 et 1962.";
    nationalities_hint: "One per line. For example, Syrian or Syria.", "Une nationalité par ligne. Par exemple : syrienne ou Syrie.";
    contacts_hint: "One per line, starting with Telephone, E-mail or Website. For example, Website: example.org.", "Un élément par ligne, précédé de Téléphone, Courriel ou Site web. Par exemple : Site web : example.org.";
    note: "Remark {}", "Remarque {}";
    new_note: "Add a remark", "Ajouter une remarque";
    note_text: "Text", "Texte";
    leave_out: "Remove these references from the proposal", "Retirer ces références de la proposition";
} }

const LEAVE_OUT: &str = "leave_out";

pub(super) fn identifiers_state(proposal: &Proposal) -> State {
    let it = &proposal.subject;
    let counts = [
        it.birth_dates.len(),
        it.birth_places.len(),
        it.nationalities.len(),
        it.positions.len(),
        it.identifiers.len(),
        it.addresses.len(),
    ];
    State::optional(counts == [0; 6] && it.gender.is_none() && it.craft.is_none())
}

pub(super) fn identifiers(editor: &EditorContext<'_>, proposal: &Proposal) -> Vec<Group> {
    let (language, subject) = (editor.context.language, &proposal.subject);
    let (words, labels) = (Words::of(language), case::Words::of(language));
    let lines = |name: &str, label: &str, hint, text: String| {
        Input::text(&format!("subject.{name}"), label, 2, text).hint(hint)
    };
    let is_person = subject.kind == SubjectKind::Person;
    let born = if is_person { labels.born } else { labels.founded };
    let mut inputs = vec![lines("birth_dates", born, words.born_hint, write(language, &subject.birth_dates))];
    let personal = [
        lines("birth_places", labels.birth_place, words.per_line, write(language, &subject.birth_places)),
        Input::term(language, "subject.gender", labels.gender, "gender", gender(subject)),
        lines("positions", labels.position, words.per_line, write(language, &subject.positions)),
    ];
    // A field that has a value is always there, because reading the page would otherwise clear it.
    inputs.extend(personal.into_iter().filter(|input| is_person || !input.in_words().is_empty()));
    let nationalities = write(language, &subject.nationalities);
    inputs.push(lines("nationalities", labels.nationality, words.nationalities_hint, nationalities));
    if subject.craft.is_some() || matches!(subject.kind, SubjectKind::Vessel | SubjectKind::Aircraft) {
        for (name, value) in craft_fields(&mut subject.craft.clone().unwrap_or_default()) {
            let label = language.term("craft", name.trim_start_matches("craft_"));
            inputs.push(Input::line(&format!("subject.craft.{name}"), &label, value.take().unwrap_or_default()));
        }
    }
    let rows = [documents::groups(editor, &subject.identifiers), addresses::groups(editor, &subject.addresses)];
    [Group::plain(inputs)].into_iter().chain(rows.into_iter().flatten()).collect()
}

/// The value of the choice that stands for the stored gender.
fn gender(subject: &Subject) -> &str {
    subject.gender.as_deref().map_or("", |written| gender_code(written).unwrap_or(written))
}

pub(super) fn read_identifiers(reader: &mut FormReader, proposal: &mut Proposal) {
    let subject = &mut proposal.subject;
    reader.lines("subject.birth_dates", &mut subject.birth_dates);
    reader.lines("subject.birth_places", &mut subject.birth_places);
    if reader.typed.get("subject.gender") != gender(subject) {
        subject.gender = reader.optional("subject.gender");
    }
    reader.lines("subject.positions", &mut subject.positions);
    reader.lines("subject.nationalities", &mut subject.nationalities);
    subject.identifiers = documents::read(reader, &subject.identifiers);
    subject.addresses = addresses::read(reader);
    let mut craft = Craft::default();
    for (name, value) in craft_fields(&mut craft) {
        *value = reader.optional(&format!("subject.craft.{name}"));
    }
    subject.craft = Some(craft).filter(|craft| *craft != Craft::default());
}

pub(super) fn further_state(proposal: &Proposal) -> State {
    let it = &proposal.subject;
    State::optional(
        [it.contacts.len(), it.links.len(), it.notes.len(), it.programmes.len(), it.source_records.len()] == [0; 5],
    )
}

pub(super) fn further(editor: &EditorContext<'_>, proposal: &Proposal) -> Vec<Group> {
    let (language, subject) = (editor.context.language, &proposal.subject);
    let (words, labels) = (Words::of(language), case::Words::of(language));
    let mut inputs = vec![
        Input::text("subject.contacts", labels.contact, 2, write(language, &subject.contacts))
            .hint(words.contacts_hint),
    ];
    let programmes = subject.programmes.iter().map(|it| (programme(it), labels.programme, programme(it)));
    let records =
        subject.source_records.iter().map(|it| (it.to_string(), labels.other_lists, source_record(language, it)));
    let choice =
        |(value, label, text): (String, &str, String)| Choice::new(value, fill(labels.labelled, &[label, &text]));
    let choices: Vec<Choice> = programmes.chain(records).map(choice).collect();
    if !choices.is_empty() {
        inputs.push(Input::many(LEAVE_OUT, words.leave_out, choices, []));
    }
    let notes = editor.items("subject.notes", [words.note, words.new_note], &subject.notes, |at, note| {
        vec![Input::text(at, words.note_text, 3, note.cloned().unwrap_or_default())]
    });
    [Group::plain(inputs)].into_iter().chain(links::groups(editor, &subject.links)).chain(notes).collect()
}

pub(super) fn read_further(reader: &mut FormReader, proposal: &mut Proposal) {
    let subject = &mut proposal.subject;
    reader.lines("subject.contacts", &mut subject.contacts);
    subject.links = links::read(reader, &subject.links);
    subject.notes = reader.items("subject.notes", |reader, at| reader.optional(at));
    let stays = |value: &str| reader.typed.all(LEAVE_OUT).all(|chosen| chosen != value);
    subject.programmes.retain(|it| stays(&programme(it)));
    subject.source_records.retain(|it| stays(&it.to_string()));
}

fn programme(programme: &Programme) -> String {
    format!("{} {}", programme.authority, programme.code)
}

fn craft_fields(craft: &mut Craft) -> [(&'static str, &mut Option<String>); 6] {
    let Craft { call_sign, craft_type, tonnage, gross_tonnage, flag, owner } = craft;
    [
        ("call_sign", call_sign),
        ("craft_type", craft_type),
        ("tonnage", tonnage),
        ("gross_tonnage", gross_tonnage),
        ("flag", flag),
        ("owner", owner),
    ]
}
