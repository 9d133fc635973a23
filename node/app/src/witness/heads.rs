//! The checks of a witness that need no store: signatures, forks, and the count of cosignatures.

use comity_core::audit::access::witness::{OpeningLeaf, OtherWitnesses, incarnation_of};
use comity_core::members::roster::Voters;
use comity_core::signatures::checkpoint::{Checkpoint, InvalidCheckpoint, SignedCheckpoint};
use comity_core::{FieldProblem, MemberId, TrustDomain, Violations};
use comity_store::audit::witness::WitnessedLog;
use ed25519_dalek::VerifyingKey;

use crate::error::AppError;
use crate::rollback_check::offering::has_cosigned;

pub(super) fn parse(note: &[u8]) -> Result<SignedCheckpoint, AppError> {
    SignedCheckpoint::from_bytes(note).map_err(|e| Violations::one("note", FieldProblem::invalid(e.to_string())).into())
}

/// Checks that a head belongs to the access log of this trust domain, and that one of these keys signed it. Returns
/// it with its incarnation.
///
/// INVARIANT: all other signatures are removed, because the note may be kept for ever.
pub(super) fn verify(
    note: &SignedCheckpoint,
    trust_domain: &TrustDomain,
    keys: &[VerifyingKey],
) -> Result<(SignedCheckpoint, u64), AppError> {
    let refuse = |problem: String| AppError::from(Violations::one("note", FieldProblem::invalid(problem)));
    let origin = &note.checkpoint.origin;
    let incarnation = incarnation_of(origin, trust_domain)
        .ok_or_else(|| refuse(format!("is of `{origin}`: expected {trust_domain}/access-log/INCARNATION")))?;
    let mut signed = Err(InvalidCheckpoint::Unsigned(origin.clone()));
    for key in keys {
        signed = note.verify(origin, key).map(|()| key);
        if signed.is_ok() {
            break;
        }
    }
    let mut note = note.clone();
    note.retain_log(signed.map_err(|e| refuse(e.to_string()))?);
    Ok((note, incarnation))
}

/// The first of the other witnesses' answers that proves a fork: the log signed another root for the size of `head`,
/// with any of these keys.
pub(super) fn fork_among(
    answers: &[Vec<u8>],
    head: &Checkpoint,
    trust_domain: &TrustDomain,
    keys: &[VerifyingKey],
) -> Option<SignedCheckpoint> {
    let mut signed = answers.iter().filter_map(|answer| Some(verify(&parse(answer).ok()?, trust_domain, keys).ok()?.0));
    signed.find(|note| {
        let other = &note.checkpoint;
        other.origin == head.origin && other.size == head.size && other.root != head.root
    })
}

/// INVARIANT: a declared loss counts only if the member's node signed it.
pub(super) fn declares_loss(opening: &OpeningLeaf, keys: &[VerifyingKey]) -> bool {
    let loss = opening.leaf.read().ok().and_then(|record| record.loss);
    loss.is_some_and(|loss| loss.is_signed_by(keys))
}

/// How many members cosign the log of `member`, and how many of them besides `own` have cosigned this head.
pub(super) fn other_witnesses(
    voters: &Voters,
    own: MemberId,
    member: MemberId,
    note: &SignedCheckpoint,
) -> OtherWitnesses {
    let all = || voters.iter().filter(|(other, voter)| **other != member && voter.node_key.is_some());
    let cosigned = all().filter(|(other, voter)| **other != own && has_cosigned(voter, note)).count();
    OtherWitnesses { others: all().count(), cosigned }
}

/// The last head of each incarnation, and all heads that no declared loss affects. `heads` are ordered by incarnation
/// and size.
pub(super) fn last_and_not_lost(heads: &[WitnessedLog]) -> [Vec<SignedCheckpoint>; 2] {
    let incarnations = heads.chunk_by(|head, next| head.incarnation == next.incarnation);
    let last = incarnations.filter_map(<[_]>::last).map(|head| head.note.clone()).collect();
    let not_lost = heads.iter().filter(|head| !head.is_lost).map(|head| head.note.clone()).collect();
    [last, not_lost]
}

#[cfg(test)]
mod tests {
    use comity_core::audit::access::{AccessLeaf, AccessRecord, DeclaredLoss, log_origin};
    use comity_core::members::genesis::Genesis;
    use comity_core::testing::{Federation, History, MemberKeys, Say, instant, member, roster_member};
    use comity_core::values::canonical::Hex32;
    use ed25519_dalek::SigningKey;

    use super::*;

    /// The numbers of keys for [`key`]. The log in these tests is that of FR.
    const FR: usize = 0;
    const DE: usize = 1;
    const CA: usize = 2;
    const AU: usize = 3;
    const FR_EARLIER: usize = 40;

    fn key(n: usize) -> SigningKey {
        MemberKeys::of(n).node
    }

    fn keys_of_fr() -> [VerifyingKey; 2] {
        [FR_EARLIER, FR].map(|n| key(n).verifying_key())
    }

    fn domain(code: &str) -> TrustDomain {
        roster_member(0, member(code)).trust_domain
    }

    fn head(incarnation: u64, size: u64, root: u8, signer: usize) -> SignedCheckpoint {
        let origin = log_origin(&domain("FR"), incarnation);
        let mut note = SignedCheckpoint::unsigned(Checkpoint { origin, size, root: Hex32([root; 32]) });
        note.sign(&key(signer));
        note
    }

    fn cosigned(cosigners: &[(&str, usize)]) -> SignedCheckpoint {
        let mut note = head(1, 5, 1, FR);
        for (code, n) in cosigners {
            note.cosign(&Genesis::cosigner_name(&domain(code)), &key(*n), instant(0));
        }
        note
    }

    #[test]
    fn a_head_counts_only_for_its_own_log_and_with_a_key_of_its_node() {
        let incarnation = |note: SignedCheckpoint, code: &str, keys: &[VerifyingKey]| {
            verify(&note, &domain(code), keys).ok().map(|(_, incarnation)| incarnation)
        };
        assert_eq!(incarnation(head(3, 5, 1, FR), "FR", &keys_of_fr()), Some(3));
        assert_eq!(incarnation(head(1, 5, 1, FR_EARLIER), "FR", &keys_of_fr()), Some(1));
        assert_eq!(incarnation(head(1, 5, 1, DE), "FR", &keys_of_fr()), None);
        assert_eq!(incarnation(head(1, 5, 1, FR), "DE", &keys_of_fr()), None);
        assert_eq!(incarnation(head(1, 5, 1, FR), "FR", &[]), None);
        let mut changed = head(1, 5, 1, FR);
        changed.checkpoint.size = 6;
        assert_eq!(incarnation(changed, "FR", &keys_of_fr()), None);
    }

    #[test]
    fn only_the_signature_of_the_log_is_kept() {
        let mut note = cosigned(&[("DE", DE)]);
        note.sign(&key(CA));
        assert_eq!(note.signature_count(), 3);
        assert_eq!(verify(&note, &domain("FR"), &keys_of_fr()).unwrap().0, head(1, 5, 1, FR));
    }

    #[test]
    fn only_another_signed_root_of_the_same_size_and_incarnation_is_a_fork() {
        let offered = head(1, 5, 1, FR);
        let fork = |answers: &[Vec<u8>]| fork_among(answers, &offered.checkpoint, &domain("FR"), &keys_of_fr());
        let mut answers = vec![
            b"not a note".to_vec(),
            offered.to_bytes(),
            head(1, 6, 2, FR).to_bytes(),
            head(2, 5, 2, FR).to_bytes(),
            head(1, 5, 2, DE).to_bytes(),
        ];
        assert_eq!(fork(&answers), None);
        let other = head(1, 5, 2, FR_EARLIER);
        answers.push(other.to_bytes());
        assert_eq!(fork(&answers), Some(other));
    }

    #[test]
    fn a_loss_is_declared_only_with_a_key_of_the_members_node() {
        let loss = |signer: Option<usize>| {
            let mut loss = DeclaredLoss {
                incarnation: 2,
                lost: Vec::new(),
                declared_by: "spiffe://fr.comity.example/admin/ops-1".parse().unwrap(),
                approved_by: "spiffe://fr.comity.example/approver/desk-2".parse().unwrap(),
                reason: "the disk broke".into(),
                signature: String::new(),
            };
            if let Some(signer) = signer {
                loss.sign(&key(signer));
            }
            Some(Box::new(loss))
        };
        let declares = |loss| {
            let record = AccessRecord { loss, ..AccessRecord::new(instant(0), "node", "loss") };
            let leaf = AccessLeaf::new(&record, [Hex32([7; 32]); 2]);
            declares_loss(&OpeningLeaf { n: 0, leaf, inclusion: Vec::new() }, &keys_of_fr())
        };
        assert!(declares(loss(Some(FR))));
        assert!(declares(loss(Some(FR_EARLIER))));
        assert!(!declares(loss(Some(DE))));
        assert!(!declares(loss(None)));
        assert!(!declares(None));
    }

    #[test]
    fn only_valid_cosignatures_of_third_members_are_counted() {
        let mut history = History::new(Federation::new(4));
        let count = |history: &History, cosigners: &[(&str, usize)]| {
            let voters = history.state.roster().voters();
            let counted = other_witnesses(voters, member("DE"), member("FR"), &cosigned(cosigners));
            (counted.cosigned, counted.others)
        };
        let all = [("FR", FR), ("DE", DE), ("CA", CA), ("AU", AU)];
        assert_eq!(count(&history, &all), (2, 3));
        assert_eq!(count(&history, &[("CA", CA), ("AU", CA)]), (1, 3));
        history.say(member("AU"), Say::Revoke(false, true));
        assert_eq!(count(&history, &all), (1, 2));
    }

    #[test]
    fn a_lost_head_is_reported_only_as_the_last_of_its_incarnation() {
        let heads = [(1, 3, false), (1, 5, true), (1, 8, true), (2, 4, false), (2, 6, false)].map(
            |(incarnation, size, is_lost)| {
                let note = head(incarnation, size, 1, FR);
                WitnessedLog { member: member("FR"), incarnation, note, at: instant(0), is_lost }
            },
        );
        let sizes = |notes: Vec<SignedCheckpoint>| notes.iter().map(|note| note.checkpoint.size).collect::<Vec<_>>();
        assert_eq!(last_and_not_lost(&heads).map(sizes), [vec![8, 6], vec![3, 4, 6]]);
    }
}
