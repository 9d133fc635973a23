use std::fs;

use comity_core::{MemberId, Timestamp};
use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, CrlScope, DnType, IsCa, Issuer, KeyIdMethod,
    KeyPair, RevokedCertParams, SanType, SerialNumber, date_time_ymd,
};
use rustls_pki_types::CertificateDer;
use tempfile::TempDir;
use webpki::KeyUsage;

use super::{CrlFile, InvalidCrl, Removals, RevocationList, RevocationStore, Serial};
use crate::anchors::{MemberAnchors, SharedTrust, TrustStore};
use crate::certificate::Leaf;
use crate::fixtures::{authority, now};
use crate::peer::Peer;
use crate::provider::crypto_provider;
use crate::refusal::RefusedCertificate;
use crate::verifier::{Expectation, MemberVerifier, unix_time};

/// A certificate of a ministry's own PKI, with its key.
struct Holder {
    issuer: Issuer<'static, KeyPair>,
    /// Its own certificate first, the root last.
    chain: Vec<Vec<u8>>,
}

impl Holder {
    fn root() -> Self {
        let (params, key) = (authority_params(0), KeyPair::generate().unwrap());
        Self { chain: vec![params.self_signed(&key).unwrap().der().to_vec()], issuer: Issuer::new(params, key) }
    }

    fn intermediate(&self, serial: u8) -> Self {
        self.sign(authority_params(serial))
    }

    fn node(&self, member: &str, serial: u8) -> Self {
        let mut params = CertificateParams::default();
        params.subject_alt_names = vec![SanType::URI(format!("spiffe://{member}.example/node/a").try_into().unwrap())];
        params.serial_number = Some(SerialNumber::from_slice(&[serial]));
        self.sign(params)
    }

    fn sign(&self, params: CertificateParams) -> Self {
        let key = KeyPair::generate().unwrap();
        let own = params.signed_by(&key, &self.issuer).unwrap().der().to_vec();
        Self { chain: [vec![own], self.chain.clone()].concat(), issuer: Issuer::new(params, key) }
    }

    /// A list that was due again long ago.
    fn list(&self, number: u8, serials: &[u8]) -> CrlFile {
        self.part(None, number, serials)
    }

    fn part(&self, scope: Option<(u8, Option<CrlScope>)>, number: u8, serials: &[u8]) -> CrlFile {
        let point = |(n, scope)| rcgen::CrlIssuingDistributionPoint {
            distribution_point: rcgen::CrlDistributionPoint { uris: vec![format!("http://pki.example/{n}.crl")] },
            scope,
        };
        let entry = |serial: &u8| RevokedCertParams {
            serial_number: SerialNumber::from_slice(&[*serial]),
            revocation_time: date_time_ymd(2020, 1, 1),
            reason_code: Some(rcgen::RevocationReason::KeyCompromise),
            invalidity_date: None,
        };
        let params = CertificateRevocationListParams {
            this_update: date_time_ymd(2020, 1, 1),
            next_update: date_time_ymd(2020, 1, 8),
            crl_number: SerialNumber::from_slice(&[number]),
            issuing_distribution_point: scope.map(point),
            revoked_certs: serials.iter().map(entry).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        CrlFile { der: params.signed_by(&self.issuer).unwrap().der().to_vec(), certificates: self.chain.clone() }
    }
}

fn authority_params(serial: u8) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, format!("authority {serial}"));
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.serial_number = Some(SerialNumber::from_slice(&[serial.max(1)]));
    params
}

fn roots(members: &[(&str, &Holder)]) -> TrustStore {
    let anchors = |(member, root): &(&str, &Holder)| MemberAnchors {
        member: member.to_uppercase().parse().unwrap(),
        trust_domain: format!("{member}.example").parse().unwrap(),
        roots_der: root.chain.clone(),
    };
    TrustStore::lenient(&members.iter().map(anchors).collect::<Vec<_>>()).0
}

struct Node {
    trust: SharedTrust,
    store: RevocationStore,
    data: TempDir,
}

impl Node {
    fn new(members: &[(&str, &Holder)]) -> Self {
        Self::start(tempfile::tempdir().unwrap(), roots(members))
    }

    fn start(data: TempDir, roots: TrustStore) -> Self {
        let trust = SharedTrust::new(roots);
        Self { store: RevocationStore::open(data.path(), trust.clone()).unwrap(), trust, data }
    }

    /// Whether it is new. It goes through PEM, as between nodes.
    fn add(&self, file: &CrlFile) -> Result<bool, InvalidCrl> {
        let added = self.store.add(&CrlFile::parse(file.to_pem().as_bytes())?, None, Removals::Refused, now())?;
        self.store.write().unwrap();
        Ok(added[0].is_new)
    }

    fn verify(&self, holder: &Holder) -> Result<Peer, RefusedCertificate> {
        let chain: Vec<CertificateDer<'_>> = holder.chain.iter().map(|der| der.as_slice().into()).collect();
        let verifier = MemberVerifier::new(self.trust.clone(), Expectation::peers(), &crypto_provider());
        verifier.check_leaf(
            Leaf::from_der(&chain[0])?,
            &chain[0],
            &chain[1..],
            unix_time(now()),
            KeyUsage::client_auth(),
        )
    }

    fn refuses(&self, holder: &Holder) -> bool {
        self.verify(holder).inspect_err(|refusal| assert_eq!(refusal.reason(), "certificate_revoked")).is_err()
    }
}

#[test]
fn an_overdue_list_revokes_what_it_names_and_nothing_of_another_issuer_or_member() {
    // The roots have the same name, and the certificates the same serial number.
    let (fr, de) = (Holder::root(), Holder::root());
    let (node, issuing) = (Node::new(&[("fr", &fr), ("de", &de)]), fr.intermediate(2));
    let open = node.verify(&fr.node("fr", 200)).unwrap();
    assert_eq!(node.add(&fr.list(1, &[200])), Ok(true));
    assert!(node.refuses(&fr.node("fr", 200)));
    let revoked = RefusedCertificate::revoked(&open.id, &open.logged);
    assert_eq!(open.check_again(&node.trust.load(), now()), Err(revoked));
    for other in [fr.node("fr", 8), de.node("de", 200), issuing.node("fr", 200)] {
        assert!(!node.refuses(&other));
    }
}

#[test]
fn an_intermediate_revokes_its_leaves_and_the_root_revokes_it() {
    let fr = Holder::root();
    let (node, issuing) = (Node::new(&[("fr", &fr)]), fr.intermediate(2));
    let alone = CrlFile { certificates: Vec::new(), ..issuing.list(1, &[7]) };
    assert_eq!(node.add(&alone), Err(InvalidCrl::UnknownIssuer));
    assert_eq!(node.add(&issuing.list(1, &[7])), Ok(true));
    assert!(node.refuses(&issuing.node("fr", 7)) && !node.refuses(&issuing.node("fr", 8)));
    assert_eq!(node.add(&fr.list(1, &[2])), Ok(true));
    assert!(node.refuses(&issuing.node("fr", 8)));
    assert_eq!(node.add(&issuing.list(2, &[7])), Err(InvalidCrl::IssuerNotValid));
    assert_eq!(node.store.current(now()).len(), 1);
}

#[test]
fn a_number_never_goes_back_even_after_a_restart_without_the_roster() {
    let fr = Holder::root();
    let node = Node::new(&[("fr", &fr)]);
    assert_eq!(node.add(&fr.list(5, &[7])), Ok(true));
    fs::write(node.data.path().join("revocations/de-0.crl"), "damaged").unwrap();
    let node = Node::start(node.data, TrustStore::default());
    node.trust.replace(roots(&[("fr", &fr)]));
    assert!(node.refuses(&fr.node("fr", 7)));
    assert_eq!(node.add(&fr.list(5, &[7])), Ok(false));
    for old in [fr.list(4, &[]), fr.list(5, &[])] {
        assert!(matches!(node.add(&old), Err(InvalidCrl::NotNewer { .. })));
    }
    assert!(matches!(node.add(&fr.list(6, &[8])), Err(InvalidCrl::Removes { count: 1, .. })));
    node.store.add(&fr.list(6, &[8]), None, Removals::Allowed, now()).unwrap();
    assert!(!node.refuses(&fr.node("fr", 7)));
}

#[test]
fn forged_truncated_and_huge_lists_are_refused() {
    let (fr, de) = (Holder::root(), Holder::root());
    let node = Node::new(&[("fr", &fr), ("de", &de)]);
    for forged in [Holder::root().list(1, &[7]), fr.node("fr", 7).list(1, &[8])] {
        assert_eq!(node.add(&forged), Err(InvalidCrl::UnknownIssuer));
    }
    let as_french = node.store.add(&de.list(1, &[7]), "FR".parse().ok(), Removals::Allowed, now());
    assert_eq!(as_french.unwrap_err(), InvalidCrl::UnknownIssuer);
    let good = fr.list(1, &[7]);
    for length in 1..good.der.len() {
        assert_eq!(node.add(&CrlFile { der: good.der[..length].to_vec(), ..good.clone() }), Err(InvalidCrl::Malformed));
    }
    let mut changed = good.clone();
    let serial = changed.der.windows(3).position(|bytes| bytes == [2, 1, 7]).unwrap();
    changed.der[serial + 2] = 8;
    assert_eq!(node.add(&changed), Err(InvalidCrl::UnknownIssuer));
    assert!(matches!(CrlFile::parse(&vec![0x30; 1024 * 1024 + 1]), Err(InvalidCrl::TooLarge { .. })));
    assert_eq!(CrlFile::parse(good.to_pem().repeat(2).as_bytes()), Err(InvalidCrl::Malformed));
    assert!(node.store.current(now()).is_empty());
}

#[test]
fn a_member_that_names_anothers_root_cannot_intercept_its_list() {
    let fr = Holder::root();
    let node = Node::new(&[("de", &fr), ("fr", &fr)]);
    node.add(&fr.list(1, &[7])).unwrap();
    assert!(node.refuses(&fr.node("fr", 7)));
}

#[test]
fn lists_of_many_intermediates_do_not_keep_the_roots_list_out() {
    let fr = Holder::root();
    let node = Node::new(&[("fr", &fr)]);
    (2..18).for_each(|serial| assert_eq!(node.add(&fr.intermediate(serial).list(1, &[])), Ok(true)));
    let next = fr.intermediate(18).list(1, &[]);
    assert!(matches!(node.add(&next), Err(InvalidCrl::TooManyIssuers { .. })));
    assert_eq!(node.add(&fr.list(1, &[2])), Ok(true));
    assert_eq!(node.add(&next), Ok(true));
    assert_eq!(fs::read_dir(node.data.path().join("revocations")).unwrap().count(), 17);
}

#[test]
fn an_authoritys_numbers_rise_without_its_last_list_and_with_a_clock_that_went_back() {
    let (fr, member) = (authority("FR", "fr.example"), "FR".parse::<MemberId>().unwrap());
    let sign = |previous: Option<&RevocationList>, after_ms: i64| {
        let at = Timestamp::from_micros(now().as_micros() + after_ms * 1_000).unwrap();
        let file = fr.sign_revocation_list(&[Serial::new(&[0, 200])].into(), previous.map(|list| &list.number), at);
        RevocationList::verify(&file.unwrap(), member, &fr.anchors().roots_der).unwrap()
    };
    let first = sign(None, 0);
    assert_eq!(first.serials, ["c8".parse::<Serial>().unwrap()].into());
    assert!(sign(None, 1).number > first.number && sign(Some(&first), -60_000).number > first.number);
}

#[test]
fn a_partition_replaces_only_itself_also_from_a_file_of_the_third_release() {
    let fr = Holder::root();
    let (data, first) = (tempfile::tempdir().unwrap(), fr.part(Some((1, None)), 7, &[1]));
    let name = format!("revocations/fr-{}.crl", super::IssuerId::of_certificate(&fr.chain[0]).unwrap());
    crate::key_file::write_public(&data.path().join(name), first.to_pem().as_bytes(), false).unwrap();
    let node = Node::start(data, roots(&[("fr", &fr)]));
    for list in
        [fr.list(8, &[3]), fr.part(Some((2, None)), 7, &[2]), fr.part(Some((1, Some(CrlScope::CaCertsOnly))), 9, &[])]
    {
        assert_eq!(node.add(&list), Ok(true));
    }
    let node = Node::start(node.data, roots(&[("fr", &fr)]));
    assert_eq!([1, 2, 3, 4].map(|serial| node.refuses(&fr.node("fr", serial))), [true, true, true, false]);
    assert!(matches!(node.add(&fr.part(Some((1, None)), 6, &[1])), Err(InvalidCrl::NotNewer { .. })));
    assert!(matches!(node.add(&fr.part(Some((1, None)), 10, &[4])), Err(InvalidCrl::Removes { count: 1, .. })));
}

#[test]
fn an_intermediates_partitions_cannot_keep_out_the_one_that_revokes_it() {
    let fr = Holder::root();
    let (node, stolen) = (Node::new(&[("fr", &fr)]), fr.intermediate(2));
    let refused = (0..=64).find_map(|n| node.add(&stolen.part(Some((n, None)), 1, &[])).err());
    assert!(matches!(refused, Some(InvalidCrl::TooManyPartitions { .. })));
    assert_eq!(node.add(&fr.part(Some((1, None)), 1, &[2])), Ok(true));
    assert_eq!(node.add(&fr.intermediate(3).part(Some((1, None)), 1, &[])), Ok(true));
}

#[test]
fn a_stopped_node_adopts_a_list_unless_that_would_end_a_revocation() {
    let data_dir = TempDir::new().unwrap();
    let root = Holder::root();
    let member = "FR".parse().unwrap();
    for (number, serials, has_all, in_force) in
        [(2, &[7][..], true, "2"), (3, &[7, 8], true, "3"), (2, &[7], true, "3"), (4, &[7, 9], false, "3")]
    {
        let list = RevocationList::verify(&root.list(number, serials), member, &root.chain).unwrap();
        assert_eq!(super::folder::adopt(data_dir.path(), &list).unwrap(), has_all);
        assert_eq!(super::folder::of_member(data_dir.path(), member).unwrap()[0].number.to_string(), in_force);
    }
}
