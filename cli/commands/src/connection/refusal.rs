//! Converts a node's refusal into a message and an exit code. The node names no command, so the next step is chosen here.

use comity_client::{CallError, InvalidField, Refusal, StatusCode as Code};
use comity_core::FieldProblem;
use comity_core::messages::reason::Reason;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use crate::connection::client_errors::Explain;

/// The prefix of the paths of fields inside a user's document.
const DOCUMENT: &str = "document.";

/// The context of a call, for its error messages.
#[derive(Debug, Clone)]
pub(crate) struct CallContext {
    /// The resource, such as `proposal FR-P-8K3M9QXT2V4N6R7W`.
    what: String,
    /// The command that shows the resource, suggested after a refusal that concerns it.
    look: String,
}

impl CallContext {
    pub(crate) fn about(what: impl Into<String>, look: impl Into<String>) -> Self {
        Self { what: what.into(), look: look.into() }
    }

    /// Converts the error of a call into a failure for the user.
    pub(crate) fn refused(&self, error: CallError) -> Failure {
        let Refusal { code, reason, raw_reason, message, fields, more, approval, may_have_taken_effect, .. } =
            match error {
                CallError::Unreachable(unreachable) => return unreachable.explain(),
                CallError::InvalidAnswer { .. } => {
                    return Failure::error(format!("{}: {error}", self.what)).next("comity node status");
                }
                CallError::Refused(refusal) => refusal,
            };
        let exit = exit_of(code, reason);
        // The node's message would repeat the fields, in one long line.
        let message = if fields.is_empty() { message } else { "the request is invalid".to_owned() };
        let tag = if raw_reason.is_empty() { String::new() } else { format!(" [{raw_reason}]") };
        let next = reason.and_then(next_for_reason).or_else(|| fields.iter().find_map(next_for_field));
        let next = match (approval, next) {
            (Some(approval), _) if reason == Some(Reason::RequestWaits) => {
                format!("comity approve show {approval}; its author runs  comity approve withdraw {approval}")
            }
            (Some(approval), _) => format!("comity approve show {approval}"),
            (None, Some(next)) if may_have_taken_effect => format!("{}; if that fails too: {next}", self.look),
            (None, _) if may_have_taken_effect => self.look.clone(),
            (None, Some(next)) => next.to_owned(),
            (None, None) => self.next_for_exit(exit, !raw_reason.is_empty()),
        };
        let failure = Failure::new(exit, format!("{}: {message}{tag}", self.what)).next(next).because(reason);
        let failure = fields.into_iter().fold(failure, |failure, invalid| {
            // Show paths relative to the user's document.
            let field = invalid.field.strip_prefix(DOCUMENT).unwrap_or(&invalid.field);
            failure.field(field, invalid.problem.english)
        });
        if more == 0 { failure } else { failure.field("...", format!("and {more} more; fix these first")) }
    }

    fn next_for_exit(&self, exit: Exit, has_reason: bool) -> String {
        match exit {
            Exit::NotAuthenticated => "comity context show".into(),
            Exit::NotFound => self.list(),
            Exit::RoleMayNot => "comity context list, then repeat this with --context NAME of a person who may".into(),
            Exit::VerificationFailed => "comity node status".into(),
            Exit::Error if !has_reason => "comity context check".into(),
            _ => self.look.clone(),
        }
    }

    /// The list command to suggest if something was not found: `comity proposal list` for `comity proposal show X`.
    fn list(&self) -> String {
        match self.look.split_once(" show ") {
            Some(("comity import", _)) => "comity import lists".to_owned(),
            Some((noun, _)) => format!("{noun} list"),
            None => self.look.clone(),
        }
    }
}

impl Explain for CallError {
    fn explain(self) -> Failure {
        CallContext::about("the node", "comity node status").refused(self)
    }
}

/// The next step, if it depends on the reason and not on the resource.
///
/// INVARIANT: the suggested command works in the state that caused the refusal.
fn next_for_reason(reason: Reason) -> Option<&'static str> {
    Some(match reason {
        Reason::AccessLogUnavailable => {
            "comity-node status --config FILE on the node's own machine, as root or as its user: that is answered meanwhile"
        }
        Reason::AccessLogBehind => {
            "comity node status; if the newer store is lost, an administrator runs  comity node restore --declare-loss"
        }
        Reason::ConsensusPutBack => {
            "comity member replace-node --help; or another member tables `comity member replace-keys --next-incarnation`"
        }
        Reason::AccessLogUnconfirmed | Reason::NotWaiting | Reason::NothingLost | Reason::TooFewHeard => {
            "comity node status"
        }
        Reason::NoQuorum => {
            "comity node status, and repeat this once enough nodes are reachable: nothing is done twice. With --stale-ok a command reads \
             what this node knows"
        }
        Reason::OtherFederation => "comity context show",
        Reason::MethodUnknown => "upgrade the node, which is too old for this:  comity node status  shows its version",
        // The party may not be a member at all.
        Reason::MemberStanding => "comity member list",
        Reason::PeopleUnconfirmed => "as a policy officer:  comity policy people, and then  comity policy confirm",
        Reason::OwnRights => "repeat this with the context of another approver",
        Reason::KeyNotPinned => {
            "if you made this key with  comity pki request, give its fingerprint to your policy officer; else make one"
        }
        Reason::KeyIsSealed => "as root on the node's machine:  comity-node seal --new-store-key",
        Reason::KeyNotHere => "comity node status, and repeat this when your administrator has made the key available",
        Reason::ImportsOnly | Reason::ReadOnly | Reason::DraftsOnly => {
            "comity context list, then repeat this with --context NAME of a person"
        }
        Reason::AuthorNotPinned | Reason::AuthorRevoked | Reason::AuthorNotCleared => {
            "comity approve no APPROVAL --reason TEXT"
        }
        Reason::KeyTooNew => "repeat this with the context of an auditor whose key was pinned, or wait until then",
        Reason::WouldLockOut => {
            "call with a key from  comity pki request, and have that in the file; a renewal may replace any other key"
        }
        Reason::NoSuchEntry => "comity list list --all",
        Reason::SegmentsMissing => "comity node status, and repeat this once no segment is missing",
        Reason::NodeKeyNeeded => {
            "comity node status, and repeat this once the list is agreed. For a stolen key: comity member revoke-keys --help"
        }
        Reason::NothingAgreed => "comity list status",
        Reason::RecipientHoldsNoList => "comity list verify FILE, with a member's export",
        Reason::RulesTooOld => "comity member raise-version --help",
        Reason::LeafArchived => "comity audit verify FILE, with that archive",
        Reason::ProposerLeft => "comity list delist --help",
        Reason::AlreadyVoted => "repeat this with --correct, to replace that vote",
        Reason::NothingToReplace => "repeat this without --correct",
        Reason::NeverInProceedings => "repeat this with --use lead",
        Reason::ConditionsUnseen => "have an approver with a higher clearance decide",
        Reason::HardlyFollows => {
            "check the file and its date (--published); to import it all the same, repeat this with --force"
        }
        Reason::Contradicts => {
            "for two entries:  comity list merge. Otherwise:  comity match list --decided; to withdraw the earlier decisions, repeat this with --force"
        }
        _ => return None,
    })
}

fn next_for_field(invalid: &InvalidField) -> Option<&'static str> {
    Some(match invalid.problem.code.as_ref()? {
        FieldProblem::AboveClearance => "comity policy people, with a context of a policy officer or an approver",
        FieldProblem::NotAPartner { .. } => "comity member list",
        _ => return None,
    })
}

/// The exit code for a refusal. For a missing quorum the gRPC code is not specific enough.
fn exit_of(code: Code, reason: Option<Reason>) -> Exit {
    if reason == Some(Reason::NoQuorum) {
        return Exit::NoQuorum;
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
    use comity_client::Coded;

    use super::*;

    fn refusal(code: Code, reason: &str) -> Refusal {
        let (reason, raw_reason) = (reason.parse().ok(), reason.to_owned());
        Refusal {
            code,
            reason,
            raw_reason,
            message: "in English".to_owned(),
            fields: Vec::new(),
            more: 0,
            fingerprint: None,
            approval: None,
            may_have_taken_effect: false,
        }
    }

    fn refused(code: Code, reason: &str) -> Failure {
        CallContext::about("proposal X", "comity proposal show X").refused(refusal(code, reason).into())
    }

    #[test]
    fn an_unknown_reason_shows_the_english_text() {
        assert_eq!(refused(Code::Aborted, "OF_TOMORROW").message(), "proposal X: in English [OF_TOMORROW]");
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
            assert!(failure.message().starts_with("proposal X: in English"), "{failure}");
        }
        assert_eq!(refused(Code::NotFound, "NOT_FOUND").next_command(), Some("comity proposal list"));
        assert_eq!(refused(Code::Aborted, "VERSION_CHANGED").next_command(), Some("comity proposal show X"));
    }

    #[test]
    fn each_invalid_field_has_its_own_line() {
        let fields = [("document.title", "expected 1 to 200 characters"), ("subject.names", "0 names are primary")]
            .map(|(field, english)| InvalidField {
                field: field.into(),
                problem: Coded { code: None, english: english.into() },
            });
        let refusal = Refusal { fields: fields.into(), ..refusal(Code::InvalidArgument, "") };
        let failure = CallContext::about("draft", "comity proposal draft --example").refused(refusal.into());
        assert_eq!(
            failure.to_string(),
            "draft: the request is invalid\n  title: expected 1 to 200 characters\n  subject.names: 0 names are primary"
        );
    }
}
