//! The errors of a publication.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::io;
use std::path::{Path, PathBuf};

use comity_core::list::EntryId;
use comity_core::values::canonical::{Hex32, InvalidJson};

use crate::pages::InvalidPages;

/// Why a list was not published. The folder is unchanged, except after [`PublishError::Unfinished`].
#[derive(Debug, thiserror::Error)]
pub enum PublishError {
    /// A file or folder could not be read or written.
    #[error("{path}: {source}", path = .path.display())]
    Io { path: PathBuf, source: io::Error },
    /// The folder's path leads to the new list, but the folder that was there before has not got all of it.
    #[error(
        "{path}: the new list is there, but a bind mount of the folder may show old files until you publish again: {source}",
        path = .path.display()
    )]
    Unfinished { path: PathBuf, source: io::Error },
    /// A file system is mounted on the folder.
    #[error(
        "{path} is a mount point, which cannot be replaced in one step: publish into a folder inside it, and serve that",
        path = .0.display()
    )]
    MountPoint(PathBuf),
    /// The folder exists, and nothing can be written beside it.
    #[error(
        "{path}: the new list is prepared beside this folder, where you may not write: publish into a folder inside it, and serve that",
        path = .0.display()
    )]
    Parent(PathBuf),
    /// A folder of the site cannot be written.
    #[error("{path}: you may not write here: give the whole published folder to this user, with chown -R", path = .0.display())]
    Subfolder(PathBuf),
    /// The file system cannot exchange two folders.
    #[error(
        "{path}: its file system cannot replace a folder in one step: publish on a local disk, and copy the folder from there",
        path = .0.display()
    )]
    FileSystem(PathBuf),
    /// Not everybody may read the folder, and this user cannot give new files its owner or group.
    #[error(
        "{path}: new files cannot get the owner {owner} and the group {group}, so a web server might not be able to read them: publish as that owner and as a member of that group, or let everybody read the folder (chmod -R o+rX)",
        path = .path.display()
    )]
    Owner { path: PathBuf, owner: u32, group: u32 },
    /// The folder has an unknown file, which would be lost.
    #[error(
        "{file} is no file of a published list, and would be lost: name a folder that holds nothing else",
        file = .0.display()
    )]
    Stranger(PathBuf),
    /// The folder's index cannot be read.
    #[error("{path}: {problem}: name another folder", path = .path.display())]
    Index { path: PathBuf, problem: InvalidJson },
    /// The folder's index is missing.
    #[error(
        "{path}: somebody removed it, and no other file says where each delta leads: put it back from a copy, or name another folder",
        path = .0.display()
    )]
    NoIndex(PathBuf),
    /// The folder's deltas do not end at the position in its index.
    #[error("{path}: its deltas do not lead to the position that it names: name another folder", path = .0.display())]
    Deltas(PathBuf),
    /// The list of pages cannot be read.
    #[error("{path}: {problem}", path = .path.display())]
    Pages { path: PathBuf, problem: InvalidPages },
    /// Somebody changed a published file.
    #[error("{path}: somebody changed or removed it since it was published", path = .0.display())]
    Edited(PathBuf),
    /// A page could not be made.
    #[error("a page could not be made: {0}")]
    Page(#[from] askama::Error),
    /// The folder withholds an entry that the list still shows.
    #[error(
        "the folder shows {0} as annulled, and this list does not: export it again, from a node that is up to date"
    )]
    AnnulmentMissing(EntryId),
    /// The folder has another federation's list.
    #[error("the folder holds the list of coalition {found}, and this is one of {expected}: name another folder")]
    OtherFederation {
        /// The federation of the list in the folder.
        found: Hex32,
        /// The federation of the list to publish.
        expected: Hex32,
    },
    /// The folder has a newer list.
    #[error(
        "the folder is at version {published} already, and this list at {found}: export it again, from a node that \
         is up to date"
    )]
    Older {
        /// The position of the folder.
        published: u64,
        /// The position of the export.
        found: u64,
    },
    /// Two lists of one federation, and neither continues the other.
    #[error(
        "FORK: at version {0} the folder's list is another than this one. Keep both, and call the other members: one \
         of them was forged"
    )]
    Fork(u64),
}

/// Adds the path to an I/O error.
pub(crate) fn at(path: &Path) -> impl Fn(io::Error) -> PublishError + use<> {
    let path = path.to_owned();
    move |source| PublishError::Io { path: path.clone(), source }
}
