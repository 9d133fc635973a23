//! Checks the parts of a command that do not depend on the state: form, federation, text, and signatures by known keys. Whether those are
//! the right keys is checked when the command is applied.

use crate::list::command::{Command, Motion, PublicText, Statement, Submission};
use crate::list::refusal::Refusal;
use crate::members::genesis::{check_endpoint, check_roots};
use crate::members::member::MemberId;
use crate::members::roster::keyring::Keyring;
use crate::records::document_version::DocumentVersion;
use crate::records::proposal::{Proposal, PublicPart};
use crate::signatures::dsse::{Envelope, InvalidEnvelope, KeyId, PublicKey};
use crate::signatures::merkle;
use crate::subjects::subject::check_prose;
use crate::values::canonical::Hex32;
use crate::values::fault::{self, Fault};
use crate::values::violation::{FieldProblem, Violations};

/// The most commitments in one tabling command.
const MAX_COMMITMENTS: usize = 16;
/// The longest reason of a vote, a hold or an objection.
const REASON_MAX_CHARS: usize = Proposal::PROSE_MAX_CHARS / 10;

/// A command whose form is valid for this federation. Only [`check_submission`] and [`check_for_replay`] make one.
#[derive(Debug, Clone)]
pub struct CheckedCommand {
    command: Command,
    envelope: Envelope,
    leaf_hash: Hex32,
    payload_hash: Hex32,
    verified: VerifiedSignatures,
}

/// The signatures that were verified.
#[derive(Debug, Clone)]
enum VerifiedSignatures {
    /// Those by these keys.
    By(Vec<PublicKey>),
    /// All: this node has accepted the command before.
    All,
}

impl CheckedCommand {
    /// A command that is only tried. It has no signature, so it is never accepted.
    pub(super) fn unsigned(command: Command) -> Self {
        let (payload_type, payload) = (command.payload_type().to_owned(), command.to_payload());
        let payload_hash = Hex32(crate::sha256(&payload));
        let envelope = Envelope { payload_type, payload, signatures: Vec::new() };
        Self { command, envelope, leaf_hash: payload_hash, payload_hash, verified: VerifiedSignatures::By(Vec::new()) }
    }

    pub fn command(&self) -> &Command {
        &self.command
    }

    pub fn envelope(&self) -> &Envelope {
        &self.envelope
    }

    /// SHA-256 of the payload. For a tabling command this is the id of the ballot.
    pub fn payload_hash(&self) -> Hex32 {
        self.payload_hash
    }

    /// The RFC 9162 leaf hash of the envelope.
    pub fn leaf_hash(&self) -> Hex32 {
        self.leaf_hash
    }

    /// The RFC 9162 leaf hash of the envelope with one key's signature alone. Publications use this hash, so that they do not contain the
    /// keys of people.
    pub fn public_hash(&self, key: &PublicKey) -> Hex32 {
        match self.envelope.signatures.len() {
            0 | 1 => self.leaf_hash,
            _ => merkle::leaf_hash(&self.envelope.reduced_to(KeyId::of(&key.0)).to_bytes()),
        }
    }

    /// Verifies the signatures by keys that are in the keyring. Ignores other keys: this node may not have applied the command that added
    /// them yet.
    ///
    /// # Errors
    /// A signature is wrong, or the key belongs to another member. Then every node refuses the command.
    pub fn verify_with(mut self, keyring: &Keyring) -> Result<Self, Refusal> {
        let member = self.command.member();
        let mut good = Vec::with_capacity(self.envelope.signatures.len());
        for signature in self.envelope.signatures.iter().filter(|_| !fault::is(Fault::SkipSignatureCheck)) {
            let Some(known) = keyring.get(signature.keyid) else { continue };
            if known.member != member {
                let problem = format!("key {} is another member's", signature.keyid);
                return Err(Refusal::Signature { member, problem });
            }
            self.envelope.verify_among(&known.key.0).map_err(|e| signature_problem(member, &e))?;
            good.push(known.key);
        }
        self.verified = VerifiedSignatures::By(good);
        Ok(self)
    }

    /// Whether this key signed.
    pub(crate) fn is_signed_by(&self, key: &PublicKey) -> bool {
        match &self.verified {
            VerifiedSignatures::By(_) if fault::is(Fault::SkipSignatureCheck) => true,
            VerifiedSignatures::All => {
                let id = KeyId::of(&key.0);
                self.envelope.signatures.iter().any(|signature| signature.keyid == id)
            }
            VerifiedSignatures::By(keys) => keys.contains(key) || self.envelope.verify_among(&key.0).is_ok(),
        }
    }
}

fn signature_problem(member: MemberId, error: &InvalidEnvelope) -> Refusal {
    Refusal::Signature { member, problem: error.to_string() }
}

/// Checks everything that depends neither on earlier commands nor on the roster. Has no side effects, so that many commands can be checked
/// at once.
///
/// # Errors
/// Why every node refuses the command.
pub fn check_submission(federation: Hex32, submission: &Submission) -> Result<CheckedCommand, Refusal> {
    let checked = check_for_replay(federation, &submission.envelope)?;
    check_public_text(&checked.command, submission.public_text.as_ref())?;
    Ok(checked)
}

/// Checks a command that was accepted before, to apply it again. Its text may have been erased.
///
/// # Errors
/// Why it cannot have been accepted.
pub fn check_for_replay(federation: Hex32, bytes: &[u8]) -> Result<CheckedCommand, Refusal> {
    let envelope = Envelope::from_bytes(bytes).map_err(|e| Refusal::Envelope(e.to_string()))?;
    let command = Command::from_payload(&envelope.payload_type, &envelope.payload)
        .ok_or_else(|| Refusal::UnknownType(envelope.payload_type.chars().take(80).collect()))?
        .map_err(|e| Refusal::Payload(e.to_string()))?;
    if command.federation() != federation {
        return Err(Refusal::OtherFederation { found: command.federation(), expected: federation });
    }
    check_fields(&command)?;
    let payload_hash = Hex32(crate::sha256(&envelope.payload));
    let verified = VerifiedSignatures::By(Vec::new());
    Ok(CheckedCommand { command, leaf_hash: merkle::leaf_hash(bytes), payload_hash, envelope, verified })
}

/// Reads a command that this node accepted before and kept on its own disk. Its signatures were verified then.
///
/// # Errors
/// The bytes are not what the node kept: the disk is damaged, or somebody edited the file.
pub fn check_own(federation: Hex32, bytes: &[u8]) -> Result<CheckedCommand, Refusal> {
    check_for_replay(federation, bytes).map(|checked| CheckedCommand { verified: VerifiedSignatures::All, ..checked })
}

fn check_fields(command: &Command) -> Result<(), Refusal> {
    let mut v = Violations::default();
    match command {
        Command::Table(table) => {
            check_motion(&table.motion, table.member, &mut v)?;
            if table.commitments.len() > MAX_COMMITMENTS {
                v.push(
                    "commitments",
                    FieldProblem::TooMany { max: MAX_COMMITMENTS }
                        .explained(format!("{} items: at most {MAX_COMMITMENTS}", table.commitments.len())),
                );
            }
        }
        Command::Vote(vote) => {
            if let Some(reason) = &vote.reason {
                check_prose(&mut v, "reason", reason, REASON_MAX_CHARS);
            }
        }
        Command::Hold(hold) => check_prose(&mut v, "reason", &hold.reason, REASON_MAX_CHARS),
        Command::Object(object) => check_prose(&mut v, "reason", &object.reason, REASON_MAX_CHARS),
        Command::AttachMeasure(attach) => attach.measure.check("measure", &mut v),
        Command::RotateKeys(rotate) => {
            if let Some(roots) = &rotate.roots_pem {
                check_roots(roots, "rotate", &mut v);
            }
            if let Some(endpoint) = &rotate.endpoint {
                check_endpoint(endpoint, "rotate", &mut v);
            }
            if [rotate.decision_key, rotate.node_key].iter().all(Option::is_none)
                && rotate.roots_pem.is_none()
                && rotate.endpoint.is_none()
            {
                v.push(
                    "decision_key",
                    FieldProblem::Required.explained("nothing is rotated: name a key, roots_pem or endpoint"),
                );
            }
        }
        Command::ReplaceNode(replace) => {
            if let Some(roots) = &replace.roots_pem {
                check_roots(roots, "replace_node", &mut v);
            }
            if let Some(endpoint) = &replace.endpoint {
                check_endpoint(endpoint, "replace_node", &mut v);
            }
        }
        Command::ChangeContact(change) => change.contact.check("contact", &mut v),
        Command::RevokeKeys(revoke) if !revoke.decision && !revoke.node => {
            v.push(
                "decision",
                FieldProblem::Required.explained("nothing is revoked: name the decision key, the node key or both"),
            );
        }
        _ => {}
    }
    match v.as_slice().first() {
        None => Ok(()),
        Some(v) => Err(v.clone().into()),
    }
}

fn check_motion(motion: &Motion, member: MemberId, v: &mut Violations) -> Result<(), Refusal> {
    if let Some(proposal) = motion.proposal()
        && proposal.originator() != member
    {
        return Err(Refusal::NotTheOriginator(proposal.originator()));
    }
    match motion {
        Motion::Merge { entry, into } if entry == into => {
            v.push("motion.merge.into", FieldProblem::Duplicate.explained("is the same entry"))
        }
        Motion::Admit { member } => member.check("motion.admit.member", v),
        Motion::ReplaceKeys { keys, .. } => {
            check_roots(&keys.roots_pem, "motion.replace_keys", v);
            check_endpoint(&keys.endpoint, "motion.replace_keys", v);
        }
        Motion::ChangeRule { rule, .. } => rule.check("motion.change_rule.rule", v),
        _ => {}
    }
    Ok(())
}

fn check_public_text(command: &Command, text: Option<&PublicText>) -> Result<(), Refusal> {
    match (command, text) {
        (Command::Table(_), None) => Err(Refusal::PublicPart("is missing beside the tabling command".into())),
        (Command::Table(table), Some(text)) => {
            if text.digest() != table.public_part {
                return Err(Refusal::PublicPart("does not hash to the digest that was signed".into()));
            }
            let version = match table.motion.has_subject() {
                true => PublicPart::from_json(&text.bytes).map(|part| part.document_version()),
                false => Statement::from_json(&text.bytes).map(|_| DocumentVersion::FIRST),
            };
            let version = version.map_err(|e| Refusal::PublicPart(e.to_string()))?;
            // INVARIANT: the text is compared with its declared version only on arrival. It may be erased before a replay.
            if table.text_version != version.declared() {
                return Err(Refusal::PublicPart(format!(
                    "is of version {version}, which does not match `text_version`"
                )));
            }
            Ok(())
        }
        (_, Some(_)) => Err(Refusal::PublicPart("stands beside a command that tables nothing".into())),
        (_, None) => Ok(()),
    }
}
