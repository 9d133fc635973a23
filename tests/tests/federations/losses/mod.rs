//! Random losses in a running federation: `national.db`, `consensus.db` and `checkpoints.db` are deleted or restored
//! from older copies, keys, authorities and addresses are replaced, and nodes are killed. After each loss, every
//! partner holds exactly what policies and shares allow, and both sides' logs agree except for declared losses. At the
//! end every node restarts.
//!
//! `COMITY_LOSSES` is the number of losses, and `PROPTEST_RNG_SEED` chooses the run.

mod coalition;
mod logs;
mod replaced;

use std::time::Duration;

use crate::support::PATIENCE;
use coalition::{Coalition, MEMBERS};
use comity_tests::seed::{Seed, SeededRandom};

/// The kinds of loss. Each happens once in a round.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Loss {
    /// One member's store is restored from a copy.
    PutBack,
    /// The stores of both sides of an exchange are restored from copies.
    BothPutBack,
    /// One member's store is gone.
    Deleted,
    /// Authority, node key and address are replaced.
    Renewed,
    /// A node is killed.
    Killed,
    /// A member's `checkpoints.db` is gone.
    CheckpointsDeleted,
    /// A member's `consensus.db` is gone: its node is replaced.
    ConsensusDeleted,
    /// A member's whole data folder is restored from a copy: its node is replaced.
    AllPutBack,
}

const ROUND: [Loss; 8] = [
    Loss::PutBack,
    Loss::BothPutBack,
    Loss::Deleted,
    Loss::Renewed,
    Loss::Killed,
    Loss::CheckpointsDeleted,
    Loss::ConsensusDeleted,
    Loss::AllPutBack,
];
/// The default for `COMITY_LOSSES`.
const LOSSES: usize = 5;

fn drawn_order(random: &mut SeededRandom) -> Vec<Loss> {
    let mut left = ROUND.to_vec();
    (0..ROUND.len()).map(|_| left.swap_remove(random.below(left.len()))).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn whatever_is_lost_partners_hold_what_is_allowed() {
    let losses = std::env::var("COMITY_LOSSES").map_or(LOSSES, |n| n.parse().unwrap());
    let seed = Seed::take();
    let mut random = seed.random("losses");
    let mut coalition = Coalition::start().await;
    for host in 0..MEMBERS.len() {
        coalition.work(host, &mut random).await;
        coalition.back_up(host).await;
    }
    let mut order = Vec::new();
    for n in 0..losses {
        if order.is_empty() {
            order = drawn_order(&mut random);
        }
        let (loss, host) = (order.pop().unwrap(), random.below(MEMBERS.len()));
        let other = (host + 1) % MEMBERS.len();
        for host in 0..MEMBERS.len() {
            coalition.work(host, &mut random).await;
        }
        eprintln!("loss {n}: {loss:?} at {}", MEMBERS[host]);
        match loss {
            Loss::PutBack => coalition.put_back(&[host], &mut random).await,
            Loss::BothPutBack => coalition.put_back(&[host, other], &mut random).await,
            Loss::Deleted => coalition.delete(host).await,
            Loss::Renewed => coalition.renew(host).await,
            Loss::Killed => coalition.kill(host).await,
            Loss::CheckpointsDeleted => coalition.delete_checkpoints(host).await,
            Loss::ConsensusDeleted => coalition.replace_node(host, None).await,
            Loss::AllPutBack => {
                // Earlier losses may have made every copy unusable, and without one nothing can be put back.
                if !coalition.has_copy(host) {
                    coalition.back_up(host).await;
                    coalition.work(host, &mut random).await;
                }
                let copied = coalition.some_copy(host, &mut random);
                coalition.replace_node(host, Some(copied)).await;
            }
        }
        // Make more changes before the exchanges have caught up.
        coalition.work(host, &mut random).await;
        let after = format!("loss {n}, {loss:?} at {}", MEMBERS[host]);
        coalition.settle(&after).await;
        coalition.logs_agree(&after).await;
        coalition.back_up(random.below(MEMBERS.len())).await;
    }

    for host in 0..MEMBERS.len() {
        coalition.setup.federation.stop(host, Duration::from_secs(20)).await;
    }
    coalition.setup.federation.start(PATIENCE).await.unwrap();
    let matched = coalition.logs_agree("the restart").await;
    for host in 0..MEMBERS.len() {
        coalition.share_with_each(host).await;
    }
    coalition.settle("the end").await;
    let more = MEMBERS.len() as u64 * (MEMBERS.len() as u64 - 1);
    assert!(coalition.logs_agree("the end").await >= matched + more, "a release is in one log alone");
}

/// A store is restored from the same copy twice. The others cosign its log each time.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_log_is_cosigned_after_each_loss_that_it_declares() {
    let mut random = SeededRandom::new(1);
    let mut coalition = Coalition::start().await;
    coalition.work(0, &mut random).await;
    coalition.back_up(0).await;
    for _ in 0..3 {
        coalition.work(0, &mut random).await;
        let size = coalition.setup.log_size("FR").await;
        coalition.setup.witnessed("FR", size).await;
        coalition.put_back(&[0], &mut random).await;
    }
    let size = coalition.setup.log_size("FR").await;
    coalition.setup.witnessed("FR", size).await;
}

/// A store was lost, and an earlier backup is found later. It has nothing of the history that the others saw last.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_log_is_cosigned_where_an_earlier_history_comes_back() {
    let mut random = SeededRandom::new(2);
    let mut coalition = Coalition::start().await;
    coalition.work(0, &mut random).await;
    coalition.back_up(0).await;
    coalition.delete(0).await;
    for _ in 0..2 {
        coalition.work(0, &mut random).await;
        let size = coalition.setup.log_size("FR").await;
        coalition.setup.witnessed("FR", size).await;
        coalition.put_back(&[0], &mut random).await;
    }
    let size = coalition.setup.log_size("FR").await;
    coalition.setup.witnessed("FR", size).await;
}
