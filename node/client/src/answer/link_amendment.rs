//! The amendments that give links to proposals the numbers of the entries that those have become.

use std::collections::BTreeMap;

use comity_core::list::EntryId;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::records::proposal::Proposal;
use comity_core::subjects::subject::SourceRecord;
use comity_core::{Marking, RecordId, Tier};

use super::entry::Entry;
use super::task::{TaskFilter, Tasks};
use crate::connection::Node;
use crate::refusal::CallError;

/// An entry's present text, and the same with numbers.
#[derive(Debug, Clone)]
pub struct LinkAmendment {
    pub entry: Entry,
    pub before: Proposal,
    pub after: Proposal,
}

impl LinkAmendment {
    /// One for each entry that the caller's task names, as many as one batch takes.
    pub async fn all(node: &Node) -> Result<Vec<Self>, CallError> {
        let filter = TaskFilter { kind: Tick::LinksKept.task_word().to_owned(), ..TaskFilter::default() };
        let tasks = Tasks::list(node, &filter, Proposal::MAX_DRAFTS, "").await?.tasks;
        let mut ids = Vec::new();
        let mut all_numbers = BTreeMap::new();
        for task in tasks {
            if let Some(TaskKind::NumberLinks { entry, numbers }) = task.kind.code {
                ids.push(entry);
                all_numbers.extend(numbers);
            }
        }
        let entries = Entry::with_texts(node, &ids).await?;
        entries.into_iter().map(|entry| Self::of(entry, &all_numbers)).collect()
    }

    fn of(entry: Entry, numbers: &BTreeMap<RecordId, EntryId>) -> Result<Self, CallError> {
        let text = entry.text().map_err(|_| CallError::InvalidAnswer { field: "public_part" })?;
        // It has nothing that is not published.
        let before = Proposal::of_text(text.into_part(), Marking::originator_only(Tier::Official));
        let mut after = before.clone();
        for link in &mut after.subject.links {
            if let Some(number) = link.proposal().and_then(|proposal| numbers.get(&proposal)) {
                link.name = number.to_string();
                link.record = Some(SourceRecord::of_entry(number));
            }
        }
        Ok(Self { entry, before, after })
    }
}
