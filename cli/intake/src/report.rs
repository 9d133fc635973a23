//! The result of a check.

use std::collections::BTreeSet;

use comity_core::canonical::Hex32;
use comity_core::{sha256, words};
use serde::Serialize;

words! {
    pub enum Format {
        Bag = "bagit",
        Sums = "sha256sum",
        /// It has no manifest, so there is nothing to compare its files with.
        Plain = "none",
    }
}

words! {
    /// Why a delivery is not intact.
    pub enum Problem {
        Changed = "changed",
        Missing = "missing",
        Extra = "extra",
        ChangedWhileRead = "changed_while_read",
        /// A symbolic link, a pipe or a device.
        NotAFile = "not_a_file",
        NameNotUtf8 = "name_not_utf8",
        /// A path that leaves the folder, or in a bag's manifest `data`.
        Outside = "outside",
        ListedTwice = "listed_twice",
        NotInEveryManifest = "not_in_every_manifest",
        InvalidLine = "invalid_line",
        /// `Payload-Oxum` has another size or number of files.
        OtherTotal = "other_total",
    }
}

words! {
    pub enum Warning {
        /// Some file has only MD5 or SHA-1.
        WeakHash = "weak_hash",
        UnknownHash = "unknown_hash",
        OtherUnicodeForm = "other_unicode_form",
        /// Another name differs only in case or in Unicode form.
        SimilarName = "similar_name",
        ListedTwice = "listed_twice",
        /// A bag's manifest has `*` or `./` before a path.
        UnusualPath = "unusual_path",
        NotFetched = "not_fetched",
        /// A file beside the payload that no manifest has.
        NotChecked = "not_checked",
        /// A file that seems to have hashes, or a delivery in a subfolder. Nothing was compared with it.
        UnreadHashes = "unread_hashes",
        /// A file that a list of only some files does not have.
        NotListed = "not_listed",
        NotForWindows = "not_for_windows",
    }
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Finding<T> {
    pub code: T,
    /// From the folder.
    pub path: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<usize>,
}

/// A file that was delivered. Manifests, and a bag's other files outside `data`, only describe these.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct PayloadFile {
    /// As its manifest has it, without a bag's `data/`.
    pub name: String,
    pub sha256: Hex32,
    pub bytes: u64,
}

impl PayloadFile {
    pub(crate) fn of(name: &str, bytes: &[u8]) -> Self {
        Self { name: name.to_owned(), sha256: Hex32(sha256(bytes)), bytes: bytes.len() as u64 }
    }
}

#[derive(Debug, Default)]
pub struct Report {
    pub files: Vec<PayloadFile>,
    /// The files that are not payload.
    pub(crate) tags: Vec<PayloadFile>,
    pub problems: BTreeSet<Finding<Problem>>,
    pub warnings: BTreeSet<Finding<Warning>>,
}

impl Report {
    pub fn is_intact(&self) -> bool {
        self.problems.is_empty()
    }

    pub fn bytes(&self) -> u64 {
        self.files.iter().map(|file| file.bytes).sum()
    }

    /// The SHA-256 of the `manifest-sha256.txt` of a new bag with these files.
    pub fn sha256(&self) -> Hex32 {
        Hex32(sha256(manifest("data/", &self.files).as_bytes()))
    }

    /// The first file outside the payload that a new bag of these files would not have exactly so.
    pub fn tag_unlike_a_new_bags(&self) -> Option<String> {
        let new: BTreeSet<_> = tag_files(&self.files, Vec::new())
            .iter()
            .map(|(name, text)| PayloadFile::of(name, text.as_bytes()))
            .collect();
        new.symmetric_difference(&self.tags.iter().cloned().collect()).next().map(|file| file.name.clone())
    }

    pub(crate) fn problem(&mut self, code: Problem, path: &str) {
        self.problems.insert(Finding { code, path: path.to_owned(), line: None });
    }

    /// Makes each extra file a warning.
    pub(crate) fn allow_extra(&mut self) {
        let extra = self.problems.iter().filter(|it| it.code == Problem::Extra);
        self.warnings.extend(extra.map(|it| Finding { code: Warning::NotListed, path: it.path.clone(), line: None }));
        self.problems.retain(|it| it.code != Problem::Extra);
    }

    pub(crate) fn invalid_line(&mut self, path: &str, line: usize) {
        self.problems.insert(Finding { code: Problem::InvalidLine, path: path.to_owned(), line: Some(line) });
    }

    pub(crate) fn warn(&mut self, code: Warning, path: &str) {
        self.warnings.insert(Finding { code, path: path.to_owned(), line: None });
    }
}

/// The names and texts that make a bag of a payload and other tag files.
///
/// INVARIANT: they never change, because a dossier with other ones is not proven.
pub(crate) fn tag_files(payload: &[PayloadFile], mut tags: Vec<PayloadFile>) -> Vec<(&'static str, String)> {
    // Version 1.0 would need `%25`, which neither `sha256sum` nor the Library of Congress's Python library reads.
    let version = if payload.iter().chain(&tags).any(|file| file.name.contains('%')) { "0.97" } else { "1.0" };
    let bytes: u64 = payload.iter().map(|file| file.bytes).sum();
    let mut files = vec![
        ("manifest-sha256.txt", manifest("data/", payload)),
        ("bag-info.txt", format!("Payload-Oxum: {bytes}.{}\n", payload.len())),
        ("bagit.txt", format!("BagIt-Version: {version}\nTag-File-Character-Encoding: UTF-8\n")),
    ];
    tags.extend(files.iter().map(|(name, text)| PayloadFile::of(name, text.as_bytes())));
    files.push(("tagmanifest-sha256.txt", manifest("", &tags)));
    files
}

/// INVARIANT: these bytes never change, because evidence references store their hash.
pub(crate) fn manifest(prefix: &str, files: &[PayloadFile]) -> String {
    let mut files: Vec<&PayloadFile> = files.iter().collect();
    files.sort();
    files.iter().map(|file| format!("{}  {prefix}{}\n", hex::encode(file.sha256.0), in_one_line(&file.name))).collect()
}

pub(crate) fn in_one_line(name: &str) -> String {
    name.replace('\r', "%0D").replace('\n', "%0A")
}
