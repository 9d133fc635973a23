//! A federation with fixed keys, for the tests of this crate and, through the feature `testing`, of other crates.
//!
//! Nothing here is random: member `n` always has the same keys, and a `serial` replaces the random bytes of an id. So the same call
//! always returns the same bytes. Two ids of one kind need different serials.
#![allow(clippy::expect_used, clippy::panic, reason = "a fixture that cannot be made is a test that fails")]

mod access_log;
mod history;
mod say;
mod snapshot;
mod tries;
mod warnings;

use std::collections::BTreeMap;
use std::sync::Arc;

use ed25519_dalek::SigningKey;

pub use self::access_log::{AccessLogOf, instant};
pub use self::history::{Depth, History};
pub use self::say::{Say, measure};
pub use self::snapshot::Snapshot;
pub use self::tries::{is_thorough, tries};
pub use self::warnings::warnings;
use crate::list::{
    AttestTime, BallotId, Choice, Command, CommandId, ListState, Motion, PublicText, Submission, Table, Vote, Withdraw,
};
use crate::members::genesis::{Genesis, GenesisDocument, RosterMember};
use crate::members::member::MemberId;
use crate::members::rule::{Rule, Rules};
use crate::records::marking::Tier;
use crate::records::proposal::PublicPart;
use crate::records::record::{RecordId, RecordKind};
use crate::signatures::dsse::PublicKey;
use crate::values::canonical::{self, Hex32};
use crate::values::timestamp::Timestamp;

/// The private keys of one member.
#[derive(Debug, Clone)]
pub struct MemberKeys {
    /// Signs its decisions.
    pub decision: SigningKey,
    /// Signs its attestations and cosignatures.
    pub node: SigningKey,
    /// Can revoke the other two.
    pub recovery: SigningKey,
}

impl MemberKeys {
    /// The keys of the `n`-th member. They are always the same.
    pub fn of(n: usize) -> Self {
        let key = |purpose: &str| SigningKey::from_bytes(&crate::sha256(format!("testing/{purpose}/{n}").as_bytes()));
        Self { decision: key("decision"), node: key("node"), recovery: key("recovery") }
    }
}

/// A genesis with the private keys of all members.
#[derive(Debug, Clone)]
pub struct Federation {
    pub genesis: Arc<Genesis>,
    /// The bytes of the genesis file.
    pub bytes: Vec<u8>,
    pub keys: BTreeMap<MemberId, MemberKeys>,
}

impl Federation {
    /// A federation of `count` voting members. Listings need `quorum(2/3)`.
    pub fn new(count: usize) -> Self {
        Self::with(count, |_| {})
    }

    /// A federation of `count` voting members under another rule, such as `quorum(1/2)`.
    pub fn ruled(count: usize, rule: &str) -> Self {
        let rule: Rule = rule.parse().expect("a rule");
        Self::with(count, |document| document.rules = Rules::uniform(rule))
    }

    /// A federation of `count` voting members whose genesis is changed by `edit`. The keys are in the order of the roster.
    pub fn with(count: usize, edit: impl FnOnce(&mut GenesisDocument)) -> Self {
        let mut document = document(count);
        edit(&mut document);
        let bytes = canonical::to_vec(&document);
        let genesis = Genesis::from_bytes(&bytes).unwrap_or_else(|problems| panic!("genesis: {problems}"));
        let keys = document.members.iter().enumerate().map(|(n, m)| (m.member, MemberKeys::of(n))).collect();
        Self { genesis: Arc::new(genesis), bytes, keys }
    }

    /// The voting members in the order of [`members`].
    pub fn voters(&self) -> Vec<MemberId> {
        self.genesis.document().members.iter().filter(|m| m.voting).map(|m| m.member).collect()
    }

    /// The keys of a member. Panics if there are none.
    pub fn keys(&self, member: MemberId) -> &MemberKeys {
        self.keys.get(&member).unwrap_or_else(|| panic!("{member} is not of this federation"))
    }

    /// Tables a proposal.
    pub fn table_command(&self, proposal: RecordId, text: &PublicText, serial: u64) -> Command {
        self.motion_command(proposal.originator(), Motion::List { proposal }, text, serial)
    }

    /// Tables any motion.
    pub fn motion_command(&self, member: MemberId, motion: Motion, text: &PublicText, serial: u64) -> Command {
        Command::Table(Table {
            federation: self.genesis.federation(),
            command_id: command_id(serial),
            member,
            motion,
            public_part: text.digest(),
            commitments: vec![Hex32(crate::sha256(b"the rest"))],
            text_version: PublicPart::from_json(&text.bytes).ok().and_then(|it| it.document_version().declared()),
        })
    }

    pub fn vote_command(
        &self,
        member: MemberId,
        ballot: BallotId,
        choice: Choice,
        replaces: Option<CommandId>,
        serial: u64,
    ) -> Command {
        let (federation, command_id) = (self.genesis.federation(), command_id(serial));
        Command::Vote(Vote { federation, command_id, member, ballot, choice, replaces, reason: None })
    }

    pub fn withdraw_command(&self, member: MemberId, ballot: BallotId, serial: u64) -> Command {
        let (federation, command_id) = (self.genesis.federation(), command_id(serial));
        Command::Withdraw(Withdraw { federation, command_id, member, ballot })
    }

    pub fn attest_command(&self, member: MemberId, time: Timestamp, serial: u64) -> Command {
        let (federation, command_id) = (self.genesis.federation(), command_id(serial));
        let supports = ListState::SUPPORTED_RULES;
        Command::AttestTime(AttestTime { federation, command_id, member, time, supports })
    }

    /// Signs a command with the key that the roster requires.
    pub fn sign(&self, command: &Command, public_text: Option<PublicText>) -> Submission {
        let keys = self.keys(command.member());
        let key = match command {
            Command::AttestTime(_) => &keys.node,
            Command::RevokeKeys(_) | Command::ReplaceNode(_) => &keys.recovery,
            _ => &keys.decision,
        };
        Submission { envelope: command.sign(key).to_bytes(), public_text }
    }

    /// Tables `member`'s proposal with the number `serial`, with its text. The ballot id is the hash of the payload.
    pub fn table(&self, member: MemberId, serial: u64) -> (Submission, BallotId) {
        let text = public_text(serial);
        let command = self.table_command(proposal_id(member, serial), &text, serial);
        let ballot = ballot_id(&command);
        (self.sign(&command, Some(text)), ballot)
    }

    pub fn vote(&self, member: MemberId, ballot: BallotId, choice: Choice, serial: u64) -> Submission {
        self.sign(&self.vote_command(member, ballot, choice, None, serial), None)
    }

    pub fn withdraw(&self, member: MemberId, ballot: BallotId, serial: u64) -> Submission {
        self.sign(&self.withdraw_command(member, ballot, serial), None)
    }

    pub fn attest(&self, member: MemberId, time: Timestamp, serial: u64) -> Submission {
        self.sign(&self.attest_command(member, time, serial), None)
    }
}

/// An editable genesis of `count` voting members. The trust domains are like `fr.comity.example`, the endpoints have port 7443, the
/// ceiling is secret, and the roots are not real certificates.
pub fn document(count: usize) -> GenesisDocument {
    let roster = members(count).into_iter().enumerate().map(|(n, member)| roster_member(n, member)).collect();
    GenesisDocument {
        format: Genesis::FORMAT.into(),
        name: "Testing federation".into(),
        created: "2026-11-23T09:00:00Z".parse().expect("an instant"),
        entry_prefix: "CW".into(),
        rules_version: 1,
        rules: Rules::uniform("quorum(2/3)".parse().expect("a rule")),
        members: roster,
    }
}

/// A roster row for `member` with the keys of the `n`-th member.
pub fn roster_member(n: usize, member: MemberId) -> RosterMember {
    let keys = MemberKeys::of(n);
    RosterMember {
        member,
        trust_domain: format!("{}.comity.example", member.to_lowercase()).parse().expect("a trust domain"),
        roots_pem: vec![format!("not a certificate: the root of {member}")],
        decision_key: PublicKey(keys.decision.verifying_key()),
        node_key: PublicKey(keys.node.verifying_key()),
        recovery_key: PublicKey(keys.recovery.verifying_key()),
        endpoint: format!("{}.comity.example:7443", member.to_lowercase()),
        ceiling: Tier::Secret,
        voting: true,
        implements: Default::default(),
        contact: None,
    }
}

/// The first `count` members: FR, DE, CA, AU, then other countries by code.
pub fn members(count: usize) -> Vec<MemberId> {
    const FIRST: [&str; 4] = ["FR", "DE", "CA", "AU"];
    let others = crate::subjects::subject::country_codes().filter(|code| !FIRST.contains(code));
    FIRST.into_iter().chain(others).take(count).map(member).collect()
}

pub fn member(code: &str) -> MemberId {
    code.parse().expect("a member")
}

/// The command id for a serial.
pub fn command_id(serial: u64) -> CommandId {
    let mut random = [0xC0; 16];
    if let Some(tail) = random.last_chunk_mut() {
        *tail = serial.to_be_bytes();
    }
    CommandId::new(random)
}

/// The proposal id for a serial.
pub fn proposal_id(originator: MemberId, serial: u64) -> RecordId {
    let mut random = [0xA0; 10];
    if let Some(tail) = random.last_chunk_mut() {
        *tail = serial.to_be_bytes();
    }
    RecordId::new(originator, RecordKind::Proposal, random)
}

/// A valid public part about an invented person with the number `serial`, and its salt.
pub fn public_text(serial: u64) -> PublicText {
    let text = format!(
        r#"{{"subject":{{"kind":"person","names":[{{"full":"DOE, Ada {serial}","kind":"primary"}}]}},"statement_of_case":"Case {serial}."}}"#
    );
    PublicText { salt: Hex32(crate::sha256(&serial.to_be_bytes())), bytes: text.into_bytes() }
}

/// A valid statement with the number `serial`, and its salt. Statements are the texts of motions that are not about a subject.
pub fn statement_text(serial: u64) -> PublicText {
    let bytes = format!(r#"{{"statement":"Reasons {serial}."}}"#).into_bytes();
    PublicText { salt: Hex32(crate::sha256(format!("statement {serial}").as_bytes())), bytes }
}

/// The ballot that a tabling command creates.
pub fn ballot_id(command: &Command) -> BallotId {
    Hex32(crate::sha256(&command.to_payload()))
}

/// As many members as the Partnership has.
pub fn forty() -> Vec<MemberId> {
    let codes = "AL AR AT AU BE BG CA CH CY CZ DE DK EE ES FI FR GB GR HR HU IE IS IT JP KR LT LU LV MT NL NO NZ PL PT \
        RO SE SI SK UA US";
    codes.split(' ').map(member).collect()
}
