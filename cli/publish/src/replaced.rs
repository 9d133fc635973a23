//! After a publication: removes the old folder, or prepares it for the next publication.

use std::fs::File;
use std::path::{Path, PathBuf};

use crate::before::Before;
use crate::index::Index;
use crate::known::{KnownFolder, Time};
use crate::pages::SitePages;
use crate::part::Part;
use crate::pieces::PiecesOfFiles;
use crate::twin::Twin;

/// What is prepared for the next publication. All of it only saves time.
#[derive(Debug, Default)]
pub(crate) struct Ready {
    /// The folder as this machine published it.
    pub(crate) known: Option<KnownFolder>,
    /// What its index and its list of pages say.
    pub(crate) published: Option<(Index, Option<SitePages>)>,
    pub(crate) twin: Option<Twin>,
}

impl Ready {
    /// Removes the second folder. This changes the times of the linked files, so the folder's state is read again.
    pub(crate) fn without_twin(self, dir: &Path) -> Option<KnownFolder> {
        let Self { known, published, twin } = self;
        let (known, (index, pages)) = known.zip(published)?;
        let is_still = known.is_still(dir, &index, pages.as_ref());
        drop(twin);
        let now = || KnownFolder::now(dir, &index, pages.as_ref(), None, known.pieces).ok().flatten();
        if is_still { now() } else { None }
    }
}

/// A folder that was replaced.
#[derive(Debug)]
pub(crate) struct Replaced {
    /// The old folder. It does not exist after a first publication.
    pub(crate) part: Part,
    /// INVARIANT: while this is locked, nobody else publishes in the same parent folder. It is unlocked after the old folder is removed.
    pub(crate) locked: File,
    pub(crate) dir: PathBuf,
    pub(crate) index: Index,
    pub(crate) pages: Option<SitePages>,
    pub(crate) before: Option<Before>,
    pub(crate) pieces: PiecesOfFiles,
    /// The pages that changed, if both folders had the same pages before.
    pub(crate) changed: Option<Vec<String>>,
}

impl Replaced {
    /// What was published. Removes the folder that was there before.
    pub(crate) fn into_known(self) -> Option<KnownFolder> {
        let Self { part, locked, dir, index, pages, before, pieces, .. } = self;
        drop(part);
        let known = KnownFolder::now(&dir, &index, pages.as_ref(), written_before(before.as_ref()), pieces);
        drop(locked);
        known.ok().flatten()
    }

    /// Keeps a folder beside the new one that has the same pages, for the next publication.
    pub(crate) fn into_ready(self) -> Ready {
        let Self { part, locked, dir, index, pages, before, pieces, changed } = self;
        let twin = match (&pages, changed) {
            (Some(pages), Some(changed)) => Twin::after(part, &dir, pages, &changed).ok(),
            (Some(pages), None) => {
                let path = part.path().to_owned();
                drop(part);
                Twin::new(path, &dir, pages).ok()
            }
            (None, _) => None,
        };
        // Linking a file into the second folder changes its times.
        let known = KnownFolder::now(&dir, &index, pages.as_ref(), written_before(before.as_ref()), pieces);
        drop(locked);
        Ready { known: known.ok().flatten(), published: Some((index, pages)), twin }
    }
}

/// The pages that the folder had, and when they were written.
fn written_before(before: Option<&Before>) -> Option<(&SitePages, Time)> {
    before.and_then(|before| Some((before.pages.as_ref()?, before.written)))
}
