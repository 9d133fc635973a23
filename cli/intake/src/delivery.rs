//! Reads each file of a delivery once: to compare it with its manifests, and perhaps to copy it.

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::path::Path;

use comity_core::records::bag::PayloadFile;
use comity_core::values::canonical::Hex32;
use comity_system::file::folder_of;
use comity_system::fs::symlink_metadata;
use comity_system::parallel::map_in_parallel;

use crate::bag::{ORIGINAL, PAYLOAD};
use crate::error::{IntakeError, unreadable};
use crate::folder::{Folder, Stamp};
use crate::hashing::{Algorithm, Hasher};
use crate::listing::Listing;
use crate::new_bag::NewBag;
use crate::report::{Format, Problem, Report};
use crate::{manifests, nested, other_lists};

const STEP_BYTES: usize = 64 * 1024;

/// Is told how many more bytes were read.
type Progress<'a> = &'a (dyn Fn(u64) + Sync);

/// A bag, and the path in it for a file with this name that is payload or not. Without a path, the file is not copied.
type CopyTo<'a> = Option<(&'a NewBag, &'a (dyn Fn(&str, bool) -> Option<String> + Sync))>;

/// A folder whose manifests were read, and whose other files were not.
#[derive(Debug)]
pub struct Delivery {
    pub(crate) format: Format,
    pub(crate) listing: Listing,
}

impl Delivery {
    pub fn open(path: &Path) -> Result<Self, IntakeError> {
        let mut report = Report::default();
        let folder = Folder::scan(path, &mut report)?;
        if folder.files.is_empty() {
            return Err(IntakeError::Empty(path.to_owned()));
        }
        let (format, listing) = manifests::read(folder, report)?;
        Ok(Self { format, listing })
    }

    pub(crate) fn of_file(path: &Path) -> Result<Self, IntakeError> {
        let name = path.file_name().unwrap_or_default();
        let found = symlink_metadata(path).map_err(unreadable(path))?;
        let folder = Folder {
            path: folder_of(path).to_owned(),
            files: [(name.display().to_string(), Stamp::of(&found))].into(),
        };
        Ok(Self { format: Format::Plain, listing: Listing::new(folder, Report::default()) })
    }

    pub(crate) fn payload_bytes(&self) -> u64 {
        let payload = self.listing.folder.files.iter().filter(|(name, _)| !self.listing.tags.contains(*name));
        payload.fold(0, |sum, (_, stamp)| stamp.bytes.saturating_add(sum))
    }

    pub fn format(&self) -> Format {
        self.format
    }

    /// How much there is to read.
    pub fn bytes(&self) -> u64 {
        self.listing.folder.files.values().fold(0, |sum, stamp| stamp.bytes.saturating_add(sum))
    }

    /// A delivery in a subfolder is only named, so that a damaged one can be registered as it arrived.
    pub fn check(mut self, progress: Progress<'_>) -> Result<Report, IntakeError> {
        if self.format == Format::Plain {
            nested::read(&mut self.listing, false)?;
        }
        self.read_all(None, progress)
    }

    /// Copies it into a new bag. If it is not intact, there is no bag, so that damage never gets a new manifest.
    pub fn pack(mut self, out: &Path, progress: Progress<'_>) -> Result<Report, IntakeError> {
        // What a manifest covers was delivered so. The hashes in it are named, because the new bag covers them, too.
        let is_covered = !self.listing.tags.is_empty();
        nested::read(&mut self.listing, !is_covered)?;
        if is_covered && self.format == Format::Sums {
            other_lists::read(&mut self.listing, false)?;
        }
        let Folder { path, files } = &self.listing.folder;
        let own = path.canonicalize().map_err(unreadable(path))?;
        if folder_of(out).canonicalize().is_ok_and(|parent| parent.starts_with(own)) {
            return Err(IntakeError::Inside(out.to_owned()));
        }
        if !self.listing.report.is_intact() {
            return self.read_all(None, progress);
        }
        if files.len() == self.listing.tags.len() {
            return Err(IntakeError::Empty(path.clone()));
        }
        let bag = NewBag::create(out)?;
        let place = |name: &str, is_payload| Some([if is_payload { PAYLOAD } else { ORIGINAL }, name].concat());
        let report = self.read_all(Some((&bag, &place)), progress)?;
        if report.is_intact() {
            let tags = report.tags.iter().map(|tag| PayloadFile { name: format!("{ORIGINAL}{}", tag.name), ..*tag });
            bag.finish_with(&report.files, tags.collect())?;
        }
        Ok(report)
    }

    /// `place` gives each file its name in the bag's payload.
    pub(crate) fn copy_payload(
        self,
        bag: &NewBag,
        place: &(dyn Fn(&str) -> String + Sync),
    ) -> Result<Report, IntakeError> {
        self.read_all(Some((bag, &|name, is_payload| is_payload.then(|| format!("{PAYLOAD}{}", place(name))))), &|_| ())
    }

    pub(crate) fn read_all(mut self, copy: CopyTo<'_>, progress: Progress<'_>) -> Result<Report, IntakeError> {
        let mut report = std::mem::take(&mut self.listing.report);
        let files: Vec<_> = self.listing.folder.files.iter().collect();
        let read = map_in_parallel(&files, |(name, stamp)| self.read(name, **stamp, copy, progress))?;
        for ((name, _), (file, problem)) in files.into_iter().zip(read) {
            if let Some(problem) = problem {
                report.problem(problem, name);
            }
            if self.listing.tags.contains(name) { report.tags.push(file) } else { report.files.push(file) }
        }
        Ok(report)
    }

    fn read(
        &self,
        on_disk: &str,
        stamp: Stamp,
        copy: CopyTo<'_>,
        progress: Progress<'_>,
    ) -> Result<(PayloadFile, Option<Problem>), IntakeError> {
        let Listing { folder, listed, tags, .. } = &self.listing;
        let failed = |error| unreadable(&folder.path.join(on_disk))(error);
        let name = listed.get(on_disk).and_then(|listed| listed.name.as_deref()).unwrap_or(on_disk);
        let name = name.strip_prefix(PAYLOAD).filter(|_| self.format == Format::Bag).unwrap_or(name).to_owned();
        let mut file = folder.open(on_disk)?;
        let copy = copy.and_then(|(bag, place)| Some((bag, place(&name, !tags.contains(on_disk))?)));
        let mut copy = copy.map(|(bag, path)| bag.file(&path).map(|file| (bag, file))).transpose()?;
        let expected = listed.get(on_disk).map_or(&[][..], |listed| &listed.hashes);
        let algorithms: BTreeSet<_> = expected.iter().map(|hash| hash.algorithm).chain([Algorithm::Sha256]).collect();
        let mut hashers: Vec<Hasher> = algorithms.into_iter().map(Hasher::new).collect();
        let (mut reader, mut bytes) = (BufReader::with_capacity(STEP_BYTES, (&mut file).take(stamp.bytes)), 0);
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
