//! The ways from a card to a root that real authorities have, and each way in which a link can fail.

use std::fs;
use std::path::PathBuf;

use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, CertifiedIssuer, CrlDistributionPoint,
    CrlIssuingDistributionPoint, CrlScope, CustomExtension, DnType, DnValue, ExtendedKeyUsagePurpose, GeneralSubtree,
    IsCa, KeyIdMethod, KeyPair, KeyUsagePurpose, NameConstraints, RevokedCertParams, date_time_ymd,
};

use super::{CardFiles, CardTrust, RefusedBrowser};
use crate::fixtures::now;
use crate::revocation::IssuerId;

type Authority = CertifiedIssuer<'static, KeyPair>;
type Change = fn(&mut CertificateParams);

const CARD: u64 = 7;
const VALID: &str = "valid";

fn params(name: &str, serial: u64) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    params.serial_number = Some(serial.into());
    params
}

fn certify(name: &str, serial: u64, key: KeyPair, issuer: Option<&Authority>, change: Change) -> Authority {
    let mut params = params(name, serial);
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    change(&mut params);
    match issuer {
        Some(issuer) => Authority::signed_by(params, key, issuer).unwrap(),
        None => Authority::self_signed(params, key).unwrap(),
    }
}

fn root(name: &str) -> Authority {
    certify(name, 1, KeyPair::generate().unwrap(), None, |_| {})
}

fn under(issuer: &Authority, name: &str, serial: u64, change: Change) -> Authority {
    certify(name, serial, KeyPair::generate().unwrap(), Some(issuer), change)
}

/// Another certificate for the same name and key.
fn again(authority: &Authority, name: &str, serial: u64, issuer: &Authority) -> Authority {
    certify(name, serial, KeyPair::from_pem(&authority.key().serialize_pem()).unwrap(), Some(issuer), |_| {})
}

fn add_critical(params: &mut CertificateParams, oid: &[u64], content: &[u8]) {
    let mut extension = CustomExtension::from_oid_content(oid, content.to_vec());
    extension.set_criticality(true);
    params.custom_extensions.push(extension);
}

fn with_constraints(params: &mut CertificateParams) {
    add_critical(params, &[2, 5, 29, 32], &[0x30, 6, 0x30, 4, 6, 2, 0x88, 0x37]);
    add_critical(params, &[2, 5, 29, 36], &[0x30, 3, 0x80, 1, 0]);
    add_critical(params, &[2, 5, 29, 54], &[2, 1, 0]);
}

fn point(uri: &str) -> CrlDistributionPoint {
    CrlDistributionPoint { uris: vec![uri.to_owned()] }
}

fn list(issuer: &Authority, serials: &[u64], partition: Option<(&str, Option<CrlScope>)>) -> Vec<u8> {
    let this_update = date_time_ymd(2020, 1, 1);
    let entry = |serial: &u64| RevokedCertParams {
        serial_number: (*serial).into(),
        revocation_time: this_update,
        reason_code: None,
        invalidity_date: None,
    };
    let params = CertificateRevocationListParams {
        this_update,
        next_update: date_time_ymd(2200, 1, 1),
        crl_number: 1.into(),
        issuing_distribution_point: partition
            .map(|(uri, scope)| CrlIssuingDistributionPoint { distribution_point: point(uri), scope }),
        revoked_certs: serials.iter().map(entry).collect(),
        key_identifier_method: KeyIdMethod::Sha256,
    };
    params.signed_by(issuer).unwrap().der().to_vec()
}

fn load_bundle(roots: &[&Authority], bundle: &str, lists: &[Vec<u8>]) -> Result<CardTrust, String> {
    let folder = tempfile::tempdir().unwrap();
    let file = |name: &str, bytes: &[u8]| -> PathBuf {
        fs::write(folder.path().join(name), bytes).unwrap();
        folder.path().join(name)
    };
    let files = CardFiles {
        roots: &[file("roots.pem", pem(roots).as_bytes())],
        intermediates: &[file("bundle.pem", bundle.as_bytes())],
        revocation_lists: &Vec::from_iter(lists.iter().zip(1..).map(|(list, n)| file(&format!("{n}.crl"), list))),
    };
    files.load("FR".parse().unwrap()).map_err(|error| error.to_string())
}

fn pem(all: &[&Authority]) -> String {
    all.iter().map(|it| it.pem()).collect()
}

fn load(roots: &[&Authority], intermediates: &[&Authority], lists: &[Vec<u8>]) -> CardTrust {
    load_bundle(roots, &pem(intermediates), lists).unwrap()
}

#[track_caller]
fn expect(trust: &CardTrust, issuer: &Authority, change: Change, words: &str) {
    let mut card = params("Anne Roy", CARD);
    change(&mut card);
    let card = card.signed_by(&KeyPair::generate().unwrap(), issuer).unwrap();
    let verdict = match trust.verify(&[card.der().clone()], now()) {
        Ok(_) => VALID.to_owned(),
        Err(RefusedBrowser::CardFault { fault, .. }) => fault.to_string(),
        Err(refused) => refused.reason().to_owned(),
    };
    assert!(if words == VALID { verdict == VALID } else { verdict.contains(words) }, "{verdict}");
}

#[test]
fn of_an_authority_only_policies_and_name_constraints_are_ignored_and_the_doctor_agrees() {
    let root = root("Root");
    let only_elsewhere: Change = |it| {
        let permitted_subtrees = vec![GeneralSubtree::DirectoryName(params("Elsewhere", 0).distinguished_name)];
        it.name_constraints = Some(NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
    };
    let cases: [(Change, &str); 9] = [
        (with_constraints, VALID),
        (only_elsewhere, VALID),
        (|it| add_critical(it, &[2, 999, 1], &[5, 0]), "bundle.pem: \"CN=Upper\": it has the unknown critical"),
        (|it| it.not_after = date_time_ymd(2001, 1, 1), "it expired at 2001"),
        (|it| it.not_before = date_time_ymd(2200, 1, 1), "not valid before 2200"),
        (|it| it.is_ca = IsCa::ExplicitNoCa, "it is no authority"),
        (|it| it.key_usages = vec![KeyUsagePurpose::CrlSign], "it is no authority"),
        (|it| it.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth], "lacks clientAuth"),
        (|it| it.is_ca = IsCa::Ca(BasicConstraints::Constrained(0)), "pathLenConstraint"),
    ];
    for (change, words) in cases {
        let upper = under(&root, "Upper", 2, change);
        let issuing = under(&upper, "Issuing", 3, |_| {});
        let other = under(&root, "Other", 4, |_| {});
        let trust = load(&[&root], &[&issuing, &upper, &other], &[]);
        expect(&trust, &issuing, |_| {}, words);
        expect(&trust, &other, |_| {}, VALID);
        assert_eq!(trust.ensure_vouches(&trust.authorities()[1], now()).is_ok(), words == VALID);
    }
}

#[test]
fn a_card_may_have_critical_policies_and_no_unknown_critical_extension() {
    let root = root("Root");
    let trust = load(&[&root], &[&root], &[]);
    expect(&trust, &root, with_constraints, VALID);
    expect(&trust, &root, |it| add_critical(it, &[2, 999, 1], &[5, 0]), "a card of \"CN=Root\": it has the unknown");
    expect(&trust, &root, |it| it.is_ca = IsCa::Ca(BasicConstraints::Unconstrained), "not for signing in");
}

#[test]
fn any_valid_way_through_a_mesh_of_authorities_will_do() {
    let [root, stranger] = ["Root", "Stranger"].map(root);
    let bridge = under(&stranger, "Bridge", 2, |_| {});
    let issuing = under(&bridge, "Issuing", 3, |_| {});
    let circle = again(&bridge, "Bridge", 4, &issuing);
    let [revoked, current] = [5, 6].map(|serial| again(&bridge, "Bridge", serial, &root));
    let lists = [list(&root, &[5], None), list(&issuing, &[], None)];
    expect(&load(&[&root], &[&circle, &bridge, &issuing], &[]), &issuing, |_| {}, "under card_roots has signed it");
    expect(&load(&[&root], &[&circle, &bridge, &revoked, &issuing], &lists), &issuing, |_| {}, "certificate_revoked");
    expect(&load(&[&root], &[&circle, &bridge, &revoked, &current, &issuing], &lists), &issuing, |_| {}, VALID);
}

#[test]
fn a_list_counts_for_every_key_of_its_issuer_under_the_same_root() {
    let [root, other_root] = ["Root", "Other Root"].map(root);
    let old = under(&root, "Cards", 2, |it| it.is_ca = IsCa::Ca(BasicConstraints::Constrained(0)));
    let new = under(&old, "", 3, |it| {
        it.distinguished_name.push(DnType::CommonName, DnValue::PrintableString("CARDS ".try_into().unwrap()));
    });
    let namesake = under(&other_root, "Cards", 2, |_| {});
    let all = [&old, &new, &namesake];
    expect(&load(&[&root, &other_root], &all, &[list(&new, &[], None)]), &new, |_| {}, VALID);
    let trust = load(&[&root, &other_root], &all, &[list(&new, &[CARD], None)]);
    expect(&trust, &old, |_| {}, "certificate_revoked");
    expect(&trust, &namesake, |_| {}, VALID);

    let under_both = again(&old, "Cards", 4, &other_root);
    let trust = load(&[&other_root, &root], &[&under_both, &old, &new], &[list(&new, &[CARD], None)]);
    expect(&trust, &old, |_| {}, "certificate_revoked");
}

#[test]
fn a_certificate_is_refused_if_its_issuer_has_lists_and_none_covers_it() {
    let root = root("Root");
    let issuing = under(&root, "Cards", 2, |_| {});
    let in_second: Change = |it| it.crl_distribution_points = vec![point("http://ca.example/2.crl")];
    let with = |lists: &[Vec<u8>]| load(&[&root], &[&issuing], lists);
    let partition = |uri, scope| list(&issuing, &[], Some((uri, scope)));
    let first = partition("http://ca.example/1.crl", None);
    let missing = "add the list from \"http://ca.example/2.crl\"";
    expect(&with(&[]), &issuing, in_second, VALID);
    expect(&with(std::slice::from_ref(&first)), &issuing, in_second, missing);
    expect(&with(std::slice::from_ref(&first)), &issuing, |_| {}, "add the issuer's complete list");
    expect(&with(&[first.clone(), list(&issuing, &[], None)]), &issuing, in_second, VALID);
    expect(
        &with(&[first, partition("http://CA.example/2.crl", Some(CrlScope::UserCertsOnly))]),
        &issuing,
        in_second,
        VALID,
    );
    expect(&with(&[partition("http://ca.example/2.crl", Some(CrlScope::CaCertsOnly))]), &issuing, in_second, missing);
    let of_root = list(&root, &[], Some(("http://ca.example/root-1.crl", None)));
    expect(&with(&[of_root]), &issuing, |_| {}, "\"CN=Cards\": card_revocation_lists has lists of its issuer, but");
}

#[test]
fn a_damaged_certificate_is_left_out_but_a_list_without_a_signer_disables_all() {
    let root = root("Root");
    let issuing = under(&root, "Cards", 2, |_| {});
    let damaged = |body: &str| format!("-----BEGIN CERTIFICATE-----\n{body}\n-----END CERTIFICATE-----\n");
    let trust = load_bundle(&[&root], &[damaged("AAAA"), damaged("?!"), issuing.pem()].concat(), &[]).unwrap();
    expect(&trust, &issuing, |_| {}, VALID);
    assert!(trust.unreadable()[1].to_string().contains("bundle.pem: certificate 2: it cannot be read"));

    let no_authority = under(&root, "Lists", 3, |it| it.is_ca = IsCa::ExplicitNoCa);
    let error = load_bundle(&[&root], &no_authority.pem(), &[list(&no_authority, &[], None)]).unwrap_err();
    assert!(error.contains("1.crl: the signer of this list") && error.contains("it is no authority"), "{error}");
}

/// `card-lists` and the partners' nodes have stored such ids.
#[test]
fn an_authority_has_the_id_that_its_trust_anchor_has() {
    let root = root("Root");
    let anchor = webpki::anchor_from_trusted_cert(root.der()).unwrap();
    assert_eq!(IssuerId::of_certificate(root.der()), Some(IssuerId::of_anchor(&anchor)));
}
