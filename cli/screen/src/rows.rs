//! The answers of a screening as rows, for CSV and for a table.

use std::collections::BTreeSet;

use comity_core::text::csv;
use comity_core::text::shown_text::one_line;

use crate::answer::{Answer, ListHit};
use crate::decision::Decision;
use crate::outcome::ScreeningContext;
use crate::receipt::ReceiptWriter;
use crate::screening::Screening;

const CSV_HEADER: [&str; 10] =
    ["id", "customer", "verdict", "score", "entry", "listed_name", "reasons", "measures", "requires", "primary_name"];
/// The further columns with a receipt. The last two appear only with `--since`, for programs that count columns.
const CSV_REVIEW: [&str; 4] = ["alert", "dismissal", "confirmation", "status"];

/// Writes a row for every hit, and for every customer without one.
pub struct CsvRows {
    /// The lists with their dates, and with what keeps them from clearing anybody.
    lists: String,
    /// How many of [`CSV_REVIEW`] are written.
    review_columns: usize,
}

impl CsvRows {
    /// A receipt adds columns.
    pub fn new(screening: &Screening, heading: &ScreeningContext, receipt: Option<&ReceiptWriter>) -> Self {
        let review_columns = receipt.map_or(0, |it| if it.has_baseline() { CSV_REVIEW.len() } else { 2 });
        let faults: String = heading.list_faults.iter().map(|fault| format!(", but {}", fault.words)).collect();
        Self { lists: screening.lists_in_words() + &faults, review_columns }
    }

    /// With a byte order mark, without which Excel does not read UTF-8.
    pub fn header(&self) -> String {
        let header = CSV_HEADER.into_iter().chain(CSV_REVIEW.into_iter().take(self.review_columns));
        format!("\u{feff}{}\r\n", Vec::from_iter(header).join(","))
    }

    /// The lines of one customer.
    pub fn of(&self, answer: &Answer<'_>) -> impl Iterator<Item = String> {
        let is_clear = answer.hits.is_empty() && answer.dismissed.is_empty() && answer.not_checked.is_none();
        let clear = is_clear.then(|| {
            let namesakes = answer.namesakes_in_words().map(|words| format!("; {words}")).unwrap_or_default();
            without_hit("nothing found", &format!("in {}; owners are not checked{namesakes}", self.lists))
        });
        let dismissed = answer.dismissed.iter().map(with_cells);
        verdict_cells(answer).chain(dismissed).chain(clear.map(|cells| (cells, None))).map(|(cells, hit)| {
            let duties: BTreeSet<String> = hit.iter().flat_map(|hit| hit.entry.duties()).collect();
            let more =
                [Vec::from_iter(duties).join(" "), hit.map(|hit| hit.entry.primary_name.clone()).unwrap_or_default()];
            let review = hit.map_or_else(|| review_of_unchecked(answer), review_cells);
            let cells = [&answer.id, &answer.name].into_iter().chain(&cells).chain(&more);
            let cells = cells.chain(review.iter().take(self.review_columns));
            let cells: Vec<String> = cells.map(|cell| csv::escape_formula(&one_line(cell))).collect();
            csv::row(cells.iter().map(String::as_str), ',') + "\r\n"
        })
    }
}

/// The cells below [`CSV_REVIEW`].
fn review_cells(hit: &ListHit<'_>) -> [String; 4] {
    let [dismissal, confirmation] = [&hit.dismissal, &hit.confirmation].map(|it| it.as_ref().map(Decision::in_words));
    let (alert, status) = (hit.alert.map(|it| it.to_string()), hit.status.map(|it| it.in_words().to_owned()));
    [alert, dismissal, confirmation, status].map(Option::unwrap_or_default)
}

/// The same for a row without a hit.
fn review_of_unchecked(answer: &Answer<'_>) -> [String; 4] {
    let alert = answer.not_checked_alert.map(|it| it.to_string());
    [alert, answer.not_checked_dismissal.as_ref().map(Decision::in_words), None, None].map(Option::unwrap_or_default)
}

/// The cells from the verdict to the measures: for each hit, and for a customer that was not checked.
pub fn verdict_cells<'a>(answer: &'a Answer<'a>) -> impl Iterator<Item = ([String; 6], Option<&'a ListHit<'a>>)> {
    let hits = answer.hits.iter().map(with_cells);
    let verdict = if answer.is_unchecked() { "not checked" } else { "dismissed" };
    hits.chain(answer.not_checked_in_words().map(|cause| (without_hit(verdict, &cause), None)))
}

fn with_cells<'a>(hit: &'a ListHit<'a>) -> ([String; 6], Option<&'a ListHit<'a>>) {
    let cells = [
        hit.verdict_in_words().to_owned(),
        format!("{:.0}", hit.score * 100.0),
        format!("{}:{}", hit.entry.list, hit.entry.record),
        hit.matched_name.as_ref().unwrap_or(&hit.entry.primary_name).clone(),
        hit.reasons_in_words(),
        hit.entry.measures_in_words(),
    ];
    (cells, Some(hit))
}

fn without_hit(verdict: &str, reason: &str) -> [String; 6] {
    [verdict, "", "", "", reason, ""].map(str::to_owned)
}
