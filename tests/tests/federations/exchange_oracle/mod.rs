//! After an exchange, a member's node holds exactly what a simple oracle says it may see, whatever its partners do, in
//! any order, and wherever a connection is cut.
//!
//! `PROPTEST_CASES` says how many cases are drawn.

mod cluster;
mod connection;
mod documents;
mod oracle;
mod plan;
mod play;
mod suspension;

use oracle::Marking;
use plan::{Case, End, Rule, Step};
use proptest::prelude::any;
use proptest::sample::Index;
use proptest::strategy::{Strategy as _, ValueTree as _};
use proptest::test_runner::{Config, TestRunner};

/// The number of cases if `PROPTEST_CASES` is not set.
const CASES: u32 = 20;

#[test]
#[ignore = "slow"]
fn a_partner_holds_after_each_exchange_exactly_what_it_may_see() {
    let mut config = Config { failure_persistence: None, ..Config::default() };
    if std::env::var_os("PROPTEST_CASES").is_none() {
        config.cases = comity_core::testing::tries(CASES);
    }
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
    let mut runner = TestRunner::new(config);
    let outcome = runner.run(&plan::case(), |case| {
        runtime.block_on(play::play(&case));
        Ok(())
    });
    if let Err(error) = outcome {
        panic!("{error}");
    }
}

/// A fixed index, for cases with only one record.
fn first() -> Index {
    any::<Index>().new_tree(&mut TestRunner::deterministic()).unwrap().current()
}

/// Plays rounds with one French record that is shared with Germany under this policy.
async fn play_one_record(policy: Vec<Rule>, rounds: Vec<Vec<Step>>) {
    let french = Marking { tier: 3, to: [1].into(), tiger: false, orcon: false, handling: "free", wording: true };
    let begin = vec![
        Step::Draft { by: 0, kind: "proposal", marking: french, links: Vec::new() },
        Step::Share { record: first(), with: vec![1], end: End::Never },
    ];
    let mut rounds = rounds;
    rounds.first_mut().unwrap().splice(0..0, begin);
    Box::pin(play::play(&Case { policies: vec![((0, 1), policy)], rounds })).await;
}

/// A table of equivalences that changed during a member's suspension applies to that member after its readmission.
#[tokio::test(flavor = "multi_thread")]
async fn the_current_equivalences_apply_to_a_readmitted_member() {
    let away = |suspended| vec![Step::Restart { wording_counts: true, suspended }];
    play_one_record(vec![Rule::everything()], vec![vec![], away(Some(1)), away(None)]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_record_that_is_recalled_in_transit_is_not_stored() {
    let recall = Step::Recall { record: first() };
    play_one_record(vec![Rule::everything()], vec![vec![Step::Cut { arrive: 0 }, recall]]).await;
}

/// France's node is a released one at first. It is upgraded and goes back: with the record stored, and with it on the way.
#[tokio::test(flavor = "multi_thread")]
async fn a_partner_holds_a_newer_record_only_while_it_reads_its_version() {
    let version = |is_upgraded| Step::Version { member: 0, is_upgraded };
    let request = vec![
        Step::Policy { by: 1, party: 0, rules: vec![Rule::everything()] },
        Step::RequestDelisting { copy: first() },
    ];
    let cut = || Step::Cut { arrive: 0 };
    let rounds = vec![
        vec![],
        request,
        vec![Step::Restart { wording_counts: false, suspended: None }, version(true)],
        vec![version(false)],
        vec![version(true), cut(), version(false), cut()],
        vec![version(true)],
    ];
    play_one_record(vec![Rule::everything()], rounds).await;
}

/// The late page has an upsert whose number has become a retraction meanwhile.
#[tokio::test(flavor = "multi_thread")]
async fn a_record_that_arrives_after_its_retraction_is_retracted_again() {
    let cut = || Step::Cut { arrive: 0 };
    let withdraw = Step::Withdraw { record: first() };
    play_one_record(vec![Rule::everything()], vec![vec![cut(), withdraw, cut()]]).await;
}

/// From the moment at which a policy ends, it neither permits nor forbids anything.
#[tokio::test(flavor = "multi_thread")]
async fn the_end_of_a_policy_takes_effect_automatically() {
    let forbidden = vec![Rule::everything(), Rule::nothing(End::Soon)];
    play_one_record(forbidden, vec![vec![], vec![Step::Wait], vec![]]).await;
    let ends = Step::Policy { by: 0, party: 1, rules: vec![Rule::everything_until(End::Soon)] };
    play_one_record(vec![Rule::everything()], vec![vec![], vec![ends], vec![Step::Wait]]).await;
}

/// First a policy ends, which changes nothing. Then the share ends.
#[tokio::test(flavor = "multi_thread")]
async fn a_share_that_ends_after_a_policy_ended_is_retracted() {
    let policy = vec![Rule::everything(), Rule::everything_until(End::Soon)];
    let again = Step::Share { record: first(), with: vec![1], end: End::Later };
    play_one_record(policy, vec![vec![again], vec![Step::Wait], vec![Step::Wait], vec![]]).await;
}
