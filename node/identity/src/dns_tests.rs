use comity_core::Role;

use super::*;
use crate::anchors::TrustStore;
use crate::fixtures::{authority, now};
use crate::pki::{Authority, PkiError, days};
use crate::refusal::RefusedCertificate;

fn at(days: i64) -> Timestamp {
    Timestamp::from_micros(now().as_micros() + days * 86_400_000_000).unwrap()
}

fn load(issued: &crate::pki::IssuedCertificate) -> Result<DnsCredentials, CredentialsError> {
    let dir = tempfile::tempdir().unwrap();
    let paths = issued.save(dir.path(), false).unwrap();
    DnsCredentials::load(&paths.chain, &paths.key)
}

fn dns(authority: &Authority, names: &[&str]) -> crate::pki::IssuedCertificate {
    let names: Vec<DnsName> = names.iter().map(|name| name.parse().unwrap()).collect();
    authority.issue_with_dns_names("paris-1", &names, now(), days(7)).unwrap()
}

#[test]
fn only_valid_dns_names_are_accepted() {
    for good in ["localhost", "node.fr.example", "a-1.example", "xn--bcher-kva.example", "1.example"] {
        assert_eq!(good.parse::<DnsName>().unwrap().as_str(), good);
    }
    assert_eq!("Node.FR.example".parse::<DnsName>().unwrap().as_str(), "node.fr.example");
    for address in ["127.0.0.1", "::1", "2001:db8::7"] {
        assert_eq!(address.parse::<DnsName>(), Err(InvalidDnsName::Address), "{address}");
    }
    let long = vec!["a".repeat(63); 4].join(".");
    let longer_part = "a".repeat(64);
    for bad in [
        "",
        ".",
        "a..b",
        "a.",
        ".a",
        "-a.b",
        "a-.b",
        "a_b.c",
        "*.fr.example",
        "bücher.example",
        "a b",
        "a:443",
        "1.2.3",
        "https://a",
        "a\0b",
        &long,
        &longer_part,
    ] {
        assert_eq!(bad.parse::<DnsName>(), Err(InvalidDnsName::Form), "{bad}");
    }
}

#[test]
fn a_server_certificate_has_its_names_and_cannot_dial() {
    let fr = authority("FR", "fr.comity.example");
    let issued = dns(&fr, &["node.fr.example", "localhost"]);
    assert_eq!(issued.file_stem, "server-paris-1");
    let read = load(&issued).unwrap();
    assert_eq!(read.names(), ["node.fr.example", "localhost"]);
    assert_eq!(read.id().to_string(), "spiffe://fr.comity.example/node/paris-1");
    let trust = SharedTrust::new(TrustStore::new(&[fr.anchors()]).unwrap());
    assert_eq!(read.verify(&trust, fr.member(), now()), Ok(()));
    assert_eq!(
        read.verify(&trust, fr.member(), at(8)),
        Err(ChainError::Refused(RefusedCertificate::Expired { not_after: at(7) }))
    );
    assert!(matches!(
        read.verify(&trust, fr.member(), at(-1)),
        Err(ChainError::Refused(RefusedCertificate::NotYetValid { .. }))
    ));
    assert!(matches!(fr.issue_with_dns_names("a", &[], now(), days(1)), Err(PkiError::DnsNames)));
}

#[test]
fn certificates_that_standard_clients_would_refuse_are_found() {
    let (fr, de) = (authority("FR", "fr.comity.example"), authority("DE", "de.comity.example"));
    let trust = SharedTrust::new(TrustStore::new(&[fr.anchors(), de.anchors()]).unwrap());
    let check = |issued: &crate::pki::IssuedCertificate| load(issued).unwrap().verify(&trust, fr.member(), now());
    assert!(matches!(
        check(&dns(&de, &["a.example"])),
        Err(ChainError::Refused(RefusedCertificate::WrongMember { .. }))
    ));
    let double = authority("FR", "fr.comity.example");
    assert!(matches!(check(&dns(&double, &["a.example"])), Err(ChainError::UnknownIssuer { .. })));

    let plain = fr.issue(Role::Node, "paris-1", now(), days(7)).unwrap();
    let refused = load(&plain).unwrap_err();
    assert!(matches!(refused, CredentialsError::Leaf { source: RefusedCertificate::NoDnsName, .. }), "{refused}");
    let node = Credentials::from_pem(plain.chain_pem.as_bytes(), plain.key_pem.as_bytes()).unwrap();
    assert!(load(&dns(&fr, &["a.example"])).unwrap().shares_authority_with(&node));
    assert!(!load(&dns(&double, &["a.example"])).unwrap().shares_authority_with(&node));
}
