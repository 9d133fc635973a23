//! Shows what a table of people changes for each person.

use comity_core::records::clearance::effects::{EffectiveRights, StaffEffect};
use comity_offline::page::Page;

pub(super) fn show(page: &mut Page, effects: &[StaffEffect]) {
    page.heading("Clearances before and after");
    if effects.is_empty() {
        page.prose("Nobody's clearance changes.");
    }
    for effect in effects {
        let who = effect.who().unwrap_or_else(|| "everybody without an entry".to_owned());
        let [before, after] = [&effect.before, &effect.after].map(|rights| in_words(effect, rights));
        page.prose(&format!("{who}: {before} → {after}"));
    }
}

fn in_words(effect: &StaffEffect, rights: &EffectiveRights) -> String {
    let person = &rights.person;
    let default = if rights.is_default && effect.name.is_some() { " (default)" } else { "" };
    let mut parts = vec![format!("{}{default}", person.tier)];
    parts.extend(person.compartments.iter().map(|compartment| format!("in {}", compartment.as_str())));
    parts.extend(person.sees_titles.then(|| "sees titles as an auditor".to_owned()));
    let display_name = person.display_name.iter().filter(|_| effect.changes_display_name());
    parts.extend(display_name.map(|name| format!("shown as \"{name}\"")));
    parts.join(", ")
}
