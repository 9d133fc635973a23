//! Verifies Ed25519 signatures with a table of multiples of the key.
//!
//! INVARIANT: it accepts exactly what `VerifyingKey::verify_strict` accepts, or nodes of two versions would compute different lists. It
//! computes the same point, `[S]B - [k]A` of RFC 8032, 5.1.7, from additions of `curve25519-dalek`. Its time depends on the data, all of
//! which is public.

use std::collections::VecDeque;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

use curve25519_dalek::constants::ED25519_BASEPOINT_POINT;
use curve25519_dalek::traits::Identity as _;
use curve25519_dalek::{EdwardsPoint, Scalar};
use ed25519_dalek::{Signature, VerifyingKey};
use sha2::{Digest as _, Sha512};

static BASE: LazyLock<Comb> = LazyLock::new(|| Comb::of(ED25519_BASEPOINT_POINT));

/// The tables of 512 keys take 20 MiB. There must be a limit, because a member can replace its keys as often as it likes.
const KEYS_MAX: usize = 512;

/// A key is prepared after a valid signature. At the limit, it replaces the one that was prepared first.
#[derive(Debug, Default)]
pub(crate) struct PreparedKeys(Mutex<VecDeque<Arc<PreparedKey>>>);

impl PreparedKeys {
    pub(crate) fn verifies(&self, key: &VerifyingKey, message: &[u8], signature: &[u8; 64]) -> bool {
        let lock = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let found = lock().iter().rfind(|prepared| prepared.key == *key).cloned();
        if let Some(prepared) = found {
            return prepared.verifies(message, signature);
        }
        let is_valid = key.verify_strict(message, &Signature::from_bytes(signature)).is_ok();
        if is_valid {
            // Two threads may prepare the same key at once. That only takes one more place.
            let prepared = Arc::new(PreparedKey::new(*key));
            let mut all = lock();
            if all.len() == KEYS_MAX {
                all.pop_front();
            }
            all.push_back(prepared);
        }
        is_valid
    }
}

/// A key with its table. That takes 40 KiB, and about as long to make as two verifications.
struct PreparedKey {
    key: VerifyingKey,
    is_weak: bool,
    negated: Comb,
}

impl PreparedKey {
    fn new(key: VerifyingKey) -> Self {
        Self { key, is_weak: key.is_weak(), negated: Comb::of(-key.to_edwards()) }
    }

    fn verifies(&self, message: &[u8], signature: &[u8; 64]) -> bool {
        let signature = Signature::from_bytes(signature);
        let Some(s) = Option::<Scalar>::from(Scalar::from_canonical_bytes(*signature.s_bytes())) else { return false };
        let k = challenge(signature.r_bytes(), &self.key, message);
        let r = (0..u32::BITS).rev().try_fold(EdwardsPoint::identity(), |sum, bit| {
            Some(sum + sum + BASE.at(&s, bit)? + self.negated.at(&k, bit)?)
        });
        !self.is_weak && r.is_some_and(|r| !r.is_small_order() && r.compress().as_bytes() == signature.r_bytes())
    }
}

impl std::fmt::Debug for PreparedKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.key.fmt(f)
    }
}

fn challenge(r: &[u8; 32], key: &VerifyingKey, message: &[u8]) -> Scalar {
    let hash = Sha512::new().chain_update(r).chain_update(key.as_bytes()).chain_update(message);
    Scalar::from_bytes_mod_order_wide(&hash.finalize().into())
}

/// The comb method (Handbook of Applied Cryptography, 14.117). A scalar has eight words of 32 bits. The table has the sum of each subset
/// of `P`, `[2^32]P`, …, `[2^224]P`, so that one addition covers one bit of every word.
struct Comb(Vec<EdwardsPoint>);

impl Comb {
    fn of(mut point: EdwardsPoint) -> Self {
        let mut sums = vec![EdwardsPoint::identity()];
        for _word in 0..8 {
            let with_point: Vec<EdwardsPoint> = sums.iter().map(|sum| sum + point).collect();
            sums.extend(with_point);
            point = (0..u32::BITS).fold(point, |point, _| point + point);
        }
        Self(sums)
    }

    /// The sum for the words in which this bit is set.
    fn at(&self, scalar: &Scalar, bit: u32) -> Option<&EdwardsPoint> {
        let words = scalar.as_bytes().as_chunks().0.iter().rev();
        self.0.get(words.fold(0, |subset, word| subset << 1 | (u32::from_le_bytes(*word) >> bit & 1) as usize))
    }
}

#[cfg(test)]
mod tests {
    use curve25519_dalek::constants::EIGHT_TORSION;
    use ed25519_dalek::{Signer as _, SigningKey};

    use super::*;

    /// Returns the answer that both give.
    fn compared(key: &PreparedKey, message: &[u8], signature: &[u8; 64]) -> bool {
        let expected = key.key.verify_strict(message, &Signature::from_bytes(signature)).is_ok();
        assert_eq!(key.verifies(message, signature), expected, "{key:?} {message:?} {signature:?}");
        expected
    }

    #[test]
    fn honest_signatures_are_accepted_and_changed_ones_are_not() {
        for bit in 0..512_usize {
            let (signer, message) = (SigningKey::from_bytes(&crate::sha256(&bit.to_le_bytes())), vec![7; bit]);
            let (key, signature) = (PreparedKey::new(signer.verifying_key()), signer.sign(&message).to_bytes());
            assert!(compared(&key, &message, &signature) && !compared(&key, b"other", &signature));
            let (mut flipped, mut unreduced, mut carry) = (signature, signature, 1);
            flipped[bit / 8] ^= 1 << (bit % 8);
            // S plus the order of the group gives the same point.
            for (byte, added) in unreduced[32..].iter_mut().zip((-Scalar::ONE).to_bytes()) {
                [*byte, carry] = (u16::from(*byte) + u16::from(added) + u16::from(carry)).to_le_bytes();
            }
            assert!(!compared(&key, &message, &flipped) && !compared(&key, &message, &unreduced));
        }
    }

    #[test]
    fn only_valid_signatures_leave_a_table_and_their_number_is_limited() {
        let keys = PreparedKeys::default();
        let count = || keys.0.lock().unwrap().len();
        // The first key signs again after it has lost its table.
        for (before, seed) in (0..=KEYS_MAX).chain([0]).enumerate() {
            let signer = SigningKey::from_bytes(&crate::sha256(&seed.to_le_bytes()));
            let (key, signature) = (signer.verifying_key(), signer.sign(b"signed").to_bytes());
            assert!(!keys.verifies(&key, b"other", &signature));
            assert_eq!(count(), before.min(KEYS_MAX));
            for _ in 0..2 {
                assert!(keys.verifies(&key, b"signed", &signature) && !keys.verifies(&key, b"other", &signature));
                assert_eq!(count(), (before + 1).min(KEYS_MAX));
            }
        }
    }

    /// Here the usual ways to verify Ed25519 disagree.
    #[test]
    fn points_of_small_and_mixed_order_get_the_answer_of_strict_verification() {
        let points = |seed| {
            let scalars = [Scalar::ZERO, Scalar::from_bytes_mod_order([seed; 32])].into_iter();
            scalars.flat_map(|scalar| EIGHT_TORSION.map(|small| (scalar, EdwardsPoint::mul_base(&scalar) + small)))
        };
        let mut accepted_mixed = 0;
        for (secret, public) in points(1) {
            let key = PreparedKey::new(public.into());
            for ((nonce, r), message) in points(2).flat_map(|r| (0..8).map(move |message| (r, [message]))) {
                let s = nonce + challenge(&r.compress().0, &key.key, &message) * secret;
                let signature = Signature::from_components(r.compress().0, s.to_bytes()).to_bytes();
                accepted_mixed += usize::from(compared(&key, &message, &signature) && !r.is_torsion_free());
            }
        }
        assert!(accepted_mixed > 0);
    }

    /// A point has a second encoding if its y is below 19, or its x is 0. Signatures can be made only for those of small order.
    #[test]
    fn second_encodings_of_points_are_refused_as_key_and_as_r() {
        let secret = Scalar::from(7_u8);
        let honest = PreparedKey::new(EdwardsPoint::mul_base(&secret).into());
        let signature = |r, s: Scalar| Signature::from_components(r, s.to_bytes()).to_bytes();
        let mut tried = 0;
        // y is 1, p - 1, p and p + 1.
        for (lowest, others) in [(1, 0), (0xec, 0xff), (0xed, 0xff), (0xee, 0xff)] {
            for sign in [0, 0x80] {
                let mut bytes = [others; 32];
                (bytes[0], bytes[31]) = (lowest, others & 0x7f | sign);
                let weak = PreparedKey::new(VerifyingKey::from_bytes(&bytes).unwrap());
                tried += usize::from(weak.key.to_edwards().compress().0 != bytes);
                for message in (0..16).map(|message| [message]) {
                    assert!(!compared(&weak, &message, &signature(honest.key.to_bytes(), secret)));
                    let s = challenge(&bytes, &honest.key, &message) * secret;
                    assert!(!compared(&honest, &message, &signature(bytes, s)));
                }
            }
        }
        assert_eq!(tried, 6);
    }
}
