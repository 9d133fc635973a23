//! Several nodes in one process. The tests are one program, which saves compiling and linking.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]

mod archives;
mod catching_up;
mod federation;
mod membership;
mod membership_checks;
mod newer_rules;
mod reads_and_pending;
mod stored_states;
mod support;
