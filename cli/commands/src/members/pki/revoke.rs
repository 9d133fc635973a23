//! `comity pki revoke`: adds certificates to their authority's revocation list, and submits the list.

mod list_file;
mod selection;

use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::Node;
use comity_client::answer::{NodeStatus, Roster};
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, sha256};
use comity_identity::Authority;
use comity_identity::pki::AUTHORITY_CERTIFICATE_FILE;
use comity_identity::revocation::RevocationList;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::in_shell;
use comity_offline::page::Page;
use comity_system::now;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use serde::Serialize;

use self::list_file::ListFile;
use self::selection::{SelectedCertificate, SelectionOptions};
use super::certificates::authorities;
use super::folder::FolderOptions;
use super::local_node::LocalNode;
use super::node_lists::{NodeLists, NodeOptions};
use super::passphrase::PassphraseOptions;
use super::submit_crl::submit;
use crate::connection::client_errors::Explained as _;
use crate::connection::session::Session;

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
    let all: Vec<&SelectedCertificate> = by_authority.iter().flat_map(|(_, selected)| selected).collect();
    let named: Vec<String> = all.iter().map(|selected| selected.to_string()).collect();
    let what = format!("these certificates will be revoked, which cannot be undone: {}", named.join("; "));
    session.confirm(&what, member.as_str(), options.yes)?;
    let risk =
        "the new list lacks what was revoked since. Nodes that know this refuse it: do not use --allow-removals then";
    let NodeLists { local, node, lists } = options.node.read(session, &options.folder, Some(risk)).await?;

    let node = match (node, &local) {
        (Err(_), Some(local)) if !options.node.offline => Box::pin(connect_as_authority(session, options, local)).await,
        (node, _) => node,
    };
    let mut view = View::default();
    let mut roots = None;
    // Asked first, because the caller's own certificate may be on a list.
    if let Ok(node) = &node {
        roots = roots_in_roster(node, member).await;
    }
    // One authority that fails does not stop the others.
    let mut failures = Vec::new();
    for (certificate, selected) in by_authority {
        let is_former = !certificate.ends_with(AUTHORITY_CERTIFICATE_FILE);
        let mut is_removed = is_former && roots.as_ref().is_some_and(|roots| lacks(roots, &certificate));
        // Also for an authority that was removed, because its list keeps a renewal from issuing new certificates.
        match write_list(session, options, &certificate, &selected, lists.as_deref().unwrap_or_default()) {
            Ok((mut list, pem)) => {
                if !options.node.offline && !is_removed {
                    let submitted = async { submit(&node.clone()?, pem.into_bytes(), false).await };
                    match Box::pin(submitted).await {
                        Ok(_) => list.is_submitted = true,
                        // The node knows no such signer. Only pinned keys may read the roster.
                        Err(why) if is_former && node.is_ok() && why.exit() == Exit::VerificationFailed => {
                            is_removed = true;
                        }
                        Err(why) => failures.push(not_submitted(&list.file, &why)),
                    }
                }
                view.revoked.extend(selected);
                view.lists.extend((!is_removed).then_some(list));
            }
            Err(_) if is_removed => session.output.note(
                "warning: a former authority can sign no list. If the holder has left, delete their .pem files, so \
                 that no renewal issues new ones",
            ),
            Err(failure) => failures.push(failure),
        }
        if is_removed {
            let path = certificate.display();
            session.output.note(&format!("{path} has left the member list, so the nodes refuse all that it issued"));
        }
    }
    if !view.revoked.is_empty() {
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

/// While an authority is being replaced, the node may accept only the old one, or only the new one.
async fn connect_as_authority(
    session: &mut Session<'_>,
    options: &RevokeOptions,
    local: &LocalNode,
) -> Result<Node, Failure> {
    let mut first_failure = None;
    for (certificate, _) in authorities(&options.folder.path())? {
        let connected: Result<Node, Failure> = async {
            let authority = open(session, options, &certificate)?;
            let node = local.connect(session, &options.folder, &authority).await?;
            // With TLS 1.3, a client learns only at its first call that its certificate is refused.
            NodeStatus::get(&node).await.explained()?;
            Ok(node)
        }
        .await;
        match connected {
            Ok(node) => return Ok(node),
            Err(failure) => first_failure = first_failure.or(Some(failure)),
        }
    }
    Err(first_failure.unwrap_or_else(|| Failure::error("the keys folder has no authority")))
}

/// The SHA-256 of each. `None` if the node does not say.
async fn roots_in_roster(node: &Node, member: MemberId) -> Option<Vec<String>> {
    let members = Roster::get(node).await.ok()?.members;
    Some(members.into_iter().find(|found| found.member == member)?.roots)
}

fn lacks(roots: &[String], certificate: &Path) -> bool {
    CertificateDer::from_pem_file(certificate).is_ok_and(|der| !roots.contains(&Hex32(sha256(&der)).to_string()))
}

fn open(session: &mut Session<'_>, options: &RevokeOptions, certificate: &Path) -> Result<Authority, Failure> {
    let passphrase = options.passphrase.for_key(session, &certificate.with_extension("key"))?;
    Authority::load_files(certificate, passphrase.as_ref()).map_err(|error| {
        Failure::error(error)
            .next("if that key is lost, remove its authority instead:  comity member rotate-keys --root FILE")
    })
}

/// Adds to the list of the authority with this certificate. Returns the list in PEM, too.
fn write_list(
    session: &mut Session<'_>,
    options: &RevokeOptions,
    certificate: &Path,
    selected: &[SelectedCertificate],
    of_node: &[RevocationList],
) -> Result<(ListView, String), Failure> {
    let authority = open(session, options, certificate)?;
    let file = ListFile::read(&options.folder, &authority, of_node)?;
    let (path, list) = file.write(selected.iter().map(|selected| selected.serial.clone()), now())?;
    let (number, revoked) = (list.number.to_string(), list.serials.len());
    Ok((ListView { file: path, number, revoked, is_submitted: false }, list.pem))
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
    revoked: Vec<SelectedCertificate>,
    lists: Vec<ListView>,
    /// Always empty. Scripts for 0.8.0 read it.
    cannot_enforce: Vec<MemberId>,
}

#[derive(Debug, Serialize)]
struct ListView {
    file: PathBuf,
    number: String,
    /// The number of revoked certificates, including those that were revoked earlier.
    revoked: usize,
    is_submitted: bool,
}

#[cfg(test)]
#[cfg(unix)]
mod tests;
