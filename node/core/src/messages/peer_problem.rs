//! Why the last call to another member's node failed, as the status of a node shows it.

crate::values::code::codes! {
    /// Why the exchange with a partner was interrupted. Each `cause` is in English.
    #[derive(thiserror::Error)]
    pub enum ExchangeProblem {
        #[error("not in the member list")]
        NotInRoster = "NOT_IN_ROSTER",
        #[error("no answer in time")]
        NoAnswer = "NO_ANSWER",
        #[error("the connection timed out")]
        TimedOut = "TIMED_OUT",
        #[error("the connection was closed")]
        Closed = "CLOSED",
        #[error("the connection failed: {cause}")]
        ConnectionFailed = "CONNECTION_FAILED" { cause: String },
        #[error("{cause}")]
        Tls = "TLS" { cause: String },
        /// The partner's node refused the call.
        #[error("{cause}")]
        Refused = "REFUSED" { cause: String },
        #[error("a message of a kind that this node does not know")]
        UnknownMessage = "UNKNOWN_MESSAGE",
        /// This node could not read, verify or store what the partner sent.
        #[error("{cause}")]
        NotProcessed = "NOT_PROCESSED" { cause: String },
    }
}

crate::values::code::codes! {
    /// Why a member did not report on this node's access log, or did not cosign it. Each `cause` is in English.
    #[derive(thiserror::Error)]
    pub enum WitnessProblem {
        #[error("no answer in time")]
        NoAnswer = "NO_ANSWER",
        #[error("no connection")]
        NoConnection = "NO_CONNECTION",
        /// `reason` is the one of its refusal, or else the gRPC code.
        #[error("{reason}")]
        Refused = "REFUSED" { reason: String },
        #[error("it was shown another history of this log: is a copy of this node running? Its auditor can list the conflicts")]
        OtherHistory = "OTHER_HISTORY",
        #[error("it saw log entries of this log that are not here")]
        SawMissingLeaves = "SAW_MISSING_LEAVES",
        #[error("it does not countersign a checkpoint that is consistent with the one that it names")]
        NotCosigned = "NOT_COSIGNED",
        #[error("its countersignature does not count: {cause}")]
        InvalidCosignature = "INVALID_COSIGNATURE" { cause: String },
        /// This node could not prepare the call or process the answer.
        #[error("{cause}")]
        NotProcessed = "NOT_PROCESSED" { cause: String },
    }
}
