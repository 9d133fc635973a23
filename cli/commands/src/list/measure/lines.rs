//! A measure on the pages of entries and lists.

use comity_client::answer::Measure;
pub(crate) use comity_offline::subject_page::{imposes, in_one_line};

/// A measure on a page: the line, and its programme and legal act.
pub(crate) fn measure_lines(measure: &Measure) -> Vec<String> {
    let reference = measure.reference.as_ref().map(|reference| format!(" ({reference})")).unwrap_or_default();
    vec![in_one_line(measure), format!("  {}{reference}; {}", measure.programme, measure.legal_act)]
}
