//! A bundle: a part of an access log in a file that proves itself. `comity audit export` writes it, and anybody with the roster can verify
//! it offline.
//!
//! `docs/spec/access-bundle.md` describes the format to the byte, for authors of other verifiers. This module does no input or output: it makes
//! the pieces that a writer needs, and [`BundleVerifier`] takes the bytes that a reader has read. Neither needs more memory for a larger
//! bundle.

mod format;
mod header;
mod verify;
mod write;

#[cfg(test)]
mod independent_tests;
#[cfg(test)]
mod tamper_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod vector_tests;

pub use self::format::{
    FORMAT, HEADER_MAX_BYTES, InvalidBundle, NOTE_MAX_BYTES, OLDER_MAX, RECORD_MAX_BYTES, RUN_LEAVES, SIZE_MAX,
};
pub use self::header::{Header, OlderHead, Shape};
pub use self::verify::{BundleContents, BundleVerifier, LeafBytes};
pub use self::write::{hashes_after_run, hashes_before, leaf_block, run_end, write_bundle};
