//! `comity dossier verify`.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use comity_system::file;
use comity_system::roster_files::read_genesis;
use comity_verdict::{ProvenDossier, Received};

use crate::failure::Failure;
use crate::known_voters::{ComparedOption, OlderOption};
use crate::list::{ProvenEntries, accept_as_current};
use crate::local_time::local_core;
use crate::page::{Page, table};
use crate::session::Session;
use crate::{intake, verdicts};

#[derive(Debug, Clone, Args)]
pub struct VerifyOptions {
    /// The dossier: a folder or a ZIP file
    dir: PathBuf,
    /// The federation's genesis; get it in another way than the dossier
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
}

pub(super) fn run(session: &mut Session<'_>, options: &VerifyOptions) -> Result<(), Failure> {
    let VerifyOptions { dir, genesis: genesis_file, list, report, compared, older } = options;
    report.iter().try_for_each(|report| ensure_free(report, dir, list.as_deref()))?;
    let genesis = Arc::new(read_genesis(genesis_file)?);
    let received = Received::open(dir, |delivery| intake::checked(session.output, dir, delivery))?;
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
        accept_as_current(session, list, &entries, *older).map(|()| entries)
    };
    let newer = list.as_ref().map(&mut current).transpose()?;
    let newer = newer.as_ref().map(ProvenEntries::proven);
    let known = compared.known(session, (&genesis, genesis_file), dir)?;
    let dossier = ProvenDossier::new(&received, &signed, &genesis, known, newer, comity_system::now())?;
    if let Some(path) = report {
        // The report contains the exhibits, which may be classified, so only its owner may read the file.
        file::write(path, dossier.report(verdicts::advised)?.as_bytes(), file::PRIVATE)
            .map_err(|error| Failure::error(format!("{}: cannot be written: {error}", path.display())))?;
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
    verdicts::note(session.output, dossier.caveats);
    session.output.note(&match report {
        Some(path) => format!("the report is in {}: open it in a browser to print it", path.display()),
        None => "for a report to print, add  --report FILE.html".to_owned(),
    });
    Ok(())
}

/// Refuses to replace a file, which may be a report on a court's file, and to write into the dossier, which would then
/// no longer be proven.
fn ensure_free(report: &Path, dossier: &Path, list: Option<&Path>) -> Result<(), Failure> {
    let refused = |problem: &str| Failure::error(format!("{}: {problem}", report.display()));
    if report.symlink_metadata().is_ok() {
        return Err(refused("already exists, and was not changed").next("give --report another name"));
    }
    let folder = file::folder_of(report).canonicalize();
    let folder = folder.map_err(|error| refused(&format!("its folder cannot be opened: {error}")))?;
    let mut proven = list.into_iter().chain([dossier]).filter_map(|path| path.canonicalize().ok());
    if proven.any(|proven| folder.starts_with(proven)) {
        let problem = "it is inside a folder that is being checked, which would then fail every later check";
        return Err(refused(problem).next("give --report a file beside that folder"));
    }
    Ok(())
}
