//! The steps of the saved runs. Their archives guard the migration of shares, so they are not written again.

use comity_core::release::Action as View;
use comity_testkit::SAVED_RUNS;

use super::run::{resume, save};
use super::steps::Request::{Grant, Share, TakeBack};
use super::steps::Step::{Annul, Backup, CutOrMendLine, Decide, Edit, HourPasses, Restore, SuspendOrReadmit, Withdraw};
use super::steps::{Policy, Request, Step};

const RESTORE: Step = Restore { has_erasures: true };

fn policy(party: usize, view: Option<View>, is_hidden: bool) -> Step {
    Decide(Request::Policy { party, policy: Policy::always(view), is_hidden })
}

fn steps_of(saved_run: &str) -> Vec<Step> {
    let share = |pair, until| Decide(Share(pair, until));
    let grant = |pair, until| Decide(Grant(pair, until));
    let parts: &[&[Step]] = match saved_run {
        "caps" => &[
            &[share((0, 0), None), share((0, 1), None)],
            &[policy(0, Some(View::ReadSources), true), policy(1, Some(View::ReadSources), true)],
            &[Annul, share((0, 1), None), grant((1, 0), Some(3)), Edit(1), share((1, 1), Some(3)), Backup],
        ],
        "pauses" => &[
            &[share((0, 0), Some(3)), share((1, 0), None), CutOrMendLine(1), share((0, 1), None)],
            &[grant((1, 1), Some(3)), Backup, grant((0, 0), None), RESTORE, CutOrMendLine(1), Backup],
        ],
        "lost-copies" => &[
            &[share((0, 0), None), grant((0, 1), Some(3)), share((1, 0), None), Backup, Edit(0)],
            &[grant((0, 0), Some(3)), grant((1, 1), Some(3)), Restore { has_erasures: false }, Backup],
        ],
        "taken-back" => &[
            &[grant((0, 0), Some(3)), share((0, 1), None), share((1, 0), Some(1)), share((1, 1), None), Backup],
            &[Decide(TakeBack((0, 0))), Decide(TakeBack((0, 1))), grant((0, 1), None), HourPasses],
            &[SuspendOrReadmit(1), CutOrMendLine(1), RESTORE, Decide(TakeBack((1, 1)))],
        ],
        "withdrawn" => &[
            &[policy(0, None, false), share((0, 0), None), share((1, 1), Some(3)), Backup],
            &[policy(0, Some(View::Read), false), Withdraw(1), share((0, 1), None), RESTORE],
        ],
        _ => panic!("{saved_run} has no steps"),
    };
    parts.concat()
}

#[test]
#[ignore = "writes the saved runs"]
fn write_the_saved_runs() {
    for name in SAVED_RUNS {
        save(name, &steps_of(name));
    }
}

#[test]
#[ignore = "needs zstd"]
fn each_saved_run_goes_on_after_a_restore_of_its_backup() {
    for name in SAVED_RUNS {
        resume(name, &[Decide(TakeBack((1, 0))), RESTORE, HourPasses]);
    }
}
