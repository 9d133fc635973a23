//! The only place where an action becomes a command, so that the same command is shown, signed and submitted.

use comity_core::approvals::action::{CommandAction, KeySignature};
use comity_core::list::{
    AcceptedCommand, AttachMeasure, Command, CommandId, EndMeasure, EntryId, ExtendHold, Hold, LiftHold, Motion,
    Object, PublicText, Refusal, Review, Statement, Submission, Table, Vote, Withdraw, check_submission,
};
use comity_core::messages::reason::Reason;
use comity_core::records::document::DocumentVersion;
use comity_core::sharing::view::{Views, commitment};
use comity_core::signatures::dsse::{Envelope, EnvelopeSignature, pre_authentication_encoding};
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, KeyId, VersionId, Violations, sha256};
use comity_store::records::StoredRecord;

use crate::ballots::proposals::{motion_of, proposal_of};
use crate::ballots::submission::BallotSubmitter;
use crate::error::{AppError, InternalError};
use crate::members::decision_key::NotSigned;
use crate::plan::record_changed_error;

/// A command that is ready to be signed.
#[derive(Debug, Clone)]
pub(crate) struct UnsignedCommand {
    pub(crate) command: Command,
    /// The text that it tables, if any.
    pub(crate) text: Option<PublicText>,
    /// Signatures by new keys, as proof of possession.
    pub(crate) signatures: Vec<EnvelopeSignature>,
}

/// Whether a command is submitted together with many others.
#[derive(Debug, Clone, Copy)]
pub(super) enum Company {
    Alone,
    Batch,
}

impl From<Command> for UnsignedCommand {
    fn from(command: Command) -> Self {
        Self { command, text: None, signatures: Vec::new() }
    }
}

impl UnsignedCommand {
    /// The hash of its payload. For a tabling, that is the id of the ballot.
    pub(crate) fn hash(&self) -> Hex32 {
        Hex32(sha256(&self.command.to_payload()))
    }

    /// Adds the signatures of the new keys and of the people after that of the decision key.
    fn complete(&self, mut envelope: Envelope, people: Vec<EnvelopeSignature>) -> Envelope {
        for signature in self.signatures.iter().cloned().chain(people) {
            if envelope.signatures.iter().all(|other| other.keyid != signature.keyid) {
                envelope.signatures.push(signature);
            }
        }
        envelope
    }
}

impl BallotSubmitter {
    /// Builds the command for an action.
    pub(crate) async fn prepare(&self, action: &CommandAction) -> Result<UnsignedCommand, AppError> {
        let (federation, member) = (self.members.genesis.federation(), self.members.member());
        let command = match action.clone() {
            CommandAction::Table { proposal, version, amends, command_id, salt } => {
                let row = self.store.records().get(proposal).await.map_err(InternalError::Store)?;
                let row = row.ok_or(AppError::NotFound("record"))?;
                let views = self.store.outbox().views(&[proposal]).await.map_err(InternalError::Store)?;
                return self.prepare_tabling(&row, views.get(&proposal), version, amends, (command_id, salt));
            }
            CommandAction::Motion { motion, statement, command_id, salt } => {
                let text = PublicText { salt, bytes: comity_core::values::canonical::to_vec(&Statement { statement }) };
                return Ok(self.tabling(motion, (text, DocumentVersion::FIRST), Vec::new(), command_id));
            }
            CommandAction::Keys { payload_type, payload, signatures } => {
                return key_command(&payload_type, &payload, &signatures);
            }
            CommandAction::Vote { ballot, choice, reason, replaces, command_id } => {
                Command::Vote(Vote { federation, command_id, member, ballot, choice, replaces, reason })
            }
            CommandAction::Withdraw { ballot, command_id, .. } => {
                Command::Withdraw(Withdraw { federation, command_id, member, ballot })
            }
            CommandAction::Hold { ballot, reason, command_id } => {
                Command::Hold(Hold { federation, command_id, member, ballot, reason })
            }
            CommandAction::ExtendHold { ballot, holder, command_id } => {
                Command::ExtendHold(ExtendHold { federation, command_id, member, ballot, holder })
            }
            CommandAction::LiftHold { ballot, command_id } => {
                Command::LiftHold(LiftHold { federation, command_id, member, ballot })
            }
            CommandAction::Object { ballot, reason, command_id } => {
                Command::Object(Object { federation, command_id, member, ballot, reason })
            }
            CommandAction::AttachMeasure { entry, measure, command_id } => {
                Command::AttachMeasure(AttachMeasure { federation, command_id, member, entry, measure: *measure })
            }
            CommandAction::EndMeasure { entry, measure, ended, command_id } => {
                Command::EndMeasure(EndMeasure { federation, command_id, member, entry, measure, ended })
            }
            CommandAction::Review { entry, command_id } => {
                Command::Review(Review { federation, command_id, member, entry })
            }
        };
        Ok(command.into())
    }

    /// Builds the command that tables this version of a proposal.
    pub(crate) fn prepare_tabling(
        &self,
        row: &StoredRecord,
        views: Option<&Views>,
        version: VersionId,
        amends: Option<EntryId>,
        (command_id, salt): (CommandId, Hex32),
    ) -> Result<UnsignedCommand, AppError> {
        let views = views.filter(|views| views.version == version && row.version == version);
        let views = views.ok_or_else(|| record_changed_error(row.id))?;
        let public_part = proposal_of(row)?.public_part();
        let text = PublicText { salt, bytes: comity_core::values::canonical::to_vec(&public_part) };
        let commitments = commitments_to(views);
        Ok(self.tabling(motion_of(row.id, amends), (text, public_part.document_version()), commitments, command_id))
    }

    fn tabling(
        &self,
        motion: Motion,
        (text, version): (PublicText, DocumentVersion),
        commitments: Vec<Hex32>,
        command_id: CommandId,
    ) -> UnsignedCommand {
        let command = Command::Table(Table {
            federation: self.members.genesis.federation(),
            command_id,
            member: self.members.member(),
            motion,
            public_part: text.digest(),
            commitments,
            text_version: version.declared(),
        });
        UnsignedCommand { command, text: Some(text), signatures: Vec::new() }
    }

    /// Refuses a command that is malformed or unknown to the rules version in force, before a second person is asked.
    pub(crate) fn ensure_form(&self, prepared: &UnsignedCommand) -> Result<(), AppError> {
        self.consensus.read(|list| list.ensure_rules_know(&prepared.command))?;
        // INVARIANT: the decision key signs nothing that is not approved. The check of the form verifies no signature.
        let blank = EnvelopeSignature { keyid: KeyId::of(&self.members.keys().decision.verifying_key()), sig: [0; 64] };
        let payload_type = prepared.command.payload_type().to_owned();
        let envelope = Envelope { payload_type, payload: prepared.command.to_payload(), signatures: vec![blank] };
        let envelope = prepared.complete(envelope, Vec::new()).to_bytes();
        let submission = Submission { envelope, public_text: prepared.text.clone() };
        match check_submission(self.members.genesis.federation(), &submission) {
            Ok(_) => Ok(()),
            Err(Refusal::Field { field, code, problem }) => {
                // The request has its motion in the field `motion_json`.
                let in_motion = field.strip_prefix("motion.").map(|inner| format!("motion_json.{inner}"));
                Err(Violations::one(in_motion.unwrap_or(field), code.explained(problem)).into())
            }
            Err(refusal) => Err(refusal.into()),
        }
    }

    /// Signs and submits a command, and returns its leaf.
    pub(crate) async fn submit(
        &self,
        prepared: UnsignedCommand,
        people: Vec<EnvelopeSignature>,
    ) -> Result<u64, AppError> {
        // A signed acknowledgement has no approval, and may be sent again.
        if let Some(leaf) = self.accepted_before(&prepared.command).await? {
            return Ok(leaf);
        }
        self.get_ready_for(&[&prepared.command]).await?;
        self.sign_and_submit(&prepared, people, Company::Alone).await
    }

    /// Comes before [`Self::sign_and_submit`]. Nothing has left if it fails.
    pub(crate) async fn get_ready_for(&self, commands: &[&Command]) -> Result<(), AppError> {
        if commands.is_empty() {
            return Ok(());
        }
        self.ensure_decision_key().await?;
        self.agreed_list.make_time_current(commands).await
    }

    pub(super) async fn sign_and_submit(
        &self,
        prepared: &UnsignedCommand,
        people: Vec<EnvelopeSignature>,
        company: Company,
    ) -> Result<u64, AppError> {
        let envelope = prepared.complete(self.signed(&prepared.command).await?, people).to_bytes();
        let submission = Submission { envelope, public_text: prepared.text.clone() };
        #[cfg(test)]
        self.quorum.hold_if_lost(&submission)?;
        let submitted = match company {
            Company::Alone => self.consensus.submit(submission).await,
            Company::Batch => self.consensus.submit_in_batch(submission).await,
        };
        match submitted.map_err(AppError::from) {
            Ok(AcceptedCommand { leaf, .. }) => Ok(leaf),
            // The same command was accepted first with other signatures.
            Err(error @ AppError::Refused(Refusal::CommandIdSpent(_))) => {
                self.accepted_before(&prepared.command).await?.ok_or(error)
            }
            Err(error) => Err(error),
        }
    }

    /// The leaf at which exactly this payload was accepted, if it was.
    pub(crate) async fn accepted_before(&self, command: &Command) -> Result<Option<u64>, AppError> {
        let id = command.id();
        let Some(leaf) = self.consensus.read(|list| list.accepted_at(id)) else { return Ok(None) };
        let envelope = self.consensus.envelope(leaf).await.map_err(InternalError::List)?;
        let same = envelope.and_then(|bytes| Envelope::from_bytes(&bytes).ok()).is_some_and(|envelope| {
            envelope.payload_type == command.payload_type() && envelope.payload == command.to_payload()
        });
        Ok(same.then_some(leaf))
    }

    /// After a rotation the node needs the new key before it can decide anything. A token must answer.
    pub(crate) async fn ensure_decision_key(&self) -> Result<(), AppError> {
        let held = KeyId::of(&self.members.keys().decision.verifying_key());
        let expected = self
            .members
            .roster(|roster| roster.get(self.members.member()).map(|own| KeyId::of(&own.row.decision_key.0)));
        match expected {
            Some(expected) if expected != held => Err(AppError::Precondition {
                reason: Reason::KeyNotHere,
                problem: format!(
                    "this node holds decision key {held}, the member list names {expected}: an administrator puts its \
                     file beside that of keys.decision, and the node loads it"
                ),
            }),
            _ => self.members.keys().decision.probe().await.map_err(|why| token_is_gone(&why)),
        }
    }

    async fn signed(&self, command: &Command) -> Result<Envelope, AppError> {
        let key = self.members.keys().decision.clone();
        let payload_type = command.payload_type().to_owned();
        let payload = command.to_payload();
        let sig = key.sign(pre_authentication_encoding(&payload_type, &payload)).await.map_err(|why| match why {
            NotSigned::Gone(why) => token_is_gone(&why),
            NotSigned::TooLong { bytes, answer } => too_long_for_token(command, bytes, &answer),
        })?;
        let signatures = vec![EnvelopeSignature { keyid: KeyId::of(&key.verifying_key()), sig }];
        Ok(Envelope { payload_type, payload, signatures })
    }
}

/// What a tabling says of the version that it comes from. No two versions have the same.
pub(crate) fn commitments_to(views: &Views) -> Vec<Hex32> {
    vec![commitment(views.read_salt, &views.read), commitment(views.read_sources_salt, &views.read_sources)]
}

fn token_is_gone(why: &str) -> AppError {
    let problem = format!("the decision key cannot sign, and a request that needs it stays open; {why}");
    AppError::Precondition { reason: Reason::KeyNotHere, problem }
}

/// Waiting does not help, so the request fails, and its author can make a shorter one.
fn too_long_for_token(command: &Command, bytes: usize, answer: &str) -> AppError {
    let (field, next) = match command {
        Command::Vote(_) | Command::Hold(_) | Command::Object(_) => ("reason", "shorten the reason"),
        Command::AttachMeasure(_) => ("measure", "shorten the measure's texts"),
        Command::ChangeContact(_) => ("contact", "shorten the contact's texts"),
        Command::RotateKeys(_)
        | Command::ReplaceNode(_)
        | Command::Table(Table { motion: Motion::Admit { .. } | Motion::ReplaceKeys { .. }, .. }) => {
            ("roots_pem", "name fewer or shorter root certificates, such as P-256 instead of RSA")
        }
        _ => ("command", "nothing in it can be shortened, so ask your administrator to check the token"),
    };
    let problem = format!(
        "the request has {bytes} bytes, which is probably too long for the token with the decision key: {next}, and \
         request it again. That token signs shorter ones, but not this ({answer})"
    );
    Violations::one(field, FieldProblem::invalid(problem)).into()
}

/// Parses a command that was prepared outside the node. It must serialize to exactly the bytes that were signed.
pub(crate) fn key_command(
    payload_type: &str,
    payload: &str,
    signatures: &[KeySignature],
) -> Result<UnsignedCommand, AppError> {
    let known = Command::from_payload(payload_type, payload.as_bytes());
    let command =
        known.ok_or_else(|| Violations::one("command.payload_type", FieldProblem::invalid("is no command's")))?;
    let command = command.map_err(|e| Violations::one("command.payload", FieldProblem::invalid(e.to_string())))?;
    if command.to_payload() != payload.as_bytes() {
        let problem = "is not in its one text form: compact JSON, fields in the order of the documents";
        return Err(Violations::one("command.payload", FieldProblem::invalid(problem)).into());
    }
    let read = |(i, signature): (usize, &KeySignature)| {
        let mut sig = [0; 64];
        let digits = hex::decode_to_slice(&signature.sig, &mut sig);
        digits.map_err(|_| {
            Violations::one(
                format!("signatures[{i}].sig"),
                FieldProblem::InvalidSignature.explained("expected 64 bytes"),
            )
        })?;
        Ok(EnvelopeSignature { keyid: signature.keyid, sig })
    };
    let signatures = signatures.iter().enumerate().map(read).collect::<Result<_, Violations>>()?;
    Ok(UnsignedCommand { command, text: None, signatures })
}
