//! The genesis: the founding members of the federation, their keys, and the rules for decisions. The whole list can be proved from this
//! one file. Its SHA-256 is the id of the federation.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::members::contact::Contact;
use crate::members::member::MemberId;
use crate::members::rule::{self, Rules};
use crate::members::spiffe::TrustDomain;
use crate::records::marking::Tier;
use crate::signatures::dsse::PublicKey;
use crate::values::canonical::{self, Hex32};
use crate::values::timestamp::Timestamp;
use crate::values::violation::{FieldProblem, Violations};

/// A row of the roster: a member or a recipient.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RosterMember {
    pub member: MemberId,
    /// The trust domain of its people and nodes.
    pub trust_domain: TrustDomain,
    /// The certificates of its authority, PEM.
    pub roots_pem: Vec<String>,
    /// Signs the member's decisions.
    pub decision_key: PublicKey,
    /// Signs for the member's node: pages, receipts, attested times and checkpoints.
    pub node_key: PublicKey,
    /// Kept offline. It can revoke the other two keys and allow the replacement of the member's node.
    pub recovery_key: PublicKey,
    /// The address of its node for other nodes, `host:port`.
    pub endpoint: String,
    /// The highest tier that its node is accredited for.
    pub ceiling: Tier,
    /// False for recipients.
    pub voting: bool,
    /// Bodies whose sanctions bind it, such as the EU for its member states. Their measures count as its own and are shown as theirs.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub implements: BTreeSet<MemberId>,
    /// Its address for the public.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contact: Option<Contact>,
}

impl RosterMember {
    /// The ceiling of a new member that names none. A node is accredited for more only if somebody says so.
    pub const DEFAULT_CEILING: Tier = Tier::Restricted;
    /// What a person who sets up a new member is asked, in English.
    pub const CEILING_QUESTION: &str = "The highest classification level that this node is accredited for, such as \
        restricted, confidential or secret. It cannot be changed later";

    /// There are two while one replaces the other.
    pub const MAX_ROOTS: usize = 8;
    const MAX_IMPLEMENTS: usize = 8;
    /// The longest certificate, in PEM.
    pub const ROOT_MAX_BYTES: usize = 8 * 1024;

    /// The three keys, each with the name of its field.
    pub fn keys(&self) -> [(&'static str, PublicKey); 3] {
        [("decision_key", self.decision_key), ("node_key", self.node_key), ("recovery_key", self.recovery_key)]
    }

    /// Adds the problems that can be found in the row alone.
    pub(crate) fn check(&self, at: &str, v: &mut Violations) {
        check_roots(&self.roots_pem, at, v);
        check_endpoint(&self.endpoint, at, v);
        self.check_implements(at, v);
        self.check_contact(at, v);
        let keys: BTreeSet<[u8; 32]> = self.keys().iter().map(|(_, key)| *key.0.as_bytes()).collect();
        if keys.len() < 3 {
            v.push(
                format!("{at}.decision_key"),
                FieldProblem::Duplicate.explained("the same key stands for two purposes: each key has one purpose"),
            );
        }
    }

    fn check_contact(&self, at: &str, v: &mut Violations) {
        let Some(contact) = &self.contact else { return };
        if !self.voting {
            v.push(
                format!("{at}.contact"),
                FieldProblem::NotAllowed
                    .explained(format!("{} is a recipient, which has no say on the list: leave it out", self.member)),
            );
        }
        contact.check(&format!("{at}.contact"), v);
    }

    fn check_implements(&self, at: &str, v: &mut Violations) {
        if self.implements.contains(&self.member) {
            v.push(
                format!("{at}.implements"),
                FieldProblem::invalid(format!("{0} implements {0}: name other bodies alone", self.member)),
            );
        }
        if self.implements.len() > Self::MAX_IMPLEMENTS {
            v.push(
                format!("{at}.implements"),
                FieldProblem::TooMany { max: Self::MAX_IMPLEMENTS }
                    .explained(format!("at most {} bodies", Self::MAX_IMPLEMENTS)),
            );
        }
    }
}

/// Adds the problems of the certificates in a row.
pub(crate) fn check_roots(roots_pem: &[String], at: &str, v: &mut Violations) {
    if roots_pem.is_empty() || roots_pem.len() > RosterMember::MAX_ROOTS {
        v.push(
            format!("{at}.roots_pem"),
            FieldProblem::none_or_too_many(roots_pem.len(), RosterMember::MAX_ROOTS)
                .explained(format!("expected 1 to {} CA certificates", RosterMember::MAX_ROOTS)),
        );
    }
    if roots_pem.iter().any(|pem| pem.len() > RosterMember::ROOT_MAX_BYTES) {
        let problem = format!("a certificate is longer than {} bytes", RosterMember::ROOT_MAX_BYTES);
        v.push(format!("{at}.roots_pem"), FieldProblem::invalid(problem));
    }
}

/// Adds a problem if an endpoint is not `host:port`.
pub(crate) fn check_endpoint(endpoint: &str, at: &str, v: &mut Violations) {
    if !is_endpoint(endpoint) {
        let shown: String = endpoint.chars().take(80).collect();
        v.push(format!("{at}.endpoint"), FieldProblem::invalid(format!("`{shown}`: expected host:port")));
    }
}

/// The content of the file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GenesisDocument {
    /// `comity-genesis/1`.
    pub format: String,
    /// The name of the coalition.
    pub name: String,
    /// List time begins at this moment.
    pub created: Timestamp,
    /// The prefix of entry ids, such as `CW`.
    pub entry_prefix: String,
    /// The version of the rules at the beginning. If it is missing, it is 1, because files from before there was another version must
    /// keep their hash.
    #[serde(default = "first_version", skip_serializing_if = "is_first_version")]
    pub rules_version: u32,
    /// The rule for each kind of ballot.
    pub rules: Rules,
    /// The founding members and recipients.
    pub members: Vec<RosterMember>,
}

impl GenesisDocument {
    /// The bytes of the file that founders write. Their hash is the federation's name.
    pub fn indented(&self) -> serde_json::Result<Vec<u8>> {
        let mut bytes = serde_json::to_vec_pretty(self)?;
        bytes.push(b'\n');
        Ok(bytes)
    }
}

pub(crate) fn first_version() -> u32 {
    1
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands over a reference")]
pub(crate) fn is_first_version(version: &u32) -> bool {
    *version == first_version()
}

/// A genesis that was checked, with its hash.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Genesis {
    document: GenesisDocument,
    federation: Hex32,
    members: BTreeMap<MemberId, RosterMember>,
}

impl Genesis {
    /// A warning for a federation with so many voters, if it cannot replace a lost node.
    pub const fn too_few_voters(voters: usize) -> Option<&'static str> {
        if voters >= 3 {
            return None;
        }
        Some(
            "with fewer than three voting members, one lost machine ends the coalition: a replacement needs more than \
             half of the nodes",
        )
    }

    /// The format that this software writes and reads.
    pub const FORMAT: &'static str = "comity-genesis/1";
    pub const MAX_MEMBERS: usize = 200;
    pub const MAX_BYTES: usize = 4 * 1024 * 1024;

    /// Reads and checks a genesis file. The hash covers its exact bytes.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, Violations> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(Violations::one(
                "genesis",
                FieldProblem::TooLarge { bytes: bytes.len(), max: Self::MAX_BYTES },
            ));
        }
        let document: GenesisDocument = canonical::from_slice(bytes)?;
        check(&document)?;
        let members = document.members.iter().map(|m| (m.member, m.clone())).collect();
        Ok(Self { federation: Hex32(crate::sha256(bytes)), document, members })
    }

    /// The id of the federation: SHA-256 of the file.
    pub fn federation(&self) -> Hex32 {
        self.federation
    }

    pub fn document(&self) -> &GenesisDocument {
        &self.document
    }

    /// All members and recipients, by code.
    pub fn members(&self) -> &BTreeMap<MemberId, RosterMember> {
        &self.members
    }

    pub fn member(&self, member: MemberId) -> Option<&RosterMember> {
        self.members.get(&member)
    }

    /// The members that vote, by code.
    pub fn voters(&self) -> impl Iterator<Item = &RosterMember> {
        self.members.values().filter(|m| m.voting)
    }

    /// The name under which a member's node cosigns: the trust domain followed by `/node`.
    pub fn cosigner_name(trust_domain: &TrustDomain) -> String {
        format!("{trust_domain}/node")
    }

    /// The name of the command log in its checkpoints.
    pub fn command_log_origin(&self) -> String {
        format!("comity/{}/commands", self.federation)
    }

    /// The name of the state in its notes. Their size is that of the command log, their root the digest of the state.
    pub fn state_origin(&self) -> String {
        format!("comity/{}/state", self.federation)
    }

    /// The name of the roster in its notes. Their size is the version of the roster, their root its digest.
    pub fn roster_origin(&self) -> String {
        format!("comity/{}/roster", self.federation)
    }

    /// The name of the public log in its checkpoints.
    pub fn public_log_origin(&self) -> String {
        format!("comity/{}/public", self.federation)
    }

    /// How many voting members must cosign a position before it counts as agreed: ceil((n + f + 1) / 2), where f = floor((n - 1) / 3).
    /// Two agreed positions then always have an honest cosigner in common.
    pub fn cosigners_needed(voters: usize) -> usize {
        let f = voters.saturating_sub(1) / 3;
        (voters + f + 1).div_ceil(2)
    }
}

fn check(document: &GenesisDocument) -> Result<(), Violations> {
    let mut v = Violations::default();
    if document.format != Genesis::FORMAT {
        v.push(
            "format",
            FieldProblem::invalid(format!("`{}`: this software reads {}", document.format, Genesis::FORMAT)),
        );
    }
    crate::subjects::subject::check_text(&mut v, "name", &document.name, 200);
    let prefix = &document.entry_prefix;
    if !(1..=8).contains(&prefix.len()) || !prefix.bytes().all(|b| b.is_ascii_uppercase()) {
        v.push("entry_prefix", FieldProblem::invalid("expected 1 to 8 capitals, such as CW"));
    }
    // Entry ids have a year of four digits, and times in cosignatures count from 1970.
    if !(1970..=9999).contains(&document.created.year()) {
        v.push("created", FieldProblem::invalid(format!("{}: expected a year from 1970 to 9999", document.created)));
    }
    let known = 1..=rule::SUPPORTED_VERSION;
    if !known.contains(&document.rules_version) {
        let (found, last) = (document.rules_version, known.end());
        v.push(
            "rules_version",
            FieldProblem::invalid(format!(
                "{found}: this software knows versions 1 to {last}; a later one needs newer software"
            )),
        );
    }
    if document.rules.needs_rules() > document.rules_version {
        let problem = format!("the rules leave out dates, which version {} knows first", document.rules.needs_rules());
        v.push("rules_version", FieldProblem::invalid(problem));
    }
    document.rules.check("rules", &mut v);
    if !(1..=Genesis::MAX_MEMBERS).contains(&document.members.len()) {
        v.push(
            "members",
            FieldProblem::none_or_too_many(document.members.len(), Genesis::MAX_MEMBERS).explained(format!(
                "{} members: expected 1 to {}",
                document.members.len(),
                Genesis::MAX_MEMBERS
            )),
        );
    }
    if !document.members.iter().any(|m| m.voting) {
        v.push("members", FieldProblem::invalid("nobody votes: at least one member must"));
    }
    let (mut codes, mut domains, mut keys) = (BTreeSet::new(), BTreeSet::new(), BTreeMap::new());
    for (i, member) in document.members.iter().enumerate() {
        let at = format!("members[{i}]");
        if !codes.insert(member.member) {
            v.push(
                format!("{at}.member"),
                FieldProblem::Duplicate.explained(format!("{} is there twice", member.member)),
            );
        }
        if !domains.insert(member.trust_domain.clone()) {
            v.push(
                format!("{at}.trust_domain"),
                FieldProblem::Duplicate.explained(format!("{} belongs to another member", member.trust_domain)),
            );
        }
        check_roots(&member.roots_pem, &at, &mut v);
        check_endpoint(&member.endpoint, &at, &mut v);
        member.check_implements(&at, &mut v);
        member.check_contact(&at, &mut v);
        if document.rules_version < 2 && member.contact.is_some() {
            v.push(
                format!("{at}.contact"),
                FieldProblem::NotAllowed
                    .explained("version 2 of the rules knows it first: set rules_version to 2, or leave it out"),
            );
        }
        for (name, key) in member.keys() {
            if let Some(other) = keys.insert(key.to_string(), format!("{at}.{name}")) {
                v.push(
                    format!("{at}.{name}"),
                    FieldProblem::Duplicate
                        .explained(format!("the same key as {other}: each key has one purpose and one owner")),
                );
            }
        }
    }
    v.into_result()
}

fn is_endpoint(text: &str) -> bool {
    let Some((host, port)) = text.rsplit_once(':') else { return false };
    let is_name =
        |h: &str| !h.is_empty() && h.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'-' | b'_'));
    let address = host.strip_prefix('[').and_then(|h| h.strip_suffix(']'));
    let is_host = address.map_or_else(|| is_name(host), |h| h.parse::<std::net::Ipv6Addr>().is_ok());
    // `parse` alone would also accept a sign.
    let is_port = port.bytes().all(|b| b.is_ascii_digit()) && port.parse::<u16>().is_ok_and(|port| port != 0);
    text.len() <= 255 && is_host && is_port
}

#[cfg(test)]
#[path = "genesis_tests.rs"]
mod tests;
