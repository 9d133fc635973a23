//! Finds the files and deliveries that evidence references stand for, and copies them into a bag.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use comity_core::canonical::Hex32;

use crate::delivery::Delivery;
use crate::error::IntakeError;
use crate::folder::Folder;
use crate::new_bag::NewBag;
use crate::report::{PayloadFile, Report};

/// A file or a delivery, and the hash that it had when it was found.
#[derive(Debug, Clone)]
pub struct Material {
    pub path: PathBuf,
    pub is_folder: bool,
    sha256: Hex32,
}

impl Material {
    /// Looks at every file below `dir`, and for deliveries at `dir` and the folders directly in it. `wanted` has hashes, with their
    /// sizes if these are known. Only what has such a size is read.
    pub fn find(dir: &Path, mut wanted: BTreeMap<Hex32, Option<u64>>) -> Result<BTreeMap<Hex32, Self>, IntakeError> {
        let folder = Folder::scan(dir, &mut Report::default())?;
        let folders: BTreeSet<&str> =
            folder.files.keys().filter_map(|name| Some(name.split_once('/')?.0)).chain([""]).collect();
        // Folders come first, because the manifest in a bag has the hash of the bag.
        let candidates =
            folders.into_iter().map(|name| (name, true)).chain(folder.files.keys().map(|name| (name.as_str(), false)));
        let mut found = BTreeMap::new();
        for (name, is_folder) in candidates {
            let path = dir.join(name);
            let delivery = match open(&path, is_folder) {
                Err(IntakeError::Empty(_) | IntakeError::Unsupported { .. }) => continue,
                opened => opened?,
            };
            let size = delivery.payload_bytes();
            let fits = |bytes: &Option<u64>| bytes.is_none_or(|bytes| bytes == size);
            if wanted.values().any(fits)
                && let Some(sha256) = hash(&delivery.check(&|_| ())?, is_folder)
                && wanted.get(&sha256).is_some_and(fits)
            {
                wanted.remove(&sha256);
                found.insert(sha256, Self { path, is_folder, sha256 });
            }
        }
        Ok(found)
    }

    /// Copies it to this name in the payload, which for a folder ends in `/`. Only what the hash covers is copied.
    pub fn copy(&self, bag: &NewBag, to: &str) -> Result<Vec<PayloadFile>, IntakeError> {
        let place = |name: &str| [to, if self.is_folder { name } else { "" }].concat();
        let report = open(&self.path, self.is_folder)?.copy_payload(bag, &place)?;
        if hash(&report, self.is_folder) != Some(self.sha256) {
            return Err(IntakeError::Changed(self.path.clone()));
        }
        Ok(report.files.into_iter().map(|file| PayloadFile { name: place(&file.name), ..file }).collect())
    }
}

fn open(path: &Path, is_folder: bool) -> Result<Delivery, IntakeError> {
    if is_folder { Delivery::open(path) } else { Delivery::of_file(path) }
}

fn hash(report: &Report, is_folder: bool) -> Option<Hex32> {
    let hash = if is_folder { report.sha256() } else { report.files.first()?.sha256 };
    report.is_intact().then_some(hash)
}
