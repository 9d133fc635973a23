//! `comity pki issue`: a certificate with a new key.

use std::path::PathBuf;

use clap::Args;
use comity_core::Role;
use comity_identity::pki;
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use comity_system::now;
use serde::Serialize;

use super::holder::HolderOptions;
use super::overwrite::{Overwrite, check_overwrite};
use super::passphrase::new_text;
use super::{browser, console_authority};
use crate::connection::session::Session;
use crate::input::time_argument;

#[derive(Debug, Clone, Args)]
pub(crate) struct IssueOptions {
    #[command(flatten)]
    holder: HolderOptions,
    /// Write a person's key only into a .p12 file with a password, which their browser imports. It is valid for 90 days unless you give --days
    #[arg(long, conflicts_with = "dns")]
    browser: bool,
    /// With --dns: issue it from a separate authority that can vouch only for these names, for the browsers of the
    /// console to trust
    #[arg(long, requires = "dns")]
    console: bool,
    /// A file, mode 0600, whose first line is the password of the .p12 file [default: you are asked]
    #[arg(long, requires = "browser", value_name = "FILE")]
    p12_password_file: Option<PathBuf>,
}

pub(super) fn run(session: &mut Session<'_>, options: &IssueOptions) -> Result<(), Failure> {
    let holder = &options.holder;
    holder.check()?;
    if options.browser && holder.role == Role::Node {
        return Err(Failure::usage("--browser: a browser's certificate is for a person, not for a node")
            .next("repeat this without --browser, or with the person's --role"));
    }
    let authority = holder.folder.open_authority(session, &holder.passphrase)?;
    let (member, folder) = (holder.folder.member, holder.folder.path());
    let (role, name, dns) = (holder.role, &holder.name, holder.dns.as_slice());
    let trusted_before = console_authority::certificate(&folder);
    let issued = match dns {
        [] if options.browser => {
            authority.issue(role, name, now(), pki::days(holder.days.unwrap_or(browser::VALID_DAYS)))
        }
        [] => authority.issue(role, name, now(), holder.validity()),
        dns if options.console => {
            // A refusal to replace the certificate must come before its authority is replaced.
            holder.ensure_may_replace(&format!("server-{name}.pem"))?;
            let authority = console_authority::open_or_create(&authority, &folder, dns)?;
            authority.issue_with_dns_names(name, dns, now(), holder.validity())
        }
        dns => authority.issue_with_dns_names(name, dns, now(), holder.validity()),
    };
    let issued = issued.map_err(|error| holder.not_issued(&error))?;
    let (path, key) = if options.browser {
        let path = browser::certificate_path(&folder, role, name);
        let files = [path.with_extension("p12"), path.clone()];
        check_overwrite(session, &files, name, Overwrite { force: holder.force, yes: holder.yes })?;
        let password = new_text(session, options.p12_password_file.as_deref(), "--p12-password-file")?;
        browser::save(&folder, &issued, Some(&password))?;
        (path.clone(), path.with_extension("p12"))
    } else {
        let path = holder.save(session, &issued.id, &issued.chain_pem, Some(issued.key_pem.as_str()))?;
        (path.clone(), path.with_extension("key"))
    };
    let view = IssueView {
        id: issued.id.to_string(),
        certificate: path.display().to_string(),
        key: key.display().to_string(),
        valid_until: issued.not_after.to_string(),
        dns_names: dns.iter().map(ToString::to_string).collect(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&view.id);
        page.field("certificate", &view.certificate);
        page.field("key", &view.key);
        page.fields("DNS names", &view.dns_names);
        page.field("valid until", time_argument::local_core(issued.not_after));
        page.finish()
    })?;
    let next = match role {
        _ if options.browser => format!(
            "next:  give {} to {name}, and its password by another route. They import it into their browser, and open the node's console. \
             `comity pki renew` does not renew it: choose its validity with --days",
            view.key
        ),
        Role::Node if options.console => format!(
            "next:  install {} and {} for the node's user, and set them as certificate and key under [console]. Then  \
             comity-node config check  and a restart. Browsers trust {}{}",
            view.certificate,
            view.key,
            folder.join(pki::CONSOLE_AUTHORITY_FILE).display(),
            if trusted_before == console_authority::certificate(&folder) { "" } else { ", which is new" }
        ),
        Role::Node if !dns.is_empty() => format!(
            "next:  install {} and {} for the node's user, and set them as certificate and key under [operator.dns]. \
             Then  comity-node config check  and a restart. Standard gRPC clients trust {}. For browsers, add \
             --console",
            view.certificate,
            view.key,
            folder.join(pki::AUTHORITY_CERTIFICATE_FILE).display()
        ),
        Role::Node => format!(
            "next:  set {} and {} in the node's configuration, then  comity-node config check",
            view.certificate, view.key
        ),
        _ if let Some(hand_over) = holder.complete_folder(session)? => format!("next:  {hand_over}"),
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
