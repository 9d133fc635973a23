//! The members and recipients, as they are in the roster now.

use comity_core::list::Command;
use comity_core::members::contact::Contact;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Role, Tier};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::approval::Approval;
use super::ballot::BallotKind;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::signing;
use crate::wire::{instant, parse, parse_all, states};

/// All members and recipients, and the rules of the federation.
#[derive(Debug, Clone, Serialize)]
pub struct Roster {
    pub federation: Hex32,
    pub name: String,
    pub rules_version: u32,
    pub rules: Vec<KindRule>,
    pub reverse_silence_days: u32,
    pub review_months: u32,
    pub members: Vec<Member>,
}

#[derive(Debug, Clone, Serialize)]
pub struct KindRule {
    pub kind: BallotKind,
    pub rule: String,
}

impl Roster {
    /// Whether this node has its own decision key in a token.
    pub async fn is_own_key_in_token(node: &Node) -> Result<bool, CallError> {
        Ok(node.members().list_members(v1::ListMembersRequest::default()).await?.into_inner().decision_key_in_token)
    }

    pub async fn get(node: &Node) -> Result<Self, CallError> {
        let answer = node.members().list_members(v1::ListMembersRequest::default()).await?.into_inner();
        Ok(Self {
            federation: node.genesis().federation(),
            name: node.genesis().document().name.clone(),
            rules_version: answer.rules_version,
            rules: answer
                .rules
                .into_iter()
                .map(|rule| KindRule { kind: BallotKind::from_word(&rule.kind), rule: rule.rule })
                .collect(),
            reverse_silence_days: answer.reverse_silence_days,
            review_months: answer.review_months,
            members: answer.members.into_iter().map(Member::read).collect::<Result<_, _>>()?,
        })
    }
}

/// Keys and digests are in hexadecimal digits.
#[derive(Debug, Clone, Serialize)]
pub struct Member {
    pub member: MemberId,
    pub status: MemberStatus,
    pub since: Option<Timestamp>,
    /// False for recipients.
    pub voting: bool,
    /// The trust domain of its certificates.
    pub trust_domain: String,
    /// The address of its node for other nodes.
    pub endpoint: String,
    /// The highest tier that it may receive.
    pub ceiling: Tier,
    /// How many times its node was replaced.
    pub incarnation: u32,
    /// Signs its decisions.
    pub decision_key: String,
    /// Signs its node's checkpoints.
    pub node_key: String,
    /// Can revoke the other two.
    pub recovery_key: String,
    /// SHA-256 of each authority's certificate.
    pub roots: Vec<String>,
    pub decision_revoked: bool,
    pub node_revoked: bool,
    /// Whether two people must sign its decisions.
    pub personal_signatures: bool,
    /// Its people whose keys are registered.
    pub people: Vec<Person>,
    /// The last time that its node attested.
    pub attest_time: Option<Timestamp>,
    /// Bodies whose sanctions bind it, such as `EU`. Their measures count as its own.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub implements: Vec<MemberId>,
    /// The newest version of the rules that its node supports, according to its last attestation. 0 if there is none.
    pub supports_rules: u32,
    /// How the public can contact it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contact: Option<Contact>,
}

states! {
    pub enum MemberStatus { Active = "active", Suspended = "suspended", Expelled = "expelled" }
}

/// A person of a member, with a registered key.
#[derive(Debug, Clone, Serialize)]
pub struct Person {
    /// A pseudonym.
    pub name: String,
    pub role: Role,
    pub key: String,
    pub revoked: bool,
}

impl Member {
    /// Requests approval for a command about this member's own keys, people or address. Each new key in it must sign it.
    pub async fn change_keys(
        node: &Node,
        command: &Command,
        of_new_keys: &[comity_core::signatures::dsse::EnvelopeSignature],
    ) -> Result<Approval, CallError> {
        let request = v1::ChangeKeysRequest {
            command: Some(signing::to_proto(command)),
            signatures: of_new_keys.iter().map(signing::signature_to_proto).collect(),
            request_id: node.request_id(),
        };
        Approval::try_from(node.members().change_keys(request).await?.into_inner())
    }

    /// Submits the envelope of a command that was signed with a recovery key. Returns its leaf in the command log.
    pub async fn submit_signed(node: &Node, envelope: Vec<u8>) -> Result<u64, CallError> {
        let request = v1::SubmitSignedRequest { envelope, request_id: node.request_id() };
        Ok(node.members().submit_signed(request).await?.into_inner().leaf)
    }

    /// How many people have a key that is not revoked.
    pub fn enrolled(&self) -> usize {
        self.people.iter().filter(|person| !person.revoked).count()
    }

    fn read(member: v1::Member) -> Result<Self, CallError> {
        let people = member.people.into_iter().map(|person| {
            Ok(Person {
                role: parse("people.role", &person.role)?,
                name: person.name,
                key: person.key,
                revoked: person.revoked,
            })
        });
        Ok(Self {
            people: people.collect::<Result<_, CallError>>()?,
            since: instant(member.since.as_ref()),
            attest_time: instant(member.attest_time.as_ref()),
            member: parse("member", &member.member)?,
            status: MemberStatus::from_word(&member.status),
            voting: member.voting,
            trust_domain: member.trust_domain,
            endpoint: member.endpoint,
            ceiling: parse("ceiling", &member.ceiling)?,
            incarnation: member.incarnation,
            decision_key: member.decision_key,
            node_key: member.node_key,
            recovery_key: member.recovery_key,
            roots: member.roots,
            decision_revoked: member.decision_revoked,
            node_revoked: member.node_revoked,
            personal_signatures: member.personal_signatures,
            implements: parse_all("implements", &member.implements)?,
            supports_rules: member.supports_rules,
            contact: member.contact.map(|contact| {
                let part = |text: String| Some(text).filter(|text| !text.is_empty());
                Contact { email: part(contact.email), web: part(contact.web), post: part(contact.post) }
            }),
        })
    }
}
