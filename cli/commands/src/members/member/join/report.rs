//! Shows what `comity member join` made, and what comes next.

use comity_core::counted;
use comity_core::members::genesis::RosterMember;
use comity_identity::pki::CONSOLE_AUTHORITY_FILE;
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use serde::Serialize;

use super::certificates::ADMIN_NAME;
use super::federation::Federation;
use super::files::{CONFIG_FILE, CONTEXTS_FILE, Folders};
use super::options::JoinOptions;
use super::own_row::RosterStatus;
use crate::connection::session::Session;
use crate::members::member::invite::CommandsView;
use crate::members::member::keys_folder::node_name;
use crate::members::pki::{self, MEMBER_FILE};

#[derive(Debug, Clone, Serialize)]
struct JoinView {
    member: String,
    federation: String,
    name: String,
    folder: String,
    member_file: String,
    config: String,
    /// The path of the administrator's file of contexts.
    contexts: String,
    #[serde(flatten)]
    commands: Option<CommandsView>,
    entries: usize,
    issued: Vec<String>,
    keys: String,
    in_roster: bool,
}

pub(super) fn show(
    session: &mut Session<'_>,
    options: &JoinOptions,
    federation: &Federation,
    folders: &Folders,
    row: &RosterMember,
    status: RosterStatus,
    issued: Vec<String>,
) -> Result<(), Failure> {
    let invitation = federation.invitation.as_ref();
    let view = JoinView {
        member: row.member.to_string(),
        federation: federation.genesis.federation().to_string(),
        name: federation.genesis.document().name.clone(),
        folder: folders.node.display().to_string(),
        member_file: folders.node.join(MEMBER_FILE).display().to_string(),
        config: folders.node.join(CONFIG_FILE).display().to_string(),
        contexts: folders.of_person(ADMIN_NAME).join(CONTEXTS_FILE).display().to_string(),
        commands: invitation.map(|invitation| CommandsView::of(&invitation.list)),
        entries: invitation.map_or(0, |invitation| invitation.list.state.entry_count()),
        issued,
        keys: folders.keys.display().to_string(),
        in_roster: status.is_in_roster,
    };
    let people = folders.of_person("NAME").display().to_string();
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{} joins {}", view.member, view.name));
        page.field("coalition", &view.federation);
        if let Some(commands) = &view.commands {
            page.field(
                "list",
                format!("{}; {}, {}", counted(view.entries, "entry"), commands.count(), commands.replayed()),
            );
            commands.add_digests(&mut page);
        }
        page.field("folder", &view.folder);
        page.field("keys", &view.keys);
        page.field("ceiling", row.ceiling.to_string());
        if !view.in_roster {
            page.field("to be admitted", format!("{MEMBER_FILE} (public)"));
        }
        page.field("node", format!("{CONFIG_FILE}; peers reach it at {}", row.endpoint));
        page.field("people", format!("{people}; the node listens for them on {}", options.operator_listen));
        page.fields("issued", &view.issued);
        page.finish()
    })?;
    let mut steps = Vec::new();
    let (has_own_pki, node) =
        (pki::has_own_pki(&folders.keys), folders.node.join(format!("node-{}", node_name(status.incarnation))));
    if has_own_pki && !node.with_extension("pem").exists() {
        steps.push(format!("get certificates from your PKI with  comity pki request: the node's as {0}.pem and {0}.key, and each person's as its context names it", node.display()));
    }
    if !options.run {
        steps.push(format!("comity-node run --config {}", view.config));
    }
    if let Some(invitation) = invitation.filter(|_| !view.in_roster) {
        steps.push(format!(
            "send {} to {}, whose desk officer runs  comity member admit {MEMBER_FILE} --statement TEXT",
            view.member_file, invitation.inviter.member
        ));
    }
    steps.push(format!("comity --config {} node status", view.contexts));
    steps.push(format!("give each person their folder, and keep {} away from this machine", view.keys));
    if options.console.is_some() && !has_own_pki {
        steps.push(format!("have their browsers trust {}", folders.keys.join(CONSOLE_AUTHORITY_FILE).display()));
    }
    session.output.note(&format!("next:  {}", steps.join("\n       ")));
    Ok(())
}
