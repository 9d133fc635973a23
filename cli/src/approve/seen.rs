//! Remembers which version of an approval a person saw, so that `approve yes` refuses if it has changed since.

use std::fs;
use std::path::PathBuf;

use comity_client::answer::Approval;
use comity_core::canonical::Hex32;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::session::Session;

/// The file for this approval and context; `None` if there is no state folder.
fn file(session: &Session<'_>, id: &str) -> Option<PathBuf> {
    let context = session.context().ok()?.0;
    let name = Hex32(comity_core::sha256(format!("{context}\n{id}").as_bytes()));
    Some(session.state_folder().ok()?.join("approvals").join(name.to_string()))
}

/// Stores the etag of the version that was shown.
pub(super) fn remember(session: &mut Session<'_>, approval: &Approval) {
    // A node of the first release sends no etag.
    let Some(file) = file(session, &approval.id).filter(|_| !approval.etag.is_empty()) else { return };
    let written = file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&file, &approval.etag));
    if let Err(error) = written {
        session.output.note(&format!(
            "{}: cannot be written: {error}; whether anything changes before you approve is not noticed",
            file.display()
        ));
    }
}

/// Refuses an approval that has changed since this person looked at it.
pub(super) fn ensure_unchanged(session: &Session<'_>, approval: &Approval) -> Result<(), Failure> {
    let seen = file(session, &approval.id).and_then(|file| fs::read_to_string(file).ok());
    if approval.etag.is_empty() || seen.is_none_or(|seen| seen == approval.etag) {
        return Ok(());
    }
    let id = &approval.id;
    let message = format!("approval {id}: what it is about has changed since you looked at it; nothing was approved");
    Err(Failure::new(Exit::Conflict, message).because("APPROVAL_CHANGED").next(format!("comity approve show {id}")))
}

/// Removes the stored etag of a decided approval.
pub(super) fn forget(session: &Session<'_>, id: &str) {
    if let Some(file) = file(session, id) {
        // The file may not exist.
        let _ = fs::remove_file(file);
    }
}
