//! The whole texts that an entry has had.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::consolidated_text::{ConsolidatedText, FollowedText};
use comity_core::list::{EntryId, PublishedEvent};
use comity_core::records::proposal::PublicPart;

use crate::answer::publication::Publication;

/// The decisions on the text of an entry, and on those that were merged into it.
#[derive(Debug)]
pub struct TextHistory {
    entry: EntryId,
    /// By their leaves.
    decisions: BTreeMap<u64, (PublishedEvent, Option<PublicPart>)>,
    /// The entries whose publications were added or asked for.
    known: BTreeSet<EntryId>,
}

impl TextHistory {
    /// `own` are the entry's publications.
    pub fn new(entry: &EntryId, own: &[Publication]) -> Self {
        let mut history = Self { entry: entry.clone(), decisions: BTreeMap::new(), known: [entry.clone()].into() };
        history.add(own);
        history
    }

    /// A merged entry whose publications must be added. Each is named once.
    pub fn next_merged(&mut self) -> Option<EntryId> {
        let mut merged = self.decisions.values().filter_map(|(event, _)| match event {
            PublishedEvent::Merged { entry, .. } => Some(entry),
            _ => None,
        });
        let entry = merged.find(|entry| !self.known.contains(entry))?.clone();
        self.known.insert(entry.clone());
        Some(entry)
    }

    pub fn add(&mut self, leaves: &[Publication]) {
        for leaf in leaves {
            let event = &leaf.publication.event;
            if leaf.sets_text() || matches!(event, PublishedEvent::Merged { .. }) {
                self.decisions.insert(leaf.number, (event.clone(), leaf.public_part()));
            }
        }
    }

    /// The whole text before and after the amendment in this leaf. `None` for other leaves, and if a text is erased.
    pub fn around(&self, leaf: &Publication) -> Option<[ConsolidatedText; 2]> {
        if !matches!(&leaf.publication.event, PublishedEvent::Amended { entry } if *entry == self.entry) {
            return None;
        }
        Some([self.before(leaf.number)?, self.before(leaf.number + 1)?])
    }

    fn before(&self, leaf: u64) -> Option<ConsolidatedText> {
        let earlier = self.decisions.range(..leaf);
        FollowedText::after(&self.entry, earlier.map(|(_, (event, text))| (event, text.clone())))
    }
}
