//! The highest number that each revocation list of the cards has had, kept in the node's data folder.
//!
//! A stale cache can deliver an older list, and that would let a revoked card in again.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use crate::browser::card_files::{CardFileError, Problem, at};
use crate::browser::card_trust::{CardList, CardTrust};
use crate::revocation::{CrlNumber, ListId};

const FILE_NAME: &str = "card-lists";

/// The file has a line for each list: its name, a space, and its number.
#[derive(Debug, Clone)]
pub struct CardListNumbers {
    path: PathBuf,
}

impl CardListNumbers {
    pub fn in_folder(data_dir: &Path) -> Self {
        Self { path: data_dir.join(FILE_NAME) }
    }

    /// # Errors
    /// One of the lists is older than one that was remembered.
    pub fn check(&self, trust: &CardTrust) -> Result<(), CardFileError> {
        let highest = self.read()?;
        for list in newest_of_each(trust).values() {
            if highest.get(&name_of(&list.id)).is_some_and(|known| list.number < *known) {
                return Err(at(&list.file)(Problem::Older { numbers: self.path.clone() }));
            }
        }
        Ok(())
    }

    /// Stores the numbers of lists that have passed [`Self::check`].
    ///
    /// # Errors
    /// The file cannot be read or written.
    pub fn remember(&self, trust: &CardTrust) -> Result<(), CardFileError> {
        let before = self.read()?;
        let mut highest = before.clone();
        highest.extend(newest_of_each(trust).iter().map(|(id, list)| (name_of(id), list.number.clone())));
        if highest == before {
            return Ok(());
        }
        let lines: Vec<String> = highest.iter().map(|(name, number)| format!("{name} {number}\n")).collect();
        let written = comity_system::file::write(&self.path, lines.concat().as_bytes(), 0o600);
        written.map_err(Problem::Unwritable).map_err(at(&self.path))
    }

    fn read(&self) -> Result<BTreeMap<String, CrlNumber>, CardFileError> {
        let text = match std::fs::read_to_string(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
            text => text.map_err(Problem::Unreadable).map_err(at(&self.path))?,
        };
        let numbers: Option<_> = text.lines().map(parse_line).collect();
        numbers.ok_or(Problem::NoNumbers).map_err(at(&self.path))
    }
}

/// Two files may have the same list, one of them an older issue.
fn newest_of_each(trust: &CardTrust) -> BTreeMap<ListId, &CardList> {
    let mut lists = Vec::from_iter(&trust.lists);
    lists.sort_by_key(|list| &list.number);
    lists.into_iter().map(|list| (list.id, list)).collect()
}

fn parse_line(line: &str) -> Option<(String, CrlNumber)> {
    let (name, number) = line.split_once(' ')?;
    Some((name.to_owned(), CrlNumber::from_decimal(number)?))
}

fn name_of(list: &ListId) -> String {
    match list.scope {
        Some(partition) => format!("{}-{partition}", list.issuer),
        None => list.issuer.to_string(),
    }
}
