//! A measure on the pages of entries and lists.

use comity_client::answer::Measure;
use comity_core::subject::Slug;

/// A measure in one line: its member, id, what it imposes and since when.
pub(crate) fn in_one_line(measure: &Measure) -> String {
    let imposes = imposes(measure, ", ").replace('_', " ");
    format!("{} {}: {imposes}; from {}, {}", measure.member, measure.id, measure.from.in_words(), measure.status)
}

pub(super) fn imposes(measure: &Measure, separator: &str) -> String {
    measure.imposes.iter().map(Slug::as_str).collect::<Vec<_>>().join(separator)
}

/// A measure on a page: the line, and its programme and legal act.
pub(crate) fn measure_lines(measure: &Measure) -> Vec<String> {
    let reference = measure.reference.as_ref().map(|reference| format!(" ({reference})")).unwrap_or_default();
    vec![in_one_line(measure), format!("  {}{reference}; {}", measure.programme, measure.legal_act)]
}
