//! Reads files from the disk, and counts the bytes.

use std::io::{self, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use comity_system::fs::File;

/// How many bytes of the files were read so far, for a progress display.
#[derive(Debug, Clone, Default)]
pub struct Progress(Arc<AtomicU64>);

impl Progress {
    /// Bytes read so far, before unpacking.
    pub fn bytes(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

pub(super) const CHUNK_BYTES: usize = 64 * 1024;

/// A file that counts the bytes read.
pub(super) struct CountingFile {
    inner: File,
    progress: Progress,
}

impl CountingFile {
    pub(super) fn new(file: File, progress: &Progress) -> Self {
        Self { inner: file, progress: progress.clone() }
    }
}

impl Read for CountingFile {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let read = self.inner.read(buf)?;
        self.progress.0.fetch_add(read as u64, Ordering::Relaxed);
        Ok(read)
    }
}

/// Reads the first bytes of a file, as many as there are.
pub(super) fn read_start(file: &mut File, start: &mut [u8]) -> io::Result<usize> {
    let mut read = 0;
    while let Some(rest) = start.get_mut(read..).filter(|rest| !rest.is_empty()) {
        match file.read(rest)? {
            0 => break,
            more => read += more,
        }
    }
    Ok(read)
}
