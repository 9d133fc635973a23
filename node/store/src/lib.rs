//! The national store: what one member's node keeps for itself, on its own disk.
//!
//! It contains the member's own records, the outbox of each partner, copies of partners' records, recalls, actions that wait for
//! approval, policies, imported lists with people's decisions about them, and the access log. The agreed list is not here: the consensus
//! crate stores it. The database is SQLite, or PostgreSQL if a URL is configured, with the same SQL for both. Records and copies are
//! encrypted, each with its own key.
//!
//! It may use `comity-core` and sqlx, and it is the only crate that contains SQL. It must not decide what may be released, know gRPC, or
//! write the content of a record to the node's log: only ids and reasons.
//!
//! Every write is one transaction in a task of its own, which goes on if the caller stops waiting. What was acknowledged is on disk
//! (`synchronous=FULL`). Everything that returns a list takes a limit.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

pub mod approvals;
pub mod audit;
mod backup;
pub mod copies;
mod encryption;
pub mod notes;
pub mod official;
pub mod recalls;
pub mod records;
pub mod restore;
pub mod sharing;

mod boxed;
pub mod database;
mod error;
mod national;
mod open_error;
#[cfg(test)]
mod test_store;

pub use approvals::Approvals;
pub use approvals::idempotency::AnsweredCalls;
pub use audit::access_log::{AccessLog, AccessLogError};
pub use audit::witness::Witness;
pub use backup::contents::{Contents, contents};
pub use backup::dump_scope::DumpScope;
pub use backup::inspect::{first_damage, inspect};
pub use backup::libpq::ToolConnection;
pub use backup::rehearsal::{RehearsalResult, rehearse};
pub use backup::scratch::{ScratchDatabase, ScratchError};
pub use backup::snapshot::Snapshot;
pub use copies::Copies;
pub use database::columns::PAGE_MAX_ROWS;
pub use database::lease::LeaseEnd;
pub use database::location::StoreLocation;
pub use database::metadata::StoreMetadata;
pub use database::schema::SCHEMA_VERSION;
pub use database::space::Space;
pub use encryption::seal::{KeyFile, KeyFileError};
pub use error::StoreError;
pub use national::NationalStore;
pub use notes::NoteStore;
pub use official::OfficialLists;
pub use open_error::{OpenError, RotationError, UrlError};
pub use recalls::{Recalls, ReceivedRecalls};
pub use records::Records;
pub use records::erasing::Eraser;
pub use restore::history::{LogPosition, LostWrites};
pub use restore::late_erasures::{LateErasures, ShareAfterLostTakeBack};
pub use restore::lost::LostRecords;
pub use restore::merged_erasures::{is_erasures, merge_erasures};
pub use restore::restored::RESTORED_FILE;
pub use sharing::outbox::Outbox;
pub use sharing::policies::Policies;
