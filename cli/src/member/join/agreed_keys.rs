//! A member that is already in the roster must join with the keys that the roster has. Other keys would need another
//! ballot.

use std::path::PathBuf;

use comity_client::invitation::Invitation;
use comity_core::MemberId;
use comity_core::genesis::RosterMember;
use comity_core::roster::{MemberStatus, Standing};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::roster_files::read_row;

use super::files::{CONFIG_FILE, Folders};
use crate::pki::MEMBER_FILE;

/// Refuses, before any file is made, if the roster has keys for this member and the folder has none.
pub(super) fn ensure_here(invitation: &Invitation, member: MemberId, folders: &Folders) -> Result<(), Failure> {
    let folder = &folders.keys;
    let known = invitation.list.state.roster().get(member).filter(|standing| standing.status != MemberStatus::Expelled);
    let Some(known) = known.filter(|_| !folder.join(MEMBER_FILE).exists()) else { return Ok(()) };
    let message = format!(
        "{member} is {} in this federation, and its keys are not in {}: nothing was created, because the members must accept new keys first",
        known.status,
        folder.display()
    );
    let failure = Failure::new(Exit::Conflict, message);
    if folders.are_apart() {
        return Err(failure.next(
            "name the folder with its keys as --keys; if its node is lost:  comity-node setup --replace INVITE",
        ));
    }
    let Standing { row, .. } = known;
    Err(match find(row) {
        // A recipient may keep its keys in another folder than its node.
        there if !row.voting && there.as_ref().is_none_or(|there| !there.join(CONFIG_FILE).exists()) => {
            let keys = there.map_or_else(|| format!("the one with its {MEMBER_FILE}"), |there| there.display().to_string());
            failure.next(format!(
                "comity member join ... --member {member} --endpoint {} --dir DIR, where DIR has the {CONFIG_FILE} of its node; only if it has no \
                 node yet, DIR is {keys}. If the keys are lost: docs/recovery in the source",
                row.endpoint
            ))
        }
        Some(there) => failure.next(format!(
            "comity member join ... --member {member} --endpoint {} --dir {}",
            row.endpoint,
            there.display()
        )),
        None if invitation.list.state.rules_version() >= 2 => failure.next(format!(
            "comity member join ... --member {member} --endpoint {} --dir DIR, where DIR has the {MEMBER_FILE} with decision key {}; if that is lost:  comity member replace-node INVITE --member {member} --recovery-key FILE",
            row.endpoint, row.decision_key
        )),
        None => failure.next(format!(
            "comity member join ... --member {member} --endpoint {} --dir DIR, where DIR has the {MEMBER_FILE} with decision key {}; if that is lost:  comity pki init --member {member} --dir new, and another member's operator runs  comity member replace-keys {member} \
             new/{}/{MEMBER_FILE} --next-incarnation --statement TEXT",
            row.endpoint,
            row.decision_key,
            member.to_lowercase()
        )),
    })
}

/// Looks for the keys of this row in the current folder and its subfolders.
fn find(row: &RosterMember) -> Option<PathBuf> {
    let name = row.member.to_lowercase();
    let below = std::fs::read_dir(".").ok()?.filter_map(|entry| entry.ok().map(|entry| entry.file_name()));
    let below = below.take(1_000).map(PathBuf::from).collect::<Vec<_>>();
    let places = below.iter().map(|folder| folder.join(&name)).chain(below.iter().cloned()).chain([PathBuf::from(".")]);
    places.into_iter().find(|folder| {
        let path = folder.join(MEMBER_FILE);
        path.is_file() && read_row(&path).is_ok_and(|found| found.decision_key == row.decision_key)
    })
}
