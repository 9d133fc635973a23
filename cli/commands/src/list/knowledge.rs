//! `comity list starting-point`: gives new readers the present position of the list.

use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::answer::ListStatus;
use comity_core::list::export::ListDigest;
use comity_core::list::export::StartingPoint;
use comity_core::values::canonical;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct StartingPointOptions {
    /// The file to write. Readers look for the name of their founding file with .start after it
    #[arg(short = 'O', long, value_name = "FILE", default_value = "genesis.json.start")]
    out: PathBuf,
    /// Replace the file if it exists
    #[arg(long)]
    force: bool,
}

#[derive(Serialize)]
struct WrittenView<'a> {
    file: &'a Path,
    digest: ListDigest,
}

pub(super) async fn write(session: &mut Session<'_>, options: &StartingPointOptions) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("list", "comity node status");
    let status = ListStatus::get(&node).await.map_err(|error| asked.refused(error))?;
    let nothing = || {
        Failure::new(Exit::NoQuorum, "the members have not confirmed any version of the list for publication")
            .next("comity list status")
    };
    let (file, digest) = (options.out.as_path(), status.agreed_digest.ok_or_else(nothing)?);
    let bytes = [canonical::to_vec(&StartingPoint::new(node.genesis(), digest)), vec![b'\n']].concat();
    session.write_new(file, &bytes, options.force)?;
    session
        .output
        .show(&WrittenView { file, digest }, |_| format!("{}: the trusted checkpoint {digest}", file.display()))?;
    session.output.note("next:  hand it out with the founding file, and never in the published folder");
    Ok(())
}
