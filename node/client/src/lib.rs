//! A connection to a node as one person. The command line, the console and the tests use it.
//!
//! A [`Context`] says which node to call and as whom. [`Node`] is the connection. Answers are checked here before anybody uses them. This
//! crate uses core, identity and proto. It prints nothing, asks no questions, names commands only in [`advice`], and does not use a node's store, policy
//! or consensus. Its errors say what is wrong. Whoever shows them adds what to do next.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

pub mod accesses;
pub mod advice;
pub mod anomalies;
pub mod answer;
pub mod audit_report;
mod ballot_action;
mod batch_signing;
pub mod bundle;
pub mod bundle_file;
pub mod changes;
mod coded;
mod connection;
mod contexts;
pub mod continuity;
mod day;
pub mod dossier;
mod ending;
mod freshness;
mod gap_step;
pub mod heads;
pub mod invitation;
pub mod list_export;
pub mod log_check;
pub mod log_proof;
pub mod log_trust;
mod pages;
pub mod readers;
mod refusal;
mod roster_files;
pub mod signing;
mod tabled;
mod undecided;
pub mod wire;

pub use self::ballot_action::BallotAction;
pub use self::batch_signing::BatchToSign;
pub use self::coded::Coded;
pub use self::connection::{CallSettings, Calls, Node, NotConnected};
pub use self::contexts::{Context, ContextError, ContextsFile};
pub use self::ending::CertificateEnding;
pub use self::freshness::Freshness;
pub use self::gap_step::{GapStep, GapSteps, by_change};
pub use self::pages::{collect, full_page};
pub use self::refusal::{CallError, InvalidField, Refusal, Unreachable, UnreachableCause};
pub use self::roster_files::{InvalidRow, WrongRow, anchors, own_row};
pub use self::tabled::{InvalidTabled, MissingText, NotTabled, TabledCommand, TabledText, fingerprints};
pub use self::undecided::UndecidedPairs;
pub use tonic::Code as StatusCode;
