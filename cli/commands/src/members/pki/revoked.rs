//! What a member's authorities have revoked, so that it gets no new certificate.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use comity_core::{MemberId, Role, Timestamp};
use comity_identity::pki::CertificateInfo;
use comity_identity::revocation::{CrlFile, RevocationList, Serial, folder};
use comity_offline::failure::Failure;

use super::certificates::certificates_in;

/// The revocations in a member's folder and at its node.
pub(crate) struct KnownRevocations {
    known: Vec<CertificateInfo>,
    serials: BTreeSet<Serial>,
    keys: BTreeSet<Vec<u8>>,
    of_folder: Vec<(PathBuf, RevocationList)>,
    /// The lists that have certificates which the folder lacks.
    with_unknown: Vec<RevocationList>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CertificateStatus {
    NotRevoked,
    /// It had expired when a list was made that has certificates which the folder lacks. One of them may be its renewal.
    /// The same holds for a person of whom the folder has no certificate at all, as a new folder has none.
    Unknown,
    /// The certificate is revoked, or another certificate for the same key is.
    Revoked,
}

impl KnownRevocations {
    pub(crate) fn read(keys: &Path, member: MemberId, of_node: &[RevocationList]) -> Result<Self, Failure> {
        let unreadable = |path: &Path| {
            let message =
                format!("{}: cannot be read as a revocation list, so it is unknown what is revoked", path.display());
            Failure::error(message).next("restore the file from a copy of the keys folder")
        };
        let mut serials: BTreeSet<Serial> = of_node.iter().flat_map(|list| list.serials.iter().cloned()).collect();
        let mut of_folder = Vec::new();
        for path in folder::files(keys).map_err(|_| unreadable(keys))? {
            let bytes = folder::bytes_of(&path).map_err(|_| unreadable(&path))?;
            serials.extend(CrlFile::parse(&bytes).and_then(|file| file.serials()).map_err(|_| unreadable(&path))?);
            of_folder.extend(RevocationList::with_own_root(&bytes, member).ok().map(|list| (path, list)));
        }
        let known: Vec<CertificateInfo> = certificates_in(keys)?.into_iter().map(|(_, known)| known).collect();
        let revoked = known.iter().filter(|known| serials.contains(&Serial::new(&known.serial)));
        let keys = revoked.map(|known| known.public_key.clone()).collect();
        let known_serials = known.iter().map(|known| Serial::new(&known.serial)).collect();
        let lists = of_node.iter().chain(of_folder.iter().map(|(_, list)| list));
        let with_unknown = lists.filter(|list| !list.serials.is_subset(&known_serials)).cloned().collect();
        Ok(Self { known, serials, keys, of_folder, with_unknown })
    }

    pub(super) fn standing(&self, certificate: &CertificateInfo) -> CertificateStatus {
        if self.serials.contains(&Serial::new(&certificate.serial)) || self.keys.contains(&certificate.public_key) {
            CertificateStatus::Revoked
        } else if self
            .with_unknown
            .iter()
            .any(|list| certificate.not_after < list.made_at && certificate.is_issued_by(&list.pem))
        {
            CertificateStatus::Unknown
        } else {
            CertificateStatus::NotRevoked
        }
    }

    /// The standing of the newest certificate for this key.
    pub(super) fn of_key(&self, public_key: &[u8]) -> CertificateStatus {
        self.of_newest(|known| known.public_key == public_key)
    }

    /// The standing of a person's newest certificate, because a person who stays gets a new one after a revocation.
    pub(crate) fn of_person(&self, role: Role, name: &str) -> CertificateStatus {
        if !self.knows(role, name) && !self.with_unknown.is_empty() {
            return CertificateStatus::Unknown;
        }
        self.of_newest(|known| known.id.role() == role && known.id.name() == name)
    }

    /// Whether the folder has any certificate of a person.
    pub(crate) fn knows(&self, role: Role, name: &str) -> bool {
        self.known.iter().any(|known| known.id.role() == role && known.id.name() == name)
    }

    fn of_newest(&self, is_meant: impl Fn(&&CertificateInfo) -> bool) -> CertificateStatus {
        let newest = self.known.iter().filter(&is_meant).map(|known| known.not_before).max();
        let newest = self.known.iter().filter(&is_meant).filter(|known| Some(known.not_before) == newest);
        newest.map(|known| self.standing(known)).min().unwrap_or(CertificateStatus::NotRevoked)
    }

    /// A warning, if this folder cannot know who is revoked. `whom` got a certificate.
    pub(super) fn warning(&self, whom: &str) -> Option<String> {
        (!self.with_unknown.is_empty()).then(|| {
            format!(
                "warning: certificates are revoked that this folder lacks, so it may be an old copy. Check that none of them belongs to {whom}"
            )
        })
    }

    /// The unexpired certificates that have a revoked key and are on no list: the copy of the folder that revoked did not have them.
    pub(super) fn overlooked(&self, root_pem: &str, now: Timestamp) -> BTreeMap<Serial, &CertificateInfo> {
        let valid = self.known.iter().filter(|it| self.keys.contains(&it.public_key) && it.not_after >= now);
        let own = valid.filter(|it| it.is_issued_by(root_pem)).map(|it| (Serial::new(&it.serial), it));
        own.filter(|(serial, _)| !self.serials.contains(serial)).collect()
    }

    pub(super) fn is_of_other_authority(&self, serial: &Serial, root_pem: &str) -> bool {
        self.known.iter().any(|known| Serial::new(&known.serial) == *serial && !known.is_issued_by(root_pem))
    }

    /// The folder's lists that the node lacks an entry of, each with one such entry. Expired certificates do not count.
    pub(super) fn not_in_force<'a>(
        &'a self,
        of_node: &'a [RevocationList],
        now: Timestamp,
    ) -> impl Iterator<Item = (&'a Path, &'a Serial)> {
        let has_expired =
            move |serial: &Serial| self.known.iter().any(|it| it.not_after < now && Serial::new(&it.serial) == *serial);
        let lists = self.of_folder.iter();
        lists.filter_map(move |(path, list)| {
            Some((path.as_path(), list.missing_in(of_node).find(|it| !has_expired(it))?))
        })
    }
}
