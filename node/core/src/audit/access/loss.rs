//! A restored access log: its first new leaf says which leaves were lost.

use ed25519_dalek::{Signature, Signer as _, SigningKey, VerifyingKey};
use serde::{Deserialize, Serialize};

use crate::members::spiffe::SpiffeId;
use crate::signatures::checkpoint::Checkpoint;
use crate::signatures::dsse::pre_authentication_encoding;
use crate::values::canonical::{self, Hex32};

/// The most ranges in one declaration. There are several because each witness may have cosigned another checkpoint.
pub const LOST_RANGES_MAX: usize = 256;

/// Leaves that were in a signed checkpoint and are lost.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LostRange {
    /// The origin of that checkpoint.
    pub origin: String,
    /// The first leaf that is lost, or that nobody can confirm any more. Leaves before it were kept.
    pub first: u64,
    /// The size of the log in that checkpoint.
    pub end: u64,
    /// The root in that checkpoint.
    pub root: Hex32,
}

impl LostRange {
    /// Whether it declares leaves of this checkpoint as lost. It does if it names the same checkpoint or a later one of the same log.
    pub fn covers(&self, head: &Checkpoint) -> bool {
        let names = self.end > head.size || (self.end == head.size && self.root == head.root);
        self.origin == head.origin && self.first < head.size && names
    }
}

/// The declaration that begins a new incarnation of a log. Two people make it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeclaredLoss {
    /// The incarnation that begins with this leaf.
    pub incarnation: u64,
    /// The lost leaves, for each checkpoint that a witness had cosigned. Leaves before them are confirmed by the last checkpoint that a
    /// witness and the log both have.
    pub lost: Vec<LostRange>,
    pub declared_by: SpiffeId,
    pub approved_by: SpiffeId,
    /// The reason that they gave.
    pub reason: String,
    /// The node's Ed25519 signature over all other fields, in hexadecimal. So somebody who can only write the database cannot declare a
    /// loss.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub signature: String,
}

/// The payload type, so that a signature over another document never counts here.
const LOSS_TYPE: &str = "application/vnd.comity.declared-loss+json";

impl DeclaredLoss {
    fn signed_bytes(&self) -> Vec<u8> {
        let unsigned = Self { signature: String::new(), ..self.clone() };
        pre_authentication_encoding(LOSS_TYPE, &canonical::to_vec(&unsigned))
    }

    /// Signs the declaration with the node's key.
    pub fn sign(&mut self, key: &SigningKey) {
        self.signature = hex::encode(key.sign(&self.signed_bytes()).to_bytes());
    }

    /// Whether one of these keys signed it.
    pub fn is_signed_by<'a>(&self, keys: impl IntoIterator<Item = &'a VerifyingKey>) -> bool {
        let signature = hex::decode(&self.signature).ok().and_then(|bytes| Signature::from_slice(&bytes).ok());
        let Some(signature) = signature else { return false };
        let signed = self.signed_bytes();
        keys.into_iter().any(|key| key.verify_strict(&signed, &signature).is_ok())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_changed_declaration_does_not_count() {
        let keys = [1, 2].map(|n| SigningKey::from_bytes(&[n; 32]));
        let public = keys.each_ref().map(SigningKey::verifying_key);
        let person = |name: &str| format!("spiffe://fr.comity.example/{name}").parse().unwrap();
        let lost =
            LostRange { origin: "fr.comity.example/access-log/1".into(), first: 4, end: 9, root: Hex32([3; 32]) };
        let mut loss = DeclaredLoss {
            incarnation: 2,
            lost: vec![lost],
            declared_by: person("admin/ops-1"),
            approved_by: person("approver/desk-2"),
            reason: "the disk broke".into(),
            signature: String::new(),
        };
        assert!(!loss.is_signed_by(&public));
        loss.sign(&keys[0]);
        assert!(loss.is_signed_by(&public) && !loss.is_signed_by(&public[1..]));
        let read: DeclaredLoss = canonical::from_slice(&canonical::to_vec(&loss)).unwrap();
        assert!(read.is_signed_by(&public));
        loss.lost[0].first = 3;
        assert!(!loss.is_signed_by(&public));
    }
}
