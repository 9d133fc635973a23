//! The less usual details of a subject in the form. Official lists bring them, and they are published like the others.

use comity_core::subject::{Craft, Programme, Subject, SubjectKind};

use super::lines::write;
use crate::case::{self, source_record};
use crate::parts::{Choice, Item, Section};
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Further details", "Autres précisions";
    hint: "These are published, too. For a vessel or an aircraft there are more fields once the draft is saved.", "Elles sont publiées aussi. Pour un navire ou un aéronef, il y a d’autres champs une fois le projet enregistré.";
    contacts_hint: "One a line: Telephone, E-mail or Website, such as Website: example.org.", "Un par ligne : Téléphone, Courriel ou Site web, par exemple Site web : example.org.";
    links_hint: "One a line: Linked to, Owned by or Acts for, such as Acts for: Meridan Center.", "Un par ligne : Lié à, Appartient à ou Agit pour, par exemple Agit pour : Meridan Center.";
    note: "Remark {}", "Remarque {}";
    leave_out: "Leave out of the proposal", "Retirer de la proposition";
    labelled: "{}: {}", "{} : {}";
} }

const LEAVE_OUT: &str = "leave_out";

pub(super) fn section(visit: &Visit, subject: &Subject) -> Section {
    let (language, words, labels) = (visit.language, Words::of(visit.language), case::Words::of(visit.language));
    let field = |name: &str, label: &str, value: Option<String>| {
        visit.field(&format!("subject.{name}"), label).value(value.unwrap_or_default())
    };
    let mut fields = vec![
        field("gender", labels.gender, subject.gender.clone()),
        field("contacts", labels.contact, Some(write(language, &subject.contacts))).hint(words.contacts_hint).rows(2),
        field("links", labels.link, Some(write(language, &subject.links))).hint(words.links_hint).rows(2),
    ];
    if subject.craft.is_some() || matches!(subject.kind, SubjectKind::Vessel | SubjectKind::Aircraft) {
        for (name, value) in craft_fields(&mut subject.craft.clone().unwrap_or_default()) {
            let label = language.term("craft", name.trim_start_matches("craft_"));
            fields.push(field(&format!("craft.{name}"), &label, value.take()));
        }
    }
    for at in 0..=subject.notes.len() {
        let label = fill(words.note, &[&(at + 1).to_string()]);
        fields.push(field(&format!("notes[{at}]"), &label, subject.notes.get(at).cloned()).rows(2));
    }
    let mut items: Vec<Item> = fields.into_iter().map(Item::Field).collect();
    let programmes = subject.programmes.iter().map(|it| (programme(it), labels.programme, programme(it)));
    let records =
        subject.source_records.iter().map(|it| (it.to_string(), labels.other_lists, source_record(language, it)));
    let choices: Vec<Choice> = programmes
        .chain(records)
        .map(|(value, label, text)| Choice::new(value, fill(words.labelled, &[label, &text])))
        .collect();
    if !choices.is_empty() {
        items.push(visit.choices(LEAVE_OUT, words.leave_out, choices).many().into());
    }
    Section::new(words.title, words.hint, items)
}

/// Reads the fields that take any text. `read.rs` reads contacts and links.
pub(super) fn read(visit: &Visit, subject: &mut Subject) {
    let typed = |name: &str| Some(visit.typed(&format!("subject.{name}")).to_owned()).filter(|text| !text.is_empty());
    subject.gender = typed("gender");
    subject.notes = (0..=subject.notes.len()).filter_map(|at| typed(&format!("notes[{at}]"))).collect();
    let mut craft = Craft::default();
    for (name, value) in craft_fields(&mut craft) {
        *value = typed(&format!("craft.{name}"));
    }
    subject.craft = Some(craft).filter(|craft| *craft != Craft::default());
    let stays = |value: &str| visit.typed.all(LEAVE_OUT).all(|chosen| chosen != value);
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
