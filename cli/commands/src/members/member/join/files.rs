//! The files of a new member, and its two folders.

use std::path::{Path, PathBuf};

use comity_client::invitation::Invitation;
use comity_core::list::export::KnownVoterRule;
use comity_offline::failure::Failure;
use comity_system::file::write_whole;
use comity_system::known_lists::compared_file;

use super::options::JoinOptions;
use crate::members::member::keys_folder;
pub(super) use crate::members::pki::{CONTEXTS_FILE, GENESIS_FILE};

pub(super) const LIST_FILE: &str = "list.json";

pub(super) const CONFIG_FILE: &str = "node.toml";

pub(super) struct Folders {
    pub(super) node: PathBuf,
    /// The member's folder of keys, which is outside the node's.
    pub(super) keys: PathBuf,
}

impl Folders {
    pub(super) fn of(options: &JoinOptions) -> Result<Self, Failure> {
        let node = options.node_folder();
        // INVARIANT: the authority's key is never in the node's folder. Whoever reads it can be both of the two people.
        let Some(keys) = &options.keys else {
            return Err(Failure::usage(
                "the keys of the authority and of people must not stay on the node; nothing was written",
            )
            .next("repeat this with --keys DIR, a folder on a removable disk"));
        };
        let keys = keys_folder::of(keys, options.member);
        if resolve_path(&keys).starts_with(resolve_path(&node)) {
            let message = format!("--keys: {} must not be in the node's folder, {}", keys.display(), node.display());
            return Err(Failure::usage(message).next("repeat this with another --keys or --dir"));
        }
        Ok(Self { node, keys })
    }

    /// The folder with a person's key and contexts file.
    pub(super) fn of_person(&self, name: &str) -> PathBuf {
        crate::members::pki::person_folder(&self.keys, name)
    }
}

/// The absolute path, without links in the part that exists.
fn resolve_path(path: &Path) -> PathBuf {
    let path = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
    let found =
        path.ancestors().find_map(|above| Some(above.canonicalize().ok()?.join(path.strip_prefix(above).ok()?)));
    found.unwrap_or(path)
}

pub(super) fn write(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    write_whole(path, bytes).map_err(|error| not_written(path, &error))
}

pub(super) fn write_list(invitation: &Invitation, path: &Path) -> Result<(), Failure> {
    // The node verifies the list again, and knows only the founders. A running one reads both files when the list changes.
    let (list, compared) = (&invitation.list, compared_file(path));
    if invitation.known != KnownVoterRule::FOUNDERS {
        write(&compared, list.digests().iter().map(|digest| format!("{digest}\n")).collect::<String>().as_bytes())?;
    } else if compared.exists() {
        std::fs::remove_file(&compared).map_err(|error| not_written(&compared, &error))?;
    }
    invitation.write_export(path).map_err(|error| not_written(path, &error))
}

pub(super) fn not_written(path: &Path, error: &std::io::Error) -> Failure {
    Failure::error(format!("{}: cannot be written: {error}", path.display()))
}
