//! Files that are compressed with gzip and replaced atomically. These functions block.

use std::fs::File;
use std::io::{self, BufReader, Read as _, Write as _};
use std::path::Path;

use comity_system::file::{self, NewFile};
use flate2::Compression;
use flate2::bufread::GzDecoder;
use flate2::write::GzEncoder;

/// Writes a file, and makes its folder if needed. After a crash or an error, the path has the old contents or the new ones.
pub(crate) fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let folder = file::folder_of(path);
    if !folder.is_dir() {
        std::fs::create_dir_all(folder)?;
        file::sync_folder_of(folder)?;
    }
    let mut packer =
        GzEncoder::new(NewFile::at(path.with_extension("partial"), file::ORDINARY)?, Compression::default());
    packer.write_all(bytes)?;
    packer.finish()?.keep(path)
}

/// Reads a file. It is an error if it has more than `max_bytes` when it is unpacked.
pub(crate) fn read(path: &Path, max_bytes: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    GzDecoder::new(BufReader::new(File::open(path)?)).take(max_bytes.saturating_add(1)).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > max_bytes {
        return Err(io::Error::new(io::ErrorKind::InvalidData, format!("more than {max_bytes} bytes")));
    }
    Ok(bytes)
}
