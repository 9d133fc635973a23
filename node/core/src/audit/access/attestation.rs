//! Who signed and who cosigned a checkpoint of an access log. The roster is enough to check it, without a node.

use std::collections::BTreeMap;

use crate::audit::access::origin::parse_log_origin;
use crate::audit::access::quorum::witnesses_needed;
use crate::members::genesis::{Genesis, RosterMember};
use crate::members::member::MemberId;
use crate::members::spiffe::TrustDomain;
use crate::signatures::checkpoint::{InvalidCheckpoint, SignedCheckpoint};
use crate::signatures::dsse::PublicKey;

/// The parts of a party's roster row that are needed to check its log and its cosignatures.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogParty {
    /// The beginning of the origin of its log.
    pub trust_domain: TrustDomain,
    /// Its node keys that are not revoked, the newest first.
    pub node_keys: Vec<PublicKey>,
    /// Its node keys that were revoked or replaced. They only tell an old row from a new one.
    pub ended_node_keys: Vec<PublicKey>,
    /// Whether it is active and has a vote. Only such members cosign other members' logs.
    pub witnesses: bool,
}

/// All parties of a federation, at one position of its list.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogRoster(BTreeMap<MemberId, LogParty>);

impl LogRoster {
    pub fn new(parties: impl IntoIterator<Item = (MemberId, LogParty)>) -> Self {
        Self(parties.into_iter().collect())
    }

    /// The founders, with their first keys.
    pub fn of_genesis(genesis: &Genesis) -> Self {
        let parties = genesis.members().values().map(|row| {
            let (trust_domain, node_keys) = (row.trust_domain.clone(), vec![row.node_key]);
            let party = LogParty { trust_domain, node_keys, ended_node_keys: Vec::new(), witnesses: row.voting };
            (row.member, party)
        });
        Self::new(parties)
    }

    /// Adds a newer row of a party. Its earlier keys stay valid for what they signed.
    pub fn put_newer(&mut self, row: &RosterMember) {
        let known = self.0.remove(&row.member).map(|party| (party.node_keys, party.ended_node_keys));
        let (earlier, ended_node_keys) = known.unwrap_or_default();
        let earlier = earlier.into_iter().filter(|key| *key != row.node_key);
        let node_keys = std::iter::once(row.node_key).chain(earlier).collect();
        let trust_domain = row.trust_domain.clone();
        let party = LogParty { trust_domain, node_keys, ended_node_keys, witnesses: row.voting };
        self.0.insert(row.member, party);
    }

    /// Adds a row of a party that may be older than what is known of it: one with a key that it has or had is.
    ///
    /// INVARIANT: a key that was revoked or replaced does not count again because somebody still has the old row.
    pub fn put_unless_older(&mut self, row: &RosterMember) {
        let is_known = self
            .0
            .get(&row.member)
            .is_some_and(|party| party.node_keys.iter().chain(&party.ended_node_keys).any(|key| *key == row.node_key));
        if !is_known {
            self.put_newer(row);
        }
    }

    /// Every party, in the order of their codes.
    pub fn iter(&self) -> impl Iterator<Item = (MemberId, &LogParty)> {
        self.0.iter().map(|(member, party)| (*member, party))
    }

    pub fn get(&self, member: MemberId) -> Option<&LogParty> {
        self.0.get(&member)
    }

    /// Checks the log's own signature and each cosignature by a voting member. Ignores names and signature types that the roster does not
    /// know, as c2sp.org/signed-note asks for.
    ///
    /// # Errors
    /// The checkpoint is not of an access log of this federation, its own signature is missing or wrong, or a cosignature by a known member
    /// is wrong.
    pub fn attest(&self, note: &SignedCheckpoint) -> Result<Attested, Unattested> {
        let origin = &note.checkpoint.origin;
        let (domain, incarnation) = parse_log_origin(origin).ok_or_else(|| Unattested::Origin(shown(origin)))?;
        let owner = self.0.iter().find(|(_, party)| party.trust_domain == domain);
        let (member, owner) = owner.ok_or_else(|| Unattested::Stranger(domain.clone()))?;
        let signed = |key: &PublicKey| note.verify(origin, &key.0).map(|()| *key);
        let key = signed_by_any(owner, signed).map_err(|problem| match problem {
            InvalidCheckpoint::Unsigned(_) => Unattested::Unsigned(*member),
            problem => Unattested::Signature { member: *member, problem },
        })?;
        let others = self.0.iter().filter(|(other, party)| *other != member && party.witnesses);
        let mut attested = Attested {
            member: *member,
            incarnation,
            key,
            cosigners: Vec::new(),
            others: others.clone().count(),
            needed: 0,
        };
        attested.needed = witnesses_needed(attested.others);
        for (other, party) in others {
            let name = Genesis::cosigner_name(&party.trust_domain);
            match signed_by_any(party, |key| note.verify_cosigner(&name, &key.0)) {
                Ok(seconds) => attested.cosigners.push((*other, seconds)),
                Err(InvalidCheckpoint::Unsigned(_)) => {}
                Err(problem) => return Err(Unattested::Signature { member: *other, problem }),
            }
        }
        Ok(attested)
    }
}

/// Tries each key of a party. One valid signature is enough. If there is none, a wrong signature is reported rather than a missing one.
fn signed_by_any<T>(
    party: &LogParty,
    verify: impl Fn(&PublicKey) -> Result<T, InvalidCheckpoint>,
) -> Result<T, InvalidCheckpoint> {
    let mut worst = InvalidCheckpoint::Unsigned(party.trust_domain.to_string());
    for key in &party.node_keys {
        match verify(key) {
            Ok(found) => return Ok(found),
            Err(InvalidCheckpoint::Unsigned(_)) => {}
            Err(problem) => worst = problem,
        }
    }
    Err(worst)
}

/// Shortens a text from outside for a message.
fn shown(text: &str) -> String {
    text.chars().take(120).collect()
}

/// Whose log a checkpoint is of, and who cosigned it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attested {
    pub member: MemberId,
    /// The incarnation of the log. It goes up by one when a log is restored.
    pub incarnation: u64,
    /// The node key that signed the checkpoint.
    pub key: PublicKey,
    /// Who cosigned, and when they say they did, in seconds since 1970.
    pub cosigners: Vec<(MemberId, u64)>,
    /// How many other members can cosign.
    pub others: usize,
    /// How many of them are needed.
    pub needed: usize,
}

impl Attested {
    /// Whether enough other members cosigned.
    pub fn is_witnessed(&self) -> bool {
        self.cosigners.len() >= self.needed
    }
}

/// Why a checkpoint proves nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unattested {
    /// It is not of an access log.
    #[error("origin `{0}`: expected that of an access log, TRUST-DOMAIN/access-log/INCARNATION")]
    Origin(String),
    /// The roster has no such party.
    #[error("{0} is no party of this coalition: name its founding file, or an exported list where it joined since")]
    Stranger(TrustDomain),
    /// None of the log's own node keys signed it.
    #[error(
        "not signed by a node key of {0} that counts: name an exported list where its keys changed since the \
         founding file"
    )]
    Unsigned(MemberId),
    /// A signature by a party's key is wrong.
    #[error("the signature of {member} is wrong: {problem}")]
    Signature { member: MemberId, problem: InvalidCheckpoint },
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::audit::access::log_origin;
    use crate::signatures::checkpoint::Checkpoint;
    use crate::testing::Federation;
    use crate::values::canonical::Hex32;
    use crate::values::timestamp::Timestamp;

    fn note(federation: &Federation, voters: &[MemberId]) -> SignedCheckpoint {
        let own = federation.genesis.member(voters[0]).unwrap();
        let origin = log_origin(&own.trust_domain, 3);
        let mut note = SignedCheckpoint::unsigned(Checkpoint { origin, size: 9, root: Hex32([5; 32]) });
        note.sign(&federation.keys(voters[0]).node);
        note
    }

    fn cosign(note: &mut SignedCheckpoint, federation: &Federation, member: MemberId) {
        let domain = &federation.genesis.member(member).unwrap().trust_domain;
        let at = Timestamp::from_micros(7_000_000).unwrap();
        note.cosign(&Genesis::cosigner_name(domain), &federation.keys(member).node, at);
    }

    #[test]
    fn each_other_voting_member_counts_once() {
        let federation = Federation::new(4);
        let voters = federation.voters();
        let roster = LogRoster::of_genesis(&federation.genesis);
        let mut note = note(&federation, &voters);
        cosign(&mut note, &federation, voters[0]);
        cosign(&mut note, &federation, voters[1]);
        cosign(&mut note, &federation, voters[1]);
        let attested = roster.attest(&note).unwrap();
        assert_eq!((attested.member, attested.incarnation), (voters[0], 3));
        assert_eq!(attested.cosigners, [(voters[1], 7)]);
        assert_eq!((attested.others, attested.needed, attested.is_witnessed()), (3, 2, false));
        cosign(&mut note, &federation, voters[2]);
        assert!(roster.attest(&note).unwrap().is_witnessed());
    }

    #[test]
    fn a_wrong_signature_names_its_member_and_unknown_parties_are_ignored() {
        let federation = Federation::new(3);
        let voters = federation.voters();
        let roster = LogRoster::of_genesis(&federation.genesis);
        let mut good = note(&federation, &voters);
        cosign(&mut good, &federation, voters[1]);
        let key = crate::testing::MemberKeys::of(99).node;
        good.cosign("stranger.example/node", &key, Timestamp::from_micros(0).unwrap());
        let mut text = String::from_utf8(good.to_bytes()).unwrap();
        // An unknown type of signature, with its own key id.
        text.push_str("\u{2014} de.comity.example/node AAAAAAEC\n");
        let read = SignedCheckpoint::from_bytes(text.as_bytes()).unwrap();
        assert_eq!(roster.attest(&read).unwrap().cosigners.len(), 1);

        // The same names, with signatures for another size.
        let mut bent = good.clone();
        bent.checkpoint.size = 8;
        assert!(matches!(roster.attest(&bent), Err(Unattested::Signature { member, .. }) if member == voters[0]));
        bent.checkpoint.size = 9;
        bent.checkpoint.origin = "elsewhere.example/access-log/1".into();
        assert!(matches!(roster.attest(&bent), Err(Unattested::Stranger(_))));
        bent.checkpoint.origin = "elsewhere".into();
        assert!(matches!(roster.attest(&bent), Err(Unattested::Origin(_))));
        let unsigned = SignedCheckpoint::unsigned(good.checkpoint);
        assert_eq!(roster.attest(&unsigned), Err(Unattested::Unsigned(voters[0])));
    }
}
