//! The two promises. The data of each version in `tests/released` opens whole. The command lines and the interface of
//! the last release still work, and its programs run together with today's.

mod answers;
mod backup;
mod both_versions;
mod command_lines;
mod consensus;
mod erased;
mod handed_out;
pub mod interface;
mod keep;
pub(crate) mod kept;
mod published;
mod raised;
mod suspended;

use std::fs;
use std::path::{Path, PathBuf};

use comity_testkit::LAST_RELEASE;

/// A released version: its folder in `tests/released`, which has the name of its commit.
pub struct Release {
    pub name: String,
    pub folder: PathBuf,
}

impl Release {
    pub fn named(name: &str) -> Self {
        Self { name: name.to_owned(), folder: Path::new(RELEASED).join(name) }
    }

    pub fn last() -> Self {
        Self::named(LAST_RELEASE)
    }

    /// The text of a file in the folder. Tables have one row per line, and tabs between the columns.
    pub fn read(&self, file: &str) -> String {
        let path = self.folder.join(file);
        fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
    }
}

const RELEASED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/released");

/// The versions that kept no backup, and those that handed out no dossier, delivery or receipt.
const WITHOUT_BACKUP: [&str; 2] = ["b2f7a5d", "0f55eb7c"];
const WITHOUT_HANDED_OUT: [&str; 3] = ["b2f7a5d", "0f55eb7c", "b081b2f0"];

/// All versions in that folder.
pub fn releases() -> Vec<Release> {
    let mut names: Vec<String> =
        fs::read_dir(RELEASED).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    assert!(!names.is_empty(), "{RELEASED} keeps no version");
    names.iter().map(|name| Release::named(name)).collect()
}
