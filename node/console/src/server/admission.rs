//! What a node that serves the console knows about a browser from its handshake.

use std::fmt;
use std::sync::Arc;

use comity_client::{Context, Node};
use comity_core::Role;
use comity_core::values::canonical::Hex32;

use crate::server::person::Person;

/// The node adds one to the extensions of each request. Nothing that a browser sends can make one.
#[derive(Debug, Clone)]
pub struct Admission(pub(crate) Result<AdmittedPerson, NotAdmitted>);

/// Why a browser's certificate is refused.
#[derive(Debug, Clone, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say everything")]
pub enum NotAdmitted {
    NoCertificate,
    Untrusted,
    OtherMember,
    NotAPerson,
    Expired,
    NotYetValid,
    Revoked,
    /// Like `NoCertificate` or `Untrusted`, where people have smart cards.
    NoCard,
    UntrustedCard,
    CardsDisabled,
    CardNotPinned {
        subject: String,
        key: Hex32,
        is_pinning_on: bool,
    },
    /// The card's key is pinned for all of these.
    RoleNotChosen(Vec<Role>),
}

#[derive(Clone)]
pub(crate) struct AdmittedPerson {
    pub(crate) person: Person,
    pub(crate) node: Arc<Node>,
    /// The same for all requests of one person with one certificate. It is no secret, and admits nobody.
    pub(crate) session_id: String,
    /// The person can switch to these, because their card has them, too.
    pub(crate) other_roles: Vec<Role>,
}

impl Admission {
    /// The caller of `node`, who has shown the certificate with this digest.
    pub fn granted(node: Node, certificate_sha256: [u8; 32], other_roles: Vec<Role>) -> Self {
        let caller = node.caller();
        let (id, role, name) = (caller.to_string(), caller.role(), caller.name().to_owned());
        let session_id = format!("{} {id}", hex::encode(certificate_sha256));
        let person = Person { id, member: node.member(), role, name, context: Context::default(), state_folder: None };
        Self(Ok(AdmittedPerson { person, node: Arc::new(node), session_id, other_roles }))
    }

    /// The browser gets a page with the reason.
    pub fn refused(reason: NotAdmitted) -> Self {
        Self(Err(reason))
    }
}

impl fmt::Debug for AdmittedPerson {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Admitted").field("person", &self.person.id).finish_non_exhaustive()
    }
}
