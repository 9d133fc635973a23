//! Converts the client's errors into an exit code and a command to try next.

use comity_client::answer::{InvalidPublication, WrongBallot};
use comity_client::signing::{InvalidToSign, NoRandomBytes};
use comity_client::{
    ContextError, InvalidRow, InvalidTabled, MissingText, NotConnected, Unreachable, UnreachableCause, WrongRow,
};
use comity_core::{MemberId, SpiffeId};
use comity_identity::SigningKeyError;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

/// An error of the client. `From` cannot convert it, because neither it nor [`Failure`] is a type of this crate.
pub(crate) trait Explain {
    fn explain(self) -> Failure;
}

/// Converts the error of a result with [`Explain`].
pub(crate) trait Explained<T> {
    fn explained(self) -> Result<T, Failure>;
}

impl<T, E: Explain> Explained<T> for Result<T, E> {
    fn explained(self) -> Result<T, Failure> {
        self.map_err(Explain::explain)
    }
}

/// The command that issues a new certificate to a person.
pub(crate) fn issue_command(holder: &SpiffeId, member: Option<MemberId>) -> String {
    let member = member.map_or_else(|| "MEMBER".to_owned(), |member| member.to_string());
    format!("comity pki issue --member {member} --role {} --name {} --force", holder.role(), holder.name())
}

impl Explain for ContextError {
    fn explain(self) -> Failure {
        let next = match &self {
            Self::NoFile { .. } => {
                "comity context add NAME --endpoint HOST:PORT --certificate FILE --key FILE --genesis FILE"
            }
            Self::NoneChosen { .. } => "comity context use NAME",
            Self::Unknown { .. } | Self::Exists { .. } => "comity context list",
            _ => return Failure::error(self),
        };
        Failure::error(self).next(next)
    }
}

impl Explain for WrongRow {
    fn explain(self) -> Failure {
        let next = match self {
            Self::File(cause) => return cause.into(),
            Self::OtherTrustDomain { .. } => "comity context show",
            Self::NoMember { .. } => "comity context add NAME --member FILE ...",
        };
        Failure::new(Exit::NotAuthenticated, self).next(next)
    }
}

impl Explain for InvalidRow {
    fn explain(self) -> Failure {
        Failure::error(self)
    }
}

impl Explain for NotConnected {
    fn explain(self) -> Failure {
        match self {
            Self::Genesis(cause) => cause.into(),
            Self::Row(cause) => cause.explain(),
            Self::Authority(cause) => cause.explain(),
            Self::Unreachable(cause) => cause.explain(),
            Self::Credentials(_) => Failure::new(Exit::NotAuthenticated, self).next("comity context show"),
            Self::CertificateEnded { ref holder, member, .. } => {
                let next = issue_command(holder, member);
                Failure::new(Exit::NotAuthenticated, self).next(next)
            }
            Self::Trust { .. } => Failure::new(Exit::NotAuthenticated, self),
            Self::Tls(_) => Failure::error(self),
            Self::Endpoint { .. } | Self::Dial { .. } => Failure::error(self).next("comity context show"),
        }
    }
}

impl Explain for Unreachable {
    fn explain(self) -> Failure {
        let next = match self.cause {
            UnreachableCause::Network | UnreachableCause::CutShort => {
                return Failure::error(self).next("comity context show");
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
        Failure::new(Exit::NotAuthenticated, self).next(next)
    }
}

impl Explain for InvalidTabled {
    fn explain(self) -> Failure {
        let next = format!("comity ballot show {}", self.ballot);
        Failure::new(Exit::VerificationFailed, self).next(next)
    }
}

impl Explain for MissingText {
    fn explain(self) -> Failure {
        let next = format!("comity ballot show {}", self.ballot);
        Failure::new(Exit::Conflict, self).next(next)
    }
}

impl Explain for InvalidToSign {
    fn explain(self) -> Failure {
        match self {
            Self::Tabled(cause) => cause.explain(),
            Self::Command(_) => Failure::new(Exit::VerificationFailed, self).next("comity node status"),
        }
    }
}

impl Explain for SigningKeyError {
    fn explain(self) -> Failure {
        Failure::error(self).next("comity pki person --name NAME -O FILE")
    }
}

impl Explain for NoRandomBytes {
    fn explain(self) -> Failure {
        Failure::error(self)
    }
}

impl Explain for WrongBallot {
    fn explain(self) -> Failure {
        let next = match self {
            Self::Tabled(cause) => return cause.explain(),
            Self::OtherBallot { .. } => "comity ballot list",
            Self::OtherThing { .. } => "comity node status",
        };
        Failure::new(Exit::VerificationFailed, self).next(next)
    }
}

impl Explain for InvalidPublication {
    fn explain(self) -> Failure {
        Failure::new(Exit::VerificationFailed, self).next("comity node status")
    }
}
