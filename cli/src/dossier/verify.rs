//! `comity dossier verify`.

use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use comity_client::read_genesis;
use comity_verdict::{ProvenDossier, Received};

use crate::failure::Failure;
use crate::known_voters::{ComparedOption, OlderOption};
use crate::list::{ProvenEntries, accept_as_current};
use crate::page::{Page, table};
use crate::session::Session;
use crate::{intake, verdicts, when};

#[derive(Debug, Clone, Args)]
pub(crate) struct VerifyOptions {
    /// The dossier: a folder or a ZIP file
    dir: PathBuf,
    /// The federation's genesis; get it in another way than the dossier
    #[arg(long, value_name = "FILE")]
    genesis: PathBuf,
    /// Today's published folder or its proof.json, which says what has changed since, and whether the key was revoked
    #[arg(long, value_name = "LIST")]
    list: Option<PathBuf>,
    #[command(flatten)]
    compared: ComparedOption,
    #[command(flatten)]
    older: OlderOption,
}

pub(super) fn run(session: &mut Session<'_>, options: &VerifyOptions) -> Result<(), Failure> {
    let VerifyOptions { dir, genesis: genesis_file, list, compared, older } = options;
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
    session.output.show(&dossier, |style| {
        let mut page = Page::new(style);
        page.heading(&dossier.heading(when::local_core));
        dossier.fields(when::local_core).into_iter().for_each(|(label, lines)| page.fields(label, lines));
        let changes = dossier.change_rows(when::local_core);
        if !changes.is_empty() {
            page.heading("CHANGED SINCE");
            let rows =
                changes.into_iter().map(|row| vec![row.what, row.before.join(" | "), row.after.join(" | "), row.by]);
            table(style, &["WHAT", "BEFORE", "AFTER", "BY"], rows.collect()).lines().for_each(|line| page.line(line));
        }
        page.heading("What was checked");
        dossier.checked(when::local_core).into_iter().for_each(|(label, lines)| page.fields(label, lines));
        page.finish()
    })?;
    verdicts::note(session.output, dossier.caveats);
    Ok(())
}
