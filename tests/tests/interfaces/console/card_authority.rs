//! A ministry's authority for smart cards, which knows nothing of comity, and what its files admit.

use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

use comity_core::testing::member;
use comity_core::values::canonical::Hex32;
use comity_identity::browser::{CardFileError, CardFiles, CardListNumbers, CardTrust};
use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, CertifiedIssuer, DnType,
    ExtendedKeyUsagePurpose, IsCa, KeyIdMethod, KeyPair, KeyUsagePurpose, PublicKeyData as _, RevokedCertParams,
    date_time_ymd,
};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;

pub const SETTINGS: &str = "card_roots = ['root.pem']\ncard_intermediates = ['issuing.cer']\n\
    card_revocation_lists = ['root.crl', 'issuing.crl']\n";
pub const PAST: i32 = 2021;
pub const FUTURE: i32 = 2200;
const ISSUING_SERIAL: u64 = 2;

type Issuer = CertifiedIssuer<'static, KeyPair>;

pub struct CardAuthority {
    folder: PathBuf,
    root: Issuer,
    issuing: Issuer,
}

pub struct Card {
    /// Of a `.pem` without intermediates, and a `.key`.
    pub path: PathBuf,
    pub key: String,
}

fn params(name: &str, serial: u64) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    params.serial_number = Some(serial.into());
    params.not_after = date_time_ymd(FUTURE, 1, 1);
    params
}

fn list(issuer: &Issuer, serials: Range<u64>, due_year: i32) -> Vec<u8> {
    let this_update = date_time_ymd(2020, 1, 1);
    let entry = |serial: u64| RevokedCertParams {
        serial_number: serial.into(),
        revocation_time: this_update,
        reason_code: None,
        invalidity_date: None,
    };
    let params = CertificateRevocationListParams {
        this_update,
        next_update: date_time_ymd(due_year, 1, 1),
        crl_number: (serials.end + 1).into(),
        issuing_distribution_point: None,
        revoked_certs: serials.map(entry).collect(),
        key_identifier_method: KeyIdMethod::Sha256,
    };
    params.signed_by(issuer).unwrap().der().to_vec()
}

impl CardAuthority {
    /// Writes the files of [`SETTINGS`].
    pub fn new(folder: &Path) -> Self {
        let authority = |name, serial| {
            let mut params = params(name, serial);
            params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            params
        };
        let key = || KeyPair::generate().unwrap();
        let root = Issuer::self_signed(authority("State Root", 1), key()).unwrap();
        let issuing = Issuer::signed_by(authority("Officials", ISSUING_SERIAL), key(), &root).unwrap();
        fs::write(folder.join("root.pem"), root.pem()).unwrap();
        fs::write(folder.join("issuing.cer"), issuing.der()).unwrap();
        fs::write(folder.join("root.crl"), list(&root, 0..0, FUTURE)).unwrap();
        let authority = Self { folder: folder.to_owned(), root, issuing };
        authority.revoke(0..0, FUTURE);
        authority
    }

    pub fn card(&self, serial: u64) -> Card {
        self.card_with(serial, |_| {})
    }

    pub fn card_with(&self, serial: u64, change: impl FnOnce(&mut CertificateParams)) -> Card {
        let mut params = params("<b>Anne Roy", serial);
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        change(&mut params);
        let key = KeyPair::generate().unwrap();
        let path = self.folder.join(format!("card-{serial}"));
        fs::write(path.with_extension("pem"), params.signed_by(&key, &self.issuing).unwrap().pem()).unwrap();
        comity_identity::key_file::write_private(&path.with_extension("key"), key.serialize_pem().as_bytes(), true)
            .unwrap();
        Card { path, key: Hex32(comity_core::sha256(&key.subject_public_key_info())).to_string() }
    }

    pub fn revoke(&self, serials: Range<u64>, due_year: i32) {
        fs::write(self.folder.join("issuing.crl"), list(&self.issuing, serials, due_year)).unwrap();
    }

    fn load(&self, intermediates: &[&str], lists: &[&str]) -> Result<CardTrust, CardFileError> {
        let paths = |names: &[&str]| names.iter().map(|name| self.folder.join(name)).collect::<Vec<_>>();
        let files = CardFiles {
            roots: &paths(&["root.pem"]),
            intermediates: &paths(intermediates),
            revocation_lists: &paths(lists),
        };
        files.load(member("FR"))
    }

    fn verdict(&self, card: &Card) -> &'static str {
        let trust = self.load(&["issuing.cer"], &["root.crl", "issuing.crl"]).unwrap();
        trust.verify(&[card.der()], comity_system::now()).map_or_else(|refused| refused.reason(), |_| "valid")
    }
}

impl Card {
    fn der(&self) -> CertificateDer<'static> {
        CertificateDer::from_pem_file(self.path.with_extension("pem")).unwrap()
    }
}

#[test]
fn only_a_current_certificate_for_authentication_under_the_roots_is_a_card() {
    let folders = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let [own, with_the_same_names] = folders.each_ref().map(|folder| CardAuthority::new(folder.path()));
    let with = |change: fn(&mut CertificateParams)| own.verdict(&own.card_with(7, change));
    assert_eq!(with(|_| {}), "valid");
    assert_eq!(with(|it| it.not_after = date_time_ymd(PAST, 1, 1)), "certificate_expired");
    assert_eq!(with(|it| it.not_before = date_time_ymd(FUTURE - 1, 1, 1)), "certificate_not_yet_valid");
    let for_signatures = "certificate_wrong_purpose";
    assert_eq!(with(|it| it.key_usages = vec![KeyUsagePurpose::ContentCommitment]), for_signatures);
    assert_eq!(with(|it| it.extended_key_usages = vec![ExtendedKeyUsagePurpose::EmailProtection]), for_signatures);
    assert_eq!(own.verdict(&with_the_same_names.card(7)), "certificate_wrong_issuer");

    let only_roots = own.load(&[], &[]).unwrap();
    let sent = [own.card(7).der(), own.issuing.der().clone()];
    assert!(only_roots.verify(&sent, comity_system::now()).is_err(), "its issuer's list could not be checked");
}

#[test]
fn a_list_of_any_usual_size_revokes_what_its_own_signer_has_issued() {
    let folder = tempfile::tempdir().unwrap();
    let own = CardAuthority::new(folder.path());
    fs::write(folder.path().join("root.crl"), list(&own.root, 7..8, FUTURE)).unwrap();
    assert_eq!(own.verdict(&own.card(7)), "valid");
    fs::write(folder.path().join("root.crl"), list(&own.root, ISSUING_SERIAL..3, FUTURE)).unwrap();
    assert_eq!(own.verdict(&own.card(7)), "certificate_revoked");

    own.revoke(7..110_000, FUTURE);
    assert!(fs::metadata(folder.path().join("issuing.crl")).unwrap().len() > 2 << 20);
    let trust = own.load(&["issuing.cer"], &["issuing.crl"]).unwrap();
    let is_valid = |serial| trust.verify(&[own.card(serial).der()], comity_system::now()).is_ok();
    assert_eq!([6, 7, 109_999].map(is_valid), [true, false, false]);
}

#[test]
fn an_overdue_list_lets_no_card_sign_in() {
    let folder = tempfile::tempdir().unwrap();
    let own = CardAuthority::new(folder.path());
    for (next_due, is_current) in [(FUTURE, true), (PAST, false)] {
        own.revoke(7..8, next_due);
        let trust = own.load(&["issuing.cer"], &["issuing.crl"]).unwrap();
        assert_eq!(trust.overdue_since(comity_system::now()).is_none(), is_current);
        assert_eq!(trust.verify(&[own.card(6).der()], comity_system::now()).is_ok(), is_current);
    }
}

#[test]
fn an_older_list_is_refused_after_a_restart_and_after_a_time_without_that_list() {
    let folder = tempfile::tempdir().unwrap();
    let own = CardAuthority::new(folder.path());
    let numbers = || CardListNumbers::in_folder(folder.path());
    let older = own.load(&["issuing.cer"], &["issuing.crl"]).unwrap();
    numbers().check(&older).unwrap();

    own.revoke(7..8, FUTURE);
    let newer = own.load(&["issuing.cer"], &["issuing.crl"]).unwrap();
    numbers().remember(&newer).unwrap();
    numbers().remember(&own.load(&[], &["root.crl"]).unwrap()).unwrap();
    numbers().check(&newer).unwrap();
    let error = numbers().check(&older).unwrap_err().to_string();
    assert!(error.contains("issuing.crl: this revocation list is older"), "{error}");
}

#[test]
fn a_wrong_file_is_named_with_its_cause() {
    let folder = tempfile::tempdir().unwrap();
    let own = CardAuthority::new(folder.path());
    for (intermediate, list, words) in [
        ("issuing.cer", "gone.crl", "gone.crl: cannot be read"),
        ("root.pem", "issuing.crl", "add its signer to card_intermediates"),
        ("root.crl", "root.crl", "root.crl: expected certificates"),
        ("issuing.cer", "root.pem", "root.pem: not a certificate revocation list"),
    ] {
        let error = own.load(&[intermediate], &[list]).unwrap_err().to_string();
        assert!(error.contains(words), "{error}");
    }
}
