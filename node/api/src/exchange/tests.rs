//! Random sequences of all that can happen to a share, on three nodes in this process. After each step, what partners
//! hold, what the originator is told and what the last preview promised must agree with a model of the manual.

mod model;
mod nodes;
mod people;
mod run;
mod saved_runs;
mod steps;

use comity_core::release::Action as View;
use proptest::prelude::*;
use proptest::test_runner::Config;

use self::run::run;
use self::steps::Request::{Grant, Policy, Recall, Share, TakeBack};
use self::steps::Step::{
    Backup, CutOrMendLine, Decide, Edit, HourPasses, PartyLosesStore, Restore, SuspendOrReadmit, Withdraw,
};

const FIRST: steps::Pair = (0, 0);
const RESTORE: steps::Step = Restore { has_erasures: true };

/// `PROPTEST_CASES` asks for more sequences.
fn config() -> Config {
    let cases = std::env::var("PROPTEST_CASES").map_or(50, |cases| cases.parse().unwrap());
    Config { cases, failure_persistence: None, max_shrink_iters: 150, ..Config::default() }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    #[ignore = "slow"]
    fn partners_hold_what_the_manual_says_after_any_steps(steps in steps::sequence(30)) {
        run(&steps);
    }
}

#[test]
fn a_restore_pauses_other_terms_that_had_not_left_but_sends_an_earlier_end() {
    for unsent in [Grant(FIRST, None), Share(FIRST, None), Share(FIRST, Some(1))] {
        run(&[Decide(Share(FIRST, Some(3))), CutOrMendLine(0), Decide(unsent), Backup, RESTORE, CutOrMendLine(0)]);
    }
}

#[test]
fn what_people_take_back_reaches_a_suspended_party_across_a_restore() {
    let shared = [Decide(Share(FIRST, None)), SuspendOrReadmit(0)];
    run(&[&shared[..], &[RESTORE, Withdraw(0), Decide(TakeBack(FIRST))]].concat());
    for ending in [Decide(TakeBack(FIRST)), Withdraw(0), Decide(Recall(0))] {
        run(&[&shared[..], &[Backup, CutOrMendLine(0), ending, RESTORE, CutOrMendLine(0)]].concat());
    }
}

#[test]
fn a_paused_copy_ends_with_its_share_and_with_its_own_terms() {
    let shared = Decide(Share(FIRST, None));
    let for_an_hour = Decide(Grant(FIRST, Some(1)));
    run(&[shared, CutOrMendLine(0), for_an_hour, Backup, RESTORE, CutOrMendLine(0), HourPasses]);
    run(&[for_an_hour, Backup, shared, RESTORE, HourPasses]);
    run(&[shared, Backup, for_an_hour, RESTORE, HourPasses]);
}

#[test]
fn a_party_that_has_lost_a_paused_copy_is_no_holder() {
    let paused = [Decide(Share(FIRST, Some(3))), Backup, Decide(Grant(FIRST, None)), RESTORE];
    run(&[&paused[..], &[PartyLosesStore(0)]].concat());
    let wider = Policy { party: 0, policy: steps::Policy::always(Some(View::ReadSources)), is_hidden: false };
    let suspended = [Decide(Share(FIRST, None)), SuspendOrReadmit(0), Decide(wider)];
    run(&[&suspended[..], &[Backup, RESTORE, SuspendOrReadmit(0), PartyLosesStore(0)]].concat());
}

#[test]
fn terms_are_not_loosened_unshown_however_their_share_has_ended() {
    let plain = Decide(Share(FIRST, None));
    let granted = Decide(Grant(FIRST, Some(1)));
    run(&[granted, HourPasses, plain]);
    run(&[granted, Decide(TakeBack(FIRST)), plain]);
    run(&[plain, Backup, granted, RESTORE, Edit(0), plain]);
    run(&[plain, Backup, granted, CutOrMendLine(0), RESTORE, plain, CutOrMendLine(0), plain]);
}
