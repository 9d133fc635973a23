//! Whom `comity pki issue` and `comity pki sign` make a certificate for, and where its files go.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use comity_core::{Role, SpiffeId};
use comity_identity::pki::{CertificateInfo, Request};
use comity_identity::{DnsName, PkiError, key_file, pki};
use comity_offline::failure::Failure;

use super::certificates::{record_issued, record_replaced};
use super::folder::{CONTEXTS_FILE, FolderOptions, PEOPLE_FOLDER, in_folder, person_folder, remove};
use super::overwrite::{Overwrite, check_overwrite};
use super::passphrase::PassphraseOptions;
use super::person_folder::NodeAccess;
use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct HolderOptions {
    #[command(flatten)]
    pub(super) folder: FolderOptions,
    /// The holder's role: node, operator, approver, policy, auditor or admin
    #[arg(long, value_name = "ROLE")]
    pub(super) role: Role,
    /// The node's or the person's name
    #[arg(long, value_name = "NAME")]
    pub(super) name: String,
    /// A DNS name that browsers or standard gRPC clients connect to, for a node's second certificate; may be repeated
    #[arg(long, value_name = "DNS")]
    pub(super) dns: Vec<DnsName>,
    /// How long it is valid [default: 30 days for a node, 7 for a person]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=3650), value_name = "N")]
    pub(super) days: Option<u32>,
    /// Replace the certificate and key of that name
    #[arg(long)]
    pub(super) force: bool,
    /// Do not ask for confirmation
    #[arg(long, requires = "force")]
    pub(super) yes: bool,
    #[command(flatten)]
    pub(super) passphrase: PassphraseOptions,
}

impl HolderOptions {
    pub(super) fn check(&self) -> Result<(), Failure> {
        let Self { folder: FolderOptions { member, dir }, role, name, dns, .. } = self;
        if !dns.is_empty() && *role != Role::Node {
            return Err(Failure::usage(format!(
            "--dns: a certificate with a DNS name is for a node, not for the role {role}: a person is identified only by the SPIFFE id"
        ))
        .next(format!("comity pki issue --member {member} --role {role} --name {name}{}", in_folder(dir))));
        }
        Ok(())
    }

    pub(super) fn validity(&self) -> Duration {
        self.days.map_or(pki::default_validity(self.role), pki::days)
    }

    /// Writes a new certificate, and returns its path. Its key is written beside it; without one, a key there that
    /// does not fit is removed. If people have their own folders, the member's folder gets only a copy of a person's
    /// certificate.
    pub(super) fn save(
        &self,
        session: &mut Session<'_>,
        id: &SpiffeId,
        certificate_pem: &str,
        key_pem: Option<&str>,
    ) -> Result<PathBuf, Failure> {
        let (folder, name) = (self.folder.path(), format!("{}.pem", pki::file_stem(id, &self.dns)));
        let own = if self.has_own_folder() { person_folder(&folder, id.name()) } else { folder.clone() }.join(&name);
        let mut places = vec![own.clone(), folder.join(&name)];
        places.dedup();
        let files: Vec<_> = places.iter().flat_map(|path| [path.clone(), path.with_extension("key")]).collect();
        check_overwrite(session, &files, id.name(), Overwrite { force: self.force, yes: self.yes })?;
        record_issued(&folder, certificate_pem)?;
        for path in &places {
            record_replaced(&folder, path)?;
            let key = path.with_extension("key");
            match key_pem.filter(|_| *path == own) {
                Some(pem) => pki::write_private(&key, pem.as_bytes(), self.force).map_err(Failure::error)?,
                None if self.is_key_of(&key, id, certificate_pem) => {}
                None => remove(&key)?,
            }
            pki::write_public(path, certificate_pem.as_bytes(), self.force).map_err(Failure::error)?;
        }
        Ok(own)
    }

    /// Refuses, as [`Self::save`] would, if this file is in the member's folder and `--force` is not given.
    pub(super) fn ensure_may_replace(&self, name: &str) -> Result<(), Failure> {
        let path = self.folder.path().join(name);
        if self.force || !path.exists() {
            return Ok(());
        }
        Err(Failure::error(format!("{}: already exists; nothing was written", path.display()))
            .next("repeat this with --force to replace it"))
    }

    fn has_own_folder(&self) -> bool {
        let folder = self.folder.path();
        // The administrator may have deleted the folder of all people after handing them over.
        let are_apart = folder.join(PEOPLE_FOLDER).is_dir() || folder.join(pki::OPERATOR_ENDPOINT_FILE).exists();
        self.role != Role::Node && are_apart
    }

    /// Adds a context to the person's folder, and returns the step that hands it over. `None` if they have no folder,
    /// or the node's address is unknown.
    pub(super) fn complete_folder(&self, session: &mut Session<'_>) -> Result<Option<String>, Failure> {
        if !self.has_own_folder() {
            return Ok(None);
        }
        let Some(access) = NodeAccess::find(session, &self.folder)? else { return Ok(None) };
        let folder = person_folder(&self.folder.path(), &self.name);
        access.copy_public_files(&self.folder.path(), &folder)?;
        let context = access.add_context(&folder, self.role, &self.name)?;
        Ok(Some(format!(
            "give {} to {}. In it, they run  comity --config {CONTEXTS_FILE} --context {context} node status",
            folder.display(),
            self.name
        )))
    }

    /// The request may have been made in this folder, or for the key of a node that runs from it.
    fn is_key_of(&self, key: &Path, id: &SpiffeId, certificate_pem: &str) -> bool {
        let Ok(key_pem) = key_file::read_public(key) else { return false };
        let request = Request::for_key(self.folder.member, id, &self.dns, &key_pem).ok();
        let certificate = CertificateInfo::from_pem(certificate_pem.as_bytes());
        request.zip(certificate).is_some_and(|(request, certificate)| request.public_key == certificate.public_key)
    }

    pub(super) fn not_issued(&self, error: &PkiError) -> Failure {
        let failure = Failure::error(error);
        match error {
            PkiError::OutlivesAuthority { .. } => failure
                .next(format!("repeat this with fewer --days, or  comity pki new-authority{}", self.folder.typed())),
            PkiError::Name(_) => failure.next("repeat this with another --name"),
            _ => failure,
        }
    }
}
