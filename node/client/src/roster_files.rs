//! Finds a person's member in the genesis, or in the member's own row if that is newer.

use std::path::PathBuf;

use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::{MemberId, SpiffeId, TrustDomain};
use comity_identity::MemberAnchors;
use comity_system::roster_files::{RosterFileError, read_row};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;

use crate::contexts::Context;

/// It is unclear which member a person belongs to.
#[derive(Debug, thiserror::Error)]
pub enum WrongRow {
    #[error(transparent)]
    File(#[from] RosterFileError),
    #[error("{}: the trust domain is {row}, the certificate's is {certificate}", path.display())]
    OtherTrustDomain { path: PathBuf, row: TrustDomain, certificate: TrustDomain },
    #[error(
        "no member of {federation} has the trust domain {trust_domain} of this certificate; a member that joined later names its member.json \
         in the context"
    )]
    NoMember { federation: String, trust_domain: TrustDomain },
}

/// A member's row has an invalid certificate for its authority.
#[derive(Debug, thiserror::Error)]
#[error("founding file: roots_pem of {member}: not PEM")]
pub struct InvalidRow {
    pub member: MemberId,
}

/// The row of the member that a person belongs to, from the context or from the genesis.
///
/// # Errors
/// There is none, or the context names the row of another member.
pub fn own_row(genesis: &Genesis, context: &Context, id: &SpiffeId) -> Result<RosterMember, WrongRow> {
    let Some(path) = &context.member else {
        return own_member(genesis, id).cloned().ok_or_else(|| WrongRow::NoMember {
            federation: genesis.document().name.clone(),
            trust_domain: id.trust_domain().clone(),
        });
    };
    let row = read_row(path)?;
    if row.trust_domain == *id.trust_domain() {
        return Ok(row);
    }
    Err(WrongRow::OtherTrustDomain {
        path: path.clone(),
        row: row.trust_domain,
        certificate: id.trust_domain().clone(),
    })
}

/// The member in the genesis that a person belongs to.
pub(crate) fn own_member<'a>(genesis: &'a Genesis, id: &SpiffeId) -> Option<&'a RosterMember> {
    genesis.members().values().find(|member| member.trust_domain == *id.trust_domain())
}

/// The trusted roots of a member.
///
/// # Errors
/// An authority's certificate in the row is not valid.
pub fn anchors(member: &RosterMember) -> Result<MemberAnchors, InvalidRow> {
    let roots_der = member
        .roots_pem
        .iter()
        .map(|pem| CertificateDer::from_pem_slice(pem.as_bytes()).map(|der| der.to_vec()))
        .collect::<Result<Vec<_>, _>>()
        .map_err(|_| InvalidRow { member: member.member })?;
    Ok(MemberAnchors { member: member.member, trust_domain: member.trust_domain.clone(), roots_der })
}
