//! The positions of a list that this machine has verified, or that a person has compared with a second member.
//!
//! A verified position is an empty file, `verified-lists/FEDERATION/SIZE-ROOT` in the state folder. No file is ever changed, so commands
//! that run at the same time lose nothing. A node has no state folder: its digests are in a file beside its `bootstrap`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use comity_core::export::{Known, KnownAs, ListDigest, VerifiedList};
use comity_core::genesis::Genesis;
use comity_core::unicode::in_utf_8;

use crate::file::write_whole;

/// The positions of one federation's list in a state folder.
#[derive(Debug)]
pub struct VerifiedPositions(PathBuf);

impl VerifiedPositions {
    pub fn of(state_folder: &Path, genesis: &Genesis) -> Self {
        Self(state_folder.join("verified-lists").join(genesis.federation().to_string()))
    }

    pub fn folder(&self) -> &Path {
        &self.0
    }

    /// Empty if the folder cannot be read. [`Self::remember`] reports that.
    pub fn read(&self) -> BTreeSet<ListDigest> {
        let files = fs::read_dir(&self.0).into_iter().flatten().flatten();
        files.filter_map(|file| file.file_name().to_str()?.replacen('-', ":", 1).parse().ok()).collect()
    }

    /// The newest position, if the list is shorter, and is neither a verified position itself nor was compared.
    pub fn newer_than_unknown(&self, list: &VerifiedList) -> Option<ListDigest> {
        let (digest, known) = (list.digest(), self.read());
        let is_known = known.contains(&digest) || matches!(list.known_signers.known_as, KnownAs::Compared(_));
        known.last().copied().filter(|newest| !is_known && newest.size > digest.size)
    }

    /// A list that a person has compared replaces the positions up to its own, because it may contradict them.
    pub fn remember(&self, list: &VerifiedList) -> io::Result<()> {
        let (digest, earlier) = (list.digest(), self.read());
        if !earlier.contains(&digest) {
            write_whole(&self.file(digest), b"")?;
        }
        let is_compared = matches!(list.known_signers.known_as, KnownAs::Compared(_));
        let mut replaced =
            earlier.into_iter().filter(|other| is_compared && other.size <= digest.size && *other != digest);
        replaced.try_for_each(|other| fs::remove_file(self.file(other)))
    }

    fn file(&self, digest: ListDigest) -> PathBuf {
        self.0.join(format!("{}-{}", digest.size, digest.root))
    }
}

/// The file with the compared digests of a node's list, one on each line.
pub fn compared_file(list: &Path) -> PathBuf {
    let mut name = list.as_os_str().to_owned();
    name.push(".compared");
    name.into()
}

/// What a node knows of its list: the digests in [`compared_file`], or the founders if there are none.
pub fn known_beside(list: &Path) -> io::Result<Known> {
    let bytes = match fs::read(compared_file(list)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
        bytes => in_utf_8(bytes?),
    };
    let digests: Result<BTreeSet<_>, _> = String::from_utf8_lossy(&bytes).split_whitespace().map(str::parse).collect();
    let digests = digests.map_err(io::Error::other)?;
    Ok(if digests.is_empty() { Known::FOUNDERS } else { Known::Compared(digests) })
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{Depth, Federation, History, member};

    use super::*;

    #[test]
    fn verified_positions_are_kept_until_a_compared_list_replaces_them() {
        let (state, mut history) = (tempfile::tempdir().unwrap(), History::new(Federation::new(4)));
        let genesis = std::sync::Arc::clone(&history.federation.genesis);
        let positions = VerifiedPositions::of(state.path(), &genesis);
        let exports = [(); 3].map(|()| {
            history.list(member("FR"));
            history.export(Depth::Public, &history.federation.voters())
        });
        let lists = exports.each_ref().map(|export| export.prove(&genesis).unwrap());
        positions.remember(&lists[2]).unwrap();
        assert_eq!(lists.each_ref().map(|list| positions.newer_than_unknown(list).is_some()), [true, true, false]);
        lists.iter().chain(&lists).for_each(|list| positions.remember(list).unwrap());
        assert!(positions.read().into_iter().eq(lists.iter().map(VerifiedList::digest)));
        let compared = exports[1].prove_after(&genesis, &Known::Compared([lists[1].digest()].into()), None).unwrap();
        positions.remember(&compared).unwrap();
        assert!(positions.read().into_iter().eq(lists[1..].iter().map(VerifiedList::digest)));
    }
}
