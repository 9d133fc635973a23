//! Checkpoints: the signed size and root of a log, as C2SP signed notes (c2sp.org/tlog-checkpoint, /signed-note, /tlog-cosignature).

use std::fmt;

use ed25519_dalek::{Signature as Ed25519Signature, Signer as _, SigningKey, VerifyingKey};
use signed_note::{Note, Signature, key_id};

use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// Signature type 0x01 of signed-note: Ed25519, by the log itself.
const ED25519: u8 = 0x01;
/// Signature type 0x04 of tlog-cosignature: Ed25519 with a time, by a witness.
const COSIGNATURE_V1: u8 = 0x04;

/// The state of a log at one size.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Checkpoint {
    /// The name of the log.
    pub origin: String,
    pub size: u64,
    /// RFC 9162.
    pub root: Hex32,
}

/// Bytes are not a checkpoint, or its signatures are not valid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidCheckpoint {
    #[error("not a signed note (c2sp.org/signed-note)")]
    Note,
    #[error("not a checkpoint (c2sp.org/tlog-checkpoint): expected origin, size and root, one to a line")]
    Text,
    #[error("a checkpoint of `{found}`: expected `{expected}`")]
    OtherOrigin { found: String, expected: String },
    #[error("not signed by {0}")]
    Unsigned(String),
    #[error("bad signature by {0}")]
    BadSignature(String),
}

impl Checkpoint {
    /// The text that is signed.
    pub fn text(&self) -> String {
        use base64::Engine as _;
        format!("{}\n{}\n{}\n", self.origin, self.size, base64::engine::general_purpose::STANDARD.encode(self.root.0))
    }

    fn from_text(text: &[u8]) -> Result<Self, InvalidCheckpoint> {
        let parsed = tlog_tiles::checkpoint::Checkpoint::from_bytes(text).map_err(|_| InvalidCheckpoint::Text)?;
        let checkpoint = Self { origin: parsed.origin().to_owned(), size: parsed.size(), root: Hex32(parsed.hash().0) };
        // Extension lines are refused, so that nothing is signed that is not read.
        if checkpoint.text().as_bytes() != text {
            return Err(InvalidCheckpoint::Text);
        }
        Ok(checkpoint)
    }
}

impl fmt::Display for Checkpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {} with root {}", self.origin, self.size, self.root)
    }
}

/// A checkpoint with its signatures. They are not verified yet.
#[derive(Debug, Clone, PartialEq)]
pub struct SignedCheckpoint {
    pub checkpoint: Checkpoint,
    signatures: Vec<Signature>,
}

impl SignedCheckpoint {
    /// A checkpoint without signatures.
    pub fn unsigned(checkpoint: Checkpoint) -> Self {
        Self { checkpoint, signatures: Vec::new() }
    }

    /// Reads a note.
    ///
    /// # Errors
    /// It is not a note, or not a checkpoint.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, InvalidCheckpoint> {
        let note = Note::from_bytes(bytes).map_err(|_| InvalidCheckpoint::Note)?;
        let checkpoint = Checkpoint::from_text(note.text())?;
        // The signatures are parsed again here, because the library does not return them.
        let text = std::str::from_utf8(bytes).map_err(|_| InvalidCheckpoint::Note)?;
        let (_, block) = text.rsplit_once("\n\n").ok_or(InvalidCheckpoint::Note)?;
        let signatures = block
            .lines()
            .map(|line| Signature::from_bytes(line.as_bytes()).map_err(|_| InvalidCheckpoint::Note))
            .collect::<Result<_, _>>()?;
        Ok(Self { checkpoint, signatures })
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = self.checkpoint.text().into_bytes();
        out.push(b'\n');
        for signature in &self.signatures {
            out.extend(signature.to_bytes());
        }
        out
    }

    /// Sorts the signatures by their bytes, so that two members with the same signatures write the same note.
    #[must_use]
    pub fn in_order(mut self) -> Self {
        self.signatures.sort_by_cached_key(Signature::to_bytes);
        self
    }

    /// The number of signatures, verified or not.
    pub fn signature_count(&self) -> usize {
        self.signatures.len()
    }

    /// Signs as the log itself. The name of the key is the log's origin.
    pub fn sign(&mut self, key: &SigningKey) {
        let name = self.checkpoint.origin.clone();
        let sig = key.sign(self.checkpoint.text().as_bytes()).to_bytes().to_vec();
        self.push(&name, note_key_id(&name, ED25519, &key.verifying_key()), sig);
    }

    /// Signs as a witness that computed the root itself. Others cannot check the time.
    pub fn cosign(&mut self, name: &str, key: &SigningKey, at: Timestamp) {
        let seconds = u64::try_from(at.as_seconds()).unwrap_or(0);
        let message = cosigned_message(seconds, &self.checkpoint.text());
        let mut sig = seconds.to_be_bytes().to_vec();
        sig.extend_from_slice(&key.sign(message.as_bytes()).to_bytes());
        self.push(name, note_key_id(name, COSIGNATURE_V1, &key.verifying_key()), sig);
    }

    /// Adds the signatures of another note for the same checkpoint.
    pub fn merge(&mut self, other: &Self) {
        if other.checkpoint == self.checkpoint {
            for signature in &other.signatures {
                self.push(signature.name(), signature.id(), signature.signature().to_vec());
            }
        }
    }

    fn push(&mut self, name: &str, id: u32, sig: Vec<u8>) {
        let known = self.signatures.iter().any(|s| s.name() == name && s.id() == id);
        if !known && let Ok(signature) = Signature::new(name.to_owned(), id, sig) {
            self.signatures.push(signature);
        }
    }

    /// Removes all signatures except those with the name and key id of one cosigner.
    pub fn retain_cosigner(&mut self, name: &str, key: &VerifyingKey) {
        self.retain(name, note_key_id(name, COSIGNATURE_V1, key));
    }

    /// Removes all signatures except the log's own with this key.
    pub fn retain_log(&mut self, key: &VerifyingKey) {
        let origin = self.checkpoint.origin.clone();
        self.retain(&origin, note_key_id(&origin, ED25519, key));
    }

    /// Keeps only the signature that [`Self::find`] returns. Others with the same name and id could contain anything.
    fn retain(&mut self, name: &str, id: u32) {
        let found = self.signatures.iter().position(|s| s.name() == name && s.id() == id);
        self.signatures = found.map(|n| self.signatures.swap_remove(n)).into_iter().collect();
    }

    /// Checks the log's own signature.
    ///
    /// # Errors
    /// It is missing or wrong, or it belongs to another log.
    pub fn verify(&self, origin: &str, key: &VerifyingKey) -> Result<(), InvalidCheckpoint> {
        if self.checkpoint.origin != origin {
            return Err(InvalidCheckpoint::OtherOrigin {
                found: self.checkpoint.origin.clone(),
                expected: origin.to_owned(),
            });
        }
        let sig = self.find(origin, ED25519, key)?;
        let sig: &[u8; 64] = sig.try_into().map_err(|_| InvalidCheckpoint::BadSignature(origin.to_owned()))?;
        key.verify_strict(self.checkpoint.text().as_bytes(), &Ed25519Signature::from_bytes(sig))
            .map_err(|_| InvalidCheckpoint::BadSignature(origin.to_owned()))
    }

    /// Checks the signature of a witness. Returns the time in it, in seconds.
    ///
    /// # Errors
    /// It is missing or wrong.
    pub fn verify_cosigner(&self, name: &str, key: &VerifyingKey) -> Result<u64, InvalidCheckpoint> {
        let bad = || InvalidCheckpoint::BadSignature(name.to_owned());
        let (seconds, sig) = self.find(name, COSIGNATURE_V1, key)?.split_first_chunk::<8>().ok_or_else(bad)?;
        let seconds = u64::from_be_bytes(*seconds);
        let sig: &[u8; 64] = sig.try_into().map_err(|_| bad())?;
        let message = cosigned_message(seconds, &self.checkpoint.text());
        key.verify_strict(message.as_bytes(), &Ed25519Signature::from_bytes(sig)).map_err(|_| bad())?;
        Ok(seconds)
    }

    fn find(&self, name: &str, kind: u8, key: &VerifyingKey) -> Result<&[u8], InvalidCheckpoint> {
        let id = note_key_id(name, kind, key);
        self.signatures
            .iter()
            .find(|s| s.name() == name && s.id() == id)
            .map(Signature::signature)
            .ok_or_else(|| InvalidCheckpoint::Unsigned(name.to_owned()))
    }
}

fn note_key_id(name: &str, kind: u8, key: &VerifyingKey) -> u32 {
    let mut encoded = vec![kind];
    encoded.extend_from_slice(key.as_bytes());
    key_id(name, &encoded)
}

fn cosigned_message(seconds: u64, text: &str) -> String {
    format!("cosignature/v1\ntime {seconds}\n{text}")
}

#[cfg(test)]
mod tests {
    use signed_note::{StandardVerifier, VerifierList, new_ed25519_verifier_key};

    use super::*;

    fn head() -> Checkpoint {
        Checkpoint { origin: "fr.comity.example/access/1".into(), size: 7, root: Hex32([9; 32]) }
    }

    #[test]
    fn another_implementation_accepts_the_log_signature() {
        let key = SigningKey::from_bytes(&[3; 32]);
        let mut signed = SignedCheckpoint::unsigned(head());
        signed.sign(&key);
        let verifier = new_ed25519_verifier_key(&head().origin, &key.verifying_key());
        let known = VerifierList::new(vec![Box::new(StandardVerifier::new(&verifier).unwrap())]);
        let (verified, rest) = Note::from_bytes(&signed.to_bytes()).unwrap().verify(&known).unwrap();
        assert_eq!((verified.len(), rest.len()), (1, 0));
    }

    #[test]
    fn the_same_signatures_make_the_same_note() {
        let witnesses = [("de.comity.example/node", 4), ("ca.comity.example/node", 5), ("fr.comity.example/node", 6)];
        let note = |order: [usize; 3]| {
            let mut signed = SignedCheckpoint::unsigned(head());
            for (name, seed) in order.map(|n| witnesses[n]) {
                signed.cosign(name, &SigningKey::from_bytes(&[seed; 32]), Timestamp::from_micros(1_000_000).unwrap());
            }
            signed
        };
        assert_ne!(note([0, 1, 2]).to_bytes(), note([2, 0, 1]).to_bytes());
        assert_eq!(note([0, 1, 2]).in_order().to_bytes(), note([2, 0, 1]).in_order().to_bytes());
        assert_eq!(note([2, 0, 1]).in_order().signature_count(), 3);
    }

    #[test]
    fn a_signature_is_valid_only_for_its_key_and_text() {
        let (log, witness) = (SigningKey::from_bytes(&[3; 32]), SigningKey::from_bytes(&[4; 32]));
        let mut signed = SignedCheckpoint::unsigned(head());
        signed.sign(&log);
        signed.cosign("de.comity.example/node", &witness, Timestamp::from_micros(1_000_000_000).unwrap());
        let read = SignedCheckpoint::from_bytes(&signed.to_bytes()).unwrap();
        assert_eq!(read, signed);
        assert_eq!(read.verify(&head().origin, &log.verifying_key()), Ok(()));
        assert_eq!(read.verify_cosigner("de.comity.example/node", &witness.verifying_key()), Ok(1000));
        assert!(read.verify_cosigner("ca.comity.example/node", &witness.verifying_key()).is_err());
        assert!(read.verify_cosigner("de.comity.example/node", &log.verifying_key()).is_err());
        assert!(read.verify("de.comity.example/access/1", &log.verifying_key()).is_err());
        let mut bent = read.clone();
        bent.checkpoint.size = 8;
        assert!(matches!(
            bent.verify_cosigner("de.comity.example/node", &witness.verifying_key()),
            Err(InvalidCheckpoint::BadSignature(_))
        ));
    }

    #[test]
    fn invalid_checkpoints_are_refused() {
        for bad in ["", "a\n", "a\n1\n", "a\nx\nAAAA\n\n\u{2014} a AAAAAAA=\n"] {
            assert!(SignedCheckpoint::from_bytes(bad.as_bytes()).is_err(), "{bad}");
        }
    }
}
