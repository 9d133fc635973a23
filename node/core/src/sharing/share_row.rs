//! All that a node stores about one of its records and one party, and the only rule by which that changes.
//!
//! INVARIANT: a row changes only by [`next`]. An annulment writes nothing: its pause is derived from the list, so that
//! no restore and no missed event can undo it. A row stores only the exception, [`GivenShare::after_annulment`].

mod event;
mod row;
mod rule;

pub use event::{ProvenCopy, ShareEvent, ShareLine, StoreFacts};
pub use row::{
    GivenShare, LaterDecision, LostTakeBack, Onward, Report, ReportedCopy, ShareCap, ShareDecision, ShareRow,
    StoredShare, TakingBack,
};
pub use rule::{Transition, next};

#[cfg(test)]
mod tests;
