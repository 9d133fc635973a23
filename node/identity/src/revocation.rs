//! Certificate revocation lists (CRLs, RFC 5280, section 5): reading, verifying, signing and keeping them.
//!
//! INVARIANT: a list revokes only certificates that its own signer issued, and only for a member whose root that signer leads to. So no
//! member can lock out another.

pub(crate) mod chain;
pub(crate) mod coverage;
pub(crate) mod error;
pub(crate) mod file;
pub mod folder;
pub(crate) mod ids;
pub(crate) mod in_force;
pub(crate) mod list;
mod signing;
pub(crate) mod store;

pub use error::InvalidCrl;
pub use file::CrlFile;
pub use ids::{CertificateId, CrlNumber, IssuerId, ListId, Scope, Serial};
pub use list::RevocationList;
pub use store::{AddedList, Removals, RevocationStore};

#[cfg(test)]
mod tests;
