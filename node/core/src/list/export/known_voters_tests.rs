//! What a minority of the known voters can and cannot prove, and that true lists stay usable.

#[path = "memory_tests.rs"]
mod memory;

use std::collections::BTreeSet;

use ed25519_dalek::SigningKey;
use proptest::prelude::*;

use crate::list::export::repeated_ids::in_memory;
use crate::list::export::{
    KnownAs, KnownSigners, KnownVoterRule, ListDigest, ListExport, Memory, ReplayedList, SignedPart, UnprovenExport,
    VerifiedList,
};
use crate::list::{Choice, Motion, ReplacedKeys, Submission};
use crate::members::member::MemberId;
use crate::signatures::dsse::PublicKey;
use crate::testing::{Depth, Federation, History, MemberKeys, Say, command_id, member, members, roster_member, tries};

fn founded(count: usize, rules_version: u32) -> History {
    History::new(Federation::with(count, |document| {
        document.rules_version = rules_version;
        document.rules = crate::members::rule::Rules::uniform("quorum(2/3)".parse().unwrap());
    }))
}

fn voters(history: &History) -> Vec<MemberId> {
    history.state.roster().voters().keys().copied().collect()
}

fn digest(history: &History) -> ListDigest {
    ListDigest { size: history.state.public_log().size(), root: history.state.public_log().root() }
}

fn verified_before(history: &History) -> KnownVoterRule {
    positions([history])
}

/// A reader that remembers only positions, as version 0.4.0 did.
fn positions<const N: usize>(histories: [&History; N]) -> KnownVoterRule {
    let positions = histories.map(|history| (digest(history), [].into())).into();
    KnownVoterRule { memory: Memory { positions, ..Memory::default() }, ..KnownVoterRule::FOUNDERS }
}

fn verify(history: &History, export: &ListExport, known: &KnownVoterRule) -> Result<VerifiedList, UnprovenExport> {
    ListExport::verify_from(&mut export.to_bytes().as_slice(), &history.federation.genesis, known, &in_memory)
}

fn join(history: &History, export: &ListExport, known: &KnownVoterRule) -> Result<ReplayedList, UnprovenExport> {
    ListExport::replay_from(&mut export.to_bytes().as_slice(), &history.federation.genesis, known, &in_memory)
}

#[track_caller]
fn too_few<T>(result: Result<T, UnprovenExport>) -> KnownSigners {
    match result.map(drop) {
        Err(UnprovenExport::TooFewKnown(signers)) => *signers,
        other => panic!("{other:?}"),
    }
}

fn admit(history: &mut History, n: usize) -> MemberId {
    let new = members(n + 1)[n];
    history.decide(voters(history)[0], Motion::Admit { member: Box::new(roster_member(n, new)) });
    history.federation.keys.insert(new, MemberKeys::of(n));
    new
}

fn replace_keys(history: &History, target: MemberId, n: usize) -> Motion {
    let (row, incarnation) = (roster_member(n, target), history.state.roster().get(target).unwrap().incarnation + 1);
    let crate::members::genesis::RosterMember { decision_key, node_key, recovery_key, roots_pem, endpoint, .. } = row;
    let keys = ReplacedKeys { decision_key, node_key, recovery_key, roots_pem, endpoint, incarnation };
    Motion::ReplaceKeys { target, keys: Box::new(keys) }
}

/// Replaces the member's node key, or its decision key.
fn rotate(history: &mut History, who: MemberId, next: SigningKey, is_decision: bool) {
    let key = Some(PublicKey(next.verifying_key()));
    let say = if is_decision { Say::Rotate(key, None) } else { Say::Rotate(None, key) };
    let command = say.command(history.federation.genesis.federation(), command_id(history.serial()), who);
    let mut envelope = command.sign(&history.federation.keys(who).decision);
    envelope.add_signature(&next);
    history.accept(&Submission { envelope: envelope.to_bytes(), public_text: None });
    let keys = history.federation.keys.get_mut(&who).unwrap();
    *(if is_decision { &mut keys.decision } else { &mut keys.node }) = next;
}

/// Every member votes, so that the suspension can be replayed with a smaller electorate. Returns the commands of the readmission.
fn suspend_and_readmit(history: &mut History, target: MemberId) -> std::ops::Range<usize> {
    let proposer = voters(history).into_iter().find(|voter| *voter != target).unwrap();
    history.decide(proposer, Motion::Suspend { target });
    let first = history.accepted.len();
    history.decide(proposer, Motion::Readmit { target });
    first..history.accepted.len()
}

/// A history of these commands, without those that the rules refuse.
fn replayed<'a>(like: &History, commands: impl IntoIterator<Item = &'a Submission>) -> History {
    let mut history = History::new(like.federation.clone());
    // So that new commands get new ids.
    (0..10_000).for_each(|_| _ = history.serial());
    commands.into_iter().for_each(|command| _ = history.apply(command));
    history
}

/// The forgers table a motion and vote for it. Returns whether that was enough.
fn force(history: &mut History, forgers: &[MemberId], motion: Motion) -> bool {
    let Some(proposer) = forgers.iter().find(|forger| voters(history).contains(forger)) else { return false };
    let (serial, before) = (history.serial(), history.state.public_log().size());
    let (tabling, ballot) = history.federation.motion(*proposer, motion, serial);
    let _ = history.apply(&tabling);
    for forger in forgers {
        let serial = history.serial();
        let _ = history.apply(&history.federation.vote(*forger, ballot, Choice::Yes, serial));
    }
    history.state.public_log().size() > before
}

/// Five founders, of whom all but the first were suspended once; and the same without the readmissions, continued by the first alone.
fn true_and_forged(rules_version: u32) -> (History, History, MemberId) {
    let mut truth = founded(5, rules_version);
    let all = voters(&truth);
    let readmissions: Vec<_> = all[2..].iter().rev().map(|target| suspend_and_readmit(&mut truth, *target)).collect();
    let kept = truth.accepted.iter().enumerate().filter(|(n, _)| !readmissions.iter().any(|range| range.contains(n)));
    let mut forged = replayed(&truth, kept.map(|(_, command)| command));
    assert!(force(&mut forged, &all[..1], Motion::Expel { target: all[1] }));
    assert_eq!(voters(&forged), all[..1]);
    (truth, forged, all[0])
}

#[test]
fn one_member_that_leaves_out_readmissions_proves_nothing() {
    for (rules_version, depth) in [1, 2, 3].into_iter().flat_map(|n| [(n, Depth::Public), (n, Depth::Members)]) {
        let (truth, forged, forger) = true_and_forged(rules_version);
        let export = forged.export(depth, &[forger]);
        let signers = too_few(verify(&truth, &export, &KnownVoterRule::FOUNDERS));
        assert_eq!((signers.cosigners.as_slice(), signers.needed, signers.left), ([forger].as_slice(), 2, 1));
        assert!(
            signers.to_string().starts_with("1 of the 5 founders countersigned the list, and 2 are needed. Too few")
        );
        let list = verify(&truth, &truth.export(depth, &voters(&truth)), &KnownVoterRule::FOUNDERS).unwrap();
        assert_eq!(list.known_signers.cosigners.len(), 5);
    }
}

#[test]
fn keys_that_a_ballot_gave_do_not_count() {
    let (truth, mut forged, forger) = true_and_forged(3);
    let others: Vec<MemberId> = voters(&truth).into_iter().skip(2).collect();
    let mut forgers = vec![forger];
    for (n, target) in others.into_iter().enumerate() {
        let motion = replace_keys(&forged, target, 50 + n);
        assert!(force(&mut forged, &forgers, motion));
        forged.federation.keys.insert(target, MemberKeys::of(50 + n));
        assert!(force(&mut forged, &forgers, Motion::Readmit { target }));
        // Nor do those that were then changed with them.
        rotate(&mut forged, target, MemberKeys::of(60 + n).node, false);
        forgers.push(target);
    }
    let signers = too_few(verify(&truth, &forged.export(Depth::Members, &forgers), &KnownVoterRule::FOUNDERS));
    assert_eq!(signers.cosigners, [forger]);
}

#[test]
fn keys_that_a_member_changed_itself_count() {
    let mut history = founded(2, 3);
    for (n, who) in voters(&history).into_iter().enumerate() {
        rotate(&mut history, who, MemberKeys::of(50 + n).decision, true);
        rotate(&mut history, who, MemberKeys::of(60 + n).node, false);
    }
    let list = verify(&history, &history.export(Depth::Public, &voters(&history)), &KnownVoterRule::FOUNDERS).unwrap();
    assert_eq!(list.known_signers.cosigners, voters(&history));
}

#[test]
fn a_former_key_does_not_come_back_and_changes_no_other() {
    let (de, first) = (member("DE"), founded(2, 3));
    let mut truth = first.clone();
    rotate(&mut truth, de, MemberKeys::of(50).node, false);
    let with_stolen_node_key = truth.clone();
    rotate(&mut truth, de, MemberKeys::of(51).node, false);
    let mut revoked = truth.clone();
    revoked.say(de, Say::Revoke(true, false));
    let mut rotated = truth.clone();
    let mut with_stolen_decision_key = truth.clone();
    rotate(&mut with_stolen_decision_key, de, MemberKeys::of(53).node, false);
    rotate(&mut rotated, de, MemberKeys::of(52).decision, true);

    // Each true list is continued with the last publication of the thief.
    let cases =
        [(&truth, &with_stolen_node_key), (&revoked, &with_stolen_decision_key), (&rotated, &with_stolen_decision_key)];
    for (truth, thief) in cases {
        let (all, mut export) = (voters(truth), truth.export(Depth::Public, &[]));
        let mut last = thief.export(Depth::Public, &[]).publications.pop().unwrap();
        let key = |history: &History| PublicKey(history.federation.keys(de).decision.verifying_key()).to_string();
        last.leaf = last.leaf.replace(&key(thief), &key(truth));
        export.publications.push(last);
        thief.seal(&mut export, &all);
        assert_eq!(too_few(verify(truth, &export, &verified_before(truth))).cosigners, [member("FR")]);
    }
}

#[test]
fn a_federation_that_grew_from_three_to_ten_is_proven_by_two_founders_or_by_a_known_position() {
    let mut history = founded(3, 3);
    let founders = voters(&history);
    let mut newcomers: Vec<MemberId> = (3..9).map(|n| admit(&mut history, n)).collect();
    let earlier = history.clone();
    newcomers.push(admit(&mut history, 9));
    for depth in [Depth::Public, Depth::Members] {
        let with_two = history.export(depth, &[&founders[..2], &newcomers[..5]].concat());
        assert_eq!(
            verify(&history, &with_two, &KnownVoterRule::FOUNDERS).unwrap().known_signers.share(),
            "2 of the 3 founders"
        );

        let with_one = history.export(depth, &[&founders[..1], &newcomers].concat());
        let refusal = too_few(verify(&history, &with_one, &KnownVoterRule::FOUNDERS)).to_string();
        assert!(refusal.ends_with("The nodes of the others may have been down"), "{refusal}");
        let known_as =
            |known: &KnownVoterRule| verify(&history, &with_one, known).map(|list| list.known_signers.known_as);
        assert_eq!(known_as(&verified_before(&earlier)), Ok(KnownAs::Verified(6)));
        assert_eq!(known_as(&KnownVoterRule::compared([digest(&earlier)])), Ok(KnownAs::Compared(6)));
        assert_eq!(known_as(&KnownVoterRule::compared([digest(&history)])), Ok(KnownAs::Compared(7)));
        assert!(!verify(&history, &with_one, &KnownVoterRule::OWN_NODE).unwrap().known_signers.are_enough());
    }
}

#[test]
fn the_commands_need_known_cosigners_too() {
    let mut history = founded(3, 3);
    let newcomers: Vec<MemberId> = (3..10).map(|n| admit(&mut history, n)).collect();
    let mut export = history.export(Depth::Members, &voters(&history));
    export.commands.as_mut().unwrap().checkpoint = history.command_note(&newcomers);
    assert_eq!(too_few(verify(&history, &export, &KnownVoterRule::FOUNDERS)).part, SignedPart::Commands);
    assert_eq!(too_few(join(&history, &export, &KnownVoterRule::FOUNDERS)).part, SignedPart::Commands);
}

#[test]
fn a_list_must_have_what_was_compared_and_must_not_contradict_what_was_verified() {
    let mut first = founded(4, 3);
    first.list(member("FR"));
    let (mut second, mut other) = (first.clone(), first.clone());
    second.list(member("FR"));
    other.list(member("DE"));
    let verdict = |history: &History, known: KnownVoterRule| {
        verify(history, &history.export(Depth::Public, &voters(history)), &known)
            .map(|list| list.known_signers.known_as)
    };
    let both = || positions([&first, &second]);
    assert_eq!(verdict(&first, both()), Ok(KnownAs::Verified(1)), "an archived copy");
    assert_eq!(verdict(&other, both()), Err(UnprovenExport::OtherThanVerified(digest(&second))));
    for history in [&first, &other] {
        let compared = KnownVoterRule::compared([digest(&second)]);
        assert_eq!(verdict(history, compared), Err(UnprovenExport::OtherThanCompared(digest(&second))));
    }
}

/// An invitation that is agreed at `agreed`, and has the other commands of `history` without cosignatures.
fn invitation(history: &History, agreed: &History) -> ListExport {
    history.export_agreed_at(agreed, Depth::Members, &voters(agreed))
}

#[test]
fn commands_that_nobody_cosigned_must_not_contradict_what_was_verified() {
    let agreed = founded(5, 3);
    let (mut truth, mut other) = (agreed.clone(), agreed.clone());
    truth.list(member("FR"));
    other.list(member("DE"));
    let known = verified_before(&truth);
    join(&truth, &invitation(&truth, &agreed), &known).unwrap();
    assert!(matches!(join(&truth, &invitation(&other, &agreed), &known), Err(UnprovenExport::OtherThanVerified(_))));
}

#[test]
fn commands_that_nobody_cosigned_remove_no_voter_unless_they_were_compared() {
    let (truth, forged, _) = true_and_forged(3);
    let nothing_agreed = History::new(truth.federation.clone());
    assert_eq!(
        too_few(join(&truth, &invitation(&forged, &nothing_agreed), &KnownVoterRule::FOUNDERS)).part,
        SignedPart::LaterBallot
    );

    let export = invitation(&truth, &nothing_agreed);
    assert_eq!(too_few(join(&truth, &export, &KnownVoterRule::FOUNDERS)).part, SignedPart::LaterBallot);
    let own = join(&truth, &export, &KnownVoterRule::OWN_NODE).unwrap();
    assert!(join(&truth, &export, &KnownVoterRule::compared(own.digests())).is_ok());

    let mut grown = truth.clone();
    admit(&mut grown, 5);
    assert!(
        join(&truth, &invitation(&grown, &truth), &KnownVoterRule::FOUNDERS).is_ok(),
        "enough founders voted for it"
    );
}

#[derive(Debug, Clone)]
enum Step {
    SuspendAndReadmit(prop::sample::Index),
    Rotate(prop::sample::Index),
    Admit,
    List,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => any::<prop::sample::Index>().prop_map(Step::SuspendAndReadmit),
        1 => any::<prop::sample::Index>().prop_map(Step::Rotate),
        1 => Just(Step::Admit),
        1 => Just(Step::List),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(tries(400)))]

    /// The forgers have the keys of a third of the known voters and of everybody else. They use the true commands in any order.
    #[test]
    #[ignore = "slow"]
    fn whatever_a_third_of_the_known_voters_sign_reorder_or_leave_out_nothing_false_is_proven(
        (founders, rules_version) in (3_usize..8, 1_u32..4),
        steps in prop::collection::vec(step(), 0..5),
        known_steps in prop::option::of(any::<prop::sample::Index>()),
        (drops_readmissions, takes_over) in (prop::bool::weighted(0.8), prop::bool::weighted(0.8)),
        dropped in prop::collection::vec(any::<prop::sample::Index>(), 0..2),
        swapped in prop::collection::vec(any::<[prop::sample::Index; 2]>(), 0..2),
    ) {
        let mut truth = founded(founders, rules_version);
        let (mut positions, mut readmissions) = (vec![truth.clone()], Vec::new());
        for (n, step) in steps.iter().enumerate() {
            let all = voters(&truth);
            match step {
                Step::SuspendAndReadmit(who) => readmissions.push(suspend_and_readmit(&mut truth, *who.get(&all))),
                Step::Rotate(who) => rotate(&mut truth, *who.get(&all), MemberKeys::of(50 + n).node, false),
                Step::Admit => _ = admit(&mut truth, 10 + n),
                Step::List => _ = truth.list_text(all[0], crate::testing::public_text(n as u64).bytes),
            }
            positions.push(truth.clone());
        }
        let known_at = known_steps.map_or(&positions[0], |index| index.get(&positions));
        let (known, known_voters) = (known_steps.map_or(KnownVoterRule::FOUNDERS, |_| verified_before(known_at)), voters(known_at));
        let honest = &known_voters[known_voters.len() / 3..];
        let mut forgers: Vec<MemberId> = voters(&truth).into_iter().filter(|voter| !honest.contains(voter)).collect();
        // The honest ones but one were suspended once, which is all that a forger needs.
        readmissions.extend(honest[1..].iter().rev().map(|target| suspend_and_readmit(&mut truth, *target)));

        let first = known_at.accepted.len();
        let is_dropped = |n: &usize| drops_readmissions && readmissions.iter().any(|range| range.contains(n));
        let mut order: Vec<usize> = (first..truth.accepted.len()).filter(|n| !is_dropped(n)).collect();
        for [a, b] in swapped {
            let (a, b) = (a.index(order.len()), b.index(order.len()));
            order.swap(a, b);
        }
        dropped.iter().for_each(|index| _ = order.remove(index.index(order.len())));
        let mut forged = replayed(&truth, (0..first).chain(order).map(|n| &truth.accepted[n]));
        for target in honest {
            force(&mut forged, &forgers, Motion::Suspend { target: *target });
        }
        for (n, target) in honest.iter().enumerate().filter(|_| takes_over) {
            let motion = replace_keys(&forged, *target, 70 + n);
            if force(&mut forged, &forgers, motion) {
                forged.federation.keys.insert(*target, MemberKeys::of(70 + n));
                force(&mut forged, &forgers, Motion::Readmit { target: *target });
                forgers.push(*target);
            }
        }

        // No honest node has cosigned the forged history.
        for depth in [Depth::Public, Depth::Members] {
            prop_assert!(verify(&truth, &forged.export(depth, &forgers), &known).is_err());
            prop_assert!(verify(&truth, &truth.export(depth, &voters(&truth)), &known).is_ok());
        }
        // As commands after a true position, it takes the vote of no honest member away.
        if let Ok(list) = join(&truth, &invitation(&forged, known_at), &known) {
            let voters: BTreeSet<MemberId> = list.state.roster().voters().keys().copied().collect();
            prop_assert!(honest.iter().all(|member| voters.contains(member)));
            let key = |history: &History, who| history.state.roster().get(who).map(|it| it.row.recovery_key);
            prop_assert!(honest.iter().all(|member| key(&forged, *member) == key(&truth, *member)));
        }
    }
}
