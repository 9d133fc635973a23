//! The regular files of a folder.
//!
//! INVARIANT: only files that were found here are opened, never a path from a manifest.

use std::collections::BTreeMap;
use std::io::Read as _;
use std::path::{Path, PathBuf};

use comity_system::fs::{self, File, Metadata};

use crate::error::{FILES_MAX, IntakeError, unreadable};
use crate::report::{Problem, Report};

const TEXT_MAX_BYTES: u64 = 512 * 1024 * 1024;

/// What changes when a file is written to. Inode numbers are left out, because those of USB drives are not stable.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Stamp {
    pub(crate) bytes: u64,
    times: [i64; 4],
}

impl Stamp {
    pub(crate) fn of(file: &Metadata) -> Self {
        Self { bytes: file.len(), times: fs::change_times(file) }
    }
}

#[derive(Debug)]
pub(crate) struct Folder {
    pub(crate) path: PathBuf,
    pub(crate) files: BTreeMap<String, Stamp>,
}

impl Folder {
    pub(crate) fn scan(path: &Path, report: &mut Report) -> Result<Self, IntakeError> {
        if !fs::metadata(path).map_err(unreadable(path))?.is_dir() {
            return Err(IntakeError::NotAFolder(path.to_owned()));
        }
        let (mut files, mut open, mut count) = (Vec::new(), vec![String::new()], 0);
        while let Some(prefix) = open.pop() {
            let folder = path.join(&prefix);
            for entry in fs::read_dir(&folder).map_err(unreadable(&folder))? {
                count += 1;
                if count > FILES_MAX {
                    return Err(IntakeError::TooLarge(path.to_owned()));
                }
                let entry = entry.map_err(unreadable(&folder))?;
                let last = entry.file_name();
                // On NTFS, the size and times in a folder's listing can be older than those of the file itself.
                let found = if cfg!(windows) { fs::symlink_metadata(entry.path()) } else { entry.metadata() };
                let found = found.map_err(unreadable(&folder))?;
                let name = format!("{prefix}{}", last.display());
                if last.to_str().is_none() {
                    report.problem(Problem::NameNotUtf8, &name);
                } else if found.is_dir() {
                    open.push(name + "/");
                } else if found.is_file() {
                    files.push((name, Stamp::of(&found)));
                } else {
                    report.problem(Problem::NotAFile, &name);
                }
            }
        }
        Ok(Self { path: path.to_owned(), files: files.into_iter().collect() })
    }

    /// The files that are in no subfolder.
    pub(crate) fn top(&self) -> impl Iterator<Item = &str> {
        self.files.keys().map(String::as_str).filter(|name| !name.contains('/'))
    }

    /// It may have become a link or a pipe since the scan.
    pub(crate) fn open(&self, name: &str) -> Result<File, IntakeError> {
        let path = self.path.join(name);
        fs::open_regular(&path).map_err(unreadable(&path))
    }

    pub(crate) fn beginning(&self, name: &str, max_bytes: u64) -> Result<Vec<u8>, IntakeError> {
        let mut bytes = Vec::new();
        self.open(name)?.take(max_bytes).read_to_end(&mut bytes).map_err(unreadable(&self.path.join(name)))?;
        Ok(bytes)
    }

    /// A manifest, or another file that describes the delivery. Empty if it is missing.
    pub(crate) fn description(
        &self,
        name: &str,
        decode: impl FnOnce(Vec<u8>) -> String,
    ) -> Result<String, IntakeError> {
        let too_large = || IntakeError::TooLarge(self.path.join(name));
        let text = match self.files.get(name) {
            Some(stamp) if stamp.bytes > TEXT_MAX_BYTES => return Err(too_large()),
            Some(stamp) => decode(self.beginning(name, stamp.bytes)?),
            None => String::new(),
        };
        // Counting the lines takes far less time than reading them.
        if lines(&text).any(|(number, _)| number > FILES_MAX) { Err(too_large()) } else { Ok(text) }
    }
}

/// The lines that are neither empty nor comments, with their numbers. They end with LF, CR or both.
pub(crate) fn lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..)
        .zip(text.lines().flat_map(|line| line.split('\r')))
        .filter(|(_, line)| !line.trim().is_empty() && !line.starts_with('#'))
}
