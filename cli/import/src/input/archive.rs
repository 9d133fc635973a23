//! Reads ZIP archives: packed lists and workbooks. The table of contents and the unpacked parts have a size limit.

use std::io::{self, BufRead, BufReader, Read, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};

use comity_system::fs::{self, File};

use super::counted::{CHUNK_BYTES, Counted, Progress, read_start};
use super::size;
use crate::error::ImportError;

/// The first bytes of an archive that is not empty.
pub(crate) const START: &[u8] = b"PK\x03\x04";

const END: &[u8] = b"PK\x05\x06";
const END_BYTES: usize = 22;
/// The longest comment after the end record.
const COMMENT_MAX_BYTES: usize = u16::MAX as usize;
const ENTRY: &[u8] = b"PK\x01\x02";
const ENTRY_BYTES: usize = 46;
const LOCAL_BYTES: usize = 30;
/// The largest table of contents: some ten thousand parts.
const CONTENTS_MAX_BYTES: usize = 1024 * 1024;

/// An archive's table of contents.
pub(crate) struct Archive {
    path: PathBuf,
    progress: Progress,
    parts: Vec<Part>,
}

struct Part {
    name: String,
    is_encrypted: bool,
    method: u16,
    checksum: u32,
    packed_bytes: u64,
    unpacked_bytes: u64,
    offset: u64,
}

impl Archive {
    /// Reads the table of contents.
    pub(crate) fn open(path: &Path, progress: &Progress) -> Result<Self, ImportError> {
        let failed = |source| ImportError::Read { file: path.to_owned(), source };
        let parts = contents(path).map_err(failed)?;
        let unpacked_bytes = parts.iter().map(|part| part.unpacked_bytes).fold(0, u64::saturating_add);
        size::check(path, fs::metadata(path).map_err(failed)?.len(), unpacked_bytes)?;
        Ok(Self { path: path.to_owned(), progress: progress.clone(), parts })
    }

    /// The only file in the archive. `None` if it has several, or none.
    pub(super) fn only(&self) -> Result<Option<Box<dyn BufRead>>, ImportError> {
        let mut files = self.parts.iter().filter(|part| !part.name.ends_with('/'));
        match (files.next(), files.next()) {
            (Some(part), None) => self.unpack(part).map(Some),
            _ => Ok(None),
        }
    }

    /// The unpacked part with this name, if it exists.
    pub(super) fn part(&self, name: &str) -> Result<Option<Box<dyn BufRead>>, ImportError> {
        self.parts.iter().find(|part| part.name == name).map(|part| self.unpack(part)).transpose()
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    fn unpack(&self, part: &Part) -> Result<Box<dyn BufRead>, ImportError> {
        self.reader(part).map_err(|source| ImportError::Read { file: self.path.clone(), source })
    }

    fn reader(&self, part: &Part) -> io::Result<Box<dyn BufRead>> {
        if part.is_encrypted {
            return Err(unfit("is encrypted: unpack it first"));
        }
        let mut file = File::open(&self.path)?;
        file.seek(SeekFrom::Start(part.offset))?;
        let mut local = [0; LOCAL_BYTES];
        let read = read_start(&mut file, &mut local)?;
        // The local header repeats the name and the extra field. They may be longer than in the table of contents.
        let (Some(name), Some(extra), LOCAL_BYTES) = (u16_at(&local, 26), u16_at(&local, 28), read) else {
            return Err(damaged());
        };
        if !local.starts_with(START) {
            return Err(damaged());
        }
        file.seek(SeekFrom::Current(i64::from(name) + i64::from(extra)))?;
        let packed = Counted::new(file, &self.progress).take(part.packed_bytes);
        let unpacked: Box<dyn Read> = match part.method {
            0 => Box::new(packed),
            8 => Box::new(flate2::read::DeflateDecoder::new(packed)),
            _ => return Err(unfit("uses an unsupported compression method: compress it again with deflate")),
        };
        let checked =
            Checked { inner: unpacked, seen: flate2::Crc::new(), expected: part.checksum, left: part.unpacked_bytes };
        Ok(Box::new(BufReader::with_capacity(CHUNK_BYTES, checked)))
    }
}

fn contents(path: &Path) -> io::Result<Vec<Part>> {
    let mut file = File::open(path)?;
    let length = file.metadata()?.len();
    let tail_bytes = length.min((COMMENT_MAX_BYTES + END_BYTES) as u64);
    file.seek(SeekFrom::Start(length - tail_bytes))?;
    let mut tail = Vec::new();
    file.by_ref().take(tail_bytes).read_to_end(&mut tail)?;
    let end = memchr::memmem::rfind(&tail, END).and_then(|at| tail.get(at..at + END_BYTES)).ok_or_else(damaged)?;
    let (Some(bytes), Some(offset)) = (u32_at(end, 12), u32_at(end, 16)) else { return Err(damaged()) };
    if bytes as usize > CONTENTS_MAX_BYTES {
        return Err(unfit("holds more files than any list comes in"));
    }
    file.seek(SeekFrom::Start(u64::from(offset)))?;
    let mut table = Vec::new();
    file.take(u64::from(bytes)).read_to_end(&mut table)?;
    let mut parts = Vec::new();
    let mut rest = table.as_slice();
    while !rest.is_empty() {
        let (part, bytes) = entry(rest).ok_or_else(damaged)?;
        parts.push(part);
        rest = rest.get(bytes..).ok_or_else(damaged)?;
    }
    Ok(parts)
}

/// The first entry of a table of contents, and how many bytes it takes.
fn entry(table: &[u8]) -> Option<(Part, usize)> {
    if !table.starts_with(ENTRY) {
        return None;
    }
    let name_bytes = usize::from(u16_at(table, 28)?);
    let part = Part {
        name: String::from_utf8_lossy(table.get(ENTRY_BYTES..ENTRY_BYTES + name_bytes)?).into_owned(),
        is_encrypted: u16_at(table, 8)? & 1 == 1,
        method: u16_at(table, 10)?,
        checksum: u32_at(table, 16)?,
        packed_bytes: u64::from(u32_at(table, 20)?),
        unpacked_bytes: match u32_at(table, 24)? {
            u32::MAX => large_size(table.get(ENTRY_BYTES + name_bytes..)?.get(..usize::from(u16_at(table, 30)?))?)?,
            bytes => u64::from(bytes),
        },
        offset: u64::from(u32_at(table, 42)?),
    };
    let more = usize::from(u16_at(table, 30)?) + usize::from(u16_at(table, 32)?);
    Some((part, ENTRY_BYTES + name_bytes + more))
}

/// The unpacked size in the extra fields of an entry: the first value of the field for ZIP64.
fn large_size(mut fields: &[u8]) -> Option<u64> {
    const ZIP_64: u16 = 1;
    while u16_at(fields, 0)? != ZIP_64 {
        fields = fields.get(4 + usize::from(u16_at(fields, 2)?)..)?;
    }
    fields.get(4..)?.first_chunk().copied().map(u64::from_le_bytes)
}

fn u16_at(bytes: &[u8], at: usize) -> Option<u16> {
    bytes.get(at..)?.first_chunk().copied().map(u16::from_le_bytes)
}

fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk().copied().map(u32::from_le_bytes)
}

fn damaged() -> io::Error {
    unfit("is a damaged ZIP archive, or cut short: download it again")
}

fn unfit(problem: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, problem)
}

/// Checks the checksum of a part, and that it is no larger than the table of contents says.
struct Checked {
    inner: Box<dyn Read>,
    seen: flate2::Crc,
    expected: u32,
    left: u64,
}

impl Read for Checked {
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
