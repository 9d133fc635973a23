//! Reads ZIP archives: packed lists and workbooks. The table of contents and the unpacked parts have a size limit.

use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use comity_system::fs::{self, File};
use zip::read::{ArchiveOffset, Config, ZipArchiveMetadata, ZipFileEntry};
use zip::{CompressionMethod, ZipArchive, ZipReadOptions};

use super::counted::{CHUNK_BYTES, CountingFile, Progress};
use super::size;
use crate::error::ImportError;

/// The first bytes of an archive that is not empty.
pub(crate) const START: &[u8] = b"PK\x03\x04";

/// The most that is read to find and to parse a table of contents: some ten thousand parts.
const CONTENTS_MAX_BYTES: u64 = 1024 * 1024;

const TWO_OF_ONE_NAME: &str = "has two files of the same name, so programs read it differently: save or pack it again";

/// An archive's table of contents.
pub(crate) struct Archive {
    path: PathBuf,
    progress: Progress,
    contents: Arc<ZipArchiveMetadata>,
}

impl Archive {
    /// Reads the table of contents.
    pub(crate) fn open(path: &Path, progress: &Progress) -> Result<Self, ImportError> {
        let failed = |source| ImportError::Read { file: path.to_owned(), source };
        let contents = read_contents(path).map_err(failed)?;
        let archive = Self { path: path.to_owned(), progress: progress.clone(), contents };
        let unpacked_bytes = archive.parts().map(|part| part.size()).fold(0, u64::saturating_add);
        size::check(path, fs::metadata(path).map_err(failed)?.len(), unpacked_bytes)?;
        Ok(archive)
    }

    /// The only file in the archive. `None` if it has several, or none.
    pub(super) fn only(&self) -> Result<Option<Box<dyn BufRead>>, ImportError> {
        let mut files = self.parts().filter(|part| !part.is_dir());
        match (files.next(), files.next()) {
            (Some(part), None) => self.unpack(part).map(Some),
            _ => Ok(None),
        }
    }

    /// Whether it has a part with this name.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.parts_named(name).next().is_some()
    }

    /// The unpacked part with this name, if it exists.
    pub(super) fn part(&self, name: &str) -> Result<Option<Box<dyn BufRead>>, ImportError> {
        let mut found = self.parts_named(name);
        match (found.next(), found.next()) {
            (part, None) => part.map(|part| self.unpack(part)).transpose(),
            _ => Err(ImportError::Read { file: self.path.clone(), source: unfit(TWO_OF_ONE_NAME) }),
        }
    }

    /// Letter case does not count in the names of a workbook's parts, and some programs write them with backslashes.
    fn parts_named<'a>(&'a self, name: &'a str) -> impl Iterator<Item = ZipFileEntry<'a>> {
        let plain = |byte: &u8| if *byte == b'\\' { b'/' } else { byte.to_ascii_lowercase() };
        self.parts().filter(move |part| {
            let stored = part.name_raw().iter().map(plain).skip_while(|byte| *byte == b'/');
            stored.eq(name.as_bytes().iter().map(plain))
        })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    fn parts(&self) -> impl Iterator<Item = ZipFileEntry<'_>> {
        (0..self.contents.len()).flat_map(|index| self.contents.entry(index))
    }

    fn unpack(&self, part: ZipFileEntry<'_>) -> Result<Box<dyn BufRead>, ImportError> {
        self.reader(part).map_err(|source| ImportError::Read { file: self.path.clone(), source })
    }

    /// The library's reader of a part borrows the archive. A workbook's parts are read side by side and outlive it, so
    /// each gets a file of its own.
    fn reader(&self, part: ZipFileEntry<'_>) -> io::Result<Box<dyn BufRead>> {
        if part.encrypted() {
            return Err(unfit("is encrypted: unpack it first"));
        }
        let is_deflated = match part.compression() {
            CompressionMethod::Stored => false,
            CompressionMethod::Deflated => true,
            _ => return Err(unfit("uses an unsupported compression method: compress it again with deflate")),
        };
        let packed_bytes = part.compressed_size();
        let unpacked_bytes = part.size();
        let checksum = part.crc32();
        let mut file = File::open(&self.path)?;
        let start = part.with_reader(&mut file, ZipReadOptions::new()).ok().and_then(|part| part.data_start());
        file.seek(SeekFrom::Start(start.ok_or_else(damaged)?))?;
        let packed = CountingFile::new(file, &self.progress).take(packed_bytes);
        let unpacked: Box<dyn Read> =
            if is_deflated { Box::new(flate2::read::DeflateDecoder::new(packed)) } else { Box::new(packed) };
        let checked =
            ChecksumReader { inner: unpacked, seen: flate2::Crc::new(), expected: checksum, left: unpacked_bytes };
        Ok(Box::new(BufReader::with_capacity(CHUNK_BYTES, checked)))
    }
}

fn read_contents(path: &Path) -> io::Result<Arc<ZipArchiveMetadata>> {
    let mut file = CappedFile { inner: BufReader::new(File::open(path)?), read_bytes: 0 };
    // With any other offset, an archive inside a file that is cut short could be taken for the file itself.
    let config = Config { archive_offset: ArchiveOffset::Known(0) };
    let contents = ZipArchive::with_config(config, &mut file).map(|archive| archive.metadata());
    if file.is_exhausted() {
        return Err(unfit("holds more files than any list comes in"));
    }
    let contents = contents.map_err(|_| damaged())?;
    // The library keeps only the last part of a name, and another program may show the first.
    if contents.has_duplicate_names() {
        return Err(unfit(TWO_OF_ONE_NAME));
    }
    Ok(contents)
}

/// A file that ends after [`CONTENTS_MAX_BYTES`] were read from it, at whatever places.
struct CappedFile {
    inner: BufReader<File>,
    read_bytes: u64,
}

impl CappedFile {
    const fn is_exhausted(&self) -> bool {
        self.read_bytes > CONTENTS_MAX_BYTES
    }
}

impl Read for CappedFile {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        if self.is_exhausted() {
            return Ok(0);
        }
        let read = self.inner.read(buf)?;
        self.read_bytes += read as u64;
        Ok(read)
    }
}

impl Seek for CappedFile {
    fn seek(&mut self, position: SeekFrom) -> io::Result<u64> {
        self.inner.seek(position)
    }
}

fn damaged() -> io::Error {
    unfit("is a damaged ZIP archive, or cut short: download it again")
}

fn unfit(problem: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, problem)
}

/// Checks the checksum of a part, and that it is no larger than the table of contents says.
struct ChecksumReader {
    inner: Box<dyn Read>,
    seen: flate2::Crc,
    expected: u32,
    left: u64,
}

impl Read for ChecksumReader {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let read = self.inner.read(buf)?;
        if read == 0 && !buf.is_empty() && self.seen.sum() != self.expected {
            return Err(damaged());
        }
        self.seen.update(buf.get(..read).unwrap_or_default());
        self.left = self.left.checked_sub(read as u64).ok_or_else(damaged)?;
        Ok(read)
    }
}

#[cfg(test)]
pub(crate) mod pack;
#[cfg(test)]
mod tests;
