//! `comity list forget`: deletes this machine's memory of the lists that it has verified.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::path::PathBuf;

use clap::Args;
use comity_core::list::export::ListDigest;
use comity_system::known_lists::VerifiedPositions;
use comity_system::roster_files::read_genesis;
use serde::Serialize;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::session::Session;

const COMPARE: &str = "comity list verify FILE --genesis GENESIS --compared DIGEST";

#[derive(Debug, Clone, Args)]
pub struct ForgetOptions {
    /// A digest, SIZE:ROOT, that a second member gave you through a separate channel
    #[arg(long, value_name = "DIGEST")]
    after: ListDigest,
    /// The coalition's founding file
    #[arg(long, value_name = "FILE")]
    genesis: PathBuf,
}

#[derive(Serialize)]
struct ForgottenView {
    has_changed: bool,
    /// The newest position that is still known.
    digest: Option<ListDigest>,
}

pub(super) fn run(session: &mut Session<'_>, options: &ForgetOptions) -> Result<(), Failure> {
    let positions = VerifiedPositions::of(&session.state_folder()?, &read_genesis(&options.genesis)?);
    if positions.read().has(options.after) == Some(false) {
        let problem = "the digest is mistyped, or contradicts what this machine has verified; nothing was forgotten";
        return Err(Failure::new(Exit::Different, problem).next(COMPARE));
    }
    let changed = positions.change(|memory| memory.forget_after(options.after));
    let has_changed = changed.map_err(Failure::unwritable(positions.folder()))?;
    let size = options.after.size;
    session.output.show(&ForgottenView { has_changed, digest: positions.read().newest() }, |_| match has_changed {
        true => format!("This machine has forgotten what it verified after version {size}."),
        false => format!("This machine has verified nothing after version {size}. If it still refuses:  {COMPARE}"),
    })
}
