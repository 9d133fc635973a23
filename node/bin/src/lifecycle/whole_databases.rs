//! Finds databases that were copied in part. SQLite opens them and fails only when it reads a missing page, so a node would serve until
//! then.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

pub(crate) const FILES: [&str; 3] = ["national.db", "consensus.db", "checkpoints.db"];
/// The beginning of every SQLite file (sqlite.org/fileformat2.html, section 1.3).
const HEADER_BYTES: usize = 100;
const MAGIC: &[u8] = b"SQLite format 3\0";

#[derive(Debug, thiserror::Error)]
#[error(
    "{}: {found} of its {expected} bytes are present: the copy is incomplete. Stop the node that it comes from and copy the whole folder again. Where \
     no whole copy is left, move the file away: `comity node restore --help` says how to continue",
    path.display()
)]
pub struct HalfCopied {
    pub(crate) path: PathBuf,
    found: u64,
    expected: u64,
}

/// Looks at the length of each database.
///
/// # Errors
/// Names the first database that is shorter than its header says.
pub(crate) fn ensure(data_dir: &Path) -> Result<(), HalfCopied> {
    for name in FILES {
        let path = data_dir.join(name);
        // Pages that the file lacks may be in the write-ahead log, which SQLite reads first.
        let log = std::fs::metadata(data_dir.join(format!("{name}-wal")));
        if log.is_ok_and(|log| log.len() > 0) {
            continue;
        }
        // An unreadable file is reported when it is opened.
        if let Ok((found, expected)) = lengths(&path)
            && found < expected
        {
            return Err(HalfCopied { path, found, expected });
        }
    }
    Ok(())
}

/// The length of a database's file, and the length according to its header. An empty file has no header.
fn lengths(path: &Path) -> io::Result<(u64, u64)> {
    let mut file = File::open(path)?;
    let found = file.metadata()?.len();
    let mut header = [0; HEADER_BYTES];
    file.read_exact(&mut header)?;
    let number =
        |at: usize| header.get(at..at + 4).and_then(|bytes| bytes.try_into().ok()).map_or(0, u32::from_be_bytes);
    let page_bytes = match header.get(16..18).and_then(|bytes| bytes.try_into().ok()).map_or(0, u16::from_be_bytes) {
        1 => 65_536,
        bytes => u64::from(bytes),
    };
    // The count of pages is valid only if it was written with the last change.
    let is_counted = header.starts_with(MAGIC) && number(24) == number(92);
    Ok((found, if is_counted { u64::from(number(28)) * page_bytes } else { 0 }))
}
