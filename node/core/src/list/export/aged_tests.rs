//! Exports of a federation with more than a segment of commands.

use std::io::BufReader;
use std::sync::LazyLock;

use crate::list::export::repeated_ids::in_memory;
use crate::list::export::{
    ExportedState, KnownVoterRule, ListExport, ReplayedList, StateUse, UnprovenExport, UnprovenState,
};
use crate::list::{ListState, Motion, Refusal, SEGMENT_COMMANDS};
use crate::members::member::MemberId;
use crate::signatures::checkpoint::Checkpoint;
use crate::signatures::merkle::{leaf_hash, root_of};
use crate::testing::{Depth, Federation, History, member};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

const STATE: usize = SEGMENT_COMMANDS as usize;

/// Five founders under rules 2. They list an entry, suspend one of them and raise the rules to 3. After the state they list another one.
struct Aged {
    history: History,
    state: ListState,
    suspended: MemberId,
}

static AGED: LazyLock<Aged> = LazyLock::new(|| {
    let mut history = History::new(Federation::with(5, |document| document.rules_version = 2));
    let suspended = history.federation.voters().into_iter().rfind(|voter| *voter != member("FR")).unwrap();
    history.list(member("FR"));
    history.decide(member("FR"), Motion::Suspend { target: suspended });
    attest_until(&mut history, 100);
    history.decide(member("FR"), Motion::RaiseVersion { version: 3 });
    attest_until(&mut history, STATE);
    let state = history.state.clone();
    history.decide(member("FR"), Motion::Readmit { target: suspended });
    history.list(member("FR"));
    Aged { history, state, suspended }
});

/// The voters attest in turn, until the log has so many commands.
fn attest_until(history: &mut History, commands: usize) {
    let voters: Vec<MemberId> = history.state.roster().voters().keys().copied().collect();
    for leaf in history.accepted.len()..commands {
        let time = history.federation.genesis.document().created.as_micros() + (leaf as i64 + 1) * 60_000_000;
        let serial = history.serial();
        let attestation =
            history.federation.attest(voters[leaf % voters.len()], Timestamp::from_micros(time).unwrap(), serial);
        history.accept(&attestation);
    }
}

fn voters_at_state() -> Vec<MemberId> {
    AGED.state.roster().voters().keys().copied().collect()
}

fn contents(state: &ListState) -> String {
    String::from_utf8(state.to_state_bytes().unwrap()).unwrap()
}

fn state_note(contents: &str, size: u64, cosigners: &[MemberId]) -> String {
    let (federation, root) = (&AGED.history.federation, Hex32(crate::sha256(contents.as_bytes())));
    federation.cosigned(Checkpoint { origin: federation.genesis.state_origin(), size, root }, cosigners)
}

fn export(state: ExportedState) -> ListExport {
    let mut export = AGED.history.export(Depth::Members, &AGED.history.federation.voters());
    let commands = export.commands.as_mut().unwrap();
    commands.envelopes.drain(..if state.contents.is_some() { STATE } else { 0 });
    commands.state = Some(state);
    export
}

fn invitation(contents: String, cosigners: &[MemberId]) -> ListExport {
    export(ExportedState { checkpoint: state_note(&contents, SEGMENT_COMMANDS, cosigners), contents: Some(contents) })
}

fn replay(export: &ListExport) -> Result<ReplayedList, UnprovenExport> {
    let bytes = export.to_bytes();
    ListExport::replay_from(
        &mut BufReader::with_capacity(7, bytes.as_slice()),
        &AGED.history.federation.genesis,
        &KnownVoterRule::FOUNDERS,
        &in_memory,
    )
}

fn state_problem(export: &ListExport) -> UnprovenState {
    match replay(export).map(|list| list.agreed_commands) {
        Err(UnprovenExport::State(problem)) => problem,
        other => panic!("{other:?}"),
    }
}

#[test]
fn an_invitation_continues_from_a_cosigned_state() {
    let (history, invitation) = (&AGED.history, invitation(contents(&AGED.state), &voters_at_state()[..3]));
    let ReplayedList { state, start, agreed_commands, .. } = replay(&invitation).unwrap();
    assert_eq!((state.commands().root(), state.entry_count()), (history.state.commands().root(), 2));
    assert_eq!(agreed_commands, history.accepted.len() as u64);
    let start = start.unwrap();
    assert!(start.state.to_state_bytes() == AGED.state.to_state_bytes() && !start.voters_depend_on_silence);
    let verified = invitation.prove(&history.federation.genesis).unwrap();
    assert_eq!(verified.state_use, Some(StateUse::StartedFrom(SEGMENT_COMMANDS)));
    assert_eq!(verified.replayed, Some(agreed_commands - SEGMENT_COMMANDS));
    let public = ListExport::read_public(&mut invitation.to_bytes().as_slice()).unwrap();
    assert_eq!(public, ListExport { commands: None, ..invitation });
}

#[test]
fn a_minority_cannot_offer_a_false_state() {
    let (good, voters) = (contents(&AGED.state), voters_at_state());
    let too_few = UnprovenState::TooFewCosigners { found: 2, needed: 3 };
    // A member that was suspended at the state does not count, although it votes at the end.
    assert_eq!(state_problem(&invitation(good.clone(), &[voters[0], voters[1], AGED.suspended])), too_few);

    // The state names the two as its only voters.
    let mut forged = AGED.state.clone();
    forged.roster.members.retain(|member, _| voters[..2].contains(member));
    forged.roster.changed(SEGMENT_COMMANDS);
    assert_eq!(state_problem(&invitation(contents(&forged), &voters[..2])), too_few);
    assert_eq!(state_problem(&invitation(contents(&forged), &voters)), UnprovenState::OtherVoters);

    for other in [contents(&forged), good[..good.len() - 1].to_owned()] {
        let state = ExportedState { checkpoint: state_note(&good, SEGMENT_COMMANDS, &voters), contents: Some(other) };
        assert!(matches!(state_problem(&export(state)), UnprovenState::Digest { .. }));
    }
}

#[test]
fn a_state_must_fit_its_federation_its_position_and_the_publications() {
    let (good, voters) = (contents(&AGED.state), voters_at_state());
    let foreign = good.replacen(&AGED.state.genesis().federation().to_string(), &"0".repeat(64), 1);
    assert!(matches!(state_problem(&invitation(foreign, &voters)), UnprovenState::Invalid(_)));

    let misplaced =
        ExportedState { checkpoint: state_note(&good, 2 * SEGMENT_COMMANDS, &voters), contents: Some(good.clone()) };
    assert!(matches!(state_problem(&export(misplaced)), UnprovenState::Position { .. }));

    let mut older = AGED.state.clone();
    older.rules_version = 2;
    assert_eq!(state_problem(&invitation(contents(&older), &voters)), UnprovenState::OldRules(2));

    let mut edited = AGED.state.clone();
    edited.publications[0].1 = edited.publications[1].1.clone();
    assert_eq!(replay(&invitation(contents(&edited), &voters)).err(), Some(UnprovenExport::Replay));

    let mut shortened = invitation(good, &voters);
    shortened.commands.as_mut().unwrap().envelopes.pop();
    assert!(matches!(replay(&shortened), Err(UnprovenExport::Root { log: "command", .. })));
}

#[test]
fn an_auditor_compares_the_cosigned_state_with_all_commands() {
    let complete = |contents: &str| {
        export(ExportedState { checkpoint: state_note(contents, SEGMENT_COMMANDS, &voters_at_state()), contents: None })
    };
    let verified = ListExport::verify(&complete(&contents(&AGED.state)).to_bytes(), AGED.state.genesis()).unwrap();
    assert_eq!(verified.state_use, Some(StateUse::Compared(SEGMENT_COMMANDS)));
    assert_eq!(verified.replayed, Some(AGED.history.accepted.len() as u64));
    assert!(matches!(state_problem(&complete("another state")), UnprovenState::Digest { .. }));
}

#[test]
fn under_rules_2_an_id_is_found_again_after_the_state_has_forgotten_it() {
    let mut history = History::new(Federation::with(4, |document| document.rules_version = 2));
    attest_until(&mut history, STATE + 1);
    let (federation, voters) = (&history.federation, history.federation.voters());
    let mut export = history.export(Depth::Members, &voters);
    // A new time with the id of the first command.
    let first = crate::list::check_for_replay(federation.genesis.federation(), &history.accepted[0].envelope)
        .unwrap()
        .command()
        .id();
    let mut command = federation.attest_command(voters[0], "2027-01-01T00:00:00Z".parse().unwrap(), 0);
    if let crate::list::Command::AttestTime(attest) = &mut command {
        attest.command_id = first;
    }
    let commands = export.commands.as_mut().unwrap();
    commands.envelopes.push(String::from_utf8(federation.sign(&command, None).envelope).unwrap());
    let root = root_of(commands.envelopes.iter().map(|envelope| leaf_hash(envelope.as_bytes())));
    let (origin, size) = (federation.genesis.command_log_origin(), SEGMENT_COMMANDS + 2);
    commands.checkpoint = federation.cosigned(Checkpoint { origin, size, root }, &voters);
    let spent = UnprovenExport::Command { leaf: size - 1, refusal: Refusal::CommandIdSpent(first) };
    assert_eq!(ListExport::verify(&export.to_bytes(), &federation.genesis), Err(spent));
}
