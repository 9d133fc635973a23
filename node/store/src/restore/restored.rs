//! The file that tells the next start that the store comes from a backup. Other members may know no more of the access log than the
//! backup has, and then nothing else would show it.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use crate::open_error::OpenError;

/// The name of the file, which is empty and lies beside `erasures`. The node then serves nothing until a loss is declared.
pub const RESTORED_FILE: &str = "restored";

/// The file, if it exists.
#[derive(Debug)]
pub(crate) struct RestoredFile(PathBuf);

impl RestoredFile {
    pub(crate) fn beside(file: &Path) -> Result<Option<Self>, OpenError> {
        let path = file.with_file_name(RESTORED_FILE);
        match path.try_exists() {
            Ok(exists) => Ok(exists.then_some(Self(path))),
            Err(source) => Err(OpenError::File { path, source }),
        }
    }

    /// Call this once the database has stored the loss.
    pub(crate) async fn remove(self) -> Result<(), OpenError> {
        let path = self.0.clone();
        let removed = tokio::task::spawn_blocking(move || {
            fs::remove_file(&path)?;
            let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
            File::open(folder)?.sync_all()
        });
        let removed = removed.await.unwrap_or_else(|error| Err(io::Error::other(error)));
        removed.map_err(|source| OpenError::File { path: self.0, source })
    }
}
