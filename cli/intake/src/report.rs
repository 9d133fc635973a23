//! The result of a check.

use std::collections::BTreeSet;

use comity_core::records::bag::{PayloadFile, payload_sha256};
use comity_core::values::canonical::Hex32;
use comity_core::words;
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
        /// A further file beside the payload, which the delivery's hash does not cover.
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

#[derive(Debug, Default)]
pub struct Report {
    pub files: Vec<PayloadFile>,
    /// The files that are not payload.
    pub tags: Vec<PayloadFile>,
    pub problems: BTreeSet<Finding<Problem>>,
    pub warnings: BTreeSet<Finding<Warning>>,
}

impl Report {
    pub fn is_intact(&self) -> bool {
        self.problems.is_empty()
    }

    /// The further files that [`Report::sha256`] does not cover.
    pub fn uncovered(&self) -> impl Iterator<Item = &str> {
        self.warnings.iter().filter(|it| it.code == Warning::NotChecked).map(|it| it.path.as_str())
    }

    pub fn bytes(&self) -> u64 {
        self.files.iter().map(|file| file.bytes).sum()
    }

    /// The SHA-256 of the `manifest-sha256.txt` of a new bag with these files.
    pub fn sha256(&self) -> Hex32 {
        payload_sha256(&self.files)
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
