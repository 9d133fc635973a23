//! Commands about this member's keys, people and address. An administrator prepares them on the machine that has the
//! keys.

use comity_core::approvals::action::{CommandAction, KeySignature};
use comity_core::list::{Command, Submission, check_submission};
use comity_core::signatures::dsse::{Envelope, EnvelopeSignature};
use comity_core::{FieldProblem, KeyId, MemberId, SpiffeId, Violations};

use crate::action::ApprovalRequest;
use crate::ballots::submission::BallotSubmitter;
use crate::ballots::submission::commands::key_command;
use crate::boxed::boxed;
use crate::error::AppError;

impl BallotSubmitter {
    /// Asks that this member sign a command about its own keys, people or address.
    ///
    /// # Errors
    /// It is another kind of command or another member's, or a new key did not sign it.
    #[boxed]
    pub async fn request_key_change(
        &self,
        author: &SpiffeId,
        payload_type: String,
        payload: Vec<u8>,
        signatures: Vec<EnvelopeSignature>,
    ) -> Result<ApprovalRequest, AppError> {
        let payload = String::from_utf8(payload)
            .map_err(|_| Violations::one("command.payload", FieldProblem::invalid("is no JSON")))?;
        let signatures: Vec<KeySignature> = signatures
            .iter()
            .map(|signature| KeySignature { keyid: signature.keyid, sig: hex::encode(signature.sig) })
            .collect();
        if signatures.len() > Envelope::MAX_SIGNATURES {
            let problem = format!("{}: at most {}", signatures.len(), Envelope::MAX_SIGNATURES);
            return Err(Violations::one(
                "signatures",
                FieldProblem::TooMany { max: Envelope::MAX_SIGNATURES }.explained(problem),
            )
            .into());
        }
        let prepared = key_command(&payload_type, &payload, &signatures)?;
        self.ensure_own(&prepared.command)?;
        if let Command::RequireSignatures(require) = &prepared.command {
            self.consensus.read(|list| list.may_require_signatures(require))?;
        }
        let (summary, new_keys) = about(&prepared.command, self.members.member())?;
        for (field, key) in new_keys {
            let envelope = Envelope {
                payload_type: payload_type.clone(),
                payload: payload.clone().into_bytes(),
                signatures: prepared.signatures.clone(),
            };
            if envelope.verify_among(&key.0).is_err() {
                let problem =
                    format!("the new {field} key {} must prove that it is held: sign with it", KeyId::of(&key.0));
                return Err(Violations::one("signatures", FieldProblem::InvalidSignature.explained(problem)).into());
            }
        }
        Ok(ApprovalRequest::new(author, CommandAction::Keys { payload_type, payload, signatures }, summary, None))
    }

    /// Submits a command signed by a recovery key, and returns its leaf. It revokes this member's keys, or replaces the
    /// lost node of any member, which cannot submit that itself.
    ///
    /// # Errors
    /// It is another kind of command, or keys of another member are revoked, or the rules refuse it.
    #[boxed]
    pub async fn submit_signed(&self, envelope: Vec<u8>) -> Result<u64, AppError> {
        let submission = Submission { envelope, public_text: None };
        let checked = check_submission(self.members.genesis.federation(), &submission)
            .map_err(|refusal| Violations::one("envelope", FieldProblem::invalid(refusal.to_string())))?;
        let command = checked.command();
        let problem = match command {
            Command::ReplaceNode(_) => None,
            Command::RevokeKeys(_) if command.member() == self.members.member() => None,
            Command::RevokeKeys(_) => {
                Some(format!("is a command of {}: each member revokes its own keys", command.member()))
            }
            _ => Some(format!(
                "is a command `{}`: only revoke-keys and replace-node are submitted as they are",
                command.name()
            )),
        };
        if let Some(problem) = problem {
            return Err(Violations::one("envelope", FieldProblem::invalid(problem)).into());
        }
        Ok(self.consensus.submit(submission).await?.leaf)
    }

    fn ensure_own(&self, command: &Command) -> Result<(), AppError> {
        if command.federation() != self.members.genesis.federation() {
            let (found, expected) = (command.federation(), self.members.genesis.federation());
            let problem = format!("is for coalition {found}; this is {expected}");
            return Err(Violations::one("command.payload.federation", FieldProblem::invalid(problem)).into());
        }
        if command.member() != self.members.member() {
            let problem = format!("is {}; this is a node of {}", command.member(), self.members.member());
            return Err(Violations::one("command.payload.member", FieldProblem::invalid(problem)).into());
        }
        Ok(())
    }
}

type NewKeys = Vec<(&'static str, comity_core::signatures::dsse::PublicKey)>;

/// A summary of a command about keys or people, and the new keys that must sign it.
fn about(command: &Command, member: MemberId) -> Result<(String, NewKeys), AppError> {
    Ok(match command {
        Command::RotateKeys(rotate) => {
            let (mut what, mut keys) = (Vec::new(), NewKeys::new());
            for (name, key) in [("decision", rotate.decision_key), ("node", rotate.node_key)] {
                if let Some(key) = key {
                    what.push(format!("its {name} key by {}", KeyId::of(&key.0)));
                    keys.push((name, key));
                }
            }
            if let Some(roots) = &rotate.roots_pem {
                what.push(format!("its CA certificates by {} others", roots.len()));
            }
            if let Some(endpoint) = &rotate.endpoint {
                what.push(format!("its endpoint by {endpoint}"));
            }
            (format!("replace for {member}: {}", what.join("; ")), keys)
        }
        Command::EnrollPerson(enroll) => {
            let id = KeyId::of(&enroll.key.0);
            (format!("enrol key {id} of {} ({})", enroll.person, enroll.role), vec![("person's", enroll.key)])
        }
        Command::RevokePerson(revoke) => {
            (format!("revoke the key {} of one of its people", KeyId::of(&revoke.key.0)), NewKeys::new())
        }
        Command::RequireSignatures(require) if require.required => {
            (format!("require two people's signatures on what {member} decides"), NewKeys::new())
        }
        Command::RequireSignatures(_) => {
            (format!("require no people's signatures any more on what {member} decides"), NewKeys::new())
        }
        Command::ChangeContact(change) => {
            (format!("have the public write to {member} at {}", change.contact), NewKeys::new())
        }
        other => {
            let problem = format!(
                "is a command `{}`: expected rotate-keys, change-contact, enroll-person, revoke-person or require-signatures",
                other.name()
            );
            return Err(Violations::one("command.payload_type", FieldProblem::invalid(problem)).into());
        }
    })
}
