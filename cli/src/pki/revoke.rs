//! `comity pki revoke`: adds certificates to their authority's revocation list, and submits the list.

mod list_file;
mod selection;

use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::answer::RevocationStatus;
use comity_core::MemberId;
use comity_identity::Authority;
use comity_identity::revocation::RevocationList;
use comity_system::now;
use serde::Serialize;

use self::list_file::ListFile;
use self::selection::{Selected, SelectionOptions};
use super::folder::FolderOptions;
use super::node_lists::{NodeLists, NodeOptions};
use super::passphrase::PassphraseOptions;
use super::revocations::note_cannot_enforce;
use super::submit_crl::submit;
use crate::failure::Failure;
use crate::output::in_shell;
use crate::page::Page;
use crate::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct RevokeOptions {
    #[command(flatten)]
    folder: FolderOptions,
    #[command(flatten)]
    selection: SelectionOptions,
    #[command(flatten)]
    node: NodeOptions,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    passphrase: PassphraseOptions,
}

pub(super) async fn run(session: &mut Session<'_>, options: &RevokeOptions) -> Result<(), Failure> {
    let member = options.folder.member;
    options.folder.ensure_authority().map_err(|failure| {
        failure.field("with a ministry's own PKI", "revoke there, then  comity pki submit-crl FILE")
    })?;
    if let Some(limit) = options.selection.limit(&options.folder)? {
        session.output.note(&limit);
    }
    let by_authority = options.selection.select(&options.folder, now())?;
    let all: Vec<&Selected> = by_authority.iter().flat_map(|(_, selected)| selected).collect();
    let named: Vec<String> = all.iter().map(|selected| selected.to_string()).collect();
    let what = format!("these certificates will be revoked, which cannot be undone: {}", named.join("; "));
    session.confirm(&what, member.as_str(), options.yes)?;
    let risk =
        "the new list lacks what was revoked since. Nodes that know this refuse it: do not use --allow-removals then";
    let NodeLists { local, node, lists } = options.node.read(session, &options.folder, Some(risk)).await?;

    // One authority that fails does not stop the others.
    let (mut view, mut failures, mut written) = (View::default(), Vec::new(), Vec::new());
    for (certificate, selected) in by_authority {
        match write_list(session, options, &certificate, &selected, lists.as_deref().unwrap_or_default()) {
            Ok(list) => {
                view.revoked.extend(selected);
                written.push(list);
            }
            Err(failure) => failures.push(failure),
        }
    }
    for (mut list, pem, authority) in written {
        if !options.node.offline {
            let submitted = async {
                let node = match (&node, &local) {
                    (Err(_), Some(local)) => local.connect(session, &options.folder, &authority).await?,
                    _ => node.clone()?,
                };
                // Asked first, because the caller's own certificate may be on the list.
                if let Ok(status) = RevocationStatus::get(&node).await {
                    view.cannot_enforce = status.cannot_enforce;
                }
                submit(&node, pem.into_bytes(), false).await
            };
            let refusal = Box::pin(submitted).await.err().map(|why| not_submitted(&list.file, &why));
            list.is_submitted = refusal.is_none();
            failures.extend(refusal);
        }
        view.lists.push(list);
    }
    if !view.lists.is_empty() {
        show(session, &view)?;
    }
    let mut failures = failures.into_iter();
    if let Some(first) = failures.next() {
        return Err(failures.fold(first, |all, other| all.field("also", other.to_string())));
    }
    session.output.note(&match view.lists.iter().find(|list| !list.is_submitted) {
        Some(list) => format!("next:  {}, at any member's node", submit_command(&list.file)),
        None => "next:  comity pki revocations  shows which partners have the list".to_owned(),
    });
    Ok(())
}

/// Adds to the list of the authority with this certificate. Returns the list in PEM and the authority, too.
fn write_list(
    session: &mut Session<'_>,
    options: &RevokeOptions,
    certificate: &Path,
    selected: &[Selected],
    of_node: &[RevocationList],
) -> Result<(ListView, String, Authority), Failure> {
    let passphrase = options.passphrase.for_key(session, &certificate.with_extension("key"))?;
    let authority = Authority::load_files(certificate, passphrase.as_ref()).map_err(|error| {
        Failure::error(error)
            .next("if that key is lost, remove its authority instead:  comity member rotate-keys --root FILE")
    })?;
    let file = ListFile::read(&options.folder, &authority, of_node)?;
    let (path, list) = file.write(selected.iter().map(|selected| selected.serial.clone()), now())?;
    let (number, revoked) = (list.number.to_string(), list.serials.len());
    Ok((ListView { file: path, number, revoked, is_submitted: false }, list.pem, authority))
}

fn show(session: &mut Session<'_>, view: &View) -> Result<(), Failure> {
    session.output.show(view, |style| {
        let mut page = Page::new(style);
        page.heading("Revoked");
        page.fields("certificates", view.revoked.iter().map(ToString::to_string));
        for list in &view.lists {
            page.field("list", list.file.display().to_string());
            page.field("number", &list.number);
            page.field("entries", list.revoked.to_string());
            page.field("status", if list.is_submitted { "in force at the node" } else { "not submitted" });
        }
        page.finish()
    })?;
    note_cannot_enforce(session, &view.cannot_enforce);
    Ok(())
}

fn not_submitted(file: &Path, why: &Failure) -> Failure {
    let message = format!("{} is written, but not in force: {why}", file.display());
    Failure::new(why.exit(), message).next(format!("{}, as any person of any member", submit_command(file)))
}

fn submit_command(file: &Path) -> String {
    format!("comity pki submit-crl {}", in_shell(&file.display().to_string()))
}

#[derive(Debug, Default, Serialize)]
struct View {
    revoked: Vec<Selected>,
    lists: Vec<ListView>,
    /// The partners whose nodes are too old, as far as the node knows.
    cannot_enforce: Vec<MemberId>,
}

#[derive(Debug, Serialize)]
struct ListView {
    file: PathBuf,
    number: String,
    /// With those that were revoked before.
    revoked: usize,
    is_submitted: bool,
}

#[cfg(test)]
#[cfg(unix)]
mod tests;
