//! Tests what users see in the console, and that the node's rules apply there.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test that cannot go on fails")]
#![allow(clippy::print_stderr, reason = "a test says what it left out")]
#![allow(unreachable_pub, reason = "the modules of one test")]

mod browser;
mod officers;
mod own;
mod proposals;
mod refusals;
#[path = "../support/mod.rs"]
mod support;
mod visitor;
