//! For the tests of every crate: [`need`] declares what a test needs, and [`wait_until`] waits for a condition.
//!
//! It uses no other crate of the workspace, and no program for members uses it.
#![allow(clippy::panic, reason = "a test that cannot go on fails")]

mod data;
mod generated;
mod need;
mod saved_runs;
mod seed;
mod wait;

pub use data::{list_encoding, test_data};
pub use generated::assert_generated;
pub use need::{LAST_RELEASE, Need, need};
pub use saved_runs::{SAVED_RUNS, saved_runs_file, unpack_saved_run};
pub use seed::{SEED_VARIABLE, seed};
pub use wait::{Condition, PATIENCE, try_wait_until_blocking, wait_until, wait_until_blocking, wait_up_to};
