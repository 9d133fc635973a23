//! Which certificates `comity pki revoke` revokes, and which authority issued each.

use std::fmt;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_core::{Role, SpiffeId, Timestamp};
use comity_identity::key_file;
use comity_identity::pki::{BACKDATE_SECONDS, CertificateInfo};
use comity_identity::revocation::Serial;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use serde::{Serialize, Serializer};

use crate::input::time_argument;
use crate::members::pki::certificates::{authorities, certificates_in, current_files};
use crate::members::pki::folder::FolderOptions;

#[derive(Debug, Clone, Args)]
pub(crate) struct SelectionOptions {
    /// A certificate, PEM. Others for the same key are revoked with it
    #[arg(value_name = "FILE", required_unless_present_any = ["name", "serial"])]
    files: Vec<PathBuf>,
    /// Revoke every certificate of this person or node that the keys folder has, also replaced ones
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
    /// Only those for this role
    #[arg(long, requires = "name", value_name = "ROLE")]
    role: Option<Role>,
    /// The serial number of a certificate, as `comity pki show` prints it; may be repeated
    #[arg(long, value_name = "HEX")]
    serial: Vec<Serial>,
}

#[derive(Debug, Clone, Serialize)]
pub(super) struct SelectedCertificate {
    /// `None` if only its serial number is known.
    id: Option<SpiffeId>,
    #[serde(serialize_with = "as_text")]
    pub(super) serial: Serial,
}

impl fmt::Display for SelectedCertificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.id {
            Some(id) => write!(f, "{} {}, serial {}", id.role(), id.name(), self.serial),
            None => {
                write!(f, "serial {} (holder unknown; revoked only if the current authority issued it)", self.serial)
            }
        }
    }
}

fn as_text<S: Serializer>(serial: &Serial, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(serial)
}

impl SelectionOptions {
    /// What `--name` cannot know: the folder may be an old copy.
    pub(super) fn limit(&self, folder: &FolderOptions) -> Result<Option<String>, Failure> {
        let Some(name) = &self.name else { return Ok(None) };
        let own = certificates_in(&folder.path())?.into_iter().filter(|(_, known)| known.id.name() == name);
        let issued = own.map(|(_, known)| known.not_before.as_micros() + BACKDATE_SECONDS.cast_signed() * 1_000_000);
        Ok(issued.max().and_then(Timestamp::from_micros).map(|newest| {
            format!(
                "--name covers only the certificates that this folder knows. Its newest for {name} is of {}. One that was issued since, with \
                 another copy of the folder, stays valid: revoke it with that copy, or with --serial",
                time_argument::local_core(newest)
            )
        }))
    }

    /// The certificates, by the certificate file of their authority. The current authority is first.
    pub(super) fn select(
        &self,
        folder: &FolderOptions,
        now: Timestamp,
    ) -> Result<Vec<(PathBuf, Vec<SelectedCertificate>)>, Failure> {
        let path = folder.path();
        let authorities = authorities(&path)?;
        let issuer_of =
            |certificate: &CertificateInfo| authorities.iter().position(|(_, pem)| certificate.is_issued_by(pem));
        let (files, current) = (certificates_in(&path)?, current_files(&path)?);
        let mut known: Vec<CertificateInfo> = files.iter().map(|(_, certificate)| certificate.clone()).collect();
        let has_serial = |known: &CertificateInfo, serial: &Serial| Serial::new(&known.serial) == *serial;
        let unknown: Vec<&Serial> =
            self.serial.iter().filter(|serial| !known.iter().any(|known| has_serial(known, serial))).collect();
        let mut chosen: Vec<CertificateInfo> =
            known.iter().filter(|known| self.serial.iter().any(|serial| has_serial(known, serial))).cloned().collect();
        for file in &self.files {
            chosen.push(read(file)?);
        }
        if let Some(foreign) = chosen.iter().find(|certificate| issuer_of(certificate).is_none()) {
            let message = format!(
                "no authority in {} issued the certificate of {}; nothing was revoked",
                path.display(),
                foreign.id
            );
            return Err(Failure::error(message).next("repeat this with the --member and --keys of its issuer"));
        }
        // An expired one, too, if a renewal would replace it.
        let is_renewed = |known: &CertificateInfo| files.iter().any(|(file, it)| it == known && current.contains(file));
        known.retain(|known| {
            (known.not_after >= now || is_renewed(known) && issuer_of(known) == Some(0)) && issuer_of(known).is_some()
        });
        if let Some(name) = &self.name {
            let is_holder = |id: &SpiffeId| id.name() == name && self.role.is_none_or(|role| role == id.role());
            if !known.iter().any(|known| is_holder(&known.id) && known.not_after >= now) {
                let message = format!("{} has no unexpired certificate of {name}; nothing was revoked", path.display());
                let next = format!(
                    "comity pki renew{} --dry-run  lists the names. Or name the certificate's file, or --serial",
                    folder.typed()
                );
                return Err(Failure::new(Exit::NotFound, message).next(next));
            }
            chosen.extend(known.iter().filter(|known| is_holder(&known.id)).cloned());
        }
        // A renewal can keep the key.
        known.retain(|known| chosen.iter().any(|chosen| chosen.public_key == known.public_key));
        chosen.extend(known);

        let mut all = Vec::new();
        for (index, (authority, _)) in authorities.iter().enumerate() {
            let issued = chosen.iter().filter(|certificate| issuer_of(certificate) == Some(index));
            let issued = issued
                .map(|issued| SelectedCertificate { id: Some(issued.id.clone()), serial: Serial::new(&issued.serial) });
            let bare = unknown
                .iter()
                .filter(|_| index == 0)
                .map(|serial| SelectedCertificate { id: None, serial: (*serial).clone() });
            let mut selected: Vec<SelectedCertificate> = issued.chain(bare).collect();
            selected.sort_by(|one, other| one.serial.cmp(&other.serial));
            selected.dedup_by(|one, other| one.serial == other.serial);
            if !selected.is_empty() {
                all.push((authority.clone(), selected));
            }
        }
        Ok(all)
    }
}

fn read(file: &Path) -> Result<CertificateInfo, Failure> {
    CertificateInfo::from_pem(&key_file::read_public(file).map_err(Failure::error)?).ok_or_else(|| {
        let message = format!("{}: expected the certificate of a node or a person, in PEM", file.display());
        Failure::error(message).next("for an authority:  comity pki new-authority --member CODE")
    })
}
