//! Verifies the signatures of an envelope directly with Ed25519.

use comity_core::Envelope;
use comity_core::signatures::dsse::PublicKey;
use ed25519_dalek::Signature;

/// Whether this key signed the envelope's payload and its type.
pub(super) fn is_signed_by(envelope: &Envelope, key: &PublicKey) -> bool {
    let (kind, payload) = (&envelope.payload_type, &envelope.payload);
    let mut signed = format!("DSSEv1 {} {kind} {} ", kind.len(), payload.len()).into_bytes();
    signed.extend_from_slice(payload);
    let fits = |sig: &[u8; 64]| key.0.verify_strict(&signed, &Signature::from_bytes(sig)).is_ok();
    envelope.signatures.iter().any(|signature| fits(&signature.sig))
}
