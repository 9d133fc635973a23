//! The files of a dossier as it has arrived: in a folder, or in a ZIP file.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use comity_client::{list_file, read_bounded};
use comity_core::bag::{PayloadFile, payload_sha256, tag_unlike_a_new_bags};
use comity_core::export::{Known, VerifiedList};
use comity_core::genesis::Genesis;
use comity_dossier::{CONTENTS, PROOF, STATEMENT, Signed, Unproven, UnreadableZip, Unzipped, ZIP_MAX_BYTES};
use comity_intake::{Delivery, IntakeError};

use crate::exit::Exit;
use crate::failure::Failure;
use crate::intake;
use crate::list::{proven, proven_file};
use crate::output::{Output, in_shell};
use crate::page::one_line;

const CONTENTS_MAX_BYTES: u64 = 16 * 1024 * 1024;
const UNPACK: &str = "unpack a copy of it, and check the dossier's own folder";

pub(super) struct Received<'a> {
    path: &'a Path,
    pub(super) files: Vec<PayloadFile>,
    tags: Vec<PayloadFile>,
    /// The contents of `files`. Empty for a folder.
    unzipped: BTreeMap<String, Vec<u8>>,
}

impl<'a> Received<'a> {
    pub(super) fn open(output: &mut Output, path: &'a Path) -> Result<Self, Failure> {
        if path.is_file() {
            return Self::unzip(path);
        }
        if let Some(meant) = dossier_nearby(path) {
            let next = format!("name the dossier's own folder:  {}", one_line(&in_shell(&meant.to_string_lossy())));
            return Err(unproven(path, "this folder is not a dossier").next(next));
        }
        let delivery = Delivery::open(path).map_err(|error| match error {
            IntakeError::Unsupported { .. } | IntakeError::Empty(_) => unproven(path, error),
            error => Failure::error(error),
        })?;
        let report = intake::checked(output, path, delivery)?;
        Ok(Self { path, files: report.files, tags: report.tags, unzipped: BTreeMap::new() })
    }

    fn unzip(path: &'a Path) -> Result<Self, Failure> {
        if path.metadata().is_ok_and(|file| file.len() > ZIP_MAX_BYTES) {
            return Err(unproven(path, UnreadableZip::TooLarge));
        }
        let bag = Unzipped::read(&read_bounded(path, ZIP_MAX_BYTES)?).map_err(|error| match error {
            UnreadableZip::Invalid(_) => unproven(path, error).next(UNPACK),
            error => unproven(path, error),
        })?;
        if !bag.payload.contains_key(STATEMENT) {
            return Err(unproven(path, "it has no dossier at its top, or in its only folder").next(UNPACK));
        }
        let files = bag.payload.iter().map(|(name, bytes)| PayloadFile::of(name, bytes)).collect();
        Ok(Self { path, files, tags: bag.tags, unzipped: bag.payload })
    }

    /// The statement, if it covers all files.
    pub(super) fn signed(&self, genesis: &Genesis) -> Result<Signed, Failure> {
        let refused = |error| unproven(self.path, error);
        let signed = Signed::read(&self.read(STATEMENT)?, &self.read(CONTENTS)?, genesis).map_err(refused)?;
        let mut found = BTreeMap::new();
        let mut folders = BTreeMap::<&str, Vec<PayloadFile>>::new();
        for file in &self.files {
            let folder = file.name.match_indices('/').nth(1).map(|(at, _)| file.name.split_at(at + 1));
            match folder {
                Some((folder, name)) => {
                    folders.entry(folder).or_default().push(PayloadFile { name: name.to_owned(), ..*file });
                }
                None => drop(found.insert(file.name.clone(), file.sha256)),
            }
        }
        found.extend(folders.into_iter().map(|(name, files)| (name.to_owned(), payload_sha256(&files))));
        signed.check_files(&found).map_err(refused)?;
        match tag_unlike_a_new_bags(&self.files, &self.tags) {
            Some(name) => Err(unproven(self.path, format!("{name}: missing, added or changed"))),
            None => Ok(signed),
        }
    }

    pub(super) fn proof(&self, genesis: &Arc<Genesis>, known: &Known) -> Result<VerifiedList, Failure> {
        let file = self.path.join("data").join(PROOF);
        match self.unzipped.get(PROOF) {
            Some(bytes) => proven(&file, genesis, list_file::verify(&mut bytes.as_slice(), genesis, known)),
            None => proven_file(&file, genesis, known),
        }
    }

    fn read(&self, name: &str) -> Result<Vec<u8>, Failure> {
        if self.files.iter().all(|file| file.name != name) {
            return Err(unproven(self.path, Unproven::Missing(name.to_owned())));
        }
        match self.unzipped.get(name) {
            Some(bytes) => Ok(bytes.clone()),
            None => Ok(read_bounded(&self.path.join("data").join(name), CONTENTS_MAX_BYTES)?),
        }
    }
}

pub(super) fn unproven(dir: &Path, problem: impl Display) -> Failure {
    Failure::new(Exit::VerificationFailed, format!("{}: NOT PROVEN: {problem}", dir.display()))
        .next("keep the dossier as it is, and ask the ministry that sent it")
}

/// The dossier directly in or above a folder that is none.
fn dossier_nearby(dir: &Path) -> Option<PathBuf> {
    let is_dossier = |dir: &Path| dir.join("data").join(STATEMENT).is_file();
    let below = dir.read_dir().ok()?.filter_map(|entry| Some(entry.ok()?.path()));
    let above = dir.ends_with("data").then(|| dir.join("..").canonicalize().ok()).flatten();
    below.chain(above).filter(|it| is_dossier(it)).min().filter(|_| !is_dossier(dir))
}
