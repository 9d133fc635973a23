//! Compound files (MS-CFB), the container of old Excel files: streams of bytes in chained sectors.

use crate::input::COMPOUND_FILE;

/// Shorter streams are stored in small sectors inside another stream.
const SMALL_BELOW_BYTES: usize = 4096;
const SMALL_SECTOR_BYTES: usize = 64;
/// From this offset to its end, the header lists the first sectors of the sector table.
const TABLE_AT: usize = 76;
const HEADER_BYTES: usize = 512;
/// Greater numbers are not sectors: they end a chain.
const LAST_SECTOR: u32 = 0xFFFF_FFFA;
const ENTRY_BYTES: usize = 128;
/// The entry of the stream that holds the small sectors.
const ROOT: u8 = 5;
const STREAM: u8 = 2;

pub(super) fn looks_like(start: &[u8]) -> bool {
    start.starts_with(COMPOUND_FILE)
}

/// The stream of that name. `None` if there is none, or the file is damaged. A stream is never longer than the file, however its sectors are chained.
pub(super) fn stream(file: &[u8], name: &str) -> Option<Vec<u8>> {
    let sector_bytes = match u16_at(file, 30)? {
        9 => 512,
        12 => 4096,
        _ => return None,
    };
    let sectors = Sectors { bytes: file.get(sector_bytes..)?, size: sector_bytes, next: Vec::new() };
    let sectors = Sectors { next: table(file, &sectors)?, ..sectors };
    let entries = sectors.chain(u32_at(file, 48)?, file.len())?;
    let entry = |fits: &dyn Fn(&[u8]) -> bool| entries.as_chunks::<ENTRY_BYTES>().0.iter().find(|entry| fits(*entry));
    let place = |entry: &[u8]| Some((u32_at(entry, 116)?, usize::try_from(u32_at(entry, 120)?).ok()?));
    let (start, bytes) = place(entry(&|entry| entry.get(66) == Some(&STREAM) && has_name(entry, name))?)?;
    if bytes >= SMALL_BELOW_BYTES {
        return sectors.chain(start, bytes);
    }
    let (root, root_bytes) = place(entry(&|entry| entry.get(66) == Some(&ROOT))?)?;
    let held = sectors.chain(root, root_bytes)?;
    let next = numbers(&sectors.chain(u32_at(file, 60)?, file.len())?).collect();
    Sectors { bytes: &held, size: SMALL_SECTOR_BYTES, next }.chain(start, bytes)
}

/// The sector table, which gives the next sector for each one.
fn table(file: &[u8], sectors: &Sectors<'_>) -> Option<Vec<u32>> {
    let most = sectors.bytes.len() / sectors.size + 1;
    let mut parts: Vec<u32> = numbers(file.get(TABLE_AT..HEADER_BYTES)?).collect();
    // A large file lists the rest in extra sectors. Each ends with the number of the next.
    let mut more = u32_at(file, 68)?;
    while more < LAST_SECTOR && parts.len() < most {
        parts.extend(numbers(sectors.get(more)?));
        more = parts.pop()?;
    }
    let mut next = Vec::new();
    for part in parts.into_iter().filter(|part| *part < LAST_SECTOR) {
        if next.len() >= most {
            break;
        }
        next.extend(numbers(sectors.get(part)?));
    }
    Some(next)
}

struct Sectors<'a> {
    bytes: &'a [u8],
    size: usize,
    next: Vec<u32>,
}

impl<'a> Sectors<'a> {
    /// A sector. The last of a file may be cut.
    fn get(&self, number: u32) -> Option<&'a [u8]> {
        let start = usize::try_from(number).ok()?.checked_mul(self.size)?;
        let rest = self.bytes.get(start..).filter(|rest| !rest.is_empty())?;
        Some(rest.get(..self.size).unwrap_or(rest))
    }

    /// The bytes of a chain of sectors, up to this length. It is never longer than the file, because a chain may be a cycle.
    fn chain(&self, first: u32, bytes: usize) -> Option<Vec<u8>> {
        let bytes = bytes.min(self.bytes.len());
        let (mut found, mut number) = (Vec::new(), first);
        while found.len() < bytes && number < LAST_SECTOR {
            found.extend(self.get(number)?);
            number = *self.next.get(usize::try_from(number).ok()?)?;
        }
        found.truncate(bytes);
        Some(found)
    }
}

/// Whether an entry has this name. The name is UTF-16, and its length is in the two bytes after its field.
fn has_name(entry: &[u8], name: &str) -> bool {
    let name: Vec<u8> = name.encode_utf16().chain([0]).flat_map(u16::to_le_bytes).collect();
    let length = u16_at(entry, 64).map(usize::from);
    length == Some(name.len()) && entry.get(..name.len()).is_some_and(|stated| stated.eq_ignore_ascii_case(&name))
}

fn numbers(bytes: &[u8]) -> impl Iterator<Item = u32> {
    bytes.as_chunks().0.iter().copied().map(u32::from_le_bytes)
}

pub(super) fn u16_at(bytes: &[u8], at: usize) -> Option<u16> {
    bytes.get(at..)?.first_chunk().copied().map(u16::from_le_bytes)
}

pub(super) fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk().copied().map(u32::from_le_bytes)
}
