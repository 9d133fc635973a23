//! `comity proposal import`: an edited export, or a coalition's own spreadsheet.

use std::path::PathBuf;

use clap::Args;
use comity_client::answer::{Draft, DraftWrite};

use super::edited_file::{EditedFile, is_export};
use super::report::{Row, RowResult};
use super::saving::{self, SaveOptions};
use super::selection::refused;
use crate::failure::Failure;
use crate::own_spreadsheet::{self, MapOptions};
use crate::page::one_line;
use crate::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct ImportOptions {
    /// The spreadsheet: XLSX, XLS, ODS or CSV
    #[arg(value_name = "SPREADSHEET")]
    spreadsheet: PathBuf,
    #[command(flatten)]
    save: SaveOptions,
    #[command(flatten)]
    map: MapOptions,
}

pub(super) async fn run(options: ImportOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    if options.map.is_given() {
        return create(options, session).await;
    }
    let file = EditedFile::read(&options.spreadsheet, options.map.sheet(), &options.map.hints())?;
    for note in file.notes() {
        session.output.note(&one_line(&note));
    }
    let node = session.node_for_long().await?;
    session.output.working("comparing the rows with the drafts");
    let ids = file.ids();
    let drafts = if ids.is_empty() { Vec::new() } else { Draft::list(&node, &ids).await.map_err(refused)? };
    saving::save(&node, file.compare(&drafts), options.save, session).await
}

async fn create(options: ImportOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let Some(drafts) = own_spreadsheet::read(session, &options.spreadsheet, options.map, is_export).await? else {
        return Ok(());
    };
    let rows = drafts.into_iter().map(|draft| Row {
        row: Some(draft.row),
        name: draft.proposal.subject.primary_name().to_owned(),
        result: RowResult::Created,
        write: Some(DraftWrite::Create { key: draft.key, proposal: draft.proposal }),
        ..Row::default()
    });
    saving::save(&session.node_for_long().await?, rows.collect(), options.save, session).await
}
