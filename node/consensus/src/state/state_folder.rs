//! The files of stored states: one for each state, and one with their digests. These functions block.

use std::io;
use std::path::{Path, PathBuf};

use comity_core::sha256;
use comity_core::values::canonical::Hex32;

use crate::runtime::packed_file;

const DIGESTS_FILE: &str = "digests.gz";
const DIGESTS_FORMAT: &str = "comity-state-digests/1";
/// The largest files when they are unpacked.
const DIGESTS_MAX_BYTES: u64 = 16 * 1024 * 1024;
const STATE_MAX_BYTES: u64 = 4 * 1024 * 1024 * 1024;

/// A state that this node has stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StateDigest {
    /// The size of its command log.
    pub commands: u64,
    /// The SHA-256 of its canonical bytes.
    pub digest: Hex32,
    /// The version of the rules that is in force in it.
    pub rules_version: u32,
}

/// The contents of the file of digests.
#[derive(Debug, Default)]
pub(crate) struct Digests {
    /// The position of the state that is not deleted. 0 if there is none.
    pub(crate) kept: u64,
    /// The oldest first.
    pub(crate) states: Vec<StateDigest>,
}

/// The folder `states` of a node. It is made when the first file is written.
#[derive(Debug, Clone)]
pub(crate) struct StateFolder {
    path: PathBuf,
    federation: Hex32,
}

impl StateFolder {
    pub(crate) fn of(data_folder: &Path, federation: Hex32) -> Self {
        Self { path: data_folder.join("states"), federation }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    fn state_path(&self, commands: u64) -> PathBuf {
        self.path.join(format!("{commands:012}.gz"))
    }

    /// The bytes of a state, if they have its digest.
    pub(crate) fn read_state(&self, state: &StateDigest) -> io::Result<Vec<u8>> {
        let bytes = packed_file::read(&self.state_path(state.commands), STATE_MAX_BYTES)?;
        if sha256(&bytes) == state.digest.0 { Ok(bytes) } else { Err(invalid("it is not what this node has written")) }
    }

    pub(crate) fn write_state(&self, commands: u64, bytes: &[u8]) -> io::Result<()> {
        packed_file::write(&self.state_path(commands), bytes)
    }

    /// Deletes the files of all other states, also unfinished ones.
    pub(crate) fn retain_states(&self, wanted: &[StateDigest]) -> io::Result<()> {
        for entry in std::fs::read_dir(&self.path)? {
            let path = entry?.path();
            let is_state = path.file_stem().and_then(|stem| stem.to_str()?.parse::<u64>().ok()).is_some();
            if is_state && wanted.iter().all(|state| self.state_path(state.commands) != path) {
                std::fs::remove_file(path)?;
            }
        }
        Ok(())
    }

    /// The digests. There are none without the file.
    pub(crate) fn read_digests(&self) -> io::Result<Digests> {
        let bytes = match packed_file::read(&self.path.join(DIGESTS_FILE), DIGESTS_MAX_BYTES) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Digests::default()),
            read => read?,
        };
        let text = String::from_utf8_lossy(&bytes);
        let rest = text.strip_prefix(&self.header()).ok_or_else(|| invalid("another format or another coalition"))?;
        parse_digests(rest).ok_or_else(|| invalid("it was edited"))
    }

    pub(crate) fn write_digests(&self, digests: &Digests) -> io::Result<()> {
        let line = |state: &StateDigest| format!("{} {} {}\n", state.commands, state.rules_version, state.digest);
        let lines: String = digests.states.iter().map(line).collect();
        let text = format!("{}kept {}\n{lines}", self.header(), digests.kept);
        packed_file::write(&self.path.join(DIGESTS_FILE), text.as_bytes())
    }

    fn header(&self) -> String {
        format!("{DIGESTS_FORMAT}\n{}\n", self.federation)
    }

    /// Deletes the folder with everything in it.
    pub(crate) fn remove(&self) -> io::Result<()> {
        match std::fs::remove_dir_all(&self.path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        }
    }
}

fn parse_digests(text: &str) -> Option<Digests> {
    let mut lines = text.lines();
    let kept = lines.next()?.strip_prefix("kept ")?.parse().ok()?;
    let state = |line: &str| {
        let mut words = line.split(' ');
        let (commands, rules_version) = (words.next()?.parse().ok()?, words.next()?.parse().ok()?);
        Some(StateDigest { commands, rules_version, digest: words.next()?.parse().ok()? })
    };
    let states: Vec<StateDigest> = lines.map(state).collect::<Option<_>>()?;
    states.is_sorted_by_key(|state| state.commands).then_some(Digests { kept, states })
}

fn invalid(problem: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, problem)
}
