//! The leaf with which a node vouches for a report of readers.
//!
//! INVARIANT: the leaf leaves the ministry with the report, so it names no person, address or record. The leaf of the
//! auditor's call has those.

use crate::audit::access::review::REPORT_PREFIX;
use crate::audit::access::{AccessRecord, AccessedResource};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// The action of that leaf.
pub const READERS_REPORTED: &str = "readers reported";

/// The record of the leaf for the report with this SHA-256.
pub fn leaf_of_report(at: Timestamp, sha256: Hex32) -> AccessRecord {
    let touched = vec![AccessedResource::resource(format!("{REPORT_PREFIX}{sha256}"))];
    AccessRecord { touched, ..AccessRecord::new(at, "this node", READERS_REPORTED) }
}
