//! A measure on the pages of entries and lists.

use comity_client::answer::Measure;
use comity_core::edtf::PartialDate;

/// A measure in one line: its member, id, what it imposes and since when.
pub(crate) fn in_one_line(measure: &Measure) -> String {
    let imposes = measure.imposes.join(", ").replace('_', " ");
    format!("{} {}: {imposes}; from {}, {}", measure.member, measure.id, date_in_words(&measure.from), measure.standing)
}

/// `about 2026` for `2026~`. A text that is not a date is returned unchanged.
pub(super) fn date_in_words(date: &str) -> String {
    date.parse::<PartialDate>().map_or_else(|_| date.to_owned(), |date| date.in_words())
}

/// A measure on a page: the line, and its programme and legal act.
pub(crate) fn measure_lines(measure: &Measure) -> Vec<String> {
    let reference = if measure.reference.is_empty() { String::new() } else { format!(" ({})", measure.reference) };
    vec![in_one_line(measure), format!("  {}{reference}; {}", measure.programme, measure.legal_act)]
}
