//! Witnesses compare the heads of other members' access logs, so that no log can show them different histories.
//!
//! Before it cosigns, a witness asks a few neighbours. At fixed intervals it also sends its newest head of one log to all
//! other witnesses, each log in turn. So every two witnesses compare every log, and for n members a round of checkpoints
//! or of turns takes a multiple of n² small calls.

use std::collections::BTreeSet;
use std::time::Duration;

use comity_app::{AppError, Node};
use comity_core::MemberId;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_proto::v1;
use comity_proto::v1::witness_service_client::WitnessServiceClient;
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval_at};
use tonic::Request;

/// How many witnesses on each side of this one, in the order of the members' codes, are asked before it cosigns.
const NEIGHBOURS_EACH_SIDE: usize = 2;
/// Short, because the log's node waits meanwhile.
const NEIGHBOUR_TIMEOUT: Duration = Duration::from_secs(1);
const TURN_TIMEOUT: Duration = Duration::from_secs(5);

/// Asks the neighbours whether a member's log showed them another head of this size. Slow ones are skipped.
pub(crate) async fn ask_neighbours(node: &Node, member: MemberId, note: &SignedCheckpoint) -> Vec<Vec<u8>> {
    let asked = neighbours(node.members.member(), other_witnesses(node, member));
    ask(node, asked, member, note, NEIGHBOUR_TIMEOUT).await
}

/// Compares one log with all its other witnesses in each interval. Never returns.
pub(crate) async fn compare_in_turns(node: &Node, every: Duration) {
    // From the clock, so that restarts do not repeat the same logs, and all nodes count alike.
    let mut turn = jiff::Timestamp::now().as_second().unsigned_abs() / every.as_secs().max(1);
    let mut interval = interval_at(Instant::now() + every, every);
    interval.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        interval.tick().await;
        turn += 1;
        if let Err(error) = compare_with_all(node, turn).await {
            tracing::error!(%error, "an access log was not compared with its other countersigning members");
        }
    }
}

async fn compare_with_all(node: &Node, turn: u64) -> Result<(), AppError> {
    if node.members.is_suspended_or_expelled() {
        return Ok(());
    }
    let mut logs = node.witness.witnessed_logs().await?;
    logs.retain(|log| node.members.takes_part(log.member));
    let member = log_of_turn(node.members.member(), logs.iter().map(|log| log.member).collect(), turn);
    let of_member = logs.into_iter().filter(|log| log.member == member);
    let Some(log) = of_member.max_by_key(|log| log.incarnation) else { return Ok(()) };
    let answers = ask(node, other_witnesses(node, member), member, &log.note, TURN_TIMEOUT).await;
    node.witness.note_comparison(log, answers).await
}

/// Whose log this node compares in a turn: each node takes another one. If it is its own, it has nothing to do.
fn log_of_turn(own: MemberId, mut logs: BTreeSet<MemberId>, turn: u64) -> MemberId {
    logs.insert(own);
    let steps = usize::try_from(turn % logs.len() as u64).unwrap_or(0);
    logs.range(own..).chain(&logs).nth(steps).copied().unwrap_or(own)
}

/// In the order of their codes.
fn other_witnesses(node: &Node, member: MemberId) -> Vec<MemberId> {
    node.access_log.witnesses().into_keys().filter(|other| *other != member).collect()
}

/// The nearest of the sorted `others` on both sides of `own`. The first one follows the last.
fn neighbours(own: MemberId, mut others: Vec<MemberId>) -> Vec<MemberId> {
    let before = others.partition_point(|other| *other < own);
    others.rotate_left(before);
    if others.len() > 2 * NEIGHBOURS_EACH_SIDE {
        others.drain(NEIGHBOURS_EACH_SIDE..others.len() - NEIGHBOURS_EACH_SIDE);
    }
    others
}

/// Sends a head of a member's log to witnesses. Returns the different heads of that size with which they answer in time.
async fn ask(
    node: &Node,
    witnesses: Vec<MemberId>,
    member: MemberId,
    note: &SignedCheckpoint,
    timeout: Duration,
) -> Vec<Vec<u8>> {
    let mut answers = JoinSet::new();
    for witness in witnesses {
        let Some(channel) = node.agreed_list.consensus().channel(witness) else { continue };
        let mut request = Request::new(v1::CompareCheckpointRequest {
            federation: node.members.genesis().federation().0.to_vec(),
            member: member.to_string(),
            note: note.to_bytes(),
        });
        request.set_timeout(timeout);
        let answer = async move { WitnessServiceClient::new(channel).compare_checkpoint(request).await };
        answers.spawn(tokio::time::timeout(timeout, answer));
    }
    let mut others = Vec::new();
    while let Some(answer) = answers.join_next().await {
        if let Ok(Ok(Ok(answer))) = answer {
            others.push(answer.into_inner().other);
        }
    }
    others.retain(|other| !other.is_empty());
    others
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members(count: u8) -> Vec<MemberId> {
        let code = |n: u8| format!("X{}{}", char::from(b'A' + n / 26), char::from(b'A' + n % 26));
        (0..count).map(|n| code(n).parse().unwrap()).collect()
    }

    #[test]
    fn a_witness_asks_at_most_four_neighbours_and_each_of_them_asks_it() {
        for count in 1..=40 {
            let all = members(count);
            let of = |own: MemberId| neighbours(own, all.iter().copied().filter(|other| *other != own).collect());
            for own in all.iter().copied() {
                assert_eq!(of(own).len(), usize::from(count - 1).min(4));
                assert!(of(own).into_iter().all(|other| of(other).contains(&own)));
            }
        }
    }

    #[test]
    fn each_witness_compares_every_log_and_each_turn_covers_all_logs() {
        let all: BTreeSet<MemberId> = members(40).into_iter().collect();
        for own in &all {
            assert_eq!((77..117).map(|turn| log_of_turn(*own, all.clone(), turn)).collect::<BTreeSet<_>>(), all);
        }
        assert_eq!(all.iter().map(|own| log_of_turn(*own, all.clone(), 77)).collect::<BTreeSet<_>>(), all);
    }
}
