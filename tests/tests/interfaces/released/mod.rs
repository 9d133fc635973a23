//! What worked in released versions still works. Today's programs are tested with the stopped federations, the command lines and the
//! interface of each version in `tests/released`, and programs of that version run together with today's.

mod answers;
mod backup;
pub(crate) mod both_versions;
mod command_lines;
mod consensus;
mod document_versions;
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

use comity_core::genesis::Genesis;
use comity_core::testing::is_thorough;
use serde_json::Value;

/// The newest release, from which most members upgrade.
pub const NEWEST: &str = "3cd0faff";
const OLDEST: &str = "b2f7a5d";

/// A released version: its folder in `tests/released`, which has the name of its commit.
pub struct Release {
    pub name: String,
    pub folder: PathBuf,
}

impl Release {
    pub fn named(name: &str) -> Self {
        Self { name: name.to_owned(), folder: Path::new(RELEASED).join(name) }
    }

    /// The newest version of the rules that it knows, with which its federation was founded.
    pub fn rules_version(&self) -> u32 {
        let log: Value = serde_json::from_str(&self.read("list-log.json")).unwrap();
        Genesis::from_bytes(log["genesis"].as_str().unwrap().as_bytes()).unwrap().document().rules_version
    }

    /// Whether it is 0.1.0 or 0.2.0. They know no sets, revocations, document versions or backups.
    pub fn is_before_third(&self) -> bool {
        self.rules_version() < 3
    }

    /// Whether it is older than 0.4.0. Those know no dossiers, receipts, requests for assistance or partitions of a
    /// revocation list.
    pub fn is_before_fourth(&self) -> bool {
        !self.read("commands.tsv").contains("comity dossier verify")
    }

    /// Whether this run may use the release's programs. Only the thorough run has those between the oldest and the
    /// newest.
    fn is_live(&self) -> bool {
        is_thorough() || [OLDEST, NEWEST].contains(&self.name.as_str())
    }

    /// The text of a file in the folder. Tables have one row per line, and tabs between the columns.
    pub fn read(&self, file: &str) -> String {
        let path = self.folder.join(file);
        fs::read_to_string(&path).unwrap_or_else(|e| panic!("{}: {e}", path.display()))
    }
}

const RELEASED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/released");

/// All versions in that folder.
pub fn releases() -> Vec<Release> {
    let mut names: Vec<String> =
        fs::read_dir(RELEASED).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    assert!(!names.is_empty(), "{RELEASED} keeps no version");
    names.iter().map(|name| Release::named(name)).collect()
}

/// The versions of this kind whose programs this run may use.
pub fn live_releases(is_wanted: impl Fn(&Release) -> bool) -> Vec<Release> {
    let found: Vec<Release> =
        releases().into_iter().filter(|release| release.is_live() && is_wanted(release)).collect();
    assert!(!found.is_empty(), "no such version runs here: the test must be a thorough one");
    found
}
