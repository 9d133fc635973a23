//! The answers of a node as types: ids and times are parsed, and states are enums.
//!
//! They are serialized as `comity -o json` prints them. Texts are as the node sent them, so whoever shows one must escape it.
//! Each call of the node is a function of its answer's type.

mod access_level;
mod access_log;
mod acknowledged;
mod applicant_copy;
mod approval;
mod attack;
mod background;
mod ballot;
mod batch;
mod batch_item;
mod case;
mod compared_measures;
mod consequences;
mod delisting;
mod display_names;
mod entry;
mod entry_ends;
mod erasure;
mod gap_drafts;
mod gaps;
mod holder;
mod inquiry;
mod link_amendment;
mod list_import;
mod list_status;
mod lost_records;
mod maintenance;
mod matching;
pub mod measure;
mod member;
mod mixed;
mod news;
mod node_status;
mod official_list;
mod omitted_record;
mod open_ballots;
mod personal_data_hits;
mod pins;
mod policy;
mod policy_groups;
mod policy_trial;
mod proposal_status;
mod publication;
mod quorum;
mod recall;
mod record;
mod refused_page;
mod release;
mod release_preview;
mod review_reasons;
mod revocations;
mod screening;
mod shown_warnings;
mod standing;
mod task;
mod text_history;
mod titles;

pub use self::access_level::AccessLevel;
pub use self::access_log::{ArchivedSegment, ConflictKind, WitnessConflict};
pub use self::acknowledged::{AcknowledgeError, AcknowledgeResult, AcknowledgedBallot};
pub use self::applicant_copy::{ApplicantCopy, ExportedRecord, ExportedVersion};
pub use self::approval::{Approval, ApprovalBatch, ApprovalFilter, ApprovalState, ListedAlready};
pub use self::attack::ListedAttack;
pub use self::background::{Background, BackgroundItem};
pub use self::ballot::next::Next;
pub use self::ballot::{
    Ballot, BallotError, BallotFilter, BallotKind, BallotState, Equivocation, Hold, HoldEnd, Notice, Silence, Vote,
    WrongBallot,
};
pub use self::batch::{LeftOut, RequestedBatch};
pub use self::batch_item::{BatchItem, ItemState};
pub use self::case::CaseOutline;
pub use self::compared_measures::{ComparedMeasure, MeasureParts};
pub use self::consequences::Consequences;
pub use self::delisting::{DelistingAnswer, DelistingRequest, DelistingState, NewDelistingRequest, PendingDelivery};
pub use self::display_names::DisplayNames;
pub use self::entry::{Entry, EntryFilter, EntryStatus};
pub use self::erasure::{ErasurePreview, ErasuresPreview, PlannedErasure};
pub use self::gap_drafts::{DraftedMeasure, GapDraft, GapDrafts, IncompleteMeasure, NewDraft};
pub use self::gaps::{Gap, GapDraftId, GapFilter, GapJudgement, Gaps, ScopeVersion};
pub use self::holder::{HeldRecord, HeldRecords, Holder};
pub use self::inquiry::{InquiryState, InquiryStatus};
pub use self::link_amendment::LinkAmendment;
pub use self::list_import::{ImportOptions, ImportResult, ListImport};
pub use self::list_status::ListStatus;
pub use self::lost_records::{LostRecord, LostRecords, ReportedTerms, SituationAfterRestore, WithheldShare};
pub use self::maintenance::{ArchiveResult, StoreKeyRotation, declare_loss, start_unconfirmed};
pub use self::matching::{
    Candidate, CandidateSupport, MatchDecision, MatchJoin, MatchPair, MatchPairOutcome, MatchPairResult, MatchedRecord,
    MatchedSubject, NewMatchDecision,
};
pub use self::member::{KindRule, Member, MemberStatus, Person, Roster};
pub use self::mixed::MixedText;
pub use self::news::{News, NewsLine};
pub use self::node_status::{
    CommandHistory, ConnectionState, LostLeaves, NodeStatus, NodeWarning, Partner, ServingState, Witness, WitnessedLog,
};
pub use self::official_list::{
    ChangedRecord, ImportedRecord, ListChanges, NamedRecord, OfficialListStatus, RecordVersion, Snapshot,
};
pub use self::omitted_record::OmittedRecord;
pub use self::open_ballots::OpenBallots;
pub use self::personal_data_hits::{PersonalDataHit, PersonalDataHits};
pub use self::pins::PinnedKeys;
pub use self::policy::{BlockedAnswer, Policy, PolicyCheck, RestoreConfirmation};
pub use self::policy_groups::{PartyGroups, PoliciesPreview, PoliciesRequest};
pub use self::policy_trial::{
    ActionDecision, CaseOutcome, Condition, Conjunct, Explanation, HardRule, PolicyState, PolicyTest, SimulatedChange,
    Simulation, Truth,
};
pub use self::proposal_status::ProposalStatus;
pub use self::publication::{InvalidPublication, ListWatch, ListWatchEvent, PublicLeaf, Publication, PublicationJson};
pub use self::quorum::Quorum;
pub use self::recall::{
    ListedRecall, Recall, RecallAnswer, RecallParty, RecallPartyState, ReceivedRecall, RetainedCopy,
};
pub use self::record::calls::{RecordChange, RecordFilter};
pub use self::record::conversation::ConversationLine;
pub use self::record::drafts::{Draft, DraftWrite, DraftWritten};
pub use self::record::feed::{RecordEvent, RecordEvents, RecordFeed};
pub use self::record::filtered::{FilteredDrafts, NeedsItsId};
pub use self::record::{Record, RecordState, ReleasedDocument, Share, ViewDocument};
pub use self::refused_page::PageRefusal;
pub use self::release::{NewReleaseRequest, OnwardRelease, ReleaseState, ReleaseTerms};
pub use self::release_preview::{ReleasePreview, ShareRequest};
pub use self::review_reasons::{ExaminedEntry, NewReviewReasons, ReviewReasons};
pub use self::revocations::{RevocationListInfo, RevocationStatus, SubmittedRevocationList};
pub use self::screening::{NotChecked, Screening, ScreeningHit};
pub use self::shown_warnings::ShownWarnings;
pub use self::standing::{Standing, StandingFilter, StandingRow};
pub use self::task::{Task, TaskFilter, Tasks};
pub use self::text_history::TextHistory;
pub use self::titles::{RecordTitle, Titles};
pub use comity_core::list::ShownMeasure as Measure;
