//! What a reader without a node is told of a list or a dossier. The commands and the checker in the browser show the
//! same verdicts, and differ only in their words for what to do next.
//!
//! May use files through `comity_system::fs`, but no node, no network and no clock.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod changes;
mod dossier;
pub mod list;
mod list_standing;
mod newer_list;
mod received;
mod remark;
mod standing;
#[cfg(test)]
mod tests;
mod tone;

pub use comity_dossier::ChangeRow;

pub use self::dossier::{ProvenDossier, TodaysList};
pub use self::list_standing::{ListDoubt, ListStanding, MaxAge};
pub use self::received::{ReceivedDossier, ensure_intact};
pub use self::remark::{Advice, Caveat, Field, Refusal, TimeFormat, in_utc};
pub use self::tone::Tone;
