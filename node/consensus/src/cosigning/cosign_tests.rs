use comity_core::testing::Federation;

use super::*;
use crate::cosigning::digest::Digest;
use crate::log_store::on_disk::testing::{Unsynced, log_bytes};

fn at() -> Timestamp {
    "2026-11-23T09:00:00Z".parse().unwrap()
}

/// The voting members.
fn voters(federation: &Federation) -> Voters {
    (**ListState::new(Arc::clone(&federation.genesis)).roster().voters()).clone()
}

/// A voting member with its key.
fn voter(federation: &Federation, n: usize) -> (MemberId, Voter) {
    let member = member(federation, n).member;
    (member, voters(federation)[&member].clone())
}

fn member(federation: &Federation, n: usize) -> RosterMember {
    federation.genesis.voters().nth(n).unwrap().clone()
}

async fn cosigner(folder: &Path, federation: &Federation, n: usize) -> Cosigner {
    let own = member(federation, n);
    let key = federation.keys(own.member).node.clone();
    let voters = Arc::new(voters(federation));
    let cosigner = Cosigner::open(folder, own, key).await.unwrap();
    cosigner.restore(|_| Arc::clone(&voters)).await.unwrap();
    cosigner
}

/// Heads at size 1, with this root.
fn heads(federation: &Federation, root: u8) -> Heads {
    let head = |origin| SignedCheckpoint::unsigned(Checkpoint { origin, size: 1, root: Hex32([root; 32]) });
    Heads {
        commands: head(federation.genesis.command_log_origin()),
        public: head(federation.genesis.public_log_origin()),
    }
}

#[tokio::test]
async fn a_node_never_signs_two_roots_of_one_size() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let first = cosigner(folder.path(), &federation, 0).await;
    first.sign(heads(&federation, 1), at()).await.unwrap();
    first.sign(heads(&federation, 1), at()).await.unwrap();
    assert!(!first.fork_alarm());
    let second = first.sign(heads(&federation, 2), at()).await;
    assert!(matches!(second, Err(CosignError::OwnFork { .. })), "{second:?}");
    assert!(first.fork_alarm());
    // Signed roots are remembered after a restart.
    drop(first);
    let again = cosigner(folder.path(), &federation, 0).await;
    assert!(matches!(again.sign(heads(&federation, 2), at()).await, Err(CosignError::OwnFork { .. })));
    again.sign(heads(&federation, 1), at()).await.unwrap();
}

#[tokio::test]
async fn only_the_newest_root_is_signed_again_without_the_database() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let at_size = |size, root| {
        let mut heads = heads(&federation, root);
        (heads.commands.checkpoint.size, heads.public.checkpoint.size) = (size, size);
        heads
    };
    let cosigner = cosigner(folder.path(), &federation, 0).await;
    let newest = cosigner.sign(at_size(2, 1), at()).await.unwrap();
    cosigner.sign(at_size(1, 1), at()).await.unwrap();
    cosigner.db.close().await;
    assert_eq!(cosigner.sign(at_size(2, 1), at()).await.unwrap().commands.to_bytes(), newest.commands.to_bytes());
    for other in [at_size(1, 1), at_size(2, 2), at_size(3, 1)] {
        assert!(matches!(cosigner.sign(other, at()).await, Err(CosignError::Database(_))));
    }
}

async fn merge(
    ours: &Cosigner,
    heads: &mut Heads,
    theirs: Heads,
    (member, voter): (MemberId, Voter),
) -> Result<(), CosignError> {
    ours.merge(heads, theirs, member, &voter).await
}

#[tokio::test]
async fn another_root_of_a_known_size_raises_the_alarm_and_is_kept() {
    let (ours_at, theirs_at, federation) =
        (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap(), Federation::new(3));
    let (ours, theirs) =
        (cosigner(ours_at.path(), &federation, 0).await, cosigner(theirs_at.path(), &federation, 1).await);
    let mut known = ours.sign(heads(&federation, 1), at()).await.unwrap();
    let forked = theirs.sign(heads(&federation, 2), at()).await.unwrap();
    let merged = merge(&ours, &mut known, forked, voter(&federation, 1)).await;
    assert!(matches!(merged, Err(CosignError::Fork { .. })), "{merged:?}");
    assert!(!ours.settle(known, &voters(&federation)).await.unwrap(), "one signature of three agrees on nothing");
    drop(ours);
    assert!(cosigner(ours_at.path(), &federation, 0).await.fork_alarm(), "after a restart, too");
}

#[tokio::test]
async fn a_position_is_agreed_once_enough_members_signed_it() {
    let (ours_at, theirs_at, federation) =
        (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap(), Federation::new(3));
    let (ours, theirs) =
        (cosigner(ours_at.path(), &federation, 0).await, cosigner(theirs_at.path(), &federation, 1).await);
    let mut position = ours.sign(heads(&federation, 1), at()).await.unwrap();
    let other = theirs.sign(heads(&federation, 1), at()).await.unwrap();
    // The same signature is not valid for another member.
    let stolen = merge(&ours, &mut position, other.clone(), voter(&federation, 2)).await;
    assert!(matches!(stolen, Err(CosignError::Note { .. })), "{stolen:?}");
    assert!(!ours.settle(position.clone(), &voters(&federation)).await.unwrap());
    merge(&ours, &mut position, other, voter(&federation, 1)).await.unwrap();
    assert!(ours.settle(position, &voters(&federation)).await.unwrap());
    drop(ours);
    let again = cosigner(ours_at.path(), &federation, 0).await;
    assert_eq!(again.agreed().borrow().as_ref().map(|a| a.cosigners.len()), Some(2), "kept over a restart");
}

#[tokio::test]
async fn a_root_cosigned_after_a_failed_sync_survives_a_power_cut() {
    const FILE: &str = "checkpoints.db";
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let at_size = |size, root| {
        let mut heads = heads(&federation, root);
        (heads.commands.checkpoint.size, heads.public.checkpoint.size) = (size, size);
        heads
    };
    let first = cosigner(folder.path(), &federation, 0).await;
    first.sign(at_size(1, 1), at()).await.unwrap();
    let synced = log_bytes(folder.path(), FILE);
    first.sign(at_size(2, 1), at()).await.unwrap();
    // The last write did not reach the disk, and the node was started again.
    let mut disk = Unsynced::after(folder.path(), FILE, synced);
    let second = cosigner(disk.path(), &federation, 0).await;
    disk.opened();
    second.sign(at_size(3, 1), at()).await.unwrap();

    let left = disk.power_fails();
    let third = cosigner(left.path(), &federation, 0).await;
    let other = third.sign(at_size(3, 2), at()).await;
    assert!(matches!(other, Err(CosignError::OwnFork { size: 3, .. })), "{other:?}");
}

#[tokio::test]
async fn old_roots_are_deleted_and_nothing_is_signed_below_them() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(3));
    let at_size = |size, root| {
        let mut heads = heads(&federation, root);
        heads.commands.checkpoint.size = size;
        heads.public.checkpoint.root = Hex32([1; 32]);
        heads
    };
    let file_bytes = || std::fs::metadata(folder.path().join("checkpoints.db")).unwrap().len();
    let first = cosigner(folder.path(), &federation, 0).await;
    first.sign(at_size(0, 1), at()).await.unwrap();
    let fill = sqlx::query(
        "WITH RECURSIVE n(size) AS (SELECT 1 UNION ALL SELECT size + 1 FROM n WHERE size < 30000) \
         INSERT INTO signed SELECT $1, size, $2 FROM n",
    );
    fill.bind(federation.genesis.command_log_origin()).bind([1_u8; 32].as_slice()).execute(&first.db).await.unwrap();
    first.db.close().await;
    let before = file_bytes();

    let oldest = 30_001 - u64::from(signed::KEPT_ROOTS);
    for _ in 0..2 {
        let again = cosigner(folder.path(), &federation, 0).await;
        assert!(file_bytes() < before / 4, "{} of {before}", file_bytes());
        for root in [1, 2] {
            assert!(matches!(again.sign(at_size(oldest - 1, root), at()).await, Err(CosignError::Pruned { .. })));
        }
        assert!(!again.fork_alarm());
        again.sign(at_size(oldest, 1), at()).await.unwrap();
        assert!(matches!(again.sign(at_size(oldest, 2), at()).await, Err(CosignError::OwnFork { .. })));
        let other_public =
            again.sign(Heads { commands: at_size(oldest, 1).commands, ..heads(&federation, 2) }, at()).await;
        assert!(
            matches!(other_public, Err(CosignError::OwnFork { size: 1, .. })),
            "an origin with few roots keeps them"
        );
        again.db.close().await;
    }
}

fn state_digest(federation: &Federation, size: u64, root: u8) -> Digest {
    let checkpoint = Checkpoint { origin: federation.genesis.state_origin(), size, root: Hex32([root; 32]) };
    Digest { checkpoint, voters: Arc::new(voters(federation)) }
}

#[tokio::test]
async fn a_state_needs_more_cosigners_than_a_roster_and_the_newest_is_kept() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(5));
    let note = |size, cosigners: usize| {
        let note =
            federation.cosigned(state_digest(&federation, size, 1).checkpoint, &federation.voters()[..cosigners]);
        SignedCheckpoint::from_bytes(note.as_bytes()).unwrap()
    };
    let (first, voters) = (cosigner(folder.path(), &federation, 0).await, voters(&federation));
    assert!(!first.settle_digest(DigestKind::Roster, note(1, 2), &voters).await.unwrap());
    assert!(first.settle_digest(DigestKind::Roster, note(1, 3), &voters).await.unwrap());
    assert!(!first.settle_state(note(8_192, 3), &voters).await.unwrap());
    assert_eq!(first.cosigned_state(), None);
    for size in [8_192, 4_096] {
        assert!(first.settle_state(note(size, 4), &voters).await.unwrap());
    }
    drop(first);
    let again = cosigner(folder.path(), &federation, 0).await;
    assert_eq!(again.cosigned_state(), Some(note(8_192, 4).in_order()));
    assert_eq!(again.cosigned(DigestKind::Roster), Some(note(1, 3).in_order()));
}

#[tokio::test]
async fn two_digests_of_one_size_raise_the_alarm() {
    let (ours_at, theirs_at, federation) =
        (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap(), Federation::new(3));
    let (ours, theirs) =
        (cosigner(ours_at.path(), &federation, 0).await, cosigner(theirs_at.path(), &federation, 1).await);
    let mut note = ours.sign_digest(&state_digest(&federation, 4_096, 1), at()).await.unwrap();
    let other = theirs.sign_digest(&state_digest(&federation, 4_096, 2), at()).await.unwrap();
    let (member, voter) = voter(&federation, 1);
    assert!(matches!(ours.merge_note(&mut note, other, member, &voter).await, Err(CosignError::Fork { .. })));
    assert!(ours.fork_alarm() && note.signature_count() == 1);
    let second = theirs.sign_digest(&state_digest(&federation, 4_096, 1), at()).await;
    assert!(matches!(second, Err(CosignError::OwnFork { .. })), "{second:?}");
}

#[tokio::test]
async fn a_cosignature_is_kept_whenever_it_arrives_and_as_long_as_its_checkpoint_stays() {
    let (folder, federation) = (tempfile::tempdir().unwrap(), Federation::new(7));
    let (own, voters) = (cosigner(folder.path(), &federation, 0).await, voters(&federation));
    let signed = |commands, by: std::ops::Range<usize>| {
        let mut heads = heads(&federation, 1);
        heads.commands.checkpoint.size = commands;
        for row in by.map(|n| member(&federation, n)) {
            for note in [&mut heads.commands, &mut heads.public] {
                note.cosign(&Genesis::cosigner_name(&row.trust_domain), &federation.keys(row.member).node, at());
            }
        }
        heads
    };
    let counts = || {
        let agreed = own.agreed().borrow().clone().unwrap();
        (agreed.cosigners.len(), cosigners_of(&agreed.heads.public, &voters).unwrap().0.len())
    };
    own.keep_offered(signed(1, 5..6), &voters).await.unwrap();
    assert!(own.settle(signed(1, 0..5), &voters).await.unwrap());
    assert_eq!(counts(), (6, 6));
    own.keep_offered(signed(1, 6..7), &voters).await.unwrap();
    assert_eq!(counts(), (7, 7));
    assert!(own.settle(signed(2, 0..5), &voters).await.unwrap());
    assert_eq!(counts(), (5, 7));
}
