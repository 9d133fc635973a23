//! Chooses a member's next command from the state of its own node.

use comity_consensus::Consensus;
use comity_core::MemberId;
use comity_core::list::{Ballot, BallotId, Choice, Command, ListState, Procedure, Submission};
use comity_core::testing::Say;

use super::choice::choose;
use super::{lies, motions, without_ballot};
use crate::keychain::is_able;
use crate::world::{Shared, World};

/// No ballot is tabled while this many are open.
const OPEN_MAX: usize = 12;

/// `None` if this machine's member has nothing to do.
pub(super) fn next(world: &Shared, machine: usize, consensus: &Consensus) -> Option<Submission> {
    let world = &mut *world.borrow_mut();
    let (member, lies) = (world.machines[machine].member, world.machines[machine].lies);
    if world.last_ballot.is_some() {
        return consensus.read(|list| last_ballot(world, machine, member, list));
    }
    if let Some(replaced) = consensus.read(|list| without_ballot::replace_node(world, list)) {
        return Some(replaced);
    }
    let roll = world.machines[machine].random.between(0, 99);
    match roll {
        0..12 => earlier_command(world, machine),
        12..32 if lies => consensus.read(|list| lies::next(world, machine, list)),
        // A command of a member that has no vote, because it was suspended or expelled.
        32..40 => consensus.read(|list| {
            let banned = list.roster().iter().filter(|standing| !standing.is_voter());
            let banned: Vec<MemberId> = banned.map(|standing| standing.row.member).collect();
            let excluded_member = world.machines[machine].random.pick(&banned).copied()?;
            usual(world, machine, excluded_member, list)
        }),
        _ => consensus.read(|list| usual(world, machine, member, list)),
    }
}

/// Any member's earlier command, whether it was accepted, refused or lost.
fn earlier_command(world: &mut World, machine: usize) -> Option<Submission> {
    let commands = world.ledger.commands();
    world.machines[machine].random.pick(commands).map(|command| command.submission.clone())
}

/// At the end all members vote for one ballot. They retry until the vote is in the list, because a timeout does not
/// tell the result.
fn last_ballot(world: &mut World, machine: usize, member: MemberId, list: &ListState) -> Option<Submission> {
    let last_ballot = world.last_ballot.clone()?;
    match list.ballot(&last_ballot.ballot) {
        None if last_ballot.machine == machine => {
            world.keychain.sign(list, &last_ballot.command, Some(last_ballot.text), 2)
        }
        Some(ballot) if ballot.is_open() && ballot.electorate.contains(&member) && is_able(list, member) => {
            if ballot.votes.contains_key(&member) {
                return None;
            }
            let serial = world.ledger.serial();
            let command = world.federation.vote_command(member, last_ballot.ballot, Choice::Yes, None, serial);
            world.keychain.sign(list, &command, None, 2)
        }
        _ => None,
    }
}

/// A member's usual, mostly honest command.
fn usual(world: &mut World, machine: usize, member: MemberId, list: &ListState) -> Option<Submission> {
    let command = match world.machines[machine].random.between(0, 99) {
        0..55 => decide(world, machine, member, list),
        55..75 => None,
        75..87 => without_ballot::next(world, machine, member, list),
        _ => reconsider(world, machine, member, list),
    };
    if let Some(command) = command {
        // Sometimes only one person signs instead of two.
        let people = if world.machines[machine].random.percent(15) { 1 } else { 2 };
        return world.keychain.sign(list, &command, None, people);
    }
    if list.open_ballots().count() >= OPEN_MAX {
        return None;
    }
    motions::table(world, machine, member, list)
}

/// Takes part in a ballot in which it took no part yet.
fn decide(world: &mut World, machine: usize, member: MemberId, list: &ListState) -> Option<Command> {
    let ignored_percent = world.plan.rates.ignored_percent;
    let waits = |ballot: &&Ballot| {
        let took_part = match &ballot.procedure {
            Procedure::Silence(silence) => silence.acknowledged.contains_key(&member),
            _ => ballot.votes.contains_key(&member),
        };
        ballot.electorate.contains(&member) && !took_part && !is_ignored(ballot.id, member, ignored_percent)
    };
    let waiting: Vec<&Ballot> = list.open_ballots().filter(waits).collect();
    let serial = world.ledger.serial();
    let random = &mut world.machines[machine].random;
    let ballot = *random.pick(&waiting)?;
    let (id, roll) = (ballot.id, random.between(0, 99));
    let federation = &world.federation;
    let vote = |choice| federation.vote_command(member, id, choice, None, serial);
    let say = |say: Say| say.command(federation.genesis.federation(), comity_core::testing::command_id(serial), member);
    Some(match (&ballot.procedure, roll) {
        (Procedure::Silence(_), 0..65) => say(Say::Acknowledge(id)),
        (Procedure::Silence(_), 65..80) => say(Say::Hold(id)),
        (Procedure::Silence(_), 80..95) => vote(if roll % 2 == 0 { Choice::Yes } else { Choice::Abstain }),
        (Procedure::Silence(_), _) => say(Say::Object(id)),
        (Procedure::ReverseSilence(_), 0..60) => vote(Choice::No),
        _ => vote(choose(roll)),
    })
}

/// Whether this member ignores this ballot.
fn is_ignored(ballot: BallotId, member: MemberId, percent: u64) -> bool {
    let digest = comity_core::sha256(format!("{ballot}{member}").as_bytes());
    u64::from(digest[0]) * 100 < percent * 256
}

/// Corrects a vote, extends or lifts a hold, withdraws.
fn reconsider(world: &mut World, machine: usize, member: MemberId, list: &ListState) -> Option<Command> {
    let open: Vec<&Ballot> = list.open_ballots().collect();
    let serial = world.ledger.serial();
    let random = &mut world.machines[machine].random;
    let federation = &world.federation;
    let say = |say: Say| say.command(federation.genesis.federation(), comity_core::testing::command_id(serial), member);
    let ballot = *random.pick(&open)?;
    let held = ballot.silence().and_then(|silence| silence.standing_holds().next());
    match (random.between(0, 9), held) {
        (0..7, Some((holder, _))) if holder == member => Some(say(Say::Lift(ballot.id))),
        (0..7, Some((holder, _))) => Some(say(Say::Extend(ballot.id, holder))),
        (0, None) if ballot.proposer == member => Some(federation.withdraw_command(member, ballot.id, serial)),
        (7, _) if ballot.silence().is_some() => Some(say(Say::Hold(ballot.id))),
        _ => {
            let standing = ballot.votes.get(&member)?.command;
            let choice = choose(random.between(0, 99));
            Some(federation.vote_command(member, ballot.id, choice, Some(standing), serial))
        }
    }
}
