use comity_core::audit::access::log_origin;
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use comity_core::signatures::merkle::{MerkleLog, leaf_hash};
use comity_core::testing::{MemberKeys, member, roster_member};

use crate::test_node::TestNode;
use crate::witness::{CosignAnswer, HeadCheckResult, OfferedHead};

/// The access log of DE, with 100 leaves.
struct Log(MerkleLog);

impl Log {
    /// Logs of different branches have only their first 20 leaves in common.
    fn branch(branch: u8) -> Self {
        let mut tree = MerkleLog::default();
        (0..100).for_each(|n| tree.append(leaf_hash(&[n, if n < 20 { 0 } else { branch }])));
        Self(tree)
    }

    fn head(&self, size: u64) -> SignedCheckpoint {
        let origin = log_origin(&roster_member(1, member("DE")).trust_domain, 1);
        let mut note = SignedCheckpoint::unsigned(Checkpoint { origin, size, root: self.0.root_at(size).unwrap() });
        note.sign(&MemberKeys::of(1).node);
        note
    }

    async fn offer(&self, node: &TestNode, size: u64, old_size: u64) -> CosignAnswer {
        let consistency = self.0.prove_consistency(size, old_size).unwrap_or_default();
        let offered = OfferedHead { note: self.head(size).to_bytes(), old_size, consistency, openings: Vec::new() };
        match node.witness.witness_access_log(member("DE"), offered).await.unwrap() {
            HeadCheckResult::Taken(head) => node.witness.cosign(head, Vec::new()).await.unwrap(),
            HeadCheckResult::Refused(known) => panic!("{known:?}"),
        }
    }

    async fn is_cosigned(&self, node: &TestNode, size: u64, old_size: u64) -> bool {
        matches!(self.offer(node, size, old_size).await, CosignAnswer::Cosigned(_))
    }

    /// Another witness reports a head of this log.
    async fn report(&self, node: &TestNode, size: u64, witness: &str) {
        let note = self.head(size).to_bytes();
        assert_eq!(node.witness.compare_witnessed(member("DE"), &note, Some(member(witness))).await.unwrap(), None);
    }
}

async fn conflicts(node: &TestNode) -> Vec<(String, u64, u64)> {
    let conflicts = node.witness.witness_conflicts(10).await.unwrap().into_iter();
    conflicts.map(|it| (it.why, it.known.checkpoint.size, it.offered.checkpoint.size)).collect()
}

#[tokio::test]
async fn an_honest_log_proves_only_the_reported_heads_that_this_witness_missed() {
    let (node, log) = (TestNode::new().await, Log::branch(1));
    log.report(&node, 30, "CA").await;
    assert!(log.is_cosigned(&node, 30, 0).await);
    log.report(&node, 30, "CA").await;
    log.report(&node, 45, "AU").await;
    assert!(log.is_cosigned(&node, 40, 30).await);
    log.report(&node, 42, "CA").await;
    assert_eq!(log.offer(&node, 50, 40).await, CosignAnswer::ProofNeeded(log.head(45)));
    assert!(log.is_cosigned(&node, 50, 45).await);
    assert_eq!(log.offer(&node, 60, 50).await, CosignAnswer::ProofNeeded(log.head(42)));
    assert!(log.is_cosigned(&node, 60, 42).await);
    assert!(log.is_cosigned(&node, 70, 60).await);
    assert!(conflicts(&node).await.is_empty());
}

#[tokio::test]
async fn a_fork_of_another_size_is_not_cosigned_until_the_conflict_is_stored() {
    let (node, here, there) = (TestNode::new().await, Log::branch(1), Log::branch(2));
    assert!(here.is_cosigned(&node, 30, 0).await);
    there.report(&node, 35, "CA").await;
    for (size, old_size) in [(40, 30), (50, 40)] {
        assert_eq!(here.offer(&node, size, old_size).await, CosignAnswer::ProofNeeded(there.head(35)));
    }
    assert_eq!(here.offer(&node, 50, 35).await, CosignAnswer::Conflict);
    assert_eq!(conflicts(&node).await, [("not_continued".to_owned(), 35, 50)]);
}

#[tokio::test]
async fn a_fork_that_was_reported_before_the_offer_is_found() {
    let (node, here, there) = (TestNode::new().await, Log::branch(1), Log::branch(2));
    there.report(&node, 30, "CA").await;
    assert_eq!(here.offer(&node, 30, 0).await, CosignAnswer::Conflict);
    assert_eq!(conflicts(&node).await, [("other_root".to_owned(), 30, 30)]);
    assert!(there.is_cosigned(&node, 30, 0).await);
}

#[tokio::test]
async fn a_head_from_somebody_who_is_no_witness_blocks_nothing() {
    let node = TestNode::new().await;
    let note = Log::branch(2).head(25).to_bytes();
    node.witness.compare_witnessed(member("DE"), &note, None).await.unwrap();
    assert!(Log::branch(1).is_cosigned(&node, 30, 0).await);
}
