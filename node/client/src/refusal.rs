//! Reads a gRPC status: the node refused the call, or the node was not reached.

use std::collections::HashMap;
use std::error::Error as StdError;
use std::io;

use comity_core::approvals::approval::ApprovalId;
use comity_core::members::pins::FINGERPRINT;
use comity_core::messages::reason::{APPROVAL_KEY, MAY_HAVE_TAKEN_EFFECT, MAY_HAVE_TAKEN_EFFECT_TEXT, Reason};
use comity_core::values::canonical::Hex32;
use comity_core::values::code::{Code as _, RawCode};
use comity_core::values::violation;
use comity_core::{FieldProblem, FieldViolation, Violations};
use comity_identity::{
    ConnectError, causes, explain_tls_error, far_certificate_has_expired, own_certificate_was_revoked,
};
use tonic::{Code, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

use crate::coded::Coded;

/// Longer messages are cut, so that a malicious node cannot fill the screen.
const MESSAGE_MAX_CHARS: usize = 2_000;

/// Why a call failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    #[error(transparent)]
    Unreachable(#[from] Unreachable),
    #[error(transparent)]
    Refused(#[from] Refusal),
    #[error("the node's answer has an invalid `{field}`")]
    InvalidAnswer { field: &'static str },
}

impl CallError {
    /// The node's refusal, if that is why the call failed.
    pub fn refusal(&self) -> Option<&Refusal> {
        match self {
            Self::Refused(refusal) => Some(refusal),
            Self::Unreachable(_) | Self::InvalidAnswer { .. } => None,
        }
    }

    /// The node's reason, if it refused with one that this client knows.
    pub fn reason(&self) -> Option<Reason> {
        self.refusal()?.reason
    }

    /// The gRPC code, if the node refused.
    pub fn code(&self) -> Option<Code> {
        self.refusal().map(|refusal| refusal.code)
    }
}

impl From<Status> for CallError {
    fn from(status: Status) -> Self {
        match Unreachable::from_error(&status) {
            Some(unreachable) => Self::Unreachable(unreachable),
            None => Self::Refused(Refusal::from(&status)),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct Refusal {
    pub code: Code,
    /// `None` if the node named no reason, or one that this client does not know.
    pub reason: Option<Reason>,
    /// The reason as the node sent it, such as `NO_QUORUM`. Empty if there is none.
    pub raw_reason: String,
    /// In English.
    pub message: String,
    /// The invalid fields of the request.
    pub fields: Vec<InvalidField>,
    /// The number of further invalid fields.
    pub more: u64,
    /// The caller's key, if the pinned keys refused it.
    pub fingerprint: Option<Box<Hex32>>,
    /// The approval that is in the way, if one is.
    pub approval: Option<Box<ApprovalId>>,
    /// Whether the call may have changed something although it has failed.
    pub may_have_taken_effect: bool,
}

/// A field of a request that the node did not accept.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvalidField {
    /// Such as `document.subject.names[0].full`.
    pub field: String,
    pub problem: Coded<FieldProblem>,
}

impl From<FieldViolation> for InvalidField {
    fn from(FieldViolation { field, problem, description }: FieldViolation) -> Self {
        Self { field, problem: Coded { code: Some(problem), english: description } }
    }
}

impl From<&Status> for Refusal {
    fn from(status: &Status) -> Self {
        let fields = status.get_details_bad_request().map(|request| request.field_violations).unwrap_or_default();
        let (raw_reason, metadata) =
            status.get_details_error_info().map(|info| (info.reason, info.metadata)).unwrap_or_default();
        let fields = fields.into_iter().take(Violations::MAX).enumerate().map(|(index, violation)| {
            let prefix = violation::argument_prefix(index);
            let arguments =
                metadata.iter().filter_map(|(key, value)| Some((key.strip_prefix(&prefix)?.to_owned(), value.clone())));
            let code = FieldProblem::from_raw(&RawCode { code: violation.reason, arguments: arguments.collect() });
            InvalidField { field: violation.field, problem: Coded { code, english: violation.description } }
        });
        Self {
            code: status.code(),
            fields: fields.collect(),
            more: metadata.get(violation::MORE_VIOLATIONS).and_then(|more| more.parse().ok()).unwrap_or_default(),
            fingerprint: metadata.get(FINGERPRINT).and_then(|key| key.parse().ok()).map(Box::new),
            approval: metadata.get(APPROVAL_KEY).and_then(|id| id.parse().ok()).map(Box::new),
            may_have_taken_effect: metadata.contains_key(MAY_HAVE_TAKEN_EFFECT),
            reason: raw_reason.parse().ok(),
            raw_reason,
            message: match status.message() {
                "" => status.code().description().to_owned(),
                message => message.chars().take(MESSAGE_MAX_CHARS).collect(),
            },
        }
    }
}

/// The error of a call that changes something, if gRPC itself has ended it after it was sent: its connection broke, or
/// its deadline passed. `None` if the node has said why it failed, or was never reached.
pub(crate) fn transport_error(status: &Status) -> Option<Status> {
    let is_broken_off = matches!(
        status.code(),
        Code::Cancelled | Code::DeadlineExceeded | Code::Unavailable | Code::Unknown | Code::Internal
    );
    if !is_broken_off || !status.details().is_empty() || Unreachable::from_error(status).is_some() {
        return None;
    }
    let metadata = HashMap::from([(MAY_HAVE_TAKEN_EFFECT.to_owned(), true.to_string())]);
    let message = format!("no answer came ({}){MAY_HAVE_TAKEN_EFFECT_TEXT}", status.message());
    Some(Status::with_error_details(status.code(), message, ErrorDetails::with_error_info("", "", metadata)))
}

/// The node was not reached, or has a wrong identity.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct Unreachable {
    pub cause: UnreachableCause,
    message: String,
}

/// What prevented the connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnreachableCause {
    /// The address or the network.
    Network,
    /// The handshake ended without an alert. A node that is shutting down does this, so it will be available again.
    CutShort,
    /// The node's certificate has expired.
    NodeCertificateEnded,
    /// The caller's certificate is revoked.
    Revoked,
    /// One side does not trust the other's certificate.
    Untrusted,
}

impl Unreachable {
    /// Finds out whether an error was caused by TLS, the address or the network.
    pub fn from_error(error: &(dyn StdError + 'static)) -> Option<Self> {
        if let Some(message) = explain_tls_error(error) {
            let cause = if causes(error).any(is_cut_short) {
                UnreachableCause::CutShort
            } else if causes(error).any(is_timed_out) {
                UnreachableCause::Network
            } else if far_certificate_has_expired(error) {
                UnreachableCause::NodeCertificateEnded
            } else if own_certificate_was_revoked(error) {
                UnreachableCause::Revoked
            } else {
                UnreachableCause::Untrusted
            };
            return Some(Self { cause, message: message.to_string() });
        }
        let connect = causes(error).find_map(|cause| cause.downcast_ref::<ConnectError>())?;
        Some(Self { cause: UnreachableCause::Network, message: connect.to_string() })
    }
}

/// Whether the other side has accepted the connection and never answered, as the machine of a node that hangs does.
fn is_timed_out(cause: &(dyn StdError + 'static)) -> bool {
    matches!(cause.downcast_ref(), Some(ConnectError::Tls { source, .. }) if source.kind() == io::ErrorKind::TimedOut)
}

/// Whether a handshake ended without an alert.
fn is_cut_short(cause: &(dyn StdError + 'static)) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionReset, UnexpectedEof};
    matches!(cause.downcast_ref(), Some(ConnectError::Tls { source, .. })
        if matches!(source.kind(), UnexpectedEof | ConnectionReset | ConnectionAborted | BrokenPipe))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_names_its_reason_and_fields() {
        let mut details = ErrorDetails::new();
        details.set_error_info("INVALID_DOCUMENT", "comity", std::collections::HashMap::new());
        details.add_bad_request_violation("title", "expected 1 to 200 characters");
        let status = Status::with_error_details(Code::InvalidArgument, "x".repeat(9_000), details);
        let CallError::Refused(refusal) = CallError::from(status) else { panic!("the node was reached") };
        assert_eq!((refusal.code, refusal.raw_reason.as_str()), (Code::InvalidArgument, "INVALID_DOCUMENT"));
        assert_eq!(refusal.message.len(), MESSAGE_MAX_CHARS);
        assert_eq!((refusal.reason, refusal.fields[0].field.as_str()), (None, "title"));
        assert_eq!(refusal.fields[0].problem, Coded { code: None, english: "expected 1 to 200 characters".into() });
    }

    #[test]
    fn each_field_has_its_own_code_and_arguments() {
        let metadata =
            [("violation-0-max", "200"), ("violation-1-max", "7")].map(|(key, value)| (key.into(), value.into()));
        let mut details = ErrorDetails::with_error_info("FIELD_INVALID", "comity", metadata);
        details.set_bad_request(["TOO_LONG", "TOO_MANY", "FROM_A_NEWER_NODE"].map(|reason| {
            tonic_types::FieldViolation {
                reason: reason.to_owned(),
                ..tonic_types::FieldViolation::new("title", "in English")
            }
        }));
        let refusal = Refusal::from(&Status::with_error_details(Code::InvalidArgument, "", details));
        assert_eq!(refusal.reason, Some(Reason::FieldInvalid));
        assert_eq!(
            refusal.fields.into_iter().map(|field| field.problem.code).collect::<Vec<_>>(),
            [Some(FieldProblem::TooLong { max: 200 }), Some(FieldProblem::TooMany { max: 7 }), None]
        );
    }

    #[test]
    fn only_a_call_that_was_sent_and_not_answered_may_have_taken_effect() {
        let timed_out = Refusal::from(&transport_error(&Status::cancelled("Timeout expired")).unwrap());
        assert!(timed_out.may_have_taken_effect);
        assert_eq!(timed_out.reason, None);
        let details = ErrorDetails::with_error_info("NO_QUORUM", "comity", HashMap::new());
        assert!(transport_error(&Status::with_error_details(Code::Unavailable, "", details)).is_none());
        assert!(transport_error(&Status::out_of_range("the message is too large")).is_none());
        let source = io::Error::from(io::ErrorKind::ConnectionRefused);
        let never_sent = io::Error::other(ConnectError::Tcp { address: "127.0.0.1:1".into(), source });
        assert!(transport_error(&Status::from_error(Box::new(never_sent))).is_none());
    }

    #[test]
    fn a_refused_connection_names_the_address() {
        let source = io::Error::from(io::ErrorKind::ConnectionRefused);
        let error = io::Error::other(ConnectError::Tcp { address: "127.0.0.1:1".into(), source });
        let unreachable = Unreachable::from_error(&error).unwrap();
        assert_eq!(unreachable.cause, UnreachableCause::Network);
        assert!(unreachable.to_string().contains("127.0.0.1:1"), "{unreachable}");
    }
}
