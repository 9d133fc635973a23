//! Why a revocation list is refused.

use comity_core::{MemberId, Timestamp};

use crate::revocation::ids::CrlNumber;

/// Each message says what to do next.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidCrl {
    #[error(
        "not a certificate revocation list, or truncated: expected one X.509 CRL in DER, or in PEM (BEGIN X509 CRL)"
    )]
    Malformed,
    #[error(
        "larger than {max} bytes: have comity's certificates issued by an intermediate of their own, whose list is short"
    )]
    TooLarge { bytes: usize, max: usize },
    #[error("expected at most {max} certificates with the list, each that of an authority and of at most 16 kB")]
    Certificates { max: usize },
    #[error(
        "the list has no CRL number of at most 20 bytes: have the authority add one (`crlnumber` in OpenSSL's configuration)"
    )]
    NoNumber,
    #[error(
        "a delta list, an indirect list or a list for only some reasons: expected the authority's complete list, or a partition of it for all reasons"
    )]
    Partial,
    #[error("the list has the unknown critical extension {oid}: have the authority leave it out")]
    CriticalExtension { oid: String },
    #[error(
        "the list is not signed by an authority of a member in the member list: if an intermediate signed it, add \
         that intermediate's certificate"
    )]
    UnknownIssuer,
    #[error(
        "the certificate of the list's signer does not allow it to sign lists (cRLSign): have it issued with that key usage"
    )]
    NotAListSigner,
    #[error(
        "an intermediate that the list depends on has expired or is revoked: add its current certificate, if it has one"
    )]
    IssuerNotValid,
    #[error(
        "the list has number {number}, and number {in_force} of {member}, made at {made_at}, is in force: only a higher number replaces it"
    )]
    NotNewer { member: MemberId, number: CrlNumber, in_force: CrlNumber, made_at: Timestamp },
    #[error(
        "the list lacks {count} of the certificates that {member} has revoked so far, which would be accepted again"
    )]
    Removes { member: MemberId, count: usize },
    #[error("{member} has lists of {max} authorities already: revoke the intermediates that it no longer uses")]
    TooManyIssuers { member: MemberId, max: usize },
    #[error("{member} has {max} partitions of lists already: submit the authority's complete list instead")]
    TooManyPartitions { member: MemberId, max: usize },
}
