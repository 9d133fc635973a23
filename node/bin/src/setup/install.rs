//! Puts the files that `comity member join` made into the system layout.

use std::fs::{self, DirBuilder, File};
use std::io;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use comity_identity::key_file::{read_private, read_public, write_private};
use comity_system::file::rename;
use comity_system::known_lists::compared_file;

use super::error::{SetupError, at};
use super::layout::Layout;
use super::options::Options;
use crate::config::Config;

/// The beginnings of the names of the files that belong to one node, and that the next one must not find.
const OF_ONE_NODE: [&str; 3] = ["consensus.db", "checkpoints.db", "roster"];

/// A private folder beside `node.toml`, in which the node's files are made. It is deleted when dropped, or by the next run.
pub(super) struct WorkFolder(pub(super) PathBuf);

impl WorkFolder {
    pub(super) fn create(layout: &Layout) -> Result<Self, SetupError> {
        let path = layout.etc().join("setup.part");
        if path.exists() {
            fs::remove_dir_all(&path).map_err(at(&path))?;
        }
        DirBuilder::new().mode(0o700).create(&path).map_err(at(&path))?;
        Ok(Self(path))
    }
}

impl Drop for WorkFolder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Installs the keys and the public files. `joined` is the configuration in the work folder.
pub(super) fn files(layout: &Layout, options: &Options, joined: &Config) -> Result<(), SetupError> {
    let certificate = options.certificate.as_ref().unwrap_or(&joined.tls.certificate);
    let key = options.key.as_ref().unwrap_or(&joined.tls.key);
    let node_key = read_private(&joined.keys.node)?;
    let mut others = vec![
        ("signing-decision.key", read_private(&joined.keys.decision)?),
        ("node.key", read_private(key)?),
        ("node.pem", read_public(certificate)?.into()),
    ];
    if let Some(console) = &joined.console {
        let [certificate_name, key_name] = options.console_files();
        let certificate = options.console_certificate.as_ref().unwrap_or(&console.certificate);
        others.push((key_name, read_private(options.console_key.as_ref().unwrap_or(&console.key))?));
        others.push((certificate_name, read_public(certificate)?.into()));
    }
    let write_keys = || -> Result<(), SetupError> {
        if !options.same_machine {
            ensure_no_other_node(layout, &node_key)?;
        }
        for folder in [layout.data(), layout.policies(), layout.keys()] {
            DirBuilder::new().recursive(true).mode(0o700).create(&folder).map_err(at(&folder))?;
        }
        write_private(&layout.keys().join("signing-node.key"), &node_key, true)?;
        for (name, bytes) in &others {
            write_private(&layout.keys().join(name), bytes, true)?;
        }
        Ok(())
    };
    layout.as_node(write_keys).map_err(SetupError::User)??;
    let compared = joined.bootstrap.as_deref().map(compared_file);
    if let Some(of_earlier_list) = compared.as_ref().and_then(|file| Some(layout.etc().join(file.file_name()?)))
        && of_earlier_list.exists()
    {
        fs::remove_file(&of_earlier_list).map_err(at(&of_earlier_list))?;
    }
    let compared = compared.filter(|file| file.exists());
    let files = [Some(&joined.genesis), joined.member_file.as_ref(), joined.bootstrap.as_ref(), compared.as_ref()];
    for file in files.into_iter().flatten() {
        let target = layout.etc().join(file.file_name().unwrap_or_default());
        layout.share(file).and_then(|()| rename(file, &target)).map_err(at(&target))?;
    }
    Ok(())
}

/// Removing the package leaves keys and data, which a new node must neither use nor overwrite.
fn ensure_no_other_node(layout: &Layout, node_key: &[u8]) -> Result<(), SetupError> {
    let (log, key) = (layout.data().join("consensus.db"), layout.keys().join("signing-node.key"));
    let other = |path| Err(SetupError::OtherNode { path, state: layout.state() });
    if log.exists() {
        return other(log);
    }
    if key.exists() && read_private(&key)?.as_slice() != node_key { other(key) } else { Ok(()) }
}

/// Deletes the replaced node's copy of the list. Its store stays.
pub(super) fn forget_list(layout: &Layout, data_dir: &Path) -> Result<(), SetupError> {
    let delete = || -> io::Result<()> {
        DirBuilder::new().recursive(true).mode(0o700).create(data_dir)?;
        for entry in fs::read_dir(data_dir)? {
            let entry = entry?;
            if OF_ONE_NODE.iter().any(|name| entry.file_name().to_string_lossy().starts_with(name)) {
                fs::remove_file(entry.path())?;
            }
        }
        File::open(data_dir)?.sync_all()
    };
    layout.as_node(delete).map_err(SetupError::User)?.map_err(at(data_dir))
}

/// Writes `node.toml` if `check` accepts it.
pub(super) fn config(
    layout: &Layout,
    text: &str,
    check: impl FnOnce(&Path) -> Result<(), SetupError>,
) -> Result<(), SetupError> {
    let (config, unchecked) = (layout.config(), layout.etc().join("node.toml.unchecked"));
    write_private(&unchecked, text.as_bytes(), true)?;
    let written = layout.share(&unchecked).map_err(at(&unchecked)).and_then(|()| check(&unchecked));
    let written = written.and_then(|()| rename(&unchecked, &config).map_err(at(&config)));
    if written.is_err() {
        let _ = fs::remove_file(&unchecked);
    }
    written
}
