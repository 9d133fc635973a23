//! `comity pki init`: the keys of a new member.

use std::path::PathBuf;

use clap::Args;
use comity_core::members::genesis::RosterMember;
use comity_core::{Tier, TrustDomain};
use comity_identity::{certificate, pki};
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use serde::Serialize;

use super::folder::{DECISION_KEY_FILE, FolderOptions, MEMBER_FILE, NODE_KEY_FILE, RECOVERY_KEY_FILE, in_folder};
use super::founding::{AuthorityParameters, create_member_keys, default_trust_domain};
use super::overwrite::{Overwrite, check_overwrite};
use super::passphrase::PassphraseOptions;
use super::roots::read_roots;
use crate::connection::session::Session;
use crate::input::time_argument;

#[derive(Debug, Clone, Args)]
pub(crate) struct InitOptions {
    #[command(flatten)]
    folder: FolderOptions,
    /// The trust domain of its people and nodes [default: fr.comity.example for FR]
    #[arg(long, value_name = "DOMAIN")]
    trust_domain: Option<TrustDomain>,
    /// The certificate of the ministry's own authority, PEM; may be repeated [default: an authority is made]
    #[arg(long, value_name = "FILE")]
    root: Vec<PathBuf>,
    /// Ask for a passphrase, and encrypt the authority's key and the recovery key with it; --passphrase-file does so
    /// without asking
    #[arg(long)]
    encrypt: bool,
    #[command(flatten)]
    passphrase: PassphraseOptions,
    /// Where its node listens for peers; `member genesis --endpoint` can still set it
    #[arg(long, default_value = "", value_name = "HOST:PORT")]
    endpoint: String,
    /// The highest classification level that its node is accredited for. It cannot be changed later
    #[arg(long, default_value_t = RosterMember::DEFAULT_CEILING, value_name = "TIER")]
    ceiling: Tier,
    /// Set up a recipient, which receives records and has no vote. Its node holds no list
    #[arg(long)]
    recipient: bool,
    /// Replace existing files: all certificates and signatures made so far become useless. If the authority is lost
    /// or expires, use `comity pki new-authority` instead
    #[arg(long)]
    force: bool,
    /// Do not ask for confirmation
    #[arg(long, requires = "force")]
    yes: bool,
}

pub(super) fn run(session: &mut Session<'_>, options: InitOptions) -> Result<(), Failure> {
    let (member, dir, folder) = (options.folder.member, &options.folder.dir, options.folder.path());
    let overwrite = Overwrite { force: options.force, yes: options.yes };
    let trust_domain = options.trust_domain.map_or_else(|| default_trust_domain(member), Ok)?;
    let roots_pem = read_roots(&options.root)?;
    let names = [
        pki::AUTHORITY_CERTIFICATE_FILE,
        pki::AUTHORITY_KEY_FILE,
        DECISION_KEY_FILE,
        NODE_KEY_FILE,
        RECOVERY_KEY_FILE,
        MEMBER_FILE,
    ];
    let files = names.map(|name| folder.join(name));
    if let Some(there) = files.iter().find(|file| file.exists() && !overwrite.force) {
        // INVARIANT: the suggested command never replaces existing signing keys.
        let message = format!("{}: already exists; nothing was written", there.display());
        return Err(Failure::error(message).next(format!(
            "comity pki new-authority --member {member}{}, if the authority is lost or expires: the signing keys are kept. For a second set of keys: comity pki init --member {member} --dir ANOTHER",
            in_folder(dir)
        )));
    }
    check_overwrite(session, &files, member.as_str(), overwrite)?;
    let passphrase = options.passphrase.for_new_keys(session, options.encrypt)?;
    let encrypted = passphrase.is_some();
    let (endpoint, ceiling, voting) = (options.endpoint, options.ceiling, !options.recipient);
    let founding = AuthorityParameters { member, trust_domain, endpoint, ceiling, voting, roots_pem, passphrase };
    let (authority, row) = create_member_keys(founding, &folder, overwrite.force)?;
    let view = InitView {
        member: member.to_string(),
        trust_domain: row.trust_domain.to_string(),
        folder: folder.display().to_string(),
        member_file: folder.join(MEMBER_FILE).display().to_string(),
        valid_until: authority.as_ref().map(|authority| authority.not_after().to_string()),
        roots: row.roots_pem.iter().filter_map(|root| certificate::fingerprint(root)).collect(),
        encrypted,
        decision_key: row.decision_key.to_string(),
        node_key: row.node_key.to_string(),
        recovery_key: row.recovery_key.to_string(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        let made = if authority.is_some() { "authority and signing keys" } else { "signing keys" };
        page.heading(&format!("{}: {made} in {}", view.member, view.folder));
        page.field("trust domain", &view.trust_domain);
        page.field("ceiling", row.ceiling.to_string());
        match &authority {
            Some(authority) => page.field(
                "authority",
                format!("ca.pem, ca.key; valid until {}", time_argument::local_core(authority.not_after())),
            ),
            None => page.fields("own PKI's root", &view.roots),
        }
        page.fields("decision key", [DECISION_KEY_FILE, &view.decision_key]);
        page.fields("node key", [NODE_KEY_FILE, &view.node_key]);
        page.fields("recovery key", [RECOVERY_KEY_FILE, &view.recovery_key]);
        page.field("for the others", format!("{MEMBER_FILE} (public)"));
        page.fields("passphrase", encrypted.then_some("set; without it the encrypted keys are lost"));
        page.finish()
    })?;
    let first = match authority {
        Some(_) => format!("issue --member {member} --role node --name NAME{}", in_folder(dir)),
        None => format!("request --member {member} --trust-domain {} --role node --name NAME", view.trust_domain),
    };
    session.output.note(&format!(
        "keep {RECOVERY_KEY_FILE} offline, away from this machine: it can revoke the other two, and replace a lost node"
    ));
    session.output.note(&format!("next:  comity pki {first}, and once every member has a {MEMBER_FILE}:  comity member genesis {} ... --name NAME -O genesis.json", view.member_file));
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct InitView {
    member: String,
    trust_domain: String,
    folder: String,
    member_file: String,
    /// `None` for a ministry's own PKI.
    valid_until: Option<String>,
    /// The SHA-256 of each root.
    roots: Vec<String>,
    encrypted: bool,
    decision_key: String,
    node_key: String,
    recovery_key: String,
}
