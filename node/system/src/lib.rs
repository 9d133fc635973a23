//! What the core must not touch, and most other crates need: the clock, files and threads. It uses only the core. All functions block.

pub mod credential;
pub mod dropped;
pub mod file;
pub mod fs;
pub mod gzip;
pub mod known_lists;
pub mod list_file;
pub mod parallel;
pub mod roster_files;
#[cfg(feature = "simulation")]
pub mod simulation;

/// By this machine's clock. In a browser there is none: the page passes the time.
#[cfg(not(target_family = "wasm"))]
pub fn now() -> comity_core::Timestamp {
    let now = jiff::Timestamp::now();
    #[cfg(feature = "simulation")]
    let now = now + simulation::ahead();
    comity_core::Timestamp::from_jiff(now)
}
