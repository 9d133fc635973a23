//! Why a node refuses a call: the `reason` of its `ErrorInfo`.

use serde::Deserialize;

/// An `ErrorInfo` has this key in its metadata if the call may have changed something although it has failed.
pub const MAY_HAVE_TAKEN_EFFECT: &str = "may_have_taken_effect";
/// The end of the message of such an error.
pub const MAY_HAVE_TAKEN_EFFECT_TEXT: &str = ". It may have taken effect all the same: check that before you repeat it";
/// If another approval is in the way, the metadata has its id under this key.
pub const APPROVAL_KEY: &str = "approval";

crate::words! {
    /// A released reason never changes. The commands choose the next step by it, and the console its sentence.
    ///
    /// A comment here says what to do, if that sentence does not. `docs/reference/troubleshooting.md` is made of both.
    #[derive(Deserialize)]
    pub enum Reason {
        /// It has lost log entries that partners have seen: [declare the loss](../how-to/recovery/declare-loss.md).
        AccessLogBehind = "ACCESS_LOG_BEHIND",
        AccessLogTampered = "ACCESS_LOG_TAMPERED",
        /// Look at the disk or the database, and run `comity-node status` on the node's machine.
        AccessLogUnavailable = "ACCESS_LOG_UNAVAILABLE",
        /// The node waits for its countersigning members after a start. `comity node status` shows for which.
        AccessLogUnconfirmed = "ACCESS_LOG_UNCONFIRMED",
        AccessRecordTooLarge = "ACCESS_RECORD_TOO_LARGE",
        /// Nothing is left to do.
        AlreadyAcknowledged = "ALREADY_ACKNOWLEDGED",
        /// Nothing is left to do.
        AlreadyAnswered = "ALREADY_ANSWERED",
        /// If the states keep the entry, the refusal can be sent afterwards.
        DelistingTabled = "DELISTING_TABLED",
        /// Its ballot is on the page of the case.
        AlreadyTabled = "ALREADY_TABLED",
        AlreadyVoted = "ALREADY_VOTED",
        /// Read it again, and then decide.
        ApprovalChanged = "APPROVAL_CHANGED",
        /// `comity approve show` has the result.
        ApprovalDecided = "APPROVAL_DECIDED",
        ApprovalExpired = "APPROVAL_EXPIRED",
        ApprovalIsASet = "APPROVAL_IS_A_SET",
        /// `comity approve show` has the result.
        ApprovalUnderway = "APPROVAL_UNDERWAY",
        AuthorNotCleared = "AUTHOR_NOT_CLEARED",
        AuthorNotPinned = "AUTHOR_NOT_PINNED",
        AuthorRevoked = "AUTHOR_REVOKED",
        /// `comity ballot show` says how it stands.
        BallotClosed = "BALLOT_CLOSED",
        /// The message names the approval. Wait until it is done, or refuse it.
        BeingTabled = "BEING_TABLED",
        /// The message names the limit. Stay below it.
        BoundReached = "BOUND_REACHED",
        CertificateLapsed = "CERTIFICATE_LAPSED",
        CommandIdSpent = "COMMAND_ID_SPENT",
        CommandUnknown = "COMMAND_UNKNOWN",
        ConsensusPutBack = "CONSENSUS_PUT_BACK",
        /// See `comity match list --decided`. `--force` withdraws those decisions.
        Contradicts = "CONTRADICTS",
        /// Use the certificate of a person.
        DraftsOnly = "DRAFTS_ONLY",
        /// `comity list history` says why. A new listing needs a new proposal.
        EntryOffTheList = "ENTRY_OFF_THE_LIST",
        EnvelopeInvalid = "ENVELOPE_INVALID",
        /// `comity ballot show` says how it stands.
        Extension = "EXTENSION",
        /// Correct the fields that the message names.
        FieldInvalid = "FIELD_INVALID",
        /// Check the file and its date. `--force` imports it all the same.
        HardlyFollows = "HARDLY_FOLLOWS",
        HoldSpent = "HOLD_SPENT",
        IdTaken = "ID_TAKEN",
        /// Use the certificate of a person.
        ImportsOnly = "IMPORTS_ONLY",
        /// Wait until the other import has ended.
        ImportUnderWay = "IMPORT_UNDER_WAY",
        /// The node's number is wrong: see [recovery](../how-to/recovery/README.md).
        Incarnation = "INCARNATION",
        Internal = "INTERNAL",
        /// A key is never used twice: make a new one.
        KeyInUse = "KEY_IN_USE",
        /// See [sealed keys](../how-to/seal-keys.md).
        KeyIsSealed = "KEY_IS_SEALED",
        KeyNotHere = "KEY_NOT_HERE",
        /// Give its fingerprint to your policy officer: see [pinned keys](../how-to/pin-keys.md).
        KeyNotPinned = "KEY_NOT_PINNED",
        KeyRevoked = "KEY_REVOKED",
        /// An auditor whose key was pinned can confirm it now.
        KeyTooNew = "KEY_TOO_NEW",
        LeafArchived = "LEAF_ARCHIVED",
        LeavesArchived = "LEAVES_ARCHIVED",
        MeasureIdUsed = "MEASURE_ID_USED",
        /// `comity member list` shows each status, which only a [ballot](../how-to/suspend-member.md) changes.
        MemberExpelled = "MEMBER_EXPELLED",
        /// `comity member list` shows each status, which only a [ballot](../how-to/suspend-member.md) changes.
        MemberStanding = "MEMBER_STANDING",
        /// `comity member list` shows each status, which only a [ballot](../how-to/suspend-member.md) changes.
        MemberSuspended = "MEMBER_SUSPENDED",
        MethodUnknown = "METHOD_UNKNOWN",
        NeverInProceedings = "NEVER_IN_PROCEEDINGS",
        /// It does not serve yet. If that lasts, run `comity-node status` on its machine.
        NodeNotReady = "NODE_NOT_READY",
        NodeKeyNeeded = "NODE_KEY_NEEDED",
        /// Ask an approver.
        NotApproved = "NOT_APPROVED",
        NothingAgreed = "NOTHING_AGREED",
        /// `comity node status` shows its state.
        NothingLost = "NOTHING_LOST",
        /// Withdraw it instead.
        NothingToRecall = "NOTHING_TO_RECALL",
        NothingToReplace = "NOTHING_TO_REPLACE",
        /// Nothing is left to do.
        NothingToSign = "NOTHING_TO_SIGN",
        NoticeOver = "NOTICE_OVER",
        /// Add a new entry that corrects the earlier one.
        NotAppended = "NOT_APPENDED",
        NotAListing = "NOT_A_LISTING",
        /// `comity member list` shows each status, which only a [ballot](../how-to/suspend-member.md) changes.
        NotAMember = "NOT_A_MEMBER",
        /// `comity member list` shows each status, which only a [ballot](../how-to/suspend-member.md) changes.
        NotAVoter = "NOT_A_VOTER",
        /// Ask a colleague who has it, or your [policy officer](../guides/policy-officer.md).
        NotCleared = "NOT_CLEARED",
        /// `comity approve show` shows them, if you are cleared for them.
        ConditionsUnseen = "CONDITIONS_UNSEEN",
        /// `comity personal-data erase --dry-run` says the same.
        NotErasable = "NOT_ERASABLE",
        /// Check the id. What is new may not have reached your node yet.
        NotFound = "NOT_FOUND",
        /// `comity ballot show` names those that have.
        NotInElectorate = "NOT_IN_ELECTORATE",
        /// `comity list history` says why. A new listing needs a new proposal.
        NotListed = "NOT_LISTED",
        /// `comity policy explain` says what is missing.
        NotReleasable = "NOT_RELEASABLE",
        /// An approver can refuse it.
        NotTheAuthor = "NOT_THE_AUTHOR",
        /// Ask that state.
        NotTheOriginator = "NOT_THE_ORIGINATOR",
        /// Ask that state.
        NotTheProposer = "NOT_THE_PROPOSER",
        /// `comity node status` shows its state.
        NotWaiting = "NOT_WAITING",
        OwnRights = "OWN_RIGHTS",
        /// A restore has brought back a table of people that nobody has applied or confirmed since.
        PeopleUnconfirmed = "PEOPLE_UNCONFIRMED",
        /// Nothing is left to do.
        NoChange = "NO_CHANGE",
        /// `comity member list` shows each status, which only a [ballot](../how-to/suspend-member.md) changes.
        NoElectorate = "NO_ELECTORATE",
        /// `comity ballot show` says how it stands.
        NoHold = "NO_HOLD",
        /// See `comity measure list`.
        NoMeasure = "NO_MEASURE",
        /// Use the certificate of a person.
        ReadOnly = "READ_ONLY",
        StartAgain = "START_AGAIN",
        TextInUse = "TEXT_IN_USE",
        /// Repeat it later: nothing is done twice. See [when many nodes are down](../explanation/nodes-down.md).
        NoQuorum = "NO_QUORUM",
        NoSilence = "NO_SILENCE",
        /// Check the id. What is new may not have reached your node yet.
        NoSuchBallot = "NO_SUCH_BALLOT",
        /// Check the id. What is new may not have reached your node yet.
        NoSuchEntry = "NO_SUCH_ENTRY",
        /// `comity member show` has those who are.
        NoSuchPerson = "NO_SUCH_PERSON",
        OldKeysRemain = "OLD_KEYS_REMAIN",
        OtherFederation = "OTHER_FEDERATION",
        PayloadInvalid = "PAYLOAD_INVALID",
        /// Use the commands, with a key that is [enrolled](../how-to/require-signatures.md).
        PersonalSignatures = "PERSONAL_SIGNATURES",
        ProposerLeft = "PROPOSER_LEFT",
        PublicPartInvalid = "PUBLIC_PART_INVALID",
        /// Use a member's [published list](published-list.md).
        RecipientHoldsNoList = "RECIPIENT_HOLDS_NO_LIST",
        RecordRecalled = "RECORD_RECALLED",
        /// Withdraw its ballot first, or copy it into a new draft.
        RecordState = "RECORD_STATE",
        RecordWithdrawn = "RECORD_WITHDRAWN",
        RequestIdReused = "REQUEST_ID_REUSED",
        /// Wait, and look at the result.
        RequestUnderWay = "REQUEST_UNDER_WAY",
        /// Use the certificate of [a role that may](commands.md#roles).
        RoleNotAllowed = "ROLE_NOT_ALLOWED",
        RulesTooNew = "RULES_TOO_NEW",
        /// See [versions of the rules](versions.md#versions-of-the-rules).
        RulesTooOld = "RULES_TOO_OLD",
        /// See [versions of the rules](versions.md#versions-of-the-rules).
        RulesVersion = "RULES_VERSION",
        SamePerson = "SAME_PERSON",
        SegmentsMissing = "SEGMENTS_MISSING",
        /// Use the commands, with a key that is [enrolled](../how-to/require-signatures.md).
        SignatureInvalid = "SIGNATURE_INVALID",
        /// Use the commands, with a key that is [enrolled](../how-to/require-signatures.md).
        SignatureMissing = "SIGNATURE_MISSING",
        /// If the ballot is new, try again in a moment.
        TextMissing = "TEXT_MISSING",
        /// Request the tabling again.
        TextReused = "TEXT_REUSED",
        /// Try again shortly.
        TooBusy = "TOO_BUSY",
        /// Wait for more of them: `comity node status` shows who answers.
        TooFewHeard = "TOO_FEW_HEARD",
        /// Enrol another person first.
        TooFewPeople = "TOO_FEW_PEOPLE",
        TooMany = "TOO_MANY",
        /// End another export or stream, or wait for it.
        TooManyExports = "TOO_MANY_EXPORTS",
        TooManyOpenBallots = "TOO_MANY_OPEN_BALLOTS",
        TooManyRequests = "TOO_MANY_REQUESTS",
        NotReplaced = "NOT_REPLACED",
        CorrectionWaits = "CORRECTION_WAITS",
        /// The message names it. Its author withdraws it with `comity approve withdraw`.
        RequestWaits = "REQUEST_WAITS",
        /// Request a correction, or add `--end-shares`.
        SharesWouldEnd = "SHARES_WOULD_END",
        /// Name it by its id, if it is to be listed again.
        AnnulledBefore = "ANNULLED_BEFORE",
        AmendedSince = "AMENDED_SINCE",
        OtherBallotOpen = "OTHER_BALLOT_OPEN",
        /// It is unknown on what terms the partner has the record.
        ShareWithheld = "SHARE_WITHHELD",
        DecidedSince = "DECIDED_SINCE",
        /// `comity recall lost` names the partners that have the later version.
        VersionLost = "VERSION_LOST",
        /// End another export or stream, or wait for it.
        TooManyStreams = "TOO_MANY_STREAMS",
        TooManyWaiting = "TOO_MANY_WAITING",
        /// End another export or stream, or wait for it.
        TooManyWatchers = "TOO_MANY_WATCHERS",
        /// The call took too long: try again, or ask for less.
        TooSlow = "TOO_SLOW",
        TooSoon = "TOO_SOON",
        /// The trust domain is another member's: choose another.
        TrustDomainTaken = "TRUST_DOMAIN_TAKEN",
        /// Open it again, and repeat your change.
        VersionChanged = "VERSION_CHANGED",
        /// Add that key to the file.
        WouldLockOut = "WOULD_LOCK_OUT",
    }
}

impl Reason {
    /// Whether the obstacle ends when another approval is decided, or when more nodes answer.
    pub const fn will_pass(self) -> bool {
        matches!(
            self,
            Self::NotReplaced
                | Self::CorrectionWaits
                | Self::DelistingTabled
                | Self::BeingTabled
                | Self::TooFewHeard
                | Self::NodeKeyNeeded
        )
    }
}
