//! `comity pki request`: a private key, made where it is used, and a request for its certificate.

use std::path::PathBuf;

use clap::Args;
use comity_core::{MemberId, Role, SpiffeId, TrustDomain, sha256};
use comity_identity::pki::{self, Request};
use comity_identity::{DnsName, key_file};
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use serde::Serialize;

use super::founding::default_trust_domain;
use crate::connection::session::Session;

/// How many digits of a key's fingerprint two people compare.
pub(super) const COMPARED_DIGITS: usize = 16;

#[derive(Debug, Clone, Args)]
pub(crate) struct RequestOptions {
    /// The member, by code
    #[arg(long, value_name = "CODE")]
    member: MemberId,
    /// The member's trust domain [default: fr.comity.example for FR]
    #[arg(long, value_name = "DOMAIN")]
    trust_domain: Option<TrustDomain>,
    /// The holder's role: node, operator, approver, policy, auditor or admin
    #[arg(long, value_name = "ROLE")]
    role: Role,
    /// The node's or the person's name
    #[arg(long, value_name = "NAME")]
    name: String,
    /// A DNS name that standard gRPC clients connect to, for a node's second certificate; may be repeated
    #[arg(long, value_name = "DNS")]
    dns: Vec<DnsName>,
    /// The folder for the key and the request
    #[arg(short = 'O', long, default_value = ".", value_name = "DIR")]
    out: PathBuf,
}

pub(super) fn run(session: &mut Session<'_>, options: RequestOptions) -> Result<(), Failure> {
    let RequestOptions { member, trust_domain, role, name, dns, out } = options;
    if !dns.is_empty() && role != Role::Node {
        return Err(Failure::usage(format!("--dns: a DNS name is for a node, not for the role {role}")));
    }
    let trust_domain = trust_domain.map_or_else(|| default_trust_domain(member), Ok)?;
    let id = SpiffeId::new(trust_domain, role, &name).map_err(Failure::usage)?;
    let stem = pki::file_stem(&id, &dns);
    let [key, file] = ["key", "csr"].map(|kind| out.join(format!("{stem}.{kind}")));
    let new_key = !key.exists();
    let request = if new_key {
        let request = Request::new(member, &id, &dns).map_err(Failure::error)?;
        key_file::write_private(&key, request.key_pem.as_bytes(), false).map_err(Failure::error)?;
        request
    } else {
        let pem = key_file::read_private(&key).map_err(Failure::error)?;
        Request::for_key(member, &id, &dns, &pem).map_err(|e| Failure::error(format!("{}: {e}", key.display())))?
    };
    key_file::write_public(&file, request.csr_pem.as_bytes(), true).map_err(Failure::error)?;
    let view = View {
        id: id.to_string(),
        request: file.display().to_string(),
        key: key.display().to_string(),
        new_key,
        fingerprint: fingerprint(&request.public_key),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&view.id);
        page.field("request", &view.request);
        page.field(
            "key",
            format!("{}, {}", view.key, if new_key { "new" } else { "kept; for a new one, use another -O DIR" }),
        );
        page.field("fingerprint", &view.fingerprint);
        page.finish()
    })?;
    let dns: String = dns.iter().map(|name| format!(" --dns {name}")).collect();
    session.output.note(&format!(
        "next:  keep the key here. Send the request to your ministry's PKI, or to your administrator for  comity pki sign {stem}.csr \
         --member {member} --role {role} --name {name}{dns} --fingerprint HEX, and tell them the first {COMPARED_DIGITS} digits of the \
         fingerprint through a separate channel"
    ));
    Ok(())
}

/// The SHA-256 of a SubjectPublicKeyInfo.
pub(super) fn fingerprint(public_key: &[u8]) -> String {
    hex::encode(sha256(public_key))
}

#[derive(Debug, Clone, Serialize)]
struct View {
    id: String,
    request: String,
    key: String,
    new_key: bool,
    fingerprint: String,
}
