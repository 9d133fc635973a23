//! How a member votes, from a random number below 100.

use comity_core::list::Choice;

pub(super) fn choose(roll: u64) -> Choice {
    match roll {
        0..70 => Choice::Yes,
        70..85 => Choice::No,
        _ => Choice::Abstain,
    }
}
