//! Screens one name or a file, and writes the report and the CSV of `comity screen`.

use std::collections::BTreeMap;
use std::path::PathBuf;

use comity_core::{Timestamp, counted};
use comity_screen::html::{self, Findings, ReportPage};
use comity_screen::rows::CsvRows;
use comity_screen::{
    Answer, FileSummary, Heading, ListInfo, OutcomeKind, Screening, Tally, TypedCustomer, file_in_words,
};
use comity_system::fs;
use serde::{Deserialize, Serialize};

use crate::card::{Card, Progress, Tone};
use crate::role::{Map, open_customers};

#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Whom {
    /// The filled fields of the form.
    One(BTreeMap<String, String>),
    File(PathBuf),
}

#[derive(Debug, Serialize)]
pub(crate) struct Screened {
    pub(crate) card: Card,
    pub(crate) html: Option<String>,
    /// `None` unless the end of the file was reached: a CSV file cannot say that it is incomplete.
    pub(crate) csv: Option<String>,
}

struct Results {
    tally: Tally,
    findings: Findings,
    rows: CsvRows,
    csv: String,
}

impl Results {
    fn new(screening: &Screening) -> Self {
        let rows = CsvRows::new(screening, None);
        Self { tally: Tally::default(), findings: Findings::default(), csv: rows.header(), rows }
    }

    fn add(&mut self, answers: &[Answer<'_>]) -> Result<(), String> {
        for answer in answers {
            self.tally.add(answer);
            self.csv.extend(self.rows.of(answer));
            self.findings.add(answer).map_err(|error| error.to_string())?;
        }
        Ok(())
    }
}

/// The error says why nobody was screened.
pub(crate) fn screen(
    screening: &Screening,
    whom: &Whom,
    map: &Map,
    now: Timestamp,
    progress: Progress,
) -> Result<Screened, String> {
    let mut results = Results::new(screening);
    let (screened, ended) = match whom {
        Whom::One(form) => {
            let customer = TypedCustomer::of_form(form)?;
            results.add(&[screening.answer(customer.row())])?;
            (customer.in_words(), Ok(FileSummary::default()))
        }
        Whom::File(path) => {
            let read = comity_import::Progress::default();
            let file = open_customers(path, map, &read).map_err(|error| error.to_string())?;
            let all_bytes = fs::metadata(path).map_or(0, |file| file.len()).max(1) as f64;
            progress("Screening", Some(0.0));
            let ended = screening.of_file(file, |answers| {
                let added = results.add(answers);
                let work = format!("Screening: {} so far", counted(results.tally.counts.customers, "customer"));
                progress(&work, Some(read.bytes() as f64 / all_bytes));
                added
            });
            (file_in_words(path), ended)
        }
    };
    let lists = screening.lists();
    let heading = Heading {
        at: now,
        screened,
        warnings: lists.iter().flat_map(ListInfo::warnings).collect(),
        too_old: lists.iter().filter_map(|list| list.overage(&[], now)).collect(),
    };
    let Results { tally, findings, csv, .. } = &mut results;
    let (tone, outcome) = match &ended {
        Ok(file) => {
            let outcome = tally.outcome(file, lists, &heading.too_old, None);
            (tone_of(outcome.kind), outcome.words)
        }
        Err(unfinished) => (Tone::Bad, unfinished.to_string()),
    };
    let csv = ended.is_ok().then(|| std::mem::take(csv));
    let file = &ended.unwrap_or_default();
    let page = ReportPage { heading: &heading, screening, outcome: &outcome, tally, file, receipt: None, findings };
    let html = html::render(&page).map_err(|error| error.to_string())?;
    Ok(Screened { card: Card::new(tone, &outcome, &tally.summary(file, None).join(" ")), html: Some(html), csv })
}

fn tone_of(outcome: OutcomeKind) -> Tone {
    match outcome {
        OutcomeKind::Clear => Tone::Good,
        OutcomeKind::Incomplete { .. } | OutcomeKind::NobodyChecked => Tone::Caution,
        OutcomeKind::Hit => Tone::Bad,
    }
}
