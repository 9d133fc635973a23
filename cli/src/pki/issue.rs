//! `comity pki issue`: a certificate with a new key.

use comity_core::Role;
use comity_identity::pki;
use serde::Serialize;

use super::clock::now;
use super::holder::HolderOptions;
use crate::failure::Failure;
use crate::page::Page;
use crate::session::Session;
use crate::when;

pub(super) fn run(session: &mut Session<'_>, holder: &HolderOptions) -> Result<(), Failure> {
    holder.check()?;
    let authority = holder.folder.open_authority(session, &holder.passphrase)?;
    let (member, folder) = (holder.folder.member, holder.folder.path());
    let (role, name, dns) = (holder.role, &holder.name, holder.dns.as_slice());
    let issued = match dns {
        [] => authority.issue(role, name, now(), holder.validity()),
        dns => authority.issue_with_dns_names(name, dns, now(), holder.validity()),
    };
    let issued = issued.map_err(|error| holder.not_issued(&error))?;
    let path = holder.save(session, &issued.id, &issued.chain_pem, Some(issued.key_pem.as_str()))?;
    let view = IssueView {
        id: issued.id.to_string(),
        certificate: path.display().to_string(),
        key: path.with_extension("key").display().to_string(),
        valid_until: issued.not_after.to_string(),
        dns_names: dns.iter().map(ToString::to_string).collect(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&view.id);
        page.field("certificate", &view.certificate);
        page.field("key", &view.key);
        page.fields("DNS names", &view.dns_names);
        page.field("valid until", when::local_core(issued.not_after));
        page.finish()
    })?;
    let next = match role {
        Role::Node if !dns.is_empty() => format!(
            "next:  set {} and {} as certificate and key under [operator.dns] in the node's configuration, then  comity-node config \
             check  and a restart. Clients trust {}",
            view.certificate,
            view.key,
            folder.join(pki::AUTHORITY_CERTIFICATE_FILE).display()
        ),
        Role::Node => format!(
            "next:  set {} and {} in the node's configuration, then  comity-node config check",
            view.certificate, view.key
        ),
        _ => format!(
            "next:  comity context add {}-{name} --endpoint HOST:PORT --certificate {} --key {} --genesis genesis.json",
            member.to_lowercase(),
            view.certificate,
            view.key
        ),
    };
    session.output.note(&next);
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct IssueView {
    id: String,
    certificate: String,
    key: String,
    valid_until: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    dns_names: Vec<String>,
}
