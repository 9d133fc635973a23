//! The limits of the authority that issues only the console's certificate.

use rcgen::{CertificateParams, CidrSubnet, ExtendedKeyUsagePurpose, GeneralSubtree, NameConstraints};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use x509_parser::extensions::GeneralName;

use crate::certificate;
use crate::dns::DnsName;

/// The certificate of the console's authority in the member's folder. Its key is beside it.
pub const CONSOLE_AUTHORITY_FILE: &str = "console-ca.pem";
/// Every browser must be told of a new one, and it can vouch for nothing but the console.
pub(super) const VALID_DAYS: u32 = 3_650;

/// Constraints on DNS names do not limit IP addresses (RFC 5280, section 4.2.1.10), so all of those are excluded.
pub(super) fn constraints(names: &[DnsName]) -> CertificateParams {
    let all_addresses = [CidrSubnet::V4([0; 4], [0; 4]), CidrSubnet::V6([0; 16], [0; 16])];
    let mut params = CertificateParams::default();
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    params.name_constraints = Some(NameConstraints {
        permitted_subtrees: names.iter().map(|name| GeneralSubtree::DnsName(name.as_str().to_owned())).collect(),
        excluded_subtrees: all_addresses.into_iter().map(GeneralSubtree::IpAddress).collect(),
    });
    params
}

/// Whether the constraints of an authority's certificate name each of these names.
pub fn is_console_authority_for(certificate_pem: &str, names: &[DnsName]) -> bool {
    let Ok(der) = CertificateDer::from_pem_slice(certificate_pem.as_bytes()) else { return false };
    let Ok(parsed) = certificate::parse(&der) else { return false };
    let Ok(Some(constraints)) = parsed.name_constraints() else { return false };
    let permitted = constraints.value.permitted_subtrees.as_deref().unwrap_or_default();
    names.iter().all(|name| permitted.iter().any(|subtree| subtree.base == GeneralName::DNSName(name.as_str())))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use rustls::RootCertStore;
    use rustls::client::WebPkiServerVerifier;
    use rustls::client::danger::ServerCertVerifier as _;
    use rustls_pki_types::{ServerName, UnixTime};

    use super::*;
    use crate::fixtures::{authority, now};
    use crate::pki::Authority;
    use crate::provider::crypto_provider;

    /// Whether a client that trusts the authority accepts a certificate which its key has signed for this name.
    fn is_accepted(authority: &Authority, name: &str) -> bool {
        let key = rcgen::KeyPair::generate().unwrap();
        let leaf = CertificateParams::new([name.to_owned()]).unwrap().signed_by(&key, authority.issuer()).unwrap();
        let mut roots = RootCertStore::empty();
        roots.add(authority.certificate_der().to_vec().into()).unwrap();
        let verifier = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), crypto_provider()).build().unwrap();
        let at = UnixTime::since_unix_epoch(std::time::Duration::from_secs(now().as_seconds().unsigned_abs()));
        verifier.verify_server_cert(leaf.der(), &[], &ServerName::try_from(name).unwrap(), &[], at).is_ok()
    }

    #[test]
    fn the_consoles_authority_vouches_for_no_other_name_and_no_address() {
        let fr = authority("FR", "fr.comity.example");
        let names = ["comity.fr.example".parse().unwrap()];
        let console = fr.create_for_console(&names, now()).unwrap();
        assert!(is_accepted(&console, "comity.fr.example"));
        for other in ["mail.fr.example", "fr.example", "10.0.0.7", "::1"] {
            assert!(is_accepted(&fr, other), "{other}");
            assert!(!is_accepted(&console, other), "{other}");
        }
        assert!(is_console_authority_for(console.certificate_pem(), &names));
        assert!(!is_console_authority_for(console.certificate_pem(), &["mail.fr.example".parse().unwrap()]));
        assert!(!is_console_authority_for(fr.certificate_pem(), &names));
    }
}
