//! Reads the copies of the files `erasures` and `pins` that the administrator has found.

use std::fs::File;
use std::io::{ErrorKind, Read as _};
use std::path::{Path, PathBuf};

use comity_app::PinsFile;
use comity_core::members::pins::in_force::PinsVersion;

use super::args::Args;
use super::error::{RestoreError, at};
use crate::backup::erasures_copy::ErasuresCopy;
use crate::backup::manifest::Manifest;

/// Millions of lines.
const FILE_MAX_BYTES: u64 = 256 * 1024 * 1024;

/// What may be newer than the backup.
pub(super) struct NewerFiles {
    pub(super) erasures: Vec<String>,
    pub(super) pins: Vec<PinsVersion>,
}

impl NewerFiles {
    pub(super) fn read(args: &Args) -> Result<Self, RestoreError> {
        let pins = |path: &PathBuf| PinsFile::at(path).read()?.ok_or_else(|| at(path)(ErrorKind::NotFound.into()));
        Ok(Self {
            erasures: args.erasures.iter().map(|path| erasures(path)).collect::<Result<_, _>>()?,
            pins: args.pins.iter().map(pins).collect::<Result<_, _>>()?,
        })
    }

    /// Adds the copies of `erasures` that the node has kept in these folders of backups.
    pub(super) fn add_copies_in(&mut self, folders: &[&Path], backup: &Manifest) -> Result<(), RestoreError> {
        for folder in folders {
            let copies = ErasuresCopy::in_folder(folder, backup.member, backup.federation).files();
            for path in copies.map_err(at(folder))? {
                self.erasures.push(erasures(&path)?);
            }
        }
        Ok(())
    }
}

/// The folder of the backup that is restored.
pub(super) fn folder_of_backup(args: &Args) -> &Path {
    args.backup.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

fn erasures(path: &Path) -> Result<String, RestoreError> {
    let mut bytes = Vec::new();
    File::open(path).and_then(|file| file.take(FILE_MAX_BYTES).read_to_end(&mut bytes)).map_err(at(path))?;
    let is_valid = |text: &String| (text.len() as u64) < FILE_MAX_BYTES && comity_store::is_erasures(text);
    String::from_utf8(bytes).ok().filter(is_valid).ok_or_else(|| RestoreError::NotErasures { path: path.to_owned() })
}
