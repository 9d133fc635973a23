//! A list state with the commands that led to it, so that tests can export it and apply the commands again.

use std::sync::Arc;

use crate::list::export::{
    ExportedAnnulments, ExportedCommands, ExportedPublication, ExportedText, ListExport, annulling_leaves,
};
use crate::list::{
    AcceptedCommand, Ballot, BallotId, Choice, DecidedBy, EntryId, Event, ListState, Motion, PublicText, Publication,
    Refusal, Submission,
};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use crate::signatures::dsse::Envelope;
use crate::signatures::merkle::{self, MerkleLog};
use crate::testing::{Federation, Snapshot, ballot_id, proposal_id};
use crate::values::canonical::Hex32;

/// What an export contains.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Depth {
    /// The public log with its proofs.
    Public,
    /// The command log, too.
    Members,
}

/// A federation, its list state, and every accepted submission.
#[derive(Debug, Clone)]
pub struct History {
    pub federation: Federation,
    pub state: ListState,
    /// In order: number n is leaf n of the command log.
    pub accepted: Vec<Submission>,
    serial: u64,
}

impl History {
    /// An empty history.
    pub fn new(federation: Federation) -> Self {
        let state = ListState::new(Arc::clone(&federation.genesis));
        // Higher than the serials that tests use themselves.
        Self { federation, state, accepted: Vec::new(), serial: 1 << 40 }
    }

    /// A serial that was not used before.
    pub fn serial(&mut self) -> u64 {
        self.serial += 1;
        self.serial
    }

    /// Applies a submission, and stores it if it is accepted.
    ///
    /// # Errors
    /// As [`ListState::apply`].
    pub fn apply(&mut self, submission: &Submission) -> Result<AcceptedCommand, Refusal> {
        let accepted = self.state.apply(submission)?;
        if !accepted.repeated {
            self.accepted.push(submission.clone());
        }
        Ok(accepted)
    }

    /// Applies a submission that must be accepted.
    pub fn accept(&mut self, submission: &Submission) -> AcceptedCommand {
        self.apply(submission).unwrap_or_else(|refusal| panic!("refused: {refusal}"))
    }

    /// Applies a submission that must be refused, and checks that nothing changed.
    pub fn refuse(&mut self, submission: &Submission) -> Refusal {
        let before = self.snapshot();
        let refusal = self.apply(submission).expect_err("this submission must be refused");
        assert!(self.snapshot() == before, "a refused command changed the state: {refusal}");
        refusal
    }

    /// Tables a new proposal by `member`.
    pub fn table(&mut self, member: MemberId) -> BallotId {
        let serial = self.serial();
        let (submission, ballot) = self.federation.table(member, serial);
        self.accept(&submission);
        ballot
    }

    pub fn vote(&mut self, member: MemberId, ballot: BallotId, choice: Choice) -> AcceptedCommand {
        let serial = self.serial();
        let submission = self.federation.vote(member, ballot, choice, serial);
        self.accept(&submission)
    }

    /// Several members cast the same vote.
    pub fn vote_all(&mut self, members: &[MemberId], ballot: BallotId, choice: Choice) {
        for member in members {
            self.vote(*member, ballot, choice);
        }
    }

    /// Tables a new proposal by `member`. The members vote yes in the given order until it is listed.
    pub fn list(&mut self, member: MemberId) -> EntryId {
        let ballot = self.table(member);
        for voter in self.federation.voters() {
            let accepted = self.vote(voter, ballot, Choice::Yes);
            let listed = accepted.events.iter().find_map(|event| match event {
                Event::Listed(_, entry) => Some(entry.clone()),
                _ => None,
            });
            if let Some(entry) = listed {
                return entry;
            }
        }
        panic!("everybody said yes and nothing was listed")
    }

    /// Tables a proposal with this public part (JSON). Its electorate lists it.
    pub fn list_text(&mut self, member: MemberId, part: Vec<u8>) -> EntryId {
        let proposal = proposal_id(member, self.serial());
        let listed = |event| if let Event::Listed(_, entry) = event { Some(entry) } else { None };
        let accepted = self.decide_text(member, Motion::List { proposal }, part);
        accepted.events.into_iter().find_map(listed).expect("an entry")
    }

    /// Replaces the text of an entry by the votes of its electorate.
    pub fn amend_text(&mut self, member: MemberId, entry: EntryId, part: Vec<u8>) -> AcceptedCommand {
        let proposal = proposal_id(member, self.serial());
        self.decide_text(member, Motion::Amend { entry, proposal }, part)
    }

    fn decide_text(&mut self, member: MemberId, motion: Motion, bytes: Vec<u8>) -> AcceptedCommand {
        let serial = self.serial();
        let text = PublicText { salt: Hex32(crate::sha256(&serial.to_be_bytes())), bytes };
        let command = self.federation.motion_command(member, motion, &text, serial);
        let ballot = ballot_id(&command);
        let submission = self.federation.sign(&command, Some(text));
        self.accept(&submission);
        self.say_yes(ballot)
    }

    /// A ballot that must exist.
    pub fn ballot(&self, ballot: BallotId) -> &Ballot {
        self.state.ballot(&ballot).expect("the ballot")
    }

    /// All data of the state.
    pub fn snapshot(&self) -> Snapshot {
        Snapshot::from(&self.state)
    }

    /// The state of another node after the same submissions.
    pub fn replayed(&self) -> ListState {
        let mut state = ListState::new(Arc::clone(&self.federation.genesis));
        for submission in &self.accepted {
            state.apply(submission).unwrap_or_else(|refusal| panic!("replay: {refusal}"));
        }
        state
    }

    /// A checkpoint with cosignatures.
    pub fn note(&self, origin: String, log: &MerkleLog, cosigners: &[MemberId]) -> String {
        self.federation.cosigned(Checkpoint { origin, size: log.size(), root: log.root() }, cosigners)
    }

    /// The checkpoint of the command log with cosignatures.
    pub fn command_note(&self, cosigners: &[MemberId]) -> String {
        let (origin, log) = (self.federation.genesis.command_log_origin(), self.state.commands());
        self.federation.cosigned(Checkpoint { origin, size: log.size(), root: log.root() }, cosigners)
    }

    /// An export of the list. These members cosign its checkpoints.
    pub fn export(&self, depth: Depth, cosigners: &[MemberId]) -> ListExport {
        let genesis = &self.federation.genesis;
        let commands = (depth == Depth::Members).then(|| ExportedCommands {
            checkpoint: self.command_note(cosigners),
            state: None,
            envelopes: self.accepted.iter().map(envelope).collect(),
            later: Vec::new(),
        });
        ListExport {
            format: ListExport::FORMAT.into(),
            federation: genesis.federation(),
            checkpoint: self.note(genesis.public_log_origin(), self.state.public_log(), cosigners),
            publications: (0..self.state.public_log().size()).map(|leaf| self.publication(leaf, &self.state)).collect(),
            annulments: None,
            commands,
        }
    }

    /// An export of the list when its nodes last agreed at an `earlier` point of this history. For members it is that of an invitation.
    pub fn export_agreed_at(&self, earlier: &Self, depth: Depth, cosigners: &[MemberId]) -> ListExport {
        let (mut export, agreed) = (earlier.export(depth, cosigners), earlier.state.public_log().size());
        export.publications = (0..agreed).map(|leaf| self.publication(leaf, &earlier.state)).collect();
        let without_text = |leaf| ExportedPublication { text: None, ..self.publication(leaf, &earlier.state) };
        let (leaves, log) = (annulling_leaves(&self.state, agreed), self.state.public_log());
        export.annulments = (!leaves.is_empty()).then(|| ExportedAnnulments {
            checkpoint: earlier.note(self.federation.genesis.public_log_origin(), log, cosigners),
            leaf_hashes: (agreed..log.size())
                .filter_map(|leaf| self.state.publication(leaf))
                .map(Publication::leaf_hash)
                .collect(),
            publications: leaves.into_iter().map(without_text).collect(),
        });
        if let Some(commands) = &mut export.commands {
            commands.later = self.accepted.iter().skip(earlier.accepted.len()).map(envelope).collect();
        }
        export
    }

    /// A public export in which the last publication shows only the first consents of its ballot. All these nodes cosign it.
    pub fn export_with_fewer_consents(&self, consents: usize, cosigners: &[MemberId]) -> ListExport {
        let mut export = self.export(Depth::Public, cosigners);
        let last = export.publications.last_mut().expect("a publication");
        let mut publication = Publication::from_bytes(last.leaf.as_bytes()).expect("a publication");
        if let DecidedBy::Ballot(decided) = &mut publication.by {
            decided.consents.truncate(consents);
        }
        last.leaf = String::from_utf8(publication.to_bytes()).expect("JSON");
        last.evidence.truncate(1 + consents);
        self.seal(&mut export, cosigners);
        export
    }

    /// These nodes cosign the present root of the export's public log.
    pub fn seal(&self, export: &mut ListExport, cosigners: &[MemberId]) {
        let leaves = export.publications.iter().map(|publication| Publication::leaf_hash(publication.leaf.as_bytes()));
        let leaves: Vec<Hex32> = leaves.collect();
        let origin = self.federation.genesis.public_log_origin();
        let checkpoint = Checkpoint { origin, size: leaves.len() as u64, root: merkle::root_of(leaves) };
        export.checkpoint = self.federation.cosigned(checkpoint, cosigners);
    }

    /// As on a node, an annulment erases texts at once, and a motion only once it is agreed.
    fn publication(&self, leaf: u64, agreed: &ListState) -> ExportedPublication {
        let bytes = self.state.publication(leaf).expect("the leaf");
        let evidence = self.state.evidence(leaf).expect("what the leaf stands on");
        let commands = evidence.commands.iter().map(|(command, hash)| {
            let envelope = Envelope::from_bytes(&self.submission(*command).envelope).expect("an envelope");
            let published = envelope.published_as(*hash).expect("what was published of it");
            String::from_utf8(published.to_bytes()).expect("an envelope is JSON")
        });
        let text = evidence.tabling.map(|command| {
            let tabling = self.submission(command);
            ExportedText::from(tabling.public_text.as_ref().expect("a tabling has a text"))
        });
        let annulled = |id| self.state.is_annulled(id);
        let publication = Publication::from_bytes(bytes).expect("a publication");
        let describes = publication.event.has_text_of_subject();
        let text = text.filter(|_| !(describes && publication.event.entry().is_some_and(annulled)));
        let texts =
            publication.event.entry().filter(|_| describes).map(|id| agreed.entry_texts(id)).unwrap_or_default();
        let erased = texts.digests.split_at(texts.erased).0;
        let text = text.filter(|it| !erased.contains(&crate::list::public_part_digest(it.salt, it.text.as_bytes())));
        ExportedPublication {
            leaf: String::from_utf8(bytes.to_vec()).expect("JSON"),
            text,
            evidence: commands.collect(),
        }
    }

    fn submission(&self, leaf: u64) -> &Submission {
        usize::try_from(leaf).ok().and_then(|n| self.accepted.get(n)).expect("an accepted submission")
    }
}

impl Federation {
    /// A checkpoint with cosignatures by the nodes of these members, as a note.
    pub fn cosigned(&self, checkpoint: Checkpoint, cosigners: &[MemberId]) -> String {
        let mut note = SignedCheckpoint::unsigned(checkpoint);
        for member in cosigners {
            let trust_domain = format!("{}.comity.example", member.to_lowercase()).parse().expect("a trust domain");
            note.cosign(
                &Genesis::cosigner_name(&trust_domain),
                &self.keys(*member).node,
                self.genesis.document().created,
            );
        }
        String::from_utf8(note.to_bytes()).expect("a note is text")
    }
}

fn envelope(submission: &Submission) -> String {
    String::from_utf8(submission.envelope.clone()).expect("an envelope is JSON")
}
