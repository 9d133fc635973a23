//! What can be wrong with a field.

use crate::members::member::MemberId;
use crate::records::marking::tier::Tier;

crate::values::code::codes! {
    /// The kind of a problem. Clients choose their words by it.
    #[derive(thiserror::Error)]
    pub enum FieldProblem {
        /// It does not have the form or the value that the field needs, and no other code says more.
        #[error("is invalid")]
        Invalid = "INVALID" { cause: Option<Cause> },
        #[error("is missing")]
        Required = "REQUIRED",
        #[error("is empty")]
        Empty = "EMPTY",
        /// The field must be left out in this request.
        #[error("is not allowed here: leave it out")]
        NotAllowed = "NOT_ALLOWED",
        #[error("longer than {max} characters")]
        TooLong = "TOO_LONG" { max: usize },
        #[error("{bytes} bytes: at most {max}")]
        TooLarge = "TOO_LARGE" { bytes: usize, max: usize },
        #[error("too many: at most {max}")]
        TooMany = "TOO_MANY" { max: usize },
        #[error("expected {min} to {max}")]
        OutOfRange = "OUT_OF_RANGE" { min: u64, max: u64 },
        /// The same value is in another place, too.
        #[error("is there twice")]
        Duplicate = "DUPLICATE",
        #[error("names nothing that exists")]
        NotFound = "NOT_FOUND",
        /// The beginning of an id fits several.
        #[error("is ambiguous")]
        Ambiguous = "AMBIGUOUS",
        #[error("contains an invisible character: remove it")]
        InvisibleCharacter = "INVISIBLE_CHARACTER",
        #[error("is not one that this list gave you: begin without one")]
        InvalidPageToken = "INVALID_PAGE_TOKEN",
        #[error("has an invalid signature")]
        InvalidSignature = "INVALID_SIGNATURE",
        /// Dates are written as in documents, and can lack the day or the month.
        #[error("{date} is before {earliest}")]
        DateBefore = "DATE_BEFORE" { date: String, earliest: String },
        #[error("{date} is after {latest}")]
        DateAfter = "DATE_AFTER" { date: String, latest: String },
        #[error("is before the event that it follows")]
        OutOfOrder = "OUT_OF_ORDER",
        #[error("is in the future")]
        InFuture = "IN_FUTURE",
        #[error("is in the past: expected a time in the future")]
        InPast = "IN_PAST",
        #[error("mark exactly one name as primary")]
        OnePrimaryName = "ONE_PRIMARY_NAME",
        /// A proposal names neither an involvement nor an incident.
        #[error("no chemical-weapons case")]
        NoCase = "NO_CASE",
        /// A drafted text still has its placeholder.
        #[error("is not finished")]
        Unfinished = "UNFINISHED",
        #[error("is beyond your own clearance")]
        AboveClearance = "ABOVE_CLEARANCE",
        #[error("is above this node's accreditation, {ceiling}")]
        AboveAccreditation = "ABOVE_ACCREDITATION" { ceiling: Tier },
        /// The national marking means a higher tier than the record has.
        #[error("means {tier}: raise the classification level")]
        TierTooLow = "TIER_TOO_LOW" { tier: Tier },
        #[error("is less strict than the marking of the record that it answers")]
        MarkingTooWeak = "MARKING_TOO_WEAK",
        #[error("the marking does not name {party}")]
        NotReleasableTo = "NOT_RELEASABLE_TO" { party: MemberId },
        #[error("{party} is not in this coalition's member list")]
        NotAPartner = "NOT_A_PARTNER" { party: MemberId },
        #[error("{party} is this member itself")]
        OwnMember = "OWN_MEMBER" { party: MemberId },
        /// The record is this member's own, and the request is for a partner's.
        #[error("is this member's own")]
        OwnRecord = "OWN_RECORD",
        #[error("{entry} is not on the agreed list")]
        NotListed = "NOT_LISTED" { entry: String },
        #[error("links to {entry}, which does not exist: correct the number")]
        LinkToNothing = "LINK_TO_NOTHING" { entry: String },
        #[error("links to {entry}, which was annulled: remove the link")]
        LinkToAnnulled = "LINK_TO_ANNULLED" { entry: String },
        #[error(
            "links to {proposal}, which is no proposal of this member, is withdrawn, or is more secret than this one: \
             remove the link, or raise this marking"
        )]
        LinkToProposal = "LINK_TO_PROPOSAL" { proposal: String },
        #[error("links the subject to itself: remove the link")]
        LinkToItself = "LINK_TO_ITSELF",
        /// `offered` is the text, or its first such passage, without the names.
        #[error("has a name, which nobody could erase after an annulment. Write instead: {offered}")]
        HasName = "HAS_NAME" { offered: String },
        /// The reason of an erasure outlasts the record.
        #[error("names the subject, and is kept: leave the name out")]
        NameIsKept = "NAME_IS_KEPT",
        #[error("this node still retains its copy: stop retaining it first")]
        StillRetained = "STILL_RETAINED",
        #[error("was not answered with \"cannot comply\", so the node's own answer stands")]
        NothingRemains = "NOTHING_REMAINS",
    }
}

crate::words! {
    /// The common causes of [`FieldProblem::Invalid`]. Most name what was expected.
    #[derive(serde::Deserialize)]
    pub enum Cause {
        Email = "email",
        WebAddress = "web_address",
        PostalAddress = "postal_address",
        Date = "date",
        Member = "member",
        PersonName = "person_name",
        Choice = "choice",
        MeasureKind = "measure_kind",
        RecordKind = "record_kind",
        Originator = "originator",
        AnswerToOthers = "answer_to_others",
    }
}

impl Cause {
    pub fn explained(self, description: impl Into<String>) -> ExplainedProblem {
        FieldProblem::Invalid { cause: Some(self) }.explained(description)
    }
}

/// A problem with its English description.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExplainedProblem {
    pub problem: FieldProblem,
    pub description: String,
}

impl FieldProblem {
    /// For a cause that only its English description names.
    pub fn invalid(description: impl Into<String>) -> ExplainedProblem {
        Self::Invalid { cause: None }.explained(description)
    }

    /// With a description that says more than the code's own.
    pub fn explained(self, description: impl Into<String>) -> ExplainedProblem {
        ExplainedProblem { problem: self, description: description.into() }
    }

    pub fn between(min: u32, max: impl Into<u64>) -> Self {
        Self::OutOfRange { min: min.into(), max: max.into() }
    }

    /// For a text that must have 1 to `max` characters, and does not.
    pub fn empty_or_too_long(text: &str, max: usize) -> Self {
        if text.trim().is_empty() { Self::Empty } else { Self::TooLong { max } }
    }

    /// For a list that must have 1 to `max` items, and does not.
    pub fn none_or_too_many(count: usize, max: usize) -> Self {
        if count == 0 { Self::Required } else { Self::TooMany { max } }
    }

    pub fn date_before(date: impl ToString, earliest: impl ToString) -> Self {
        Self::DateBefore { date: date.to_string(), earliest: earliest.to_string() }
    }
}

impl From<FieldProblem> for ExplainedProblem {
    fn from(problem: FieldProblem) -> Self {
        Self { description: problem.to_string(), problem }
    }
}
