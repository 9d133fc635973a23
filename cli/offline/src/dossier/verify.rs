//! `comity dossier verify`.

use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use comity_system::roster_files::read_genesis;
use comity_verdict::{ProvenDossier, ReceivedDossier, TodaysList};

use crate::failure::Failure;
use crate::known_voters::{ComparedOption, MaxAgeOption, OlderOption};
use crate::list::{ProvenEntries, accept_as_current};
use crate::local_time::local_core;
use crate::page::{Page, table};
use crate::session::Session;
use crate::{intake, verdicts};

#[derive(Debug, Clone, Args)]
pub struct VerifyOptions {
    /// The dossier: a folder or a ZIP file
    dir: PathBuf,
    /// The coalition's founding file; get it in another way than the dossier
    #[arg(long, value_name = "FILE")]
    genesis: PathBuf,
    /// Today's published folder or its proof.json, which says what has changed since, and whether the key was revoked
    #[arg(long, value_name = "LIST")]
    list: Option<PathBuf>,
    /// Write a new HTML file for printing, with the entry, its voters and its measures as the proof has them
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
    #[command(flatten)]
    compared: ComparedOption,
    #[command(flatten)]
    older: OlderOption,
    #[command(flatten)]
    max_age: MaxAgeOption,
}

pub(super) fn run(session: &mut Session<'_>, options: &VerifyOptions) -> Result<(), Failure> {
    let VerifyOptions { dir, genesis: genesis_file, list, report, compared, older, max_age } = options;
    if let Some(report) = report {
        verdicts::ensure_free(report, list.as_deref().into_iter().chain([dir.as_path()]))?;
    }
    let genesis = Arc::new(read_genesis(genesis_file)?);
    let received = ReceivedDossier::open(dir, |delivery| intake::check_delivery(session.output, dir, delivery))?;
    let signed = received.signed(&genesis)?;
    session.output.working("verifying the list");
    let mut current = |list: &PathBuf| {
        let known = compared.known(session, (&genesis, genesis_file), list)?;
        let entries = if list.is_file() {
            ProvenEntries::of_file(list, &genesis, &known)?
        } else {
            ProvenEntries::of(list, &genesis, &known)?
        };
        if let Some(warning) = entries.warning(list) {
            session.output.note(&format!("warning: {warning}"));
        }
        accept_as_current(session, list, (&entries, &known), *older)?;
        let doubts = max_age.standing(entries.proven().list(), &known).doubts;
        Ok::<_, Failure>((entries, doubts))
    };
    let newer = list.as_ref().map(&mut current).transpose()?;
    let newer = newer.as_ref().map(|(entries, doubts)| TodaysList { proven: entries.proven(), doubts });
    let known = compared.known(session, (&genesis, genesis_file), dir)?;
    let dossier = ProvenDossier::new(&received, &signed, &genesis, known, newer, comity_system::now())?;
    if let Some(path) = report {
        verdicts::write_report(session.output, path, &dossier.report(verdicts::advice_text)?)?;
    }
    session.output.show(&dossier, |style| {
        let mut page = Page::new(style);
        page.heading(&dossier.heading(local_core));
        dossier.fields(local_core).into_iter().for_each(|(label, lines)| page.fields(label, lines));
        let changes = dossier.change_rows(local_core);
        if !changes.is_empty() {
            page.heading("CHANGED SINCE");
            let rows =
                changes.into_iter().map(|row| vec![row.what, row.before.join(" | "), row.after.join(" | "), row.by]);
            table(style, &["WHAT", "BEFORE", "AFTER", "BY"], rows.collect()).lines().for_each(|line| page.line(line));
        }
        page.heading("What was checked");
        dossier.checked(local_core).into_iter().for_each(|(label, lines)| page.fields(label, lines));
        page.finish()
    })?;
    let message = format!("{}: {}", dir.display(), dossier.heading(local_core));
    let advice = dossier.advice();
    verdicts::note(session.output, dossier.caveats);
    if report.is_none() {
        session.output.note("for a report to print, add  --report FILE.html");
    }
    verdicts::ensure_reliable(dossier.verdict, message, advice)
}
