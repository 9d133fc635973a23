//! Opens downloaded files: plain, gzip, or a ZIP with one file. Limits their size and counts the bytes read.

mod archive;
mod counted;
mod size;
mod utf_8;

use std::io::{self, BufRead, BufReader, Read, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};

use comity_system::fs::File;
use comity_system::gzip::is_gzip;
use encoding_rs_io::DecodeReaderBytesBuilder;

pub(crate) use self::archive::Archive;
#[cfg(test)]
pub(crate) use self::archive::pack;
pub use self::counted::Progress;
use self::counted::{CHUNK_BYTES, Counted, read_start};
use self::utf_8::{OnlyUtf8, is_json};
use crate::error::ImportError;
use crate::text;

/// The first bytes of documents of old Office programs.
pub(crate) const COMPOUND_FILE: &[u8] = b"\xD0\xCF\x11\xE0\xA1\xB1\x1A\xE1";

/// A file that is read from its beginning to its end.
pub(crate) struct Input {
    path: PathBuf,
    reader: Box<dyn BufRead>,
    is_unicode: bool,
    text_begins: Option<u64>,
    is_from_1904: bool,
}

impl Input {
    /// Opens a file, and unpacks it if needed. An archive of several files is not unpacked: [`Archive`] reads those.
    pub(crate) fn open(path: &Path, progress: &Progress) -> Result<Self, ImportError> {
        let failed = |source| ImportError::Read { file: path.to_owned(), source };
        let mut file = File::open(path).map_err(failed)?;
        if file.metadata().map_err(failed)?.is_dir() {
            return Err(failed(io::Error::new(io::ErrorKind::IsADirectory, "is a folder: name the file in it")));
        }
        let mut start = [0; 4];
        read_start(&mut file, &mut start).map_err(failed)?;
        file.seek(SeekFrom::Start(0)).map_err(failed)?;
        if start == archive::START
            && let Some(only) = Archive::open(path, progress)?.only()?
        {
            return Self::unpacked(path, only);
        }
        let counted = Counted::new(file, progress);
        let is_packed = is_gzip(&start);
        let reader: Box<dyn BufRead> = if is_packed {
            size::check_gzip(path)?;
            Box::new(BufReader::with_capacity(CHUNK_BYTES, flate2::read::MultiGzDecoder::new(counted)))
        } else {
            Box::new(BufReader::with_capacity(CHUNK_BYTES, counted))
        };
        let input = Self::in_unicode(path.to_owned(), reader)?;
        Ok(Self { text_begins: input.text_begins.filter(|_| !is_packed), ..input })
    }

    /// The part of an archive with this name, if it exists.
    pub(crate) fn part(archive: &Archive, name: &str) -> Result<Option<Self>, ImportError> {
        archive.part(name)?.map(|part| Self::unpacked(archive.path(), part)).transpose()
    }

    fn unpacked(path: &Path, part: Box<dyn BufRead>) -> Result<Self, ImportError> {
        Ok(Self { text_begins: None, ..Self::in_unicode(path.to_owned(), part)? })
    }

    /// A table that was extracted from a workbook, to be read instead of it.
    pub(crate) fn from_workbook(path: &Path, table: File, is_from_1904: bool) -> Result<Self, ImportError> {
        let reader = Box::new(BufReader::with_capacity(CHUNK_BYTES, table));
        Ok(Self { text_begins: None, is_from_1904, ..Self::in_unicode(path.to_owned(), reader)? })
    }

    /// Converts any form of Unicode to UTF-8 without a byte order mark. Other encodings are not changed.
    fn in_unicode(path: PathBuf, mut reader: Box<dyn BufRead>) -> Result<Self, ImportError> {
        let start = reader.fill_buf().map_err(|source| ImportError::Read { file: path.clone(), source })?;
        if start.starts_with(archive::START) || start.starts_with(COMPOUND_FILE) {
            return Ok(Self { path, reader, is_unicode: false, text_begins: Some(0), is_from_1904: false });
        }
        if text::is_utf_32(start) {
            let problem = "in UTF-32, which few programs read: save it as UTF-8".to_owned();
            return Err(ImportError::Malformed { file: path, line: 1, record: None, problem });
        }
        let has_old_ends = has_old_line_ends(start);
        match text::unicode_of(start) {
            Some((encoding, mark_bytes)) if !text::is_utf_8(encoding) => {
                reader.consume(mark_bytes);
                let decoded =
                    DecodeReaderBytesBuilder::new().encoding(Some(encoding)).bom_sniffing(false).build(reader);
                let reader = Box::new(BufReader::with_capacity(CHUNK_BYTES, Filled(decoded)));
                Ok(Self { is_unicode: true, text_begins: None, ..Self::in_unicode(path, reader)? })
            }
            _ if has_old_ends => {
                let reader = Box::new(BufReader::with_capacity(CHUNK_BYTES, OldLineEnds(reader)));
                Ok(Self { text_begins: None, ..Self::in_unicode(path, reader)? })
            }
            Some((_, mark_bytes)) => {
                reader.consume(mark_bytes);
                Self { path, reader, is_unicode: true, text_begins: Some(mark_bytes as u64), is_from_1904: false }
                    .checked()
            }
            None => Self { path, reader, is_unicode: false, text_begins: Some(0), is_from_1904: false }.checked(),
        }
    }

    /// Makes reading fail where JSON is not UTF-8.
    fn checked(mut self) -> Result<Self, ImportError> {
        if is_json(self.peek()?) {
            self.reader = Box::new(BufReader::with_capacity(CHUNK_BYTES, OnlyUtf8::new(self.reader)));
        }
        Ok(self)
    }

    /// Whether the file's bytes show that it is Unicode. Then its declared encoding is ignored.
    pub(crate) fn is_unicode(&self) -> bool {
        self.is_unicode
    }

    /// The offset of the text in the file. `None` if the file is compressed or in UTF-16.
    pub(crate) fn text_begins(&self) -> Option<u64> {
        self.text_begins
    }

    /// Whether serial numbers of days count from 1904, as in old Macintosh versions of Excel.
    pub(crate) fn is_from_1904(&self) -> bool {
        self.is_from_1904
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// The next bytes, without consuming them. They are enough to recognise the format.
    pub(crate) fn peek(&mut self) -> Result<&[u8], ImportError> {
        let path = &self.path;
        self.reader.fill_buf().map_err(|source| ImportError::Read { file: path.clone(), source })
    }

    /// A reader of the unpacked contents.
    pub(crate) fn into_reader(self) -> Box<dyn BufRead> {
        self.reader
    }
}

/// Fills the whole buffer on each read. A decoder returns only a few bytes at first, but the format is recognised from the first read.
struct Filled<R>(R);

impl<R: Read> Read for Filled<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let mut read = 0;
        while let Some(rest) = buf.get_mut(read..).filter(|rest| !rest.is_empty()) {
            match self.0.read(rest) {
                Ok(0) => break,
                Ok(more) => read += more,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(_) if read > 0 => break,
                Err(error) => return Err(error),
            }
        }
        Ok(read)
    }
}

/// Whether the first line ends with a carriage return alone. Its cells, and later ones, may have line feeds all the same.
fn has_old_line_ends(start: &[u8]) -> bool {
    let has_line_feed = start.contains(&b'\n');
    let mut is_quoted = false;
    for (at, byte) in start.iter().enumerate() {
        match byte {
            b'"' if has_line_feed => is_quoted = !is_quoted,
            b'\r' | b'\n' if !is_quoted => {
                return start.iter().skip(at).find(|next| **next != b'\r').is_some_and(|next| *next != b'\n');
            }
            _ => {}
        }
    }
    false
}

/// Excel for the Mac can end a line with a carriage return alone. One before a line feed stays.
struct OldLineEnds(Box<dyn BufRead>);

impl Read for OldLineEnds {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let read = self.0.read(buf)?;
        let mut next = self.0.fill_buf()?.first().copied();
        for byte in buf.iter_mut().take(read).rev() {
            let is_alone = *byte == b'\r' && next != Some(b'\n');
            next = Some(*byte);
            if is_alone {
                *byte = b'\n';
            }
        }
        Ok(read)
    }
}

/// Counts lines, and limits how many bytes can be read. This bounds the memory that a parser needs for one record.
pub(crate) struct Metered<R> {
    inner: R,
    line: u64,
    left: u64,
}

impl<R: BufRead> Metered<R> {
    pub(crate) fn new(inner: R) -> Self {
        Self { inner, line: 1, left: u64::MAX }
    }

    /// The line that is read next, from 1.
    pub(crate) fn line(&self) -> u64 {
        self.line
    }

    /// Allows this many more bytes. After them, reading fails with [`io::ErrorKind::FileTooLarge`].
    pub(crate) fn allow(&mut self, bytes: u64) {
        self.left = bytes;
    }
}

impl<R: BufRead> Read for Metered<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let mut available = self.fill_buf()?;
        let read = available.read(buf)?;
        self.consume(read);
        Ok(read)
    }
}

impl<R: BufRead> BufRead for Metered<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.left == 0 {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        let most = usize::try_from(self.left).unwrap_or(usize::MAX);
        let available = self.inner.fill_buf()?;
        Ok(available.get(..most.min(available.len())).unwrap_or_default())
    }

    fn consume(&mut self, amount: usize) {
        // The consumed bytes are still in the buffer, so this reads nothing.
        if let Ok(taken) = self.inner.fill_buf() {
            let taken = taken.get(..amount).unwrap_or(taken);
            self.line += memchr::memchr_iter(b'\n', taken).count() as u64;
        }
        self.left = self.left.saturating_sub(amount as u64);
        self.inner.consume(amount);
    }
}
