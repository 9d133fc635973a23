//! Writes the answers of a screening as they come, and then its summary.

use std::collections::{BTreeMap, BTreeSet};

use comity_names::MATCHER_VERSION;
use comity_screen::html::{self, Findings, ReportPage};
use comity_screen::rows::{CsvRows, verdict_cells};
use comity_screen::{
    Alert, Answer, Changes, Counts, EarlierDecisions, LeftOut, ListFault, ListFaultCause, ListHit, ListInfo,
    NotClearedReason, Outcome, OutcomeKind, ReceiptWriter, Screening, ScreeningContext, Tally,
};
use serde::Serialize;

use super::customers::FinishedScreening;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::output::{Format, Output, json_line, yaml};
use crate::page::{one_line, table};

const HEADINGS: [&str; 7] = ["CUSTOMER", "VERDICT", "SCORE", "ENTRY", "LISTED NAME", "REASONS", "MEASURES"];
/// After so many rows a new table begins, because a table is in memory until its last row.
const TABLE_ROWS: usize = 1_000;
const SHOWN_NAME_MAX_CHARS: usize = 120;
const OWNERS: &str = "Owners are not checked: a measure can also cover what a listed subject owns or controls.";

pub(super) struct Report<'a> {
    output: &'a mut Output,
    screening: &'a Screening,
    heading: ScreeningContext,
    rows: Vec<Vec<String>>,
    duties: BTreeSet<String>,
    tally: Tally,
    csv: CsvRows,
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
struct ReportFooter<'a> {
    counts: Counts,
    left_out: &'a BTreeSet<LeftOut>,
    receipt: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    since: Option<&'a Changes>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    dismissed_certain: Vec<Alert>,
    #[serde(skip_serializing_if = "Option::is_none")]
    earlier_decisions: Option<EarlierDecisions>,
}

impl<'a> Report<'a> {
    pub(super) fn begin(
        output: &'a mut Output,
        screening: &'a Screening,
        heading: ScreeningContext,
        receipt: Option<&ReceiptWriter>,
    ) -> Result<Self, Failure> {
        let (lists, min_score) = (screening.lists(), f64::from(screening.min_score()) / 100.0);
        let csv = CsvRows::new(screening, &heading, receipt);
        let settings = Settings { lists, matcher: MATCHER_VERSION, min_score, owners_checked: false };
        let start = match output.format() {
            Format::Table | Format::Html | Format::Jsonl => String::new(),
            Format::Csv => csv.header(),
            Format::Json => format!("{{\"screening\":{},\"customers\":[", json_line(&settings)?),
            Format::Yaml => yaml(&BTreeMap::from([("screening", settings)]))? + "customers:\n",
        };
        output.bytes(start.as_bytes())?;
        let (rows, duties, tally, alerts, findings) = Default::default();
        Ok(Self { output, screening, heading, rows, duties, tally, csv, alerts, findings })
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
                Format::Csv => text.extend(self.csv.of(answer)),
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
        let customer = if answer.row.is_some() || name.is_empty() && answer.own_id.is_some() {
            format!("{}: {name}", answer.id)
        } else {
            name
        };
        for ([verdict, rest @ ..], hit) in
            verdict_cells(answer).filter(|(_, hit)| hit.is_some() || answer.is_unchecked())
        {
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

    /// The error in `ended` says why the screening is not complete. A hit is returned as a failure, for its exit code.
    pub(super) fn finish(mut self, ended: Result<FinishedScreening, Failure>) -> Result<(), Failure> {
        let ((file, receipt), failure) = match ended {
            Ok(ended) => (ended, None),
            Err(failure) => (FinishedScreening::default(), Some(failure)),
        };
        let file = &file;
        let since = receipt.as_ref().and_then(|it| it.changes.as_ref());
        let outcome = match &failure {
            Some(failure) => Outcome::failed(failure.message()),
            None => self.tally.outcome(&self.heading, file, since),
        };
        let path = receipt.as_ref().map(|it| it.path.display().to_string());
        let lines = self.tally.summary(&self.heading, file, receipt.as_ref());
        let warnings = self.tally.warnings(&self.heading, file, receipt.as_ref());
        let last = path.as_ref().map(|path| format!("\nReceipt: {path}")).unwrap_or_default();
        let summary = format!("{}\nLists: {}.\n{OWNERS}{last}", lines.join("\n"), self.screening.lists_in_words());
        let dismissed_certain = self.tally.dismissed_certain.keys().copied().collect();
        let ending = ReportFooter {
            counts: self.tally.counts,
            left_out: &file.left_out,
            receipt: path,
            since,
            dismissed_certain,
            earlier_decisions: receipt.as_ref().map(|it| it.earlier_decisions).filter(|it| it.shown + it.others > 0),
        };
        let end = match self.output.format() {
            Format::Table => {
                let duties: String = self.duties.iter().map(|duty| format!("{duty}\n\n")).collect();
                format!("{}{duties}{summary}\n", self.take_table())
            }
            Format::Csv | Format::Jsonl => String::new(),
            Format::Json => format!("\n],{}\n", json_line(&ending)?.trim_start_matches('{')),
            Format::Yaml => yaml(&ending)?,
            Format::Html => html::render(&ReportPage {
                heading: &self.heading,
                screening: self.screening,
                outcome: &outcome,
                tally: &self.tally,
                file,
                receipt: receipt.as_ref(),
                findings: &self.findings,
                links: None,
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
        failure.map_or_else(|| with_exit_code(outcome), Err)
    }
}

/// A hit is a failure, for its exit code.
fn with_exit_code(Outcome { kind, words }: Outcome) -> Result<(), Failure> {
    match kind {
        OutcomeKind::Clear => Ok(()),
        OutcomeKind::Hit => Err(Failure::new(Exit::Hit, words)),
        OutcomeKind::Failed => Err(Failure::error(words)),
        OutcomeKind::Incomplete(gaps) => {
            let mut next: Vec<String> = gaps.iter().map(advice).collect();
            next.dedup();
            Err(Failure::new(Exit::Incomplete, words).next(next.join("; ")))
        }
    }
}

fn advice(gap: &NotClearedReason) -> String {
    let advice = match gap {
        NotClearedReason::List(fault) => return list_advice(fault),
        NotClearedReason::Losses => "bring back what is missing, or add --accept-losses once if it is right",
        NotClearedReason::Unchecked => "correct what is named above, and repeat this",
        NotClearedReason::Rows => {
            "check that the export has succeeded, and give --rows the number of rows that it reports"
        }
        NotClearedReason::Undecided => "decide each open alert with `comity screen dismiss` or `comity screen confirm`",
    };
    advice.to_owned()
}

pub(super) fn list_advice(ListFault { list, cause, .. }: &ListFault) -> String {
    match cause {
        ListFaultCause::TooOld => format!("fetch that list again, or give --max-age {list}=DAYS if it is the newest"),
        ListFaultCause::UnknownAge => "check this machine's clock, and give the list as a file".to_owned(),
        ListFaultCause::UnreadRecords => "fetch that list again, or correct the records that are named".to_owned(),
        ListFaultCause::NotShownWhole => {
            "use OFAC's XML file, which shows where it ends: --list ofac-xml:sdn.xml".to_owned()
        }
    }
}
