//! A second folder beside the published one, with hard links to the same pages. Changes are written into it, and published from
//! there. So a publication need not link every page again.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use comity_core::values::canonical::Hex32;
use comity_system::parallel::map_in_parallel;

use crate::error::PublishError;
use crate::folder_state::{folders_of, state};
use crate::pages::SitePages;
use crate::part::Part;

/// The second folder. It is removed when dropped.
#[derive(Debug)]
pub(crate) struct SecondFolder {
    part: Part,
    /// A hash of the times of its folders.
    folders: Hex32,
}

impl SecondFolder {
    /// Links every page.
    pub(crate) fn new(path: PathBuf, dir: &Path, pages: &SitePages) -> Result<Self, PublishError> {
        let part = Part::create(path)?;
        let failed = |source| PublishError::Io { path: part.path().to_owned(), source };
        let paths: Vec<&str> = pages.iter().map(|(path, _)| path).collect();
        folders_of(paths.iter().copied())
            .into_iter()
            .try_for_each(|folder| fs::create_dir_all(part.path().join(folder)))
            .map_err(failed)?;
        map_in_parallel(&paths, |page| fs::hard_link(dir.join(page), part.path().join(page))).map_err(failed)?;
        let folders = folders(part.path(), pages).map_err(failed)?;
        Ok(Self { part, folders })
    }

    /// Reuses the temporary folder of a renewal, which has the same pages.
    pub(crate) fn after(part: Part, pages: &SitePages) -> io::Result<Self> {
        for file in fs::read_dir(part.path())? {
            let file = file?;
            let is_page = file.file_name().to_str().is_some_and(|name| pages.get(name).is_some());
            if !is_page && !file.file_type()?.is_dir() {
                fs::remove_file(file.path())?;
            }
        }
        let folders = folders(part.path(), pages)?;
        Ok(Self { part, folders })
    }

    /// Whether it exists and nobody added or removed a page.
    /// INVARIANT: only asked if the published folder is unchanged. The pages are linked, so an edit here would also change that folder.
    pub(crate) fn is_of(&self, path: &Path, pages: &SitePages) -> bool {
        self.part.path() == path && folders(path, pages).is_ok_and(|folders| folders == self.folders)
    }

    pub(crate) fn into_part(self) -> Part {
        self.part
    }
}

fn folders(path: &Path, pages: &SitePages) -> io::Result<Hex32> {
    let mut seen = Vec::new();
    for folder in folders_of(pages.iter().map(|(page, _)| page)) {
        seen.extend(state(&fs::symlink_metadata(path.join(folder))?));
    }
    Ok(Hex32(comity_core::sha256(&seen)))
}
