//! The rows of a brief about its subject: attacks and proceedings, and for a merger those of both entries.

use comity_core::list::EntryId;
use comity_core::records::proposal::{IncidentMention, PublicPart, SubjectEvent};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Fact};
use crate::list::text_change::TextChange;
use crate::records::case::{event_cell, incident_cell};
use crate::records::summary::Excerpt;

texts! { struct Words {
    attacks: "Attacks and roles", "Attaques et rôles";
    events: "Proceedings, newest first", "Procédures, de la plus récente à la plus ancienne";
    more_items: "and {} more", "et {} de plus";
    staying: "{} ({}, which stays)", "{} ({}, qui est conservée)";
    going: "{} ({}, not carried over)", "{} ({}, sans reprise)";
    none: "None", "Néant";
    lost: "Also only in {}, and not carried over", "Également propre à {}, et non repris";
    merger: "The merger", "La fusion";
    is_final: "A merger is final, and cannot be undone. {} keeps its own text, and gains only the names, dates of \
        birth, numbers and national measures of {}.",
        "Une fusion est définitive et irréversible. {} garde son propre texte, et ne reprend que les noms, dates de \
        naissance, numéros et mesures nationales de {}.";
} }

/// How many attacks a brief has, and how many events.
const ITEMS_MAX: usize = 3;
/// How much it has of the note on each.
const NOTE_CHARS: usize = 120;

pub(super) fn of_one(language: Language, text: &PublicPart) -> Vec<Fact> {
    let words = Words::of(language);
    let attacks = Fact::several(words.attacks, first_few(language, attacks(language, text)));
    attacks.into_iter().chain(Fact::several(words.events, first_few(language, events(language, text)))).collect()
}

/// Each row names its entry. What the merger loses is never cut, even if the brief then takes another sheet.
pub(super) fn of_merger(
    language: Language,
    (going, of_going): (&EntryId, &PublicPart),
    (staying, of_staying): (&EntryId, &PublicPart),
) -> Vec<Fact> {
    let words = Words::of(language);
    let rows = [
        (words.attacks, attacks(language, of_staying), all_attacks(language, of_going)),
        (words.events, events(language, of_staying), events(language, of_going)),
    ];
    let mut facts = Vec::new();
    for (label, kept, lost) in rows.into_iter().filter(|(_, kept, lost)| !kept.is_empty() || !lost.is_empty()) {
        let sides = [(words.staying, staying, first_few(language, kept)), (words.going, going, lost)];
        for (text, entry, cells) in sides {
            let label = fill(text, &[label, &entry.to_string()]);
            facts.push(Fact::several(&label, cells).unwrap_or_else(|| Fact::new(&label, words.none)));
        }
    }
    let [lost, _] = TextChange::between(language, &rest_of(of_going), of_staying).lines();
    facts.extend(Fact::several(&fill(words.lost, &[&going.to_string()]), lost));
    facts.push(Fact::new(words.merger, is_final(language, going, staying)));
    facts
}

pub(super) fn is_final(language: Language, going: &EntryId, staying: &EntryId) -> String {
    fill(Words::of(language).is_final, &[&staying.to_string(), &going.to_string()])
}

/// A text without what a merger carries over, and without what has rows of its own.
fn rest_of(text: &PublicPart) -> PublicPart {
    let mut rest = text.clone();
    rest.subject.names.clear();
    rest.subject.birth_dates.clear();
    rest.subject.identifiers.clear();
    rest.incidents.clear();
    rest.events.clear();
    rest.translations.clear();
    rest.language = None;
    rest
}

/// The attacks in a text, without their findings. Those in which the subject has a role come first.
fn attacks(language: Language, text: &PublicPart) -> Vec<Cell> {
    let mut attacks: Vec<&IncidentMention> = text.incidents.iter().collect();
    attacks.sort_by_key(|attack| attack.roles.is_empty());
    let short = attacks.into_iter().map(|attack| IncidentMention { roles: attack.roles.clone(), ..attack.bare() });
    short.map(|attack| incident_cell(language, &attack)).collect()
}

fn all_attacks(language: Language, text: &PublicPart) -> Vec<Cell> {
    text.incidents.iter().map(|attack| incident_cell(language, attack)).collect()
}

/// The newest first, so that an acquittal is never left out for the warrant before it.
fn events(language: Language, text: &PublicPart) -> Vec<Cell> {
    SubjectEvent::in_order(&text.events).into_iter().rev().map(|event| event_cell(language, event)).collect()
}

/// As many cells as fit on the sheet, and the number of the others.
fn first_few(language: Language, all: Vec<Cell>) -> Vec<Cell> {
    let shortened = all.into_iter().map(|cell| Cell { note: Excerpt::of(&cell.note, NOTE_CHARS).text, ..cell });
    let mut cells: Vec<Cell> = shortened.collect();
    if let more @ 1.. = cells.len().saturating_sub(ITEMS_MAX) {
        cells.truncate(ITEMS_MAX);
        cells.push(fill(Words::of(language).more_items, &[&more.to_string()]).into());
    }
    cells
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn text(name: &str, post: &str, statement: &str, events: &[(&str, &str)]) -> PublicPart {
        let subject = json!({"kind": "person", "names": [{"full": name, "kind": "primary"}], "positions": [post]});
        let events = events.iter().map(|(kind, date)| json!({"kind": kind, "date": date, "authority": "A court"}));
        let text = json!({"subject": subject, "statement_of_case": statement, "events": Vec::from_iter(events)});
        serde_json::from_value(text).unwrap()
    }

    #[test]
    fn a_merger_has_the_proceedings_of_both_entries_and_all_that_it_loses() {
        let warrants = ["2016", "2017", "2018", "2019"].map(|year| ("warrant", year));
        let going = text("ALVERANE", "Chemist", "He mixed precursors.", &warrants);
        let staying = text("HALVERAN", "Chemist", "He filled munitions.", &[("acquittal", "2025")]);
        let [first, second] = ["CW-2026-0001", "CW-2026-0002"].map(|id| id.parse::<EntryId>().unwrap());
        let facts = of_merger(Language::English, (&second, &going), (&first, &staying));
        let rows: Vec<(&str, usize)> = facts.iter().map(|fact| (fact.label.as_str(), fact.values.len())).collect();
        let expected = [
            ("Proceedings, newest first (CW-2026-0001, which stays)", 1),
            ("Proceedings, newest first (CW-2026-0002, not carried over)", 4),
            ("Also only in CW-2026-0002, and not carried over", 1),
            ("The merger", 1),
        ];
        assert_eq!(rows, expected);
        assert_eq!(facts[2].values[0].text, "Statement of case: He mixed precursors.");
    }
}
