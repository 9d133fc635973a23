//! The files in a member's folder, and the option that names the folder.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_core::MemberId;
use comity_offline::failure::Failure;
use comity_offline::output::in_shell;

/// The key that signs the member's decisions.
pub(crate) const DECISION_KEY_FILE: &str = "signing-decision.key";

/// The key that signs the node's own messages.
pub(crate) const NODE_KEY_FILE: &str = "signing-node.key";

/// The key that can revoke the other two.
pub(crate) const RECOVERY_KEY_FILE: &str = "signing-recovery.key";

/// The member's row for a genesis.
pub(crate) const MEMBER_FILE: &str = "member.json";

pub(crate) const GENESIS_FILE: &str = "genesis.json";

pub(crate) const CONTEXTS_FILE: &str = "contexts.toml";

/// Has the certificates for browsers, apart from those that commands use.
pub(super) const BROWSER_FOLDER: &str = "browser";

/// Has a folder for each person, with what is handed to them.
pub(super) const PEOPLE_FOLDER: &str = "people";

/// The options that name a member's folder.
#[derive(Debug, Clone, Args)]
pub(crate) struct FolderOptions {
    /// The member, by code
    #[arg(long, value_name = "CODE")]
    pub(crate) member: MemberId,
    /// The keys folder, which holds a folder for each member
    #[arg(long, visible_alias = "keys", default_value = "pki", value_name = "DIR")]
    pub(crate) dir: PathBuf,
}

impl FolderOptions {
    /// The member's own folder, such as pki/fr.
    pub(crate) fn path(&self) -> PathBuf {
        self.dir.join(self.member.to_lowercase())
    }

    /// The options for a suggested command, after a space.
    pub(crate) fn typed(&self) -> String {
        format!(" --member {}{}", self.member, in_folder(&self.dir))
    }
}

pub(crate) fn person_folder(folder: &Path, name: &str) -> PathBuf {
    folder.join(PEOPLE_FOLDER).join(name)
}

/// The paths in a folder, sorted. None if it does not exist.
pub(super) fn entries(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let paths =
        fs::read_dir(folder).and_then(|found| found.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>());
    match paths {
        Ok(mut paths) => {
            paths.sort();
            Ok(paths)
        }
        Err(e) if matches!(e.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => Ok(Vec::new()),
        Err(e) => Err(Failure::error(format!("{}: cannot be read: {e}; check its owner and mode", folder.display()))),
    }
}

/// Removes a file if it exists.
pub(super) fn remove(path: &Path) -> Result<(), Failure> {
    match fs::remove_file(path) {
        Err(e) if e.kind() != io::ErrorKind::NotFound => {
            Err(Failure::error(format!("{}: cannot be removed: {e}", path.display())))
        }
        _ => Ok(()),
    }
}

/// `--dir DIR`, or nothing for the default folder.
pub(super) fn in_folder(dir: &Path) -> String {
    if dir == Path::new("pki") { String::new() } else { format!(" --dir {}", in_shell(&dir.display().to_string())) }
}
