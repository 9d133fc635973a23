//! Opens a member's authority for a command.

use std::path::Path;

use comity_identity::pki::{AUTHORITY_CERTIFICATE_FILE, AUTHORITY_KEY_FILE};
use comity_identity::{Authority, PkiError};
use comity_offline::failure::Failure;

use super::folder::{DECISION_KEY_FILE, FolderOptions, MEMBER_FILE, NODE_KEY_FILE};
use super::passphrase::PassphraseOptions;
use crate::connection::session::Session;

/// Reads the authority in a member's folder, and asks for its passphrase if it has one.
pub(crate) fn open_authority(
    session: &mut Session<'_>,
    folder: &Path,
    passphrase: &PassphraseOptions,
) -> Result<Authority, Failure> {
    let passphrase = passphrase.for_key(session, &folder.join(AUTHORITY_KEY_FILE))?;
    Authority::load_with(folder, passphrase.as_ref()).map_err(Failure::error)
}

/// Whether the root in a member's folder is that of a ministry's own PKI, whose key comity does not have.
pub(crate) fn has_own_pki(folder: &Path) -> bool {
    !folder.join(AUTHORITY_KEY_FILE).exists() && matches!(Authority::load(folder), Err(PkiError::NotAnAuthority { .. }))
}

impl FolderOptions {
    /// Like [`open_authority`], and checks that it is this member's.
    pub(crate) fn open_authority(
        &self,
        session: &mut Session<'_>,
        passphrase: &PassphraseOptions,
    ) -> Result<Authority, Failure> {
        self.ensure_authority()?;
        let folder = self.path();
        let authority = open_authority(session, &folder, passphrase)?;
        if authority.member() != self.member {
            let (found, member) = (authority.member(), self.member);
            return Err(Failure::error(format!("{}: the authority of {found}, not of {member}", folder.display())));
        }
        Ok(authority)
    }

    /// Checks that the authority's files exist.
    pub(super) fn ensure_authority(&self) -> Result<(), Failure> {
        let (folder, member) = (self.path(), self.member);
        if has_own_pki(&folder) {
            let message = format!(
                "{}: {member} uses its ministry's own PKI, which issues, renews and revokes its certificates",
                folder.display()
            );
            return Err(Failure::error(message).next(format!(
                "comity pki request --member {member} --trust-domain DOMAIN --role ROLE --name NAME, and send the request to that PKI"
            )));
        }
        let files = [AUTHORITY_CERTIFICATE_FILE, AUTHORITY_KEY_FILE].map(|name| folder.join(name));
        let Some(missing) = files.iter().find(|file| matches!(file.try_exists(), Ok(false))) else { return Ok(()) };
        let is_there = [MEMBER_FILE, DECISION_KEY_FILE, NODE_KEY_FILE].iter().any(|name| folder.join(name).exists());
        let (case, makes) =
            if is_there { ("the authority is lost", "new-authority") } else { ("there is none yet", "init") };
        Err(Failure::error(format!("{}: no such file", missing.display())).next(format!(
            "repeat this with --keys DIR, if the keys folder is elsewhere. If {case}:  comity pki {makes}{}",
            self.typed()
        )))
    }
}
