//! Files that may be compressed, whatever their names.

use std::io::{self, BufRead, BufReader, Read};

use comity_core::text::unicode::in_utf_8;
use flate2::bufread::MultiGzDecoder;

const BUFFER_BYTES: usize = 64 * 1024;
/// The largest file in UTF-16, as some shells write it. It is converted in memory.
const UTF_16_MAX_BYTES: u64 = 1024 * 1024 * 1024;

/// Whether a file that begins so is compressed (RFC 1952).
pub fn is_gzip(start: &[u8]) -> bool {
    start.starts_with(&[0x1f, 0x8b])
}

/// The contents of a file, unpacked if it is compressed.
pub fn decompressing_reader(file: impl Read + 'static) -> io::Result<Box<dyn BufRead>> {
    let mut file = BufReader::with_capacity(BUFFER_BYTES, file);
    Ok(match is_gzip(file.fill_buf()?) {
        true => Box::new(BufReader::with_capacity(BUFFER_BYTES, MultiGzDecoder::new(file))),
        false => Box::new(file),
    })
}

/// The unpacked JSON of a file, in UTF-8. Its first byte says whether it has a byte order mark.
pub fn text_of(file: impl Read + 'static) -> io::Result<Box<dyn BufRead>> {
    let mut file = decompressing_reader(file)?;
    Ok(match file.fill_buf()? {
        [0xef, 0xbb, 0xbf, ..] => {
            file.consume(3);
            file
        }
        [0xfe | 0xff, ..] => {
            let mut bytes = Vec::new();
            if file.take(UTF_16_MAX_BYTES + 1).read_to_end(&mut bytes)? as u64 > UTF_16_MAX_BYTES {
                return Err(io::Error::other(format!(
                    "it is in UTF-16 and larger than {UTF_16_MAX_BYTES} bytes: convert it to UTF-8"
                )));
            }
            Box::new(io::Cursor::new(in_utf_8(bytes)))
        }
        _ => file,
    })
}
