//! `comity list starting-point` and `comity list forget`: set what a reader knows of the list.

use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::answer::ListStatus;
use comity_client::known_lists::VerifiedPositions;
use comity_client::read_genesis;
use comity_core::canonical;
use comity_core::export::ListDigest;
use comity_core::export::StartingPoint;
use serde::Serialize;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::refusal::Asked;
use crate::session::Session;

const COMPARE: &str = "comity list verify FILE --genesis GENESIS --compared DIGEST";

#[derive(Debug, Clone, Args)]
pub(crate) struct StartingPointOptions {
    /// The file to write. Readers look for the name of their genesis file with .start after it
    #[arg(short = 'O', long, value_name = "FILE", default_value = "genesis.json.start")]
    out: PathBuf,
    /// Replace the file if it exists
    #[arg(long)]
    force: bool,
}

#[derive(Debug, Clone, Args)]
pub(crate) struct ForgetOptions {
    /// A digest, SIZE:ROOT, that a second member gave you through a separate channel
    #[arg(long, value_name = "DIGEST")]
    after: ListDigest,
    /// The federation's genesis file
    #[arg(long, value_name = "FILE")]
    genesis: PathBuf,
}

#[derive(Serialize)]
struct WrittenView<'a> {
    file: &'a Path,
    digest: ListDigest,
}

#[derive(Serialize)]
struct ForgottenView {
    has_changed: bool,
    /// The newest position that is still known.
    digest: Option<ListDigest>,
}

pub(super) async fn write(session: &mut Session<'_>, options: &StartingPointOptions) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = Asked::about("list", "comity node status");
    let status = ListStatus::get(&node).await.map_err(|error| asked.refused(error))?;
    let nothing =
        || Failure::new(Exit::NoQuorum, "the members have not agreed on a position").next("comity list status");
    let (file, digest) = (options.out.as_path(), status.agreed_digest.ok_or_else(nothing)?);
    let bytes = [canonical::to_vec(&StartingPoint::new(node.genesis(), digest)), vec![b'\n']].concat();
    session.write_new(file, &bytes, options.force)?;
    session
        .output
        .show(&WrittenView { file, digest }, |_| format!("{}: the starting point {digest}", file.display()))?;
    session.output.note("next:  hand it out with the genesis, and never in the published folder");
    Ok(())
}

pub(super) fn forget(session: &mut Session<'_>, options: &ForgetOptions) -> Result<(), Failure> {
    let positions = VerifiedPositions::of(&session.state_folder()?, &read_genesis(&options.genesis)?);
    if positions.read().has(options.after) == Some(false) {
        let problem = "the digest is mistyped, or contradicts what this machine has verified; nothing was forgotten";
        return Err(Failure::new(Exit::Different, problem).next(COMPARE));
    }
    let changed = positions.change(|memory| memory.forget_after(options.after));
    let has_changed = changed.map_err(Failure::unwritable(positions.folder()))?;
    let size = options.after.size;
    session.output.show(&ForgottenView { has_changed, digest: positions.read().newest() }, |_| match has_changed {
        true => format!("This machine has forgotten what it verified after position {size}."),
        false => format!("This machine has verified nothing after position {size}. If it still refuses:  {COMPARE}"),
    })
}
