//! What the approver of a dossier reads first: who gets it, and what happens to each record.

use comity_core::RecordId;
use comity_core::action::{Action, RecordAction};
use comity_core::approval::Details;
use comity_core::dossier::{Omission, Omitted};

use crate::page::Page;

/// Nothing for another action.
pub(super) fn show(page: &mut Page, details: &Details) {
    let Action::Record(RecordAction::Dossier(selection)) = &details.action else { return };
    let named = |id: RecordId| {
        let document = details.records.iter().find(|record| record.id == id).and_then(|record| record.own_document());
        document.map_or_else(|| id.to_string(), |it| format!("{id}  {}  {}", it.marking(), it.title()))
    };
    page.heading("A dossier that leaves comity, and cannot be called back");
    page.field("for", &selection.to.authority);
    page.field("case", &selection.to.case);
    page.field("use", selection.intended_use.in_words());
    for (label, with_sources) in [("WITH SOURCES", true), ("without sources", false)] {
        page.fields(
            label,
            selection.exhibits.iter().filter(|it| it.with_sources == with_sources).map(|it| named(it.record)),
        );
    }
    for Omitted { record, why } in &selection.left_out {
        page.field("left out", named(*record));
        page.field(
            "  because",
            match why {
                Omission::Reason(reason) => format!("the requester says: {reason}"),
                Omission::NeverInProceedings => "it may never be used in proceedings".to_owned(),
                Omission::Unlinked => "an edit has removed its link to the entry".to_owned(),
                Omission::TakenBack => "it was withdrawn or recalled, or a restore has lost its correction".to_owned(),
            },
        );
    }
    page.prose(
        "With sources, the holder, hash, size, collection and custody go in, and the material may. Locators never do.",
    );
}
