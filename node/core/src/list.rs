//! The agreed list and how the members decide about it: commands, the state that they change, and the publications that
//! follow.
//! It mainly uses `values`, `members`, `signatures` and `records`.
//!
//! Every node calls [`ListState::apply`] with the same commands in the same order. Raft only decides the order. Each command is signed by
//! its member, and every node checks the signature.

pub mod annulment;
mod apply;
mod ballot;
mod ballot_outcome;
mod case;
mod checked;
pub(crate) mod command;
mod command_log;
mod consequence;
pub mod consolidated_text;
mod entry;
pub mod entry_graph;
pub(crate) mod entry_id;
mod entry_texts;
mod erased_texts;
pub mod export;
mod liveness;
mod mergers;
mod publication;
mod refusal;
mod reverse_silence;
mod shown_measure;
mod silence;
pub mod standing;
mod state;
mod stored_state;
pub mod tabled_together;
mod used_ids;
mod verdict;

pub use ballot::{Ballot, BallotState, CastVote, Equivocation, Procedure, ReplacedVote};
pub use ballot_outcome::{BallotOutcome, MootReason};
pub use case::{
    Case, CaseId, CaseIndex, Delisting, InvalidCaseId, LaterAnnulment, adopted_proposals, adoption_time,
    entry_of_ballot, entry_of_proposal, is_ballot_of_annulled, is_proposal_of_annulled,
};
pub use checked::{CheckedCommand, check_for_replay, check_own, check_submission};
pub use command::{
    Acknowledge, AttachMeasure, AttestTime, BallotId, COMMAND_NAMES, ChangeContact, Choice, Command, CommandId,
    EndMeasure, EnrollPerson, ExtendHold, Ground, Hold, InvalidChoice, InvalidCommandId, InvalidGround,
    InvalidMeasureId, LiftHold, Measure, MeasureId, MeasureStanding, Motion, Object, PublicText, ReplaceNode,
    ReplacedKeys, RequireSignatures, Review, RevokeKeys, RevokePerson, RotateKeys, Statement, Submission, Table, Vote,
    Withdraw, public_part_digest,
};
pub use command_log::{CommandLog, SEGMENT_COMMANDS};
pub use consequence::{BallotAnswer, Consequence, Hypothesis};
pub use entry::{AttachedMeasure, Entry, EntryStatus};
pub use entry_id::{EntryId, InvalidEntryId};
pub use entry_texts::EntryTexts;
pub use liveness::{Attestation, LivenessPeriod};
pub use mergers::Mergers;
pub use publication::{
    AdoptedBallot, Consent, DecidedBy, Publication, PublishedEvent, PublishedMember, PublishedProcedure,
};
pub use refusal::Refusal;
pub use reverse_silence::ReverseSilence;
pub use shown_measure::ShownMeasure;
pub use silence::{Acknowledged, Clock, Hold as PlacedHold, HoldEnd, SilenceState};
pub use state::{AcceptedCommand, Event, Evidence, ListState};
pub use stored_state::InvalidState;
pub use used_ids::UsedId;
pub use verdict::Rejection;

#[cfg(test)]
mod tests;
