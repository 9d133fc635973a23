//! The file `pins` in the data folder, which has the newest version of the pinned keys.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use comity_core::Violations;
use comity_core::members::pins::Pins;
use comity_core::members::pins::in_force::PinsVersion;
use comity_core::values::canonical;
use comity_system::file::PRIVATE;

/// The file, or a copy of it.
#[derive(Debug, Clone)]
pub struct PinsFile(PathBuf);

/// Why the file cannot be used.
#[derive(Debug, thiserror::Error)]
#[allow(missing_docs, reason = "the messages say what the variants are")]
pub enum PinsFileError {
    #[error("{}: {error}", path.display())]
    Io { path: PathBuf, error: io::Error },
    #[error("{} is not the file `pins` of a node's data folder ({violations}): move it away", path.display())]
    Invalid { path: PathBuf, violations: Violations },
}

impl PinsFile {
    /// Its name in the data folder and in a backup.
    pub const NAME: &str = "pins";

    /// The file at this path, which need not exist.
    pub fn at(path: impl Into<PathBuf>) -> Self {
        Self(path.into())
    }

    /// The file in a node's data folder, or in an unpacked backup.
    pub fn in_folder(folder: &Path) -> Self {
        Self::at(folder.join(Self::NAME))
    }

    /// `None` if there is no such file.
    ///
    /// # Errors
    /// It cannot be read, or is another kind of file.
    pub fn read(&self) -> Result<Option<PinsVersion>, PinsFileError> {
        let mut bytes = Vec::new();
        match File::open(&self.0).and_then(|file| file.take(2 * Pins::MAX_BYTES as u64).read_to_end(&mut bytes)) {
            Ok(_) => {}
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(self.failed(error)),
        }
        let invalid = |violations| PinsFileError::Invalid { path: self.0.clone(), violations };
        PinsVersion::from_json(&bytes).map(Some).map_err(invalid)
    }

    /// Replaces it, completely or not at all.
    ///
    /// # Errors
    /// It cannot be written.
    pub fn write(&self, version: &PinsVersion) -> Result<(), PinsFileError> {
        comity_system::file::write(&self.0, &canonical::to_vec(version), PRIVATE).map_err(|error| self.failed(error))
    }

    /// Reads or writes it without blocking the node.
    pub(super) async fn in_background<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, PinsFileError> + Send + 'static,
    ) -> Result<T, PinsFileError> {
        let file = self.clone();
        tokio::task::spawn_blocking(move || work(&file)).await.map_err(|error| self.failed(error.into()))?
    }

    fn failed(&self, error: io::Error) -> PinsFileError {
        PinsFileError::Io { path: self.0.clone(), error }
    }
}
