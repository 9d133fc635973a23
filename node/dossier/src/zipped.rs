//! A dossier as one ZIP file. It is read in memory, so a check leaves no classified file behind.

use std::collections::BTreeMap;
use std::io::{self, Cursor, Read as _, Write as _};

use comity_core::bag::{PayloadFile, tag_files};
use zip::result::ZipError;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::contents::STATEMENT;

/// Packed, and also unpacked.
pub const ZIP_MAX_BYTES: u64 = 1024 * 1024 * 1024;
const PAYLOAD: &str = "data/";
/// The sizes of the headers without their names, from APPNOTE.TXT 4.3.7 and 4.3.12.
const LOCAL_HEADER_BYTES: usize = 30;
const CENTRAL_HEADER_BYTES: usize = 46;

/// A bag with this payload.
pub fn zipped(payload: &[(String, Vec<u8>)]) -> io::Result<Vec<u8>> {
    let described = Vec::from_iter(payload.iter().map(|(name, bytes)| PayloadFile::of(name, bytes)));
    let tags = tag_files(&described, Vec::new());
    let tags = tags.iter().map(|(name, text)| ((*name).to_owned(), text.as_bytes()));
    archive(tags.chain(payload.iter().map(|(name, bytes)| (format!("{PAYLOAD}{name}"), bytes.as_slice()))))
}

fn archive<'a>(files: impl Iterator<Item = (String, &'a [u8])>) -> io::Result<Vec<u8>> {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        writer.start_file(name, SimpleFileOptions::default().unix_permissions(0o600))?;
        writer.write_all(bytes)?;
    }
    Ok(writer.finish()?.into_inner())
}

#[derive(Debug, thiserror::Error)]
pub enum UnreadableZip {
    #[error("it is neither a folder nor a readable ZIP file ({0})")]
    Invalid(#[from] ZipError),
    #[error("it has a name twice, so programs can unpack different files from it")]
    Doubled,
    #[error("{0:?} is a link, or would be unpacked outside the dossier")]
    Escaping(String),
    #[error("its table of contents does not match what it contains")]
    Inconsistent,
    #[error("it has more than 1 GiB: unpack it, and check the folder")]
    TooLarge,
    #[error("there is too little memory for it: unpack it, and check the folder")]
    NoMemory,
}

/// Whether a ZIP file is meant to be a dossier, by the names in it. It may be a damaged one.
pub fn is_zipped_dossier(file: impl io::Read + io::Seek) -> bool {
    let is_of_dossier = |name: &str| ["bagit.txt", STATEMENT].iter().any(|last| name.ends_with(last));
    ZipArchive::new(file).is_ok_and(|archive| archive.file_names().any(is_of_dossier))
}

/// The bag in a ZIP file, at its top or in its only folder.
#[derive(Debug, Default)]
pub struct Unzipped {
    /// By their names below `data`.
    pub payload: BTreeMap<String, Vec<u8>>,
    /// All other files.
    pub tags: Vec<PayloadFile>,
}

impl Unzipped {
    pub fn read(bytes: &[u8]) -> Result<Self, UnreadableZip> {
        let files = files_in(bytes)?;
        let first_folder = files.keys().next().and_then(|name| name.split_inclusive('/').next());
        let has_all = |folder: &&str| folder.ends_with('/') && files.keys().all(|name| name.starts_with(folder));
        let top = first_folder.filter(has_all).unwrap_or_default().to_owned();
        let mut bag = Self::default();
        for (name, contents) in files {
            let name = name.strip_prefix(&top).unwrap_or(&name);
            match name.strip_prefix(PAYLOAD) {
                Some(name) => drop(bag.payload.insert(name.to_owned(), contents)),
                None => bag.tags.push(PayloadFile::of(name, &contents)),
            }
        }
        Ok(bag)
    }
}

/// INVARIANT: a program that unpacks by the central directory gets these files, and so does one that reads the local
/// headers from the beginning.
fn files_in(bytes: &[u8]) -> Result<BTreeMap<String, Vec<u8>>, UnreadableZip> {
    let mut archive = ZipArchive::new(Cursor::new(bytes))?;
    let directory = archive.central_directory_start();
    // The library keeps only the last of two equal names.
    if central_headers(bytes_from(bytes, directory)) != archive.len() {
        return Err(UnreadableZip::Doubled);
    }
    let mut files = BTreeMap::new();
    let mut spans = vec![(0, 0), (directory, directory)];
    let mut room = ZIP_MAX_BYTES;
    for index in 0..archive.len() {
        let file = archive.by_index(index)?;
        // Windows PowerShell writes backslashes.
        let name = str::from_utf8(file.name_raw()).unwrap_or(file.name()).replace('\\', "/");
        if file.is_symlink() || escapes(&name) {
            return Err(UnreadableZip::Escaping(name));
        }
        if local_name(bytes_from(bytes, file.header_start())) != Some(file.name_raw()) {
            return Err(UnreadableZip::Inconsistent);
        }
        let end = file.data_start().unwrap_or_default().saturating_add(file.compressed_size());
        spans.push((file.header_start(), end));
        let size = file.size();
        room = room.checked_sub(size).ok_or(UnreadableZip::TooLarge)?;
        let mut contents = Vec::new();
        contents.try_reserve_exact(size as usize).map_err(|_| UnreadableZip::NoMemory)?;
        if file.take(size + 1).read_to_end(&mut contents).map_err(ZipError::Io)? as u64 != size {
            return Err(UnreadableZip::Inconsistent);
        }
        let is_folder = name.ends_with('/') && contents.is_empty();
        if !is_folder && files.insert(name, contents).is_some() {
            return Err(UnreadableZip::Doubled);
        }
    }
    spans.sort_unstable();
    // A data descriptor fits between two files, and a file that the directory hides does not.
    let mut gaps = spans.iter().zip(spans.iter().skip(1)).map(|((_, end), (next, _))| next.checked_sub(*end));
    if gaps.any(|gap| gap.is_none_or(|gap| gap >= LOCAL_HEADER_BYTES as u64)) {
        return Err(UnreadableZip::Inconsistent);
    }
    Ok(files)
}

fn escapes(name: &str) -> bool {
    // Windows ignores dots and spaces at the end of a name, and takes `C:` for a drive.
    let mut parts = name.strip_suffix('/').unwrap_or(name).split('/');
    parts.clone().any(|part| part.trim_matches(['.', ' ']).is_empty())
        || parts.next().is_some_and(|it| it.contains(':'))
}

fn bytes_from(bytes: &[u8], start: u64) -> &[u8] {
    usize::try_from(start).ok().and_then(|start| bytes.get(start..)).unwrap_or_default()
}

/// The number of records in a central directory.
fn central_headers(mut directory: &[u8]) -> usize {
    let mut count = 0;
    while directory.starts_with(b"PK\x01\x02") {
        // Those of the name, the extra field and the comment.
        let lengths: usize = [28, 30, 32].into_iter().filter_map(|at| length_at(directory, at)).sum();
        directory = directory.get(CENTRAL_HEADER_BYTES + lengths..).unwrap_or_default();
        count += 1;
    }
    count
}

fn local_name(header: &[u8]) -> Option<&[u8]> {
    header.get(LOCAL_HEADER_BYTES..LOCAL_HEADER_BYTES + length_at(header, 26)?)
}

fn length_at(header: &[u8], at: usize) -> Option<usize> {
    Some(u16::from_le_bytes(*header.get(at..)?.first_chunk()?).into())
}

#[cfg(test)]
mod tests {
    use comity_core::bag::tag_unlike_a_new_bags;

    use super::*;

    fn with_names(names: &[&str]) -> Vec<u8> {
        archive(names.iter().map(|name| ((*name).to_owned(), b"text".as_slice()))).unwrap()
    }

    /// Renames `data/b` to `data/a` in the first header that has it.
    fn rename(bytes: &mut [u8]) {
        let at = bytes.windows(6).position(|name| name == b"data/b").unwrap();
        bytes[at + 5] = b'a';
    }

    #[test]
    fn a_bag_is_read_as_it_was_written_and_a_changed_byte_never_gives_another() {
        let payload = [("exhibits/001.json".to_owned(), b"{}".to_vec())];
        let bytes = zipped(&payload).unwrap();
        let bag = Unzipped::read(&bytes).unwrap();
        assert_eq!(bag.payload, payload.into());
        assert_eq!(tag_unlike_a_new_bags(&[PayloadFile::of("exhibits/001.json", b"{}")], &bag.tags), None);
        for at in 0..bytes.len() {
            let mut changed = bytes.clone();
            changed[at] ^= 0x41;
            if let Ok(other) = Unzipped::read(&changed) {
                assert_eq!((&other.payload, &other.tags), (&bag.payload, &bag.tags), "byte {at}");
            }
        }
    }

    #[test]
    fn a_folder_that_was_packed_on_windows_is_read() {
        let bag = Unzipped::read(&with_names(&["Case 17\\bagit.txt", "Case 17\\data\\a"])).unwrap();
        assert_eq!(Vec::from_iter(bag.payload.keys()), ["a"]);
    }

    #[test]
    fn doubled_escaping_and_hidden_names_are_refused() {
        for name in ["../a", "/a", "data/../../a", "..\\a", "C:/a", "data/./a", "data//a", ".. /a"] {
            assert!(matches!(Unzipped::read(&with_names(&[name])), Err(UnreadableZip::Escaping(_))), "{name}");
        }
        assert!(matches!(Unzipped::read(&with_names(&["data/a", "data\\a"])), Err(UnreadableZip::Doubled)));
        let mut bytes = with_names(&["data/a", "data/b"]);
        let after_another = [with_names(&["hidden"]), bytes.clone()].concat();
        assert!(Unzipped::read(&after_another).is_err());
        rename(&mut bytes);
        assert!(matches!(Unzipped::read(&bytes), Err(UnreadableZip::Inconsistent)));
        rename(&mut bytes);
        assert!(matches!(Unzipped::read(&bytes), Err(UnreadableZip::Doubled)));
    }
}
