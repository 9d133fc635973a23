//! The replicated list: openraft, its log in a local SQLite file, and its connections between the nodes with mutual TLS.
//!
//! Raft only decides the order of commands. Each node checks the commands itself with `comity_core::list`: signatures are verified before
//! an entry is added to the log, and messages that would change committed entries are rejected.
//!
//! This crate may use core, identity, proto, openraft, sqlx and tonic. It must not know records, policies, the access log or people. It
//! accepts signed commands and shows the list that follows from them.

mod archive;
mod config;
mod consensus;
pub mod cosigning;
mod log_store;
mod members;
mod reads;
mod replication;
mod runtime;
#[cfg(feature = "simulation")]
pub mod simulation;
mod snapshots;
mod state;
mod submission;
pub mod transport;
mod types;
mod validation;
#[cfg(feature = "simulation")]
mod votes_given;

pub use archive::segment::MissingSegment;
pub use config::{ConsensusConfig, FARTHEST_ROUND_TRIP_MS, Timing, Tuning};
pub use consensus::Consensus;
pub use consensus::history::History;
pub use consensus::opening::OpenError;
pub use consensus::status::ListStatus;
pub use cosigning::digest::{Digest, DigestKind};
pub use log_store::{AccessLogMark, OpenLogError, WitnessedHead};
pub use members::roster_file::RosterRefused;
pub use members::roster_standing::RosterStanding;
pub use reads::read::{Observes, ReadError};
pub use reads::unreachable_nodes::Unheard;
pub use replication::server::PeerConsensus;
pub use state::applied::Position;
pub use state::replay::ReplayError;
pub use state::state_folder::StateDigest;
pub use submission::pool::PendingCommand;
pub use submission::submit::{SUBMIT_TIMEOUT, SubmitError};
pub use transport::bandwidth::{SendWindow, time_to_carry};
pub use transport::peers::ran_out_of_time;
pub use transport::route::Detour;
