//! Gives a recipient's node the list of a newer invitation.

use std::io;
use std::path::Path;

use comity_client::invitation::Invitation;
use comity_core::members::roster::MemberState;
use comity_offline::failure::Failure;
use comity_system::known_lists::compared_file;
use serde::Serialize;

use super::existing;
use super::files::{CONFIG_FILE, LIST_FILE, not_written, write_list};
use crate::connection::session::Session;
use crate::members::member::invite::CommandsView;

/// Writes the invitation's list for a recipient's node, and no other file.
pub(super) fn write(
    session: &mut Session<'_>,
    invitation: &Invitation,
    standing: &MemberState,
    folder: &Path,
) -> Result<(), Failure> {
    let (config, list) = (folder.join(CONFIG_FILE), folder.join(LIST_FILE));
    let known = existing::ensure_fits(&config, &standing.row, standing.incarnation)?;
    write_list(invitation, &list)?;
    give_to_node(&list, &config).map_err(|error| not_written(&list, &error))?;
    let compared = compared_file(&list);
    if compared.exists() {
        give_to_node(&compared, &config).map_err(|error| not_written(&compared, &error))?;
    }
    let view = RenewedView {
        member: standing.row.member.to_string(),
        federation: invitation.genesis.federation().to_string(),
        config: config.display().to_string(),
        list: list.display().to_string(),
        commands: CommandsView::of(&invitation.list),
    };
    session.output.show(&view, |_| {
        format!(
            "{}: the list for the node of {}; {}, {}",
            view.list,
            view.member,
            view.commands.count(),
            view.commands.replayed()
        )
    })?;
    session.output.note(&format!("{}: {known}", view.config));
    Ok(())
}

/// A list that root wrote gets the owner and mode of the configuration, which the node can read.
#[cfg(unix)]
fn give_to_node(list: &Path, config: &Path) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt as _, fchown};
    let file = std::fs::File::open(list)?;
    let (opened, named, wanted) = (file.metadata()?, list.symlink_metadata()?, config.metadata()?);
    if (opened.dev(), opened.ino(), opened.nlink()) != (named.dev(), named.ino(), 1) {
        return Err(io::Error::other("it was replaced by a link"));
    }
    if opened.uid() != 0 {
        return Ok(());
    }
    fchown(&file, Some(wanted.uid()), Some(wanted.gid()))?;
    file.set_permissions(std::os::unix::fs::PermissionsExt::from_mode(wanted.mode() & 0o666))
}

#[cfg(not(unix))]
fn give_to_node(_: &Path, _: &Path) -> io::Result<()> {
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct RenewedView {
    member: String,
    federation: String,
    config: String,
    list: String,
    #[serde(flatten)]
    commands: CommandsView,
}
