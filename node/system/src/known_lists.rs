//! The files with what a reader knows of a list: its memory, a starting point, and a node's compared digests.
//!
//! The memory is in `verified-lists/FEDERATION` in the state folder. A position is a file `SIZE-ROOT` with the hashes
//! of its leaves, and a withheld entry an empty file `withheld-NUMBER`. A file is removed only after the one that
//! replaces it is written, so commands that run at the same time lose nothing.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use comity_core::list::EntryId;
use comity_core::list::export::{InvalidStartingPoint, KnownVoterRule, ListDigest, Memory, StartingPoint};
use comity_core::members::genesis::Genesis;
use comity_core::text::unicode::in_utf_8;
use comity_core::values::canonical::Hex32;

use crate::file::{with_ending, write_whole};

const WITHHELD: &str = "withheld-";

/// The memory of one federation's list in a state folder.
#[derive(Debug)]
pub struct VerifiedPositions(PathBuf);

impl VerifiedPositions {
    pub fn of(state_folder: &Path, genesis: &Genesis) -> Self {
        Self(state_folder.join("verified-lists").join(genesis.federation().to_string()))
    }

    pub fn folder(&self) -> &Path {
        &self.0
    }

    /// Empty if the folder cannot be read. [`Self::change`] reports that.
    pub fn read(&self) -> Memory {
        let mut memory = Memory::default();
        for file in fs::read_dir(&self.0).into_iter().flatten().flatten() {
            let name = file.file_name().to_string_lossy().into_owned();
            memory.withheld.extend(name.strip_prefix(WITHHELD).and_then(|entry| entry.parse::<EntryId>().ok()));
            if let Ok(position) = name.replacen('-', ":", 1).parse() {
                let bytes = fs::read(file.path()).unwrap_or_default();
                memory.positions.insert(position, bytes.as_chunks().0.iter().copied().map(Hex32).collect::<Arc<_>>());
            }
        }
        memory
    }

    /// Reads the memory, changes it, and writes what has changed. Returns whether anything has.
    pub fn change(&self, change: impl FnOnce(&mut Memory)) -> io::Result<bool> {
        let before = self.read();
        let mut after = before.clone();
        change(&mut after);
        let position = |digest: &ListDigest| self.0.join(format!("{}-{}", digest.size, digest.root));
        let withheld = |entry: &EntryId| self.0.join(format!("{WITHHELD}{entry}"));
        after.withheld.difference(&before.withheld).try_for_each(|entry| write_whole(&withheld(entry), b""))?;
        for (digest, leaves) in after.positions.iter().filter(|(it, leaves)| before.positions.get(it) != Some(leaves)) {
            write_whole(&position(digest), &leaves.iter().flat_map(|leaf| leaf.0).collect::<Vec<u8>>())?;
        }
        let gone = before.positions.keys().filter(|digest| !after.positions.contains_key(digest)).map(position);
        for file in gone.chain(before.withheld.difference(&after.withheld).map(withheld)) {
            fs::remove_file(file).or_else(|it| if it.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(it) })?;
        }
        Ok(before != after)
    }
}

/// The file of the starting point, given that of the genesis.
pub fn starting_point_file(genesis: &Path) -> PathBuf {
    with_ending(genesis, ".start")
}

/// The position in such a file. `None` if there is no file.
pub fn read_starting_point(file: &Path, genesis: &Genesis) -> Result<Option<ListDigest>, InvalidStartingPoint> {
    read_if_any(file)?.map(|bytes| StartingPoint::read(&bytes, genesis)).transpose()
}

/// What a person at a desk knows of the list. A damaged starting point is left out: the commands that are given a list
/// report it.
pub fn known_at_desk(state_folder: Option<&Path>, genesis_file: &Path, genesis: &Genesis) -> KnownVoterRule {
    let memory = state_folder.map(|state| VerifiedPositions::of(state, genesis).read()).unwrap_or_default();
    let starting_point = read_starting_point(&starting_point_file(genesis_file), genesis).ok().flatten();
    KnownVoterRule { memory, starting_point, ..KnownVoterRule::FOUNDERS }
}

/// The file with the compared digests of a node's list, one on each line. A node has no state folder.
pub fn compared_file(list: &Path) -> PathBuf {
    with_ending(list, ".compared")
}

/// What a node knows of its list: the digests in [`compared_file`], or the founders if there are none.
pub fn known_beside(list: &Path) -> io::Result<KnownVoterRule> {
    let bytes = read_if_any(&compared_file(list))?.unwrap_or_default();
    let digests: Result<Vec<_>, _> = String::from_utf8_lossy(&bytes).split_whitespace().map(str::parse).collect();
    digests.map(KnownVoterRule::compared).map_err(io::Error::other)
}

fn read_if_any(file: &Path) -> io::Result<Option<Vec<u8>>> {
    match fs::read(file) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        bytes => Ok(Some(in_utf_8(bytes?))),
    }
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{Depth, Federation, History, member};

    use super::*;

    #[test]
    fn a_memory_is_read_as_it_was_written_and_replaces_the_empty_files_of_older_versions() {
        let (state, mut history) = (tempfile::tempdir().unwrap(), History::new(Federation::new(4)));
        let genesis = Arc::clone(&history.federation.genesis);
        let positions = VerifiedPositions::of(state.path(), &genesis);
        let [first, second] = [(); 2].map(|()| {
            history.list(member("FR"));
            history.export(Depth::Public, &history.federation.voters()).prove(&genesis).unwrap()
        });
        write_whole(&positions.folder().join(second.digest().to_string().replace(':', "-")), b"").unwrap();
        assert_eq!([first.digest(), second.digest()].map(|it| positions.read().has(it)), [None, Some(true)]);
        let mut expected = Memory { withheld: ["CW-2026-0001".parse().unwrap()].into(), ..Memory::default() };
        expected.remember(&second);
        assert_eq!([(); 2].map(|()| positions.change(|it| it.clone_from(&expected)).unwrap()), [true, false]);
        assert_eq!((positions.read().has(first.digest()), positions.read()), (Some(true), expected));
        positions.change(|memory| memory.forget_after(first.digest())).unwrap();
        assert_eq!(fs::read_dir(positions.folder()).unwrap().count(), 1);
    }
}
