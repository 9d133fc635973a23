use comity_client::Coded;
use comity_client::answer::Consequences;
use comity_core::list::{BallotAnswer, BallotId, EntryId, Hypothesis, Motion, Procedure, ReplacedKeys};
use comity_core::members::rule::{self, Rule};
use comity_core::testing::{Federation, History, member, proposal_id, roster_member};

use super::*;
use crate::list::{consequences, motion};

const SNAPSHOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/pages/ballots/question.md");

/// Three members that decide unanimously, and two entries of the first member. The first entry has had two texts.
fn two_entries(rules_version: u32) -> (History, [EntryId; 2]) {
    let federation = Federation::with(3, |genesis| {
        genesis.rules = Federation::ruled(3, "unanimity").genesis.document().rules;
        genesis.rules_version = rules_version;
    });
    let mut history = History::new(federation);
    let proposer = history.federation.voters()[0];
    let entries = [history.list(proposer), history.list(proposer)];
    history.decide(proposer, Motion::Amend { entry: entries[0].clone(), proposal: proposal_id(proposer, 900) });
    (history, entries)
}

/// The rows of a ballot, as the last member to vote reads them: the others have voted for it, or else against it.
fn rows(history: &History, id: BallotId, state: &str, language: Language) -> String {
    let ballot = history.ballot(id);
    let question = Question {
        kind: BallotKind::from_word(ballot.motion.shown_kind()),
        annuls: ballot.motion.ground().is_some_and(Ground::annuls),
        is_former: history.state.former_entry(&ballot.motion).is_some(),
        is_reverse_silence: matches!(ballot.procedure, Procedure::ReverseSilence(_)),
    };
    let title = motion::in_words(language, &ballot.motion, "DOE, Ada");
    let procedure = if question.is_reverse_silence { ", reverse silence" } else { "" };
    let mut rows =
        format!("| **{title}** | {state}{procedure} | {} |\n", question.premise(language).unwrap_or_default());
    let reader = *ballot.electorate.iter().rfind(|voter| **voter != ballot.proposer).unwrap();
    for choice in [Choice::Yes, Choice::No, Choice::Abstain] {
        let mut voted = history.clone();
        for voter in ballot.electorate.iter().filter(|voter| **voter != reader && !ballot.votes.contains_key(voter)) {
            let opposes = question.is_reverse_silence && choice == Choice::No && *voter != ballot.proposer;
            let mut next = voted.clone();
            next.vote(*voter, id, if opposes { Choice::No } else { Choice::Yes });
            // The deciding vote is left to the reader.
            if next.ballot(id).is_open() {
                voted = next;
            }
        }
        let found = voted.state.consequences(reader, &Hypothesis::Answer(id, BallotAnswer::Vote { choice }));
        let found =
            Consequences(found.into_iter().map(|code| Coded { code: Some(code), english: String::new() }).collect());
        // A deadline would be written in this machine's time zone.
        let effect = found.adopts_now().map(|_| consequences::in_words(language, &found)).unwrap_or_default();
        let meaning = format!("{} {effect}", question.meaning(language, choice));
        rows.push_str(&format!("| | {} | {} |\n", question.label(language, choice), meaning.trim()));
    }
    rows
}

/// Each ballot that the rules accept, with the state of its entry.
fn every_ballot() -> Vec<(History, BallotId, &'static str)> {
    let (listed, [entry, other]) = two_entries(comity_core::list::ListState::SUPPORTED_RULES);
    let [proposer, second, target] = listed.federation.voters().try_into().unwrap();
    let after = |motion| {
        let mut history = listed.clone();
        history.decide(second, motion);
        history
    };
    let delist = |ground| Motion::Delist { entry: entry.clone(), ground };
    let merge = Motion::Merge { entry: entry.clone(), into: other };
    // Its nodes attest that they support newer rules.
    let (mut older, _) = two_entries(1);
    older.live(&[proposer, second, target], "2026-11-23T10:00:00Z");
    let mut ballots = Vec::new();
    let mut table = |history: &History, by, motion, state| {
        let mut history = history.clone();
        let (submission, id) = history.federation.motion(by, motion, 901);
        let is_accepted = history.apply(&submission).is_ok();
        ballots.extend(is_accepted.then_some((history, id, state)));
        is_accepted
    };
    for (state, history) in [
        ("listed", listed.clone()),
        ("delisted", after(delist(Ground::Death))),
        ("annulled", after(delist(Ground::MistakenIdentity))),
        ("merged", after(merge.clone())),
    ] {
        table(&history, second, Motion::Amend { entry: entry.clone(), proposal: proposal_id(second, 901) }, state);
        table(&history, second, merge.clone(), state);
        table(&history, second, Motion::EraseTexts { entry: entry.clone(), count: 1 }, state);
        for ground in [Ground::CriteriaNoLongerMet, Ground::MistakenIdentity] {
            table(&history, second, delist(ground), state);
            table(&history, proposer, delist(ground), state);
        }
    }
    let row = roster_member(60, member("NZ"));
    let keys = Box::new(ReplacedKeys {
        decision_key: row.decision_key,
        node_key: row.node_key,
        recovery_key: row.recovery_key,
        roots_pem: row.roots_pem.clone(),
        endpoint: row.endpoint.clone(),
        incarnation: 1,
    });
    let quorum: Rule = "quorum(2/3)".parse().unwrap();
    for (history, motion) in [
        (&listed, Motion::List { proposal: proposal_id(second, 901) }),
        (&listed, Motion::Admit { member: Box::new(row) }),
        (&listed, Motion::Suspend { target }),
        (&after(Motion::Suspend { target }), Motion::Readmit { target }),
        (&listed, Motion::Expel { target }),
        (&listed, Motion::ReplaceKeys { target, keys }),
        (&listed, Motion::ChangeRule { kind: rule::BallotKind::List, rule: quorum }),
        (&older, Motion::RaiseVersion { version: 2 }),
    ] {
        assert!(table(history, second, motion.clone(), "no entry"), "{motion:?}");
    }
    ballots
}

#[test]
fn every_motion_has_the_title_and_the_answers_of_the_snapshot() {
    let ballots = every_ballot();
    for kind in rule::BallotKind::ALL {
        assert!(ballots.iter().any(|(history, id, _)| history.ballot(*id).motion.kind() == kind), "{kind:?}");
    }
    let mut page = "Generated by `question_tests.rs` with `COMITY_WRITE_PAGES=1`. Read every change.\n".to_owned();
    for language in Language::ALL {
        page.push_str("\n| motion | entry, or answer | words |\n|---|---|---|\n");
        page.extend(ballots.iter().map(|(history, id, state)| rows(history, *id, state, language)));
    }
    if std::env::var_os("COMITY_WRITE_PAGES").is_some() {
        std::fs::write(SNAPSHOT, &page).unwrap();
    }
    assert_eq!(page, std::fs::read_to_string(SNAPSHOT).unwrap());
}
