//! The node's folders, and who owns them.

use std::fs::{self, DirBuilder, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _, chown};
use std::path::{Path, PathBuf};

use super::error::{SetupError, at};
use crate::host::node_user::NodeUser;
use crate::host::shell::quote;

const ETC: &str = "etc/comity";
const STATE: &str = "var/lib/comity";
const BACKUPS: &str = "var/backups/comity";

#[derive(Debug, Clone)]
pub(crate) struct Layout {
    root: PathBuf,
    /// `None` with `--root`: the current user owns everything.
    user: Option<NodeUser>,
}

impl Layout {
    pub(super) fn new(root: Option<&Path>) -> Result<Self, SetupError> {
        if let Some(root) = root {
            return Ok(Self { root: resolve_path(root)?, user: None });
        }
        if !rustix::process::geteuid().is_root() {
            return Err(SetupError::NotRoot);
        }
        let user = NodeUser::named("comity").map_err(SetupError::NoUser)?;
        if !Path::new("/run/systemd/system").exists() {
            return Err(SetupError::NoSystemd);
        }
        Ok(Self { root: "/".into(), user: Some(user) })
    }

    /// Whether systemd runs the node.
    pub(super) fn is_system(&self) -> bool {
        self.user.is_some()
    }

    /// `--root DIR` after a space, for an advised setup. Without it, that would install on the machine itself.
    pub(super) fn root_option(&self) -> String {
        if self.is_system() { String::new() } else { format!(" --root {}", quote(&self.root)) }
    }

    /// `--config FILE` after a space, for the other advised commands of `comity-node`.
    pub(super) fn config_option(&self) -> String {
        if self.is_system() { String::new() } else { format!(" --config {}", quote(&self.config())) }
    }

    pub(crate) fn etc(&self) -> PathBuf {
        self.root.join(ETC)
    }

    pub(crate) fn config(&self) -> PathBuf {
        self.etc().join("node.toml")
    }

    pub(super) fn state(&self) -> PathBuf {
        self.root.join(STATE)
    }

    pub(crate) fn data(&self) -> PathBuf {
        self.state().join("data")
    }

    pub(crate) fn policies(&self) -> PathBuf {
        self.state().join("policies")
    }

    pub(crate) fn keys(&self) -> PathBuf {
        self.state().join("keys")
    }

    pub(crate) fn store_key(&self) -> PathBuf {
        self.keys().join("store.key")
    }

    pub(crate) fn backups(&self) -> PathBuf {
        self.root.join(BACKUPS)
    }

    /// A path as `node.toml` has it. With `--root` it is relative, so that the folders can be mounted elsewhere.
    pub(super) fn in_config(&self, path: &Path) -> String {
        match path.strip_prefix(&self.root) {
            Ok(below) if self.root.parent().is_some() => Path::new("../..").join(below).display().to_string(),
            _ => path.display().to_string(),
        }
    }

    /// Whether a path is in one of the node's folders.
    pub(super) fn contains(&self, path: &Path) -> Result<bool, SetupError> {
        let (path, folders) = (resolve_path(path)?, [self.etc(), self.state(), self.backups()]);
        Ok(folders.iter().filter_map(|folder| resolve_path(folder).ok()).any(|folder| path.starts_with(folder)))
    }

    /// Makes the three folders. Only root can replace them by links.
    pub(super) fn create(&self) -> Result<(), SetupError> {
        for (folder, mode, is_roots) in
            [(self.etc(), 0o750, true), (self.state(), 0o700, false), (self.backups(), 0o700, false)]
        {
            let create = || {
                fs::create_dir_all(folder.parent().unwrap_or(&self.root))?;
                DirBuilder::new().recursive(true).mode(0o700).create(&folder)?;
                if let Some(NodeUser { uid, gid }) = self.user {
                    chown(&folder, Some(if is_roots { 0 } else { uid }), Some(gid))?;
                }
                fs::set_permissions(&folder, Permissions::from_mode(mode))
            };
            create().map_err(at(&folder))?;
        }
        Ok(())
    }

    /// Lets the node read a file of root's, but not change it.
    pub(crate) fn share(&self, file: &Path) -> io::Result<()> {
        chown(file, None, self.user.map(|user| user.gid))?;
        fs::set_permissions(file, Permissions::from_mode(0o640))
    }

    /// Runs `work` with the rights of the node's user.
    ///
    /// INVARIANT: all work in the node's own folders is done here. So its files are the node's, and a link there gives no rights.
    pub(crate) fn as_node<T: Send>(&self, work: impl FnOnce() -> T + Send) -> io::Result<T> {
        match self.user {
            Some(user) => user.run(work),
            None => Ok(work()),
        }
    }
}

/// The absolute path, without links in the part that exists.
pub(super) fn resolve_path(path: &Path) -> Result<PathBuf, SetupError> {
    let path = std::path::absolute(path).map_err(at(path))?;
    let resolve = |above: &Path| {
        let real = above.canonicalize().ok()?;
        Some(real.components().chain(path.strip_prefix(above).ok()?.components()).collect::<PathBuf>())
    };
    let found = path.ancestors().find_map(resolve);
    Ok(found.unwrap_or(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_does_not_hide_that_a_folder_is_the_nodes() {
        let root = tempfile::tempdir().unwrap();
        let layout = Layout::new(Some(root.path())).unwrap();
        layout.create().unwrap();
        std::os::unix::fs::symlink(layout.state(), root.path().join("link")).unwrap();
        assert!(layout.contains(&root.path().join("link/not/yet")).unwrap());
        assert!(!layout.contains(&root.path().join("safe")).unwrap());
        assert_eq!(layout.in_config(&layout.data()), "../../var/lib/comity/data");
    }
}
