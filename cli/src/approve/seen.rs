//! Remembers which version of an approval a person saw, so that `approve yes` refuses if it has changed since.

use std::fs;
use std::path::PathBuf;

use comity_client::answer::Approval;
use comity_core::approval::ApprovalId;
use comity_core::canonical::Hex32;
use comity_core::reason::Reason;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::session::Session;

/// The file for this approval and context; `None` if there is no state folder.
fn file(session: &Session<'_>, id: &ApprovalId) -> Option<PathBuf> {
    let context = session.context().ok()?.0;
    let name = Hex32(comity_core::sha256(format!("{context}\n{id}").as_bytes()));
    Some(session.state_folder().ok()?.join("approvals").join(name.to_string()))
}

/// Identifies what was shown. A node of the first release sends no etag.
fn version(approval: &Approval) -> Option<String> {
    if !approval.etag.is_empty() {
        return Some(approval.etag.clone());
    }
    let unknown = approval.details_json.as_ref().filter(|_| approval.has_unknown_details())?;
    Some(Hex32(comity_core::sha256(unknown.to_string().as_bytes())).to_string())
}

/// Stores which version was shown.
pub(super) fn remember(session: &mut Session<'_>, approval: &Approval) {
    let Some((file, version)) = file(session, &approval.id).zip(version(approval)) else { return };
    let written = file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&file, version));
    if let Err(error) = written {
        session.output.note(&format!(
            "{}: cannot be written: {error}; whether anything changes before you approve is not noticed",
            file.display()
        ));
    }
}

/// Refuses an approval that has changed since this person looked at it.
///
/// INVARIANT: details that this version cannot read are only approved after they were shown whole.
pub(super) fn ensure_shown(session: &Session<'_>, approval: &Approval) -> Result<(), Failure> {
    let id = &approval.id;
    let seen = file(session, id).and_then(|file| fs::read_to_string(file).ok());
    compare(id, seen, version(approval), approval.has_unknown_details())
}

fn compare(id: &ApprovalId, seen: Option<String>, now: Option<String>, is_unknown: bool) -> Result<(), Failure> {
    let failure = |problem: &str| {
        let message = format!("approval {id}: {problem}; nothing was approved");
        Failure::new(Exit::Conflict, message).next(format!("comity approve show {id}"))
    };
    match (seen, now) {
        (Some(seen), Some(now)) if seen != now => {
            Err(failure("what it is about has changed since you looked at it").because(Reason::ApprovalChanged))
        }
        (None, _) if is_unknown => {
            Err(failure("it has details that this version of comity does not know: read them first"))
        }
        _ => Ok(()),
    }
}

/// Removes the stored etag of a decided approval.
pub(super) fn forget(session: &Session<'_>, id: &ApprovalId) {
    if let Some(file) = file(session, id) {
        // The file may not exist.
        let _ = fs::remove_file(file);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_details_are_approved_only_as_they_were_shown() {
        let id = "A-7K3M9QXT".parse().unwrap();
        let is_allowed = |seen: Option<&str>, is_unknown| {
            compare(&id, seen.map(str::to_owned), Some("2".to_owned()), is_unknown).is_ok()
        };
        assert_eq!([None, Some("1"), Some("2")].map(|seen| is_allowed(seen, true)), [false, false, true]);
        assert_eq!([None, Some("1"), Some("2")].map(|seen| is_allowed(seen, false)), [true, false, true]);
    }
}
