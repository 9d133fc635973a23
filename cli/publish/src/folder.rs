//! Publishes the folder, completely or not at all.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::thread;

use crate::access::FolderAccess;
use crate::before::OldFolder;
use crate::error::{PublishError, at};
use crate::files::INDEX;
use crate::folder_state::{KnownFolder, folders_of};
use crate::index::Index;
use crate::pages::SitePages;
use crate::part::{self, Part};
use crate::pieces::{Pieces, ReusableFolder};
use crate::proven::ProvenList;
use crate::replaced::{PublicationCache, ReplacedFolder};
use crate::site::Since;
use crate::swap;
use crate::writer::Writer;

/// The options of a publication.
#[derive(Debug, Clone, Copy, Default)]
pub struct How {
    /// Whether the site is included.
    pub pages: Pages,
    /// Whether files that somebody changed are replaced.
    pub replaces_edited: bool,
}

/// Whether a folder includes the public site.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Pages {
    /// A new folder gets the site. An existing folder gets it if it had it.
    #[default]
    AsBefore,
    With,
    Without,
}

impl Pages {
    /// Whether the folder gets a site. `by_default` says whether it is new or has one.
    const fn are_included(self, by_default: bool) -> bool {
        match self {
            Self::AsBefore => by_default,
            Self::With => true,
            Self::Without => false,
        }
    }
}

/// The result of a publication.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublishResult {
    pub index: Index,
    /// How many files the site has.
    pub pages: usize,
    /// The parts that were made again instead of copied from the previous folder.
    pub made: RenderCounts,
}

/// How many parts of a folder were made again.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RenderCounts {
    /// Files of the site.
    pub pages: usize,
    /// Pieces of the files that hold the whole list, each of a hundred entries at most.
    pub pieces: usize,
}

/// Writes the folder, or replaces it with one that has one more delta. Its path leads either to the old contents or to the new ones,
/// even after a crash. It keeps its inode, owner, group and permissions. Waits while another process publishes in the same parent folder.
///
/// # Errors
/// Nothing was published.
pub fn publish(dir: &Path, proven: &ProvenList, how: How) -> Result<PublishResult, PublishError> {
    replace(dir, proven, how, &mut PublicationCache::default()).map(|(published, _)| published)
}

/// Like [`publish`]. If nobody changed the folder since this machine published it, unchanged parts are neither made nor read again. Also
/// returns the folder's new state for the next call, or `None` if somebody changed it meanwhile.
///
/// # Errors
/// Nothing was published.
pub fn publish_after(
    dir: &Path,
    proven: &ProvenList,
    how: How,
    known: Option<KnownFolder>,
) -> Result<(PublishResult, Option<KnownFolder>), PublishError> {
    let (published, replaced) =
        replace(dir, proven, how, &mut PublicationCache { known, ..PublicationCache::default() })?;
    Ok((published, replaced.into_known()))
}

/// Writes the new folder and puts it in place. The caller must still remove or reuse the temporary folder.
pub(crate) fn replace(
    dir: &Path,
    proven: &ProvenList,
    how: How,
    ready: &mut PublicationCache,
) -> Result<(PublishResult, ReplacedFolder), PublishError> {
    // The folder itself is exchanged, not a link to it.
    let dir = if dir.exists() {
        fs::canonicalize(dir).map_err(at(dir))?
    } else {
        std::path::absolute(dir).map_err(at(dir))?
    };
    let (Some(parent), Some(name)) = (dir.parent(), dir.file_name()) else {
        return Err(at(&dir)(io::Error::other("a folder with a name is needed")));
    };
    swap::check_possible(&dir)?;
    let locked = File::open(parent).map_err(at(parent))?;
    locked.lock().map_err(at(parent))?;
    let hidden = parent.join(part::name_for(name));
    swap::finish_interrupted(&dir, &hidden)?;
    let before = OldFolder::read(&dir, proven, how.replaces_edited, ready.known.as_ref(), ready.published.take())?;
    let positions = positions(&dir, before.as_ref().map(|before| &before.index), proven)?;
    let old_pages = before.iter().flat_map(|before| &before.pages).flat_map(SitePages::iter);
    swap::check_subfolders(&dir, folders_of(old_pages.map(|(page, _)| page)))?;
    let has_pages = how.pages.are_included(before.as_ref().is_none_or(|before| before.pages.is_some()));
    // If edited files are replaced, nothing is copied from the old folder.
    let before = before.filter(|_| !how.replaces_edited);
    let known = ready.known.as_ref().filter(|_| before.as_ref().is_some_and(|before| before.is_known));
    if let Some(before) = before.as_ref().filter(|_| known.is_none()) {
        before.check_unchanged(&dir)?;
    }
    // Withholding an entry erases its earlier texts, although the log has not grown.
    let withholds_same = |before: &&OldFolder| before.index.withheld.iter().eq(proven.list().list.withheld());
    let has_same_edition = |before: &&OldFolder| before.index.edition_of_files() == proven.edition().number();
    let reusable = known.and(before.as_ref()).filter(withholds_same).filter(has_same_edition);
    let since = reusable.and_then(|before| Since::new(proven, before.index.size));
    let earlier = since.as_ref().zip(known).zip(before.as_ref()).map(|((since, known), before)| {
        let entries = proven.list().list.entries();
        let relinked = proven.link_history().relinked(before.index.size, proven.list().size);
        ReusableFolder::new(&dir, &known.pieces, before.index.updated, entries, |entry| {
            since.concerns(entry) || relinked.contains(&entry.id)
        })
    });

    let pages_before = before.as_ref().and_then(|before| before.pages.as_ref()).filter(|_| has_pages);
    let second_folder = ready.second_folder.take();
    let second_folder = second_folder.filter(|second_folder| {
        since.is_some() && pages_before.is_some_and(|pages| second_folder.is_of(&hidden, pages))
    });
    let has_same_pages = second_folder.is_some();
    let part = second_folder.map_or_else(|| Part::create(hidden), |second_folder| Ok(second_folder.into_part()))?;
    let access = FolderAccess::of(&dir).map_err(at(&dir))?;
    if let Some(access) = &access {
        access.check_can_be_kept(&dir, part.path())?;
    }
    let writer =
        Writer::new(&dir, part.path(), proven, before.as_ref(), since.as_ref(), Pieces::after(earlier), has_same_pages)
            .giving(access.as_ref().map(|access| &access.files));
    let (pages, index) = thread::scope(|scope| {
        let pages = scope.spawn(|| has_pages.then(|| writer.write_pages()).transpose());
        let index = writer.write_files(&positions);
        (pages.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)), index)
    });
    let pages = pages?;
    let index = if has_pages { index?.with_site() } else { index? };
    writer.write_index(&index)?;
    let (pieces, [pages_made, pieces_made]) = writer.finish();
    match &access {
        Some(access) => {
            for folder in folders_of(pages.iter().flat_map(SitePages::iter).map(|(page, _)| page)) {
                let (access, path) =
                    (if folder.is_empty() { &access.top } else { &access.folders }, part.path().join(folder));
                access.give_to_folder(&path).map_err(at(&path))?;
            }
            swap::renew(&dir, part.path(), &access.folders)?;
        }
        None => swap::create(&dir, part.path())?,
    }
    locked.sync_all().map_err(at(parent))?;
    let made = RenderCounts { pages: pages_made, pieces: pieces_made };
    let published = PublishResult { index: index.clone(), pages: pages.as_ref().map_or(0, SitePages::len), made };
    Ok((published, ReplacedFolder { part, locked, dir, index, pages, before, pieces }))
}

/// The positions that the folder will have published: those before, and this one.
fn positions(dir: &Path, before: Option<&Index>, proven: &ProvenList) -> Result<Vec<u64>, PublishError> {
    let size = proven.list().size;
    let Some(before) = before else { return Ok(vec![size]) };
    let expected = proven.genesis().federation();
    if before.federation != expected {
        return Err(PublishError::OtherFederation { found: before.federation, expected });
    }
    if before.size > size {
        return Err(PublishError::Older { published: before.size, found: size });
    }
    if proven.root_at(before.size) != Some(before.root) {
        return Err(PublishError::Fork(before.size));
    }
    // INVARIANT: a name that has left the folder with its annulment never comes back.
    if let Some(entry) = before.withheld.iter().find(|entry| !proven.list().list.is_annulled(entry)) {
        return Err(PublishError::AnnulmentMissing(entry.clone()));
    }
    let mut positions = before.positions().ok_or_else(|| PublishError::Deltas(dir.join(INDEX)))?;
    if before.size < size {
        positions.push(size);
    }
    Ok(positions)
}
