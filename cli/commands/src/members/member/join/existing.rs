//! Checks that an existing configuration belongs to the node that joins. It is never changed.

use std::fs;
use std::path::Path;

use comity_client::invitation::Invitation;
use comity_core::MemberId;
use comity_core::members::genesis::RosterMember;
use comity_core::members::roster::{MemberState, MemberStatus};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::files::{CONFIG_FILE, LIST_FILE};

/// The recipient whose node is set up in this folder for this federation.
pub(super) fn recipient_in<'a>(invitation: &'a Invitation, member: MemberId, folder: &Path) -> Option<&'a MemberState> {
    let standing = invitation.list.state.roster().get(member)?;
    let config = read(&folder.join(CONFIG_FILE));
    let setting = |name: &str| config.get(name).and_then(toml::Value::as_str);
    let is_its_node = setting("member")?.parse::<MemberId>().ok()? == member
        && fs::read(folder.join(setting("genesis")?)).ok()? == invitation.genesis_bytes;
    let is_recipient = !standing.row.voting && standing.status != MemberStatus::Expelled;
    (is_recipient && is_its_node).then_some(standing)
}

/// Empty if the file cannot be read.
fn read(config: &Path) -> toml::Table {
    fs::read_to_string(config).ok().and_then(|text| text.parse().ok()).unwrap_or_default()
}

/// Checks an existing configuration, and returns a note for the user.
///
/// # Errors
/// It belongs to a node of this member that was replaced.
pub(super) fn ensure_fits(config: &Path, row: &RosterMember, incarnation: u32) -> Result<&'static str, Failure> {
    let table = read(config);
    let found = table.get("incarnation").and_then(toml::Value::as_integer).unwrap_or(1);
    if found != i64::from(incarnation) {
        let message = format!(
            "{}: it is for node {found} of {}, but the member list has node {incarnation}",
            config.display(),
            row.member
        );
        return Err(Failure::new(Exit::Conflict, message).next(format!(
            "set incarnation = {incarnation} in it, before the first [section], move consensus.db and checkpoints.db out of its data folder, and \
             repeat this"
        )));
    }
    Ok(match table.get("bootstrap").and_then(toml::Value::as_str) {
        _ if row.voting => "already exists and was not changed",
        Some(LIST_FILE) => "already exists and was not changed; a running node loads the newer list automatically",
        _ => {
            "already exists and was not changed. For its node to load the newer list, put  bootstrap = \"list.json\"  into it, before the first \
             [section], and restart the node"
        }
    })
}
