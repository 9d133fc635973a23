//! A model test of records, approvals, recalls, requests for assistance and dossiers on two real nodes. After each step
//! of a random sequence, people of several clearances make every reading call, and all of this must hold:
//!
//! - nobody gets a text or an id that they are not cleared for, or that two people and the policy did not release;
//! - a step that is hidden from a person changes none of their answers, times aside;
//! - a mirror that is kept from a person's feed equals their list, and no hidden step moves its cursor;
//! - whoever got a text is in `who-saw`;
//! - what was taken back reaches no partner and no dossier;
//! - whatever a partner can read, the originator's "who has it" shows, also during a suspension;
//! - nobody gets a text of an erased record;
//! - a decided approval shows no other text than the decided one.
//!
//! `PROPTEST_CASES` says how many sequences are drawn, and `PROPTEST_MAX_SHRINK_TIME` for how many milliseconds a
//! failing one is made shorter.

mod answer;
mod calls;
mod checks;
mod documents;
mod follower;
mod ministries;
mod model;
mod plan;
mod play;
mod rules;
mod tabled;

use plan::{Actor, Decision, Edit, Kind, Level, Marking, Policy, Request, Sequence, Step, Target};
use proptest::test_runner::{Config, TestCaseError, TestRunner};

/// The number of sequences if `PROPTEST_CASES` is not set.
const SEQUENCES: u32 = 12;
const SHRINK_TIME_MS: u32 = 300_000;

#[test]
#[ignore = "slow"]
fn no_order_of_steps_shows_anybody_more_than_the_model_allows() {
    let mut config = Config { failure_persistence: None, ..Config::default() };
    if std::env::var_os("PROPTEST_CASES").is_none() {
        config.cases = comity_core::testing::tries(SEQUENCES);
    }
    if config.max_shrink_time == 0 {
        config.max_shrink_time = SHRINK_TIME_MS;
    }
    config.max_shrink_iters = config.max_shrink_iters.min(1_000);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let mut runner = TestRunner::new(config);
    let outcome =
        runner.run(&plan::sequence(), |it| runtime.block_on(play::play(&it)).map(drop).map_err(TestCaseError::fail));
    if let Err(error) = outcome {
        panic!("{error}\n{runner}");
    }
}

/// Random sequences would pass even if the nodes refused a call every time.
#[tokio::test]
#[ignore = "slow"]
async fn every_covered_call_succeeds_in_one_sequence() {
    let marking = Marking { level: Level::LOWEST, is_releasable: true };
    let draft = |member, kind| Step::Draft(member, kind, marking, vec![Target::Entry], Actor::Head);
    let decided = |request, decision| Step::Request(request, Actor::Head, Some((decision, Actor::Head)));
    let approved = |request| decided(request, Decision::Approve);
    let steps = vec![
        draft(0, Kind::Incident),
        draft(0, Kind::Evidence),
        Step::Edit(0, Edit::Link(Target::Record(0)), Actor::Head),
        approved(Request::Dossier { member: 0, with_sources: Some(0), add: None, leave_out: None }),
        Step::WriteDossier(0, Actor::Head),
        draft(1, Kind::Inquiry),
        approved(Request::Share(vec![0])),
        approved(Request::Answer { inquiry: 0, records: vec![0] }),
        approved(Request::Retain(1)),
        Step::SuspendOrReadmit,
        Step::Edit(1, Edit::Text, Actor::Head),
        approved(Request::TakeBack { records: vec![1], is_all: true }),
        Step::Restart { member: 1, is_killed: true },
        Step::SuspendOrReadmit,
        approved(Request::Recall(1)),
        decided(Request::CannotComply(0), Decision::Withdraw),
        Step::Withdraw(0, Actor::Head),
        approved(Request::Erase(0)),
        Step::Restart { member: 0, is_killed: true },
    ];
    let sequence = Sequence { clearances: [[Level::LOWEST; 2]; 2], policies: [Policy::EVERYTHING; 2], steps };
    let answered = play::play(&sequence).await.unwrap_or_else(|fault| panic!("{fault}"));
    assert_eq!(answered, calls::covered());
}

#[tokio::test]
#[ignore = "slow"]
async fn whoever_decides_a_share_of_several_records_is_logged_for_the_title_in_the_answer() {
    let marking = Marking { level: Level::LOWEST, is_releasable: true };
    let draft = || Step::Draft(0, Kind::Evidence, marking, vec![Target::Entry], Actor::Head);
    let share = Step::Request(Request::Share(vec![0, 1]), Actor::Head, Some((Decision::Approve, Actor::Head)));
    let steps = vec![draft(), draft(), share];
    let sequence = Sequence { clearances: [[Level::LOWEST; 2]; 2], policies: [Policy::EVERYTHING; 2], steps };
    play::play(&sequence).await.unwrap_or_else(|fault| panic!("{fault}"));
}
