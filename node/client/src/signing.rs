//! People's own signatures. Every field of what a node wants a person to sign is checked first, so that a stolen node cannot decide
//! anything.

use std::path::Path;

use comity_core::list::{Choice, Command, CommandId};
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::values::canonical::{Hex32, InvalidJson};
use comity_core::{KeyId, MemberId};
use comity_identity::SigningKeyError;
pub use comity_identity::SigningKeyFile;
use comity_proto::v1;

use crate::connection::Node;
use crate::tabled::{self, InvalidTabled, MissingText, TabledCommand};
use crate::wire::item_number;

/// What a person is asked to sign, and what it is about.
#[derive(Debug, Clone)]
pub struct ToSign {
    pub command: Command,
    /// What the command tables, or what the ballot decides that it acts on.
    pub tabled: Option<TabledCommand>,
}

impl ToSign {
    /// Checks that the text is available. People must have it to consent or to acknowledge notice, but not to dissent.
    pub fn ensure_text(&self) -> Result<(), MissingText> {
        let needs_it = match &self.command {
            Command::Vote(vote) => vote.choice != Choice::No,
            command => matches!(command, Command::Table(_) | Command::Acknowledge(_)),
        };
        match (&self.tabled, tabled::ballot_of(&self.command)) {
            (Some(tabled), Some(ballot)) if needs_it => tabled.ensure_text(ballot),
            _ => Ok(()),
        }
    }

    /// A description that leaves out nothing that changes the meaning.
    pub fn in_words(&self) -> String {
        let words = in_words(&self.command);
        match (&self.tabled, &self.command) {
            (Some(tabled), Command::Table(c)) => {
                format!("table for decision: {} (text {})", tabled.in_words(), digits(&c.public_part.to_string()))
            }
            (Some(tabled), _) => format!("{words}; it decides: {}", tabled.in_words()),
            (None, _) => words,
        }
    }
}

/// Why something that a node wants a person to sign must not be signed.
#[derive(Debug, thiserror::Error)]
pub enum InvalidToSign {
    #[error("what the node asks to be signed {0}; nothing was signed")]
    Command(#[from] WrongCommand),
    #[error(transparent)]
    Tabled(#[from] InvalidTabled),
}

/// What is wrong with a command that a node wants a person to sign.
#[derive(Debug, thiserror::Error)]
pub enum WrongCommand {
    #[error("is not a command that this version knows")]
    Unknown,
    #[error("is not a valid command: {0}")]
    Malformed(InvalidJson),
    #[error("is not in canonical form")]
    OtherForm,
    #[error("is for another coalition, {0}")]
    OtherFederation(Hex32),
    #[error("is a command of {0}")]
    OtherMember(MemberId),
    #[error("is a batch that this version cannot read, or of which items are missing")]
    UnknownSet,
    #[error("for item {0} differs from what the batch says, or its text is missing")]
    OtherItem(usize),
}

/// Reads the command that a node wants a person to sign. It must belong to this federation and this member and must have the standard
/// encoding. What it is about is read from the command itself.
pub(crate) fn read(
    node: &Node,
    to_sign: &v1::SignedCommand,
    tabled: Option<&v1::Tabled>,
) -> Result<ToSign, InvalidToSign> {
    let known = Command::from_payload(&to_sign.payload_type, &to_sign.payload);
    let command = known.ok_or(WrongCommand::Unknown)?.map_err(WrongCommand::Malformed)?;
    if command.to_payload() != to_sign.payload {
        return Err(WrongCommand::OtherForm.into());
    }
    if command.federation() != node.genesis().federation() {
        return Err(WrongCommand::OtherFederation(command.federation()).into());
    }
    if command.member() != node.member() {
        return Err(WrongCommand::OtherMember(command.member()).into());
    }
    let tabled = match tabled::ballot_of(&command) {
        Some(ballot) => Some(TabledCommand::read(node, ballot, tabled)?),
        None => None,
    };
    Ok(ToSign { command, tabled })
}

/// Reads a person's signing key.
///
/// # Errors
/// It cannot be read, is open to others, or is not a key.
pub fn load(path: &Path) -> Result<SigningKeyFile, SigningKeyError> {
    SigningKeyFile::load(path)
}

/// The id of a key in signatures.
pub fn key_id(key: &SigningKeyFile) -> KeyId {
    KeyId::of(&key.verifying_key())
}

/// Signs a command with one key.
pub fn sign(command: &Command, key: &SigningKeyFile) -> EnvelopeSignature {
    let signature = command.sign(key.signing_key()).signatures.pop();
    // INVARIANT: an envelope that was just signed has exactly one signature.
    signature.unwrap_or_else(|| EnvelopeSignature { keyid: key_id(key), sig: [0; 64] })
}

/// A person's signature over the command of one item of a set.
#[derive(Debug, Clone)]
pub struct ItemSignature {
    pub number: usize,
    pub signature: EnvelopeSignature,
}

impl ItemSignature {
    pub(crate) fn to_proto(&self) -> v1::ItemSignature {
        v1::ItemSignature { number: item_number(self.number), signature: Some(signature_to_proto(&self.signature)) }
    }
}

pub(crate) fn signature_to_proto(signature: &EnvelopeSignature) -> v1::PersonalSignature {
    v1::PersonalSignature { keyid: signature.keyid.to_string(), sig: signature.sig.to_vec() }
}

pub(crate) fn to_proto(command: &Command) -> v1::SignedCommand {
    v1::SignedCommand { payload_type: command.payload_type().to_owned(), payload: command.to_payload() }
}

#[derive(Debug, thiserror::Error)]
#[error("the system gave no random bytes: {0}")]
pub struct NoRandomBytes(getrandom::Error);

/// A new command id.
pub fn command_id() -> Result<CommandId, NoRandomBytes> {
    let mut random = [0; 16];
    getrandom::fill(&mut random).map_err(NoRandomBytes)?;
    Ok(CommandId::new(random))
}

/// Describes a command. The description leaves out nothing that changes the meaning.
pub fn in_words(command: &Command) -> String {
    let ballot = command.ballot().map(|id| id.to_string()).unwrap_or_default();
    match command {
        Command::Table(c) => format!("table for decision: {} (text {})", c.motion, digits(&c.public_part.to_string())),
        Command::Vote(c) => {
            let correcting = c.replaces.map(|_| ", correcting the current vote").unwrap_or_default();
            let reason = c.reason.as_ref().map(|reason| format!(": {reason}")).unwrap_or_default();
            let word = match c.choice {
                Choice::Abstain => "abstain",
                Choice::Yes => "vote yes",
                Choice::No => "vote no",
            };
            format!("{word} on ballot {ballot}{correcting}{reason}")
        }
        Command::Withdraw(_) => format!("withdraw ballot {ballot}"),
        Command::AttestTime(c) => format!("attest that {} has passed", c.time),
        Command::Acknowledge(_) => format!("acknowledge notice of ballot {ballot}"),
        Command::Hold(c) => format!("hold ballot {ballot}: {}", c.reason),
        Command::ExtendHold(c) => format!("consent to the extension of {}'s hold on ballot {ballot}", c.holder),
        Command::LiftHold(_) => format!("lift the hold on ballot {ballot}"),
        Command::Object(c) => format!("object to ballot {ballot}: {}", c.reason),
        Command::AttachMeasure(c) => {
            let m = &c.measure;
            let imposes = m.imposes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
            let reference = m.reference.as_ref().map(|reference| format!(" ({reference})")).unwrap_or_default();
            let until = m.until.map(|until| format!(" until {until}")).unwrap_or_default();
            format!(
                "attach measure {} to {}: {}, {}{reference}, {imposes}, from {}{until}",
                m.id, c.entry, m.programme, m.legal_act, m.from
            )
        }
        Command::EndMeasure(c) => format!("end measure {} on {} as of {}", c.measure, c.entry, c.ended),
        Command::Review(c) => format!("record that {} was reviewed and is kept", c.entry),
        Command::RotateKeys(c) => {
            let mut parts = Vec::new();
            parts.extend(c.decision_key.map(|key| format!("decision key {}", KeyId::of(&key.0))));
            parts.extend(c.node_key.map(|key| format!("node key {}", KeyId::of(&key.0))));
            let authority = |roots: &Vec<String>| format!("authority {}", tabled::fingerprints(roots).join(" and "));
            parts.extend(c.roots_pem.as_ref().map(authority));
            parts.extend(c.endpoint.as_ref().map(|endpoint| format!("endpoint {endpoint}")));
            format!("from now on: {}", parts.join(", "))
        }
        Command::RevokeKeys(c) => match (c.decision, c.node) {
            (true, true) => "revoke the decision key and the node key".into(),
            (true, false) => "revoke the decision key".into(),
            _ => "revoke the node key".into(),
        },
        Command::ReplaceNode(c) => {
            let mut parts = vec![format!("node key {}", KeyId::of(&c.node_key.0))];
            parts.extend(c.decision_key.map(|key| format!("decision key {}", KeyId::of(&key.0))));
            let authority = |roots: &Vec<String>| format!("authority {}", tabled::fingerprints(roots).join(" and "));
            parts.extend(c.roots_pem.as_ref().map(authority));
            parts.extend(c.endpoint.as_ref().map(|endpoint| format!("endpoint {endpoint}")));
            format!("replace the lost node of {} by its node {}: {}", c.member, c.incarnation, parts.join(", "))
        }
        Command::ChangeContact(c) => format!("have the public write to {} at {}", c.member, c.contact),
        Command::EnrollPerson(c) => {
            format!("enrol {} as {} with key {}", c.person, c.role, KeyId::of(&c.key.0))
        }
        Command::RevokePerson(c) => format!("revoke the person's key {}", KeyId::of(&c.key.0)),
        Command::RequireSignatures(c) if c.required => "require two people's signatures from now on".into(),
        Command::RequireSignatures(_) => "no longer require people's signatures".into(),
    }
}

/// The beginning of a digest, which is enough for people to compare it.
fn digits(digest: &str) -> String {
    digest.chars().take(12).collect()
}
