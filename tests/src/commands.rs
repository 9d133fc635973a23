//! Signs and sends commands for tests and benchmarks.

use std::time::Duration;

use comity_core::list::{
    AttestTime, BallotId, Choice, Command, CommandId, EnrollPerson, ListState, Motion, PublicText, RequireSignatures,
    Table, Vote,
};
use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, RecordKind, Role, Timestamp};
use comity_demo::federation::{Federation, Host};
use comity_identity::{SigningKeyError, SigningKeyFile};
use comity_testkit::wait_until;
use ed25519_dalek::SigningKey;

use crate::Problem;
use crate::connection::{Answer, NodeConnection};
use crate::seed::SeededRandom;
use crate::signed::Signed;

const CALL_TIMEOUT: Duration = Duration::from_secs(5);

/// The members of a federation, with their keys.
#[derive(Debug, Clone)]
pub struct Authors {
    federation: Hex32,
    members: Vec<Author>,
    public_part: Vec<u8>,
}

/// One member's keys.
#[derive(Debug, Clone)]
struct Author {
    member: MemberId,
    decision: SigningKey,
    node: SigningKey,
    /// The keys of people who must sign, too.
    people: Vec<SigningKey>,
}

impl Authors {
    /// Reads the members' keys from a federation's folder.
    ///
    /// # Errors
    /// A key cannot be read.
    pub fn of(federation: &Federation) -> Result<Self, SigningKeyError> {
        let mut members = Vec::new();
        for host in federation.voters() {
            let key = |name: &str| SigningKeyFile::load(&host.folder.join(name)).map(|file| file.signing_key().clone());
            let (decision, node) = (key("signing-decision.key")?, key("signing-node.key")?);
            members.push(Author { member: host.member, decision, node, people: Vec::new() });
        }
        Ok(Self { federation: federation.genesis.federation(), members, public_part: public_part() })
    }

    /// Each member registers two people and requires their signatures. All later commands have them.
    ///
    /// # Errors
    /// A command is not accepted in time.
    pub async fn require_people(&mut self, federation: &Federation) -> Result<(), Problem> {
        let mut random = SeededRandom::fresh()?;
        let genesis = self.federation;
        for Author { member, decision, people, .. } in &mut self.members {
            let member = *member;
            for (person, role) in [("desk-1", Role::Operator), ("desk-2", Role::Approver)] {
                let key = SigningKey::from_bytes(&random.bytes());
                let command = Command::EnrollPerson(EnrollPerson {
                    federation: genesis,
                    command_id: CommandId::new(random.bytes()),
                    member,
                    person: person.parse()?,
                    role,
                    key: PublicKey(key.verifying_key()),
                });
                let own = std::slice::from_ref(&key);
                commit(federation, &Signed::new(&command, decision, own, Hex32([0; 32]), None)).await?;
                people.push(key);
            }
            let command = Command::RequireSignatures(RequireSignatures {
                federation: genesis,
                command_id: CommandId::new(random.bytes()),
                member,
                required: true,
            });
            commit(federation, &Signed::new(&command, decision, people, Hex32([0; 32]), None)).await?;
        }
        Ok(())
    }

    /// How many members there are.
    pub fn count(&self) -> usize {
        self.members.len()
    }

    /// The member number `n`, modulo their number.
    pub fn member(&self, n: usize) -> Option<MemberId> {
        self.author(n).map(|author| author.member)
    }

    fn author(&self, n: usize) -> Option<&Author> {
        self.members.get(n.checked_rem(self.members.len())?)
    }

    /// Member number `n` tables an invented proposal.
    pub fn table(&self, n: usize, random: &mut SeededRandom) -> Option<Signed> {
        self.table_text(n, self.public_part.clone(), random)
    }

    /// Member number `n` tables a subject whose names no other one has.
    pub fn table_another_subject(&self, n: usize, random: &mut SeededRandom) -> Option<Signed> {
        self.table_text(n, random_public_part(random), random)
    }

    /// Member number `n` tables a proposal with this public part.
    fn table_text(&self, n: usize, public_part: Vec<u8>, random: &mut SeededRandom) -> Option<Signed> {
        let Author { member, decision, people, .. } = self.author(n)?;
        let text = PublicText { salt: Hex32(random.bytes()), bytes: public_part };
        let command = Command::Table(Table {
            federation: self.federation,
            command_id: CommandId::new(random.bytes()),
            member: *member,
            motion: Motion::List { proposal: RecordId::new(*member, RecordKind::Proposal, random.bytes()) },
            public_part: text.digest(),
            commitments: vec![Hex32(random.bytes()), Hex32(random.bytes())],
            text_version: None,
        });
        let ballot = Hex32(comity_core::sha256(&command.to_payload()));
        Some(Signed::new(&command, decision, people, ballot, Some(text)))
    }

    /// The node of member number `n` attests a time, and the newest version of the rules that it supports.
    pub fn attest(&self, n: usize, time: Timestamp, supports: u32, random: &mut SeededRandom) -> Option<Signed> {
        let Author { member, node, .. } = self.author(n)?;
        let command_id = CommandId::new(random.bytes());
        let attest = AttestTime { federation: self.federation, command_id, member: *member, time, supports };
        Some(Signed::new(&Command::AttestTime(attest), node, &[], Hex32([0; 32]), None))
    }

    /// Member number `n` votes.
    pub fn vote(&self, n: usize, ballot: BallotId, choice: Choice, random: &mut SeededRandom) -> Option<Signed> {
        let Author { member, decision, people, .. } = self.author(n)?;
        let command = Command::Vote(Vote {
            federation: self.federation,
            command_id: CommandId::new(random.bytes()),
            member: *member,
            ballot,
            choice,
            replaces: None,
            reason: None,
        });
        Some(Signed::new(&command, decision, people, ballot, None))
    }
}

/// Lets time pass: every member's node attests it, with its own key. List time is what a majority attests. So a test need not wait, and no
/// clock is changed.
///
/// # Errors
/// A key cannot be read, or a command is not accepted in time.
pub async fn pass_time(federation: &Federation, time: Timestamp) -> Result<(), Problem> {
    attest(federation, |_| true, time).await
}

/// Lets time pass in steps, so that these members' nodes count as heard throughout.
///
/// # Errors
/// As [`pass_time`].
pub async fn live(federation: &Federation, members: &[&str], from: Timestamp, to: Timestamp) -> Result<(), Problem> {
    const STEP_MICROS: i64 = 110 * 60 * 1_000_000;
    // The steps are equal, because a last one of less than a minute would be refused.
    let span = to.as_micros() - from.as_micros();
    let steps = (span + STEP_MICROS - 1) / STEP_MICROS;
    for left in (0..steps).rev() {
        let now = Timestamp::from_micros(to.as_micros() - span / steps * left).ok_or("no such instant")?;
        attest(federation, |member| members.contains(&member.as_str()), now).await?;
    }
    Ok(())
}

async fn attest(federation: &Federation, who: impl Fn(MemberId) -> bool, time: Timestamp) -> Result<(), Problem> {
    for host in federation.voters().filter(|host| who(host.member)) {
        attest_support(federation, host, ListState::SUPPORTED_RULES, time).await?;
    }
    Ok(())
}

/// One member's node attests a time, and the newest version of the rules that it supports.
///
/// # Errors
/// Its key cannot be read, or the command is not accepted in time.
pub async fn attest_support(
    federation: &Federation,
    host: &Host,
    supports: u32,
    time: Timestamp,
) -> Result<(), Problem> {
    let key = SigningKeyFile::load(&host.folder.join("signing-node.key"))?;
    let (federation_id, command_id) = (federation.genesis.federation(), CommandId::new(SeededRandom::fresh()?.bytes()));
    let attest = AttestTime { federation: federation_id, command_id, member: host.member, time, supports };
    let signed = Signed::new(&Command::AttestTime(attest), key.signing_key(), &[], Hex32([0; 32]), None);
    commit(federation, &signed).await
}

/// Sends a command to one node after the other until it is committed. Committed commands may still be refused: every node finds that out
/// when it applies them.
///
/// # Errors
/// The nodes cannot be dialled.
///
/// # Panics
/// No node accepts it in time.
pub async fn commit(federation: &Federation, command: &Signed) -> Result<(), Problem> {
    let mut connections = NodeConnection::to_all(federation)?;
    wait_until("a command to be committed", async || {
        let Some(connection) = connections.first() else { return Ok(Err("no nodes".into())) };
        let (said, leader) = match connection.hand_in(command, CALL_TIMEOUT).await {
            Ok(Answer::Committed) => return Ok(Ok(())),
            Ok(Answer::NotLeader(leader)) => (format!("{} does not lead", connection.member), leader),
            Err(status) => (status.to_string(), None),
        };
        let at = leader.and_then(|leader| connections.iter().position(|connection| connection.member == leader));
        let count = connections.len();
        connections.rotate_left(at.unwrap_or(1).max(1) % count);
        Err(said)
    })
    .await
}

/// Whether nodes send such an envelope by themselves: an attestation of time.
pub fn is_of_a_node(envelope: &str) -> bool {
    envelope.contains("vnd.comity.list.attest-time.")
}

/// An invented subject of about a kilobyte. Its words are random letters, so it compresses worse than a real one.
fn random_public_part(random: &mut SeededRandom) -> Vec<u8> {
    let mut words = |count: usize| {
        let word = |_| random.bytes::<7>().iter().map(|byte| char::from(b'a' + byte % 26)).collect::<String>();
        (0..count).map(word).collect::<Vec<_>>().join(" ")
    };
    serde_json::json!({
        "subject": {"kind": "person", "names": [{"full": words(2), "kind": "primary"}, {"full": words(3)}]},
        "statement_of_case": words(100),
        "involvement": ["acquires"],
    })
    .to_string()
    .into_bytes()
}

/// An invented subject of the usual size, about a kilobyte.
fn public_part() -> Vec<u8> {
    let statement = "The subject procured precursors for the programme through companies abroad. ".repeat(10);
    serde_json::json!({
        "subject": {
            "kind": "person",
            "names": [{"full": "EXAMPLE, Invented", "kind": "primary"}, {"full": "EXEMPLE, Inventé"}],
            "birth_dates": ["1961", "1960~"],
            "identifiers": [{"kind": "passport", "value": "X0000000", "country": "SY"}]
        },
        "statement_of_case": statement,
        "involvement": ["acquires"],
    })
    .to_string()
    .into_bytes()
}
