//! The report and the CSV file of a screening, for a page that offers them for saving.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use crate::answer::Answer;
use crate::customers::FileSummary;
use crate::html::{self, Findings, ReportLinks, ReportPage};
use crate::outcome::{Outcome, ScreeningContext};
use crate::receipt::{ReceiptWriter, WrittenReceipt};
use crate::rows::CsvRows;
use crate::screening::Screening;
use crate::tally::Tally;

/// The most characters of a file's name that the name of its report has.
const NAME_MAX_CHARS: usize = 40;

pub struct Documents<'a> {
    screening: &'a Screening,
    heading: ScreeningContext,
    pub tally: Tally,
    findings: Findings,
    rows: CsvRows,
    csv: String,
}

/// The documents after the last answer.
pub struct FinishedDocuments<'a> {
    all: Documents<'a>,
    pub outcome: Outcome,
    /// `None` unless the end of the file was reached: a CSV file cannot say that it is incomplete.
    pub csv: Option<String>,
    file: FileSummary,
    receipt: Option<WrittenReceipt>,
}

impl<'a> Documents<'a> {
    pub fn new(screening: &'a Screening, heading: ScreeningContext, receipt: Option<&ReceiptWriter>) -> Self {
        let rows = CsvRows::new(screening, &heading, receipt);
        Self { screening, heading, tally: Tally::default(), findings: Findings::default(), csv: rows.header(), rows }
    }

    pub fn add(&mut self, answers: &[Answer<'_>]) -> askama::Result<()> {
        for answer in answers {
            self.tally.add(answer);
            self.csv.extend(self.rows.of(answer));
            self.findings.add(answer)?;
        }
        Ok(())
    }

    /// The error says why the end of the file was not reached.
    pub fn finish(mut self, ended: Result<(FileSummary, Option<WrittenReceipt>), String>) -> FinishedDocuments<'a> {
        let (outcome, csv, (file, receipt)) = match ended {
            Ok(ended) => {
                (self.tally.outcome(&self.heading, &ended.0, None), Some(std::mem::take(&mut self.csv)), ended)
            }
            Err(problem) => (Outcome::failed(problem), None, Default::default()),
        };
        FinishedDocuments { all: self, outcome, csv, file, receipt }
    }
}

impl FinishedDocuments<'_> {
    pub fn html(&self, links: Option<&ReportLinks>) -> askama::Result<String> {
        let Documents { screening, heading, tally, findings, .. } = &self.all;
        let Self { outcome, file, receipt, .. } = self;
        html::render(&ReportPage {
            heading,
            screening,
            outcome,
            tally,
            file,
            receipt: receipt.as_ref(),
            findings,
            links,
        })
    }

    /// `None` unless a file was read to its end.
    pub fn proposed_map(&self) -> Option<&str> {
        Some(self.file.proposed_map.as_str()).filter(|map| !map.is_empty())
    }

    pub fn summary(&self) -> Vec<String> {
        self.all.tally.summary(&self.all.heading, &self.file, self.receipt.as_ref())
    }

    /// A name for their files, without an ending. It has the time, so that a day's reports do not replace each other.
    pub fn file_stem(&self) -> String {
        let ScreeningContext { at, screened, file_sha256, .. } = &self.all.heading;
        let stem = format!("screening-{}", at.to_jiff().strftime("%F-%H%M%S"));
        // A customer's name does not belong into the name of a file.
        let words = screened.split(|c: char| !c.is_ascii_alphanumeric()).filter(|_| file_sha256.is_some());
        let file: String = words.filter(|word| !word.is_empty()).flat_map(|word| ["-", word]).collect();
        stem.chars().chain(file.chars().take(NAME_MAX_CHARS)).collect()
    }
}
