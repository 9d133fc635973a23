//! The domain of comity: members, markings, subjects, the list and its commands, and the formats that are signed.
//!
//! It is pure: no async, clock, randomness, files, sockets or prost. Times, ids and salts are arguments. So two nodes with the same input
//! get the same result. `clippy.toml` beside this crate forbids the rest.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

pub mod approvals;
pub mod audit;
pub mod list;
pub mod members;
pub mod messages;
pub mod official;
pub mod personal_data;
pub mod records;
pub mod sharing;
pub mod signatures;
pub mod subjects;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod text;
pub mod values;

#[cfg(test)]
mod hostile_tests;

pub use members::member::MemberId;
pub use members::spiffe::{Role, SpiffeId, TrustDomain};
pub use records::marking::{Marking, Tier};
pub use records::record::{RecordId, RecordKind, VersionId};
pub use signatures::dsse::{Envelope, KeyId};
pub use values::count::counted;
pub use values::digest::{sha256, sha256_of_reader};
pub use values::known_sync::{KnownSync, WeakKnownSync};
pub use values::timestamp::Timestamp;
pub use values::violation::{Cause, FieldProblem, FieldViolation, Violations};
