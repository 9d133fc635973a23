//! The checker: one HTML file that proves lists and dossiers, and screens customers, in a browser without a network.
//!
//! This crate is its WebAssembly, which `page/worker.js` calls. It finds out what the dropped files are, and leaves
//! every verdict to the crates that the commands use. It has no clock, and reads through `comity_system::fs` only.

mod card;
mod memory_file;
mod proofs;
mod role;
mod screening;
#[cfg(test)]
mod tests;
mod worker;
mod workspace;

pub use self::worker::{Checker, mount};
