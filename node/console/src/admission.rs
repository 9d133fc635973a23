//! What a node that serves the console knows about a browser from its handshake.

use std::fmt;
use std::sync::Arc;

use comity_client::{Context, Node};

use crate::person::Person;

/// The node adds one to the extensions of each request. Nothing that a browser sends can make one.
#[derive(Debug, Clone)]
pub struct Admission(pub(crate) Result<Admitted, NotAdmitted>);

/// Why a browser's certificate is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say everything")]
pub enum NotAdmitted {
    NoCertificate,
    Untrusted,
    OtherMember,
    NotAPerson,
    Expired,
    NotYetValid,
    Revoked,
}

#[derive(Clone)]
pub(crate) struct Admitted {
    pub(crate) person: Person,
    pub(crate) node: Arc<Node>,
    /// The same for all requests of one person with one certificate. It is no secret, and admits nobody.
    pub(crate) session_id: String,
}

impl Admission {
    /// The caller of `node`, who has shown the certificate with this digest.
    pub fn granted(node: Node, certificate_sha256: [u8; 32]) -> Self {
        let caller = node.caller();
        let (id, role, name) = (caller.to_string(), caller.role(), caller.name().to_owned());
        let session_id = format!("{} {id}", hex::encode(certificate_sha256));
        let person = Person { id, member: node.member(), role, name, context: Context::default(), state_folder: None };
        Self(Ok(Admitted { person, node: Arc::new(node), session_id }))
    }

    /// The browser gets a page with the reason.
    pub fn refused(reason: NotAdmitted) -> Self {
        Self(Err(reason))
    }
}

impl fmt::Debug for Admitted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Admitted").field("person", &self.person.id).finish_non_exhaustive()
    }
}
