//! Asks before keys or certificates are replaced.

use std::path::PathBuf;

use comity_offline::failure::Failure;

use crate::connection::session::Session;

#[derive(Clone, Copy)]
pub(super) struct Overwrite {
    pub(super) force: bool,
    pub(super) yes: bool,
}

/// Checks for existing files before anything is written. Refuses, or with `--force` asks for confirmation.
pub(super) fn check_overwrite(
    session: &mut Session<'_>,
    files: &[PathBuf],
    word: &str,
    overwrite: Overwrite,
) -> Result<(), Failure> {
    let Some(there) = files.iter().find(|file| file.exists()) else { return Ok(()) };
    if !overwrite.force {
        return Err(Failure::error(format!("{}: already exists; nothing was written", there.display()))
            .next("comity pki show FILE, or repeat this with --force to replace it"));
    }
    session.confirm(
        &format!("{} and its related files will be replaced, which cannot be undone", there.display()),
        word,
        overwrite.yes,
    )
}
