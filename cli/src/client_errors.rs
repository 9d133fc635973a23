//! Converts the client's errors into an exit code and a command to try next.

use comity_client::answer::{InvalidPublication, WrongBallot};
use comity_client::signing::{InvalidToSign, NoRandomBytes};
use comity_client::{
    ContextError, InvalidRow, InvalidTabled, MissingText, NotConnected, RosterFileError, Unreachable, UnreachableCause,
    Unreadable, WrongRow,
};
use comity_core::{MemberId, SpiffeId};
use comity_identity::SigningKeyError;

use crate::exit::Exit;
use crate::failure::Failure;

/// The command that issues a new certificate to a person.
pub(crate) fn issue_command(holder: &SpiffeId, member: Option<MemberId>) -> String {
    let member = member.map_or_else(|| "MEMBER".to_owned(), |member| member.to_string());
    format!("comity pki issue --member {member} --role {} --name {} --force", holder.role(), holder.name())
}

impl From<Unreadable> for Failure {
    fn from(error: Unreadable) -> Self {
        Self::error(error)
    }
}

impl From<ContextError> for Failure {
    fn from(error: ContextError) -> Self {
        let next = match &error {
            ContextError::NoFile { .. } => {
                "comity context add NAME --endpoint HOST:PORT --certificate FILE --key FILE --genesis FILE"
            }
            ContextError::NoneChosen { .. } => "comity context use NAME",
            ContextError::Unknown { .. } | ContextError::Exists { .. } => "comity context list",
            _ => return Self::error(error),
        };
        Self::error(error).next(next)
    }
}

impl From<RosterFileError> for Failure {
    fn from(error: RosterFileError) -> Self {
        let failure = Self::error(&error);
        match error {
            RosterFileError::Unreadable(_) => failure,
            RosterFileError::Genesis { violations, .. } => {
                failure.fields(&violations).next("comity member genesis --help")
            }
            RosterFileError::Row { problem, .. } => {
                failure.field(problem.path, problem.problem).next("comity pki init --member CODE")
            }
        }
    }
}

impl From<WrongRow> for Failure {
    fn from(error: WrongRow) -> Self {
        let next = match error {
            WrongRow::File(error) => return error.into(),
            WrongRow::OtherTrustDomain { .. } => "comity context show",
            WrongRow::NoMember { .. } => "comity context add NAME --member FILE ...",
        };
        Self::new(Exit::NotAuthenticated, error).next(next)
    }
}

impl From<InvalidRow> for Failure {
    fn from(error: InvalidRow) -> Self {
        Self::error(error)
    }
}

impl From<NotConnected> for Failure {
    fn from(error: NotConnected) -> Self {
        match error {
            NotConnected::Genesis(error) => error.into(),
            NotConnected::Row(error) => error.into(),
            NotConnected::Authority(error) => error.into(),
            NotConnected::Unreachable(error) => error.into(),
            NotConnected::Credentials(_) => Self::new(Exit::NotAuthenticated, error).next("comity context show"),
            NotConnected::CertificateEnded { ref holder, member, .. } => {
                let next = issue_command(holder, member);
                Self::new(Exit::NotAuthenticated, error).next(next)
            }
            NotConnected::Trust { .. } => Self::new(Exit::NotAuthenticated, error),
            NotConnected::Tls(_) => Self::error(error),
            NotConnected::Endpoint { .. } | NotConnected::Dial { .. } => Self::error(error).next("comity context show"),
        }
    }
}

impl From<Unreachable> for Failure {
    fn from(error: Unreachable) -> Self {
        let next = match error.cause {
            UnreachableCause::Network | UnreachableCause::CutShort => {
                return Self::error(error).next("comity context show");
            }
            UnreachableCause::NodeCertificateEnded => {
                "comity-node status --config FILE on the node's own machine, which answers without a certificate; a new one of \
                 `comity pki issue --role node` is loaded while the node runs"
            }
            UnreachableCause::Revoked => {
                "your administrator runs  comity pki issue --member CODE --role ROLE --name NAME --force"
            }
            UnreachableCause::Untrusted => {
                "comity context show; where the member moved to another authority, its context names the present \
                 member.json (comity context add NAME --member FILE ...)"
            }
        };
        Self::new(Exit::NotAuthenticated, error).next(next)
    }
}

impl From<InvalidTabled> for Failure {
    fn from(error: InvalidTabled) -> Self {
        let next = format!("comity ballot show {}", error.ballot);
        Self::new(Exit::VerificationFailed, error).next(next)
    }
}

impl From<MissingText> for Failure {
    fn from(error: MissingText) -> Self {
        let next = format!("comity ballot show {}", error.ballot);
        Self::new(Exit::Conflict, error).next(next)
    }
}

impl From<InvalidToSign> for Failure {
    fn from(error: InvalidToSign) -> Self {
        match error {
            InvalidToSign::Tabled(error) => error.into(),
            InvalidToSign::Command(_) => Self::new(Exit::VerificationFailed, error).next("comity node status"),
        }
    }
}

impl From<SigningKeyError> for Failure {
    fn from(error: SigningKeyError) -> Self {
        Self::error(error).next("comity pki person --name NAME -O FILE")
    }
}

impl From<NoRandomBytes> for Failure {
    fn from(error: NoRandomBytes) -> Self {
        Self::error(error)
    }
}

impl From<WrongBallot> for Failure {
    fn from(error: WrongBallot) -> Self {
        let next = match error {
            WrongBallot::Tabled(error) => return error.into(),
            WrongBallot::OtherBallot { .. } => "comity ballot list",
            WrongBallot::OtherThing { .. } => "comity node status",
        };
        Self::new(Exit::VerificationFailed, error).next(next)
    }
}

impl From<InvalidPublication> for Failure {
    fn from(error: InvalidPublication) -> Self {
        Self::new(Exit::VerificationFailed, error).next("comity node status")
    }
}
