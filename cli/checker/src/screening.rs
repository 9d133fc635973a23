//! Screens one name or a file, and writes the report and the CSV of `comity screen`.

use std::collections::BTreeMap;
use std::path::PathBuf;

use comity_core::{Timestamp, counted};
use comity_screen::{
    Documents, FileSummary, Interface, OutcomeKind, Screening, ScreeningContext, TypedCustomer, file_in_words,
    file_sha256,
};
use comity_system::fs;
use serde::{Deserialize, Serialize};

use comity_verdict::Tone;

use crate::card::{Card, Progress};
use crate::role::{CustomerFileFormat, open_customers};

#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Whom {
    /// The filled fields of the form.
    One(BTreeMap<String, String>),
    File(PathBuf),
}

#[derive(Debug, Serialize)]
pub(crate) struct ScreeningOutput {
    pub(crate) card: Card,
    pub(crate) html: Option<String>,
    /// `None` unless the end of the file was reached: a CSV file cannot say that it is incomplete.
    pub(crate) csv: Option<String>,
    /// A map of the file's columns, to complete.
    pub(crate) proposed_map: Option<String>,
    /// The name under which both are saved, without an ending.
    pub(crate) file_stem: String,
}

/// `warnings` are those that the page shows beside the lists. The error says why nobody was screened.
pub(crate) fn screen(
    screening: &Screening,
    (whom, reading): (&Whom, CustomerFileFormat<'_>),
    warnings: Vec<String>,
    now: Timestamp,
    progress: Progress,
) -> Result<ScreeningOutput, String> {
    let begin = |screened, file_sha256| {
        let mut heading = ScreeningContext {
            file_sha256,
            ..ScreeningContext::new(now, Interface::Page, screened, screening.lists(), &[])
        };
        heading.warnings.splice(..0, warnings);
        Documents::new(screening, heading, None)
    };
    let finished = match whom {
        Whom::One(form) => {
            let customer = TypedCustomer::of_form(form)?;
            let mut documents = begin(customer.in_words(), None);
            documents.add(&[screening.answer(customer.row())]).map_err(|error| error.to_string())?;
            documents.finish(Ok((FileSummary::default(), None)))
        }
        Whom::File(path) => {
            let read = comity_import::Progress::default();
            let file = open_customers(path, reading, &read).map_err(|error| error.to_string())?;
            let all_bytes = fs::metadata(path).map_or(0, |file| file.len()).max(1) as f64;
            progress("Screening", Some(0.0));
            let mut documents = begin(file_in_words(path), file_sha256(path));
            let ended = screening.of_file(file, |answers| {
                let added = documents.add(answers);
                let work = format!("Screening: {} so far", counted(documents.tally.counts.customers, "customer"));
                progress(&work, Some(read.bytes() as f64 / all_bytes));
                added
            });
            documents.finish(ended.map(|file| (file, None)).map_err(|unfinished| unfinished.to_string()))
        }
    };
    // Without a CSV file the end was not reached, and the rows that were read may have had a hit.
    let tone = if finished.csv.is_some() { tone_of(&finished.outcome.kind) } else { Tone::Bad };
    Ok(ScreeningOutput {
        card: Card::new(tone, &finished.outcome.words, &finished.summary().join(" ")),
        html: Some(finished.html(None).map_err(|error| error.to_string())?),
        proposed_map: finished.proposed_map().map(str::to_owned),
        file_stem: finished.file_stem(),
        csv: finished.csv,
    })
}

fn tone_of(outcome: &OutcomeKind) -> Tone {
    match outcome {
        OutcomeKind::Clear => Tone::Good,
        OutcomeKind::Incomplete(_) | OutcomeKind::Failed => Tone::Caution,
        OutcomeKind::Hit => Tone::Bad,
    }
}
