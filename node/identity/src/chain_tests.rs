use rcgen::ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
use rcgen::{
    BasicConstraints, CertificateParams, CustomExtension, DistinguishedName, DnType, GeneralSubtree, IsCa, Issuer,
    KeyPair, NameConstraints, SanType,
};

use super::*;
use crate::anchors::{MemberAnchors, TrustStore};
use crate::credentials::Credentials;
use crate::fixtures::now;

const DAY: i64 = 86_400;
const DOMAIN: &str = "fr.comity.example";

fn at(seconds: i64) -> Timestamp {
    Timestamp::from_micros(now().as_micros() + seconds * 1_000_000).unwrap()
}

fn date(seconds: i64) -> time::OffsetDateTime {
    time::OffsetDateTime::from_unix_timestamp(at(seconds).as_seconds()).unwrap()
}

fn name(common_name: &str) -> DistinguishedName {
    let mut name = DistinguishedName::new();
    name.push(DnType::CommonName, common_name);
    name
}

fn params(common_name: &str, days: i64, is_ca: IsCa) -> CertificateParams {
    let mut params = CertificateParams::default();
    (params.distinguished_name, params.is_ca) = (name(common_name), is_ca);
    (params.not_before, params.not_after) = (date(-100 * DAY), date(days * DAY));
    params.use_authority_key_identifier_extension = true;
    params
}

/// A ministry's root and the intermediate that issues its certificates.
struct Ministry {
    trust: SharedTrust,
    issuer: Issuer<'static, KeyPair>,
    intermediate: String,
}

impl Ministry {
    fn new(change_intermediate: impl FnOnce(&mut CertificateParams)) -> Self {
        let authority = |name, days| params(name, days, IsCa::Ca(BasicConstraints::Unconstrained));
        let (root, root_key) = (authority("Root", 3_000), KeyPair::generate().unwrap());
        let roots_der = vec![root.self_signed(&root_key).unwrap().der().to_vec()];
        let anchors = MemberAnchors { member: "FR".parse().unwrap(), trust_domain: DOMAIN.parse().unwrap(), roots_der };
        let (mut issuing, key) = (authority("Issuing 1", 1_000), KeyPair::generate().unwrap());
        change_intermediate(&mut issuing);
        let intermediate = issuing.signed_by(&key, &Issuer::new(root, root_key)).unwrap().pem();
        let trust = SharedTrust::new(TrustStore::new(&[anchors]).unwrap());
        Self { trust, issuer: Issuer::new(issuing, key), intermediate }
    }

    /// A certificate for 30 days, and its key.
    fn leaf(&self, change: impl FnOnce(&mut CertificateParams)) -> (String, String) {
        let (mut leaf, key) = (params("node", 30, IsCa::ExplicitNoCa), KeyPair::generate().unwrap());
        leaf.subject_alt_names = vec![SanType::URI(format!("spiffe://{DOMAIN}/node/node-1").try_into().unwrap())];
        leaf.extended_key_usages = vec![ServerAuth, ClientAuth];
        change(&mut leaf);
        (leaf.signed_by(&key, &self.issuer).unwrap().pem(), key.serialize_pem())
    }

    fn issue(&self, change: impl FnOnce(&mut CertificateParams)) -> Credentials {
        with(&self.leaf(change), &self.intermediate)
    }

    fn verify(&self, credentials: &Credentials, now: Timestamp) -> Result<(), ChainError> {
        credentials.verify(&self.trust, "FR".parse().unwrap(), now)
    }
}

fn with((leaf, key): &(String, String), intermediates: &str) -> Credentials {
    Credentials::from_pem(format!("{leaf}{intermediates}").as_bytes(), key.as_bytes()).unwrap()
}

#[test]
fn a_certificate_must_be_for_servers_and_clients() {
    let ministry = Ministry::new(|_| {});
    for (usages, expected) in [
        (vec![ServerAuth, ClientAuth], Ok(())),
        (vec![], Ok(())),
        (vec![ServerAuth], Err(ChainError::NotForBothSides { missing: "clientAuth" })),
        (vec![ClientAuth], Err(ChainError::NotForBothSides { missing: "serverAuth" })),
    ] {
        assert_eq!(ministry.verify(&ministry.issue(|leaf| leaf.extended_key_usages = usages), now()), expected);
    }
    let for_servers = Ministry::new(|issuing| issuing.extended_key_usages = vec![ServerAuth]);
    let refused = Err(ChainError::NotForBothSides { missing: "clientAuth" });
    assert_eq!(for_servers.verify(&for_servers.issue(|_| {}), now()), refused);
    // An unknown issuer does not hide it.
    assert_eq!(ministry.verify(&for_servers.issue(|_| {}), now()), refused);
}

#[test]
fn name_constraints_that_partners_refuse_are_found() {
    let permitting = |subtree| {
        let constraints = NameConstraints { permitted_subtrees: vec![subtree], excluded_subtrees: Vec::new() };
        Ministry::new(|issuing| issuing.name_constraints = Some(constraints))
    };
    // permittedSubtrees with one URI, which rcgen cannot write.
    let length = u8::try_from(DOMAIN.len()).unwrap();
    let uri = [&[0x30, length + 6, 0xa0, length + 4, 0x30, length + 2, 0x86, length], DOMAIN.as_bytes()].concat();
    let uri = CustomExtension::from_oid_content(&[2, 5, 29, 30], uri);
    for (ministry, expected) in [
        (Ministry::new(|issuing| issuing.custom_extensions.push(uri)), Err(ChainError::NameConstraints)),
        (permitting(GeneralSubtree::DirectoryName(name("node"))), Err(ChainError::NameConstraints)),
        (permitting(GeneralSubtree::DnsName("fr.example".to_owned())), Ok(())),
    ] {
        assert_eq!(ministry.verify(&ministry.issue(|_| {}), now()), expected);
    }
}

#[test]
fn a_missing_intermediate_is_named_and_adding_it_is_a_change() {
    let ministry = Ministry::new(|_| {});
    let (in_force, leaf) = (ministry.issue(|_| {}), ministry.leaf(|_| {}));
    let (alone, complete) = (with(&leaf, ""), with(&leaf, &ministry.intermediate));
    let error = ministry.verify(&alone, now()).unwrap_err();
    assert!(error.is_root_missing() && error.to_string().contains("the issuer \"CN=Issuing 1\""), "{error}");
    assert!(!alone.shares_authority_with(&in_force) && complete.shares_authority_with(&in_force));
    assert!(!complete.is_same_chain(&alone) && complete.is_same_chain(&with(&leaf, &ministry.intermediate)));
    assert_eq!(ministry.verify(&complete, now()), Ok(()));
}

#[test]
fn a_chain_expires_with_the_first_intermediate_that_it_needs() {
    let ministry = Ministry::new(|issuing| issuing.not_after = date(5 * DAY));
    let credentials = ministry.issue(|_| {});
    assert_eq!((credentials.not_after(), credentials.valid_until(&ministry.trust)), (at(30 * DAY), at(5 * DAY)));
    assert_eq!(ministry.verify(&credentials, at(5 * DAY)), Ok(()));
    let expired = ChainError::IntermediateExpired { subject: "CN=Issuing 1".to_owned(), not_after: at(5 * DAY) };
    assert_eq!(ministry.verify(&credentials, at(6 * DAY)), Err(expired));

    let other = Ministry::new(|_| {});
    let with_unused = with(&other.leaf(|_| {}), &format!("{}{}", ministry.intermediate, other.intermediate));
    assert_eq!(with_unused.valid_until(&other.trust), at(30 * DAY));
}

#[test]
fn a_later_beginning_hides_no_other_fault() {
    let ministry = Ministry::new(|issuing| issuing.not_before = date(20));
    let leaf = ministry.leaf(|leaf| leaf.not_before = date(15));
    let complete = with(&leaf, &ministry.intermediate);
    let early = ChainError::Refused(RefusedCertificate::NotYetValid { not_before: at(20) });
    assert_eq!(ministry.verify(&complete, now()), Err(early));
    assert_eq!(ministry.verify(&complete, at(20)), Ok(()));
    assert!(matches!(ministry.verify(&with(&leaf, ""), now()), Err(ChainError::UnknownIssuer { .. })));
}
