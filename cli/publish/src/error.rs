//! Why a list was not published.

use std::io;
use std::path::{Path, PathBuf};

use comity_core::canonical::{Hex32, InvalidJson};

use crate::pages::InvalidPages;

/// Why a list was not published. The folder is as it was.
#[derive(Debug, thiserror::Error)]
pub enum PublishError {
    /// A file or folder could not be read or written.
    #[error("{path}: {source}", path = .path.display())]
    Io {
        /// The file or folder.
        path: PathBuf,
        /// The error of the operating system.
        source: io::Error,
    },
    /// The folder has an unknown file, which would be lost.
    #[error(
        "{file} is no file of a published list, and would be lost: name a folder that holds nothing else",
        file = .0.display()
    )]
    Stranger(PathBuf),
    /// Its index cannot be read.
    #[error("{path}: {problem}: name another folder", path = .path.display())]
    Index {
        /// The index.
        path: PathBuf,
        /// What is wrong with it.
        problem: InvalidJson,
    },
    /// Its index is gone.
    #[error(
        "{path}: somebody removed it, and no other file says where each delta leads: put it back from a copy, or name another folder",
        path = .0.display()
    )]
    NoIndex(PathBuf),
    /// The folder's deltas do not end at the position in its index.
    #[error("{path}: its deltas do not lead to the position that it names: name another folder", path = .0.display())]
    Deltas(PathBuf),
    /// The file that names its pages cannot be read.
    #[error("{path}: {problem}", path = .path.display())]
    Pages {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        problem: InvalidPages,
    },
    /// Somebody changed what was published.
    #[error("{path}: somebody changed or removed it since it was published", path = .0.display())]
    Edited(PathBuf),
    /// A page could not be made.
    #[error("a page could not be made: {0}")]
    Page(#[from] askama::Error),
    /// Another federation's list is there.
    #[error("the folder holds the list of federation {found}, and this is one of {expected}: name another folder")]
    OtherFederation {
        /// The federation of the list in the folder.
        found: Hex32,
        /// The federation of the list to publish.
        expected: Hex32,
    },
    /// A newer list is there.
    #[error(
        "the folder is at position {published} already, and this list at {found}: export it again, from a node that is up to date"
    )]
    Older {
        /// The position of the folder.
        published: u64,
        /// The position of the export.
        found: u64,
    },
    /// Two lists of one federation, and neither continues the other.
    #[error(
        "FORK: at position {0} the folder's list is another than this one. Keep both, and call the other members: one of them was forged"
    )]
    Fork(u64),
}

/// Adds the path to an I/O error.
pub(crate) fn at(path: &Path) -> impl Fn(io::Error) -> PublishError + use<> {
    let path = path.to_owned();
    move |source| PublishError::Io { path: path.clone(), source }
}
