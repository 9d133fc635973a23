//! The decisions from which a node works out an entry's whole text. It keeps the texts beside its list, so it first
//! asks which ones are needed, and then reads them.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::consolidated_text::followed::FollowedText;
use crate::list::consolidated_text::text::ConsolidatedText;
use crate::list::{DecidedBy, Entry, EntryId, ListState, Mergers, Publication, PublishedEvent};
use crate::records::proposal::PublicPart;
use crate::values::canonical::Hex32;

/// The decisions on the text of an entry, and of all entries that were merged into it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lineage {
    entry: EntryId,
    /// The oldest first, each with the digest of the subject's text unless a motion has erased that.
    decisions: Vec<(PublishedEvent, Option<Hex32>)>,
    /// The last texts of the merged entries.
    merged_texts: Vec<Hex32>,
}

impl Lineage {
    /// `mergers` are those of `list`.
    pub fn of(list: &ListState, mergers: &Mergers, entry: &Entry) -> Self {
        let merged: Vec<&Entry> = mergers.merged_into(&entry.id).into_iter().filter_map(|id| list.entry(id)).collect();
        let merged_texts = merged.iter().map(|merged| merged.public_part).collect();
        // Without a merger the earlier texts do not matter, and no history needs to be read.
        let decisions = if merged.is_empty() {
            vec![(PublishedEvent::Listed { entry: entry.id.clone() }, Some(entry.public_part))]
        } else {
            let all = merged.into_iter().chain([entry]).flat_map(|entry| decisions_on(list, entry));
            all.collect::<BTreeMap<_, _>>().into_values().collect()
        };
        Self { entry: entry.id.clone(), decisions, merged_texts }
    }

    /// The digests of the texts that are needed.
    pub fn texts(&self) -> impl Iterator<Item = Hex32> {
        self.decisions.iter().filter_map(|(_, text)| *text)
    }

    /// Those of the last texts of the merged entries.
    pub fn merged_texts(&self) -> &[Hex32] {
        &self.merged_texts
    }

    /// `None` if the entry's last text is missing.
    pub fn whole_text(&self, text_of: impl Fn(Hex32) -> Option<PublicPart>) -> Option<ConsolidatedText> {
        FollowedText::after(&self.entry, self.decisions.iter().map(|(event, text)| (event, text.and_then(&text_of))))
    }
}

/// By their leaves.
fn decisions_on(list: &ListState, entry: &Entry) -> Vec<(u64, (PublishedEvent, Option<Hex32>))> {
    // A node may not have deleted an erased text yet.
    let texts = list.entry_texts(&entry.id);
    let erased: BTreeSet<&Hex32> = texts.digests.iter().take(texts.erased.min(texts.superseded())).collect();
    let mut decisions = Vec::new();
    for (leaf, Publication { event, by, .. }) in entry.history.iter().copied().zip(list.publications_of(entry)) {
        match (&event, by) {
            (PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. }, DecidedBy::Ballot(decided)) => {
                decisions.push((leaf, (event, Some(decided.public_part).filter(|text| !erased.contains(text)))));
            }
            (PublishedEvent::Merged { .. }, _) => decisions.push((leaf, (event, None))),
            _ => {}
        }
    }
    decisions
}
