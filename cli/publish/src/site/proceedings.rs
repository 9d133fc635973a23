//! An entry's events in one line. It always has all of them, so that no warrant stands without its quashing.

use comity_core::list::export::PublicEntry;
use comity_core::records::proposal::SubjectEvent;

use super::words::Language;

/// Kinds and dates. Empty if there is no event.
pub(super) fn in_short(entry: &PublicEntry, language: Language) -> String {
    line(entry, language, |event| language.date(event.date))
}

/// With courts and references, too.
pub(super) fn in_full(entry: &PublicEntry, language: Language) -> String {
    line(entry, language, |event| {
        let date = language.date(event.date);
        language.listed(&[vec![date.as_str()], event.source()].concat())
    })
}

fn line(entry: &PublicEntry, language: Language, details: impl Fn(&SubjectEvent) -> String) -> String {
    let events = entry.whole_text().into_iter().flat_map(|part| SubjectEvent::in_order(&part.events));
    let written =
        events.map(|event| format!("{} ({})", language.term("subject_event", event.kind.as_str()), details(event)));
    Vec::from_iter(written).join(" · ")
}
