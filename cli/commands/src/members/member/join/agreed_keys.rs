//! A member that is already in the roster must join with the keys that the roster has. Other keys would need another
//! ballot.

use comity_client::invitation::Invitation;
use comity_core::MemberId;
use comity_core::members::roster::MemberStatus;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::files::{CONFIG_FILE, Folders};
use crate::members::pki::MEMBER_FILE;

/// Refuses, before any file is made, if the roster has keys for this member and the folder has none.
pub(super) fn ensure_here(invitation: &Invitation, member: MemberId, folders: &Folders) -> Result<(), Failure> {
    let folder = &folders.keys;
    let known = invitation.list.state.roster().get(member).filter(|standing| standing.status != MemberStatus::Expelled);
    let Some(known) = known.filter(|_| !folder.join(MEMBER_FILE).exists()) else { return Ok(()) };
    let message = format!(
        "{member} is {} in this coalition, and its keys are not in {}: nothing was created, because the members must \
         accept new keys first",
        known.status,
        folder.display()
    );
    let lost = if invitation.list.state.rules_version() >= 2 {
        "comity-node setup --replace INVITE".to_owned()
    } else {
        format!(
            "comity pki init --member {member} --dir new, and another member's desk officer runs  comity member \
             replace-keys {member} new/{}/{MEMBER_FILE} --next-incarnation --statement TEXT",
            member.to_lowercase()
        )
    };
    let newer_list = if known.row.voting {
        String::new()
    } else {
        format!(". To give its node a newer list, name only the folder of its {CONFIG_FILE} as --dir")
    };
    Err(Failure::new(Exit::Conflict, message)
        .next(format!("name the folder with its keys as --keys; if its node is lost:  {lost}{newer_list}")))
}
