//! Why browsers would refuse the certificate of the console's port, even if they trust its authority.

use comity_core::{MemberId, Timestamp};
use rustls::SignatureScheme::{ECDSA_NISTP256_SHA256, ECDSA_NISTP384_SHA384, RSA_PSS_SHA256};
use rustls::sign::CertifiedKey;
use x509_parser::certificate::X509Certificate;
use x509_parser::oid_registry::{OID_SIG_ED448, OID_SIG_ED25519};

use crate::anchors::SharedTrust;
use crate::certificate;
use crate::revocation::{CertificateId, IssuerId, Serial};

/// What is wrong with a server's certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CertificateFault {
    #[error("its key is of a kind such as Ed25519 or P-521: use P-256, P-384 or RSA")]
    Key,
    #[error("its authority signs with EdDSA: use one with P-256, P-384 or RSA")]
    Signature,
    #[error("its extended key usage lacks serverAuth: issue one for a TLS server")]
    Usage,
    #[error("it is not valid before {0}: wait until then, or check the clock")]
    NotYetValid(Timestamp),
    #[error("it expired at {0}: issue a new one")]
    Expired(Timestamp),
    #[error("it is revoked: issue one with a new key")]
    Revoked,
}

/// Revocations are known only under the member's own roots.
pub(super) fn find(
    key: &CertifiedKey,
    trust: &SharedTrust,
    member: MemberId,
    now: Timestamp,
) -> Option<CertificateFault> {
    let (trust, chain) = (trust.load(), Vec::from_iter(key.cert.iter().filter_map(|der| certificate::parse(der).ok())));
    let (leaf, roots) = (chain.first()?, trust.root_certificates(member));
    let (not_before, not_after) = certificate::validity(leaf).ok()?;
    let mut ids = Vec::new();
    for der in key.cert.iter().skip(1).map(AsRef::as_ref).chain(roots.iter().map(Vec::as_slice)) {
        let Some((authority, issuer)) = certificate::parse(der).ok().zip(IssuerId::of_certificate(der)) else {
            continue;
        };
        let issued = chain.iter().filter(|it| it.issuer().as_raw() == authority.subject().as_raw());
        ids.extend(issued.map(|it| CertificateId { issuer, serial: Serial::new(it.raw_serial()) }));
    }
    let is_eddsa =
        |it: &X509Certificate<'_>| [OID_SIG_ED25519, OID_SIG_ED448].contains(&it.signature_algorithm.algorithm);
    // Without this extension, a certificate is for every use.
    let is_for_servers = leaf.extended_key_usage().is_ok_and(|usage| usage.is_none_or(|it| it.value.server_auth));
    let scheme = key.key.choose_scheme(&[ECDSA_NISTP256_SHA256, ECDSA_NISTP384_SHA384, RSA_PSS_SHA256]);
    let faults = [
        (scheme.is_none(), CertificateFault::Key),
        (chain.iter().any(is_eddsa), CertificateFault::Signature),
        (!is_for_servers, CertificateFault::Usage),
        (trust.revocations().revokes(member, &ids), CertificateFault::Revoked),
        (now < not_before, CertificateFault::NotYetValid(not_before)),
        (now > not_after, CertificateFault::Expired(not_after)),
    ];
    faults.into_iter().find_map(|(applies, fault)| applies.then_some(fault))
}

#[cfg(test)]
mod tests {
    use rcgen::ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
    use rustls_pki_types::pem::PemObject as _;
    use rustls_pki_types::{CertificateDer, PrivateKeyDer};

    use super::*;
    use crate::anchors::TrustStore;
    use crate::fixtures::{authority, now};
    use crate::pki::days;
    use crate::provider::crypto_provider;
    use crate::revocation::RevocationList;

    fn pair(chain: &str, key: &str) -> CertifiedKey {
        let chain = vec![CertificateDer::from_pem_slice(chain.as_bytes()).unwrap()];
        CertifiedKey::from_der(chain, PrivateKeyDer::from_pem_slice(key.as_bytes()).unwrap(), &crypto_provider())
            .unwrap()
    }

    #[test]
    fn browsers_need_a_usual_key_for_a_server_that_is_valid_now() {
        let fr = authority("FR", "fr.comity.example");
        let trust = SharedTrust::new(TrustStore::new(&[fr.anchors()]).unwrap());
        for (algorithm, usages, expected) in [
            (&rcgen::PKCS_ECDSA_P384_SHA384, vec![], None),
            (&rcgen::PKCS_ECDSA_P256_SHA256, vec![ClientAuth], Some(CertificateFault::Usage)),
            (&rcgen::PKCS_ECDSA_P521_SHA512, vec![ServerAuth], Some(CertificateFault::Key)),
            (&rcgen::PKCS_ED25519, vec![ServerAuth], Some(CertificateFault::Key)),
        ] {
            let (key, mut params) =
                (rcgen::KeyPair::generate_for(algorithm).unwrap(), rcgen::CertificateParams::default());
            params.extended_key_usages = usages;
            let key = pair(&params.self_signed(&key).unwrap().pem(), &key.serialize_pem());
            assert_eq!(find(&key, &trust, fr.member(), now()), expected);
        }
        let issued = fr.issue_with_dns_names("console", &["localhost".parse().unwrap()], now(), days(7)).unwrap();
        let key = pair(&issued.chain_pem, &issued.key_pem);
        let after = |days: i64| {
            find(&key, &trust, fr.member(), Timestamp::from_micros(now().as_micros() + days * 86_400_000_000).unwrap())
        };
        assert!(matches!(
            [-1, 0, 8].map(after),
            [Some(CertificateFault::NotYetValid(_)), None, Some(CertificateFault::Expired(_))]
        ));
        let serial = Serial::new(certificate::parse(&key.cert[0]).unwrap().raw_serial());
        let file = fr.sign_revocation_list(&[serial].into(), None, now()).unwrap();
        let list = RevocationList::verify(&file, fr.member(), &[fr.certificate_der().to_vec()]).unwrap();
        assert_eq!([now(), Timestamp::MAX].map(|at| list.overdue_since(at)), [None, Some(fr.not_after())]);
        trust.load().revocations().0.send_replace([(list.id(), list.into())].into());
        assert_eq!(after(0), Some(CertificateFault::Revoked));
    }
}
