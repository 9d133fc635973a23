//! The members and recipients, as they are in the roster now.

use comity_core::contact::Contact;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use tonic::Status;

use crate::connection::Node;
use crate::wire::instant;

/// All members and recipients, and the rules of the federation.
#[derive(Debug, Clone, Serialize)]
pub struct Roster {
    pub federation: String,
    pub name: String,
    pub rules_version: u32,
    pub rules: Vec<KindRule>,
    pub reverse_silence_days: u32,
    pub review_months: u32,
    pub members: Vec<Member>,
}

#[derive(Debug, Clone, Serialize)]
pub struct KindRule {
    pub kind: String,
    pub rule: String,
}

impl Roster {
    pub async fn get(node: &Node) -> Result<Self, Status> {
        let answer = node.members().list_members(v1::ListMembersRequest::default()).await?.into_inner();
        Ok(Self {
            federation: node.genesis().federation().to_string(),
            name: node.genesis().document().name.clone(),
            rules_version: answer.rules_version,
            rules: answer.rules.into_iter().map(|rule| KindRule { kind: rule.kind, rule: rule.rule }).collect(),
            reverse_silence_days: answer.reverse_silence_days,
            review_months: answer.review_months,
            members: answer.members.into_iter().map(Member::from).collect(),
        })
    }
}

/// Keys and digests are in hexadecimal digits.
#[derive(Debug, Clone, Serialize)]
pub struct Member {
    /// Such as `FR`.
    pub member: String,
    /// `active`, `suspended` or `expelled`.
    pub status: String,
    pub since: Option<Timestamp>,
    /// False for recipients.
    pub voting: bool,
    /// The trust domain of its certificates.
    pub trust_domain: String,
    /// The address of its node for other nodes.
    pub endpoint: String,
    /// The highest tier that it may receive.
    pub ceiling: String,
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
    pub implements: Vec<String>,
    /// The newest version of the rules that its node supports, according to its last attestation. 0 if there is none, or if the answering
    /// node is older.
    pub supports_rules: u32,
    /// How the public can contact it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contact: Option<Contact>,
}

/// A person of a member, with a registered key.
#[derive(Debug, Clone, Serialize)]
pub struct Person {
    /// A pseudonym.
    pub name: String,
    /// `operator` or `approver`.
    pub role: String,
    pub key: String,
    pub revoked: bool,
}

impl Member {
    /// How many people have a key that is not revoked.
    pub fn enrolled(&self) -> usize {
        self.people.iter().filter(|person| !person.revoked).count()
    }
}

impl From<v1::Member> for Member {
    fn from(member: v1::Member) -> Self {
        let people = member.people.into_iter().map(|person| Person {
            name: person.name,
            role: person.role,
            key: person.key,
            revoked: person.revoked,
        });
        Self {
            people: people.collect(),
            since: instant(member.since.as_ref()),
            attest_time: instant(member.attest_time.as_ref()),
            member: member.member,
            status: member.status,
            voting: member.voting,
            trust_domain: member.trust_domain,
            endpoint: member.endpoint,
            ceiling: member.ceiling,
            incarnation: member.incarnation,
            decision_key: member.decision_key,
            node_key: member.node_key,
            recovery_key: member.recovery_key,
            roots: member.roots,
            decision_revoked: member.decision_revoked,
            node_revoked: member.node_revoked,
            personal_signatures: member.personal_signatures,
            implements: member.implements,
            supports_rules: member.supports_rules,
            contact: member.contact.map(|contact| {
                let part = |text: String| Some(text).filter(|text| !text.is_empty());
                Contact { email: part(contact.email), web: part(contact.web), post: part(contact.post) }
            }),
        }
    }
}
