//! Converts a node's refusal into a message and an exit code. This is the only place that does so for a gRPC status.

use comity_client::{CallError, Refusal};
use tonic::{Code, Status};

use crate::exit::Exit;
use crate::failure::Failure;

/// The prefix of the paths of fields inside a user's document.
const DOCUMENT: &str = "document.";

/// The context of a call, for its error messages.
#[derive(Debug, Clone)]
pub(crate) struct Asked {
    /// The resource, such as `proposal FR-P-8K3M9QXT2V4N6R7W`.
    what: String,
    /// The command that shows the resource, suggested after a refusal that concerns it.
    look: String,
}

impl Asked {
    pub(crate) fn about(what: impl Into<String>, look: impl Into<String>) -> Self {
        Self { what: what.into(), look: look.into() }
    }

    /// Converts a status into a failure for the user.
    pub(crate) fn refused(&self, status: Status) -> Failure {
        let Refusal { code, reason, message, fields, more } = match CallError::from(status) {
            CallError::Unreachable(unreachable) => return unreachable.into(),
            CallError::Refused(refusal) => refusal,
        };
        let exit = exit_of(code, &reason);
        // The node's message would repeat the fields, in one long line.
        let said = if fields.is_empty() { message } else { "the node does not take it as it is".to_owned() };
        let tag = if reason.is_empty() { String::new() } else { format!(" [{reason}]") };
        let failure = Failure::new(exit, format!("{}: {said}{tag}", self.what))
            .next(self.next_command(exit, &reason))
            .because(&reason);
        let failure = fields.into_iter().fold(failure, |failure, wrong| {
            // Show paths relative to the user's document.
            let field = wrong.field.strip_prefix(DOCUMENT).unwrap_or(&wrong.field);
            failure.field(field, wrong.description)
        });
        if more == 0 { failure } else { failure.field("...", format!("and {more} more; mend these first")) }
    }

    /// INVARIANT: the suggested command works in the state that caused the refusal.
    fn next_command(&self, exit: Exit, reason: &str) -> String {
        match exit {
            _ if reason == "ACCESS_LOG_UNAVAILABLE" => {
                "comity-node status --config FILE on the node's own machine, as root or as its user: that is answered meanwhile".into()
            }
            Exit::NotAuthenticated => "comity context show".into(),
            Exit::NotFound => self.list(),
            Exit::RoleMayNot => "comity context list, then repeat this with --context NAME of a person who may".into(),
            Exit::NoQuorum => {
                "comity node status, and repeat this once enough nodes reach one another: nothing is done twice".into()
            }
            Exit::VerificationFailed => "comity node status".into(),
            _ if matches!(reason, "OTHER_FEDERATION" | "METHOD_UNKNOWN") => "comity context show".into(),
            // The party may not be a member at all.
            _ if reason == "MEMBER_STANDING" => "comity member list".into(),
            _ if reason == "NO_SUCH_ENTRY" => "comity list list --all".into(),
            Exit::Error if reason.is_empty() => "comity context check".into(),
            _ => self.look.clone(),
        }
    }
}

impl Asked {
    /// The list command to suggest if something was not found: `comity proposal list` for `comity proposal show X`.
    fn list(&self) -> String {
        match self.look.split_once(" show ") {
            Some(("comity import", _)) => "comity import lists".to_owned(),
            Some((noun, _)) => format!("{noun} list"),
            None => self.look.clone(),
        }
    }
}

/// The exit code for a status. For some reasons the gRPC code is not specific enough.
fn exit_of(code: Code, reason: &str) -> Exit {
    match reason {
        "NO_QUORUM" | "NO_LEADER" => return Exit::NoQuorum,
        "VERIFICATION_FAILED" => return Exit::VerificationFailed,
        _ => {}
    }
    match code {
        Code::Ok => Exit::Ok,
        Code::NotFound => Exit::NotFound,
        Code::Unauthenticated => Exit::NotAuthenticated,
        Code::PermissionDenied => Exit::RoleMayNot,
        Code::AlreadyExists | Code::Aborted | Code::FailedPrecondition => Exit::Conflict,
        Code::DataLoss => Exit::VerificationFailed,
        Code::InvalidArgument
        | Code::OutOfRange
        | Code::Cancelled
        | Code::Unknown
        | Code::DeadlineExceeded
        | Code::ResourceExhausted
        | Code::Unimplemented
        | Code::Internal
        | Code::Unavailable => Exit::Error,
    }
}

#[cfg(test)]
mod tests {
    use tonic_types::{ErrorDetails, StatusExt as _};

    use super::*;

    fn refused(code: Code, reason: &str) -> Failure {
        let mut details = ErrorDetails::new();
        if !reason.is_empty() {
            details.set_error_info(reason, "comity", std::collections::HashMap::new());
        }
        let status = Status::with_error_details(code, "said", details);
        Asked::about("proposal X", "comity proposal show X").refused(status)
    }

    #[test]
    fn each_refusal_has_its_exit_code_and_a_next_command() {
        for (code, reason, exit) in [
            (Code::NotFound, "NOT_FOUND", 3),
            (Code::Unauthenticated, "", 4),
            (Code::PermissionDenied, "ROLE_MAY_NOT", 5),
            (Code::Aborted, "ETAG_MISMATCH", 6),
            (Code::FailedPrecondition, "ALREADY_TABLED", 6),
            (Code::AlreadyExists, "", 6),
            (Code::Unavailable, "NO_QUORUM", 7),
            (Code::DeadlineExceeded, "NO_QUORUM", 7),
            (Code::DataLoss, "", 8),
            (Code::Unavailable, "", 1),
            (Code::Internal, "INTERNAL", 1),
            (Code::InvalidArgument, "INVALID_DOCUMENT", 1),
        ] {
            let failure = refused(code, reason);
            assert_eq!(failure.exit().code(), exit, "{code:?} {reason}");
            assert!(failure.next_command().is_some_and(|next| next.starts_with("comity ")), "{code:?} {reason}");
            assert!(failure.message().starts_with("proposal X: said"), "{failure}");
        }
        assert_eq!(refused(Code::NotFound, "NOT_FOUND").next_command(), Some("comity proposal list"));
        assert_eq!(refused(Code::Aborted, "VERSION_CHANGED").next_command(), Some("comity proposal show X"));
    }

    #[test]
    fn each_invalid_field_has_its_own_line() {
        let mut details = ErrorDetails::new();
        details.add_bad_request_violation("title", "expected 1 to 200 characters");
        details.add_bad_request_violation("subject.names", "0 names are primary");
        let status = Status::with_error_details(Code::InvalidArgument, "the document is not valid", details);
        let failure = Asked::about("draft", "comity proposal draft --example").refused(status);
        assert_eq!(
            failure.to_string(),
            "draft: the node does not take it as it is\n  title: expected 1 to 200 characters\n  subject.names: 0 names are primary"
        );
    }
}
