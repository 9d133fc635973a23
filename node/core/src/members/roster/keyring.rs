//! Every key that was ever in the roster, by its id. With it, the signatures of many commands can be verified at once, before the commands
//! are applied. Whether a key may sign a command is checked when that is applied.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::members::genesis::RosterMember;
use crate::members::member::MemberId;
use crate::signatures::dsse::{KeyId, PublicKey};

/// A key and its owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RegisteredKey {
    pub member: MemberId,
    pub key: PublicKey,
    /// Whether the key belongs to the member's node, which signs attestations, cosignatures and checkpoints of its access log.
    pub is_node_key: bool,
}

/// Every key that was ever in the roster.
#[derive(Debug, Clone, Default)]
pub struct Keyring(BTreeMap<KeyId, RegisteredKey>);

impl Keyring {
    pub fn get(&self, id: KeyId) -> Option<&RegisteredKey> {
        self.0.get(&id)
    }

    /// Whether the key was ever in the roster, or another one with the same id. Nobody can register such a key: each key has one owner and
    /// one purpose for ever.
    pub fn knows(&self, key: PublicKey) -> bool {
        self.0.contains_key(&KeyId::of(&key.0))
    }

    /// Every key that a member's node ever had, revoked ones included.
    pub fn node_keys_of(&self, member: MemberId) -> impl Iterator<Item = &PublicKey> {
        self.0.values().filter(move |known| known.member == member && known.is_node_key).map(|known| &known.key)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &RegisteredKey> {
        self.0.values()
    }

    /// Adds the key of one of a member's people.
    pub(crate) fn add(&mut self, member: MemberId, key: PublicKey) {
        self.insert(RegisteredKey { member, key, is_node_key: false });
    }

    pub(crate) fn add_row(&mut self, row: &RosterMember) {
        for (_, key) in row.keys() {
            self.insert(RegisteredKey { member: row.member, key, is_node_key: key == row.node_key });
        }
    }

    fn insert(&mut self, known: RegisteredKey) {
        self.0.entry(KeyId::of(&known.key.0)).or_insert(known);
    }
}

impl FromIterator<RegisteredKey> for Keyring {
    fn from_iter<T: IntoIterator<Item = RegisteredKey>>(keys: T) -> Self {
        let mut keyring = Self::default();
        keys.into_iter().for_each(|known| keyring.insert(known));
        keyring
    }
}
