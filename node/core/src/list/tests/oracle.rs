//! Compares the state machine with [`World`], a second and simple implementation of the same rules, after every attempt by members that
//! lie, repeat, reorder and do not answer.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;

use super::attempts::{
    Act, Attempt, Author, Fault, NEWCOMERS, NEWEST_RULES, RULES, Replaces, Tried, attempts, days_of_silence,
};
use super::stored_state::check_restored;
use super::world::{End, World};
use crate::list::export::{KnownVoterRule, ListExport, UnprovenExport, in_memory};
use crate::list::{
    AcceptedCommand, BallotState, Choice, DecidedBy, EntryStatus, Event, Ground, ListState, Publication,
    PublishedEvent, PublishedProcedure, Refusal, Rejection,
};
use crate::members::genesis::Genesis;
use crate::members::member::MemberId;
use crate::members::rule::{BallotKind, Rule, Rules};
use crate::testing::{Depth, Federation, History, MemberKeys, Snapshot, member, tries};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

fn end(state: &BallotState) -> Option<End> {
    match state {
        BallotState::Open => None,
        BallotState::Adopted(_) => Some(End::Adopted),
        BallotState::Rejected(Rejection::Votes) => Some(End::Votes),
        BallotState::Rejected(Rejection::Objection(_)) => Some(End::Objection),
        BallotState::Rejected(Rejection::Absence) => Some(End::Absence),
        BallotState::Rejected(Rejection::Kept) => Some(End::Kept),
        BallotState::Rejected(Rejection::NobodyAgreed) => Some(End::NobodyAgreed),
        BallotState::Rejected(Rejection::Moot(_)) => Some(End::Moot),
        BallotState::Withdrawn => Some(End::Withdrawn),
    }
}

fn texts_erased(done: &AcceptedCommand) -> impl Iterator<Item = Hex32> {
    done.events.iter().filter_map(|event| if let Event::TextErased(digest) = event { Some(*digest) } else { None })
}

fn check_ballots(world: &World, history: &History) -> Result<(), TestCaseError> {
    let state = &history.state;
    prop_assert_eq!(state.ballots().count(), world.ballots.len());
    let mut deadlines = BTreeSet::new();
    let mut open_counts: BTreeMap<MemberId, usize> = BTreeMap::new();
    for (found, expected) in state.ballots().zip(&world.ballots) {
        prop_assert_eq!((found.id, end(&found.state)), (expected.id, expected.end));
        prop_assert_eq!(&*found.electorate, &expected.electorate);
        let votes: Vec<_> = found.votes.iter().map(|(m, v)| (*m, v.command, v.choice)).collect();
        let standing: Vec<_> = expected.standing().iter().map(|v| (v.member, v.command_id, v.choice)).collect();
        prop_assert_eq!((votes, found.equivocations.len()), (standing, expected.equivocations));
        prop_assert_eq!(found.due(), expected.due(), "{:?} and {:?}", found, expected);
        if let Some(silence) = found.silence() {
            let present: BTreeSet<MemberId> = silence.acknowledged.keys().copied().collect();
            prop_assert_eq!(&present, &expected.present);
            for hold in &expected.holds {
                let found = &silence.holds[&hold.member];
                prop_assert_eq!((found.until, found.extended), (hold.until, hold.extended));
                prop_assert_eq!(found.ended.is_some(), hold.ended);
            }
        }
        if found.is_open() {
            deadlines.extend(found.due().map(|at| (at, found.number, found.id)));
            *open_counts.entry(found.proposer).or_default() += 1;
        }
    }
    // Indexes in the state must agree with what a search finds.
    let snapshot = history.snapshot();
    prop_assert_eq!(&snapshot.deadlines, &deadlines);
    prop_assert!(deadlines.first().is_none_or(|(at, _, _)| *at > state.list_time()), "nothing that is due is left");
    prop_assert_eq!(&snapshot.open_counts, &open_counts);
    prop_assert_eq!(state.matters.len(), snapshot.open.len());
    Ok(())
}

fn check_entries(world: &World, history: &History) -> Result<(), TestCaseError> {
    let mut found: Vec<_> = history.state.entries_after(None).collect();
    found.sort_by_key(|entry| entry.public_leaf);
    prop_assert_eq!(found.len(), world.entries.len());
    for (found, expected) in found.into_iter().zip(&world.entries) {
        prop_assert_eq!((&found.id, found.ballot, found.proposer), (&expected.id, expected.ballot, expected.proposer));
        prop_assert_eq!((found.public_part, found.review_due), (expected.text, expected.review_due));
        let into = match &found.status {
            EntryStatus::Merged { into, .. } => Some(into.clone()),
            _ => None,
        };
        prop_assert_eq!((!found.is_listed(), into), (expected.gone, expected.into.clone()));
        let measures: Vec<_> =
            found.measures.iter().map(|m| (m.member, m.measure.id.to_string(), m.ended.is_some())).collect();
        prop_assert_eq!(&measures, &expected.measures);
    }
    Ok(())
}

fn check_agreement(world: &World, history: &History, erased: &[Hex32]) -> Result<(), TestCaseError> {
    let state = &history.state;
    prop_assert_eq!(state.list_time(), world.now);
    prop_assert_eq!(state.ids.leaves().into_keys().collect::<BTreeSet<_>>(), world.known_ids().collect());
    let found: Vec<_> = state.roster().iter().map(|standing| (standing.row.member, standing.status)).collect();
    let expected: Vec<_> = world.roster.iter().map(|person| (person.member, person.status)).collect();
    prop_assert_eq!(found, expected);
    prop_assert_eq!(state.roster().voters().keys().copied().collect::<Vec<_>>(), world.voters());
    prop_assert_eq!(state.roster().voters_at(state.commands().size()), state.roster().voters());
    prop_assert_eq!(state.public_log().size(), world.publications as u64);
    let (mut found, mut expected) = (erased.to_vec(), world.erased.clone());
    found.sort();
    expected.sort();
    prop_assert_eq!(found, expected);
    check_ballots(world, history)?;
    check_entries(world, history)
}

/// Each publication of a decision shows the consents, or the silence, that its rule needs.
fn check_consents(history: &History) -> Result<(), TestCaseError> {
    for leaf in 0..history.state.public_log().size() {
        let bytes = history.state.publication(leaf).unwrap();
        let publication = Publication::from_bytes(bytes).unwrap();
        prop_assert_eq!(publication.to_bytes(), bytes);
        let DecidedBy::Ballot(decided) = publication.by else { continue };
        let all = decided.electorate.len();
        let yes = decided.consents.len();
        match decided.procedure {
            PublishedProcedure::Rule(Rule::Unanimity) => prop_assert!(yes == all && all > 0),
            PublishedProcedure::Rule(Rule::Quorum(f)) => {
                prop_assert!(yes > 0 && yes * f.denominator as usize >= all * f.numerator as usize);
            }
            PublishedProcedure::Rule(Rule::NoObjection(s)) => {
                let present = decided.silent.len();
                prop_assert!(present > 0 && present + decided.absent.len() == all);
                prop_assert!(present * s.presence.denominator as usize >= all * s.presence.numerator as usize);
                let ballot = history.ballot(decided.ballot);
                let silence = ballot.silence().unwrap();
                prop_assert!(silence.notice_over && silence.standing_holds().next().is_none());
                prop_assert!(ballot.count(Choice::No) == 0);
            }
            PublishedProcedure::ReverseSilence { .. } | PublishedProcedure::EarlyDelisting => {
                let is_delisting = matches!(publication.event, PublishedEvent::Delisted { .. });
                prop_assert!(is_delisting);
            }
        }
    }
    Ok(())
}

fn check_exports(world: &World, history: &History) -> Result<(), TestCaseError> {
    let cosigners = world.cosigners();
    let agreed = cosigners.len() >= Genesis::cosigners_needed(world.voters().len());
    for depth in [Depth::Public, Depth::Members] {
        if cosigners.is_empty() {
            continue;
        }
        let export = history.export(depth, &cosigners);
        // Too few founders may be left for a reader that knows only them.
        let (bytes, genesis) = (export.to_bytes(), &history.federation.genesis);
        match ListExport::verify_from(&mut bytes.as_slice(), genesis, &KnownVoterRule::OWN_NODE, &in_memory) {
            Ok(verified) => {
                prop_assert!(agreed);
                prop_assert_eq!(verified.list.entries().len(), world.entries.len());
                for expected in &world.entries {
                    let found = verified.list.get(&expected.id).unwrap();
                    let measures: Vec<_> = found
                        .measures
                        .iter()
                        .map(|(m, measure, e)| (*m, measure.id.to_string(), e.is_some()))
                        .collect();
                    prop_assert_eq!(&measures, &expected.measures);
                }
            }
            Err(UnprovenExport::NotAgreed { .. }) => prop_assert!(!agreed),
            Err(other) => prop_assert!(false, "{other}"),
        }
    }
    Ok(())
}

/// A federation of `count` members, with a rule for each kind of ballot and keys for new members.
fn federation(version: u32, count: usize, rules: &[usize]) -> Federation {
    let mut federation = Federation::with(count, |document| {
        let mut all = Rules { reverse_silence_days: 20, ..Rules::uniform(Rule::Unanimity) };
        for (kind, rule) in BallotKind::ALL.into_iter().zip(rules) {
            let known = if version == 1 { RULES.len() - 1 } else { RULES.len() };
            all.set(kind, RULES[*rule % known].parse().unwrap());
        }
        document.rules = all;
        document.rules_version = version;
    });
    federation.keys.extend(NEWCOMERS.iter().map(|(code, n)| (member(code), MemberKeys::of(*n))));
    federation
}

/// Whether a node must answer as it did the first time: the last accepted command with this id had the same envelope,
/// and the id is still known.
fn is_repetition(world: &World, accepted: &[Attempt], attempt: &Attempt) -> bool {
    let last = accepted.iter().rfind(|other| other.command.id() == attempt.command.id());
    last.is_some_and(|last| last.submission.envelope == attempt.submission.envelope)
        && world.knows(attempt.command.id())
}

/// Applies every act to both, and compares them after each.
fn compare(federation: &Federation, acts: &[(Act, Fault)]) -> Result<History, TestCaseError> {
    let mut history = History::new(federation.clone());
    let mut author = Author { federation, made: Vec::new(), ballots: Vec::new() };
    let mut accepted: Vec<Attempt> = Vec::new();
    let mut erased: Vec<Hex32> = Vec::new();
    let mut world = World::after(&federation.genesis, &[]);
    for (act, fault) in acts {
        let made = author.make(act, *fault, world.now, |member, ballot| {
            let standing = world.ballot(ballot).map(|b| b.standing()).unwrap_or_default();
            standing.into_iter().find(|v| v.member == member).map(|v| v.command_id)
        });
        // These are many attestations that change little, so compare only at the end.
        if let Act::Live { .. } = act {
            for attempt in made {
                let result = history.apply(&attempt.submission);
                prop_assert_eq!(result.is_ok(), world.accepts(&attempt.command), "{:?}: {:?}", attempt, result);
                let Ok(done) = result else { continue };
                erased.extend(texts_erased(&done));
                world.apply(&attempt.command);
                accepted.push(attempt);
            }
            check_agreement(&world, &history, &erased)?;
            continue;
        }
        for attempt in made {
            let before = history.snapshot();
            let checked = crate::list::check_submission(federation.genesis.federation(), &attempt.submission);
            let would_count = checked.is_ok_and(|checked| history.state.would_count(&checked));
            let result = history.apply(&attempt.submission);
            // `would_count` must predict what applying the command does.
            let counted = attempt.command.ballot().is_some()
                && result.as_ref().is_ok_and(|done| {
                    !done.repeated && !done.events.iter().any(|event| matches!(event, Event::Equivocated(..)))
                });
            prop_assert_eq!(would_count, counted, "{:?}: {:?}", attempt, result);
            let repeats = is_repetition(&world, &accepted, &attempt);
            // A wrong text is refused even if the envelope was accepted before: the accepted one had the right text.
            let expected = repeats || !attempt.fault.is_plain() && world.accepts(&attempt.command);
            prop_assert_eq!(result.is_ok(), expected, "{:?}: {:?}", attempt, result);
            match result {
                Ok(done) if done.repeated => {
                    prop_assert!(repeats);
                    prop_assert_eq!(history.snapshot(), before);
                }
                Ok(done) => {
                    let is_new = accepted.iter().all(|other| other.submission.envelope != attempt.submission.envelope);
                    prop_assert!(is_new, "a command takes effect once: {:?}", attempt);
                    erased.extend(texts_erased(&done));
                    world.apply(&attempt.command);
                    accepted.push(attempt);
                    check_agreement(&world, &history, &erased)?;
                }
                Err(_) => prop_assert_eq!(history.snapshot(), before),
            }
        }
    }
    let told: Vec<_> = accepted.iter().map(|attempt| attempt.command.clone()).collect();
    prop_assert_eq!(World::after(&federation.genesis, &told).ballots.len(), world.ballots.len());
    check_consents(&history)?;
    check_exports(&world, &history)?;
    // On another node, and again on the same node.
    let mut replayed = history.replayed();
    prop_assert_eq!(Snapshot::from(&replayed), history.snapshot());
    for attempt in &accepted {
        let repeated = replayed.apply(&attempt.submission).ok().map(|done| done.repeated);
        prop_assert_eq!(repeated, is_repetition(&world, &accepted, attempt).then_some(true), "{:?}", attempt);
    }
    prop_assert_eq!(Snapshot::from(&replayed), history.snapshot());
    check_restored(&history);
    Ok(history)
}

#[test]
fn the_second_implementation_knows_the_newest_rules() {
    assert_eq!(NEWEST_RULES, ListState::SUPPORTED_RULES, "model the new rules in world.rs");
}

#[test]
fn both_agree_on_which_version_of_the_rules_can_be_tabled() {
    for (version, next, supports, is_tabled) in [
        (1, 2, 2, true),
        (1, 3, 3, false),
        (2, 2, 3, false),
        (2, 3, 2, false),
        (2, 3, 3, true),
        (3, 4, 3, false),
        (3, 4, 4, true),
        (4, 5, 4, false),
    ] {
        let acts = [
            Act::Pass { minutes: 5 },
            Act::Attest { who: 1, seconds: 120, supports },
            Act::Table { who: 2, motion: Tried::Raise(next) },
        ];
        let history = compare(&federation(version, 4, &[]), &acts.map(|act| (act, Fault::None))).unwrap();
        assert_eq!(history.state.ballots().count() == 1, is_tabled, "{version} to {next}, one supports {supports}");
    }
}

/// Random members seldom adopt a raise, so this history has one, with a ballot that stays open for months.
#[test]
fn both_agree_on_which_ids_are_forgotten_after_the_raise_to_version_three() {
    let yes = |who| Act::Vote { who, ballot: 0, choice: Choice::Yes, replaces: Replaces::Nothing };
    let days = |days: i64| Act::Pass { minutes: days * 24 * 60 };
    let mut acts = vec![Act::Pass { minutes: 5 }, Act::Table { who: 0, motion: Tried::List(0) }, yes(0), days(40)];
    acts.extend([Act::Table { who: 0, motion: Tried::Raise(3) }, yes(0), yes(1)]);
    for pause in [0, 1, 29, 1, 40] {
        acts.push(days(pause));
        acts.extend((0..14).map(|which| Act::Repeat { which }));
    }
    let mut acts: Vec<_> = acts.into_iter().map(|act| (act, Fault::None)).collect();
    // Another command may have a forgotten id.
    acts.push((Act::Table { who: 1, motion: Tried::List(0) }, Fault::IdOf(0)));
    let history = compare(&federation(2, 2, &[]), &acts).unwrap();
    assert_eq!((history.state.rules_version(), history.state.ballots().count()), (3, 3));
}

fn motions_on_two_entries() -> impl Strategy<Value = Tried> {
    let grounds = prop::sample::select(vec![Ground::Death, Ground::CourtAnnulment]);
    prop_oneof![
        4 => (1..3_u32, 1..50_u64).prop_map(|(entry, proposal)| Tried::Amend(entry, proposal)),
        4 => (1..3_u32, grounds).prop_map(|(entry, ground)| Tried::Delist(entry, ground)),
        5 => (1..3_u32, 0..3_u32).prop_map(|(entry, count)| Tried::Erase(entry, count)),
        1 => Just(Tried::Merge(1, 2)),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: tries(96), ..ProptestConfig::default() })]

    #[test]
    fn the_list_follows_from_the_accepted_commands(
        version in 1..=NEWEST_RULES,
        count in 1..=7_usize,
        rules in prop::collection::vec(0..RULES.len(), BallotKind::ALL.len()),
        acts in attempts(),
    ) {
        compare(&federation(version, count, &rules), &acts)?;
    }

    /// Random members seldom decide twice on one entry, so these two do little else, before and after a raise.
    #[test]
    fn ballots_on_the_same_entries_end_alike(
        steps in prop::collection::vec((0..2_usize, motions_on_two_entries(), prop::option::of(0..3_usize)), 4..14),
        raised_at in 0..4_usize,
    ) {
        let yes = |who, ballot| Act::Vote { who, ballot, choice: Choice::Yes, replaces: Replaces::Nothing };
        let all_vote = |ballot| [yes(0, ballot), yes(1, ballot)];
        let (mut steps, mut acts) = (steps, vec![Act::Pass { minutes: 5 }]);
        steps.insert(raised_at, (0, Tried::Raise(4), Some(0)));
        for (who, motion, ballot) in [0, 1].map(|who| (who, Tried::List(0), Some(0))).into_iter().chain(steps) {
            acts.push(Act::Table { who, motion });
            acts.extend(ballot.into_iter().flat_map(all_vote));
        }
        let history = compare(&federation(3, 2, &[]), &Vec::from_iter(acts.into_iter().map(|act| (act, Fault::None))))?;
        prop_assert_eq!((history.state.rules_version(), history.state.entry_count()), (4, 2));
    }

    #[test]
    fn a_minority_does_not_move_list_time(
        count in 3..=7_usize,
        liars in any::<prop::sample::Index>(),
        honest in prop::collection::vec((any::<prop::sample::Index>(), 1..10_000_i64), 0..20),
        lies in prop::collection::vec((any::<prop::sample::Index>(), -100_000_000_000..100_000_000_000_i64, 0..20_usize), 0..20),
    ) {
        let federation = Federation::new(count);
        let voters = federation.voters();
        // A minority: at least as many are honest.
        let liars = liars.index((count - 1) / 2) + 1;
        let (lying, truthful) = voters.split_at(liars);
        let start = federation.genesis.document().created;
        let mut history = History::new(federation.clone());
        let (mut now, mut latest) = (start, start);
        for (step, (who, minutes)) in honest.iter().enumerate() {
            for (liar, seconds, when) in &lies {
                if *when == step && let Some(time) = Timestamp::from_micros(start.as_micros() + seconds * 1_000_000) {
                    let serial = history.serial();
                    let submission = federation.attest(lying[liar.index(lying.len())], time, serial);
                    match history.apply(&submission) {
                        Ok(_) | Err(Refusal::TooSoon { .. }) => {}
                        Err(other) => prop_assert!(false, "{other}"),
                    }
                }
            }
            now = Timestamp::from_micros(now.as_micros() + minutes * 60_000_000).unwrap();
            let serial = history.serial();
            history.accept(&federation.attest(truthful[who.index(truthful.len())], now, serial));
            let before = std::mem::replace(&mut latest, history.state.list_time());
            prop_assert!(before <= latest, "list time never goes back");
            prop_assert!(latest <= now, "nor beyond what an honest member said has passed");
        }
    }
}

proptest! {
    // A day of attestations is hundreds of commands.
    #![proptest_config(ProptestConfig { cases: tries(16), ..ProptestConfig::default() })]

    /// The same if listings are decided by silence, and nodes are heard throughout some days and not others.
    #[test]
    fn silence_counts_only_for_members_that_could_speak(
        version in 1..=NEWEST_RULES,
        count in 1..=5_usize,
        listing in 3..RULES.len(),
        acts in days_of_silence(),
    ) {
        let mut rules = vec![0; BallotKind::ALL.len()];
        rules[0] = listing;
        compare(&federation(version, count, &rules), &acts)?;
    }
}
