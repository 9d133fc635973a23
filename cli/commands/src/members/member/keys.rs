//! Rotates and revokes a member's own keys, and enrolls and revokes its people's keys.

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use comity_client::answer::{Member, Roster};
use comity_client::{Node, signing};
use comity_core::Role;
use comity_core::list::{Command, EnrollPerson, RequireSignatures, RevokeKeys, RevokePerson, RotateKeys};
use comity_core::members::roster::PersonName;
use comity_core::messages::reason::Reason;
use comity_core::signatures::dsse::{EnvelopeSignature, PublicKey};
use comity_identity::SigningKeyFile;
use comity_identity::decision_key::{DecisionKey, KeyPlace};
use comity_offline::failure::Failure;
use serde::Serialize;

use crate::approvals::approve;
use crate::connection::client_errors::Explained as _;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::members::member::decision_key;

/// The options of `comity member rotate-keys`.
#[derive(Debug, Clone, Args)]
pub(crate) struct RotateOptions {
    /// Make a new decision key
    #[arg(long)]
    decision: bool,
    /// Make it in the PKCS#11 token with this URI, or with `none` in a file:
    /// pkcs11:token=LABEL?module-path=LIBRARY&pin-source=FILE
    #[arg(long, requires = "decision", value_name = "URI")]
    token: Option<KeyPlace>,
    /// Make a new node key
    #[arg(long)]
    node: bool,
    /// A certificate of this member's authority that is valid from now on, PEM; give the old and the new one to accept
    /// both
    #[arg(long, value_name = "FILE")]
    root: Vec<PathBuf>,
    /// Where its node listens for peers from now on
    #[arg(long, value_name = "HOST:PORT")]
    endpoint: Option<String>,
    /// Where the new key files are written. The node finds them beside its old ones
    #[arg(long, default_value = ".", value_name = "DIR")]
    dir: PathBuf,
}

/// The options of `comity member revoke-keys`.
#[derive(Debug, Clone, Args)]
pub(crate) struct RevokeOptions {
    /// Revoke the decision key
    #[arg(long)]
    decision: bool,
    /// Revoke the node key
    #[arg(long)]
    node: bool,
    /// The recovery key, mode 0600
    #[arg(long, value_name = "FILE")]
    recovery_key: PathBuf,
    #[command(flatten)]
    passphrase: crate::members::pki::PassphraseOptions,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
}

/// The options of `comity member enroll`.
#[derive(Debug, Clone, Args)]
pub(crate) struct EnrollOptions {
    /// The person's name, as in the certificate, such as desk-7
    name: PersonName,
    /// The person's role: operator, approver, policy, auditor or admin
    #[arg(long, value_name = "ROLE")]
    role: Role,
    /// The person's signing key, mode 0600. Its public key is registered, and it signs the request to prove that the
    /// person has it
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
}

/// On or off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Switch {
    /// Two people must sign
    On,
    /// No personal signatures are needed
    Off,
}

pub(super) async fn rotate(session: &mut Session<'_>, options: RotateOptions) -> Result<(), Failure> {
    if !options.decision && !options.node && options.root.is_empty() && options.endpoint.is_none() {
        return Err(Failure::usage("nothing is rotated: give --decision, --node, --root or --endpoint")
            .next("comity member rotate-keys --help"));
    }
    let node = session.node().await?;
    let roots_pem = crate::members::pki::read_roots(&options.root)?;
    if options.decision && options.token.is_none() {
        ensure_no_token(&node).await?;
    }
    let decision = options.decision.then(|| new_decision_key(session, &options)).transpose()?;
    let node_key = options.node.then(|| new_node_key(session, &options.dir)).transpose()?;
    let command = Command::RotateKeys(RotateKeys {
        federation: node.genesis().federation(),
        command_id: signing::command_id().explained()?,
        member: node.member(),
        decision_key: decision.as_ref().map(|(key, _)| PublicKey(key.verifying_key())),
        node_key: node_key.as_ref().map(|(key, _)| PublicKey(key.verifying_key())),
        roots_pem: (!roots_pem.is_empty()).then_some(roots_pem),
        endpoint: options.endpoint,
    });
    let mut proofs =
        Vec::from_iter(decision.as_ref().map(|(key, _)| key.sign(&command)).transpose().map_err(Failure::error)?);
    proofs.extend(node_key.iter().map(|(key, _)| signing::sign(&command, key)));
    let files = [("decision", decision.map(|(_, path)| path)), ("node", node_key.map(|(_, path)| path))];
    let changed = change(session, &node, &command, &proofs).await;
    if changed.as_ref().is_err_and(|failure| failure.reason() == Some(Reason::NodeKeyNeeded)) {
        for path in files.iter().flat_map(|(_, path)| path) {
            if std::fs::remove_file(path).is_ok() {
                session.output.note(&format!("{}: deleted, because it is not used", path.display()));
            }
        }
    }
    changed?;
    for (name, file) in files {
        if let Some(path) = file {
            session.output.note(&format!(
                "put {} beside the node's {name} key, owned by the node's user: the node switches to it once it is approved",
                path.display()
            ));
        }
    }
    Ok(())
}

/// INVARIANT: the decision key leaves its token only if somebody says so.
async fn ensure_no_token(node: &Node) -> Result<(), Failure> {
    let asked = CallContext::about("members", "comity node status");
    if Roster::is_own_key_in_token(node).await.map_err(|error| asked.refused(error))? {
        return Err(Failure::usage("the decision key is in a token; nothing was written").next(decision_key::SAY_WHERE));
    }
    Ok(())
}

/// Makes a key in a file that is named after its id, so that it never overwrites the key of an earlier request.
fn new_node_key(session: &mut Session<'_>, dir: &Path) -> Result<(SigningKeyFile, PathBuf), Failure> {
    let key = SigningKeyFile::generate().map_err(Failure::error)?;
    let path = dir.join(format!("signing-node-{}.key", signing::key_id(&key)));
    key.save(&path, false).map_err(|e| Failure::error(e).next("comity member rotate-keys --dir DIR"))?;
    session.output.note(&format!("{}: a new node key, {}", path.display(), key.verifying_key_hex()));
    Ok((key, path))
}

fn new_decision_key(session: &mut Session<'_>, options: &RotateOptions) -> Result<(DecisionKey, PathBuf), Failure> {
    let place = options.token.clone().unwrap_or(KeyPlace::File);
    let key = decision_key::generate(&place)?;
    let path = options.dir.join(key.file_name());
    key.save(&path).map_err(|e| Failure::error(e).next("comity member rotate-keys --dir DIR"))?;
    session.output.note(&format!("{}: a new decision key, {}", path.display(), PublicKey(key.verifying_key())));
    if matches!(place, KeyPlace::Token(_)) {
        session.output.note(
            "the key is in the token, and this file only names it. Keep the file in the keys folder. Once the node \
             has switched, destroy the old key there and on the node",
        );
    }
    Ok((key, path))
}

pub(super) async fn revoke(session: &mut Session<'_>, options: RevokeOptions) -> Result<(), Failure> {
    if !options.decision && !options.node {
        return Err(Failure::usage("nothing is revoked: give --decision, --node or both")
            .next("comity member revoke-keys --help"));
    }
    let key = crate::members::pki::open_signing_key(session, &options.recovery_key, &options.passphrase)?;
    let node = session.node().await?;
    let member = node.member();
    let command = Command::RevokeKeys(RevokeKeys {
        federation: node.genesis().federation(),
        command_id: signing::command_id().explained()?,
        member,
        decision: options.decision,
        node: options.node,
    });
    let what = format!(
        "{} of {member}, immediately: only a ballot of the other members can replace revoked keys",
        signing::in_words(&command)
    );
    session.confirm(&what, member.as_str(), options.yes)?;
    let asked = CallContext::about(format!("keys of {member}"), format!("comity member show {member}"));
    let envelope = command.sign(key.signing_key()).to_bytes();
    let leaf = Member::submit_signed(&node, envelope).await.map_err(|error| asked.refused(error))?;
    let view = RevokedView { member: member.to_string(), decision: options.decision, node: options.node, leaf };
    session.output.show(&view, |_| format!("{}: done, command {leaf}", signing::in_words(&command)))?;
    session.output.note(&format!(
        "next:  make new ones with  comity pki init --member {member} --dir new, and ask another member to run  comity member \
         replace-keys {member} new/{}/member.json --statement TEXT",
        member.to_lowercase()
    ));
    Ok(())
}

pub(super) async fn enroll(session: &mut Session<'_>, options: EnrollOptions) -> Result<(), Failure> {
    let key = signing::load(&options.key).explained()?;
    let node = session.node().await?;
    let command = Command::EnrollPerson(EnrollPerson {
        federation: node.genesis().federation(),
        command_id: signing::command_id().explained()?,
        member: node.member(),
        person: options.name,
        role: options.role,
        key: PublicKey(key.verifying_key()),
    });
    change(session, &node, &command, &[signing::sign(&command, &key)]).await
}

pub(super) async fn revoke_person(session: &mut Session<'_>, key: PublicKey) -> Result<(), Failure> {
    let node = session.node().await?;
    let (federation, member) = (node.genesis().federation(), node.member());
    let command_id = signing::command_id().explained()?;
    let command = Command::RevokePerson(RevokePerson { federation, command_id, member, key });
    change(session, &node, &command, &[]).await
}

pub(super) async fn require_signatures(session: &mut Session<'_>, required: Switch) -> Result<(), Failure> {
    let node = session.node().await?;
    let (federation, member) = (node.genesis().federation(), node.member());
    let command_id = signing::command_id().explained()?;
    let required = required == Switch::On;
    let command = Command::RequireSignatures(RequireSignatures { federation, command_id, member, required });
    change(session, &node, &command, &[]).await?;
    if required {
        session.output.note(
            "once it is approved, the requester and the approver each need a signing key in their context: signing_key = FILE",
        );
    }
    Ok(())
}

pub(super) async fn change(
    session: &mut Session<'_>,
    node: &Node,
    command: &Command,
    proofs: &[EnvelopeSignature],
) -> Result<(), Failure> {
    let member = node.member();
    let asked = CallContext::about(format!("keys of {member}"), format!("comity member show {member}"));
    let approval = Member::change_keys(node, command, proofs).await.map_err(|error| asked.refused(error))?;
    approve::report_pending(session, node, approval, |waiting| waiting == command).await
}

#[derive(Debug, Clone, Serialize)]
struct RevokedView {
    member: String,
    decision: bool,
    node: bool,
    leaf: u64,
}
