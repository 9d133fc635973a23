//! Files with an export or an invitation. They have no size limit, and may be compressed with gzip.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fs::File;
use std::io::{self, BufRead, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use comity_core::list::export::{KnownVoterRule, ListExport, TemporaryFile, UnprovenExport, VerifiedList};
use comity_core::members::genesis::Genesis;
use flate2::Compression;
use flate2::write::GzEncoder;

use crate::file::{NewFile, ORDINARY, Unreadable};
use crate::gzip;

/// The largest public export that is kept in memory. Files have no limit.
pub const LIST_MAX_BYTES: u64 = 1024 * 1024 * 1024;
const BUFFER_BYTES: usize = 64 * 1024;

/// The text of a file.
pub fn open(path: &Path) -> Result<Box<dyn BufRead>, Unreadable> {
    File::open(path).and_then(gzip::text_of).map_err(|source| Unreadable { path: path.to_owned(), source })
}

/// Verifies an export while it is read.
pub fn verify(
    export: &mut dyn BufRead,
    genesis: &Arc<Genesis>,
    known: &KnownVoterRule,
) -> Result<VerifiedList, UnprovenExport> {
    ListExport::verify_from(export, genesis, known, &temporary_file)
}

/// Creates a temporary file, for the parts of an export that are too large for the memory.
pub fn temporary_file() -> io::Result<Box<dyn TemporaryFile>> {
    Ok(Box::new(crate::fs::temporary_file()?))
}

/// Writes a file completely or not at all. It is compressed if its name ends in `.gz`.
#[derive(Debug)]
pub struct ListWriter {
    path: PathBuf,
    output: Output,
}

#[derive(Debug)]
enum Output {
    Plain(BufWriter<NewFile>),
    Compressed(Box<GzEncoder<NewFile>>),
}

impl ListWriter {
    pub fn create(path: &Path) -> io::Result<Self> {
        let file = NewFile::beside(path, ORDINARY)?;
        let output = match path.extension().is_some_and(|extension| extension == "gz") {
            true => Output::Compressed(Box::new(GzEncoder::new(file, Compression::default()))),
            false => Output::Plain(BufWriter::with_capacity(BUFFER_BYTES, file)),
        };
        Ok(Self { path: path.to_owned(), output })
    }

    /// Syncs the file and gives it its name. Returns its size in bytes.
    pub fn finish(self) -> io::Result<u64> {
        let file = match self.output {
            Output::Plain(file) => file.into_inner()?,
            Output::Compressed(file) => file.finish()?,
        };
        let bytes = file.file().metadata()?.len();
        file.keep(&self.path).map(|()| bytes)
    }

    fn output(&mut self) -> &mut dyn Write {
        match &mut self.output {
            Output::Plain(file) => file,
            Output::Compressed(file) => file,
        }
    }
}

impl Write for ListWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.output().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.output().flush()
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use comity_core::testing::{Depth, Federation, History, member};

    use super::*;

    #[test]
    fn a_list_is_compressed_by_its_name_and_read_by_its_first_bytes() {
        let mut history = History::new(Federation::new(4));
        history.list(member("FR"));
        let text = String::from_utf8(history.export(Depth::Members, &history.federation.voters()).to_bytes()).unwrap();
        let folder = tempfile::tempdir().unwrap();
        let [plain, packed] = ["list.json", "list.json.gz"].map(|name| {
            let mut writer = ListWriter::create(&folder.path().join(name)).unwrap();
            writer.write_all(text.as_bytes()).unwrap();
            let size = writer.finish().unwrap();
            let bytes = fs::read(folder.path().join(name)).unwrap();
            assert_eq!(bytes.len() as u64, size);
            bytes
        });
        assert!(plain == text.as_bytes() && packed.len() < plain.len());
        let verified = |bytes: &[u8]| {
            let path = folder.path().join("copy");
            fs::write(&path, bytes).unwrap();
            verify(&mut open(&path).unwrap(), &history.federation.genesis, &KnownVoterRule::FOUNDERS)
                .map(|list| list.size)
        };
        let marked = format!("\u{feff}{text}");
        let utf_16: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [&plain, &packed, marked.as_bytes(), &utf_16] {
            assert_eq!(verified(bytes), Ok(1));
        }
        for end in [1, packed.len() / 2, packed.len() - 1] {
            assert!(matches!(verified(&packed[..end]), Err(UnprovenExport::Json(_))), "{end}");
        }
    }

    #[test]
    fn an_unfinished_file_leaves_nothing() {
        let folder = tempfile::tempdir().unwrap();
        ListWriter::create(&folder.path().join("list.json.gz")).unwrap().write_all(b"{").unwrap();
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);
    }
}
