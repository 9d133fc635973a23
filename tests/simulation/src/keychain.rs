//! All private keys, and signing with the keys that the roster requires.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::MemberId;
use comity_core::list::{Command, ListState, PublicText, Submission};
use comity_core::members::roster::MemberState;
use comity_core::signatures::dsse::PublicKey;
use comity_core::testing::MemberKeys;
use ed25519_dalek::SigningKey;

/// Private keys by their public ones.
#[derive(Debug, Default)]
pub(crate) struct Keychain {
    keys: BTreeMap<[u8; 32], SigningKey>,
    made: u64,
}

impl Keychain {
    /// The keys with which the first `count` members begin.
    pub(crate) fn of(count: usize) -> Self {
        let mut chain = Self::default();
        for keys in (0..count).map(MemberKeys::of) {
            [keys.decision, keys.node, keys.recovery].into_iter().for_each(|key| _ = chain.add(key));
        }
        chain
    }

    fn add(&mut self, key: SigningKey) -> PublicKey {
        let public = key.verifying_key();
        self.keys.insert(*public.as_bytes(), key);
        PublicKey(public)
    }

    /// Makes a new key.
    pub(crate) fn make(&mut self) -> PublicKey {
        self.made += 1;
        self.add(SigningKey::from_bytes(&comity_core::sha256(format!("made/{}", self.made).as_bytes())))
    }

    pub(crate) fn get(&self, key: &PublicKey) -> &SigningKey {
        self.keys.get(key.0.as_bytes()).expect("a key that was made here")
    }

    /// Signs with the keys that this list's roster requires. If personal signatures are required, `people` people sign.
    pub(crate) fn sign(
        &self,
        list: &ListState,
        command: &Command,
        text: Option<PublicText>,
        people: usize,
    ) -> Option<Submission> {
        let standing = list.roster().get(command.member())?;
        let mut keys = match command {
            Command::AttestTime(_) => vec![standing.row.node_key],
            Command::RevokeKeys(_) => vec![standing.row.recovery_key],
            Command::RotateKeys(c) => {
                [Some(standing.row.decision_key), c.decision_key, c.node_key].into_iter().flatten().collect()
            }
            Command::EnrollPerson(c) => vec![standing.row.decision_key, c.key],
            Command::ReplaceNode(c) => vec![standing.row.recovery_key, c.node_key],
            _ => vec![standing.row.decision_key],
        };
        if standing.personal_signatures && command.is_deciding() {
            keys.extend(personal_keys(standing).into_iter().take(people));
        }
        let (first, others) = keys.split_first()?;
        let mut envelope = command.sign(self.get(first));
        others.iter().for_each(|key| envelope.add_signature(self.get(key)));
        Some(Submission { envelope: envelope.to_bytes(), public_text: text })
    }
}

/// One key of each person who can sign.
fn personal_keys(standing: &MemberState) -> Vec<PublicKey> {
    let mut names = BTreeSet::new();
    standing.enrolled().filter(|person| names.insert(&person.name)).map(|person| person.key).collect()
}

/// Whether a member has a vote and the keys to decide and to attest time.
pub(crate) fn is_able(list: &ListState, member: MemberId) -> bool {
    let has_keys = |standing: &MemberState| !standing.decision_revoked && !standing.node_revoked;
    list.roster().get(member).is_some_and(|standing| standing.is_voter() && has_keys(standing))
}
