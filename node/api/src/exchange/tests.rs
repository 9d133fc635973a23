//! Random sequences of all that can happen to a share, on three nodes in this process. After each step, what partners
//! hold, what the originator is told and what the last preview promised must agree with a model of the manual.

mod conversation;
mod model;
mod nodes;
mod people;
mod run;
mod steps;

use comity_core::sharing::release::ReleaseLevel;
use proptest::prelude::*;
use proptest::test_runner::Config;

use self::run::{resume, run};
use self::steps::Request::{Grant, Policy, Recall, Share, TakeBack};
use self::steps::Step::{
    Backup, ClockJumps, CutOrMendLine, Decide, Edit, Erase, EraseGrants, HourPasses, MergeLateErasures,
    PartyLosesStore, Restore, SuspendOrReadmit, Withdraw,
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
    #[ignore = "slow; needs zstd"]
    fn partners_hold_what_the_manual_says_after_any_steps(saved_run in saved_run(), steps in steps::sequence(30)) {
        match saved_run {
            None => drop(run(&steps)),
            Some(name) => resume(name, &steps),
        }
    }
}

/// One sequence in four goes on from a saved run, and so restores a backup of an older schema.
fn saved_run() -> impl Strategy<Value = Option<&'static str>> {
    proptest::option::weighted(0.25, proptest::sample::select(&comity_testkit::SAVED_RUNS[..])).no_shrink()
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
    let wider = Policy { party: 0, policy: steps::Policy::always(Some(ReleaseLevel::ReadSources)), is_hidden: false };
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

/// The hour at which the first party's copy of the first record ends. `None` if it has no copy.
fn end_of_copy(steps: &[steps::Step]) -> Option<Option<steps::Hour>> {
    run(steps).parties[0].holds[0].map(|held| held.terms.until)
}

#[test]
fn a_share_that_was_extended_after_the_backup_keeps_its_later_end_until_people_decide() {
    let extended = [Decide(Share(FIRST, Some(1))), Backup, Decide(Share(FIRST, Some(3))), RESTORE];
    assert_eq!(end_of_copy(&[&extended[..], &[HourPasses]].concat()), Some(Some(3)));
    assert_eq!(end_of_copy(&[&extended[..], &[Backup, RESTORE]].concat()), Some(Some(3)));
    assert_eq!(end_of_copy(&[&extended[..], &[Decide(Share(FIRST, Some(2)))]].concat()), Some(Some(2)));
    assert_eq!(end_of_copy(&[&extended[..], &[Decide(TakeBack(FIRST))]].concat()), None);
}

#[test]
fn a_share_that_was_taken_back_renewed_and_then_extended_keeps_its_later_end() {
    let renewed = [Decide(Share(FIRST, Some(1))), Backup, Decide(TakeBack(FIRST)), Decide(Share(FIRST, Some(2)))];
    assert_eq!(end_of_copy(&[&renewed[..], &[Decide(Share(FIRST, Some(3))), RESTORE]].concat()), Some(Some(3)));
}

#[test]
fn a_copy_does_not_outlast_a_renewal_that_it_has_missed() {
    let extended = [Decide(Share(FIRST, Some(1))), Backup, Decide(Share(FIRST, None)), CutOrMendLine(0)];
    let renewed = [Decide(TakeBack(FIRST)), Decide(Share(FIRST, Some(3)))];
    let late = [Restore { has_erasures: false }, CutOrMendLine(0), MergeLateErasures];
    for restored in [&[RESTORE, CutOrMendLine(0)][..], &late] {
        assert_eq!(end_of_copy(&[&extended[..], &renewed, restored].concat()), Some(Some(1)));
    }
}

#[test]
fn a_clock_that_jumps_ahead_and_back_costs_no_share() {
    let for_an_hour = Decide(Share(FIRST, Some(1)));
    assert_eq!(end_of_copy(&[for_an_hour, ClockJumps]), Some(Some(1)));
}

#[test]
fn what_was_erased_does_not_return_with_a_backup() {
    let late = [Restore { has_erasures: false }, MergeLateErasures];
    for restored in [&[RESTORE][..], &late] {
        let replaced = [Decide(Grant(FIRST, None)), Backup, Decide(Share(FIRST, Some(3))), EraseGrants];
        let model = run(&[&replaced[..], restored].concat());
        assert!(model.is_grant_erased(4));
        assert!(model.parties[0].holds[0].is_some());
        let model = run(&[&[Decide(Share((1, 0), None)), Backup, Erase(1)], restored].concat());
        assert!(model.is_erased(1));
    }
}

#[test]
#[ignore = "needs zstd"]
fn each_saved_run_goes_on_after_a_restore_of_its_older_backup() {
    for name in comity_testkit::SAVED_RUNS {
        resume(name, &[Decide(TakeBack((1, 0))), RESTORE, HourPasses]);
    }
}
