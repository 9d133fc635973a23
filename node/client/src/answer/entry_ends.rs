//! Who the entries are that a text links to by their numbers.

use std::collections::BTreeMap;

use comity_core::list::entry_graph::{End, EndStatus};
use comity_core::list::{EntryId, Mergers};

use super::entry::Entry;
use crate::connection::Node;
use crate::refusal::CallError;

/// The longest chain of merges that is followed.
const MERGES_MAX: usize = 20;

impl Entry {
    /// For those of these numbers that exist, the entry that each stands for now. A recipient's node has no list, and knows none.
    pub async fn ends(node: &Node, numbers: Vec<EntryId>) -> Result<BTreeMap<EntryId, End>, CallError> {
        let mut found = BTreeMap::new();
        let mut mergers = Mergers::default();
        let mut wanted = if node.row().voting { numbers.clone() } else { Vec::new() };
        for _ in 0..MERGES_MAX {
            for entry in Self::several(node, &std::mem::take(&mut wanted)).await? {
                if let Some(into) = &entry.merged_into {
                    mergers.add(entry.id.clone(), into.clone());
                    wanted.push(into.clone());
                } else {
                    found.insert(entry.id.clone(), entry.end());
                }
            }
        }
        let end_of = |number: &EntryId| Some((number.clone(), found.get(mergers.survivor(number))?.clone()));
        Ok(numbers.iter().filter_map(end_of).collect())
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
