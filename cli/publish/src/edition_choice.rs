//! Chooses the edition in which a folder is written.

use std::path::Path;

use crate::before::{INDEX_MAX_BYTES, read};
use crate::edition::Edition;
use crate::files::INDEX;
use crate::folder::Pages;
use crate::index::Index;
use crate::pages::PAGES;
use crate::site::Site;

/// The edition for a folder whose publisher names none.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EditionChoice {
    /// The edition to write.
    pub edition: Edition,
    /// Whether the folder has an older one, and moves to the newest because of its site.
    pub is_raised_for_site: bool,
}

impl EditionChoice {
    /// A new folder and a site get the newest edition. Data files alone keep theirs as long as it is published,
    /// because their readers may refuse a newer one. Publishing reports a folder that cannot be read.
    pub fn of(dir: &Path, pages: Pages) -> Self {
        let Ok(index) = read(&dir.join(INDEX), INDEX_MAX_BYTES) else {
            return Self { edition: Edition::NEWEST, is_raised_for_site: false };
        };
        let before = Index::readable_edition(&index);
        if pages.are_included(dir.join(PAGES).exists() || Site::is_in(dir)) {
            return Self { edition: Edition::NEWEST, is_raised_for_site: before < Edition::NEWEST.number() };
        }
        let kept = Edition::of(before.max(Edition::OLDEST_PUBLISHED.number()));
        Self { edition: kept.unwrap_or(Edition::NEWEST), is_raised_for_site: false }
    }
}
