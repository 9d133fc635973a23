//! Deliveries: folders of files with a manifest of their hashes, as BagIt (RFC 8493) or as `sha256sum` writes it.
//!
//! May use `comity-core` and files, but no node and no network. It never writes to a delivery, and never follows a symbolic link or
//! `fetch.txt`.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod bag;
mod delivery;
mod error;
mod folder;
mod hashing;
mod listing;
mod manifests;
mod material;
mod nested;
mod new_bag;
mod other_lists;
mod report;
mod sums;
mod sums_format;
mod words;

pub use comity_core::records::bag::PayloadFile;

pub use self::delivery::Delivery;
pub use self::error::IntakeError;
pub use self::material::{FoundMaterial, Material};
pub use self::new_bag::NewBag;
pub use self::report::{Finding, Format, Problem, Report, Warning};
