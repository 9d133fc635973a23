//! A read-only file system of the files that were dropped on a page, with the interface of `std::fs`.
//!
//! The browser keeps the files, and they are read in pieces. So a file can be larger than the memory.

#![allow(missing_docs, reason = "as in `std::fs`, and in `fs` for a disk")]

use std::cell::RefCell;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::io::{self, Cursor, ErrorKind, Read, Seek, SeekFrom, Write};
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;
use std::time::SystemTime;

/// Each read is a message to another process of the browser, so it should not be small.
const PIECE_BYTES: u64 = 1024 * 1024;

/// Reads the bytes of a file from one position to another.
pub type ReadPiece = Rc<dyn Fn(u64, u64) -> io::Result<Vec<u8>>>;

#[derive(Default)]
struct Tree {
    files: BTreeMap<PathBuf, (u64, SystemTime, ReadPiece)>,
    /// The names in each folder.
    folders: BTreeMap<PathBuf, BTreeSet<OsString>>,
}

thread_local! {
    static TREE: RefCell<Tree> = RefCell::default();
}

/// Adds a file, and the folders in its path.
pub fn mount(path: &Path, bytes: u64, modified: SystemTime, read: ReadPiece) {
    let path = key(path);
    TREE.with_borrow_mut(|tree| {
        for (folder, name) in path.ancestors().filter_map(|path| path.parent().zip(path.file_name())) {
            tree.folders.entry(folder.to_owned()).or_default().insert(name.to_owned());
        }
        tree.files.insert(path, (bytes, modified, read));
    });
}

fn key(path: &Path) -> PathBuf {
    path.components().filter(|part| *part != Component::CurDir).collect()
}

#[derive(Debug, Clone, Copy)]
pub struct Metadata {
    /// `None` for a folder.
    bytes: Option<u64>,
    modified: Option<SystemTime>,
}

#[expect(clippy::len_without_is_empty, reason = "as in `std::fs`")]
impl Metadata {
    pub fn len(&self) -> u64 {
        self.bytes.unwrap_or_default()
    }

    pub fn is_file(&self) -> bool {
        self.bytes.is_some()
    }

    pub fn is_dir(&self) -> bool {
        self.bytes.is_none()
    }

    pub fn modified(&self) -> io::Result<SystemTime> {
        self.modified.ok_or_else(|| ErrorKind::Unsupported.into())
    }

    pub fn created(&self) -> io::Result<SystemTime> {
        Err(ErrorKind::Unsupported.into())
    }
}

pub fn metadata(path: impl AsRef<Path>) -> io::Result<Metadata> {
    let path = key(path.as_ref());
    TREE.with_borrow(|tree| match tree.files.get(&path) {
        Some((bytes, modified, _)) => Ok(Metadata { bytes: Some(*bytes), modified: Some(*modified) }),
        None if tree.folders.contains_key(&path) => Ok(Metadata { bytes: None, modified: None }),
        None => Err(ErrorKind::NotFound.into()),
    })
}

pub use self::metadata as symlink_metadata;

/// No times are needed: a browser refuses to read a file that has changed since it was dropped.
pub fn change_times(_: &Metadata) -> [i64; 4] {
    [0; 4]
}

#[derive(Debug)]
pub struct DirEntry(PathBuf);

impl DirEntry {
    pub fn path(&self) -> PathBuf {
        self.0.clone()
    }

    pub fn file_name(&self) -> OsString {
        self.0.file_name().unwrap_or_default().to_owned()
    }

    pub fn metadata(&self) -> io::Result<Metadata> {
        metadata(&self.0)
    }
}

pub fn read_dir(folder: &Path) -> io::Result<impl Iterator<Item = io::Result<DirEntry>>> {
    let names = TREE.with_borrow(|tree| tree.folders.get(&key(folder)).cloned()).ok_or(ErrorKind::NotFound)?;
    Ok(names.into_iter().map(|name| Ok(DirEntry(folder.join(name)))))
}

/// Clones share their position, as on a disk.
pub struct File(Rc<RefCell<Contents>>);

enum Contents {
    Dropped(Pieces),
    Temporary(Cursor<Vec<u8>>),
}

struct Pieces {
    bytes: u64,
    read: ReadPiece,
    position: u64,
    /// By their starts.
    kept: BTreeMap<u64, Vec<u8>>,
    /// A reader that has sought may come back, so all pieces are kept for it. For any other, only the last.
    has_sought: bool,
}

impl File {
    pub fn open(path: impl AsRef<Path>) -> io::Result<Self> {
        let found = TREE.with_borrow(|tree| tree.files.get(&key(path.as_ref())).cloned());
        let (bytes, _, read) = found.ok_or(ErrorKind::NotFound)?;
        let pieces = Pieces { bytes, read, position: 0, kept: BTreeMap::new(), has_sought: false };
        Ok(Self(Rc::new(Contents::Dropped(pieces).into())))
    }

    pub fn metadata(&self) -> io::Result<Metadata> {
        let bytes = match &*self.0.borrow() {
            Contents::Dropped(pieces) => pieces.bytes,
            Contents::Temporary(cursor) => cursor.get_ref().len() as u64,
        };
        Ok(Metadata { bytes: Some(bytes), modified: None })
    }

    pub fn try_clone(&self) -> io::Result<Self> {
        Ok(Self(Rc::clone(&self.0)))
    }
}

pub fn open_regular(path: &Path) -> io::Result<File> {
    File::open(path)
}

/// It is in memory.
pub fn temporary_file() -> io::Result<File> {
    Ok(File(Rc::new(Contents::Temporary(Cursor::default()).into())))
}

pub fn create_new(_: &Path, _mode: u32) -> io::Result<std::fs::File> {
    Err(ErrorKind::ReadOnlyFilesystem.into())
}

pub fn sync_file_system(_: &Path) -> io::Result<()> {
    Err(ErrorKind::ReadOnlyFilesystem.into())
}

impl Pieces {
    /// The bytes from the position to the end of its piece.
    fn rest_of_piece(&mut self) -> io::Result<&[u8]> {
        if self.position >= self.bytes {
            return Ok(&[]);
        }
        let offset = self.position % PIECE_BYTES;
        let start = self.position - offset;
        if !self.has_sought {
            self.kept.retain(|kept, _| *kept == start);
        }
        let end = self.bytes.min(start + PIECE_BYTES);
        let piece = match self.kept.entry(start) {
            Entry::Occupied(kept) => kept.into_mut(),
            Entry::Vacant(place) => place.insert((self.read)(start, end)?),
        };
        // INVARIANT: a file that has become shorter is never taken for a whole one.
        if piece.len() as u64 != end - start {
            return Err(io::Error::other("it changed while it was read"));
        }
        Ok(piece.get(offset as usize..).unwrap_or_default())
    }
}

impl Read for File {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match &mut *self.0.borrow_mut() {
            Contents::Temporary(cursor) => cursor.read(buffer),
            Contents::Dropped(pieces) => {
                let read = pieces.rest_of_piece()?.read(buffer)?;
                pieces.position += read as u64;
                Ok(read)
            }
        }
    }
}

impl Seek for File {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        match &mut *self.0.borrow_mut() {
            Contents::Temporary(cursor) => cursor.seek(to),
            Contents::Dropped(pieces) => {
                let position = match to {
                    SeekFrom::Start(position) => Some(position),
                    SeekFrom::End(offset) => pieces.bytes.checked_add_signed(offset),
                    SeekFrom::Current(offset) => pieces.position.checked_add_signed(offset),
                };
                pieces.position = position.ok_or(ErrorKind::InvalidInput)?;
                pieces.has_sought = true;
                Ok(pieces.position)
            }
        }
    }
}

impl Write for File {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match &mut *self.0.borrow_mut() {
            Contents::Temporary(cursor) => cursor.write(bytes),
            Contents::Dropped(_) => Err(ErrorKind::ReadOnlyFilesystem.into()),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pattern(start: u64, end: u64) -> io::Result<Vec<u8>> {
        Ok((start..end).map(|at| (at % 251) as u8).collect())
    }

    #[test]
    fn a_file_is_read_across_pieces_and_beyond_4_gib() {
        mount(Path::new("a/video"), 5 << 30, SystemTime::UNIX_EPOCH, Rc::new(pattern));
        let mut file = File::open("./a/video").unwrap();
        let start = file.seek(SeekFrom::End(-(PIECE_BYTES as i64) - 7)).unwrap();
        let mut end = Vec::new();
        file.read_to_end(&mut end).unwrap();
        assert!(end == pattern(start, 5 << 30).unwrap());
    }

    #[test]
    fn a_file_that_is_read_once_has_one_piece_in_memory() {
        mount(Path::new("video"), 3 * PIECE_BYTES, SystemTime::UNIX_EPOCH, Rc::new(pattern));
        let mut file = File::open("video").unwrap();
        assert_eq!(io::copy(&mut file, &mut io::sink()).unwrap(), 3 * PIECE_BYTES);
        assert!(matches!(&*file.0.borrow(), Contents::Dropped(pieces) if pieces.kept.len() == 1));
    }

    #[test]
    fn a_file_that_has_become_shorter_is_an_error() {
        mount(Path::new("customers"), 10, SystemTime::UNIX_EPOCH, Rc::new(|start, _| pattern(start, 9)));
        assert!(File::open("customers").unwrap().read_to_end(&mut Vec::new()).is_err());
    }

    #[test]
    fn folders_follow_from_the_paths() {
        for path in ["bag/data/a", "bag/data/b", "bag/bagit.txt"] {
            mount(Path::new(path), 0, SystemTime::UNIX_EPOCH, Rc::new(pattern));
        }
        let entries = read_dir(Path::new("bag/")).unwrap().flatten();
        let found = Vec::from_iter(entries.map(|entry| (entry.file_name(), entry.metadata().unwrap().is_dir())));
        assert_eq!(found, [("bagit.txt".into(), false), ("data".into(), true)]);
    }
}
