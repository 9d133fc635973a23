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
pub(super) use self::federation::{Trust, confirmed_invitation};
use self::files::{CONFIG_FILE, Folders};
pub(crate) use self::options::JoinOptions;
use crate::connection::session::Session;
use crate::members::member::keys_folder;
use crate::node::node_process;

pub(super) async fn run(options: JoinOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    set_up(session, &options)?;
    if !options.run {
        return Ok(());
    }
    session.output.flush()?;
    node_process::run(&options.node_folder().join(CONFIG_FILE)).await
}

fn set_up(session: &mut Session<'_>, options: &JoinOptions) -> Result<(), Failure> {
    let federation = Federation::read(session, &options.invite, options.founder, &options.trust())?;
    if let Some(invitation) = &federation.invitation
        && let Some(standing) = existing::recipient_in(invitation, options.member, &options.node_folder())
    {
        return newer_list::write(session, invitation, standing, &options.node_folder());
    }
    let folders = &Folders::of(options)?;
    let (row, status) = match &federation.invitation {
        None => own_row::founder(session, options, &federation.genesis, &folders.keys)?,
        Some(invitation) => {
            keys_folder::apply_replacement(&folders.keys, invitation.list.state.roster())?;
            agreed_keys::ensure_here(invitation, options.member, folders)?;
            own_row::row_for_invitation(session, options, invitation, &folders.keys)?
        }
    };
    node_files::copy_keys(folders)?;
    let issued = certificates::issue(session, options, folders, &row, &keys_folder::node_name(status.incarnation))?;
    node_files::write_all(session, options, &federation, folders, &row, status)?;
    certificates::contexts(options, folders, &row, &federation.genesis_bytes)?;
    report::show(session, options, &federation, folders, &row, status, issued)
}
