//! Measures the size and SHA-256 of a file while it is written.

use std::fs::File;
use std::io::{self, Write};
use std::path::Path;

use comity_core::values::canonical::Hex32;
use sha2::{Digest as _, Sha256};

/// How many bytes of a file are hashed, written or compared at a time.
pub(crate) const PIECE_BYTES: usize = 64 * 1024;

/// How many bytes were written, and their SHA-256.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SizeAndHash {
    pub(crate) size: u64,
    pub(crate) sha256: Hex32,
}

/// The SHA-256 of an existing file.
pub(crate) fn sha256_of(path: &Path) -> io::Result<Hex32> {
    let mut measured = HashingWriter::new(io::sink());
    io::copy(&mut File::open(path)?, &mut measured)?;
    Ok(measured.finish().sha256)
}

/// A writer that counts and hashes its bytes.
pub(crate) struct HashingWriter<W> {
    pub(crate) inner: W,
    hash: Sha256,
    pub(crate) size: u64,
}

impl<W: Write> HashingWriter<W> {
    pub(crate) fn new(inner: W) -> Self {
        Self { inner, hash: Sha256::new(), size: 0 }
    }

    pub(crate) fn finish(self) -> SizeAndHash {
        SizeAndHash { size: self.size, sha256: Hex32(self.hash.finalize().into()) }
    }
}

impl<W: Write> Write for HashingWriter<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.inner.write(bytes)?;
        self.hash.update(bytes.get(..written).unwrap_or_default());
        self.size += written as u64;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}
