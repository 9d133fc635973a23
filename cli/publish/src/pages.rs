//! `pages.sha256`: every file of the site with its SHA-256, as `sha256sum -c` reads it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::io;
use std::path::Path;

use comity_core::values::canonical::Hex32;
use comity_system::parallel::map_in_parallel;

use crate::edition::Edition;
use crate::pieces::Pieces;
use crate::proven::ProvenList;
use crate::site::{Since, Site};

/// The file that lists the files of the site.
pub(crate) const PAGES: &str = "pages.sha256";
pub(crate) const PAGES_MAX_BYTES: u64 = 256 * 1024 * 1024;
const HEADING: &str = "# Pages of a list that comity published, edition ";
const BEFORE_VERSION: &str = ", site ";
/// The version of the pages that this program makes, and so can prove. Raise it once in each release that changes a
/// page.
///
/// INVARIANT: every version keeps its files below the names of [`Site::has_at_top`], so that a reader can tell them
/// from data files.
const SITE_VERSION: u32 = 1;

/// The site's files.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct SitePages {
    /// The edition of their folder; 0 if it is unknown.
    edition: u32,
    /// The version of the site. Up to edition 11 it had none of its own.
    version: Option<u32>,
    /// The hash of each file, by its path.
    files: BTreeMap<String, Hex32>,
}

/// Why the list of pages cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidPages {
    /// Another program wrote it.
    #[error("its first line does not name an edition")]
    Heading,
    /// The pages belong to another folder.
    #[error("it names edition {0}, and index.json names another")]
    Edition(u32),
    /// It is not written as comity writes it.
    #[error("expected one line for each page, sorted by path")]
    Order,
    /// A line is not a hash and a path.
    #[error("line {0}: expected a SHA-256, two spaces and the path of a page")]
    Line(usize),
}

impl SitePages {
    /// Makes every file of the site. `handle` writes it, or compares it with the existing one. It gets `None` for an unchanged file.
    /// `before` has the pages of an earlier position, and what may have changed since.
    pub(crate) fn make<E: Send + From<askama::Error>>(
        proven: &ProvenList,
        before: Option<(&Self, &Since)>,
        pieces: &Pieces<'_>,
        handle: impl Fn(&str, Option<&[u8]>, Hex32) -> Result<(), E> + Sync,
    ) -> Result<Self, E> {
        let site = Site::new(proven);
        let before = before.filter(|(pages, _)| pages.is_of_this_version());
        let list = site.files();
        let made = map_in_parallel(&list, |file| -> Result<_, E> {
            let same = before.filter(|(_, since)| since.is_same(file));
            if let Some(hash) = same.and_then(|(pages, _)| pages.get(&file.path)) {
                handle(&file.path, None, hash)?;
                return Ok(None);
            }
            let bytes = site.render(file, pieces)?;
            let hash = Hex32(comity_core::sha256(&bytes));
            handle(&file.path, Some(&bytes), hash)?;
            Ok(Some((file.path.clone(), hash)))
        })?;
        // Most pages are unchanged, so start with the old list and add the differences.
        let mut files = before.map(|(pages, _)| pages.files.clone()).unwrap_or_default();
        files.extend(made.into_iter().flatten());
        if files.len() != list.len() {
            let there: BTreeSet<&str> = list.iter().map(|file| file.path.as_str()).collect();
            files.retain(|path, _| there.contains(path.as_str()));
        }
        Ok(Self { edition: Edition::WITH_SITE, version: Some(SITE_VERSION), files })
    }

    pub(crate) fn is_of_this_version(&self) -> bool {
        (self.edition, self.version) == (Edition::WITH_SITE, Some(SITE_VERSION))
    }

    pub(crate) fn len(&self) -> usize {
        self.files.len()
    }

    pub(crate) fn get(&self, path: &str) -> Option<Hex32> {
        self.files.get(path).copied()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, Hex32)> {
        self.files.iter().map(|(path, hash)| (path.as_str(), *hash))
    }

    /// The pages that `newer` does not have.
    pub(crate) fn missing_in<'a>(&'a self, newer: &'a Self) -> impl Iterator<Item = &'a str> {
        // Both are sorted.
        let mut there = newer.files.keys().peekable();
        let gone = self.files.keys().filter(move |path| {
            while there.next_if(|other| other < path).is_some() {}
            there.peek() != Some(path)
        });
        gone.map(String::as_str)
    }

    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let version = self.version.map(|version| format!("{BEFORE_VERSION}{version}")).unwrap_or_default();
        let mut lines = format!("{HEADING}{}{version}\n", self.edition);
        for (path, hash) in &self.files {
            // INVARIANT: writing to a `String` cannot fail.
            let _ = writeln!(lines, "{hash}  {path}");
        }
        lines.into_bytes()
    }

    /// Reads the output of [`SitePages::to_bytes`] of any version.
    pub(crate) fn from_bytes(bytes: &[u8]) -> Result<Self, InvalidPages> {
        let text = std::str::from_utf8(bytes).map_err(|_| InvalidPages::Heading)?;
        let mut lines = text.lines();
        let (edition, version) = lines.next().and_then(read_heading).ok_or(InvalidPages::Heading)?;
        let files = (2..).zip(lines).map(|(number, line)| read_line(line).ok_or(InvalidPages::Line(number)));
        Ok(Self { edition, version, files: files.collect::<Result<_, _>>()? })
    }

    /// The pages that a damaged file still names.
    pub(crate) fn from_readable_lines(bytes: &[u8]) -> Self {
        let text = String::from_utf8_lossy(bytes);
        Self { edition: 0, version: None, files: text.lines().filter_map(read_line).collect() }
    }

    /// Adds these paths as pages, with unknown contents.
    pub(crate) fn add_paths(&mut self, paths: impl Iterator<Item = String>) {
        for path in paths {
            self.files.entry(path).or_insert(Hex32([0; 32]));
        }
    }

    /// Checks that the pages claim the same edition as the index.
    pub(crate) fn check_edition(&self, of_index: u32) -> Result<(), InvalidPages> {
        if self.edition == of_index { Ok(()) } else { Err(InvalidPages::Edition(self.edition)) }
    }

    /// Whether a name in the published folder is one of these files, or a folder that has some. Another version may have others.
    pub(crate) fn has_at_top(&self, name: &str) -> bool {
        let below = format!("{name}/");
        let is_folder = || self.files.range(below.clone()..).next().is_some_and(|(path, _)| path.starts_with(&below));
        Site::has_at_top(name) || self.files.contains_key(name) || is_folder()
    }

    /// The first file that is in one of the site's places and is not one of these pages.
    pub(crate) fn unknown_file(&self, dir: &Path) -> io::Result<Option<String>> {
        for file in fs::read_dir(dir)? {
            let name = file?.file_name();
            let Some(name) = name.to_str().filter(|name| self.has_at_top(name)) else { continue };
            let unknown_file = match dir.join(name).is_dir() {
                true => self.unknown_file_below(dir, name)?,
                false => self.get(name).is_none().then(|| name.to_owned()),
            };
            if unknown_file.is_some() {
                return Ok(unknown_file);
            }
        }
        Ok(None)
    }

    fn unknown_file_below(&self, dir: &Path, folder: &str) -> io::Result<Option<String>> {
        for file in fs::read_dir(dir.join(folder))? {
            let file = file?;
            // The list of pages has slashes on every system.
            let path = format!("{folder}/{}", file.file_name().display());
            if file.file_type()?.is_dir() && file.file_name().to_str().is_some() {
                if let Some(unknown_file) = self.unknown_file_below(dir, &path)? {
                    return Ok(Some(unknown_file));
                }
            } else if self.get(&path).is_none() {
                return Ok(Some(path));
            }
        }
        Ok(None)
    }
}

/// The edition, and the version of the site.
fn read_heading(line: &str) -> Option<(u32, Option<u32>)> {
    let numbers = line.strip_prefix(HEADING)?;
    match numbers.split_once(BEFORE_VERSION) {
        Some((edition, version)) => Some((edition.parse().ok()?, Some(version.parse().ok()?))),
        None => Some((numbers.parse().ok()?, None)),
    }
}

/// A line of `sha256sum`: a hash, two spaces and a path.
fn read_line(line: &str) -> Option<(String, Hex32)> {
    let (hash, path) = line.split_once("  ")?;
    Some((path.to_owned(), hash.parse().ok().filter(|_| is_path(path))?))
}

/// Whether a path stays within the folder and means the same everywhere.
fn is_path(path: &str) -> bool {
    let is_name = |name: &str| {
        !name.is_empty()
            && !name.starts_with('.')
            && name.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b))
    };
    path.split('/').all(is_name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_of_pages_round_trips_and_invalid_ones_are_refused() {
        let files = [("en/index.html".to_owned(), Hex32([7; 32])), ("index.html".to_owned(), Hex32([8; 32]))];
        let pages = SitePages { edition: 5, version: None, files: files.into() };
        let bytes = pages.to_bytes();
        assert_eq!(SitePages::from_bytes(&bytes).as_ref(), Ok(&pages));
        assert!(pages.has_at_top("en") && pages.has_at_top("index.html") && !pages.has_at_top("e"));
        let text = String::from_utf8(bytes).unwrap();
        let other = SitePages::from_bytes(text.replace("edition 5", "edition 1").as_bytes()).unwrap();
        assert_eq!((other.check_edition(5), other.files), (Err(InvalidPages::Edition(1)), pages.files));
        for (changed, problem) in [
            (text.replacen('#', "", 1), InvalidPages::Heading),
            (text.replace("  en/", "  ../"), InvalidPages::Line(2)),
            (text.replace("  index", "  /index"), InvalidPages::Line(3)),
        ] {
            assert_eq!(SitePages::from_bytes(changed.as_bytes()), Err(problem));
        }
    }
}
