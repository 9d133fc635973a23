//! What a table of people changes for each person, for its approver.

use comity_core::records::clearance::effects::{EffectiveRights, StaffEffect};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Table};

texts! { struct Words {
    title: "What changes", "Ce qui change";
    who: "Clearance of", "Habilitation de";
    change: "Before → after", "Avant → après";
    others: "Everyone who has no entry", "Tous les agents sans fiche";
    default: "{} (default)", "{} (par défaut)";
    compartment: "compartment {}", "compartiment {}";
    titles: "sees titles as an auditor", "voit les titres en tant qu’auditeur";
    shown_as: "shown as “{}”", "affiché comme « {} »";
} }

pub(in crate::pages) fn table(language: Language, effects: &[StaffEffect]) -> Table {
    let words = Words::of(language);
    let row = |effect: &StaffEffect| -> Vec<Cell> {
        let [before, after] = [&effect.before, &effect.after].map(|rights| in_words(language, effect, rights));
        vec![effect.who().unwrap_or_else(|| words.others.to_owned()).into(), format!("{before} → {after}").into()]
    };
    Table::new(language, words.title, &[words.who, words.change], effects.iter().map(row).collect())
}

fn in_words(language: Language, effect: &StaffEffect, rights: &EffectiveRights) -> String {
    let (words, person) = (Words::of(language), &rights.person);
    let tier = language.term("tier", person.tier.as_str());
    let mut parts =
        vec![if rights.is_default && effect.name.is_some() { fill(words.default, &[&tier]) } else { tier.to_string() }];
    parts.extend(person.compartments.iter().map(|compartment| fill(words.compartment, &[compartment.as_str()])));
    parts.extend(person.sees_titles.then(|| words.titles.to_owned()));
    let display_name = person.display_name.iter().filter(|_| effect.changes_display_name());
    parts.extend(display_name.map(|name| fill(words.shown_as, &[name])));
    parts.join(", ")
}
