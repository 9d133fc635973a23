//! Deliberate faults, one for each mistake that the software must not make. The simulation must find them.
//!
//! INVARIANT: without the feature `simulation`, [`is`] always returns `false`. No program for members is built with this feature.

crate::words! {
    /// A mistake that the software can be told to make.
    pub enum Fault {
        /// Accept commands without checking their signatures.
        SkipSignatureCheck = "skip-signature-check",
        /// Apply an envelope again that was accepted before.
        ApplyTwice = "apply-twice",
        /// Answer a request for a vote in an election without storing the vote.
        ForgetVote = "forget-vote",
        /// Confirm log entries before they are on disk.
        AnswerBeforeSync = "answer-before-sync",
        /// Count followers that do not answer as if they had confirmed.
        CommitWithoutQuorum = "commit-without-quorum",
        /// Let the attestation of one member move list time.
        TrustOneClock = "trust-one-clock",
        /// Adopt with one consent less than the rule needs.
        CountOneMore = "count-one-more",
        /// Accept a new vote that does not name the one that it replaces.
        ReplaceSilently = "replace-silently",
        /// Store the id of a refused command, so that it cannot be used again.
        RefusalsLeaveTraces = "refusals-leave-traces",
        /// Count the silence of members that did not acknowledge notice.
        CountTheAbsent = "count-the-absent",
        /// With version 2 of the rules, count the silence of members whose nodes were not heard.
        CountTheUnheard = "count-the-unheard",
        /// Let the period continue during a hold.
        HoldsHoldNothing = "holds-hold-nothing",
        /// Accept commands from suspended and expelled members.
        HearTheExpelled = "hear-the-expelled",
        /// Count votes of members that were suspended or expelled since.
        KeepVotesOfTheExpelled = "keep-votes-of-the-expelled",
        /// Accept commands without the signatures of two people that they need.
        OnePersonIsEnough = "one-person-is-enough",
    }
}

/// Whether this thread must make this mistake.
#[cfg(not(feature = "simulation"))]
#[inline]
pub const fn is(_: Fault) -> bool {
    false
}

#[cfg(feature = "simulation")]
pub use switch::{is, set, without};

#[cfg(feature = "simulation")]
mod switch {
    use std::cell::Cell;

    use super::Fault;

    thread_local! {
        static FAULT: Cell<Option<Fault>> = const { Cell::new(None) };
    }

    /// Whether this thread must make this mistake.
    pub fn is(fault: Fault) -> bool {
        FAULT.get() == Some(fault)
    }

    /// Switches a fault on in this thread, or all faults off.
    pub fn set(fault: Option<Fault>) {
        FAULT.set(fault);
    }

    /// Runs `judge` without any fault, because the check for faults must be correct.
    pub fn without<R>(judge: impl FnOnce() -> R) -> R {
        let fault = FAULT.take();
        let judged = judge();
        FAULT.set(fault);
        judged
    }
}
