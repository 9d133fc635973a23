//! Whole federations in one thread: real consensus with a simulated network, disks and clocks.
//!
//! A seed decides everything: who submits which command, who lies, and what is cut, lost, delayed or crashed at which
//! time. So a failure can be repeated. The code of openraft, tokio and comity is real. Simulated are the network
//! (turmoil), the disk (transactions that a crash may lose), TLS (a line of text with the caller's name), clocks and
//! randomness.
#![cfg(feature = "enabled")]
#![allow(
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "a simulation that cannot go on has failed"
)]

mod cities;
mod clients;
mod clock;
pub mod command_line;
mod history;
mod injector;
mod invariants;
mod keychain;
mod leaf;
mod ledger;
mod model;
mod network;
mod node;
mod plan;
mod random;
mod reach;
mod run;
mod seeds;
mod trace;
mod views;
mod world;

pub use plan::Plan;
pub use run::{Failure, Report, run};
pub use seeds::run_seeds;
pub use world::Waited;
