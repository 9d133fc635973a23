//! Keys that lie encrypted beside the configuration, and reach the node as systemd credentials.
//!
//! The configuration goes on naming the plain files. So a backup says nothing of sealing, and a restore needs no TPM.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use comity_system::credential::FOLDER_VARIABLE;
use zeroize::Zeroizing;

/// systemd puts this and an underscore before the name of each file of the folder.
pub(crate) const CREDENTIAL_ID: &str = "key";
/// While the node runs, its user can read its credentials here.
pub(crate) const OF_SERVICE: &str = "/run/credentials/comity-node.service";
const ENDING: &str = ".cred";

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

    pub(crate) fn open(&self, name: &str) -> io::Result<Zeroizing<Vec<u8>>> {
        systemd_creds("decrypt", name, &std::fs::read(self.file(name))?)
    }

    /// With the TPM and the host key, or with the one of them that the machine has.
    pub(crate) fn seal(&self, name: &str, secret: &[u8]) -> io::Result<()> {
        let sealed = systemd_creds("encrypt", name, secret)?;
        if *systemd_creds("decrypt", name, &sealed)? != secret {
            return Err(io::Error::other(format!("systemd-creds does not give {name} back as it was")));
        }
        comity_system::file::write(&self.file(name), &sealed, comity_system::file::PRIVATE)
    }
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

fn systemd_creds(verb: &str, name: &str, input: &[u8]) -> io::Result<Zeroizing<Vec<u8>>> {
    let failed = |why: &dyn std::fmt::Display| io::Error::other(format!("systemd-creds, for {name}: {why}"));
    let mut command = Command::new("systemd-creds");
    command.args([verb, "--name", &credential_name(name), "-", "-"]);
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
}
