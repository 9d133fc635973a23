//! The files of a dossier as it has arrived: in a folder, or in a ZIP file.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::io::{BufRead, BufReader, Read as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use comity_core::counted;
use comity_core::list::export::{KnownVoterRule, ListExport, VerifiedList};
use comity_core::members::genesis::Genesis;
use comity_core::records::bag::{PayloadFile, payload_sha256, tag_unlike_a_new_bags};
use comity_dossier::{
    CONTENTS, DESKTOP_FILES, DossierFault, PROOF, STATEMENT, SignedDossier, UnreadableZip, UnzippedBag, ZIP_MAX_BYTES,
};
use comity_intake::{Delivery, IntakeError, Report};
use comity_system::fs::{self, File};

use crate::list;
use crate::remark::{Advice, Refusal};

const CONTENTS_MAX_BYTES: u64 = 16 * 1024 * 1024;
const UNPACK: Advice = Advice::Plain("unpack a copy of it, and check the dossier's own folder");

const WITHOUT_DESKTOP_FILES: Advice = Advice::Plain(
    "check the ZIP file as the ministry sent it. Or unpack a copy of this one, delete what was added, and check the \
    dossier's own folder",
);

pub struct ReceivedDossier<'a> {
    pub(crate) path: &'a Path,
    pub(crate) files: Vec<PayloadFile>,
    tags: Vec<PayloadFile>,
    /// The contents of `files`. Empty for a folder.
    unzipped: BTreeMap<String, Vec<u8>>,
}

impl<'a> ReceivedDossier<'a> {
    /// `check` reads a folder. It can show the progress and the findings.
    pub fn open<E: From<Refusal>>(
        path: &'a Path,
        check: impl FnOnce(Delivery) -> Result<Report, E>,
    ) -> Result<Self, E> {
        if fs::is_file(path) {
            return Ok(Self::unzip(path)?);
        }
        if let Some(meant) = dossier_nearby(path) {
            return Err(Refusal::not_proven(path, "this folder is not a dossier", Advice::TakeFolder(meant)).into());
        }
        let delivery = Delivery::open(path).map_err(|error| match error {
            IntakeError::Unsupported { .. } | IntakeError::Empty(_) => unproven(path, error),
            error => Refusal::Unreadable(error.to_string()),
        })?;
        let report = check(delivery)?;
        ensure_intact(path, &report, "")?;
        Ok(Self { path, files: report.files, tags: report.tags, unzipped: BTreeMap::new() })
    }

    fn unzip(path: &'a Path) -> Result<Self, Refusal> {
        if fs::metadata(path).is_ok_and(|file| file.len() > ZIP_MAX_BYTES) {
            return Err(unproven(path, UnreadableZip::TooLarge));
        }
        let mut bytes = Vec::new();
        let read = File::open(path).and_then(|file| file.take(ZIP_MAX_BYTES).read_to_end(&mut bytes));
        read.map_err(Refusal::unreadable(path))?;
        let bag = UnzippedBag::read(&bytes).map_err(|error| match error {
            UnreadableZip::NoMemory => Refusal::Unreadable(format!("{}: {error}", path.display())),
            UnreadableZip::Ambiguous(_) | UnreadableZip::Doubled | UnreadableZip::EmptyFolder(_) => {
                Refusal::not_proven(path, error, UNPACK)
            }
            UnreadableZip::DesktopFile(_) => Refusal::not_proven(path, error, WITHOUT_DESKTOP_FILES),
            UnreadableZip::Escaping(_) | UnreadableZip::TooLarge => unproven(path, error),
        })?;
        if !bag.payload.contains_key(STATEMENT) {
            return Err(Refusal::not_proven(path, "it has no dossier at its top, or in its only folder", UNPACK));
        }
        let files = bag.payload.iter().map(|(name, bytes)| PayloadFile::of(name, bytes)).collect();
        Ok(Self { path, files, tags: bag.tags, unzipped: bag.payload })
    }

    /// The statement, if it covers all files.
    pub fn signed(&self, genesis: &Genesis) -> Result<SignedDossier, Refusal> {
        let refused = |error| unproven(self.path, error);
        let signed = SignedDossier::read(&self.read(STATEMENT)?, &self.read(CONTENTS)?, genesis).map_err(refused)?;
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

    pub(crate) fn proof(&self, genesis: &Arc<Genesis>, known: &KnownVoterRule) -> Result<VerifiedList, Refusal> {
        let file = self.path.join("data").join(PROOF);
        let mut proof: Box<dyn BufRead> = match self.unzipped.get(PROOF) {
            Some(bytes) => Box::new(bytes.as_slice()),
            None => Box::new(BufReader::new(File::open(&file).map_err(Refusal::unreadable(&file))?)),
        };
        ListExport::verify_from(&mut proof, genesis, known, &|| Ok(Box::new(fs::temporary_file()?)))
            .map_err(|unproven| list::refusal(&file, genesis, &unproven))
    }

    pub(crate) fn read(&self, name: &str) -> Result<Vec<u8>, Refusal> {
        if self.files.iter().all(|file| file.name != name) {
            return Err(unproven(self.path, DossierFault::Missing(name.to_owned())));
        }
        let file = self.path.join("data").join(name);
        match self.unzipped.get(name) {
            Some(bytes) => Ok(bytes.clone()),
            None => fs::read_text(&file, CONTENTS_MAX_BYTES).map_err(Refusal::unreadable(&file)),
        }
    }
}

pub(crate) fn unproven(dir: &Path, problem: impl Display) -> Refusal {
    Refusal::not_proven(dir, problem, Advice::Plain("keep the dossier as it is, and ask the ministry that sent it"))
}

/// Refuses a folder that does not fit its manifests. `consequence` ends the message.
pub fn ensure_intact(dir: &Path, report: &Report, consequence: &str) -> Result<(), Refusal> {
    if report.is_intact() {
        return Ok(());
    }
    let message = format!("{}: NOT INTACT: {}{consequence}", dir.display(), counted(report.problems.len(), "problem"));
    let is_of_desktop = |problem: String| DESKTOP_FILES.iter().any(|name| problem.contains(name));
    let advice = Advice::Plain(match report.problems.iter().map(|it| it.in_words()).any(is_of_desktop) {
        true => {
            "keep the folder as it is. Finder and Explorer add hidden files to a folder that they show, so check the \
            original ZIP file or an unopened copy. Ask its sender about the other files"
        }
        false => "keep the folder as it is, and ask its sender about these files",
    });
    Err(Refusal::Unproven { message, advice })
}

/// The dossier directly in or above a folder that is none.
fn dossier_nearby(dir: &Path) -> Option<PathBuf> {
    let is_dossier = |dir: &Path| fs::is_file(&dir.join("data").join(STATEMENT));
    let below = fs::read_dir(dir).ok()?.filter_map(|entry| Some(entry.ok()?.path()));
    let above = dir.ends_with("data").then(|| dir.join("..").canonicalize().ok()).flatten();
    below.chain(above).filter(|it| is_dossier(it)).min().filter(|_| !is_dossier(dir))
}
