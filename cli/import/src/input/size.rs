//! The limit for what a packed file unpacks to. It is checked before the file is read, because parsing takes far longer than unpacking.

use std::io::{BufRead as _, BufReader};
use std::path::Path;

use comity_system::fs::File;
use flate2::read::MultiGzDecoder;

use super::counted::{CHUNK_BYTES, CountingFile, Progress};
use crate::error::{ImportError, UNPACKED_MAX_BYTES, UNPACKED_MAX_TIMES};

/// Up to this size it does not matter how well a file is packed.
const SMALL_BYTES: u64 = 64 * 1024 * 1024;

/// Refuses a file of which `packed_bytes` unpack to too much.
pub(super) fn check(file: &Path, packed_bytes: u64, unpacked_bytes: u64) -> Result<(), ImportError> {
    if unpacked_bytes > packed_bytes.saturating_mul(UNPACKED_MAX_TIMES).clamp(SMALL_BYTES, UNPACKED_MAX_BYTES) {
        return Err(ImportError::TooLarge { file: file.to_owned() });
    }
    Ok(())
}

/// A gzip file does not say its size beyond 4 GiB, so it is unpacked once, until it is over the limit.
pub(super) fn check_gzip(path: &Path) -> Result<(), ImportError> {
    let file = File::open(path).map_err(|source| ImportError::Read { file: path.to_owned(), source })?;
    let packed = Progress::default();
    let mut reader = BufReader::with_capacity(CHUNK_BYTES, MultiGzDecoder::new(CountingFile::new(file, &packed)));
    let mut unpacked_bytes = 0;
    // The importer reports a damaged file, with the line.
    while let Ok(read @ 1..) = reader.fill_buf().map(<[u8]>::len) {
        reader.consume(read);
        unpacked_bytes += read as u64;
        check(path, packed.bytes(), unpacked_bytes)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use super::*;
    use crate::testing::import;

    const MIB: u64 = 1024 * 1024;

    fn gzip(content: &[u8]) -> Vec<u8> {
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::best());
        encoder.write_all(content).unwrap();
        encoder.finish().unwrap()
    }

    #[test]
    fn the_largest_lists_are_within_the_limit() {
        for (packed, unpacked, fits) in
            [(7, 110, true), (3, 500, true), (0, 64, true), (22, 6_144, false), (1, 201, false), (100, 1_025, false)]
        {
            assert_eq!(check(Path::new("x"), packed * MIB, unpacked * MIB).is_ok(), fits, "{packed} to {unpacked}");
        }
    }

    #[test]
    fn a_gzip_that_unpacks_to_too_much_is_refused() {
        let list = gzip(br#"{"id": "a", "schema": "Person", "target": true, "properties": {"name": ["Ola Brekkan"]}}"#);
        assert_eq!(import("ftm", &list).unwrap().1.records, 1);
        let told =
            import("ftm", [list.clone(), gzip(&vec![b'\n'; MIB as usize]).repeat(6 * 1024)].concat()).unwrap_err();
        assert!(told.contains("unpacks to more than 1 GiB, or to more than 200 times its size"), "{told}");
        let told = import("ftm", gzip(&list)).unwrap_err();
        assert!(told.contains("packed twice"), "{told}");
    }
}
