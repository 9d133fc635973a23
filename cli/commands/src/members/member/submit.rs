//! `comity member submit`: submits a command signed by the recovery key of another member, whose node is lost.

use std::path::Path;

use comity_client::answer::Member;
use comity_client::signing;
use comity_core::list::{Command, check_for_replay};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_system::file::read_bounded;
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

/// The file with the signed command, which `comity member replace-node` writes.
pub(super) const COMMAND_FILE: &str = "replace-node.json";

/// Larger than any valid envelope.
pub(super) const FILE_MAX_BYTES: u64 = 256 * 1024;

pub(super) async fn run(session: &mut Session<'_>, file: &Path) -> Result<(), Failure> {
    let envelope = read_bounded(file, FILE_MAX_BYTES)?;
    let node = session.node().await?;
    let again = format!("ask for the {COMMAND_FILE} that  comity member replace-node  wrote");
    let checked = check_for_replay(node.genesis().federation(), &envelope)
        .map_err(|refusal| Failure::error(format!("{}: {refusal}", file.display())).next(&*again))?;
    let command = checked.command();
    let Command::ReplaceNode(replace) = command else {
        let message = format!("{}: a command `{}`: only replace-node can be submitted", file.display(), command.name());
        return Err(Failure::new(Exit::Usage, message).next(again));
    };
    let member = replace.member;
    let asked = CallContext::about(format!("node of {member}"), format!("comity member show {member}"));
    let leaf = Member::submit_signed(&node, envelope).await.map_err(|error| asked.refused(error))?;
    let view = SubmittedView { member: member.to_string(), incarnation: replace.incarnation, leaf };
    session.output.show(&view, |_| format!("{}: done, command {leaf}", signing::in_words(command)))?;
    session.output.note(&format!(
        "next:  comity member invite -O invite.json, and send it to {member}, which sets up its new node with it"
    ));
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct SubmittedView {
    member: String,
    incarnation: u32,
    leaf: u64,
}
