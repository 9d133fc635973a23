//! A member's folder of keys that is kept away from its node, and the replacement of the node that may wait in it.

use std::fs;
use std::path::{Path, PathBuf};

use comity_core::MemberId;
use comity_core::members::roster::{MemberState, Roster};
use comity_identity::key_file;
use comity_identity::pki::{AUTHORITY_CERTIFICATE_FILE, AUTHORITY_KEY_FILE};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::roster_files::read_row;

use crate::members::member::submit::COMMAND_FILE;
use crate::members::pki::{DECISION_KEY_FILE, MEMBER_FILE, NODE_KEY_FILE, console_authority};

/// The subfolder with the next node's keys and the signed command, until the members have accepted it.
pub(super) const REPLACEMENT_FOLDER: &str = "replacement";

/// The member's folder in that of `--keys`, or that folder itself if it has a member's files.
pub(super) fn of(keys: &Path, member: MemberId) -> PathBuf {
    let is_own =
        [MEMBER_FILE, AUTHORITY_CERTIFICATE_FILE, DECISION_KEY_FILE].iter().any(|name| keys.join(name).exists());
    if is_own { keys.to_owned() } else { keys.join(member.to_lowercase()) }
}

/// The name in the certificate of a member's node with this number.
pub(super) fn node_name(incarnation: u32) -> String {
    format!("node-{incarnation}")
}

/// The member's entry in the roster, if that has the node key of the signed replacement in `replacement`.
pub(super) fn accepted_member_state<'a>(
    replacement: &Path,
    roster: &'a Roster,
) -> Result<Option<&'a MemberState>, Failure> {
    let row = read_row(&replacement.join(MEMBER_FILE))?;
    Ok(roster.get(row.member).filter(|standing| standing.row.node_key == row.node_key))
}

/// Moves the keys of an accepted replacement into the member's folder, and the former ones into a subfolder. If this is interrupted,
/// it can be repeated.
pub(super) fn apply_replacement(folder: &Path, roster: &Roster) -> Result<(), Failure> {
    let replacement = folder.join(REPLACEMENT_FOLDER);
    let command = replacement.join(COMMAND_FILE);
    if !command.exists() {
        return Ok(());
    }
    let Some(standing) = accepted_member_state(&replacement, roster)? else { return Err(not_submitted(&command)) };
    let former_name = node_name(standing.incarnation.saturating_sub(1));
    let former = folder.join(format!("former-{former_name}"));
    // A new authority says that somebody else may have the old machine, and with it the console's key.
    let new_root = replacement.join(AUTHORITY_CERTIFICATE_FILE);
    if new_root.exists() && !is_same(&folder.join(AUTHORITY_CERTIFICATE_FILE), &new_root) {
        console_authority::delete(folder)?;
    }
    for name in [AUTHORITY_KEY_FILE, AUTHORITY_CERTIFICATE_FILE, DECISION_KEY_FILE, NODE_KEY_FILE, MEMBER_FILE] {
        let (new, current) = (replacement.join(name), folder.join(name));
        if new.exists() {
            if current.exists() && !is_same(&current, &new) {
                copy(&current, &former.join(name))?;
            }
            copy(&new, &current)?;
        }
    }
    // It must not be renewed any more. The folder of issued certificates still has it, for a revocation.
    let certificate = folder.join(format!("node-{former_name}.pem"));
    if certificate.exists() {
        fs::remove_file(&certificate).map_err(|error| not_deleted(&certificate, &error))?;
    }
    fs::remove_file(&command)
        .and_then(|()| fs::remove_dir_all(&replacement))
        .map_err(|error| not_deleted(&replacement, &error))
}

pub(super) fn not_submitted(command: &Path) -> Failure {
    let message = format!("the invitation is from before {} was submitted", command.display());
    Failure::new(Exit::Conflict, message).next(format!(
        "ask another member's administrator for  comity member submit {COMMAND_FILE}, and then for a new invitation"
    ))
}

pub(super) fn not_deleted(path: &Path, error: &std::io::Error) -> Failure {
    Failure::error(format!("{}: cannot be deleted: {error}", path.display()))
}

/// Copies a key or a public file as it is, so that an encrypted key stays encrypted.
pub(super) fn copy(from: &Path, to: &Path) -> Result<(), Failure> {
    let copied = if is_key(from) {
        key_file::read_private(from).and_then(|bytes| key_file::write_private(to, &bytes, true))
    } else {
        key_file::read_public(from).and_then(|bytes| key_file::write_public(to, &bytes, true))
    };
    copied.map_err(Failure::error)
}

pub(super) fn is_same(one: &Path, other: &Path) -> bool {
    fn agree<T: PartialEq, E>(both: [Result<T, E>; 2]) -> bool {
        matches!(both, [Ok(one), Ok(other)] if one == other)
    }
    if is_key(one) {
        agree([one, other].map(key_file::read_private))
    } else {
        agree([one, other].map(key_file::read_public))
    }
}

fn is_key(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "key")
}
