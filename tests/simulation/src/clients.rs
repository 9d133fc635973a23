//! The commands that a member's people and its node submit.

mod choice;
mod lies;
mod motions;
mod next_command;
mod without_ballot;

use std::rc::Rc;
use std::time::Duration;

use comity_consensus::{Consensus, PendingCommand, SubmitError};
use comity_core::Timestamp;
use comity_core::list::{ListState, Submission};
use futures::future::join_all;

use crate::world::{Shared, elapsed};

/// The usual time between two attestations.
const ATTEST_MS: u64 = 400;
/// How often a client submits a batch, and its size.
const BATCH_ONE_IN: u64 = 32;
const BATCH_COMMANDS: usize = 12;

/// Submits commands until the machine is crashed.
pub(crate) async fn run(world: Shared, machine: usize, consensus: Consensus) {
    let clients_per_member = world.borrow().plan.rates.clients_per_member;
    for _ in 0..clients_per_member {
        tokio::task::spawn_local(client(Rc::clone(&world), machine, consensus.clone()));
    }
    loop {
        attest(&world, machine, &consensus).await;
        let often = if world.borrow().plan.rates.raises_version { 4 } else { 1 };
        tokio::time::sleep(pause(&world, machine, ATTEST_MS / 2 / often, ATTEST_MS * 2 / often)).await;
    }
}

async fn client(world: Shared, machine: usize, consensus: Consensus) {
    loop {
        tokio::time::sleep(pause(&world, machine, 20, 600)).await;
        let timeout_ms = world.borrow_mut().machines[machine].random.between(500, 16_000);
        let is_batch = timeout_ms.is_multiple_of(BATCH_ONE_IN);
        let count = if is_batch { BATCH_COMMANDS } else { 1 };
        let submissions = Vec::from_iter((0..count).filter_map(|_| next_command::next(&world, machine, &consensus)));
        // A client that times out does not learn whether its command was accepted.
        let submitted = join_all(submissions.into_iter().map(|it| submit(&world, machine, &consensus, it, is_batch)));
        let _ = tokio::time::timeout(Duration::from_millis(timeout_ms), submitted).await;
    }
}

/// How long a member waits before its next command.
fn pause(world: &Shared, machine: usize, least_ms: u64, most_ms: u64) -> Duration {
    let world = &mut *world.borrow_mut();
    let slowness = world.plan.rates.slowness;
    Duration::from_millis(world.machines[machine].random.between(least_ms * slowness, most_ms * slowness))
}

async fn attest(world: &Shared, machine: usize, consensus: &Consensus) {
    let submission = {
        let mut world = world.borrow_mut();
        let serial = world.ledger.serial();
        let own = &world.machines[machine];
        // Rounded down to whole seconds, so that the attested time has passed.
        let seconds = own.clock.at(elapsed()).as_seconds();
        let now = Timestamp::from_micros(seconds.saturating_mul(1_000_000)).expect("an instant");
        let pending = consensus.pending_commands();
        consensus.read(|list| {
            let revoked = list.roster().get(own.member).is_none_or(|standing| standing.node_revoked);
            let command = world.federation.attest_command(own.member, in_time(list, &pending, now), serial);
            if revoked { None } else { world.keychain.sign(list, &command, None, 0) }
        })
    };
    if let Some(submission) = submission
        && submit(world, machine, consensus, submission, false).await
    {
        world.borrow_mut().machines[machine].decided_at = elapsed();
    }
}

/// The time to attest. Like a real node, it stays before a ballot's deadline if a command for that ballot is not in the
/// log yet.
fn in_time(list: &ListState, pending: &[PendingCommand], now: Timestamp) -> Timestamp {
    let counting = pending.iter().filter(|command| list.would_count(&command.checked));
    let ballots = counting.filter_map(|command| list.ballot(&command.checked.command().ballot()?));
    let due = ballots.filter_map(|ballot| ballot.due()).filter(|due| *due <= now).min();
    let before = due.and_then(|due| Timestamp::from_micros(due.as_micros() - 1_000_000));
    before.unwrap_or(now)
}

/// Submits one command at this machine's node and records the answer. Returns whether this call got it accepted or
/// refused.
async fn submit(world: &Shared, machine: usize, consensus: &Consensus, submission: Submission, is_batch: bool) -> bool {
    let number = {
        let mut world = world.borrow_mut();
        let member = world.machines[machine].member;
        let number = world.ledger.record(member, &submission);
        world.line(elapsed(), &format!("{member} hands in {number}"));
        number
    };
    let answer =
        if is_batch { consensus.submit_in_batch(submission).await } else { consensus.submit(submission).await };
    let decided =
        matches!(&answer, Ok(accepted) if !accepted.repeated) || matches!(answer, Err(SubmitError::Refused(_)));
    let mut world = world.borrow_mut();
    let member = world.machines[machine].member;
    let what = match answer {
        Ok(accepted) => {
            if let Err(before) = world.ledger.acknowledge(number, accepted.leaf) {
                let leaf = accepted.leaf;
                world.wrong_answer = Some(format!("{number} was acknowledged at leaf {before}, now at {leaf}"));
            }
            format!("accepted at {}", accepted.leaf)
        }
        Err(SubmitError::Refused(refusal)) => format!("refused: {}", refusal.reason()),
        Err(SubmitError::Stopped(why)) => {
            world.wrong_answer = Some(format!("{member}'s node has stopped: {why}"));
            "stopped".to_owned()
        }
        Err(SubmitError::NoQuorum { .. }) => "no quorum".to_owned(),
        Err(SubmitError::Timeout { .. }) => "timeout".to_owned(),
        Err(_) => "busy".to_owned(),
    };
    world.line(elapsed(), &format!("{member} is answered {number}: {what}"));
    decided
}
