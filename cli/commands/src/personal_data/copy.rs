//! `comity personal-data copy`.

use std::path::PathBuf;

use clap::Args;
use comity_client::answer::ApplicantCopy;
use comity_console::{Language, applicant_copy};
use comity_core::{RecordId, counted};
use comity_offline::failure::Failure;
use serde_json::json;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct CopyOptions {
    /// The records, as the search names them
    #[arg(required = true, value_name = "RECORD")]
    records: Vec<RecordId>,
    /// The file to write, which must not exist
    #[arg(short = 'O', long, value_name = "FILE")]
    out: PathBuf,
    /// Also the sources, and the authorities that have a dossier
    #[arg(long)]
    with_sources: bool,
}

pub(super) async fn run(mut options: CopyOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let file = options.out.display().to_string();
    // Check the file first, because the node logs the export even if it cannot be written.
    if options.out.symlink_metadata().is_ok() {
        return Err(Failure::usage(format!("{file} already exists: choose another name")));
    }
    options.records.sort();
    options.records.dedup();
    let node = session.node().await?;
    let copy = ApplicantCopy::get(&node, &options.records, options.with_sources).await;
    let copy = copy
        .map_err(|error| CallContext::about("one of the records", "comity personal-data search NAME").refused(error))?;
    let page = applicant_copy(Language::English, &copy).map_err(Failure::error)?;
    comity_system::file::write(&options.out, page.as_bytes(), comity_system::file::PRIVATE)
        .map_err(|error| Failure::error(format!("{file} cannot be written: {error}")))?;
    let banner = copy.marking.as_ref().map(ToString::to_string).unwrap_or_default();
    let view = json!({"file": file, "banner": banner, "records": copy.records.len(), "of_partners": copy.of_partners});
    session.output.show(&view, |_| format!("wrote {file}  {banner}  {}", counted(copy.records.len(), "record")))?;
    if copy.may_be_incomplete {
        session.output.note("it may be incomplete, because this node's database has lost what came after its backup");
    }
    session.output.note("a lawyer must still decide what to withhold before it leaves the ministry");
    Ok(())
}
