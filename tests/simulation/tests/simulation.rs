//! Tests that the invariants hold, that deliberate faults are found, and that a seed repeats exactly.

#![allow(
    clippy::unwrap_used,
    clippy::panic,
    clippy::print_stderr,
    reason = "a test that cannot go on fails, and says why"
)]

use std::ops::Range;

use comity_core::testing::tries;
use comity_core::values::fault::Fault;
use comity_simulation::{Failure, Plan, Report, run, run_seeds};

fn seeds(usual: u32) -> Range<u64> {
    1..1 + u64::from(tries(usual))
}

/// Prints a failure and the command that repeats it.
fn print_failure(voters: usize, more: &str) -> impl Fn(u64, &Result<Report, Failure>, f64) {
    move |seed, result, _| {
        if let Err(failure) = result {
            eprintln!("seed {seed}, {voters} voters: {failure}");
            eprintln!(
                "again: cargo run --profile test -p comity-simulation -F enabled --bin simulate -- --seed {seed} --voters {voters}{more} --trace"
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn invariants_hold_with_four_members() {
    let failed = run_seeds(seeds(50), |seed| Plan::new(seed, 4), false, print_failure(4, ""));
    assert!(failed.is_empty(), "{failed:?}");
}

#[test]
#[ignore = "slow"]
fn invariants_hold_with_seven_members() {
    let failed = run_seeds(seeds(6), |seed| Plan::new(seed, 7), false, print_failure(7, ""));
    assert!(failed.is_empty(), "{failed:?}");
}

/// Members are cut off, attest late and come back, and sometimes all are down. Each ballot follows the rules version of
/// its tabling.
#[test]
#[ignore = "slow"]
fn members_go_from_one_version_to_the_next() {
    let plan = |seed| Plan::new(seed, 4).across_versions();
    let failed = run_seeds(seeds(4), plan, false, print_failure(4, " --versions"));
    assert!(failed.is_empty(), "{failed:?}");
}

/// The only faults are cut links, for more than a minute.
#[test]
#[ignore = "slow"]
fn a_connected_majority_keeps_deciding() {
    let plan = |seed| Plan::new(seed, 5).with_lasting_cuts();
    let failed = run_seeds(seeds(8), plan, false, print_failure(5, " --cuts"));
    assert!(failed.is_empty(), "{failed:?}");
    // With this seed the leader reaches the others but none of them reaches it, so it has to ask them for what they
    // know.
    let failed = run_seeds(42..43, |seed| Plan::new(seed, 3), false, print_failure(3, ""));
    assert!(failed.is_empty(), "{failed:?}");
}

/// A seed gives the same trace, whether its runs are sequential or parallel.
#[test]
#[ignore = "slow"]
fn a_seed_repeats_itself() {
    let once = |seed| run(&Plan::new(seed, 4)).unwrap();
    let traces = [2, 4].map(|seed| {
        let first = once(seed);
        let (second, third) = std::thread::scope(|scope| {
            let second = scope.spawn(|| once(seed));
            let third = scope.spawn(|| once(seed));
            (second.join().unwrap(), third.join().unwrap())
        });
        assert_eq!(first, second, "seed {seed}");
        assert_eq!(first, third, "seed {seed}");
        first.trace
    });
    assert_ne!(traces[0], traces[1]);
}

/// The thorough run has 40 members: a seed takes minutes then, and does not repeat exactly.
#[test]
fn members_decide_at_real_distances_while_a_third_comes_and_goes() {
    let report = run(&Plan::new(1, 7).with_churn()).unwrap();
    assert!(report.entries > 0, "{report:?}");
}

#[test]
#[ignore = "slow"]
fn deliberate_faults_are_found() {
    let mut hold_without_fault = Vec::new();
    for fault in Fault::ALL.iter().filter(|fault| **fault != Fault::CommitWithoutQuorum) {
        // Lost writes are found soonest with three members, where two are a majority.
        let forgets = matches!(fault, Fault::ForgetVote | Fault::AnswerBeforeSync);
        let plan = |seed| match fault {
            _ if forgets => Plan::new(seed, 3).with_frequent_crashes(),
            Fault::CountTheUnheard => Plan::new(seed, 4).across_versions(),
            _ => Plan::new(seed, 4),
        };
        // The search begins at the seed that found it last, which saves minutes.
        let first = match fault {
            Fault::SkipSignatureCheck | Fault::ReplaceSilently | Fault::CountTheAbsent | Fault::CountTheUnheard => 2,
            Fault::HoldsHoldNothing => 6,
            Fault::ApplyTwice => 12,
            Fault::OnePersonIsEnough => 21,
            Fault::HearTheExpelled | Fault::KeepVotesOfTheExpelled => 24,
            Fault::AnswerBeforeSync => 50,
            Fault::ForgetVote => 69,
            _ => 1,
        };
        let search = |seeds| run_seeds(seeds, |seed| plan(seed).with_fault(Some(*fault)), true, |_, _, _| {});
        // That seed alone first: a search runs as many seeds at once as there are cores.
        let mut found = search(first..first + 1);
        if found.is_empty() {
            found = search(first + 1..first + 60);
        }
        let (seed, failure) = found.first().unwrap_or_else(|| panic!("{fault} was not found"));
        println!("{fault}: seed {seed}: {failure}");
        let without = plan(*seed);
        if !hold_without_fault.contains(&without) {
            assert_eq!(run(&without).err(), None, "{fault}: seed {seed} breaks something without it, too");
            hold_without_fault.push(without);
        }
    }
}

/// openraft itself detects this fault, and can end the whole process.
#[test]
#[ignore = "slow"]
fn a_commit_without_a_quorum_is_found() {
    let simulate = |seeds: &str, more: &[&str]| {
        let mut simulate = std::process::Command::new(env!("CARGO_BIN_EXE_simulate"));
        simulate.args(["--seeds", seeds, "--voters", "3"]).args(more).output().unwrap()
    };
    assert!(simulate(&tries(24).to_string(), &[]).status.success());
    // The search ends at the first seed that finds it.
    let found = simulate("24", &["--fault", "commit-without-quorum"]);
    let said = String::from_utf8_lossy(&[found.stdout, found.stderr].concat()).into_owned();
    // The process either ends with a panic, or reports the failure and continues.
    assert!(said.contains("panicked") || said.contains("FAILED"), "{said}");
}
