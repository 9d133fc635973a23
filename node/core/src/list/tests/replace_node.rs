//! Replacing a lost node with the recovery key.

use ed25519_dalek::SigningKey;

use super::{au, ca, de, fr, version_two};
use crate::list::export::ListExport;
use crate::list::{Choice, Command, Motion, Refusal, ReplaceNode, ReplacedKeys, Submission};
use crate::members::roster::{MAX_INCARNATION, MemberStatus};
use crate::signatures::dsse::PublicKey;
use crate::testing::{Depth, Federation, History, MemberKeys, Say, Snapshot, command_id, roster_member};
use crate::values::canonical::Hex32;

fn public(key: &SigningKey) -> PublicKey {
    PublicKey(key.verifying_key())
}

/// DE's keys at the beginning, and those of its next node.
fn old() -> MemberKeys {
    MemberKeys::of(1)
}

fn next() -> MemberKeys {
    MemberKeys::of(50)
}

fn replacement(history: &mut History, incarnation: u32, node: &SigningKey, decision: Option<&SigningKey>) -> Command {
    Command::ReplaceNode(ReplaceNode {
        federation: history.federation.genesis.federation(),
        command_id: command_id(history.serial()),
        member: de(),
        incarnation,
        node_key: public(node),
        decision_key: decision.map(public),
        roots_pem: None,
        endpoint: Some("elsewhere.de.example:7443".into()),
    })
}

fn signed(command: &Command, keys: &[&SigningKey]) -> Submission {
    let (first, rest) = keys.split_first().unwrap();
    let mut envelope = command.sign(first);
    rest.iter().for_each(|key| envelope.add_signature(key));
    Submission { envelope: envelope.to_bytes(), public_text: None }
}

/// DE's node was replaced, and the decision key kept.
fn replaced() -> (History, Submission) {
    let mut history = version_two();
    let command = replacement(&mut history, 2, &next().node, None);
    let submission = signed(&command, &[&old().recovery, &next().node]);
    history.accept(&submission);
    (history, submission)
}

#[test]
fn a_lost_node_is_replaced_without_a_ballot() {
    let (mut history, _) = replaced();
    let standing = history.state.roster().get(de()).unwrap().clone();
    assert_eq!((standing.incarnation, standing.status), (2, MemberStatus::Active));
    assert_eq!(standing.row.node_key, public(&next().node));
    assert_eq!(standing.row.decision_key, public(&old().decision));
    assert_eq!(standing.row.recovery_key, public(&old().recovery));
    assert_eq!(standing.row.endpoint, "elsewhere.de.example:7443");
    assert_eq!(history.state.roster().voters()[&de()].node_id, standing.node_id());
    // The decision key still decides. Attestations of the old machine do not count.
    history.table(de());
    let time = history.state.list_time();
    let attest = history.federation.attest_command(de(), time, 1);
    assert!(matches!(history.refuse(&signed(&attest, &[&old().node])), Refusal::Signature { .. }));
    history.accept(&signed(&attest, &[&next().node]));
    assert_eq!(Snapshot::from(&history.replayed()), history.snapshot());
    // The public log has the new node's key, so that the lost node's cosignatures do not count.
    history.federation.keys.get_mut(&de()).unwrap().node = next().node;
    for depth in [Depth::Public, Depth::Members] {
        let export = history.export(depth, &[fr(), de(), ca()]).to_bytes();
        let verified = ListExport::verify(&export, &history.federation.genesis).unwrap();
        assert_eq!(verified.cosigners, [ca(), de(), fr()]);
        assert_eq!(verified.logs.get(de()).unwrap().node_keys, [public(&next().node)]);
    }
}

#[test]
fn a_lost_node_is_replaced_once() {
    let (mut history, submission) = replaced();
    let again = history.accept(&submission);
    assert!(again.repeated && again.events.is_empty());
    // Signed for the same loss, and sent later.
    let other = MemberKeys::of(51);
    for incarnation in [1, 2, 4, 0, u32::MAX] {
        let stale = replacement(&mut history, incarnation, &other.node, None);
        let refusal = history.refuse(&signed(&stale, &[&old().recovery, &other.node]));
        assert_eq!(refusal, Refusal::NotTheNextNode { member: de(), found: incarnation, next: 3 });
    }
    let second = replacement(&mut history, 3, &other.node, Some(&other.decision));
    history.accept(&signed(&second, &[&old().recovery, &other.node, &other.decision]));
    assert_eq!(history.state.roster().get(de()).unwrap().incarnation, 3);
    assert!(history.state.roster().get(de()).unwrap().incarnation < MAX_INCARNATION);
}

#[test]
fn only_the_present_recovery_key_and_each_new_key_sign() {
    let mut history = version_two();
    let (old, next) = (old(), next());
    let command = replacement(&mut history, 2, &next.node, Some(&next.decision));
    for keys in [
        &[&old.recovery][..],
        &[&old.recovery, &next.node],
        &[&old.recovery, &next.decision],
        &[&old.decision, &next.node, &next.decision],
        &[&old.recovery, &next.node, &next.decision, &old.decision],
        &[&MemberKeys::of(0).recovery, &next.node, &next.decision],
    ] {
        let refusal = history.refuse(&signed(&command, keys));
        assert!(matches!(refusal, Refusal::Signature { .. }), "{refusal}");
    }
    // Keys that belong, or belonged, to somebody are refused.
    for (node, decision) in [
        (&old.node, None),
        (&MemberKeys::of(2).node, None),
        (&next.node, Some(&old.node)),
        (&next.node, Some(&next.node)),
    ] {
        let command = replacement(&mut history, 2, node, decision);
        let mut keys = vec![&old.recovery, node];
        keys.extend(decision.filter(|key| public(key) != public(node)));
        let refusal = history.refuse(&signed(&command, &keys));
        assert!(matches!(refusal, Refusal::KeyInUse { .. } | Refusal::Signature { .. }), "{refusal}");
    }
    // After the members have replaced the recovery key, only the new one can replace the node.
    let row = roster_member(60, de());
    let keys = ReplacedKeys {
        decision_key: row.decision_key,
        node_key: row.node_key,
        recovery_key: row.recovery_key,
        roots_pem: row.roots_pem,
        endpoint: row.endpoint,
        incarnation: 1,
    };
    history.decide(fr(), Motion::ReplaceKeys { target: de(), keys: Box::new(keys) });
    let refusal = history.refuse(&signed(&command, &[&old.recovery, &next.node, &next.decision]));
    assert!(matches!(refusal, Refusal::Signature { .. }), "{refusal}");
    history.accept(&signed(&command, &[&MemberKeys::of(60).recovery, &next.node, &next.decision]));
}

#[test]
fn only_active_members_replace_nodes_from_version_two_on() {
    let mut history = History::new(Federation::new(4));
    let command = replacement(&mut history, 2, &next().node, None);
    let refusal = history.refuse(&signed(&command, &[&old().recovery, &next().node]));
    assert!(matches!(refusal, Refusal::RulesTooOld { needed: 2, in_force: 1, .. }), "{refusal}");

    let mut history = version_two();
    let command = replacement(&mut history, 2, &next().node, None);
    let submission = signed(&command, &[&old().recovery, &next().node]);
    history.decide(fr(), Motion::Suspend { target: de() });
    assert_eq!(history.refuse(&submission), Refusal::Suspended(de()));
    history.decide(fr(), Motion::Readmit { target: de() });
    history.accept(&submission);
    history.decide(fr(), Motion::Expel { target: de() });
    let command = replacement(&mut history, 3, &MemberKeys::of(51).node, None);
    let refusal = history.refuse(&signed(&command, &[&old().recovery, &MemberKeys::of(51).node]));
    assert_eq!(refusal, Refusal::Expelled(de()));
}

#[test]
fn revoked_keys_stay_revoked_until_replaced() {
    let mut history = version_two();
    history.say(de(), Say::Revoke(true, true));
    let command = replacement(&mut history, 2, &next().node, None);
    history.accept(&signed(&command, &[&old().recovery, &next().node]));
    let standing = history.state.roster().get(de()).unwrap();
    assert!(standing.decision_revoked && !standing.node_revoked);
    let ballot = history.table(fr());
    let vote = history.federation.vote(de(), ballot, Choice::Yes, 7);
    assert!(matches!(history.refuse(&vote), Refusal::KeyRevoked { which: "decision", .. }));
    let third = MemberKeys::of(51);
    let command = replacement(&mut history, 3, &third.node, Some(&third.decision));
    history.accept(&signed(&command, &[&old().recovery, &third.node, &third.decision]));
    let vote = history.federation.vote_command(de(), ballot, Choice::Yes, None, 8);
    history.accept(&signed(&vote, &[&third.decision]));
}

#[test]
fn votes_stay_but_acknowledgements_of_a_lost_node_do_not() {
    let rules = |document: &mut crate::members::genesis::GenesisDocument| {
        document.rules_version = 2;
        document.rules.list = "no_objection".parse().unwrap();
    };
    let mut history = History::new(Federation::with(4, rules));
    let silent = history.table(fr());
    history.say(de(), Say::Acknowledge(silent));
    history.say(ca(), Say::Acknowledge(silent));
    let counted = history.motion(fr(), Motion::Suspend { target: au() });
    history.vote(de(), counted, Choice::Yes);
    let command = replacement(&mut history, 2, &next().node, None);
    history.accept(&signed(&command, &[&old().recovery, &next().node]));
    let present = &history.ballot(silent).silence().unwrap().acknowledged;
    assert_eq!(present.keys().copied().collect::<Vec<_>>(), [ca(), fr()]);
    assert!(history.ballot(counted).votes.contains_key(&de()));
    history.say(de(), Say::Acknowledge(silent));
    assert_eq!(history.ballot(silent).silence().unwrap().acknowledged.len(), 3);
}

#[test]
fn personal_signatures_are_still_required_after_a_replacement() {
    let mut history = version_two();
    for (name, n) in [("desk-1", 80), ("desk-2", 81)] {
        let key = MemberKeys::of(n).decision;
        let serial = history.serial();
        let federation: Hex32 = history.federation.genesis.federation();
        let command = Say::Enroll(name, public(&key)).command(federation, command_id(serial), de());
        history.accept(&signed(&command, &[&old().decision, &key]));
    }
    history.say(de(), Say::Require(true));
    let command = replacement(&mut history, 2, &next().node, Some(&next().decision));
    history.accept(&signed(&command, &[&old().recovery, &next().node, &next().decision]));
    // A thief of the recovery key cannot decide.
    let ballot = history.table(fr());
    let vote = history.federation.vote_command(de(), ballot, Choice::Yes, None, 9);
    let refusal = history.refuse(&signed(&vote, &[&next().decision]));
    assert!(matches!(refusal, Refusal::PersonalSignatures { needed: 2, found: 0, .. }), "{refusal}");
    let people = [MemberKeys::of(80).decision, MemberKeys::of(81).decision];
    history.accept(&signed(&vote, &[&next().decision, &people[0], &people[1]]));
}
