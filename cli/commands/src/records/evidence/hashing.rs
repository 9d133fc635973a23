//! SHA-256 of a local file or delivery of any size, with progress.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use comity_core::values::canonical::Hex32;
use comity_offline::failure::Failure;
use sha2::{Digest as _, Sha256};

use crate::connection::session::Session;

/// How much is read at one time, in bytes.
const STEP_BYTES: usize = 1024 * 1024;

pub(super) struct MaterialHash {
    pub(super) sha256: Hex32,
    pub(super) bytes: u64,
    /// How many further files of a delivery the hash does not cover.
    pub(super) uncovered: usize,
}

/// Hashes a file, or the manifest of a folder.
///
/// # Errors
/// It cannot be read, or is a delivery that is not intact.
pub(super) fn hash(session: &mut Session<'_>, path: &Path) -> Result<MaterialHash, Failure> {
    let failed = |e: std::io::Error| Failure::error(format!("{}: cannot be read: {e}", path.display()));
    let mut file = File::open(path).map_err(failed)?;
    let metadata = file.metadata().map_err(failed)?;
    if metadata.is_dir() {
        let report = comity_offline::intake::intact(session.output, path)?;
        return Ok(MaterialHash {
            sha256: report.sha256(),
            bytes: report.bytes(),
            uncovered: report.uncovered().count(),
        });
    }
    let bar = session.output.progress_bar("hashing".to_owned(), metadata.len());
    let (mut hasher, mut bytes, mut buffer) = (Sha256::new(), 0_u64, vec![0; STEP_BYTES]);
    loop {
        let read = file.read(&mut buffer).map_err(failed)?;
        let Some(piece) = buffer.get(..read).filter(|piece| !piece.is_empty()) else { break };
        hasher.update(piece);
        bytes += read as u64;
        bar.set_position(bytes);
    }
    bar.finish_and_clear();
    Ok(MaterialHash { sha256: Hex32(hasher.finalize().into()), bytes, uncovered: 0 })
}
