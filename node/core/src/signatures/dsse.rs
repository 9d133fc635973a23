//! Signed envelopes: DSSE v1 (secure-systems-lab/dsse) in JSON, with strictly verified Ed25519 signatures (RFC 8032).
//!
//! The exact text of an envelope is hashed and replicated, so each envelope has only one accepted text: compact, with the fields
//! `payloadType`, `payload` and `signatures` in this order, and standard base64 with padding.

use std::fmt;
use std::str::FromStr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ed25519_dalek::{Signature, Signer as _, SigningKey, VerifyingKey};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::values::canonical;

/// The first 8 bytes of the SHA-256 of a public key, in hexadecimal. It only says which key to try.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct KeyId([u8; 8]);

impl KeyId {
    pub fn of(key: &VerifyingKey) -> Self {
        let digest = crate::values::digest::sha256(key.as_bytes());
        let mut id = [0; 8];
        for (to, from) in id.iter_mut().zip(digest) {
            *to = from;
        }
        Self(id)
    }
}

impl fmt::Display for KeyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        canonical::write_hex(&self.0, &mut [0; 16], f)
    }
}

/// A text is not a key id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a key id: 16 lower-case hexadecimal digits")]
pub struct InvalidKeyId;

impl FromStr for KeyId {
    type Err = InvalidKeyId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut id = [0; 8];
        if text.bytes().any(|b| b.is_ascii_uppercase()) {
            return Err(InvalidKeyId);
        }
        hex::decode_to_slice(text, &mut id).map_err(|_| InvalidKeyId)?;
        Ok(Self(id))
    }
}

impl Serialize for KeyId {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for KeyId {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        canonical::parse_str(d)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EnvelopeSignature {
    /// Which key to try.
    pub keyid: KeyId,
    /// The signature of the pre-authentication encoding.
    pub sig: [u8; 64],
}

/// A payload with its type and signatures. They are not verified yet: call [`Envelope::verify`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Envelope {
    pub payload_type: String,
    /// The exact bytes that were signed.
    pub payload: Vec<u8>,
    /// From 1 to [`Envelope::MAX_SIGNATURES`].
    pub signatures: Vec<EnvelopeSignature>,
}

/// Bytes are not an envelope, or its signatures are not valid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidEnvelope {
    /// The size is above [`Envelope::MAX_BYTES`].
    #[error("the envelope has {0} bytes: at most {max}", max = Envelope::MAX_BYTES)]
    TooLarge(usize),
    #[error("not a DSSE envelope: {0}")]
    Malformed(String),
    #[error("the envelope is not in its one accepted text form: compact JSON, standard base64 with padding")]
    NotCanonical,
    #[error("{0} signatures: expected 1 to {max}", max = Envelope::MAX_SIGNATURES)]
    SignatureCount(usize),
    #[error("two signatures by one key")]
    SignedTwice,
    #[error("not signed with key {expected}")]
    OtherKey { expected: KeyId },
    #[error("bad signature by key {0}")]
    BadSignature(KeyId),
}

#[derive(Deserialize)]
#[cfg_attr(test, derive(Serialize))]
#[serde(deny_unknown_fields)]
struct Wire {
    #[serde(rename = "payloadType")]
    payload_type: String,
    payload: String,
    signatures: Vec<WireSignature>,
}

#[derive(Deserialize)]
#[cfg_attr(test, derive(Serialize))]
#[serde(deny_unknown_fields)]
struct WireSignature {
    keyid: KeyId,
    sig: String,
}

impl Envelope {
    /// The largest envelope, as text.
    pub const MAX_BYTES: usize = 64 * 1024;
    /// The member's key and its people's keys.
    pub const MAX_SIGNATURES: usize = 8;

    /// Signs a payload with one key.
    pub fn sign(payload_type: &str, payload: Vec<u8>, key: &SigningKey) -> Self {
        let mut envelope = Self { payload_type: payload_type.to_owned(), payload, signatures: Vec::new() };
        envelope.add_signature(key);
        envelope
    }

    /// Adds a signature with another key.
    pub fn add_signature(&mut self, key: &SigningKey) {
        let sig = key.sign(&pre_authentication_encoding(&self.payload_type, &self.payload)).to_bytes();
        self.signatures.push(EnvelopeSignature { keyid: KeyId::of(&key.verifying_key()), sig });
    }

    /// The same envelope with only the signature of one key. This is how commands are published that people signed, too.
    pub fn reduced_to(&self, key: KeyId) -> Self {
        let signatures = self.signatures.iter().filter(|signature| signature.keyid == key).cloned().collect();
        Self { signatures, ..self.clone() }
    }

    /// The published form: either this envelope, or the same with one signature. `leaf_hash` (RFC 9162) decides which.
    pub fn published_as(&self, leaf_hash: canonical::Hex32) -> Option<Self> {
        let whole = std::iter::once(self.clone());
        let mut forms = whole.chain(self.signatures.iter().map(|signature| self.reduced_to(signature.keyid)));
        forms.find(|form| crate::signatures::merkle::leaf_hash(&form.to_bytes()) == leaf_hash)
    }

    /// The only accepted text.
    pub fn to_bytes(&self) -> Vec<u8> {
        // Every node does this for every command. serde_json would search the base64 for characters to escape, and there are none.
        let mut text = String::with_capacity(self.payload.len() * 4 / 3 + 128 * (1 + self.signatures.len()));
        text.push_str(r#"{"payloadType":"#);
        text.push_str(&String::from_utf8_lossy(&canonical::to_vec(&self.payload_type)));
        text.push_str(r#","payload":""#);
        STANDARD.encode_string(&self.payload, &mut text);
        text.push_str(r#"","signatures":["#);
        for (n, signature) in self.signatures.iter().enumerate() {
            text.push_str(if n == 0 { r#"{"keyid":""# } else { r#",{"keyid":""# });
            text.push_str(&signature.keyid.to_string());
            text.push_str(r#"","sig":""#);
            STANDARD.encode_string(signature.sig, &mut text);
            text.push_str(r#""}"#);
        }
        text.push_str("]}");
        text.into_bytes()
    }

    /// Parses the only accepted text. This verifies no signature.
    ///
    /// # Errors
    /// It is too large or malformed, or the text has another form.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, InvalidEnvelope> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(InvalidEnvelope::TooLarge(bytes.len()));
        }
        let wire: Wire = canonical::from_slice(bytes).map_err(|e| InvalidEnvelope::Malformed(e.to_string()))?;
        if !(1..=Self::MAX_SIGNATURES).contains(&wire.signatures.len()) {
            return Err(InvalidEnvelope::SignatureCount(wire.signatures.len()));
        }
        let ids: std::collections::BTreeSet<KeyId> = wire.signatures.iter().map(|signature| signature.keyid).collect();
        if ids.len() < wire.signatures.len() {
            return Err(InvalidEnvelope::SignedTwice);
        }
        let base64 = |field: &str, text: &str| {
            STANDARD.decode(text).map_err(|e| InvalidEnvelope::Malformed(format!("{field}: {e}")))
        };
        let payload = base64("payload", &wire.payload)?;
        let mut signatures = Vec::with_capacity(wire.signatures.len());
        for signature in &wire.signatures {
            let sig = base64("sig", &signature.sig)?;
            let sig = sig.try_into().map_err(|_| InvalidEnvelope::Malformed("sig: expected 64 bytes".into()))?;
            signatures.push(EnvelopeSignature { keyid: signature.keyid, sig });
        }
        let envelope = Self { payload_type: wire.payload_type, payload, signatures };
        // INVARIANT: an envelope has one hash. So nobody can make a second leaf from it.
        if envelope.to_bytes() != bytes {
            return Err(InvalidEnvelope::NotCanonical);
        }
        Ok(envelope)
    }

    /// Checks that exactly this key signed this payload and type.
    ///
    /// # Errors
    /// Another key signed, or the signature is wrong.
    pub fn verify(&self, key: &VerifyingKey) -> Result<(), InvalidEnvelope> {
        let expected = KeyId::of(key);
        let [signature] = self.signatures.as_slice() else {
            return Err(InvalidEnvelope::SignatureCount(self.signatures.len()));
        };
        if signature.keyid != expected {
            return Err(InvalidEnvelope::OtherKey { expected });
        }
        self.verify_signature(signature, key)
    }

    /// Checks that this key is one of those that signed this payload and type.
    ///
    /// # Errors
    /// It did not sign, or its signature is wrong.
    pub fn verify_among(&self, key: &VerifyingKey) -> Result<(), InvalidEnvelope> {
        let expected = KeyId::of(key);
        let signature = self.signatures.iter().find(|signature| signature.keyid == expected);
        self.verify_signature(signature.ok_or(InvalidEnvelope::OtherKey { expected })?, key)
    }

    fn verify_signature(&self, signature: &EnvelopeSignature, key: &VerifyingKey) -> Result<(), InvalidEnvelope> {
        let message = pre_authentication_encoding(&self.payload_type, &self.payload);
        key.verify_strict(&message, &Signature::from_bytes(&signature.sig))
            .map_err(|_| InvalidEnvelope::BadSignature(signature.keyid))
    }
}

/// `PAE(type, body)` of DSSE v1, which is what the signatures cover. It contains the type, so a payload cannot be used as another type's.
pub fn pre_authentication_encoding(payload_type: &str, payload: &[u8]) -> Vec<u8> {
    let head = format!("DSSEv1 {} {payload_type} {} ", payload_type.len(), payload.len());
    let mut message = head.into_bytes();
    message.extend_from_slice(payload);
    message
}

/// An Ed25519 public key, written as 64 hexadecimal digits. Points of small order and encodings that are not canonical are refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PublicKey(pub VerifyingKey);

/// A text is not a usable public key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected an Ed25519 public key: 64 lower-case hexadecimal digits")]
pub struct InvalidPublicKey;

impl FromStr for PublicKey {
    type Err = InvalidPublicKey;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let bytes: canonical::Hex32 = text.parse().map_err(|_| InvalidPublicKey)?;
        let key = VerifyingKey::from_bytes(&bytes.0).map_err(|_| InvalidPublicKey)?;
        // According to RFC 8032, 5.1.3, each key has one encoding. Otherwise the same key could be in a roster twice.
        let is_canonical = key.to_edwards().compress().to_bytes() == bytes.0;
        if is_canonical && !key.is_weak() { Ok(Self(key)) } else { Err(InvalidPublicKey) }
    }
}

impl fmt::Display for PublicKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&hex::encode(self.0.as_bytes()))
    }
}

impl Serialize for PublicKey {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for PublicKey {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        canonical::parse_str(d)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(seed: u8) -> SigningKey {
        SigningKey::from_bytes(&[seed; 32])
    }

    #[test]
    fn encodes_as_the_specification_shows() {
        // The example in the DSSE protocol document.
        assert_eq!(
            pre_authentication_encoding("http://example.com/HelloWorld", b"hello world"),
            b"DSSEv1 29 http://example.com/HelloWorld 11 hello world"
        );
    }

    #[test]
    fn another_signer_type_or_payload_does_not_verify() {
        let envelope = Envelope::sign("application/x", b"{}".to_vec(), &key(1));
        assert_eq!(envelope.verify(&key(1).verifying_key()), Ok(()));
        assert!(matches!(envelope.verify(&key(2).verifying_key()), Err(InvalidEnvelope::OtherKey { .. })));
        let mut other = envelope.clone();
        other.payload_type = "application/y".into();
        assert!(matches!(other.verify(&key(1).verifying_key()), Err(InvalidEnvelope::BadSignature(_))));
        let mut other = envelope.clone();
        other.payload = b"[]".to_vec();
        assert!(matches!(other.verify(&key(1).verifying_key()), Err(InvalidEnvelope::BadSignature(_))));
    }

    #[test]
    fn the_text_is_what_serde_json_writes() {
        for (payload_type, length, signers) in
            [("application/x", 0, 1), ("\"\\/\n\u{1}é", 1, 3), ("", 257, 0), ("x", 2, 8)]
        {
            let payload: Vec<u8> = (0..=u8::MAX).rev().cycle().take(length).collect();
            let mut envelope = Envelope { payload_type: payload_type.to_owned(), payload, signatures: Vec::new() };
            (0..signers).for_each(|seed| envelope.add_signature(&key(seed)));
            let signature = |s: &EnvelopeSignature| WireSignature { keyid: s.keyid, sig: STANDARD.encode(s.sig) };
            let wire = Wire {
                payload_type: payload_type.to_owned(),
                payload: STANDARD.encode(&envelope.payload),
                signatures: envelope.signatures.iter().map(signature).collect(),
            };
            assert_eq!(String::from_utf8(envelope.to_bytes()).unwrap(), serde_json::to_string(&wire).unwrap());
        }
    }

    #[test]
    fn only_one_encoding_is_accepted() {
        let bytes = Envelope::sign("application/x", b"{\"a\":1}".to_vec(), &key(1)).to_bytes();
        assert!(Envelope::from_bytes(&bytes).is_ok());
        let text = String::from_utf8(bytes).unwrap();
        for other in [
            text.replace(',', ", "),
            text.replace("==", ""),
            text.replace('=', ""),
            text.replace("payloadType", "payload_type"),
            text.replacen('{', "{\"x\":1,", 1),
            text.replace("application/x", "application\\u002fx"),
            format!("{text} "),
        ] {
            assert!(Envelope::from_bytes(other.as_bytes()).is_err() || other == text, "{other}");
        }
        assert!(matches!(
            Envelope::from_bytes(&vec![b' '; Envelope::MAX_BYTES + 1]),
            Err(InvalidEnvelope::TooLarge(_))
        ));
    }
}
