//! `comity audit readers`: who here has read a partner's record, for that partner's auditor.

use std::collections::BTreeSet;
use std::path::PathBuf;

use clap::Args;
use comity_client::accesses::NotRead;
use comity_client::answer::DisplayNames;
use comity_client::log_trust::NotProven;
use comity_client::readers::{NoReport, OwnReaders, Reader, ReadersReport};
use comity_core::{RecordId, RecordKind};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::in_shell;
use comity_system::file::create_private;
use serde::Serialize;

use super::sections::Sections;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::typed;

#[derive(Debug, Clone, Args)]
pub(crate) struct ReadersOptions {
    /// The partner's record, also if it was recalled
    #[arg(value_parser = typed::word::<RecordId>)]
    record: RecordId,
    /// Write the report into this new file. The log gets its SHA-256
    #[arg(short = 'O', long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// The readers whose names the file gives, as desk-1,desk-7 [default: only numbers]
    #[arg(long, value_name = "PEOPLE", value_delimiter = ',', requires = "out")]
    name: Vec<String>,
}

#[derive(Debug, Serialize)]
struct ReadersView<'a> {
    #[serde(flatten)]
    report: &'a ReadersReport,
    /// Whose the numbers are. The file does not have this.
    people: &'a [String],
    has_later_accesses: bool,
}

pub(super) async fn run(session: &mut Session<'_>, options: ReadersOptions) -> Result<(), Failure> {
    let ReadersOptions { record, out, name } = options;
    if let Some(out) = out.as_ref().filter(|out| out.exists()) {
        return Err(Failure::error(format!("{}: already exists", out.display())).next("name a new file after -O"));
    }
    let node = session.node().await?;
    let found = OwnReaders::find(&node, record).await.map_err(|error| no_report(record, error))?;
    let named: BTreeSet<String> = name.into_iter().collect();
    let originator = record.originator();
    let mut next = format!("next:  comity audit readers {record} -O FILE, for the auditor of {originator}");
    if let Some(out) = &out {
        let display_names = DisplayNames::get(&node).await.map_err(|error| no_report(record, error.into()))?;
        let file = found.clone().into_file(&node, &named, &display_names).await;
        create_private(out, &file.map_err(|error| no_report(record, error))?).map_err(Failure::unwritable(out))?;
        let out = in_shell(&out.display().to_string());
        next = format!("written: {out}. Hand it to the auditor of {originator}, and to nobody else");
    }
    let OwnReaders { report, people, has_later_accesses } = &found;
    session.output.show(&ReadersView { report, people, has_later_accesses: *has_later_accesses }, |style| {
        let mut page = Sections::new(style, &format!("Readers of {record} at {}", report.party));
        let whose = |reader: &Reader| {
            let person = people.get(reader.number - 1).cloned().unwrap_or_default();
            if named.contains(&person) { format!("{person}, named in the file") } else { person }
        };
        show(&mut page, "The file has numbers in place of the people", report, whose);
        if *has_later_accesses {
            page.line(
                "  INCOMPLETE: it was read since then. Those accesses count once other members have countersigned them",
            );
        }
        page.finish()
    })?;
    session.output.note(&next);
    Ok(())
}

/// Adds a report: its readers, how far it reaches, and what it lacks.
pub(super) fn show(page: &mut Sections, title: &str, report: &ReadersReport, who: impl Fn(&Reader) -> String) {
    let row = |reader: &Reader| {
        let exported = if reader.has_exported { "yes" } else { "no" };
        let [first, last] = [reader.first_day, reader.last_day].map(|day| day.to_string());
        [reader.number.to_string(), who(reader), reader.saw.as_str().to_owned(), exported.to_owned(), first, last]
    };
    let headings = ["READER", "WHO", "SAW AT MOST", "EXPORTED", "FIRST DAY", "LAST DAY"];
    page.table(title, headings, report.readers.iter().map(row).collect());
    let ReadersReport { party, checkpoint, until_day, .. } = report;
    if report.readers.is_empty() {
        page.line("");
        page.line(&format!("The log of {party} has no reader"));
    }
    let root = crate::connection::wire::digits(&checkpoint.root.to_string());
    page.line(&format!(
        "  up to {until_day} (UTC): {} log entries of {}, root {root}",
        checkpoint.size, checkpoint.origin
    ));
    if report.record.kind() == RecordKind::Proposal {
        page.line("  If it was adopted, those who read only its entry on the public list are not counted");
    }
    if report.lacks_archives {
        page.line("  INCOMPLETE: archives of that log were not at its node, and were not read");
    }
    if let Some(day) = report.loss_day {
        page.line(&format!("  INCOMPLETE: a part of that log was declared lost on {day}"));
    }
}

fn no_report(record: RecordId, error: NoReport) -> Failure {
    let message = format!("no report on {record}: {error}");
    match error {
        NoReport::Call(error)
        | NoReport::NotRead(NotRead::Call(error))
        | NoReport::NotProven(NotProven::Call(error)) => {
            CallContext::about("access log", "comity node status").refused(error)
        }
        NoReport::NotRead(_) | NoReport::NotProven(_) => {
            Failure::new(Exit::VerificationFailed, message).next("comity audit verify")
        }
        NoReport::OwnRecord => Failure::usage(message).next(format!("comity audit who-saw {record}")),
        NoReport::NeverReceived => Failure::new(Exit::NotFound, message).next("ask its originator for the id"),
        NoReport::TooFewCosigners => Failure::error(message).next("comity audit witnesses, then the same again"),
        NoReport::NoReader(_) => Failure::usage(message).next(format!("comity audit readers {record}")),
    }
}
