//! Keeps a copy of the file `erasures` beside the backups. A restore needs the lines from after its backup, and the
//! data folder may be lost with them.

use std::fs::{self, DirBuilder, File};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::MemberId;
use comity_core::messages::warning::Warning;
use comity_core::values::canonical::Hex32;
use comity_store::NationalStore;
use comity_system::file::{PRIVATE, rename, sync_folder_of};
use tokio_util::sync::CancellationToken;

use super::manifest::ERASURES;
use crate::config::Config;

const ENDING: &str = ".erasures";
/// The changes of this time are copied together.
const PAUSE: Duration = Duration::from_millis(50);
/// A copy that has failed, or that somebody has deleted, is made again after this time.
const LOOK_AGAIN_AFTER: Duration = Duration::from_secs(3);

/// The place of one member's copies in a folder.
#[derive(Debug, Clone)]
pub(crate) struct ErasuresCopy {
    folder: PathBuf,
    /// The beginning of their names. It names the federation, because a machine may have served a trial before.
    stem: String,
}

impl ErasuresCopy {
    pub(crate) fn in_folder(folder: &Path, member: MemberId, federation: Hex32) -> Self {
        let stem = format!("comity-{member}-{:.8}", federation.to_string());
        Self { folder: folder.to_owned(), stem }
    }

    /// The copy, and those that were set aside. A missing folder has none.
    pub(crate) fn files(&self) -> io::Result<Vec<PathBuf>> {
        let entries = match fs::read_dir(&self.folder) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries?,
        };
        let mut found = Vec::new();
        for entry in entries {
            let name = entry?.file_name();
            if name.to_str().is_some_and(|name| name.starts_with(&self.stem) && name.ends_with(ENDING)) {
                found.push(self.folder.join(name));
            }
        }
        found.sort();
        Ok(found)
    }

    fn path(&self) -> PathBuf {
        self.folder.join(format!("{}{ENDING}", self.stem))
    }

    /// Appends what the copy lacks. Without `is_compared`, a copy of the right length may still have other lines.
    fn update(&self, original: &Path, is_compared: bool) -> io::Result<()> {
        let path = self.path();
        if is_compared && length(&path) == length(original) {
            return Ok(());
        }
        let lines = read_or_empty(original)?;
        let copied = read_or_empty(&path)?;
        let lacking = match lines.strip_prefix(copied.as_slice()) {
            Some(lacking) => lacking,
            // INVARIANT: no line of a copy is lost. A node that has started without its data folder has a shorter file.
            None => {
                let aside = format!("{}-until-{}{ENDING}", self.stem, comity_system::now().as_micros());
                rename(&path, &self.folder.join(aside))?;
                &lines
            }
        };
        if lacking.is_empty() {
            return Ok(());
        }
        DirBuilder::new().recursive(true).mode(0o700).create(&self.folder)?;
        let mut file = File::options().append(true).create(true).mode(PRIVATE).open(&path)?;
        file.write_all(lacking)?;
        file.sync_all()?;
        sync_folder_of(&path)
    }
}

fn length(path: &Path) -> u64 {
    path.metadata().map_or(0, |metadata| metadata.len())
}

fn read_or_empty(path: &Path) -> io::Result<Vec<u8>> {
    match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        read => read,
    }
}

/// Updates the copy after each change of the store, and once more when the node stops. It is a task of its own, so that
/// a full or hanging disk for backups stops no erasure.
pub(crate) async fn follow(node: Arc<Node>, store: NationalStore, config: Arc<Config>, shutdown: CancellationToken) {
    let Some(backup) = &config.backup else { return };
    let copy = ErasuresCopy::in_folder(&backup.dir, store.member(), store.federation());
    let mut changes = store.watch_changes();
    let mut is_compared = false;
    loop {
        let is_last = shutdown.is_cancelled();
        changes.mark_unchanged();
        let updating = copy.clone();
        let original = config.data_dir.join(ERASURES);
        let updated = tokio::task::spawn_blocking(move || updating.update(&original, is_compared)).await;
        let failure = updated.unwrap_or_else(|error| Err(io::Error::other(error))).err();
        is_compared = failure.is_none();
        let cause = failure.map(|error| format!("{}: {error}", copy.path().display()));
        node.monitor.note_setting("copy of erasures", cause.map(|cause| Warning::ErasuresNotCopied { cause }));
        if is_last {
            return;
        }
        let due = async {
            tokio::time::sleep(PAUSE).await;
            // The sender belongs to the store, so it is not dropped meanwhile.
            let _ = tokio::time::timeout(LOOK_AGAIN_AFTER, changes.changed()).await;
        };
        shutdown.run_until_cancelled(due).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_copy_follows_the_file_and_keeps_the_lines_that_the_file_has_lost() {
        let folder = tempfile::tempdir().unwrap();
        let original = folder.path().join(ERASURES);
        let copy = ErasuresCopy::in_folder(&folder.path().join("backups"), "FR".parse().unwrap(), Hex32([7; 32]));
        let after = |text: &str, is_compared| -> Vec<String> {
            fs::write(&original, text).unwrap();
            copy.update(&original, is_compared).unwrap();
            copy.files().unwrap().iter().map(|path| fs::read_to_string(path).unwrap()).collect()
        };
        assert_eq!(after("", false), [""; 0]);
        assert_eq!(after("one\n", true), ["one\n"]);
        assert_eq!(after("one\ntwo\n", true), ["one\ntwo\n"]);
        assert_eq!(after("one\nsix\n", false), ["one\ntwo\n", "one\nsix\n"]);
        assert_eq!(after("", false), ["one\ntwo\n", "one\nsix\n"]);
    }
}
