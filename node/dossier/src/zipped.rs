//! A dossier as one ZIP file. It is read in memory, so a check leaves no classified file behind.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Cursor, Write as _};

use comity_core::records::bag::{PayloadFile, tag_files};
use unicode_normalization::UnicodeNormalization as _;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::contents::STATEMENT;
use crate::zip_layout::{Ambiguity, entries};

/// Packed, and also unpacked.
pub const ZIP_MAX_BYTES: u64 = 1024 * 1024 * 1024;
const PAYLOAD: &str = "data/";
const MANIFEST: &str = "manifest-sha256.txt";
/// What Finder and Explorer add to a folder that they show or pack.
pub const DESKTOP_FILES: [&str; 4] = ["__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini"];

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
    #[error(transparent)]
    Ambiguous(#[from] Ambiguity),
    #[error("it has a name twice, so programs can unpack different files from it")]
    Doubled,
    #[error("it has the empty folder {0:?}, which was not signed, and can take the place of a file")]
    EmptyFolder(String),
    #[error("{0:?} would be unpacked outside the dossier")]
    Escaping(String),
    #[error("it has {0}, which macOS or Windows adds to a folder that it shows or packs, and which was not signed")]
    DesktopFile(&'static str),
    #[error("it has more than 1 GiB: unpack it, and check the folder")]
    TooLarge,
    #[error("there is too little memory for it: unpack it, and check the folder")]
    NoMemory,
}

/// Whether a ZIP file is meant to be a dossier, by the names in it. It may be a damaged one.
pub fn is_zipped_dossier(file: impl io::Read + io::Seek) -> bool {
    let is_of_dossier = |name: &str| ["bagit.txt", STATEMENT].iter().any(|last| name.ends_with(last));
    ZipArchive::new(file).is_ok_and(|archive| archive.file_names().flatten().any(|name| is_of_dossier(&name)))
}

/// The bag in a ZIP file, at its top or in its only folder.
#[derive(Debug, Default)]
pub struct UnzippedBag {
    /// By their names below `data`.
    pub payload: BTreeMap<String, Vec<u8>>,
    /// All other files.
    pub tags: Vec<PayloadFile>,
}

impl UnzippedBag {
    pub fn read(bytes: &[u8]) -> Result<Self, UnreadableZip> {
        let (of_desktop, files): (Vec<_>, Vec<_>) =
            files_in(bytes)?.into_iter().partition(|(name, _)| desktop_part(name).is_some());
        let first_folder = files.first().and_then(|(name, _)| name.split_inclusive('/').next());
        let has_all = |folder: &&str| folder.ends_with('/') && files.iter().all(|(name, _)| name.starts_with(folder));
        let top = first_folder.filter(has_all).unwrap_or_default().to_owned();
        let manifest = files.iter().find(|(name, _)| name.strip_prefix(&top) == Some(MANIFEST));
        let listed = ListedNames::of(manifest.map_or(&[][..], |(_, contents)| contents));
        let mut bag = Self::default();
        for (whole_name, contents) in files.into_iter().chain(of_desktop) {
            let name = whole_name.strip_prefix(&top).unwrap_or(&whole_name);
            let as_listed = whole_name.strip_prefix(&top).and_then(|name| listed.spelling_of(name));
            // A folder of material can have such a file of its own.
            if let Some(part) = desktop_part(&whole_name).filter(|_| as_listed.is_none()) {
                return Err(UnreadableZip::DesktopFile(part));
            }
            let Some(name) = as_listed.unwrap_or(name).strip_prefix(PAYLOAD) else {
                bag.tags.push(PayloadFile::of(name, &contents));
                continue;
            };
            if bag.payload.insert(name.to_owned(), contents).is_some() {
                return Err(UnreadableZip::Doubled);
            }
        }
        Ok(bag)
    }
}

/// The names in a manifest. It is not signed, but the names that it gives are compared with the signed ones.
struct ListedNames {
    exact: BTreeSet<String>,
    by_composed_form: BTreeMap<String, String>,
}

impl ListedNames {
    fn of(manifest: &[u8]) -> Self {
        let manifest = String::from_utf8_lossy(manifest);
        let exact: BTreeSet<String> =
            manifest.lines().filter_map(|line| Some(line.split_once("  ")?.1.to_owned())).collect();
        let by_composed_form = exact.iter().map(|name| (name.nfc().collect(), name.clone())).collect();
        Self { exact, by_composed_form }
    }

    /// macOS stores a letter and its accent apart.
    fn spelling_of(&self, name: &str) -> Option<&str> {
        self.exact.get(name).or_else(|| self.by_composed_form.get(&name.nfc().collect::<String>())).map(String::as_str)
    }
}

fn desktop_part(name: &str) -> Option<&'static str> {
    DESKTOP_FILES.into_iter().find(|known| name.split('/').any(|part| part == *known))
}

fn files_in(bytes: &[u8]) -> Result<BTreeMap<String, Vec<u8>>, UnreadableZip> {
    let mut files = BTreeMap::new();
    let mut folders = Vec::new();
    let mut room = ZIP_MAX_BYTES;
    for entry in entries(bytes)? {
        if escapes(&entry.name) {
            return Err(UnreadableZip::Escaping(entry.name));
        }
        room = room.checked_sub(entry.size).ok_or(UnreadableZip::TooLarge)?;
        let mut contents = Vec::new();
        contents.try_reserve_exact(entry.size as usize + 1).map_err(|_| UnreadableZip::NoMemory)?;
        entry.unpack_into(&mut contents)?;
        if entry.name.ends_with('/') {
            folders.push(entry.name);
        } else if files.insert(entry.name, contents).is_some() {
            return Err(UnreadableZip::Doubled);
        }
    }
    let has_file =
        |folder: &String| files.range(folder.clone()..).next().is_some_and(|(name, _)| name.starts_with(folder));
    match folders.into_iter().find(|folder| !has_file(folder)) {
        Some(empty) => Err(desktop_part(&empty).map_or(UnreadableZip::EmptyFolder(empty), UnreadableZip::DesktopFile)),
        None => Ok(files),
    }
}

fn escapes(name: &str) -> bool {
    // Windows ignores dots and spaces at the end of a name, and takes `C:` for a drive.
    let mut parts = name.strip_suffix('/').unwrap_or(name).split('/');
    parts.clone().any(|part| part.trim_matches(['.', ' ']).is_empty())
        || parts.next().is_some_and(|it| it.contains(':'))
}

#[cfg(test)]
mod tests {
    use comity_core::records::bag::tag_unlike_a_new_bags;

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
        let bag = UnzippedBag::read(&bytes).unwrap();
        assert_eq!(bag.payload, payload.into());
        assert_eq!(tag_unlike_a_new_bags(&[PayloadFile::of("exhibits/001.json", b"{}")], &bag.tags), None);
        for at in 0..bytes.len() {
            let mut changed = bytes.clone();
            changed[at] ^= 0x41;
            if let Ok(other) = UnzippedBag::read(&changed) {
                assert_eq!((&other.payload, &other.tags), (&bag.payload, &bag.tags), "byte {at}");
            }
        }
    }

    #[test]
    fn a_folder_that_was_packed_on_windows_is_read() {
        let bag = UnzippedBag::read(&with_names(&["Case 17\\bagit.txt", "Case 17\\data\\a"])).unwrap();
        assert_eq!(Vec::from_iter(bag.payload.keys()), ["a"]);
    }

    #[test]
    fn a_mac_may_decompose_names_and_what_it_adds_is_named() {
        let with = |names: &[&str]| {
            let manifest = ("Case/manifest-sha256.txt".to_owned(), "0  data/é\n0  data/m/.DS_Store\n".as_bytes());
            let others = names.iter().map(|name| ((*name).to_owned(), b"text".as_slice()));
            UnzippedBag::read(&archive(others.chain([manifest])).unwrap())
        };
        let bag = with(&["Case/data/e\u{301}", "Case/data/m/.DS_Store"]).unwrap();
        assert_eq!(Vec::from_iter(bag.payload.keys()), ["m/.DS_Store", "é"]);
        assert!(matches!(with(&["Case/data/e\u{301}", "Case/data/é"]), Err(UnreadableZip::Doubled)));
        for (name, part) in [("__MACOSX/Case/._data", "__MACOSX"), ("Case/data/.DS_Store", ".DS_Store")] {
            assert!(matches!(with(&[name]), Err(UnreadableZip::DesktopFile(found)) if found == part), "{name}");
        }
    }

    #[test]
    fn a_folder_is_read_only_if_a_file_is_in_it() {
        for folder in ["data/", "data/b/", "data/A/", "data/a./", "data/a/", "data/a\u{1}/"] {
            let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
            writer.start_file("data/a", SimpleFileOptions::default()).unwrap();
            writer.add_directory(folder, SimpleFileOptions::default()).unwrap();
            let refusal = UnzippedBag::read(writer.finish().unwrap().get_ref()).err().map(|it| it.to_string());
            let expected = (folder != "data/").then(|| UnreadableZip::EmptyFolder(folder.into()).to_string());
            assert_eq!(refusal, expected, "{folder}");
        }
    }

    #[test]
    fn doubled_and_escaping_names_are_refused() {
        for name in ["../a", "/a", "data/../../a", "..\\a", "C:/a", "data/./a", "data//a", ".. /a"] {
            assert!(matches!(UnzippedBag::read(&with_names(&[name])), Err(UnreadableZip::Escaping(_))), "{name}");
        }
        for names in [["data/a", "data\\a"], ["data/a", "data\\b"], ["a", "data/b\\c"]] {
            let read = UnzippedBag::read(&with_names(&names));
            assert!(matches!(read, Err(UnreadableZip::Ambiguous(Ambiguity::Separators))), "{names:?}");
        }
        let mut bytes = with_names(&["data/a", "data/b"]);
        rename(&mut bytes);
        assert!(matches!(UnzippedBag::read(&bytes), Err(UnreadableZip::Ambiguous(Ambiguity::Headers))));
        rename(&mut bytes);
        assert!(matches!(UnzippedBag::read(&bytes), Err(UnreadableZip::Doubled)));
    }
}
