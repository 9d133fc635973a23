//! Who the entries are that a text links to by their numbers.

use std::collections::BTreeMap;

use comity_core::list::EntryId;
use comity_core::network::{End, EndStatus};

use super::entry::Entry;
use crate::connection::Node;
use crate::refusal::CallError;

/// The longest chain of merges that is followed.
const MERGES_MAX: usize = 20;

impl Entry {
    /// For those of these numbers that exist, the entry that each stands for now. A recipient's node has no list, and knows none.
    pub async fn ends(node: &Node, numbers: Vec<EntryId>) -> Result<BTreeMap<EntryId, End>, CallError> {
        let numbers = numbers.into_iter().filter(|_| node.row().voting);
        let (mut open, mut ends) = (BTreeMap::from_iter(numbers.map(|it| (it.clone(), it))), BTreeMap::new());
        for _ in 0..MERGES_MAX {
            let found = Self::several(node, &Vec::from_iter(open.values().cloned())).await?;
            for (number, now) in std::mem::take(&mut open) {
                match found.iter().find(|entry| entry.id == now) {
                    Some(Self { merged_into: Some(into), .. }) => open.extend([(number, into.clone())]),
                    entry => ends.extend(entry.map(|entry| (number, entry.end()))),
                }
            }
        }
        Ok(ends)
    }

    fn end(&self) -> End {
        let status = match self.ground {
            Some(ground) if ground.annuls() => EndStatus::Annulled,
            _ if self.is_listed() => EndStatus::Listed,
            _ => EndStatus::Delisted,
        };
        let name = if self.subject.is_empty() { self.id.to_string() } else { self.subject.clone() };
        End { status, name, entry: Some(self.id.clone()) }
    }
}
