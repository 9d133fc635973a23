//! Finds the files and deliveries that evidence references stand for, and copies them into a bag.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use comity_core::records::bag::PayloadFile;
use comity_core::values::canonical::Hex32;

use crate::bag::DECLARATION;
use crate::delivery::Delivery;
use crate::error::IntakeError;
use crate::folder::Folder;
use crate::new_bag::NewBag;
use crate::report::Report;

const MANIFEST: &str = "manifest-sha256.txt";

/// A file or a delivery, and the hash that it had when it was found.
#[derive(Debug, Clone)]
pub struct Material {
    pub path: PathBuf,
    pub is_folder: bool,
    sha256: Hex32,
}

/// The result of a search, by the hashes that were wanted.
#[derive(Debug, Default)]
pub struct FoundMaterial {
    pub material: BTreeMap<Hex32, Material>,
    /// Where the manifest of a delivery is, whose files are changed or missing.
    pub only_manifests: BTreeMap<Hex32, PathBuf>,
}

impl Material {
    /// Looks at every file and bag below `dir`, and for other deliveries at `dir` and the folders directly in it.
    /// `wanted` has hashes, with their sizes if these are known. Only what has such a size is read.
    pub fn find(dir: &Path, mut wanted: BTreeMap<Hex32, Option<u64>>) -> Result<FoundMaterial, IntakeError> {
        let folder = Folder::scan(dir, &mut Report::default())?;
        let names = || folder.files.keys().map(String::as_str);
        let bags = names().filter_map(|name| name.rsplit_once('/').filter(|(_, last)| *last == DECLARATION));
        let folders = names().filter_map(|name| name.split_once('/')).chain(bags).map(|(folder, _)| folder);
        let folders: BTreeSet<&str> = folders.chain([""]).collect();
        let candidates = folders.into_iter().map(|name| (name, true)).chain(names().map(|name| (name, false)));
        let mut found = FoundMaterial::default();
        for (name, is_folder) in candidates {
            if wanted.is_empty() {
                break;
            }
            let path = dir.join(name);
            let delivery = match open(&path, is_folder) {
                Err(IntakeError::Empty(_) | IntakeError::Unsupported { .. }) => continue,
                opened => opened?,
            };
            let size = delivery.payload_bytes();
            let fits = |bytes: &Option<u64>| bytes.is_none_or(|bytes| bytes == size);
            if !wanted.values().any(fits) && !name.ends_with(MANIFEST) {
                continue;
            }
            let Some(sha256) = hash(&delivery.read_all(None, &|_| ())?, is_folder) else { continue };
            let Some(bytes) = wanted.get(&sha256) else { continue };
            // INVARIANT: the manifest of a bag has the hash of the bag, and is never taken for its files.
            let is_manifest = !is_folder && is_manifest(&folder.beginning(name, 80)?);
            if is_manifest && *bytes != Some(size) {
                found.only_manifests.insert(sha256, path);
            } else if fits(bytes) {
                wanted.remove(&sha256);
                found.material.insert(sha256, Self { path, is_folder, sha256 });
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

/// What has the hash is the material, whatever its manifests say.
fn hash(report: &Report, is_folder: bool) -> Option<Hex32> {
    if is_folder { Some(report.sha256()) } else { report.files.first().map(|file| file.sha256) }
}

fn is_manifest(beginning: &[u8]) -> bool {
    let parts = beginning.split_at_checked(64);
    parts.is_some_and(|(digits, rest)| digits.iter().all(u8::is_ascii_hexdigit) && rest.starts_with(b"  data/"))
}
