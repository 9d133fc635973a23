//! Each stated consequence is compared with what then happens, under every kind of rule and every version of the rules.

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::attempts::RULES;
use super::{au, ca, de, fr};
use crate::list::{
    BallotAnswer, BallotId, BallotOutcome, BallotState, Choice, Consequence, DecidedBy, EntryId, Event, Ground,
    Hypothesis, Motion, Publication, Submission,
};
use crate::members::member::MemberId;
use crate::members::rule::{BallotKind, Rule, Rules};
use crate::testing::{Federation, History, Say, measure, proposal_id, tries};
use crate::values::timestamp::Timestamp;

const YES: BallotAnswer = BallotAnswer::Vote { choice: Choice::Yes };
const ABSTAIN: BallotAnswer = BallotAnswer::Vote { choice: Choice::Abstain };
const HOUR_MICROS: i64 = 3_600_000_000;

fn submission(history: &mut History, member: MemberId, ballot: BallotId, answer: BallotAnswer) -> Submission {
    let (serial, federation) = (history.serial(), &history.federation);
    let say = match answer {
        BallotAnswer::Vote { choice } => {
            let replaces = history.ballot(ballot).votes.get(&member).map(|vote| vote.command);
            return federation.sign(&federation.vote_command(member, ballot, choice, replaces, serial), None);
        }
        BallotAnswer::Withdraw => return federation.withdraw(member, ballot, serial),
        BallotAnswer::Acknowledge => Say::Acknowledge(ballot),
        BallotAnswer::Hold => Say::Hold(ballot),
        BallotAnswer::LiftHold => Say::Lift(ballot),
        BallotAnswer::ExtendHold { holder } => Say::Extend(ballot, holder),
        BallotAnswer::Object => Say::Object(ballot),
    };
    federation.say(member, say, serial)
}

/// These nodes attest the next deadline, or the time in two hours if that is earlier.
fn tick(history: &mut History, running: &[MemberId]) -> Vec<Event> {
    let now = history.state.list_time().as_micros();
    let later = Timestamp::from_micros(now + 2 * HOUR_MICROS).unwrap();
    let time = history.state.next_deadline().map_or(later, |due| due.min(later));
    let mut events = Vec::new();
    for member in running {
        let serial = history.serial();
        let attestation = history.federation.attest(*member, time, serial);
        // A member may have been suspended.
        events.extend(history.apply(&attestation).into_iter().flat_map(|accepted| accepted.events));
    }
    events
}

/// How a closed ballot ended and with which effects, read from the real state and its real events.
fn observed(history: &History, id: BallotId, member: MemberId, events: &[Event]) -> (BallotOutcome, Vec<Consequence>) {
    let (state, ballot) = (&history.state, history.ballot(id));
    if !matches!(ballot.state, BallotState::Adopted(_)) {
        assert!(state.erased_texts().contains(&ballot.public_part));
        return (ballot.state.outcome().unwrap(), vec![Consequence::TextErased]);
    }
    let mut effects = Vec::new();
    if let Motion::Delist { entry: id, .. } = &ballot.motion {
        let entry = state.entry(id).unwrap();
        effects.extend((!entry.is_listed()).then(|| Consequence::Delisted { entry: id.clone() }));
        let is_erased = events.contains(&Event::TextErased(entry.public_part));
        effects.extend(is_erased.then(|| Consequence::EntryErased { entry: id.clone() }));
        let members = Vec::from_iter(BTreeSet::from_iter(entry.in_force(state.list_time()).map(|it| it.member)));
        effects.extend((!members.is_empty()).then_some(Consequence::MeasuresRemain { members }));
    }
    let published = Publication::from_bytes(state.publication(state.public_log().size() - 1).unwrap()).unwrap();
    let DecidedBy::Ballot(decided) = published.by else { panic!("the last publication is not of a ballot") };
    assert_eq!(decided.ballot, id);
    effects.push(if ballot.motion.has_subject() {
        Consequence::TextPublished
    } else {
        Consequence::StatementPublished
    });
    let named = [
        (decided.consents.iter().any(|it| it.member == member), Consequence::ConsentPublished),
        (decided.silent.iter().any(|it| it.member == member), Consequence::SilencePublished),
        (decided.absent.contains(&member), Consequence::AbsencePublished),
    ];
    effects.extend(named.into_iter().find(|(is_named, _)| *is_named).map(|(_, effect)| effect));
    (BallotOutcome::Adopted, effects)
}

/// The first step that ends the ballot, or says that nothing does, with its effects.
fn end(stated: &[Consequence]) -> (Consequence, Vec<Consequence>) {
    let is_before =
        |it: &&Consequence| matches!(it, Consequence::Open { .. } | Consequence::Held { .. } | Consequence::Veto);
    let mut steps = stated.iter().filter(|it| !is_before(it)).cloned();
    (steps.next().unwrap(), steps.take_while(Consequence::is_effect).collect())
}

/// Compares the immediate consequences with the real command. Returns whether that was accepted.
fn compare_now(
    history: &mut History,
    id: BallotId,
    member: MemberId,
    stated: &[Consequence],
    real: &Submission,
) -> bool {
    match history.apply(real) {
        Err(refusal) => {
            assert_eq!(stated, [Consequence::Refused { reason: refusal.code() }]);
            return false;
        }
        Ok(_) if history.ballot(id).is_open() => assert!(matches!(stated[0], Consequence::Open { .. }), "{stated:?}"),
        Ok(accepted) => {
            let (outcome, effects) = observed(history, id, member, &accepted.events);
            assert_eq!(end(stated), (Consequence::EndsNow { outcome }, effects));
        }
    }
    true
}

/// Lets time pass until an open ballot ends, and compares that with what was stated.
fn compare_later(history: &mut History, id: BallotId, member: MemberId, stated: &[Consequence], running: &[MemberId]) {
    if history.ballot(id).due().is_none() {
        return assert_eq!(end(stated), (Consequence::NoDeadline, Vec::new()));
    }
    let mut events = Vec::new();
    while history.ballot(id).is_open() {
        events = tick(history, running);
    }
    let (outcome, effects) = observed(history, id, member, &events);
    assert_eq!(end(stated), (Consequence::EndsLater { outcome, at: history.state.list_time() }, effects));
}

/// A list with two entries of France, the first with a measure of Canada. The rule then decides all other ballots.
fn list_under(version: u32, count: usize, rule: Rule) -> (History, [EntryId; 2]) {
    let mut history = History::new(Federation::with(count, |document| {
        document.rules_version = version;
        let (list, change_rule) = (Rule::Unanimity, Rule::Unanimity);
        document.rules = Rules { list, change_rule, reverse_silence_days: 2, ..Rules::uniform(rule) };
    }));
    let entries = [history.list(fr()), history.list(fr())];
    history.say(ca(), Say::Attach(entries[0].clone(), measure("CA-1")));
    if rule != Rule::Unanimity {
        history.decide(fr(), Motion::ChangeRule { kind: BallotKind::List, rule });
    }
    (history, entries)
}

fn answers() -> impl Strategy<Value = BallotAnswer> {
    prop_oneof![
        8 => Just(YES),
        2 => Just(BallotAnswer::Vote { choice: Choice::No }),
        2 => Just(ABSTAIN),
        4 => Just(BallotAnswer::Acknowledge),
        1 => Just(BallotAnswer::Hold),
        2 => Just(BallotAnswer::LiftHold),
        1 => Just(BallotAnswer::ExtendHold { holder: de() }),
        1 => Just(BallotAnswer::Object),
        1 => Just(BallotAnswer::Withdraw),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: tries(400), ..ProptestConfig::default() })]

    #[test]
    fn what_is_stated_is_what_then_happens(
        version in 1..=3_u32,
        count in 3..=4_usize,
        rule in 0..RULES.len(),
        motion in 0..7_usize,
        is_one_down in any::<bool>(),
        given in prop::collection::vec((0..4_usize, answers()), 0..7),
    ) {
        let known = if version == 1 { RULES.len() - 1 } else { RULES.len() };
        let mut rule: Rule = RULES[rule % known].parse().unwrap();
        if let Rule::NoObjection(silence) = &mut rule {
            // Each day is dozens of signed attestations.
            (silence.hold_months, silence.extension_months) = (1, 1);
        }
        let (mut history, [entry, into]) = list_under(version, count, rule);
        let voters = history.federation.voters();
        let running: Vec<MemberId> = voters.iter().copied().filter(|it| !is_one_down || *it != ca()).collect();
        for _ in 0..2 {
            tick(&mut history, &running);
        }
        let proposal = proposal_id(fr(), 1);
        let (proposer, motion) = [
            (fr(), Motion::List { proposal }),
            (fr(), Motion::Amend { entry: entry.clone(), proposal }),
            (fr(), Motion::Delist { entry: entry.clone(), ground: Ground::MistakenIdentity }),
            (fr(), Motion::Delist { entry: entry.clone(), ground: Ground::Death }),
            (de(), Motion::Delist { entry: entry.clone(), ground: Ground::CourtAnnulment }),
            (de(), Motion::Merge { entry, into }),
            (de(), Motion::Suspend { target: ca() }),
        ][motion].clone();

        let (mut member, mut stated) = (proposer, history.state.consequences(proposer, &Hypothesis::Table(motion.clone())));
        let serial = history.serial();
        let (tabling, id) = history.federation.motion(proposer, motion, serial);
        prop_assert!(compare_now(&mut history, id, proposer, &stated, &tabling));
        for (who, answer) in given {
            if !history.ballot(id).is_open() {
                break;
            }
            let who = voters[who % count];
            let of_answer = history.state.consequences(who, &Hypothesis::Answer(id, answer));
            let real = submission(&mut history, who, id, answer);
            if compare_now(&mut history, id, who, &of_answer, &real) {
                (member, stated) = (who, of_answer);
            }
        }
        if history.ballot(id).is_open() {
            prop_assert_eq!(end(&history.state.consequences(member, &Hypothesis::NoAnswer(id))), end(&stated));
            compare_later(&mut history, id, member, &stated, &running);
        }
    }
}

#[test]
fn an_abstention_is_a_veto_under_unanimity_and_not_under_a_quorum() {
    let abstention = |rule: &str| {
        let mut history = History::new(Federation::ruled(4, rule));
        let ballot = history.table(fr());
        history.state.consequences(de(), &Hypothesis::Answer(ballot, ABSTAIN))
    };
    let rejected = Consequence::EndsNow { outcome: BallotOutcome::RejectedByVotes };
    assert_eq!(abstention("unanimity"), [rejected, Consequence::Veto, Consequence::TextErased]);
    let open = Consequence::Open { yes_missing: Some(3) };
    assert_eq!(
        abstention("quorum(2/3)"),
        [open, Consequence::NoDeadline, Consequence::IfAdopted, Consequence::TextPublished]
    );
}

#[test]
fn a_vote_on_a_merger_whose_entry_was_delisted_does_not_adopt_it() {
    let (mut history, [entry, into]) = list_under(3, 4, Rule::Unanimity);
    let merger = history.motion(de(), Motion::Merge { entry, into: into.clone() });
    history.vote_all(&[fr(), de(), ca()], merger, Choice::Yes);
    history.decide(de(), Motion::Delist { entry: into, ground: Ground::Death });
    let stated = history.state.consequences(au(), &Hypothesis::Answer(merger, YES));
    assert!(matches!(stated[0], Consequence::EndsNow { outcome: BallotOutcome::Moot { .. } }), "{stated:?}");
    let real = submission(&mut history, au(), merger, YES);
    assert!(compare_now(&mut history, merger, au(), &stated, &real));
}
