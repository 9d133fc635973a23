//! Commands without a ballot: measures, reviews, keys and people.

use comity_core::MemberId;
use comity_core::list::{Command, EntryId, EntryStatus, ListState, ReplaceNode, Submission};
use comity_core::members::contact::Contact;
use comity_core::testing::{Say, command_id, measure};

use crate::world::{Machine, World};

/// The names of each member's people.
const PEOPLE: [&str; 3] = ["desk-1", "desk-2", "desk-3"];

pub(super) fn next(world: &mut World, machine: usize, member: MemberId, list: &ListState) -> Option<Command> {
    let serial = world.ledger.serial();
    let say = match world.machines[machine].random.between(0, 9) {
        0..6 => entries(world, machine, member, list, serial),
        6..9 => people(world, machine, member, list),
        _ if list.rules_version() >= 2 && world.machines[machine].random.percent(50) => Some(contact(world, machine)),
        _ => keys(world, machine, member, list),
    };
    Some(say?.command(world.federation.genesis.federation(), command_id(serial), member))
}

/// The command that replaces a lost node, if the roster does not have its successor yet.
pub(super) fn replace_node(world: &mut World, list: &ListState) -> Option<Submission> {
    let is_unknown = |machine: &&Machine| {
        let standing = list.roster().get(machine.member);
        standing.is_some_and(|standing| standing.is_voter() && standing.incarnation < machine.incarnation)
    };
    let Machine { member, incarnation, .. } = *world.machines.iter().find(is_unknown)?;
    let command = Command::ReplaceNode(ReplaceNode {
        federation: world.federation.genesis.federation(),
        command_id: command_id(world.ledger.serial()),
        member,
        incarnation,
        node_key: world.keychain.make(),
        decision_key: None,
        roots_pem: None,
        endpoint: None,
    });
    world.keychain.sign(list, &command, None, 0)
}

fn entries(world: &mut World, machine: usize, member: MemberId, list: &ListState, serial: u64) -> Option<Say> {
    let random = &mut world.machines[machine].random;
    let listed = list.entries_after(None).filter(|entry| entry.status == EntryStatus::Listed);
    let listed: Vec<EntryId> = listed.map(|entry| entry.id.clone()).collect();
    let own = list.entries_after(None).flat_map(|entry| entry.measures.iter().map(|m| (entry.id.clone(), m)));
    let own: Vec<(EntryId, String)> = own
        .filter(|(_, attached)| attached.member == member && attached.ended.is_none())
        .map(|(entry, attached)| (entry, attached.measure.id.to_string()))
        .collect();
    Some(match random.between(0, 9) {
        0..5 => Say::Attach(random.pick(&listed)?.clone(), measure(&format!("M-{serial}"))),
        5..8 => {
            let (entry, name) = random.pick(&own)?.clone();
            Say::End(entry, name)
        }
        _ => Say::Review(random.pick(&listed)?.clone()),
    })
}

/// Picks one of a few addresses, so that it is sometimes unchanged.
fn contact(world: &mut World, machine: usize) -> Say {
    let email = Some(format!("list-{}@ministry.example", world.machines[machine].random.between(0, 4)));
    Say::Contact(Contact { email, ..Contact::default() })
}

fn people(world: &mut World, machine: usize, member: MemberId, list: &ListState) -> Option<Say> {
    let standing = list.roster().get(member)?;
    let enrolled: Vec<_> = standing.enrolled().map(|person| person.key).collect();
    let random = &mut world.machines[machine].random;
    Some(match (standing.personal_signatures, standing.enrolled_count()) {
        (_, 0..2) => Say::Enroll(PEOPLE[enrolled.len() % PEOPLE.len()], world.keychain.make()),
        (false, _) => Say::Require(true),
        (true, 2) => Say::Enroll(random.pick(&PEOPLE)?, world.keychain.make()),
        (true, _) if random.percent(30) => Say::Require(false),
        (true, _) => Say::RevokePerson(*random.pick(&enrolled)?),
    })
}

fn keys(world: &mut World, machine: usize, member: MemberId, list: &ListState) -> Option<Say> {
    let revoked = list.roster().iter().any(|standing| standing.decision_revoked || standing.node_revoked);
    let own_node = list.roster().get(member)?.node_revoked;
    let changes_membership = world.plan.rates.changes_membership;
    let random = &mut world.machines[machine].random;
    Some(match random.between(0, 9) {
        // Only one member at a time has revoked keys, so that the others can replace them.
        0..2 if changes_membership && !revoked => Say::Revoke(random.percent(50), true),
        2..6 if !own_node => Say::Rotate(Some(world.keychain.make()), None),
        _ => Say::Rotate(None, Some(world.keychain.make())),
    })
}
