//! Reads each file of a delivery once: to compare it with its manifests, and perhaps to copy it.

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::path::Path;

use comity_core::canonical::Hex32;
use comity_system::file::folder_of;
use comity_system::parallel::map_in_parallel;

use crate::bag::{self, PAYLOAD};
use crate::error::{IntakeError, unreadable};
use crate::folder::{Folder, Stamp};
use crate::hashing::{Algorithm, Hasher};
use crate::listing::Listing;
use crate::new_bag::NewBag;
use crate::report::{Format, PayloadFile, Problem, Report};
use crate::sums;

const STEP_BYTES: usize = 64 * 1024;
/// The folder of a new bag that keeps the manifests and tag files that were delivered.
const ORIGINAL: &str = "original/";

/// Is told how many more bytes were read.
type Progress<'a> = &'a (dyn Fn(u64) + Sync);

/// A folder whose manifests were read, and whose other files were not.
#[derive(Debug)]
pub struct Delivery {
    format: Format,
    listing: Listing,
}

impl Delivery {
    pub fn open(path: &Path) -> Result<Self, IntakeError> {
        let mut report = Report::default();
        let mut listing = Listing::new(Folder::scan(path, &mut report)?, report);
        if listing.folder.files.is_empty() {
            return Err(IntakeError::Empty(path.to_owned()));
        }
        let format = if bag::is_bag(&listing.folder) {
            bag::read(&mut listing).map(|()| Format::Bag)?
        } else if sums::read(&mut listing)? {
            Format::Sums
        } else {
            Format::Plain
        };
        Ok(Self { format, listing })
    }

    pub fn format(&self) -> Format {
        self.format
    }

    /// How much there is to read.
    pub fn bytes(&self) -> u64 {
        self.listing.folder.files.values().fold(0, |sum, stamp| stamp.bytes.saturating_add(sum))
    }

    pub fn check(self, progress: Progress<'_>) -> Result<Report, IntakeError> {
        Ok(self.read_all(None, progress)?.0)
    }

    /// Copies it into a new bag. If it is not intact, there is no bag, so that damage never gets a new manifest.
    pub fn pack(self, out: &Path, progress: Progress<'_>) -> Result<Report, IntakeError> {
        let Folder { path, files } = &self.listing.folder;
        let own = path.canonicalize().map_err(unreadable(path))?;
        if folder_of(out).canonicalize().is_ok_and(|parent| parent.starts_with(own)) {
            return Err(IntakeError::Inside(out.to_owned()));
        }
        if !self.listing.report.is_intact() {
            return self.check(progress);
        }
        if files.len() == self.listing.tags.len() {
            return Err(IntakeError::Empty(path.clone()));
        }
        let bag = NewBag::create(out)?;
        let (report, tags) = self.read_all(Some(&bag), progress)?;
        if report.is_intact() {
            bag.finish_with(&report.files, tags)?;
        }
        Ok(report)
    }

    /// Also returns the files that are not payload.
    fn read_all(
        mut self,
        bag: Option<&NewBag>,
        progress: Progress<'_>,
    ) -> Result<(Report, Vec<PayloadFile>), IntakeError> {
        let (mut report, mut tags) = (std::mem::take(&mut self.listing.report), Vec::new());
        let files: Vec<_> = self.listing.folder.files.iter().collect();
        let read = map_in_parallel(&files, |(name, stamp)| self.read(name, **stamp, bag, progress))?;
        for ((name, _), (file, problem)) in files.into_iter().zip(read) {
            if let Some(problem) = problem {
                report.problem(problem, name);
            }
            if self.listing.tags.contains(name) { tags.push(file) } else { report.files.push(file) }
        }
        Ok((report, tags))
    }

    /// The folder and the name of a file in a new bag.
    fn place(&self, on_disk: &str) -> (&str, String) {
        let name = self.listing.listed.get(on_disk).and_then(|listed| listed.name.as_deref()).unwrap_or(on_disk);
        match self.listing.tags.contains(on_disk) {
            true => ("", format!("{ORIGINAL}{name}")),
            false => {
                (PAYLOAD, name.strip_prefix(PAYLOAD).filter(|_| self.format == Format::Bag).unwrap_or(name).to_owned())
            }
        }
    }

    fn read(
        &self,
        on_disk: &str,
        stamp: Stamp,
        bag: Option<&NewBag>,
        progress: Progress<'_>,
    ) -> Result<(PayloadFile, Option<Problem>), IntakeError> {
        let Listing { folder, listed, .. } = &self.listing;
        let failed = |error| unreadable(&folder.path.join(on_disk))(error);
        let ((prefix, name), file) = (self.place(on_disk), folder.open(on_disk)?);
        let mut copy = bag.zip(bag.map(|bag| bag.file(&format!("{prefix}{name}"))).transpose()?);
        let expected = listed.get(on_disk).map_or(&[][..], |listed| &listed.hashes);
        let algorithms: BTreeSet<_> = expected.iter().map(|hash| hash.algorithm).chain([Algorithm::Sha256]).collect();
        let mut hashers: Vec<Hasher> = algorithms.into_iter().map(Hasher::new).collect();
        let (mut reader, mut bytes) = (BufReader::with_capacity(STEP_BYTES, (&file).take(stamp.bytes)), 0);
        while let piece @ [_, ..] = reader.fill_buf().map_err(failed)? {
            hashers.iter_mut().for_each(|hasher| hasher.update(piece));
            if let Some((bag, copy)) = &mut copy {
                copy.write_all(piece).map_err(|error| bag.failed(error))?;
            }
            let length = piece.len();
            reader.consume(length);
            bytes += length as u64;
            progress(length as u64);
        }
        let (found, after) =
            (hashers.into_iter().map(Hasher::finish).collect::<Vec<_>>(), file.metadata().map_err(failed)?);
        if let Some((_, copy)) = copy {
            // Not every file system can keep it.
            after.modified().and_then(|time| copy.set_modified(time)).ok();
        }
        let problem = match Stamp::of(&after) == stamp && bytes == stamp.bytes {
            true => expected.iter().any(|hash| !found.contains(hash)).then_some(Problem::Changed),
            false => Some(Problem::ChangedWhileRead),
        };
        // Only SHA-256 has this length.
        let sha256 = Hex32(found.into_iter().find_map(|hash| hash.bytes.try_into().ok()).unwrap_or_default());
        Ok((PayloadFile { name, sha256, bytes }, problem))
    }
}
