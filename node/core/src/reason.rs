//! Why a node refuses a call: the `reason` of its `ErrorInfo`.

use std::fmt;

use serde::{Deserialize, Serialize};

macro_rules! reasons {
    ($($reason:ident = $code:literal,)+) => {
        /// A released reason never changes. The commands choose the next step by it, and the console its sentence.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
        pub enum Reason {
            $(#[serde(rename = $code)] $reason,)+
        }

        impl Reason {
            pub const ALL: &[Self] = &[$(Self::$reason),+];

            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$reason => $code,)+
                }
            }
        }
    };
}

reasons! {
    AccessLogBehind = "ACCESS_LOG_BEHIND",
    AccessLogTampered = "ACCESS_LOG_TAMPERED",
    AccessLogUnavailable = "ACCESS_LOG_UNAVAILABLE",
    AccessLogUnconfirmed = "ACCESS_LOG_UNCONFIRMED",
    AccessRecordTooLarge = "ACCESS_RECORD_TOO_LARGE",
    AlreadyAcknowledged = "ALREADY_ACKNOWLEDGED",
    AlreadyAnswered = "ALREADY_ANSWERED",
    AlreadyTabled = "ALREADY_TABLED",
    AlreadyVoted = "ALREADY_VOTED",
    ApprovalChanged = "APPROVAL_CHANGED",
    ApprovalDecided = "APPROVAL_DECIDED",
    ApprovalExpired = "APPROVAL_EXPIRED",
    ApprovalIsASet = "APPROVAL_IS_A_SET",
    ApprovalUnderway = "APPROVAL_UNDERWAY",
    BallotClosed = "BALLOT_CLOSED",
    BoundReached = "BOUND_REACHED",
    CertificateLapsed = "CERTIFICATE_LAPSED",
    CommandIdSpent = "COMMAND_ID_SPENT",
    CommandUnknown = "COMMAND_UNKNOWN",
    ConsensusPutBack = "CONSENSUS_PUT_BACK",
    Contradicts = "CONTRADICTS",
    EntryOffTheList = "ENTRY_OFF_THE_LIST",
    EnvelopeInvalid = "ENVELOPE_INVALID",
    Extension = "EXTENSION",
    FieldInvalid = "FIELD_INVALID",
    HardlyFollows = "HARDLY_FOLLOWS",
    HeldBack = "HELD_BACK",
    HoldSpent = "HOLD_SPENT",
    IdTaken = "ID_TAKEN",
    ImportUnderWay = "IMPORT_UNDER_WAY",
    Incarnation = "INCARNATION",
    Internal = "INTERNAL",
    KeyInUse = "KEY_IN_USE",
    KeyNotHere = "KEY_NOT_HERE",
    KeyRevoked = "KEY_REVOKED",
    LeafArchived = "LEAF_ARCHIVED",
    LeavesArchived = "LEAVES_ARCHIVED",
    MeasureIdUsed = "MEASURE_ID_USED",
    MemberExpelled = "MEMBER_EXPELLED",
    MemberStanding = "MEMBER_STANDING",
    MemberSuspended = "MEMBER_SUSPENDED",
    MethodUnknown = "METHOD_UNKNOWN",
    NeverInProceedings = "NEVER_IN_PROCEEDINGS",
    NodeNotReady = "NODE_NOT_READY",
    NodeKeyNeeded = "NODE_KEY_NEEDED",
    NothingAgreed = "NOTHING_AGREED",
    NothingLost = "NOTHING_LOST",
    NothingToRecall = "NOTHING_TO_RECALL",
    NothingToReplace = "NOTHING_TO_REPLACE",
    NothingToSign = "NOTHING_TO_SIGN",
    NoticeOver = "NOTICE_OVER",
    NotAppended = "NOT_APPENDED",
    NotAListing = "NOT_A_LISTING",
    NotAMember = "NOT_A_MEMBER",
    NotAVoter = "NOT_A_VOTER",
    NotCleared = "NOT_CLEARED",
    NotFound = "NOT_FOUND",
    NotInElectorate = "NOT_IN_ELECTORATE",
    NotListed = "NOT_LISTED",
    NotReleasable = "NOT_RELEASABLE",
    NotTheAuthor = "NOT_THE_AUTHOR",
    NotTheOriginator = "NOT_THE_ORIGINATOR",
    NotTheProposer = "NOT_THE_PROPOSER",
    NotWaiting = "NOT_WAITING",
    OwnRights = "OWN_RIGHTS",
    NoChange = "NO_CHANGE",
    NoElectorate = "NO_ELECTORATE",
    NoHold = "NO_HOLD",
    NoMeasure = "NO_MEASURE",
    NoQuorum = "NO_QUORUM",
    NoSilence = "NO_SILENCE",
    NoSuchBallot = "NO_SUCH_BALLOT",
    NoSuchEntry = "NO_SUCH_ENTRY",
    NoSuchPerson = "NO_SUCH_PERSON",
    OldKeysRemain = "OLD_KEYS_REMAIN",
    OtherFederation = "OTHER_FEDERATION",
    PayloadInvalid = "PAYLOAD_INVALID",
    PersonalSignatures = "PERSONAL_SIGNATURES",
    ProposerLeft = "PROPOSER_LEFT",
    PublicPartInvalid = "PUBLIC_PART_INVALID",
    RecipientHoldsNoList = "RECIPIENT_HOLDS_NO_LIST",
    RecordRecalled = "RECORD_RECALLED",
    RecordState = "RECORD_STATE",
    RecordWithdrawn = "RECORD_WITHDRAWN",
    RequestIdReused = "REQUEST_ID_REUSED",
    RequestUnderWay = "REQUEST_UNDER_WAY",
    RoleNotAllowed = "ROLE_NOT_ALLOWED",
    RulesTooNew = "RULES_TOO_NEW",
    RulesTooOld = "RULES_TOO_OLD",
    RulesVersion = "RULES_VERSION",
    SamePerson = "SAME_PERSON",
    SegmentsMissing = "SEGMENTS_MISSING",
    SignatureInvalid = "SIGNATURE_INVALID",
    SignatureMissing = "SIGNATURE_MISSING",
    TextMissing = "TEXT_MISSING",
    TextReused = "TEXT_REUSED",
    TooBusy = "TOO_BUSY",
    TooFewHeard = "TOO_FEW_HEARD",
    TooFewPeople = "TOO_FEW_PEOPLE",
    TooMany = "TOO_MANY",
    TooManyExports = "TOO_MANY_EXPORTS",
    TooManyOpenBallots = "TOO_MANY_OPEN_BALLOTS",
    TooManyRequests = "TOO_MANY_REQUESTS",
    TooManyStreams = "TOO_MANY_STREAMS",
    TooManyWaiting = "TOO_MANY_WAITING",
    TooManyWatchers = "TOO_MANY_WATCHERS",
    TooSlow = "TOO_SLOW",
    TooSoon = "TOO_SOON",
    TrustDomainTaken = "TRUST_DOMAIN_TAKEN",
    VersionChanged = "VERSION_CHANGED",
}

impl Reason {
    /// `None` for the reason of a newer node.
    pub fn from_code(code: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|reason| reason.as_str() == code)
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}
