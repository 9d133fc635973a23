//! Short forms of members' commands, for tests.

use crate::list::{
    AcceptedCommand, Acknowledge, AttachMeasure, BallotId, ChangeContact, Choice, Command, CommandId, EndMeasure,
    EnrollPerson, EntryId, ExtendHold, Hold, LiftHold, Measure, Motion, Object, Refusal, RequireSignatures, Review,
    RevokeKeys, RevokePerson, RotateKeys, Submission,
};
use crate::members::contact::Contact;
use crate::members::member::MemberId;
use crate::members::spiffe::Role;
use crate::signatures::dsse::PublicKey;
use crate::testing::{Federation, History, ballot_id, public_text, statement_text};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// A command without its member and id.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Say {
    /// Acknowledge notice.
    Acknowledge(BallotId),
    /// Place a hold.
    Hold(BallotId),
    /// Agree to extend another member's hold.
    Extend(BallotId, MemberId),
    /// Lift the own hold.
    Lift(BallotId),
    /// Object.
    Object(BallotId),
    /// Attach a measure.
    Attach(EntryId, Measure),
    /// End a measure.
    End(EntryId, String),
    /// Record that an entry was reviewed.
    Review(EntryId),
    /// Replace the decision key, the node key, or both.
    Rotate(Option<PublicKey>, Option<PublicKey>),
    /// Revoke the decision key, the node key, or both, with the recovery key.
    Revoke(bool, bool),
    /// Change the address for the public.
    Contact(Contact),
    /// Register a person.
    Enroll(&'static str, PublicKey),
    /// Revoke a person's key.
    RevokePerson(PublicKey),
    /// Whether two people must sign decisions from now on.
    Require(bool),
}

impl Say {
    /// The complete command.
    pub fn command(self, federation: Hex32, command_id: CommandId, member: MemberId) -> Command {
        let reason = "Reasons.".to_owned();
        match self {
            Self::Acknowledge(ballot) => Command::Acknowledge(Acknowledge { federation, command_id, member, ballot }),
            Self::Hold(ballot) => Command::Hold(Hold { federation, command_id, member, ballot, reason }),
            Self::Extend(ballot, holder) => {
                Command::ExtendHold(ExtendHold { federation, command_id, member, ballot, holder })
            }
            Self::Lift(ballot) => Command::LiftHold(LiftHold { federation, command_id, member, ballot }),
            Self::Object(ballot) => Command::Object(Object { federation, command_id, member, ballot, reason }),
            Self::Attach(entry, measure) => {
                Command::AttachMeasure(AttachMeasure { federation, command_id, member, entry, measure })
            }
            Self::End(entry, measure) => Command::EndMeasure(EndMeasure {
                federation,
                command_id,
                member,
                entry,
                measure: measure.parse().expect("a measure's name"),
                ended: "2026-11-20".parse().expect("a date"),
            }),
            Self::Review(entry) => Command::Review(Review { federation, command_id, member, entry }),
            Self::Rotate(decision_key, node_key) => Command::RotateKeys(RotateKeys {
                federation,
                command_id,
                member,
                decision_key,
                node_key,
                roots_pem: None,
                endpoint: None,
            }),
            Self::Revoke(decision, node) => {
                Command::RevokeKeys(RevokeKeys { federation, command_id, member, decision, node })
            }
            Self::Contact(contact) => Command::ChangeContact(ChangeContact { federation, command_id, member, contact }),
            Self::Enroll(person, key) => Command::EnrollPerson(EnrollPerson {
                federation,
                command_id,
                member,
                person: person.parse().expect("a pseudonym"),
                role: Role::Operator,
                key,
            }),
            Self::RevokePerson(key) => Command::RevokePerson(RevokePerson { federation, command_id, member, key }),
            Self::Require(required) => {
                Command::RequireSignatures(RequireSignatures { federation, command_id, member, required })
            }
        }
    }
}

/// A valid measure with this name: an asset freeze.
pub fn measure(id: &str) -> Measure {
    Measure {
        id: id.parse().expect("a measure's name"),
        programme: "Chemical weapons".into(),
        legal_act: "Act 1 of 2026".into(),
        reference: None,
        imposes: vec!["asset_freeze".parse().expect("a slug")],
        from: "2026-11-01".parse().expect("a date"),
        until: None,
    }
}

impl Federation {
    pub fn say(&self, member: MemberId, say: Say, serial: u64) -> Submission {
        let command_id = crate::testing::command_id(serial);
        self.sign(&say.command(self.genesis.federation(), command_id, member), None)
    }

    /// A signed command that tables a motion, with its text. The ballot id is the hash of the payload.
    pub fn motion(&self, member: MemberId, motion: Motion, serial: u64) -> (Submission, BallotId) {
        let text = if motion.has_subject() { public_text(serial) } else { statement_text(serial) };
        let command = self.motion_command(member, motion, &text, serial);
        let ballot = ballot_id(&command);
        (self.sign(&command, Some(text)), ballot)
    }
}

impl History {
    /// Applies a command that must be accepted.
    pub fn say(&mut self, member: MemberId, say: Say) -> AcceptedCommand {
        let serial = self.serial();
        let submission = self.federation.say(member, say, serial);
        self.accept(&submission)
    }

    /// Applies a command that must be refused, and checks that nothing changed.
    pub fn refuse_to(&mut self, member: MemberId, say: Say) -> Refusal {
        let serial = self.serial();
        let submission = self.federation.say(member, say, serial);
        self.refuse(&submission)
    }

    pub fn motion(&mut self, member: MemberId, motion: Motion) -> BallotId {
        let serial = self.serial();
        let (submission, ballot) = self.federation.motion(member, motion, serial);
        self.accept(&submission);
        ballot
    }

    /// Tables a motion that must be refused.
    pub fn refuse_motion(&mut self, member: MemberId, motion: Motion) -> Refusal {
        let serial = self.serial();
        let (submission, _) = self.federation.motion(member, motion, serial);
        self.refuse(&submission)
    }

    /// Tables a motion. Its electorate votes yes until the ballot is closed. Returns the effects of the last vote.
    pub fn decide(&mut self, member: MemberId, motion: Motion) -> AcceptedCommand {
        let ballot = self.motion(member, motion);
        self.say_yes(ballot)
    }

    /// The members of the electorate with a valid decision key vote yes, in the order of their codes, until the ballot is closed. Returns
    /// the effects of the last vote.
    pub fn say_yes(&mut self, ballot: BallotId) -> AcceptedCommand {
        let electorate: Vec<MemberId> = self.ballot(ballot).electorate.iter().copied().collect();
        let mut last = None;
        for voter in electorate {
            let revoked = self.state.roster().get(voter).is_some_and(|standing| standing.decision_revoked);
            if !revoked && self.ballot(ballot).is_open() && !self.ballot(ballot).votes.contains_key(&voter) {
                last = Some(self.vote(voter, ballot, Choice::Yes));
            }
        }
        last.expect("somebody votes")
    }

    /// All voting members with a valid node key attest a time, until list time reaches it. Returns the effects of the last attestation.
    pub fn pass_time(&mut self, time: Timestamp) -> AcceptedCommand {
        let voters = std::sync::Arc::clone(self.state.roster().voters());
        for (member, _) in voters.iter().filter(|(_, voter)| voter.node_key.is_some()) {
            let behind = self.state.attested(*member).is_none_or(|attested| attested.time < time);
            if !behind {
                continue;
            }
            let serial = self.serial();
            let submission = self.federation.attest(*member, time, serial);
            let accepted = self.accept(&submission);
            if self.state.list_time() >= time {
                return accepted;
            }
        }
        panic!("list time is {}, not {time}", self.state.list_time())
    }

    /// Time passes until `until`. The nodes of these members run: they attest every hour, so they are heard all the time.
    pub fn live(&mut self, members: &[MemberId], until: &str) {
        let until: Timestamp = until.parse().expect("an instant");
        let mut now = self.state.list_time();
        while now < until {
            let later = Timestamp::from_micros(now.as_micros() + 3_600_000_000).expect("an instant");
            now = later.min(until);
            for member in members {
                let serial = self.serial();
                let submission = self.federation.attest(*member, now, serial);
                self.accept(&submission);
            }
        }
    }

    /// As [`History::pass_time`], with a text.
    pub fn until(&mut self, time: &str) -> AcceptedCommand {
        self.pass_time(time.parse().expect("an instant"))
    }
}
