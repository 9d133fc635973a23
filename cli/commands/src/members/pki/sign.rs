//! `comity pki sign`: a certificate for a key that its holder made.

use std::path::PathBuf;

use clap::Args;
use comity_core::SpiffeId;
use comity_identity::key_file;
use comity_identity::pki::{CertificateInfo, ReceivedRequest};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use comity_system::now;
use serde::Serialize;

use super::certificates::certificates_in;
use super::holder::HolderOptions;
use super::node_lists::NodeOptions;
use super::request::{COMPARED_DIGITS, fingerprint};
use super::revoked::{CertificateStatus, KnownRevocations};
use crate::connection::session::Session;
use crate::input::time_argument;

#[derive(Debug, Clone, Args)]
pub(crate) struct SignOptions {
    /// The request, PKCS#10 in PEM, from `comity pki request` or another tool
    request: PathBuf,
    #[command(flatten)]
    holder: HolderOptions,
    /// Sign only if the key has this fingerprint, or at least its first 16 digits
    #[arg(long, value_name = "HEX")]
    fingerprint: Option<String>,
    #[command(flatten)]
    node: NodeOptions,
}

pub(super) async fn run(session: &mut Session<'_>, options: &SignOptions) -> Result<(), Failure> {
    let (holder, file) = (&options.holder, options.request.display());
    holder.check()?;
    let pem = key_file::read_public(&options.request).map_err(Failure::error)?;
    let request = ReceivedRequest::from_pem(&pem).map_err(|e| Failure::error(format!("{file}: {e}")))?;
    let fingerprint = fingerprint(&request.public_key);
    compare(options, &fingerprint)?;
    ensure_key_is_free(session, options, &request.public_key).await?;
    let authority = holder.folder.open_authority(session, &holder.passphrase)?;
    let id = SpiffeId::new(authority.trust_domain().clone(), holder.role, &holder.name);
    let id = id.map_err(|error| holder.not_issued(&error.into()))?;
    let certificate = authority.certify(&id, &holder.dns, &request.public_key, now(), holder.validity());
    let certificate = certificate.map_err(|error| holder.not_issued(&error))?;
    let path = holder.save(session, &id, &certificate, None)?;
    let not_after = CertificateInfo::from_pem(certificate.as_bytes()).map(|made| made.not_after);
    let view = View {
        id: id.to_string(),
        certificate: path.display().to_string(),
        fingerprint,
        valid_until: not_after.map(|at| at.to_string()),
        dns_names: holder.dns.iter().map(ToString::to_string).collect(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&view.id);
        page.field("certificate", &view.certificate);
        page.field("fingerprint", &view.fingerprint);
        page.fields("DNS names", &view.dns_names);
        page.fields("valid until", not_after.map(time_argument::local_core));
        page.finish()
    })?;
    if let Some(asked) = request.asks_for.filter(|asked| *asked != id) {
        session.output.note(&format!("warning: the request asked for {asked}; the certificate is for {id}"));
    }
    let mut next = format!("next:  send {} to {}; it is not secret", view.certificate, id.name());
    if let Some(hand_over) = holder.complete_folder(session)? {
        next.push_str(&format!("\n       if they have no context yet, {hand_over}  once their key is there, too"));
    }
    session.output.note(&next);
    Ok(())
}

fn compare(options: &SignOptions, found: &str) -> Result<(), Failure> {
    let Some(expected) = options.fingerprint.as_ref().map(|typed| typed.trim().to_ascii_lowercase()) else {
        return Ok(());
    };
    if expected.len() < COMPARED_DIGITS {
        return Err(Failure::usage(format!("--fingerprint: give at least {COMPARED_DIGITS} digits")));
    }
    if found.starts_with(&expected) {
        return Ok(());
    }
    let message = format!(
        "{}: its key has the fingerprint {found}, not {expected}; nothing was written",
        options.request.display()
    );
    Err(Failure::new(Exit::VerificationFailed, message).next("ask its maker to send the request again"))
}

/// Refuses a key that was revoked, and one that has a certificate under another name: its holder could approve their
/// own requests.
async fn ensure_key_is_free(
    session: &mut Session<'_>,
    options: &SignOptions,
    public_key: &[u8],
) -> Result<(), Failure> {
    let folder = options.holder.folder.path();
    let known = certificates_in(&folder)?;
    let other =
        known.iter().find(|(_, known)| known.public_key == public_key && known.id.name() != options.holder.name);
    // A list names no keys, so only a key that the folder knows can be found on it.
    let is_known = known.iter().any(|(_, known)| known.public_key == public_key);
    let risk = is_known.then_some("this key may have been revoked since");
    let of_node = options.node.read(session, &options.holder.folder, risk).await?.lists.unwrap_or_default();
    let revoked = KnownRevocations::read(&folder, options.holder.folder.member, &of_node)?;
    if let Some(warning) = revoked.warning(&options.holder.name) {
        session.output.note(&warning);
    }
    let standing = revoked.of_key(public_key);
    let problem = match other {
        _ if standing == CertificateStatus::Revoked => "is that of a revoked certificate".to_owned(),
        _ if standing == CertificateStatus::Unknown => {
            "may be that of a revoked certificate which this folder lacks".to_owned()
        }
        Some((_, other)) => format!("already belongs to {}", other.id),
        None => return Ok(()),
    };
    let message = format!("{}: its key {problem}; nothing was written", options.request.display());
    Err(Failure::new(Exit::Conflict, message)
        .next("ask for a request with a new key:  comity pki request ... -O ANOTHER"))
}

#[derive(Debug, Clone, Serialize)]
struct View {
    id: String,
    certificate: String,
    fingerprint: String,
    valid_until: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    dns_names: Vec<String>,
}
