use comity_core::audit::access::{AccessRecord, ArchivedSegment, DeclaredLoss, SEGMENT_ARCHIVED};
use ed25519_dalek::SigningKey;

use super::*;

fn leaf(n: u64) -> AccessLeaf {
    AccessLeaf { salt: Hex32([n as u8; 32]), record: format!("record {n}").into_bytes(), annex: Vec::new() }
}

fn checkpoint(leaves: &[AccessLeaf]) -> Checkpoint {
    let root = comity_core::signatures::merkle::root_of(leaves.iter().map(AccessLeaf::hash));
    Checkpoint { origin: "fr.comity.example/access-log/1".into(), size: leaves.len() as u64, root }
}

fn older(leaves: &[AccessLeaf]) -> Older {
    Older { source: "monday".into(), checkpoint: checkpoint(leaves), is_named: true }
}

fn prove(signed: Checkpoint, older: Vec<Older>, leaves: &[AccessLeaf]) -> Result<Proof, Tampering> {
    let mut proof = LogProof::new(signed, older, losses())?;
    for (n, leaf) in (0..).zip(leaves) {
        assert_eq!(proof.wanted(), Some(n));
        proof.push(n, leaf)?;
    }
    proof.finish()
}

#[test]
fn an_honest_log_is_proven_against_every_checkpoint_of_its_past() {
    let log: Vec<AccessLeaf> = (0..20).map(leaf).collect();
    for size in 0..=20 {
        prove(checkpoint(&log), vec![older(&log[..size]), older(&log[..7])], &log).unwrap();
    }
    prove(checkpoint(&[]), vec![], &[]).unwrap();
}

#[test]
fn an_edit_is_found_between_two_checkpoints() {
    let log: Vec<AccessLeaf> = (0..20).map(leaf).collect();
    let mut edited = log.clone();
    edited[12].record = b"nobody looked".to_vec();
    let found = prove(checkpoint(&log), vec![older(&log[..10]), older(&log[..15])], &edited);
    assert!(matches!(found, Err(Tampering::Edited { first: 10, last: 14, .. })), "{found:?}");
    let found = prove(checkpoint(&log), vec![], &edited);
    assert!(matches!(found, Err(Tampering::Edited { first: 0, last: 19, .. })), "{found:?}");
    let mut resalted = log.clone();
    resalted[0].salt = Hex32([99; 32]);
    assert!(matches!(prove(checkpoint(&log), vec![], &resalted), Err(Tampering::Edited { .. })));
}

#[test]
fn a_removal_is_found() {
    let log: Vec<AccessLeaf> = (0..20).map(leaf).collect();
    let short = prove(checkpoint(&log), vec![], &log[..19]);
    assert!(matches!(short, Err(Tampering::Missing { expected: 19, found: None, .. })), "{short:?}");
    let mut proof = LogProof::new(checkpoint(&log), vec![], losses()).unwrap();
    proof.push(0, &log[0]).unwrap();
    assert!(matches!(proof.push(2, &log[2]), Err(Tampering::Missing { expected: 1, found: Some(2), .. })));
    let rolled_back = prove(checkpoint(&log[..10]), vec![older(&log)], &log[..10]);
    assert!(matches!(rolled_back, Err(Tampering::RolledBack { had: 20, has: 10, .. })), "{rolled_back:?}");
}

#[test]
fn a_leaf_may_be_only_a_hash_if_the_log_says_it_is_archived() {
    let names = |first: u64, end: u64| {
        let segment = ArchivedSegment { first, end, file: "x.bundle".into(), digest: Hex32([1; 32]) };
        let at = comity_core::Timestamp::from_micros(0).unwrap();
        let record = AccessRecord { archived: Some(segment), ..AccessRecord::new(at, "this node", SEGMENT_ARCHIVED) };
        AccessLeaf::new(&record, [Hex32([1; 32]), Hex32([2; 32])])
    };
    let mut log: Vec<AccessLeaf> = (0..20).map(leaf).collect();
    log.extend([names(0, 4), names(4, 6)]);
    let taken = |hidden: &[u64]| {
        let mut proof = LogProof::new(checkpoint(&log), vec![], losses()).unwrap();
        for (n, leaf) in (0..).zip(&log) {
            match hidden.contains(&n) {
                true => proof.push_archived(n, leaf.hash())?,
                false => proof.push(n, leaf)?,
            }
        }
        proof.finish()
    };
    taken(&[]).unwrap();
    taken(&[0, 1, 2, 3, 4, 5]).unwrap();
    assert_eq!(taken(&[0, 1, 2, 3, 4, 5, 6]), Err(Tampering::Withheld { first: 6, last: 6 }));
    assert_eq!(taken(&[9]), Err(Tampering::Withheld { first: 9, last: 9 }));
    // The same if the leaf that declares it is itself withheld.
    assert!(taken(&(0..=20).collect::<Vec<_>>()).is_err());
}

#[test]
fn a_rewritten_log_is_found_even_if_it_is_signed_again() {
    let log: Vec<AccessLeaf> = (0..20).map(leaf).collect();
    let mut rewritten = log.clone();
    rewritten[3].record = b"nobody looked".to_vec();
    let found = prove(checkpoint(&rewritten), vec![older(&log[..10])], &rewritten);
    assert!(matches!(found, Err(Tampering::Rewritten { size: 10, .. })), "{found:?}");
    let same_size = prove(checkpoint(&rewritten), vec![older(&log)], &rewritten);
    assert!(matches!(same_size, Err(Tampering::Rewritten { size: 20, .. })), "{same_size:?}");
    prove(checkpoint(&rewritten), vec![], &rewritten).unwrap();
}

fn key() -> SigningKey {
    SigningKey::from_bytes(&[7; 32])
}

fn losses() -> Losses {
    Losses::signed_by(vec![key().verifying_key()])
}

/// A log that lost its leaves from `first` on, with a leaf that declares the loss up to `end`.
fn restored(log: &[AccessLeaf], first: usize, end: usize) -> Vec<AccessLeaf> {
    let person = |name: &str| format!("spiffe://fr.comity.example/{name}").parse().unwrap();
    let Checkpoint { origin, root, .. } = checkpoint(&log[..end]);
    let mut loss = DeclaredLoss {
        incarnation: 2,
        lost: vec![LostRange { origin, first: first as u64, end: end as u64, root }],
        declared_by: person("admin/ops-1"),
        approved_by: person("admin/ops-2"),
        reason: "the disk broke".into(),
        signature: String::new(),
    };
    loss.sign(&key());
    let at = comity_core::Timestamp::from_micros(0).unwrap();
    let record = AccessRecord { loss: Some(Box::new(loss)), ..AccessRecord::new(at, "this node", "declare loss") };
    let opening = AccessLeaf::new(&record, [Hex32([1; 32]), Hex32([2; 32])]);
    log[..first].iter().cloned().chain([opening, leaf(90), leaf(91)]).collect()
}

fn second(leaves: &[AccessLeaf]) -> Checkpoint {
    Checkpoint { origin: "fr.comity.example/access-log/2".into(), ..checkpoint(leaves) }
}

#[test]
fn a_restored_log_is_compared_with_known_checkpoints_and_its_declared_loss() {
    let log: Vec<AccessLeaf> = (0..20).map(leaf).collect();
    let now = restored(&log, 10, 15);
    let held = |seen: usize| prove(second(&now), vec![older(&log[..seen])], &now);
    for seen in 0..=15 {
        let proof = held(seen).unwrap();
        assert_eq!(proof.losses.iter().map(|declared| declared.leaf).collect::<Vec<_>>(), [10], "{seen}");
    }
    for seen in 16..=20 {
        assert!(matches!(held(seen), Err(Tampering::Undeclared { .. })), "{seen}");
    }
    // The leaves that it says it kept must be the known ones.
    let mut bent = log.clone();
    bent[4] = leaf(77);
    let bent = restored(&bent, 10, 15);
    for (seen, holds) in [(4, true), (5, false), (10, false)] {
        assert_eq!(prove(second(&bent), vec![older(&log[..seen])], &bent).is_ok(), holds, "{seen}");
    }
    // It must not return to the incarnation that has ended.
    let known = Older { source: "today".into(), checkpoint: second(&now), is_named: true };
    let back = prove(checkpoint(&log), vec![known], &log);
    assert!(matches!(back, Err(Tampering::ClosedAgain { .. })), "{back:?}");
}

#[test]
fn a_field_of_a_record_is_not_confused_with_its_texts() {
    let at = comity_core::Timestamp::from_micros(0).unwrap();
    let segment = ArchivedSegment { first: 0, end: 9, file: "\",\"count\":1}".into(), digest: Hex32([1; 32]) };
    for words in ["words", "\",\"count\":1}", "\"archived\":", "\\", "\\\""] {
        let plain = AccessRecord { request_id: Some(words.into()), ..AccessRecord::new(at, words, words) };
        let telling = AccessRecord { archived: Some(segment.clone()), ..plain.clone() };
        let seen = |record| has_field(&AccessLeaf::new(record, [Hex32([1; 32]); 2]).record, ARCHIVED_FIELD);
        assert!(!seen(&plain) && seen(&telling), "{words}");
    }
}
