//! Writes the files with the whole list in pieces of a hundred entries. An unchanged piece is copied from the previous file.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom, Write};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

use comity_core::Timestamp;
use comity_core::list::export::PublicEntry;
use serde::{Deserialize, Serialize};

/// The number of entries in a piece. Former entries count, too, so an entry always stays in the same piece.
const ENTRIES_IN_PIECE: usize = 100;

/// Updates a value that changes in every piece.
pub(crate) type Renew<'a> = &'a dyn Fn(&mut Vec<u8>);

/// The position of a piece in its file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Piece {
    at: u64,
    pub(crate) size: u64,
    /// Only for a piece of a workbook's sheet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) sheet: Option<SheetPiece>,
}

/// The data needed to reuse a piece of a workbook's sheet without reading it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct SheetPiece {
    pub(crate) rows: usize,
    /// The size before compression.
    pub(crate) text_size: u64,
    pub(crate) crc32: u32,
}

/// The pieces of each file, by its path; a workbook has those of one sheet after another.
pub(crate) type PiecesOfFiles = BTreeMap<String, Vec<Vec<Piece>>>;

/// A published folder whose pieces can be copied.
pub(crate) struct ReusableFolder<'a> {
    dir: &'a Path,
    pieces: &'a PiecesOfFiles,
    /// Its list time.
    updated: Timestamp,
    /// The numbers of the pieces with a changed entry.
    changed: BTreeSet<usize>,
}

impl<'a> ReusableFolder<'a> {
    /// `entries` includes former entries. `is_changed` says which have changed since the folder was published.
    pub(crate) fn new<'e>(
        dir: &'a Path,
        pieces: &'a PiecesOfFiles,
        updated: Timestamp,
        entries: impl Iterator<Item = &'e PublicEntry>,
        is_changed: impl Fn(&PublicEntry) -> bool,
    ) -> Self {
        let changed = (0..).zip(entries).filter(|(_, entry)| is_changed(entry)).map(|(n, _): (usize, _)| n);
        Self { dir, pieces, updated, changed: changed.map(|n| n / ENTRIES_IN_PIECE).collect() }
    }
}

/// The pieces that can be reused, and the pieces of the new files.
#[derive(Default)]
pub(crate) struct Pieces<'a> {
    earlier: Option<ReusableFolder<'a>>,
    now: Mutex<PiecesOfFiles>,
    made: AtomicUsize,
}

impl<'a> Pieces<'a> {
    pub(crate) fn after(earlier: Option<ReusableFolder<'a>>) -> Self {
        Self { earlier, ..Self::default() }
    }

    /// Writes a file.
    pub(crate) fn write<T>(
        &self,
        path: &str,
        to: &mut dyn Write,
        write: impl FnOnce(&mut Out<'_>) -> io::Result<T>,
    ) -> io::Result<T> {
        let earlier = self.earlier.as_ref().and_then(|earlier| {
            let (pieces, file) = (earlier.pieces.get(path)?, File::open(earlier.dir.join(path)).ok()?);
            Some(EarlierFile { file, pieces, updated: earlier.updated, changed: &earlier.changed })
        });
        let mut out = Out { to, written: 0, earlier, copied: Vec::new(), now: Vec::new(), made: 0 };
        let result = write(&mut out)?;
        self.made.fetch_add(out.made, Ordering::Relaxed);
        if !out.now.is_empty() {
            self.now.lock().unwrap_or_else(PoisonError::into_inner).insert(path.to_owned(), out.now);
        }
        Ok(result)
    }

    /// Notes that a file is unchanged.
    pub(crate) fn keep(&self, path: &str) {
        if let Some(pieces) = self.earlier.as_ref().and_then(|earlier| earlier.pieces.get(path)) {
            self.now.lock().unwrap_or_else(PoisonError::into_inner).insert(path.to_owned(), pieces.clone());
        }
    }

    /// How many pieces were made instead of copied.
    pub(crate) fn made(&self) -> usize {
        self.made.load(Ordering::Relaxed)
    }

    /// The pieces of all files that were written or kept.
    pub(crate) fn into_files(self) -> PiecesOfFiles {
        self.now.into_inner().unwrap_or_else(PoisonError::into_inner)
    }
}

struct EarlierFile<'a> {
    file: File,
    pieces: &'a [Vec<Piece>],
    updated: Timestamp,
    changed: &'a BTreeSet<usize>,
}

/// A file that is being written.
pub(crate) struct Out<'a> {
    to: &'a mut dyn Write,
    written: u64,
    earlier: Option<EarlierFile<'a>>,
    /// A buffer that is reused for each copied piece.
    copied: Vec<u8>,
    now: Vec<Vec<Piece>>,
    /// How many pieces were made instead of copied.
    made: usize,
}

/// A piece that is to be written.
pub(crate) enum Part {
    /// Copied from the previous file.
    Kept(Piece),
    /// Newly made.
    New(Vec<u8>, Option<SheetPiece>),
}

impl Part {
    pub(crate) fn size(&self) -> u64 {
        match self {
            Self::Kept(piece) => piece.size,
            Self::New(bytes, _) => bytes.len() as u64,
        }
    }

    pub(crate) fn sheet(&self) -> Option<&SheetPiece> {
        match self {
            Self::Kept(piece) => piece.sheet.as_ref(),
            Self::New(_, sheet) => sheet.as_ref(),
        }
    }
}

impl Write for Out<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.to.write(bytes)?;
        self.written += written as u64;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.to.flush()
    }
}

impl Out<'_> {
    /// The list time of the folder whose pieces are reused.
    pub(crate) fn earlier_list_time(&self) -> Option<Timestamp> {
        self.earlier.as_ref().map(|earlier| earlier.updated)
    }

    /// Writes the bytes of each entry in order.
    pub(crate) fn entries<'e>(
        &mut self,
        entries: &[&'e PublicEntry],
        add: impl Fn(&'e PublicEntry, &mut Vec<u8>) -> io::Result<()>,
    ) -> io::Result<()> {
        self.renewed_entries(entries, add, None)
    }

    /// Like [`Self::entries`], for files with a value that changes in every piece. `renew` updates it in copied pieces, without changing
    /// their size.
    pub(crate) fn renewed_entries<'e>(
        &mut self,
        entries: &[&'e PublicEntry],
        add: impl Fn(&'e PublicEntry, &mut Vec<u8>) -> io::Result<()>,
        renew: Option<Renew<'_>>,
    ) -> io::Result<()> {
        let run = self.begin_run();
        for (number, entries) in pieces_of(entries) {
            let part = match self.kept(run, number) {
                Some(piece) => Part::Kept(piece),
                None => {
                    let mut bytes = Vec::new();
                    entries.iter().try_for_each(|entry| add(entry, &mut bytes))?;
                    Part::New(bytes, None)
                }
            };
            self.put(part, true, renew)?;
        }
        Ok(())
    }

    /// Begins another sequence of pieces, and returns its number.
    pub(crate) fn begin_run(&mut self) -> usize {
        self.now.push(Vec::new());
        self.now.len() - 1
    }

    /// A piece that can be reused.
    pub(crate) fn kept(&self, run: usize, number: usize) -> Option<Piece> {
        let earlier = self.earlier.as_ref().filter(|earlier| !earlier.changed.contains(&number))?;
        earlier.pieces.get(run)?.get(number).cloned()
    }

    /// Writes a piece of the last sequence. If it is not `lasting`, neither it nor any later piece is ever reused.
    pub(crate) fn put(&mut self, part: Part, lasting: bool, renew: Option<Renew<'_>>) -> io::Result<()> {
        let (at, size) = (self.written, part.size());
        let sheet = match part {
            Part::New(bytes, sheet) => {
                self.write_all(&bytes)?;
                self.made += 1;
                sheet
            }
            Part::Kept(piece) => {
                let mut bytes = std::mem::take(&mut self.copied);
                bytes.resize(usize::try_from(piece.size).map_err(io::Error::other)?, 0);
                if let Some(earlier) = &mut self.earlier {
                    earlier.file.seek(SeekFrom::Start(piece.at))?;
                    earlier.file.read_exact(&mut bytes)?;
                }
                if let Some(renew) = renew {
                    renew(&mut bytes);
                }
                self.write_all(&bytes)?;
                self.copied = bytes;
                piece.sheet
            }
        };
        if let Some(run) = self.now.last_mut().filter(|_| lasting) {
            run.push(Piece { at, size, sheet });
        }
        Ok(())
    }
}

/// The entries of each piece, with its number.
pub(crate) fn pieces_of<'s, 'e>(
    entries: &'s [&'e PublicEntry],
) -> impl Iterator<Item = (usize, &'s [&'e PublicEntry])> {
    entries.chunks(ENTRIES_IN_PIECE).enumerate()
}
