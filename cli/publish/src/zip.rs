//! Writes reproducible ZIP archives (APPNOTE.TXT 6.3.10). All parts are dated 1980-01-01, the earliest date in ZIP.

use std::io::{self, Write as _};

use crate::pieces::{Out, Part};

/// 1980-01-01, as MS-DOS writes dates.
const DATE: u16 = 0x0021;
/// Version 2.0, which every reader knows.
const VERSION: u16 = 20;
/// Names are UTF-8.
const FLAGS: u16 = 0x0800;

const STORED: u16 = 0;
const DEFLATED: u16 = 8;

/// The metadata of a part.
pub(crate) struct PartMetadata {
    pub(crate) is_deflated: bool,
    pub(crate) crc32: u32,
    /// The size in the archive.
    pub(crate) size: u64,
    /// The size before compression.
    pub(crate) text_size: u64,
}

/// Writes an archive part by part.
pub(crate) struct Archive<'a, 'o> {
    pub(crate) out: &'a mut Out<'o>,
    directory: Vec<u8>,
    parts: u16,
    written: u32,
}

impl<'a, 'o> Archive<'a, 'o> {
    pub(crate) fn new(out: &'a mut Out<'o>) -> Self {
        Self { out, directory: Vec::new(), parts: 0, written: 0 }
    }

    pub(crate) fn part(&mut self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let (crc32, size) = (crc32fast::hash(bytes), bytes.len() as u64);
        self.begin(name, &PartMetadata { is_deflated: false, crc32, size, text_size: size })?;
        self.write(bytes)
    }

    /// A part that begins with `head` and ends with `tail`. The last piece can be reused only if `is_cut` is false.
    pub(crate) fn part_in_pieces(
        &mut self,
        name: &str,
        about: &PartMetadata,
        [head, tail]: [&[u8]; 2],
        pieces: Vec<Part>,
        is_cut: bool,
    ) -> io::Result<()> {
        self.begin(name, about)?;
        self.write(head)?;
        let last = pieces.len();
        for (piece, number) in pieces.into_iter().zip(1..) {
            self.count(piece.size())?;
            self.out.put(piece, !is_cut || number < last, None)?;
        }
        self.write(tail)
    }

    fn begin(&mut self, name: &str, about: &PartMetadata) -> io::Result<()> {
        let sizes = [about.size, about.text_size].map(u32::try_from);
        let [Ok(size), Ok(text_size)] = sizes else { return Err(too_large()) };
        let name_size = u16::try_from(name.len()).map_err(|_| too_large())?;
        // The fields that the local header and the directory share: flags, method, time, date, checksum, sizes, lengths of name and extras.
        let mut common = Vec::with_capacity(26);
        let method = if about.is_deflated { DEFLATED } else { STORED };
        for short in [VERSION, FLAGS, method, 0, DATE] {
            common.extend(short.to_le_bytes());
        }
        for long in [about.crc32, size, text_size] {
            common.extend(long.to_le_bytes());
        }
        common.extend(name_size.to_le_bytes());
        common.extend(0_u16.to_le_bytes());

        self.directory.extend(b"PK\x01\x02");
        self.directory.extend(VERSION.to_le_bytes());
        self.directory.extend(&common);
        // No comment, the first disk, no attributes.
        self.directory.extend([0; 10]);
        self.directory.extend(self.written.to_le_bytes());
        self.directory.extend(name.as_bytes());
        self.parts = self.parts.checked_add(1).ok_or_else(too_large)?;

        [b"PK\x03\x04", common.as_slice(), name.as_bytes()].into_iter().try_for_each(|piece| self.write(piece))
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.count(bytes.len() as u64)?;
        self.out.write_all(bytes)
    }

    fn count(&mut self, size: u64) -> io::Result<()> {
        let written = u32::try_from(size).ok().and_then(|size| self.written.checked_add(size));
        self.written = written.ok_or_else(too_large)?;
        Ok(())
    }

    pub(crate) fn finish(self) -> io::Result<()> {
        let size = u32::try_from(self.directory.len()).map_err(|_| too_large())?;
        self.out.write_all(&self.directory)?;
        self.out.write_all(b"PK\x05\x06\0\0\0\0")?;
        for short in [self.parts, self.parts] {
            self.out.write_all(&short.to_le_bytes())?;
        }
        for long in [size, self.written] {
            self.out.write_all(&long.to_le_bytes())?;
        }
        self.out.write_all(&[0, 0])
    }
}

fn too_large() -> io::Error {
    io::Error::new(io::ErrorKind::FileTooLarge, "a workbook holds at most 4 GiB")
}
