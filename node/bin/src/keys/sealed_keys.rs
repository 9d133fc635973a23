//! Keys that lie encrypted beside the configuration, and reach the node as systemd credentials.
//!
//! The configuration goes on naming the plain files. So a backup says nothing of sealing, and a restore needs no TPM.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use base64::Engine as _;
use comity_system::credential::FOLDER_VARIABLE;
use zeroize::Zeroizing;

/// systemd puts this and an underscore before the name of each file of the folder.
pub(crate) const CREDENTIAL_ID: &str = "key";
/// While the node runs, its user can read its credentials here.
pub(crate) const OF_SERVICE: &str = "/run/credentials/comity-node.service";
const ENDING: &str = ".cred";

/// A credential begins with the id of its kind of key. These two need no TPM: systemd's `CRED_AES256_GCM_BY_HOST` and
/// `CRED_AES256_GCM_BY_NULL`. Newer versions have added further kinds with a TPM.
const WITHOUT_TPM: [u128; 2] = [0x5a1c_6a86_df9d_4096_b1d5_a65e_0862_f19a, 0x0584_69da_f6f5_4324_8005_49da_0f8e_a2fb];
/// What the disk's thief gains if a key needs no TPM.
pub(crate) const HOST_KEY_RISK: &str = "Their host key lies on this disk, so whoever has the whole disk has them";
/// Debian's systemd only suggests these.
pub(crate) const TPM_LIBRARIES: &str = "libtss2-esys-3.0.2-0 libtss2-mu0 libtss2-rc0";

/// What is needed to open a credential.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Protection {
    Tpm,
    HostKey,
}

impl Protection {
    /// `None` if it is no credential.
    fn of(credential: &[u8]) -> Option<Self> {
        let head = base64::engine::general_purpose::STANDARD.decode(credential.get(..24)?).ok()?;
        let kind = u128::from_be_bytes(*head.first_chunk()?);
        Some(if WITHOUT_TPM.contains(&kind) { Self::HostKey } else { Self::Tpm })
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct SealedKeys {
    pub(crate) folder: PathBuf,
}

impl SealedKeys {
    pub(crate) fn in_folder(of_configuration: &Path) -> Self {
        Self { folder: of_configuration.join("sealed") }
    }

    /// Where a secret can be read: in its plain file if that exists, or else in its credential if it is sealed.
    pub(crate) fn readable(&self, plain: &Path) -> PathBuf {
        let name = name_of(plain);
        if plain.exists() || !self.file(&name).exists() {
            return plain.to_owned();
        }
        std::env::var_os(FOLDER_VARIABLE).map_or_else(|| OF_SERVICE.into(), PathBuf::from).join(credential_name(&name))
    }

    /// The names of the plain files.
    pub(crate) fn names(&self) -> Vec<String> {
        names_in(&self.folder).iter().filter_map(|name| name.strip_suffix(ENDING)).map(str::to_owned).collect()
    }

    pub(crate) fn file(&self, name: &str) -> PathBuf {
        self.folder.join(format!("{name}{ENDING}"))
    }

    /// Read from the credential itself, which only root can do. `None` if there is none.
    pub(crate) fn protection(&self, name: &str) -> Option<Protection> {
        Protection::of(&std::fs::read(self.file(name)).ok()?)
    }

    /// Those that open without a TPM.
    pub(crate) fn with_host_key_alone(&self) -> Vec<String> {
        self.names().into_iter().filter(|name| self.protection(name) == Some(Protection::HostKey)).collect()
    }

    pub(crate) fn open(&self, name: &str) -> io::Result<Zeroizing<Vec<u8>>> {
        systemd_creds(&["decrypt"], name, &std::fs::read(self.file(name))?)
    }

    /// With the TPM and the host key, or else with the host key alone. Returns why the TPM was not used, if it was not.
    pub(crate) fn seal(&self, name: &str, secret: &[u8]) -> io::Result<Option<io::Error>> {
        self.seal_with(name, |key| encrypt(key, name, secret))
    }

    /// INVARIANT: a credential that needs the TPM is never replaced by one that does not.
    fn seal_with(&self, name: &str, encrypt: impl Fn(&str) -> io::Result<Vec<u8>>) -> io::Result<Option<io::Error>> {
        // Unless it is told to use the TPM, systemd-creds silently goes on without one that it cannot use.
        let (sealed, why_not) = match encrypt("host+tpm2") {
            Ok(sealed) => (sealed, None),
            Err(error) if self.protection(name) == Some(Protection::Tpm) => {
                return Err(io::Error::other(format!(
                    "{name} is sealed with the TPM, which cannot be used now, and was not replaced ({error}): see \
                     docs/how-to/seal-keys.md"
                )));
            }
            Err(error) => (encrypt("host")?, Some(error)),
        };
        comity_system::file::write(&self.file(name), &sealed, comity_system::file::PRIVATE).map(|()| why_not)
    }
}

fn encrypt(key: &str, name: &str, secret: &[u8]) -> io::Result<Vec<u8>> {
    let sealed = systemd_creds(&["encrypt", "--with-key", key], name, secret)?;
    if *systemd_creds(&["decrypt"], name, &sealed)? != secret {
        return Err(io::Error::other(format!("systemd-creds does not give {name} back as it was")));
    }
    Ok(sealed.to_vec())
}

/// Whether the kernel has found a TPM 2.0. systemd may be unable to use it all the same.
pub(crate) fn has_tpm() -> bool {
    !names_in(Path::new("/sys/class/tpmrm")).is_empty()
}

pub(crate) fn credential_name(name: &str) -> String {
    format!("{CREDENTIAL_ID}_{name}{ENDING}")
}

pub(crate) fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// In order. None if the folder cannot be read.
pub(crate) fn names_in(folder: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut names = Vec::from_iter(entries.filter_map(|entry| entry.file_name().into_string().ok()));
    names.sort();
    names
}

fn systemd_creds(words: &[&str], name: &str, input: &[u8]) -> io::Result<Zeroizing<Vec<u8>>> {
    let failed = |why: &dyn std::fmt::Display| io::Error::other(format!("systemd-creds, for {name}: {why}"));
    let mut command = Command::new("systemd-creds");
    command.args(words).args(["--name", &credential_name(name), "-", "-"]);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().map_err(|error| failed(&format!("{error}: it comes with systemd 251")))?;
    let written = child.stdin.take().map_or(Ok(()), |mut stdin| stdin.write_all(input));
    let output = child.wait_with_output()?;
    if !output.status.success() {
        return Err(failed(&String::from_utf8_lossy(&output.stderr).trim()));
    }
    written.map(|()| Zeroizing::new(output.stdout))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_credential_stands_in_only_for_a_sealed_key_whose_file_is_gone() {
        let folder = tempfile::tempdir().unwrap();
        let sealed = SealedKeys::in_folder(folder.path());
        let plain = folder.path().join("store.key");
        assert_eq!(sealed.readable(&plain), plain);
        std::fs::create_dir(&sealed.folder).unwrap();
        std::fs::write(sealed.file("store.key"), "").unwrap();
        assert_eq!(name_of(&sealed.readable(&plain)), "key_store.key.cred");
        std::fs::write(&plain, "").unwrap();
        assert_eq!(sealed.readable(&plain), plain);
    }

    #[test]
    fn the_host_key_stands_in_for_the_tpm_unless_the_credential_has_needed_that() {
        // How systemd 252 begins each kind.
        const BY_HOST: &str = "Whxqht+dQJax1aZeCGLxmiAAAAABAAAADAAAABAAAAA=";
        const BY_BOTH: &str = "k6iUCUh0RJCQyvL8k8q1UyAAAAABAAAADAAAABAAAAA=";
        let folder = tempfile::tempdir().unwrap();
        let sealed = SealedKeys { folder: folder.path().to_owned() };
        let seal = |tpm_works: bool| {
            let done = sealed.seal_with("store.key", |key| match key {
                "host" => Ok(BY_HOST.into()),
                _ if tpm_works => Ok(BY_BOTH.into()),
                _ => Err(io::Error::other("TPM2 support not installed")),
            });
            (done.ok().map(|why_not| why_not.is_some()), sealed.protection("store.key").unwrap())
        };
        assert_eq!(seal(false), (Some(true), Protection::HostKey));
        assert_eq!(sealed.with_host_key_alone(), ["store.key"]);
        assert_eq!(seal(true), (Some(false), Protection::Tpm));
        assert_eq!(seal(false), (None, Protection::Tpm));
    }
}
