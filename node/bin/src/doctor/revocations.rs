//! Checks that what the keys folder has revoked is in force at the node.

use std::io;
use std::path::{Path, PathBuf};

use comity_core::counted;
use comity_identity::revocation::{RevocationList, RevocationStore, folder};

use super::finding::Finding;
use super::installation::{Installation, quote};
use crate::lifecycle::materials::Materials;

const CHECK: &str = "revocations";

/// The lists in the keys folder. Root reads them, because the node's user has no access to it.
pub(super) struct FolderLists {
    keys: PathBuf,
    lists: io::Result<Vec<(PathBuf, RevocationList)>>,
}

impl FolderLists {
    /// `None` if no keys folder is named, and the node does not run from one.
    pub(super) fn read(installation: &Installation<'_>, named: Option<&Path>) -> Option<Self> {
        let (config, code) = (installation.config, installation.config.member.to_lowercase());
        let configured = config.keys.folder.as_ref().map(|keys| installation.path.parent().unwrap_or(keys).join(keys));
        let beside =
            std::path::absolute(&config.keys.decision).ok().and_then(|key| Some(key.parent()?.parent()?.to_owned()));
        let keys = named.map(Path::to_owned).or(configured).or(beside.filter(|keys| keys.join(&code).is_dir()))?;
        let own = keys.join(&code);
        Some(Self { lists: own.metadata().and_then(|_| folder::beside_keys(&own, config.member)), keys })
    }

    pub(super) fn check(&self, installation: &Installation<'_>, materials: &Materials) -> Finding {
        let (member, keys) = (installation.config.member, quote(&self.keys));
        let of_node = folder::of_member(&installation.config.data_dir, member);
        let (lists, of_node) = match (&self.lists, &of_node) {
            (Ok(lists), Ok(of_node)) => (lists, of_node),
            (Err(error), _) if error.kind() == io::ErrorKind::NotFound => {
                return Finding::skipped(
                    CHECK,
                    format!("{keys} has no keys of {member}: mount the keys folder, or use --keys"),
                );
            }
            (Err(error), _) | (_, Err(error)) => {
                return Finding::skipped(CHECK, format!("the lists in {keys} cannot be compared: {error}"));
            }
        };
        // The certificates of an authority that has left the roster are refused anyway.
        for (path, list) in lists.iter().filter(|(_, list)| materials.trust.load().has_root(member, list.root)) {
            if let Some(serial) = list.missing_in(of_node).next() {
                let lacked = counted(list.missing_in(of_node).count(), "revoked certificate");
                let message = format!("{} is newer than the node's list, which lacks {lacked}", path.display());
                let config = installation.option("--node-config");
                return Finding::failed(
                    CHECK,
                    message,
                    format!("comity pki revoke --member {member} --keys {keys} --serial {serial}{config}"),
                );
            }
        }
        Finding::ok(CHECK, format!("the node has all revocations of {keys}"))
    }
}

/// Warns if the node's list of this member should have been replaced by now.
pub(super) fn overdue(installation: &Installation<'_>, materials: &Materials) -> Option<Finding> {
    let stored = RevocationStore::open(&installation.config.data_dir, materials.trust.clone()).ok()?;
    let warning = stored.overdue_warning(installation.config.member, comity_system::now())?;
    Some(Finding::warning(CHECK, warning.to_string(), "comity pki submit-crl NEWEST_LIST"))
}
