//! What the certificate of a node or a person contains, and so what a request for it asks.

use comity_core::{MemberId, Role, SpiffeId};
use rcgen::{CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, KeyUsagePurpose, SanType};

use super::error::{MAX_DNS_NAMES, PkiError};
use crate::dns::DnsName;

pub(super) fn parameters(member: MemberId, id: &SpiffeId, dns: &[DnsName]) -> Result<CertificateParams, PkiError> {
    if dns.len() > MAX_DNS_NAMES || (!dns.is_empty() && id.role() != Role::Node) {
        return Err(PkiError::DnsNames);
    }
    let mut params = CertificateParams::default();
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::OrganizationName, member.as_str());
    params.distinguished_name.push(DnType::CommonName, format!("{} {}", kind(id, dns), id.name()));
    params.subject_alt_names = vec![SanType::URI(id.to_string().try_into()?)];
    for name in dns {
        params.subject_alt_names.push(SanType::DnsName(name.as_str().try_into()?));
    }
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    // According to SPIFFE's X509-SVID, 4.4, a leaf that has usages must have both. Its id says what it is for.
    params.extended_key_usages = match dns {
        [] => vec![ExtendedKeyUsagePurpose::ClientAuth, ExtendedKeyUsagePurpose::ServerAuth],
        _ => vec![ExtendedKeyUsagePurpose::ServerAuth],
    };
    Ok(params)
}

/// The name of a certificate's files: `ROLE-NAME`, or `server-NAME` if it has DNS names.
pub fn file_stem(id: &SpiffeId, dns: &[DnsName]) -> String {
    format!("{}-{}", kind(id, dns), id.name())
}

fn kind(id: &SpiffeId, dns: &[DnsName]) -> &'static str {
    // No role has this name.
    if dns.is_empty() { id.role().as_str() } else { "server" }
}
