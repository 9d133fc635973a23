//! Decides whether one holder's certificate is due, and replaces it in all its places.

use std::path::Path;

use comity_core::{Role, Timestamp};
use comity_identity::Authority;
use comity_identity::key_file::ExistingFile;
use comity_identity::pki::{CertificateInfo, Request};
use comity_offline::failure::Failure;
use serde::Serialize;

use super::place::RenewableCertificate;
use crate::members::pki::certificates::record_issued;
use crate::members::pki::revoked::{CertificateStatus, KnownRevocations};

/// What decides the status of a certificate.
pub(super) struct Rules {
    pub(super) root_pem: String,
    /// The certificate of the console's authority, if the folder has one.
    pub(super) console_root_pem: Option<String>,
    pub(super) former_roots: Vec<String>,
    pub(super) revoked: KnownRevocations,
    pub(super) all: bool,
    pub(super) now: Timestamp,
}

/// The status of a certificate. If a holder's files differ, the variants take precedence in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Status {
    Renewed,
    Due,
    NotDue,
    /// The members may not have accepted the new authority yet.
    FormerAuthority,
    /// See [`CertificateStatus::Unknown`].
    MaybeRevoked,
    Revoked,
    OtherAuthority,
}

impl Rules {
    pub(super) fn is_of_console(&self, certificate: &CertificateInfo) -> bool {
        self.console_root_pem.as_ref().is_some_and(|root| certificate.is_issued_by(root))
    }

    fn status(&self, certificate: &CertificateInfo) -> Status {
        let is_of_console = self.is_of_console(certificate);
        let is_own = is_of_console || certificate.is_issued_by(&self.root_pem);
        // The console's authority has no revocation list, because browsers would not fetch it.
        let standing = if is_of_console { CertificateStatus::NotRevoked } else { self.revoked.standing(certificate) };
        if !is_own && !self.former_roots.iter().any(|root| certificate.is_issued_by(root)) {
            Status::OtherAuthority
        } else if standing == CertificateStatus::Revoked {
            Status::Revoked
        } else if standing == CertificateStatus::Unknown {
            Status::MaybeRevoked
        } else if self.all {
            Status::Due
        } else if !is_own {
            Status::FormerAuthority
        } else if self.now.as_seconds() >= due_at_s(certificate) {
            Status::Due
        } else {
            Status::NotDue
        }
    }
}

/// When half of its lifetime has passed.
fn due_at_s(certificate: &CertificateInfo) -> i64 {
    certificate.not_before.as_seconds().midpoint(certificate.not_after.as_seconds())
}

/// One certificate, with the files that have it.
pub(super) struct Renewal {
    pub(super) status: Status,
    pub(super) certificate: CertificateInfo,
    pub(super) places: Vec<RenewableCertificate>,
}

impl Renewal {
    /// The files that may be renewed get one certificate together. The others are only reported.
    pub(super) fn plan(places: Vec<RenewableCertificate>, rules: &Rules) -> Vec<Self> {
        let mut renewals: Vec<Self> = Vec::new();
        let group = |status: Status| status.max(Status::NotDue);
        let renewable = places.iter().filter(|place| rules.status(&place.certificate) <= Status::NotDue);
        let newest = renewable.map(|place| place.certificate.not_before).max();
        let has_key = places.iter().any(|place| {
            place.key.is_some()
                && matches!(rules.status(&place.certificate), Status::Due | Status::NotDue | Status::MaybeRevoked)
        });
        for place in places {
            let status = match rules.status(&place.certificate) {
                // The administrator has issued another one since. The node gets a new key.
                Status::Revoked
                    if place.is_installed && place.key.is_some() && newest >= Some(place.certificate.not_before) =>
                {
                    Status::Due
                }
                // A node gets a new key, which stays with its administrator.
                Status::MaybeRevoked if place.certificate.id.role() == Role::Node && has_key => Status::Due,
                status => status,
            };
            match renewals.iter_mut().find(|renewal| group(renewal.status) == group(status)) {
                None => renewals.push(Self { status, certificate: place.certificate.clone(), places: vec![place] }),
                Some(renewal) => {
                    renewal.status = renewal.status.min(status);
                    // The node's user could have put an older certificate, with other DNS names, in its place.
                    if place.certificate.not_before >= renewal.certificate.not_before {
                        renewal.certificate = place.certificate.clone();
                    }
                    renewal.places.push(place);
                }
            }
        }
        renewals
    }

    /// Such as `operator desk-1`.
    pub(super) fn label(&self) -> String {
        let CertificateInfo { id, dns_names, .. } = &self.certificate;
        format!("{} {}{}", id.role(), id.name(), if dns_names.is_empty() { "" } else { " (DNS)" })
    }

    pub(super) fn is_of_node(&self) -> bool {
        self.certificate.id.role() == Role::Node
    }

    /// Whether a renewal also replaces the key.
    pub(super) fn has_key(&self) -> bool {
        self.places.iter().any(|place| place.key.is_some())
    }

    /// When the oldest of its files is due.
    pub(super) fn due(&self) -> Option<Timestamp> {
        let due_s = self.places.iter().map(|place| due_at_s(&place.certificate)).min()?;
        Timestamp::from_micros(due_s.saturating_mul(1_000_000))
    }

    /// The expiry of the oldest of its files.
    pub(super) fn valid_until(&self) -> Timestamp {
        let ends = self.places.iter().map(|place| place.certificate.not_after);
        ends.min().unwrap_or(self.certificate.not_after)
    }

    pub(super) fn carry_out(&mut self, authority: &Authority, folder: &Path, now: Timestamp) -> Result<(), Failure> {
        let CertificateInfo { id, dns_names, public_key, .. } = &self.certificate;
        let new_key = self.has_key().then(|| Request::new(authority.member(), id, dns_names));
        let new_key = new_key.transpose().map_err(Failure::error)?;
        let public_key = new_key.as_ref().map_or(public_key, |key| &key.public_key);
        let pem =
            authority.certify(id, dns_names, public_key, now, self.certificate.lifetime()).map_err(Failure::error)?;
        for pem in self.places.iter().map(|place| &place.pem).chain([&pem]) {
            record_issued(folder, pem)?;
        }
        // Keys first: after a crash a certificate is still the old one, and the next renewal replaces both.
        let keys =
            self.places.iter().filter_map(|place| Some((place.key.as_ref()?, new_key.as_ref()?.key_pem.as_bytes())));
        let files: Vec<_> = keys.chain(self.places.iter().map(|place| (&place.file, pem.as_bytes()))).collect();
        ExistingFile::replace_together(&files).map_err(Failure::error)?;
        self.status = Status::Renewed;
        if let Some(renewed) = CertificateInfo::from_pem(pem.as_bytes()) {
            for place in &mut self.places {
                place.certificate = renewed.clone();
            }
        }
        Ok(())
    }
}
