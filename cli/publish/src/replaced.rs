//! After a publication: removes the temporary folder, or prepares it for the next publication.

use std::fs::File;
use std::path::{Path, PathBuf};

use crate::before::OldFolder;
use crate::folder_state::{KnownFolder, Time};
use crate::index::Index;
use crate::pages::SitePages;
use crate::part::Part;
use crate::pieces::PiecesOfFiles;
use crate::second_folder::SecondFolder;

/// Data prepared for the next publication. It only saves time.
#[derive(Debug, Default)]
pub(crate) struct PublicationCache {
    /// The folder as this machine published it.
    pub(crate) known: Option<KnownFolder>,
    /// The contents of its index and its list of pages.
    pub(crate) published: Option<(Index, Option<SitePages>)>,
    pub(crate) second_folder: Option<SecondFolder>,
}

impl PublicationCache {
    /// Removes the second folder. This changes the times of the linked files, so the folder's state is read again.
    pub(crate) fn remove_second_folder(self, dir: &Path) -> Option<KnownFolder> {
        let Self { known, published, second_folder } = self;
        let (known, (index, pages)) = known.zip(published)?;
        let is_unchanged = known.is_unchanged(dir, &index, pages.as_ref());
        drop(second_folder);
        let now = || KnownFolder::now(dir, &index, pages.as_ref(), None, known.pieces).ok().flatten();
        if is_unchanged { now() } else { None }
    }
}

/// A folder that was replaced.
#[derive(Debug)]
pub(crate) struct ReplacedFolder {
    /// The temporary folder, with links to the published files. It does not exist after a new folder was published.
    pub(crate) part: Part,
    /// INVARIANT: while this is locked, nobody else publishes in the same parent folder. It is unlocked after the temporary folder is removed.
    pub(crate) locked: File,
    pub(crate) dir: PathBuf,
    pub(crate) index: Index,
    pub(crate) pages: Option<SitePages>,
    pub(crate) before: Option<OldFolder>,
    pub(crate) pieces: PiecesOfFiles,
}

impl ReplacedFolder {
    /// Removes the temporary folder, and returns the state of the published one.
    pub(crate) fn into_known(self) -> Option<KnownFolder> {
        let Self { part, locked, dir, index, pages, before, pieces } = self;
        drop(part);
        let known = KnownFolder::now(&dir, &index, pages.as_ref(), written_before(before.as_ref()), pieces);
        drop(locked);
        known.ok().flatten()
    }

    /// Keeps a folder beside the new one that has the same pages, for the next publication.
    pub(crate) fn into_prepared(self) -> PublicationCache {
        let Self { part, locked, dir, index, pages, before, pieces } = self;
        let second_folder = match &pages {
            Some(pages) if part.path().exists() => SecondFolder::after(part, pages).ok(),
            Some(pages) => {
                let path = part.path().to_owned();
                drop(part);
                SecondFolder::new(path, &dir, pages).ok()
            }
            None => {
                drop(part);
                None
            }
        };
        // Linking a file into the second folder changes its times.
        let known = KnownFolder::now(&dir, &index, pages.as_ref(), written_before(before.as_ref()), pieces);
        drop(locked);
        PublicationCache { known: known.ok().flatten(), published: Some((index, pages)), second_folder }
    }
}

/// The pages that the folder had, and when they were written.
fn written_before(before: Option<&OldFolder>) -> Option<(&SitePages, Time)> {
    before.and_then(|before| Some((before.pages.as_ref()?, before.written)))
}
