//! `comity proposal import`: an edited export, or a coalition's own spreadsheet.

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::Args;
use comity_client::answer::Draft;
use comity_core::RecordId;
use comity_offline::failure::Failure;
use comity_offline::page::one_line;

use super::edited_file::{EditedFile, is_export};
use super::missing::MissingRows;
use super::own_rows::{self, OwnRows};
use super::saving::{self, SaveOptions};
use super::selection::drafts_failure;
use crate::connection::session::Session;
use crate::records::own_spreadsheet::{self, MapOptions};

#[derive(Debug, Clone, Args)]
pub(crate) struct ImportOptions {
    /// The spreadsheet: XLSX, XLS, ODS or CSV
    #[arg(value_name = "SPREADSHEET")]
    spreadsheet: PathBuf,
    /// Withdraw the drafts of the export whose rows were deleted from the file
    #[arg(long)]
    withdraw_missing: bool,
    /// Store what differs in the rows of your own spreadsheet that you imported before: all, or only these fields
    #[arg(long, value_name = "FIELD", num_args = 0.., require_equals = true, value_delimiter = ',')]
    #[arg(value_parser = clap::builder::PossibleValuesParser::new(own_rows::names()), requires = "tier")]
    update: Option<Vec<String>>,
    #[command(flatten)]
    save: SaveOptions,
    #[command(flatten)]
    map: MapOptions,
}

pub(super) async fn run(options: ImportOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    if options.map.is_given() && options.withdraw_missing {
        return Err(Failure::usage("--withdraw-missing is for a file that `comity proposal export` wrote"));
    }
    if options.map.is_given() {
        return create(options, session).await;
    }
    let file = EditedFile::read(&options.spreadsheet, options.map.sheet(), &options.map.hints())?;
    for note in file.notes() {
        session.output.note(&one_line(&note));
    }
    let node = session.node_for_long().await?;
    session.output.working("comparing the rows with the drafts");
    if options.withdraw_missing && file.exports().len() > 1 {
        let problem = "has rows of several exports, so all other drafts of each would count as deleted";
        return Err(Failure::error(format!("{}: {problem}", options.spreadsheet.display()))
            .next("import it without --withdraw-missing, then  comity proposal withdraw ID  for each"));
    }
    let (ids, mut exported) = (file.ids(), BTreeMap::new());
    for name in file.exports() {
        exported.extend(Draft::of_export(&node, name).await.map_err(drafts_failure)?.into_iter().map(|it| (it.id, it)));
    }
    if exported.is_empty() {
        let problem =
            "deleted rows cannot be found: the column `export` is gone, or the node does not know that export";
        if options.withdraw_missing {
            return Err(Failure::error(format!("{}: {problem}", options.spreadsheet.display()))
                .next("comity proposal withdraw ID for each, or export again"));
        }
        session.output.note(&format!("warning: {problem}"));
    }
    let others: Vec<RecordId> = ids.iter().copied().filter(|id| !exported.contains_key(id)).collect();
    let mut drafts: Vec<Draft> = exported.into_values().collect();
    let missing = MissingRows::new(&drafts, &ids, options.withdraw_missing);
    if !others.is_empty() {
        drafts.extend(Draft::list(&node, &others).await.map_err(drafts_failure)?);
    }
    drafts.retain(|draft| ids.binary_search(&draft.id).is_ok());
    saving::save(&node, file.compare(&drafts), missing, options.save, session).await.map(drop)
}

async fn create(options: ImportOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let Some(drafts) = own_spreadsheet::read(session, &options.spreadsheet, options.map, is_export).await? else {
        return Ok(());
    };
    let node = session.node_for_long().await?;
    session.output.working("comparing the rows with the drafts");
    let own = OwnRows { update: options.update.as_deref(), with_values: options.save.dry_run };
    let rows = own.rows(&node, drafts).await?;
    if rows.iter().any(|row| row.id.is_some()) {
        session.output.note(
            "the draft of a row that you have deleted, hidden or struck out stays until you withdraw it. So does that of a row which \
             counts as new, because you have corrected its name, its reference, or without one its date of birth",
        );
    }
    saving::save(&node, rows, MissingRows::default(), options.save, session).await.map(drop)
}
