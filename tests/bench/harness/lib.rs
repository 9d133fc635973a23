//! What the benchmarks share: their command line, and how they measure and report.
//!
//! The benchmarks themselves are the program in `../src`, which `cargo test` does not compile. So whatever needs a
//! test belongs here.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

pub mod command_line;
pub mod measure;
pub mod process;
pub mod ranks;
pub mod report;
pub mod turns;
pub mod verbs;
