//! Opens downloaded files: plain, gzip, or a ZIP with one file. Limits their size and counts the bytes read.

mod archive;
mod counted;
mod encoding;
mod size;

use std::io::{self, BufRead, BufReader, Read, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};

use comity_system::fs::File;
use comity_system::gzip::is_gzip;

pub(crate) use self::archive::Archive;
#[cfg(test)]
pub(crate) use self::archive::pack;
pub use self::counted::Progress;
use self::counted::{CHUNK_BYTES, CountingFile, read_start};
use crate::error::{EncodingProblem, ImportError};
use crate::text::{DecodingReader, Encoding};

/// The first bytes of documents of old Office programs.
pub(crate) const COMPOUND_FILE: &[u8] = b"\xD0\xCF\x11\xE0\xA1\xB1\x1A\xE1";

/// A file that is read from its beginning to its end. A text is read as UTF-8.
pub(crate) struct Input {
    path: PathBuf,
    reader: Box<dyn BufRead>,
    is_text: bool,
    text_begins: Option<u64>,
    is_from_1904: bool,
}

/// The contents of a file.
struct UnpackedFile {
    bytes: Box<dyn BufRead>,
    was_packed: bool,
}

/// Reads a whole file, so that a wrong encoding shows before anything is done with its first rows.
///
/// # Errors
/// It cannot be read, or is neither a workbook nor a text in its encoding.
pub fn ensure_text(path: &Path, named: Option<Encoding>) -> Result<(), ImportError> {
    let mut input = Input::open(path, named, &Progress::default())?;
    while input.is_text {
        match input.peek()?.len() {
            0 => break,
            read => input.reader.consume(read),
        }
    }
    Ok(())
}

fn unpack(path: &Path, progress: &Progress) -> Result<UnpackedFile, ImportError> {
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
        return Ok(UnpackedFile { bytes: only, was_packed: true });
    }
    let counted = CountingFile::new(file, progress);
    if !is_gzip(&start) {
        return Ok(UnpackedFile { bytes: Box::new(BufReader::with_capacity(CHUNK_BYTES, counted)), was_packed: false });
    }
    size::check_gzip(path)?;
    let bytes = Box::new(BufReader::with_capacity(CHUNK_BYTES, flate2::read::MultiGzDecoder::new(counted)));
    Ok(UnpackedFile { bytes, was_packed: true })
}

impl Input {
    /// Opens a file, and unpacks it if needed. An archive of several files is not unpacked: [`Archive`] reads those.
    pub(crate) fn open(path: &Path, named: Option<Encoding>, progress: &Progress) -> Result<Self, ImportError> {
        let again = || unpack(path, &Progress::default()).map(|unpacked| Some(unpacked.bytes));
        Self::decoded(path, unpack(path, progress)?, named, &again)
    }

    /// The part of an archive with this name, if it exists.
    pub(crate) fn part(archive: &Archive, name: &str) -> Result<Option<Self>, ImportError> {
        let Some(bytes) = archive.part(name)? else { return Ok(None) };
        Self::decoded(archive.path(), UnpackedFile { bytes, was_packed: true }, None, &|| archive.part(name)).map(Some)
    }

    /// A table that was extracted from a workbook, to be read instead of it.
    pub(crate) fn from_workbook(path: &Path, table: File, is_from_1904: bool) -> Self {
        let reader = Box::new(BufReader::with_capacity(CHUNK_BYTES, table));
        Self { path: path.to_owned(), reader, is_text: true, text_begins: None, is_from_1904 }
    }

    /// `again` opens the same bytes a second time.
    fn decoded(
        path: &Path,
        UnpackedFile { mut bytes, was_packed }: UnpackedFile,
        named: Option<Encoding>,
        again: &dyn Fn() -> Result<Option<Box<dyn BufRead>>, ImportError>,
    ) -> Result<Self, ImportError> {
        let failed = |source| ImportError::unreadable(path, source);
        let refused = |problem| ImportError::Encoding { file: path.to_owned(), problem };
        let input = |reader, is_text, text_begins| Self {
            path: path.to_owned(),
            reader,
            is_text,
            text_begins,
            is_from_1904: false,
        };
        let start = bytes.fill_buf().map_err(failed)?;
        // These stay as they are, for the readers of workbooks and for a message that says what the file is.
        if is_gzip(start) || [archive::START, COMPOUND_FILE, b"%PDF"].iter().any(|it| start.starts_with(it)) {
            return Ok(input(bytes, false, None));
        }
        let (encoding, mark_bytes) = encoding::of(start, named).map_err(refused)?;
        if encoding.is_legacy()
            && let Some(again) = again()?
            && encoding::is_utf_8_beyond_ascii(again).map_err(failed)?
        {
            return Err(refused(EncodingProblem::IsUtf8(encoding)));
        }
        bytes.consume(mark_bytes);
        let mut text = DecodingReader::new(bytes, encoding);
        if has_old_line_ends(text.fill_buf().map_err(failed)?) {
            return Ok(input(Box::new(BufReader::with_capacity(CHUNK_BYTES, OldLineEnds(Box::new(text)))), true, None));
        }
        let is_unchanged = !was_packed && encoding == Encoding::UTF_8;
        Ok(input(Box::new(text), true, is_unchanged.then_some(mark_bytes as u64)))
    }

    /// Whether it is neither a workbook, nor an archive, nor PDF.
    pub(crate) fn is_text(&self) -> bool {
        self.is_text
    }

    /// The offset of the text in the file. `None` if the file is compressed, or not in UTF-8.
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
        self.reader.fill_buf().map_err(|source| ImportError::unreadable(path, source))
    }

    /// A reader of the unpacked contents.
    pub(crate) fn into_reader(self) -> Box<dyn BufRead> {
        self.reader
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
pub(crate) struct MeteredReader<R> {
    inner: R,
    line: u64,
    left: u64,
}

impl<R: BufRead> MeteredReader<R> {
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

impl<R: BufRead> Read for MeteredReader<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let mut available = self.fill_buf()?;
        let read = available.read(buf)?;
        self.consume(read);
        Ok(read)
    }
}

impl<R: BufRead> BufRead for MeteredReader<R> {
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
