//! Reads the file of a bundle, which may be compressed with gzip.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use comity_core::values::canonical::Hex32;

/// The bytes of the bundle in a file, whatever its name.
pub(crate) fn open(path: &Path) -> io::Result<Box<dyn Read>> {
    Ok(comity_system::gzip::decompressing_reader(File::open(path)?)?)
}

/// The SHA-256 of a file as it is stored, by which the access log names an archive.
///
/// # Errors
/// The file cannot be read.
pub fn digest(path: &Path) -> io::Result<Hex32> {
    comity_core::sha256_of_reader(File::open(path)?).map(Hex32)
}

/// The bundles in a folder, in the order of their names. For archives that is the order of their leaves.
///
/// # Errors
/// The folder cannot be read.
pub fn in_folder(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = folder.read_dir()?.map(|entry| entry.map(|entry| entry.path())).collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| [".bundle", ".bundle.gz"].iter().any(|ending| path.to_string_lossy().ends_with(ending)));
    paths.sort();
    Ok(paths)
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::*;

    #[test]
    fn plain_and_compressed_files_read_the_same_and_a_cut_one_fails() {
        let folder = tempfile::tempdir().unwrap();
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(b"a bundle").unwrap();
        let compressed = encoder.finish().unwrap();
        let files = [("2.bundle", &b"a bundle"[..]), ("1.bundle.gz", &compressed[..]), ("3.part", &compressed[..15])];
        for (name, bytes) in files {
            std::fs::write(folder.path().join(name), bytes).unwrap();
        }
        let found = in_folder(folder.path()).unwrap();
        assert_eq!(found, ["1.bundle.gz", "2.bundle"].map(|name| folder.path().join(name)));
        for path in found {
            assert_eq!(io::read_to_string(open(&path).unwrap()).unwrap(), "a bundle");
        }
        assert!(io::read_to_string(open(&folder.path().join("3.part")).unwrap()).is_err());
    }
}
