//! Chooses the edition in which a folder is written.

use std::path::Path;

use crate::edition::Edition;
use crate::files::INDEX;
use crate::folder::Pages;
use crate::index::Index;
use crate::pages::PAGES;
use crate::reading::{INDEX_MAX_BYTES, read};
use crate::site::Site;

/// The edition for a folder.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EditionChoice {
    /// The edition to write.
    pub edition: Edition,
    /// Whether the folder has an older one, or its publisher names one, and the site needs the newest.
    pub is_raised_for_site: bool,
}

impl EditionChoice {
    /// A new folder and a site get the newest edition. Data files alone keep theirs as long as it is published,
    /// because their readers may refuse a newer one. Publishing reports a folder that cannot be read.
    pub fn of(dir: &Path, pages: Pages, named: Option<Edition>) -> Self {
        let before = read(&dir.join(INDEX), INDEX_MAX_BYTES).ok().map(|index| Index::readable_edition(&index));
        let has_site = pages.are_included(before.is_none() || dir.join(PAGES).exists() || Site::is_in(dir));
        let edition = match (named, before) {
            // Jobs that were written for 0.5.0 to 0.7.0 name these editions, and must go on publishing.
            (Some(Edition::Eighth | Edition::Ninth | Edition::Tenth) | None, _) if has_site => Edition::NEWEST,
            (Some(named), _) => named,
            (None, None) => Edition::NEWEST,
            (None, Some(before)) => {
                Edition::of(before.max(Edition::OLDEST_PUBLISHED.number())).unwrap_or(Edition::NEWEST)
            }
        };
        let expected = named.map(Edition::number).or(before);
        Self { edition, is_raised_for_site: has_site && expected.is_some_and(|expected| expected < edition.number()) }
    }
}
