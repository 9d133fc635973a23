//! Checks people's signatures on this member's deciding commands.

use comity_core::list::Command;
use comity_core::signatures::dsse::{Envelope, EnvelopeSignature};
use comity_core::{FieldProblem, SpiffeId, Violations};

use crate::ballots::submission::BallotSubmitter;
use crate::error::AppError;

impl BallotSubmitter {
    /// Whether this member's deciding commands need its people's signatures.
    pub(crate) fn needs_personal_signatures(&self) -> bool {
        self.members.roster(|roster| roster.get(self.members.member()).is_some_and(|own| own.personal_signatures))
    }

    /// INVARIANT: the signing key must be enrolled for the name in the caller's certificate, so nobody can add another
    /// person's signature.
    pub(crate) fn ensure_signed_by(
        &self,
        who: &SpiffeId,
        command: &Command,
        signature: &EnvelopeSignature,
    ) -> Result<String, AppError> {
        let field = |field: &str, problem: String| {
            AppError::from(Violations::one(field, FieldProblem::InvalidSignature.explained(problem)))
        };
        let EnvelopeSignature { keyid, .. } = signature;
        let person = self.members.roster(|roster| {
            let own = roster.get(self.members.member())?;
            own.enrolled().find(|person| comity_core::KeyId::of(&person.key.0) == *keyid).cloned()
        });
        let person = person.ok_or_else(|| {
            let member = self.members.member();
            let problem = format!("no enrolled person of {member} has key {keyid}: an administrator enrols it first");
            field("signature.keyid", problem)
        })?;
        if person.name.as_str() != who.name() {
            let problem =
                format!("key {keyid} is enrolled for {}; you are {}: sign with your own", person.name, who.name());
            return Err(field("signature.keyid", problem));
        }
        let envelope = Envelope {
            payload_type: command.payload_type().to_owned(),
            payload: command.to_payload(),
            signatures: vec![signature.clone()],
        };
        if envelope.verify(&person.key.0).is_err() {
            let problem = "does not verify: sign exactly the command's payload and type, as DSSE v1 has it";
            return Err(field("signature.sig", problem.into()));
        }
        Ok(person.name.to_string())
    }
}
