//! What the manifests of a delivery say, matched with the files that are there.

use std::collections::{BTreeSet, HashMap, HashSet};

use unicode_normalization::UnicodeNormalization as _;

use crate::folder::Folder;
use crate::hashing::Hash;
use crate::report::{Problem, Report, Warning};

/// Of a file that is no manifest at all, only the first lines are named.
const INVALID_LINES_MAX: usize = 10;

#[derive(Debug, Default)]
pub(crate) struct ManifestEntry {
    /// The name in the manifest, if that on the disk has another Unicode form.
    pub(crate) name: Option<String>,
    pub(crate) hashes: Vec<Hash>,
}

/// A line of a manifest.
pub(crate) struct Line {
    pub(crate) hash: Hash,
    pub(crate) path: String,
    /// What some tools mean by the same line. It counts if only this file exists.
    pub(crate) other_reading: Option<String>,
}

#[derive(Debug)]
pub(crate) struct Listing {
    pub(crate) folder: Folder,
    pub(crate) report: Report,
    /// By the name on the disk.
    pub(crate) listed: HashMap<String, ManifestEntry>,
    /// The files that describe the payload.
    pub(crate) tags: BTreeSet<String>,
    /// The names that are not ASCII, by their composed form. `None` if several have it.
    composed: HashMap<String, Option<String>>,
}

impl Listing {
    pub(crate) fn new(folder: Folder, mut report: Report) -> Self {
        let (mut composed, mut folded) = (HashMap::new(), HashSet::new());
        for name in folder.files.keys() {
            let form = (!name.is_ascii()).then(|| name.nfc().collect::<String>());
            if !folded.insert(form.as_ref().unwrap_or(name).to_lowercase()) {
                report.warn(Warning::SimilarName, name);
            }
            if !name.split('/').all(is_name_on_windows) {
                report.warn(Warning::NotForWindows, name);
            }
            if let Some(form) = form {
                composed.entry(form).and_modify(|only| *only = None).or_insert_with(|| Some(name.clone()));
            }
        }
        Self { folder, report, listed: HashMap::new(), tags: BTreeSet::new(), composed }
    }

    /// Adds the lines of a manifest, whose paths must begin with `prefix`. `None` is an invalid line.
    /// Returns the paths that it has twice.
    pub(crate) fn add(
        &mut self,
        manifest: &str,
        prefix: &str,
        lines: impl IntoIterator<Item = (usize, Option<Line>)>,
    ) -> Vec<String> {
        let (mut seen, mut twice, mut invalid) = (HashSet::new(), Vec::new(), 0);
        for (number, line) in lines {
            let Some(Line { hash, path, other_reading }) = line else {
                invalid += 1;
                if invalid <= INVALID_LINES_MAX {
                    self.report.invalid_line(manifest, number);
                }
                continue;
            };
            let found = self.find(&path).or_else(|| self.find(other_reading.as_ref()?));
            let path = found.as_ref().map_or(path.trim_start_matches("./"), |(listed, _)| listed).to_owned();
            match found {
                _ if !is_within(&path, prefix) => self.report.problem(Problem::Outside, &path),
                None => self.report.problem(Problem::Missing, &path),
                // `sha256sum * > SHA256SUMS` can list its own unfinished output.
                Some(_) if path == manifest => {}
                Some((listed, on_disk)) => self.expect(listed, on_disk, hash.clone()),
            }
            twice.extend(seen.replace((path, hash.algorithm)).map(|(path, _)| path));
        }
        twice
    }

    /// The path without `./`, and the name on the disk.
    pub(crate) fn find(&self, path: &str) -> Option<(String, String)> {
        let path = path.trim_start_matches("./").to_owned();
        let exact = self.folder.files.contains_key(&path).then(|| path.clone());
        let on_disk = exact.or_else(|| self.composed.get(&path.nfc().collect::<String>())?.clone())?;
        Some((path, on_disk))
    }

    fn expect(&mut self, listed: String, on_disk: String, hash: Hash) {
        let name = Some(listed).filter(|listed| *listed != on_disk);
        if name.is_some() {
            self.report.warn(Warning::OtherUnicodeForm, &on_disk);
        }
        self.listed
            .entry(on_disk)
            .or_insert_with(|| ManifestEntry { name, hashes: Vec::with_capacity(1) })
            .hashes
            .push(hash);
    }

    /// Names the payload files that no manifest has, and warns of weak hashes.
    pub(crate) fn finish(&mut self) {
        let mut is_weak = false;
        for name in self.folder.files.keys().filter(|name| !self.tags.contains(*name)) {
            match self.listed.get(name) {
                Some(listed) => is_weak |= listed.hashes.iter().all(|hash| hash.algorithm.is_weak()),
                None => self.report.problem(Problem::Extra, name),
            }
        }
        if is_weak {
            self.report.warn(Warning::WeakHash, ".");
        }
    }
}

/// By Microsoft's "Naming Files, Paths, and Namespaces".
fn is_name_on_windows(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or_default().trim_end().to_ascii_uppercase();
    let is_port = matches!(stem.as_bytes(), [b'C', b'O', b'M', b'1'..=b'9'] | [b'L', b'P', b'T', b'1'..=b'9']);
    let is_device = is_port || ["CON", "PRN", "AUX", "NUL"].contains(&stem.as_str());
    !is_device && !name.ends_with(['.', ' ']) && !name.contains(|c| c < ' ' || r#"<>:"\|?*"#.contains(c))
}

pub(crate) fn is_within(path: &str, prefix: &str) -> bool {
    path.starts_with(prefix) && !path.starts_with('/') && path.split('/').all(|part| part != "..")
}

/// A text in UTF-8 or UTF-16.
pub(crate) fn unicode(bytes: Vec<u8>) -> String {
    String::from_utf8_lossy(&comity_core::text::unicode::in_utf_8(bytes)).into_owned()
}
