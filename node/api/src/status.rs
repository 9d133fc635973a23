//! The only place where an error becomes a gRPC status.
//!
//! Each status carries one `google.rpc.ErrorInfo` with a stable reason in the domain `comity`, and field violations where there
//! are any. What is internal is logged under the request's id and never returned.

use std::collections::HashMap;

use comity_app::{AppError, ServingState};
use comity_core::members::pins::{FINGERPRINT, NotAdmitted, Restriction};
use comity_core::messages::reason::{APPROVAL_KEY, MAY_HAVE_TAKEN_EFFECT, MAY_HAVE_TAKEN_EFFECT_TEXT, Reason};
use comity_core::values::code::{Code as _, RawCode};
use comity_core::values::violation::{ExplainedProblem, MORE_VIOLATIONS, argument_prefix};
use comity_core::{FieldViolation, Role, Violations};
use comity_identity::Peer;
use tonic::{Code, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

use crate::table::Listener;

mod headers;

/// The domain of every `ErrorInfo`.
pub const DOMAIN: &str = "comity";

fn status(code: Code, reason: Reason, message: impl Into<String>) -> Status {
    let details = ErrorDetails::with_error_info(reason.as_str(), DOMAIN, HashMap::new());
    Status::with_error_details(code, headers::message(&message.into()), details)
}

/// As many violations as the headers carry, and how many more there are.
fn invalid(violations: &Violations) -> Status {
    let (named, more) = headers::violations(violations);
    let mut metadata = HashMap::from_iter((more > 0).then(|| (MORE_VIOLATIONS.to_owned(), more.to_string())));
    let (mut words, mut fields) = (Vec::new(), Vec::new());
    for (index, FieldViolation { field, problem, description }) in named.into_iter().enumerate() {
        let RawCode { code, arguments } = problem.to_raw();
        metadata.extend(arguments.into_iter().map(|(name, value)| (argument_prefix(index) + &name, value)));
        words.push(format!("{field}: {description}"));
        fields.push(tonic_types::FieldViolation { field, description, reason: code, localized_message: None });
    }
    let mut details = ErrorDetails::with_error_info(Reason::FieldInvalid.as_str(), DOMAIN, metadata);
    details.set_bad_request(fields);
    let end = if more > 0 { format!("; and {more} more") } else { String::new() };
    Status::with_error_details(Code::InvalidArgument, headers::summary(&words.join("; "), &end), details)
}

/// Turns a use case's error into a status for the caller.
pub fn of(error: AppError) -> Status {
    let code = match error {
        AppError::Invalid(violations) => return invalid(&violations),
        AppError::Unsettled(cause) => return may_have_taken_effect(of(*cause)),
        AppError::OtherApproval { reason, approval, problem } => {
            let metadata = HashMap::from([(APPROVAL_KEY.to_owned(), approval)]);
            let details = ErrorDetails::with_error_info(reason.as_str(), DOMAIN, metadata);
            return Status::with_error_details(Code::FailedPrecondition, problem, details);
        }
        AppError::NotFound(_) => Code::NotFound,
        AppError::Conflict { .. } => Code::Aborted,
        AppError::Precondition { .. } | AppError::Refused(_) | AppError::OtherFederation(_) => Code::FailedPrecondition,
        AppError::Forbidden { .. } => Code::PermissionDenied,
        AppError::NoQuorum(_) => Code::Unavailable,
        AppError::Exhausted { .. } => Code::ResourceExhausted,
        AppError::Internal(source) => {
            tracing::error!(error = %source, "internal error");
            return handler_failed();
        }
    };
    status(code, error.reason(), error.to_string())
}

/// The same error, for a call that may have changed something before it failed.
pub(crate) fn may_have_taken_effect(status: Status) -> Status {
    let mut details = status.get_error_details();
    let Some(mut info) = details.error_info().cloned() else { return status };
    if info.metadata.insert(MAY_HAVE_TAKEN_EFFECT.to_owned(), true.to_string()).is_some() {
        return status;
    }
    details.set_error_info(info.reason, info.domain, info.metadata);
    Status::with_error_details(status.code(), headers::summary(status.message(), MAY_HAVE_TAKEN_EFFECT_TEXT), details)
}

/// Like [`of`], for a field that has another name in the request than in the use case.
pub(crate) fn with_field_name(error: AppError, field: &str, name: &str) -> Status {
    match error {
        AppError::Invalid(violations) => invalid(&violations.renamed(field, name)),
        other => of(other),
    }
}

/// One field of a request is invalid.
pub(crate) fn field(field: &str, problem: impl Into<ExplainedProblem>) -> Status {
    invalid(&Violations::one(field, problem))
}

/// The leaf that comes before a change could not be written.
pub(crate) fn not_begun(why: Option<&str>) -> Status {
    let unavailable = access_log_unavailable(why);
    status(unavailable.code(), Reason::AccessLogUnavailable, format!("{}. Nothing was done", unavailable.message()))
}

/// `why`: for the member's own people alone.
pub(crate) fn access_log_unavailable(why: Option<&str>) -> Status {
    let why = why.map(|why| format!(": {why}")).unwrap_or_default();
    let message = format!(
        "the access log cannot be written{why}. Nothing is answered until it can: an administrator looks at the node's disk and log; the \
         node tries by itself, so try again shortly"
    );
    status(Code::Unavailable, Reason::AccessLogUnavailable, message)
}

pub(crate) fn record_too_large() -> Status {
    let message = "this touches more than one access record can name, so nothing is answered: ask for less at once";
    status(Code::ResourceExhausted, Reason::AccessRecordTooLarge, message)
}

pub(crate) fn people_unconfirmed() -> Status {
    let problem = "the node was restored: nobody reads a record until the table of people is applied or confirmed";
    status(Code::FailedPrecondition, Reason::PeopleUnconfirmed, problem)
}

/// The status of a node that does not serve. Partners are not told the reason.
pub(crate) fn not_serving(state: &ServingState, listener: Listener) -> Status {
    if listener == Listener::Peer {
        return status(Code::Unavailable, Reason::NodeNotReady, "the node does not serve yet: try again later");
    }
    match state {
        ServingState::Behind { .. } => status(
            Code::Unavailable,
            Reason::AccessLogBehind,
            "the access log was rolled back or rewritten, or the national database lacks writes that it had, so \
             nothing is served; an administrator restores the newer store, or declares the loss",
        ),
        ServingState::ConsensusRolledBack { .. } => status(
            Code::Unavailable,
            Reason::ConsensusPutBack,
            "consensus.db was rolled back or is missing, so nothing is served: an administrator restores the newer file, or has this \
             node replaced with the recovery key or by ballot",
        ),
        ServingState::Waiting { heard, needed } => status(
            Code::Unavailable,
            Reason::AccessLogUnconfirmed,
            format!(
                "{heard} of {needed} other members have said how far they saw this node's access log: nothing is served before"
            ),
        ),
        ServingState::Serving => too_busy(),
    }
}

pub(crate) fn unknown_method(listener: Listener, path: &str) -> Status {
    status(
        Code::Unimplemented,
        Reason::MethodUnknown,
        format!("{path} is not served on the {} port", listener.as_str()),
    )
}

pub(crate) fn certificate_lapsed(problem: &str) -> Status {
    status(
        Code::Unauthenticated,
        Reason::CertificateLapsed,
        format!("{problem}: ask your administrator for a new certificate"),
    )
}

/// To the node of a member that was suspended or expelled.
pub(crate) fn left_out() -> Status {
    let message = "this member was suspended or expelled, and a new certificate changes nothing. The other members decide by ballot \
                   whether it is readmitted";
    status(Code::Unauthenticated, Reason::CertificateLapsed, message)
}

pub(crate) fn role_not_allowed(rpc: &str, role: Role, roles: &[Role]) -> Status {
    let message = format!("{rpc} is not for the role {role}: it needs {}", role_names(roles));
    status(Code::PermissionDenied, Reason::RoleNotAllowed, message)
}

/// A call that the pinned keys refuse. It says nothing of the keys that are pinned.
pub(crate) fn not_admitted(why: NotAdmitted, caller: &Peer) -> Status {
    let (name, role, key) = (caller.id.name(), caller.id.role(), caller.logged.key);
    let (reason, message) = match why {
        NotAdmitted::NotPinned => {
            (Reason::KeyNotPinned, format!("your key is not pinned for {name} as {role}; its fingerprint is {key}"))
        }
        NotAdmitted::Restricted(Restriction::Reading) => (Reason::ReadOnly, format!("{name} may only read")),
        NotAdmitted::Restricted(Restriction::Drafting) => {
            (Reason::DraftsOnly, format!("{name} may only read, and write drafts that are neither shared nor tabled"))
        }
        NotAdmitted::Restricted(Restriction::Imports) => {
            (Reason::ImportsOnly, format!("{name} may only make ordinary imports of official lists"))
        }
    };
    let details = ErrorDetails::with_error_info(reason.as_str(), DOMAIN, [(FINGERPRINT.to_owned(), key.to_string())]);
    Status::with_error_details(Code::PermissionDenied, message, details)
}

pub(crate) fn handler_failed() -> Status {
    status(Code::Internal, Reason::Internal, "the node could not do it; its log says why")
}

pub(crate) fn too_busy() -> Status {
    status(Code::ResourceExhausted, Reason::TooBusy, "the node is busy: try again shortly")
}

/// A file was not sent completely when its connection had to end.
pub(crate) fn file_cut() -> Status {
    let message = "the connection ended before the file was complete: try again, on a faster line or with a higher `connection_age_max_s` \
                   of the node";
    status(Code::Unavailable, Reason::NodeNotReady, message)
}

pub(crate) fn too_slow(rpc: &str, deadline_ms: u64) -> Status {
    status(Code::DeadlineExceeded, Reason::TooSlow, format!("{rpc} took longer than {deadline_ms} ms"))
}

/// The roles, separated by commas.
fn role_names(roles: &[Role]) -> String {
    roles.iter().map(|r| r.as_str()).collect::<Vec<_>>().join(", ")
}
