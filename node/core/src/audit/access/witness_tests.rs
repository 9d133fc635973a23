use proptest::prelude::*;

use super::*;
use crate::audit::access::{AccessRecord, DeclaredLoss, LostRange, log_origin};
use crate::signatures::merkle::MerkleLog;
use crate::values::timestamp::Timestamp;

fn domain() -> TrustDomain {
    "fr.comity.example".parse().unwrap()
}

/// One of three members that cosign a log. None of the others has cosigned.
const ALONE: OtherWitnesses = OtherWitnesses { others: 3, cosigned: 0 };

/// A log whose leaves are their numbers. From `fork` on, the leaves belong to another history.
struct Log {
    incarnation: u64,
    leaves: Vec<Hex32>,
    tree: MerkleLog,
    openings: Vec<(u64, AccessLeaf)>,
}

impl Log {
    fn new(size: u64, fork: u64) -> Self {
        let leaf = |n: u64| merkle::leaf_hash(&[&n.to_be_bytes()[..], &[u8::from(n >= fork)]].concat());
        Self::of(1, (0..size).map(leaf))
    }

    fn of(incarnation: u64, leaves: impl IntoIterator<Item = Hex32>) -> Self {
        let mut log = Self { incarnation, leaves: Vec::new(), tree: MerkleLog::default(), openings: Vec::new() };
        leaves.into_iter().for_each(|leaf| log.append(leaf));
        log
    }

    fn append(&mut self, leaf: Hex32) {
        self.leaves.push(leaf);
        self.tree.append(leaf);
    }

    fn declare(&mut self, lost: Vec<LostRange>) {
        self.incarnation += 1;
        let person = |name: &str| format!("spiffe://fr.comity.example/{name}").parse().unwrap();
        let loss = DeclaredLoss {
            incarnation: self.incarnation,
            lost,
            declared_by: person("admin/ops-1"),
            approved_by: person("approver/desk-2"),
            reason: "the disk broke".into(),
            signature: String::new(),
        };
        let record = AccessRecord {
            loss: Some(Box::new(loss)),
            ..AccessRecord::new(Timestamp::from_micros(0).unwrap(), "a", "b")
        };
        let leaf = AccessLeaf::new(&record, [Hex32([1; 32]), Hex32([2; 32])]);
        self.openings.push((self.tree.size(), leaf.clone()));
        self.append(leaf.hash());
    }

    fn head(&self, size: u64) -> Checkpoint {
        let origin = log_origin(&domain(), self.incarnation);
        Checkpoint { origin, size, root: self.tree.root_at(size).unwrap() }
    }

    fn offers(&self, size: u64, old_size: u64) -> OfferedCheckpoint {
        OfferedCheckpoint {
            head: self.head(size),
            incarnation: self.incarnation,
            old_size,
            consistency: self.tree.prove_consistency(size, old_size).unwrap_or_default(),
            openings: self
                .openings
                .iter()
                .filter(|(n, _)| *n < size)
                .map(|(n, leaf)| {
                    let inclusion = self.tree.prove_inclusion(size, *n).unwrap();
                    OpeningLeaf { n: *n, leaf: leaf.clone(), inclusion }
                })
                .collect(),
        }
    }
}

/// A witness that keeps every checkpoint that it cosigns.
#[derive(Default)]
struct Witness(Vec<WitnessedCheckpoint>);

impl Witness {
    fn offer(&mut self, offered: &OfferedCheckpoint) -> Result<(), (WitnessRefusal, u64)> {
        match offered.judge(&self.0, &ALONE) {
            Ok(kept) => {
                let kept = kept.unwrap_or(u64::MAX);
                self.0.iter_mut().for_each(|known| known.is_lost |= known.head.size > kept);
                self.0.push(WitnessedCheckpoint {
                    head: offered.head.clone(),
                    incarnation: offered.incarnation,
                    is_lost: false,
                });
                Ok(())
            }
            Err(refusal) => Err((refusal.why, refusal.known.map_or(0, |known| known.head.size))),
        }
    }

    /// Asks as a log's node does: if the witness is at another size, it asks again from there.
    fn ask(&mut self, log: &Log, size: u64) -> Result<(), WitnessRefusal> {
        let mut old_size = 0;
        for _ in 0..3 {
            match self.offer(&log.offers(size, old_size)) {
                Err((WitnessRefusal::OtherSize, known)) => old_size = known,
                other => return other.map_err(|(why, _)| why),
            }
        }
        Err(WitnessRefusal::OtherSize)
    }
}

fn lost(log: &Log, first: u64, end: u64) -> LostRange {
    LostRange { origin: log_origin(&domain(), log.incarnation), first, end, root: log.tree.root_at(end).unwrap() }
}

proptest! {
    /// Whatever is offered in whatever order, the checkpoints that a witness cosigns belong to one history.
    #[test]
    fn a_witness_cosigns_only_one_history(
        fork in 0_u64..60,
        offers in proptest::collection::vec((any::<bool>(), 0_u64..60, 0_u64..60), 1..40),
    ) {
        let (honest, forged) = (Log::new(60, 60), Log::new(60, fork));
        let (mut witness, mut cosigned) = (Witness::default(), Vec::<(bool, u64)>::new());
        for (is_forged, size, old_size) in offers {
            let log = if is_forged { &forged } else { &honest };
            let last = cosigned.last().map(|(_, size)| *size);
            // Compare with the leaves themselves.
            let same_history = cosigned.iter().all(|(other, seen)| (*seen).min(size) <= fork || *other == is_forged);
            let goes_on = last.is_none_or(|last| size >= last);
            match witness.offer(&log.offers(size, old_size)) {
                Ok(()) => {
                    prop_assert!(same_history && goes_on);
                    cosigned.push((is_forged, size));
                }
                Err((why, _)) if why.is_evidence() => prop_assert!(!same_history, "{why} is no evidence"),
                Err((WitnessRefusal::WentBack, _)) => prop_assert!(!goes_on),
                Err((why, _)) => prop_assert!(last.is_some_and(|last| last != old_size), "{why}"),
            }
        }
    }

    /// A witness cosigns a restored log only if the declaration includes its last checkpoint or the log lost nothing of it, and only if the
    /// kept leaves have not changed. Witnesses may have cosigned several checkpoints and missed any of three restores.
    #[test]
    fn a_loss_must_be_declared_to_a_witness_of_the_lost_leaves(
        seen in proptest::collection::btree_set(1_u64..40, 1..5),
        lives in proptest::collection::vec((0_u64..40, 0_u64..40, 0_u64..40, 0_u64..3, any::<bool>(), 1_u64..6), 1..4),
        fork in 0_u64..40,
    ) {
        let mut log = Log::new(40, 40);
        let mut witness = Witness::default();
        for size in &seen {
            witness.ask(&log, *size).unwrap();
        }
        let mut cosigned = log.leaves[..*seen.last().unwrap() as usize].to_vec();
        for (kept, first, end, forge, is_away, more) in lives {
            let size = log.tree.size();
            let (kept, end) = (kept.min(size), end.min(size).max(kept.min(size)));
            // The honest declaration, or any other.
            let held = witness.0.iter().filter(|known| !known.is_lost && known.head.size <= kept);
            let held = held.map(|known| known.head.size).max().unwrap_or(0);
            let first = if first % 2 == 0 { held } else { first.min(kept) };
            let range = lost(&log, first, end);
            // The kept leaves may have been rewritten.
            let fork = if forge == 0 { fork } else { u64::MAX };
            let forged = |(n, leaf): (u64, &Hex32)| if n >= fork { merkle::leaf_hash(b"forged") } else { *leaf };
            let mut after = Log::of(log.incarnation, (0..kept).zip(&log.leaves).map(forged));
            after.openings = log.openings.iter().filter(|(n, _)| *n < kept.min(fork)).cloned().collect();
            after.declare(vec![range.clone()]);
            (0..more).for_each(|n| after.append(merkle::leaf_hash(&(n + 100 * after.incarnation).to_be_bytes())));
            log = after;
            if is_away {
                // The witness misses this incarnation. The next declaration must include it.
                continue;
            }
            let size = log.tree.size();
            let before: Vec<bool> = witness.0.iter().map(|known| known.is_lost).collect();
            let last = witness.0.last().unwrap().head.clone();
            let judged = witness.ask(&log, size);
            if judged.is_ok() {
                // Leaves that the witness cosigned are still there, or a leaf of the log declares them as lost.
                let declared: Vec<LostRange> =
                    log.openings.iter().flat_map(|(_, leaf)| leaf.read().unwrap().loss.unwrap().lost).collect();
                let is_covered = declared.iter().any(|lost| lost.covers(&last));
                let seen_in = incarnation_of(&last.origin, &domain());
                let since = declared.iter().filter(|lost| incarnation_of(&lost.origin, &domain()) >= seen_in);
                let given_up = since.map(|lost| lost.first).min().filter(|_| is_covered);
                let called_kept = given_up.unwrap_or(last.size) as usize;
                prop_assert_eq!(&log.leaves[..called_kept], &cosigned[..called_kept]);
                cosigned = log.leaves.clone();
                // Skip checkpoints that were declared as lost before.
                for (known, _) in witness.0.iter().zip(&before).filter(|(_, was_lost)| !**was_lost) {
                    let there = log.tree.root_at(known.head.size) == Some(known.head.root);
                    // Under the log's own origin, or a later one that continued from it.
                    let names = |lost: &LostRange| incarnation_of(&lost.origin, &domain()) >= Some(known.incarnation);
                    let given_up = declared.iter().any(|lost| names(lost) && lost.first < known.head.size);
                    // A log may declare existing leaves as lost. That only harms itself.
                    prop_assert!(there || known.is_lost, "{known:?}");
                    prop_assert!(given_up || !known.is_lost, "{known:?}");
                }
            } else if matches!(judged, Err(WitnessRefusal::OtherSize | WitnessRefusal::WentBack)) {
                prop_assert!(false, "{judged:?}");
            }
        }
        // The log never returns to an earlier incarnation.
        let first = Log::new(40, 40);
        if witness.0.last().unwrap().incarnation > 1 {
            prop_assert_eq!(witness.ask(&first, 40), Err(WitnessRefusal::WentBack));
        }
    }
}

#[test]
fn kept_leaves_must_be_those_that_the_witness_cosigned() {
    let before = Log::new(40, 40);
    let refused = Err(WitnessRefusal::KeptUnconfirmed);
    for (seen, first, fork, expected) in [
        (vec![10, 30], 10, 40, Ok(())),
        (vec![10, 30], 0, 20, Ok(())),
        (vec![10, 30], 10, 5, Err(WitnessRefusal::NotContinued)),
        // The log says that it kept these leaves, but no cosigned checkpoint ends there. They may have been changed.
        (vec![10, 30], 25, 20, refused),
        (vec![10, 30], 25, 40, refused),
        (vec![30], 25, 5, refused),
        (vec![30], 0, 5, Ok(())),
    ] {
        let mut witness = Witness::default();
        seen.iter().for_each(|size| witness.ask(&before, *size).unwrap());
        let mut after = Log::new(25, fork);
        after.declare(vec![lost(&before, first, 35)]);
        assert_eq!(witness.ask(&after, 26), expected, "{seen:?} {first} {fork}");
    }
}

#[test]
fn a_witness_that_cannot_confirm_kept_leaves_needs_half_of_the_others() {
    let before = Log::new(40, 40);
    let mut witness = Witness::default();
    witness.ask(&before, 30).unwrap();
    let mut after = Log::new(25, 40);
    after.declare(vec![lost(&before, 20, 35)]);
    let offered = after.offers(26, 0);
    let judged =
        |cosigned| offered.judge(&witness.0, &OtherWitnesses { others: 3, cosigned }).map_err(|refusal| refusal.why);
    assert_eq!(
        [0, 1, 2].map(judged),
        [Err(WitnessRefusal::KeptUnconfirmed), Err(WitnessRefusal::KeptUnconfirmed), Ok(Some(0))]
    );
}

/// If the other witnesses know less than this one, its own checkpoints count first.
#[test]
fn other_witnesses_cannot_overrule_a_contradiction() {
    let before = Log::new(40, 40);
    let confirmed = OtherWitnesses { others: 3, cosigned: 2 };
    for (fork, expected) in [(40, Ok(Some(10))), (9, Err(WitnessRefusal::NotContinued))] {
        let mut witness = Witness::default();
        [5, 10, 30].into_iter().for_each(|size| witness.ask(&before, size).unwrap());
        let mut after = Log::new(25, fork);
        after.declare(vec![lost(&before, 20, 35)]);
        let judged = |old_size| after.offers(26, old_size).judge(&witness.0, &confirmed).map_err(|refusal| refusal.why);
        assert_eq!([judged(30), judged(10)], [Err(WitnessRefusal::OtherSize), expected], "{fork}");
    }
}

/// A node that is behind still writes to its log. So the log may be longer than the lost one when the loss is declared.
#[test]
fn a_restored_log_may_be_longer_than_the_lost_one() {
    let before = Log::new(40, 40);
    let mut witness = Witness::default();
    [20, 30].into_iter().for_each(|size| witness.ask(&before, size).unwrap());
    let mut after = Log::new(35, 25);
    after.declare(vec![lost(&before, 20, 30)]);
    assert_eq!(witness.ask(&after, 36), Ok(()));
}

#[test]
fn a_witness_that_missed_restores_gets_all_declarations() {
    let first = Log::new(40, 40);
    let mut witness = Witness::default();
    [20, 30].into_iter().for_each(|size| witness.ask(&first, size).unwrap());
    let mut second = Log::new(20, 40);
    second.declare(vec![lost(&first, 20, 35)]);
    (0..20).for_each(|n: u64| second.append(merkle::leaf_hash(&n.to_be_bytes())));
    let mut third = Log::new(20, 40);
    third.incarnation = 2;
    third.openings = second.openings.clone();
    third.append(second.openings[0].1.hash());
    third.declare(vec![lost(&second, 21, 38)]);
    // From the second declaration alone, the witness learns what happened to the leaves that it cosigned.
    let mut without = third.offers(22, 0);
    without.openings.remove(0);
    without.old_size = 30;
    assert_eq!(
        witness.offer(&without),
        Err((WitnessRefusal::OtherSize, 30)).or(Err((WitnessRefusal::NotDeclared, 30)))
    );
    assert_eq!(witness.ask(&third, 22), Ok(()));
    assert!(!witness.0[0].is_lost && witness.0[1].is_lost);
}

/// The witness's store was restored from a copy: it knows its last checkpoint, but not that earlier ones were declared as lost.
#[test]
fn leaves_declared_as_lost_do_not_contradict_the_log() {
    let first = Log::new(40, 40);
    let mut second = Log::of(1, []);
    second.declare(vec![lost(&first, 0, 40)]);
    (0..60).for_each(|n: u64| second.append(merkle::leaf_hash(&n.to_be_bytes())));
    let known =
        |log: &Log, size| WitnessedCheckpoint { head: log.head(size), incarnation: log.incarnation, is_lost: false };
    let remembered = [known(&first, 30), known(&second, 50)];
    let mut third = Log::of(2, second.leaves.iter().take(41).copied());
    third.openings = second.openings.clone();
    third.declare(vec![lost(&second, 40, 50)]);
    let confirmed = OtherWitnesses { others: 3, cosigned: 2 };
    assert_eq!(third.offers(42, 0).judge(&remembered, &confirmed), Ok(Some(0)));
}

#[test]
fn only_a_declared_loss_begins_an_incarnation() {
    let mut log = Log::new(5, 5);
    log.declare(Vec::new());
    let good = log.offers(6, 0);
    assert_eq!(good.judge(&[], &ALONE), Ok(None));
    let bent = |bend: &dyn Fn(&mut OfferedCheckpoint)| {
        let mut offered = good.clone();
        bend(&mut offered);
        offered.judge(&[], &ALONE).map_err(|refusal| refusal.why)
    };
    assert_eq!(bent(&|o| o.openings.clear()), Err(WitnessRefusal::NotDeclared));
    assert_eq!(bent(&|o| o.incarnation = 3), Err(WitnessRefusal::NotDeclared));
    assert_eq!(bent(&|o| o.openings[0].n = 4), Err(WitnessRefusal::NotDeclared));
    assert_eq!(bent(&|o| o.openings[0].leaf.salt = Hex32([9; 32])), Err(WitnessRefusal::NotDeclared));
    assert_eq!(bent(&|o| o.openings[0].inclusion.clear()), Err(WitnessRefusal::NotDeclared));
}

#[test]
fn origins_name_their_incarnation() {
    assert_eq!(incarnation_of("fr.comity.example/access-log/12", &domain()), Some(12));
    for other in
        ["fr.comity.example/access-log/0", "fr.comity.example/access-log/01", "de.comity.example/access-log/1", "x", ""]
    {
        assert_eq!(incarnation_of(other, &domain()), None, "{other}");
    }
}

#[test]
fn half_of_the_others_include_one_that_knows_every_witnessed_head() {
    for others in 0..100 {
        assert!(others == 0 || witnesses_needed(others) + answers_needed(others) > others, "{others}");
        assert!(witnesses_needed(others) <= others && answers_needed(others) <= others, "{others}");
    }
}
