//! Writes the answers of a screening as they come, and then its summary.

mod tally;

use std::collections::{BTreeMap, BTreeSet};

use comity_core::{Timestamp, csv};
use comity_names::MATCHER_VERSION;
use comity_screen::html::{self, Findings, ReportPage};
use comity_screen::{
    Alert, Answer, Changes, Decision, FileSummary, LeftOut, ListHit, ListInfo, ReceiptWriter, Screening, WrittenReceipt,
};
use serde::Serialize;

use self::tally::{Counts, Tally};
use crate::failure::Failure;
use crate::output::{Format, Output, json_line, yaml};
use crate::page::{one_line, table};

const HEADINGS: [&str; 7] = ["CUSTOMER", "VERDICT", "SCORE", "ENTRY", "LISTED NAME", "REASONS", "MEASURES"];
const CSV_HEADER: [&str; 10] =
    ["id", "customer", "verdict", "score", "entry", "listed_name", "reasons", "measures", "requires", "primary_name"];
/// The further columns with a receipt. The last two appear only with `--since`, for programs that count columns.
const CSV_REVIEW: [&str; 4] = ["alert", "dismissal", "confirmation", "status"];
/// After so many rows a new table begins, because a table is in memory until its last row.
const TABLE_ROWS: usize = 1_000;
const SHOWN_NAME_MAX_CHARS: usize = 120;
const OWNERS: &str = "Owners are not checked: a measure can also cover what a listed subject owns or controls.";

/// What is known of a screening before it begins.
pub(super) struct Heading {
    pub(super) at: Timestamp,
    /// The name of the file, or of the one customer.
    pub(super) screened: String,
    /// About the lists.
    pub(super) warnings: Vec<String>,
    /// The lists that are older than they may be, in words.
    pub(super) too_old: Vec<String>,
    pub(super) is_strict: bool,
}

pub(super) struct Report<'a> {
    output: &'a mut Output,
    /// The lists with their dates.
    lists: String,
    screening: &'a Screening,
    heading: Heading,
    rows: Vec<Vec<String>>,
    duties: BTreeSet<String>,
    tally: Tally,
    /// How many of [`CSV_REVIEW`] are written.
    review_columns: usize,
    /// The code of each hit in the table, with its customer and entry. They are not in the table, where a code could be wrapped.
    alerts: String,
    findings: Findings,
}

#[derive(Serialize)]
struct Settings<'a> {
    lists: &'a [ListInfo],
    matcher: u32,
    min_score: f64,
    owners_checked: bool,
}

/// What follows the customers.
#[derive(Serialize)]
struct Ending<'a> {
    counts: Counts,
    left_out: &'a BTreeSet<LeftOut>,
    receipt: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    since: Option<&'a Changes>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    dismissed_certain: Vec<Alert>,
}

impl<'a> Report<'a> {
    pub(super) fn begin(
        output: &'a mut Output,
        screening: &'a Screening,
        heading: Heading,
        receipt: Option<&ReceiptWriter>,
    ) -> Result<Self, Failure> {
        heading.warnings.iter().for_each(|warning| output.note(&format!("warning: {}", one_line(warning))));
        let (lists, min_score) = (screening.lists(), f64::from(screening.min_score()) / 100.0);
        let review_columns = receipt.map_or(0, |it| if it.has_baseline() { CSV_REVIEW.len() } else { 2 });
        let settings = Settings { lists, matcher: MATCHER_VERSION, min_score, owners_checked: false };
        let start = match output.format() {
            Format::Table | Format::Html | Format::Jsonl => String::new(),
            // Excel reads a file as UTF-8 only if it begins with a byte order mark.
            Format::Csv => {
                let header = CSV_HEADER.into_iter().chain(CSV_REVIEW.into_iter().take(review_columns));
                format!("\u{feff}{}\r\n", Vec::from_iter(header).join(","))
            }
            Format::Json => format!("{{\"screening\":{},\"customers\":[", json_line(&settings)?),
            Format::Yaml => yaml(&BTreeMap::from([("screening", settings)]))? + "customers:\n",
        };
        output.bytes(start.as_bytes())?;
        let lists = lists.iter().map(ListInfo::in_words).collect::<Vec<_>>().join(", ");
        let (rows, duties, tally, alerts, findings) = Default::default();
        Ok(Self { output, screening, heading, lists, rows, duties, tally, review_columns, alerts, findings })
    }

    pub(super) fn add(&mut self, answers: &[Answer<'_>]) -> Result<(), Failure> {
        if self.output.is_closed() {
            return Err(Failure::error("stdout was closed: the remaining customers were NOT screened"));
        }
        let mut text = String::new();
        for answer in answers {
            match self.output.format() {
                Format::Table => self.add_to_table(answer),
                Format::Html => self.findings.add(answer).map_err(Failure::error)?,
                Format::Csv => text.extend(self.csv_rows(answer)),
                Format::Jsonl => text.extend([&json_line(answer)?, "\n"]),
                Format::Json => {
                    text.extend([if self.tally.counts.customers == 0 { "\n" } else { ",\n" }, &json_line(answer)?])
                }
                Format::Yaml => text.push_str(&yaml(&[answer].as_slice())?),
            }
            self.tally.add(answer);
        }
        if self.rows.len() >= TABLE_ROWS {
            text = self.take_table();
        }
        self.output.bytes(text.as_bytes())
    }

    fn add_to_table(&mut self, answer: &Answer<'_>) {
        let name: String = answer.name.chars().take(SHOWN_NAME_MAX_CHARS).collect();
        let customer = if answer.row.is_some() || name.is_empty() && answer.has_id {
            format!("{}: {name}", answer.id)
        } else {
            name
        };
        for ([verdict, rest @ ..], hit) in results(answer).filter(|(_, hit)| hit.is_some() || answer.is_unchecked()) {
            let first = [customer.clone(), hit.map_or(verdict, ListHit::standing_in_words)];
            self.rows.push(first.iter().chain(&rest).map(|it| one_line(it)).collect());
        }
        for (alert, entry) in answer.hits.iter().filter_map(|hit| Some((hit.alert?, hit.entry))) {
            self.alerts += &one_line(&format!("Alert {alert}: {} and {}:{}", answer.id, entry.list, entry.record));
            self.alerts.push('\n');
        }
        if let Some(alert) = answer.not_checked_alert.filter(|_| answer.is_unchecked()) {
            self.alerts += &one_line(&format!("Alert {alert}: {} is not checked", answer.id));
            self.alerts.push('\n');
        }
        self.duties.extend(answer.hits.iter().flat_map(|hit| hit.entry.duties()));
    }

    fn take_table(&mut self) -> String {
        let rows = std::mem::take(&mut self.rows);
        let alerts = std::mem::take(&mut self.alerts);
        if rows.is_empty() {
            String::new()
        } else {
            format!("{}\n{alerts}\n", table(&self.output.style(), &HEADINGS, rows))
        }
    }

    fn csv_rows(&self, answer: &Answer<'_>) -> impl Iterator<Item = String> {
        let is_clear = answer.hits.is_empty() && answer.dismissed.is_empty() && answer.not_checked.is_none();
        let clear = is_clear.then(|| {
            let namesakes = answer.namesakes_in_words().map(|words| format!("; {words}")).unwrap_or_default();
            without_hit("nothing found", &format!("in {}; owners are not checked{namesakes}", self.lists))
        });
        let dismissed = answer.dismissed.iter().map(with_cells);
        results(answer).chain(dismissed).chain(clear.map(|cells| (cells, None))).map(|(cells, hit)| {
            let duties: BTreeSet<String> = hit.iter().flat_map(|hit| hit.entry.duties()).collect();
            let more =
                [Vec::from_iter(duties).join(" "), hit.map(|hit| hit.entry.primary_name.clone()).unwrap_or_default()];
            let review = hit.map_or_else(|| review_of_unchecked(answer), review_cells);
            let cells = [&answer.id, &answer.name].into_iter().chain(&cells).chain(&more);
            let cells = cells.chain(review.iter().take(self.review_columns));
            let cells: Vec<String> = cells.map(|cell| csv::guarded(&one_line(cell))).collect();
            csv::row(cells.iter().map(String::as_str), ',') + "\r\n"
        })
    }

    /// `ended` is the receipt, or why the screening is not complete. A hit is returned as a failure, for its exit code.
    pub(super) fn finish(
        mut self,
        file: &FileSummary,
        ended: Result<Option<WrittenReceipt>, Failure>,
    ) -> Result<(), Failure> {
        let (receipt, outcome) = match ended {
            Ok(receipt) => {
                let since = receipt.as_ref().and_then(|it| it.changes.as_ref());
                let Heading { too_old, is_strict, .. } = &self.heading;
                let outcome = self.tally.outcome(file, self.screening.lists(), too_old, since, *is_strict);
                (receipt, outcome)
            }
            Err(failure) => (None, Err(failure)),
        };
        let (since, path) = (
            receipt.as_ref().and_then(|it| it.changes.as_ref()),
            receipt.as_ref().map(|it| it.path.display().to_string()),
        );
        let lines = [self.tally.summary(file), since.map(Changes::in_words).unwrap_or_default()].concat();
        let warnings =
            [self.tally.warnings(receipt.is_some()), since.map(|it| it.warnings.clone()).unwrap_or_default()].concat();
        let last = path.as_ref().map(|path| format!("\nReceipt: {path}")).unwrap_or_default();
        let summary = format!("{}\nLists: {}.\n{OWNERS}{last}", lines.join("\n"), self.lists);
        let dismissed_certain = self.tally.dismissed_certain.keys().copied().collect();
        let ending =
            Ending { counts: self.tally.counts, left_out: &file.left_out, receipt: path, since, dismissed_certain };
        let end = match self.output.format() {
            Format::Table => {
                let duties: String = self.duties.iter().map(|duty| format!("{duty}\n\n")).collect();
                format!("{}{duties}{summary}\n", self.take_table())
            }
            Format::Csv | Format::Jsonl => String::new(),
            Format::Json => format!("\n],{}\n", json_line(&ending)?.trim_start_matches('{')),
            Format::Yaml => yaml(&ending)?,
            Format::Html => html::render(&ReportPage {
                at: self.heading.at,
                screened: &self.heading.screened,
                outcome: outcome.as_deref().unwrap_or_else(Failure::message),
                summary: &[lines.as_slice(), &file.notes].concat(),
                warnings: &[self.heading.warnings.as_slice(), &warnings].concat(),
                lists: self.screening.lists(),
                min_score: self.screening.min_score(),
                receipt: receipt.as_ref(),
                findings: &self.findings,
            })
            .map_err(Failure::error)?,
        };
        self.output.bytes(end.as_bytes())?;
        self.output.flush()?;
        if self.output.format() != Format::Table {
            self.output.note(&summary);
        }
        file.notes.iter().for_each(|note| self.output.note(&one_line(note)));
        warnings.iter().for_each(|warning| self.output.note(&format!("warning: {warning}")));
        outcome.map(drop)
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
fn results<'a>(answer: &'a Answer<'a>) -> impl Iterator<Item = ([String; 6], Option<&'a ListHit<'a>>)> {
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
