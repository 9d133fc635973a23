//! Reads a ZIP file only if every byte of it has one meaning. The numbers are sections of PKWARE's APPNOTE.TXT.
//!
//! Libraries forgive much, and each in its own way. A court must unpack the files that were checked, with any program.
//!
//! INVARIANT: the file is its entries from offset 0, then their directory, then its end, with nothing between them. So
//! a program that unpacks by the directory gets the same files as one that reads from the beginning.

use flate2::{Crc, Decompress, FlushDecompress, Status};

const LOCAL_HEADER: &[u8] = b"PK\x03\x04";
const DESCRIPTOR: &[u8] = b"PK\x07\x08";
const DIRECTORY_HEADER: &[u8] = b"PK\x01\x02";
const ZIP64_END: &[u8] = b"PK\x06\x06";
const ZIP64_LOCATOR: &[u8] = b"PK\x06\x07";
const END: &[u8] = b"PK\x05\x06";
const ZIP64_END_BYTES: usize = 56;
const ZIP64_LOCATOR_BYTES: usize = 20;
const END_BYTES: usize = 22;

/// A field with all its bits set has its value in a record of ZIP64.
const ELSEWHERE_16: u64 = u16::MAX as u64;
const ELSEWHERE_32: u64 = u32::MAX as u64;

const STORED: u64 = 0;
const DEFLATED: u64 = 8;
/// Programs skip a file that needs more than ZIP64 (4.4.3).
const VERSION_MAX: u64 = 45;
/// MS-DOS, Unix, NTFS by two numberings, VFAT and macOS (4.4.2). Other systems have other attributes.
const SYSTEMS: [u64; 6] = [0, 3, 10, 11, 14, 19];

/// The flags (4.4.4). The first two only say how hard the packer has tried.
const DEFLATE_OPTIONS: u64 = 0b110;
const HAS_DESCRIPTOR: u64 = 1 << 3;
const IS_UTF_8: u64 = 1 << 11;

/// Attributes of MS-DOS and Windows, and the types of Unix (4.4.15).
const DOS_FOLDER: u64 = 0x10;
const DOS_LABEL_OR_LINK: u64 = 0x08 | 0x400;
const UNIX_TYPE: u64 = 0o170_000;
const UNIX_FILE: u64 = 0o100_000;
const UNIX_FOLDER: u64 = 0o040_000;

/// Extra fields (4.5, 4.6).
const ZIP64_FIELD: u64 = 0x0001;
const UNICODE_PATH: u64 = 0x7075;
const WINDOWS_TIMES: u64 = 0x000a;
const UNIX_TIMES: u64 = 0x5455;
/// Those with only times and owners, and the mark of `jar`. Any other may rename a file, or make it a link.
const HARMLESS_FIELDS: [u64; 6] = [WINDOWS_TIMES, UNIX_TIMES, 0x5855, 0x7855, 0x7875, 0xcafe];
const HARMLESS_FIELD_MAX_BYTES: usize = 32;

/// The upper half of code page 437, in which a name is that is not UTF-8 (appendix D).
const CODE_PAGE_437: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀\
    αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}";

/// Why programs may not all unpack the same files from it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Ambiguity {
    #[error("it is no ZIP file, or it is cut off, or a comment or other bytes follow its table of contents")]
    End,
    #[error("it has bytes that belong to no file in its table of contents")]
    StrayBytes,
    #[error("the header of a file contradicts the table of contents")]
    Headers,
    #[error("a file has a comment, or a field that can rename it or stop an unpacker")]
    Fields,
    #[error("its names have both slashes and backslashes")]
    Separators,
    #[error("a file is encrypted, or is compressed in a way that not every program reads")]
    Method,
    #[error("a file is a link, or of another special kind")]
    Kind,
    #[error("a file does not have its stated size or checksum")]
    Contents,
}

/// A file or a folder.
#[derive(Debug)]
pub(crate) struct Entry<'a> {
    /// With `/` between its parts, and at the end of a folder.
    pub(crate) name: String,
    /// Unpacked.
    pub(crate) size: u64,
    crc: u64,
    is_deflated: bool,
    data: &'a [u8],
}

/// What a local header and a header of the directory both have (4.3.7, 4.3.12).
struct Header<'a> {
    flags: u64,
    method: u64,
    modified: u64,
    crc: u64,
    packed_size: u64,
    size: u64,
    name: &'a [u8],
    /// The rest of its field of ZIP64, if it has one.
    zip64: Option<Reader<'a>>,
}

/// Bytes that are read from the front. Numbers are little-endian.
#[derive(Clone, Copy)]
struct Reader<'a>(&'a [u8]);

/// All entries, in the order of their data.
pub(crate) fn entries(file: &[u8]) -> Result<Vec<Entry<'_>>, Ambiguity> {
    let (data, mut directory, count) = split_by_end(file).ok_or(Ambiguity::End)??;
    let mut headers = Vec::new();
    while !directory.0.is_empty() {
        headers.push(directory_header(&mut directory)?);
    }
    ensure(headers.len() as u64 == count, Ambiguity::StrayBytes)?;
    let has = |separator: u8| headers.iter().any(|(_, header)| header.name.contains(&separator));
    ensure(!(has(b'/') && has(b'\\')), Ambiguity::Separators)?;
    headers.sort_by_key(|(offset, _)| *offset);
    let mut rest = data;
    let mut entries = Vec::with_capacity(headers.len());
    for (offset, header) in headers {
        ensure(offset == (data.0.len() - rest.0.len()) as u64, Ambiguity::StrayBytes)?;
        entries.push(local_entry(&mut rest, &header)?);
    }
    ensure(rest.0.is_empty(), Ambiguity::StrayBytes)?;
    Ok(entries)
}

/// The bytes of the entries, those of the directory, and its number of headers (4.3.14 to 4.3.16). `None` if the file
/// does not finish with these records.
fn split_by_end(file: &[u8]) -> Option<Result<(Reader<'_>, Reader<'_>, u64), Ambiguity>> {
    let (mut before, mut end) = split_off(file, END_BYTES)?;
    end.skip(END)?;
    // Two numbers of disks, the headers on this disk and on all, and the size and the offset of the directory.
    let widths = [2, 2, 2, 2, 4, 4];
    let mut values = end.numbers(widths)?;
    end.skip(&[0, 0])?;
    if let Some((rest, mut locator)) = split_off(before, ZIP64_LOCATOR_BYTES)
        && locator.skip(ZIP64_LOCATOR).is_some()
    {
        let (rest, mut end) = split_off(rest, ZIP64_END_BYTES)?;
        end.skip(ZIP64_END)?;
        let [length, _versions] = end.numbers([8, 4])?;
        let wide = end.numbers([4, 4, 8, 8, 8, 8])?;
        let agrees = |((short, width), wide): ((u64, usize), u64)| {
            short == wide || short == if width == 2 { ELSEWHERE_16 } else { ELSEWHERE_32 }
        };
        let is_located = locator.numbers([4, 8, 4])? == [0, rest.len() as u64, 1];
        // The length leaves out the signature and itself.
        if length != ZIP64_END_BYTES as u64 - 12 || !is_located || !values.into_iter().zip(widths).zip(wide).all(agrees)
        {
            return Some(Err(Ambiguity::StrayBytes));
        }
        before = rest;
        values = wide;
    }
    let [0, 0, on_this_disk, count, size, offset] = values else { return None };
    let parts = usize::try_from(offset).ok().and_then(|offset| before.split_at_checked(offset));
    let parts = parts.filter(|(_, directory)| directory.len() as u64 == size && on_this_disk == count);
    Some(parts.map(|(data, directory)| (Reader(data), Reader(directory), count)).ok_or(Ambiguity::StrayBytes))
}

fn split_off(bytes: &[u8], last: usize) -> Option<(&[u8], Reader<'_>)> {
    let (before, last) = bytes.split_at_checked(bytes.len().checked_sub(last)?)?;
    Some((before, Reader(last)))
}

/// The next header of the directory, after the offset of its entry.
fn directory_header<'a>(directory: &mut Reader<'a>) -> Result<(u64, Header<'a>), Ambiguity> {
    directory.skip(DIRECTORY_HEADER).ok_or(Ambiguity::StrayBytes)?;
    let [_version, system] = directory.numbers([1, 1]).ok_or(Ambiguity::StrayBytes)?;
    let common = directory.numbers(COMMON_WIDTHS).ok_or(Ambiguity::StrayBytes)?;
    let [comment_bytes, disk, _is_text, attributes, offset] =
        directory.numbers([2, 2, 2, 4, 4]).ok_or(Ambiguity::StrayBytes)?;
    ensure(comment_bytes == 0 && disk == 0, Ambiguity::Fields)?;
    let mut header = Header::read(common, directory)?;
    let offset = header.widened(offset)?;
    ensure(header.zip64.is_none_or(|rest| rest.0.is_empty()), Ambiguity::Fields)?;

    let is_folder = header.name()?.ends_with('/');
    let unix_type = (attributes >> 16) & UNIX_TYPE;
    let has_its_type = unix_type == 0 || unix_type == if is_folder { UNIX_FOLDER } else { UNIX_FILE };
    let is_plain = attributes & DOS_LABEL_OR_LINK == 0 && (is_folder || attributes & DOS_FOLDER == 0);
    ensure(SYSTEMS.contains(&system) && has_its_type && is_plain, Ambiguity::Kind)?;
    ensure(!is_folder || header.size == 0, Ambiguity::Kind)?;
    Ok((offset, header))
}

/// The next local header with its data, and with the descriptor after that if it has one (4.3.9).
fn local_entry<'a>(rest: &mut Reader<'a>, listed: &Header<'_>) -> Result<Entry<'a>, Ambiguity> {
    rest.skip(LOCAL_HEADER).ok_or(Ambiguity::StrayBytes)?;
    let common = rest.numbers(COMMON_WIDTHS).ok_or(Ambiguity::Headers)?;
    let local = Header::read(common, rest)?;
    // Some programs prefer the sizes of ZIP64 even where the header has its own.
    let mut spare = local.zip64.unwrap_or(Reader(&[]));
    let is_spare_same = spare.0.is_empty()
        || spare.numbers([8, 8]).is_some_and(|it| it == [0, 0] || it == [listed.size, listed.packed_size]);
    ensure(is_spare_same, Ambiguity::Headers)?;
    let described = |it: &Header<'_>| (it.flags, it.method, it.modified);
    ensure(local.name == listed.name && described(&local) == described(listed), Ambiguity::Headers)?;
    let data = rest.take(listed.packed_size).ok_or(Ambiguity::Headers)?;

    let measures = |it: &Header<'_>| [it.crc, it.packed_size, it.size];
    if listed.flags & HAS_DESCRIPTOR == 0 {
        ensure(measures(&local) == measures(listed), Ambiguity::Headers)?;
    } else {
        let is_open_or_same =
            measures(&local).into_iter().zip(measures(listed)).all(|(local, it)| local == 0 || local == it);
        // With ZIP64 a descriptor has wider sizes, which `jar` expects only of a file beyond 4 GiB.
        ensure(local.zip64.is_none(), Ambiguity::Fields)?;
        let descriptor = rest.skip(DESCRIPTOR).and_then(|()| rest.numbers([4, 4, 4]));
        ensure(is_open_or_same && descriptor == Some(measures(listed)), Ambiguity::Headers)?;
    }
    Ok(Entry { name: listed.name()?, size: listed.size, crc: listed.crc, is_deflated: listed.method == DEFLATED, data })
}

/// The version and the system that are needed, flags, method, time, checksum, both sizes, and the lengths of the name
/// and of the extra fields.
const COMMON_WIDTHS: [usize; 10] = [1, 1, 2, 2, 4, 4, 4, 4, 2, 2];

impl<'a> Header<'a> {
    /// `rest` begins with the name.
    fn read(common: [u64; 10], rest: &mut Reader<'a>) -> Result<Self, Ambiguity> {
        let [version, system, flags, method, modified, crc, packed_size, size, name_bytes, fields_bytes] = common;
        let has_known_flags = flags & !(DEFLATE_OPTIONS | HAS_DESCRIPTOR | IS_UTF_8) == 0;
        let is_readable = version <= VERSION_MAX && SYSTEMS.contains(&system) && [STORED, DEFLATED].contains(&method);
        ensure(has_known_flags && is_readable, Ambiguity::Method)?;
        let name = rest.take(name_bytes).ok_or(Ambiguity::Headers)?;
        let mut header = Self { flags, method, modified, crc, packed_size, size, name, zip64: None };

        let mut fields = Reader(rest.take(fields_bytes).ok_or(Ambiguity::Headers)?);
        let mut ids = Vec::new();
        while !fields.0.is_empty() {
            let [id, length] = fields.numbers([2, 2]).ok_or(Ambiguity::Fields)?;
            let field = fields.take(length).ok_or(Ambiguity::Fields)?;
            ensure(!ids.contains(&id) && header.accepts(id, field)?, Ambiguity::Fields)?;
            ids.push(id);
            if id == ZIP64_FIELD {
                header.zip64 = Some(Reader(field));
            }
        }
        header.size = header.widened(size)?;
        header.packed_size = header.widened(packed_size)?;
        Ok(header)
    }

    fn accepts(&self, id: u64, field: &[u8]) -> Result<bool, Ambiguity> {
        if id == UNICODE_PATH {
            // A version and a checksum come before the name.
            let path = field.get(5..).and_then(|path| str::from_utf8(path).ok());
            return Ok(path.map(with_slashes) == Some(self.name()?));
        }
        let is_known = id == ZIP64_FIELD || HARMLESS_FIELDS.contains(&id);
        Ok(is_known && field.len() <= HARMLESS_FIELD_MAX_BYTES && !is_before_1970(id, field))
    }

    /// A value of 32 bits, or the next one of ZIP64 that stands for it (4.5.3).
    fn widened(&mut self, value: u64) -> Result<u64, Ambiguity> {
        if value != ELSEWHERE_32 {
            return Ok(value);
        }
        self.zip64.as_mut().and_then(|field| field.number(8)).ok_or(Ambiguity::Headers)
    }

    /// `zip` writes UTF-8 without saying so.
    fn name(&self) -> Result<String, Ambiguity> {
        // Most programs end a name there.
        ensure(!self.name.contains(&0), Ambiguity::Fields)?;
        if let Ok(name) = str::from_utf8(self.name) {
            return Ok(with_slashes(name));
        }
        ensure(self.flags & IS_UTF_8 == 0, Ambiguity::Headers)?;
        let character = |byte: &u8| match byte.checked_sub(0x80) {
            Some(at) => CODE_PAGE_437.chars().nth(at.into()),
            None => Some(char::from(*byte)),
        };
        Ok(with_slashes(&self.name.iter().filter_map(character).collect::<String>()))
    }
}

/// Whether a field dates a file so early that `jar` stops there. The time of the last change comes first in both.
fn is_before_1970(id: u64, field: &[u8]) -> bool {
    /// Windows counts tenths of microseconds since 1601.
    const EPOCH_ON_WINDOWS: i64 = 116_444_736_000_000_000;
    match id {
        UNIX_TIMES => Reader(field).numbers([1, 4]).is_some_and(|[_flags, time]| time > i32::MAX as u64),
        WINDOWS_TIMES => {
            Reader(field).numbers([8, 8]).is_some_and(|[_tags, time]| time.cast_signed() < EPOCH_ON_WINDOWS)
        }
        _ => false,
    }
}

/// Windows PowerShell writes backslashes.
fn with_slashes(name: &str) -> String {
    name.replace('\\', "/")
}

impl Entry<'_> {
    /// `contents` must be empty, and have room for one byte more than the entry's size.
    pub(crate) fn unpack_into(&self, contents: &mut Vec<u8>) -> Result<(), Ambiguity> {
        if self.is_deflated {
            let mut inflater = Decompress::new(false);
            let status = inflater.decompress_vec(self.data, contents, FlushDecompress::Finish);
            // A program that reads from the beginning looks for the next file where the stream ends.
            let ends_with_data =
                matches!(status, Ok(Status::StreamEnd)) && inflater.total_in() == self.data.len() as u64;
            ensure(ends_with_data, Ambiguity::Contents)?;
        } else {
            ensure(self.data.len() as u64 == self.size, Ambiguity::Contents)?;
            contents.extend_from_slice(self.data);
        }
        let mut crc = Crc::new();
        crc.update(contents);
        ensure(contents.len() as u64 == self.size && u64::from(crc.sum()) == self.crc, Ambiguity::Contents)
    }
}

impl<'a> Reader<'a> {
    fn take(&mut self, bytes: u64) -> Option<&'a [u8]> {
        self.0.split_off(..usize::try_from(bytes).ok()?)
    }

    /// `None` unless these bytes come next.
    fn skip(&mut self, expected: &[u8]) -> Option<()> {
        self.0 = self.0.strip_prefix(expected)?;
        Some(())
    }

    fn number(&mut self, width: usize) -> Option<u64> {
        Some(self.0.split_off(..width)?.iter().rev().fold(0, |number, byte| (number << 8) | u64::from(*byte)))
    }

    fn numbers<const N: usize>(&mut self, widths: [usize; N]) -> Option<[u64; N]> {
        let mut numbers = [0; N];
        for (number, width) in numbers.iter_mut().zip(widths) {
            *number = self.number(width)?;
        }
        Some(numbers)
    }
}

const fn ensure(holds: bool, otherwise: Ambiguity) -> Result<(), Ambiguity> {
    if holds { Ok(()) } else { Err(otherwise) }
}

#[cfg(test)]
mod tests;
