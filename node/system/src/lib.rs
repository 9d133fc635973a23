//! What the core must not touch, and most other crates need: the clock, files and threads. It uses only the core. All functions block.

pub mod credential;
pub mod file;
pub mod gzip;
pub mod parallel;

use comity_core::Timestamp;

/// By this machine's clock.
pub fn now() -> Timestamp {
    Timestamp::from_jiff(jiff::Timestamp::now())
}
