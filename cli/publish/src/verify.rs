//! Verifies a published folder, trusting only the genesis.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, BufWriter, Read, Seek as _, Write};
use std::path::Path;
use std::sync::Arc;

use comity_core::canonical::{self, Hex32, InvalidJson};
use comity_core::export::UnprovenExport;
use comity_core::genesis::Genesis;

use crate::before::{INDEX_MAX_BYTES, read};
use crate::files::{INDEX, PROOF};
use crate::in_force::Edition;
use crate::index::Index;
use crate::measured::{Measured, PIECE_BYTES, Written};
use crate::pages::{InvalidPages, PAGES, PAGES_MAX_BYTES, SitePages};
use crate::pieces::Pieces;
use crate::proven::Proven;
use crate::site::Site;

const PROOF_MAX_BYTES: u64 = 1024 * 1024 * 1024;

/// Why a folder fails verification.
#[derive(Debug, thiserror::Error)]
pub enum UnprovenFolder {
    /// A file cannot be read.
    #[error("{file}: {source}")]
    Io {
        /// Its name in the folder.
        file: String,
        source: io::Error,
    },
    /// The list's proof is not valid.
    #[error("{file}: {0}", file = PROOF)]
    Proof(#[from] UnprovenExport),
    /// The index cannot be read.
    #[error("{file}: {0}", file = INDEX)]
    Index(#[from] InvalidJson),
    /// The deltas do not lead from the empty list to this one.
    #[error("{file}: the deltas do not lead to the position that it names", file = INDEX)]
    Deltas,
    /// The folder was written by a later version.
    #[error("{file}: edition {0}, which this version does not know: verify it with a newer comity", file = INDEX)]
    Edition(u32),
    /// The list of pages cannot be read.
    #[error("{file}: {0}", file = PAGES)]
    Pages(#[from] InvalidPages),
    /// A page could not be made.
    #[error("a page could not be made: {0}")]
    Page(#[from] askama::Error),
    /// A file differs from the one derived from the proof.
    #[error("{file}, line {line}: not what follows from the proof")]
    Differs {
        /// Its name in the folder.
        file: String,
        /// The first line that differs, counted from 1.
        line: u64,
    },
    /// A file does not have the hash that the index names.
    #[error("{file}: its SHA-256 is {found}, and {INDEX} says {said}")]
    Hash {
        /// Its name in the folder.
        file: String,
        /// The hash of the file.
        found: Hex32,
        /// The hash in the index.
        said: Hex32,
    },
    /// A file that does not belong to a published list.
    #[error("{0}: no file of a published list")]
    Stranger(String),
}

/// The contents of a verified folder.
#[derive(Debug)]
pub struct VerifiedFolder {
    pub proven: Proven,
    pub index: Index,
    /// How many files the site in it has.
    pub pages: usize,
}

/// Verifies a folder offline: first its export, then that every other file is derived from it, byte for byte. This also proves that the
/// deltas lead from the empty list to the full file, because they are made of the same lines.
///
/// # Errors
/// The first file that differs, with the first line that differs.
pub fn verify(dir: &Path, genesis: &Arc<Genesis>) -> Result<VerifiedFolder, UnprovenFolder> {
    let read = |file: &str, max_bytes| {
        read(&dir.join(file), max_bytes).map_err(|source| UnprovenFolder::Io { file: file.to_owned(), source })
    };
    let proven = Proven::new(&read(PROOF, PROOF_MAX_BYTES)?, genesis)?;
    let found = read(INDEX, INDEX_MAX_BYTES)?;
    let index: Index = canonical::from_slice(&found)?;
    let edition = Edition::of(index.edition).ok_or(UnprovenFolder::Edition(index.edition.unwrap_or_default()))?;
    let proven = proven.with_edition(edition);
    let positions = index.positions().filter(|_| index.size == proven.list().size).ok_or(UnprovenFolder::Deltas)?;

    let expected = Index::make(&proven, &positions, |file| {
        let name = file.name();
        let (tally, written) = compare(dir, &name, |out| file.write(&proven, &Pieces::default(), out))?;
        match index.files.iter().find(|said| said.name == name && said.sha256 != written.sha256) {
            Some(said) => Err(UnprovenFolder::Hash { file: name, found: written.sha256, said: said.sha256 }),
            None => Ok((tally, written)),
        }
    })?;
    compare(dir, INDEX, |out| out.write_all(&expected.to_bytes()))?;
    let pages = if dir.join(PAGES).exists() { verify_pages(dir, &proven)? } else { 0 };
    check_no_unknown_file(dir, &expected, pages > 0)?;
    Ok(VerifiedFolder { proven, index: expected, pages })
}

/// Compares the site with the pages made from the proof.
fn verify_pages(dir: &Path, proven: &Proven) -> Result<usize, UnprovenFolder> {
    let io = |source| UnprovenFolder::Io { file: PAGES.to_owned(), source };
    SitePages::from_bytes(&read(&dir.join(PAGES), PAGES_MAX_BYTES).map_err(io)?)?.check_edition(proven.edition())?;
    let expected = SitePages::make(proven, None, &Pieces::default(), |name, bytes, _| {
        compare(dir, name, |out| out.write_all(bytes.unwrap_or_default())).map(drop)
    })?;
    compare(dir, PAGES, |out| out.write_all(&expected.to_bytes()))?;
    match expected.unknown_file(dir).map_err(io)? {
        Some(unknown_file) => Err(UnprovenFolder::Stranger(unknown_file)),
        None => Ok(expected.len()),
    }
}

fn check_no_unknown_file(dir: &Path, index: &Index, has_pages: bool) -> Result<(), UnprovenFolder> {
    let failed = |source| UnprovenFolder::Io { file: dir.display().to_string(), source };
    for file in std::fs::read_dir(dir).map_err(failed)? {
        let name = file.map_err(failed)?.file_name();
        let is_page = |name: &str| has_pages && (name == PAGES || Site::has_at_top(name));
        if !name.to_str().is_some_and(|name| index.names(name) || is_page(name)) {
            return Err(UnprovenFolder::Stranger(name.display().to_string()));
        }
    }
    Ok(())
}

/// Compares a file with the bytes that are written.
fn compare<T>(
    dir: &Path,
    name: &str,
    write: impl FnOnce(&mut dyn Write) -> io::Result<T>,
) -> Result<(T, Written), UnprovenFolder> {
    let failed = |source| UnprovenFolder::Io { file: name.to_owned(), source };
    let file = File::open(dir.join(name)).map_err(failed)?;
    let expected = Measured::new(Expected { file, read: Vec::new(), same: 0, differs: false });
    let mut out = BufWriter::with_capacity(PIECE_BYTES, expected);
    let result = write(&mut out).and_then(|value| out.flush().map(|()| value));
    // Drop the buffer: its bytes come after the difference.
    let (mut measured, _) = out.into_parts();
    match result {
        Err(source) if !measured.inner.differs => Err(failed(source)),
        Ok(value) if !measured.inner.has_more().map_err(failed)? => Ok((value, measured.finish())),
        _ => Err(UnprovenFolder::Differs { file: name.to_owned(), line: measured.inner.line().map_err(failed)? }),
    }
}

/// A writer that compares its input with a file, and stops at the first difference.
struct Expected {
    file: File,
    read: Vec<u8>,
    /// How many bytes were as expected.
    same: u64,
    differs: bool,
}

impl Expected {
    /// The line of the first byte that was not as expected, from 1.
    fn line(&mut self) -> io::Result<u64> {
        self.file.rewind()?;
        // Add a line break, so that an empty last line counts.
        let mut same = BufReader::new((&self.file).take(self.same).chain(b"\n".as_slice()));
        let mut line = 0;
        while same.skip_until(b'\n')? > 0 {
            line += 1;
        }
        Ok(line)
    }

    fn has_more(&mut self) -> io::Result<bool> {
        Ok(self.file.read(&mut [0])? > 0)
    }
}

impl Write for Expected {
    fn write(&mut self, expected: &[u8]) -> io::Result<usize> {
        self.read.clear();
        (&mut self.file).take(expected.len() as u64).read_to_end(&mut self.read)?;
        if self.read == expected {
            self.same += expected.len() as u64;
            return Ok(expected.len());
        }
        self.same += expected.iter().zip(&self.read).take_while(|(a, b)| a == b).count() as u64;
        self.differs = true;
        Err(io::Error::other("another byte"))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::folder::{How, publish};

    /// If this fails, published folders no longer verify. Do not change the hashes: add an edition.
    #[test]
    fn each_edition_keeps_its_bytes_and_is_verified_and_renewed() {
        let genesis = Arc::new(Genesis::from_bytes(include_bytes!("../tests/editions/genesis.json")).unwrap());
        let home = tempfile::tempdir().unwrap();
        let dir = home.path().join("list");
        for (edition, sha256) in [
            (Edition::Third, "f2e436c27687dafa5fd8135e10039f882c2bb850863d8998bf9ea8af66ef2abc"),
            (Edition::Fourth, "af87dbbf2a8e8bc0d6bb2369e38dc194e81767daa81816518484b90ad9d25c23"),
            (Edition::Fifth, "8156484b8926ecdb3edc22efbb83daa0e1f350c80e88033234ab4ddbe72b8754"),
        ] {
            let proven = Proven::new(include_bytes!("../tests/editions/proof.json"), &genesis).unwrap();
            publish(&dir, &proven.with_edition(edition), How::default()).unwrap();
            assert_eq!(verify(&dir, &genesis).unwrap().index.edition, edition.number());
            let hashes = [INDEX, PAGES].map(|name| std::fs::read(dir.join(name)).unwrap()).concat();
            assert_eq!(Hex32(comity_core::sha256(&hashes)).to_string(), sha256, "{edition:?}");
        }
    }
}
