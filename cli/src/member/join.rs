//! `comity member join`: uses an invitation, or a founder's genesis, to set up a folder in which the member's node can start.

mod agreed_keys;
mod certificates;
mod existing;
mod federation;
mod files;
mod newer_list;
mod node_files;
mod options;
mod own_row;
mod report;

use comity_offline::failure::Failure;

use self::federation::Federation;
pub(super) use self::federation::confirmed_invitation;
use self::files::{CONFIG_FILE, Folders};
pub(crate) use self::options::JoinOptions;
use crate::member::keys_folder;
use crate::node_process;
use crate::session::Session;

pub(super) async fn run(options: JoinOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let folders = Folders::of(&options)?;
    set_up(session, &options, &folders)?;
    if !options.run {
        return Ok(());
    }
    session.output.flush()?;
    node_process::run(&folders.node.join(CONFIG_FILE)).await
}

fn set_up(session: &mut Session<'_>, options: &JoinOptions, folders: &Folders) -> Result<(), Failure> {
    let federation =
        Federation::read(session, &options.invite, options.founder, options.federation.as_deref(), &options.compared)?;
    let (row, status) = match &federation.invitation {
        None => own_row::founder(session, options, &federation.genesis, &folders.keys)?,
        Some(invitation) => {
            if let Some(standing) = existing::recipient_without_authority(invitation, options.member, &folders.node) {
                return newer_list::write(session, invitation, standing, &folders.node);
            }
            keys_folder::apply_replacement(&folders.keys, invitation.list.state.roster())?;
            agreed_keys::ensure_here(invitation, options.member, folders)?;
            own_row::invited(session, options, invitation, &folders.keys)?
        }
    };
    node_files::copy_keys(folders)?;
    let issued = certificates::issue(session, options, folders, &row, &node_files::node_name(folders, status))?;
    node_files::write_all(session, options, &federation, folders, &row, status)?;
    certificates::contexts(options, folders, &row, &federation.genesis_bytes)?;
    report::show(session, options, &federation, folders, &row, status, issued)
}
