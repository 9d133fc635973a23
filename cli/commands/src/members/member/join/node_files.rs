//! The node's folder: its configuration, the genesis, the list, and copies of the two signing keys that it uses.

use comity_core::members::genesis::RosterMember;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::existing;
use super::federation::Federation;
use super::files::{CONFIG_FILE, Folders, GENESIS_FILE, LIST_FILE, write, write_list};
use super::options::JoinOptions;
use super::own_row::RosterStatus;
use crate::connection::session::Session;
use crate::members::member::keys_folder;
use crate::members::pki::{DECISION_KEY_FILE, MEMBER_FILE, NODE_KEY_FILE};

/// Copies what the node needs from the folder of keys. It never replaces another node's keys.
pub(super) fn copy_keys(folders: &Folders) -> Result<(), Failure> {
    for name in [NODE_KEY_FILE, DECISION_KEY_FILE] {
        let (from, to) = (folders.keys.join(name), folders.node.join(name));
        if !to.exists() {
            keys_folder::copy(&from, &to)?;
        } else if !keys_folder::is_same(&from, &to) {
            let message =
                format!("{}: it is not the key in {}, and was not changed", to.display(), folders.keys.display());
            return Err(Failure::new(Exit::Conflict, message).next("comity member join ... --dir ANOTHER"));
        }
    }
    keys_folder::copy(&folders.keys.join(MEMBER_FILE), &folders.node.join(MEMBER_FILE))
}

pub(super) fn write_all(
    session: &mut Session<'_>,
    options: &JoinOptions,
    federation: &Federation,
    folders: &Folders,
    row: &RosterMember,
    status: RosterStatus,
) -> Result<(), Failure> {
    write(&folders.node.join(GENESIS_FILE), &federation.genesis_bytes)?;
    if let Some(invitation) = &federation.invitation {
        write_list(invitation, &folders.node.join(LIST_FILE))?;
    }
    let config = folders.node.join(CONFIG_FILE);
    if config.exists() {
        let known = existing::ensure_fits(&config, row, status.incarnation)?;
        session.output.note(&format!("{}: {known}", config.display()));
        return Ok(());
    }
    if status.is_in_roster && !row.voting && !options.founder {
        session.output.note(&format!(
            "warning: {} is in the member list already. If its node is set up in another folder, do not start this \
             second, empty one: repeat this with --dir and the folder of its {CONFIG_FILE}",
            row.member
        ));
    }
    write(
        &config,
        config_text(options, row, status.incarnation, &keys_folder::node_name(status.incarnation)).as_bytes(),
    )
}

fn config_text(options: &JoinOptions, row: &RosterMember, incarnation: u32, node_name: &str) -> String {
    let port = row.endpoint.rsplit_once(':').map_or("7443", |(_, port)| port);
    let listen = options.listen.clone().unwrap_or_else(|| format!("0.0.0.0:{port}"));
    let quoted = |text: &str| toml::Value::String(text.to_owned()).to_string();
    let health = match &options.health_listen {
        Some(address) => format!("\n[health]\nlisten = {}\n", quoted(address)),
        None => String::new(),
    };
    let console = match &options.console {
        Some(address) => format!(
            "\n[console]\nlisten = {}\nhosts = [{}]\n\
             certificate = \"server-console.pem\"\nkey = \"server-console.key\"\n",
            quoted(&address.listen()),
            quoted(address.host.as_str())
        ),
        None => String::new(),
    };
    let read = if row.voting {
        "once, while the node has none of its own"
    } else {
        "at each start: replace it with a newer one when the members' keys or endpoints have changed"
    };
    let bootstrap = if options.founder {
        String::new()
    } else {
        format!("# The list as it was when {} was invited: read {read}.\nbootstrap = \"{LIST_FILE}\"\n", row.member)
    };
    format!(
        "# The node of {member}. Every key: deploy/node.toml.\n\
         member = \"{member}\"\ndata_dir = \"data\"\ngenesis = \"{GENESIS_FILE}\"\npolicy_dir = \"policies\"\n\
         {bootstrap}member_file = \"{MEMBER_FILE}\"\nincarnation = {incarnation}\n\n\
         [tls]\ncertificate = \"node-{node_name}.pem\"\nkey = \"node-{node_name}.key\"\n\n\
         [keys]\nnode = \"{NODE_KEY_FILE}\"\ndecision = \"{DECISION_KEY_FILE}\"\n\n\
         [peer]\nlisten = {listen}\n\n[operator]\nlisten = {operator}\n{health}{console}",
        member = row.member,
        listen = quoted(&listen),
        operator = quoted(&options.operator_listen),
    )
}
