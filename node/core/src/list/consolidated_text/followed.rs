//! Follows the members' decisions on an entry's text.

use std::collections::BTreeMap;

use crate::list::consolidated_text::merger_inputs::MergerInputs;
use crate::list::consolidated_text::text::ConsolidatedText;
use crate::list::{EntryId, PublishedEvent};
use crate::records::proposal::PublicPart;

/// The text of one entry after some decisions. The default is that before its listing.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FollowedText {
    /// `None` while the voted text is erased or missing.
    whole: Option<ConsolidatedText>,
    supplies: MergerInputs,
}

impl FollowedText {
    /// An entry's text after these decisions, each with the text that it lists or amends to. They must include all
    /// decisions on the entries that were merged into it.
    pub fn after<'a>(
        entry: &EntryId,
        decisions: impl IntoIterator<Item = (&'a PublishedEvent, Option<PublicPart>)>,
    ) -> Option<ConsolidatedText> {
        let mut texts = BTreeMap::<&EntryId, Self>::new();
        for (event, text) in decisions {
            if let PublishedEvent::Listed { entry } | PublishedEvent::Amended { entry } = event {
                texts.entry(entry).or_default().replace(text);
            } else if let PublishedEvent::Merged { entry, into } = event
                && let Some(merged) = texts.get(entry).and_then(Self::whole).cloned()
            {
                texts.entry(into).or_default().merge(entry, &merged);
            }
        }
        texts.remove(entry)?.whole
    }

    pub const fn whole(&self) -> Option<&ConsolidatedText> {
        self.whole.as_ref()
    }

    /// Follows a listing or an amendment. An erased text counts as one that the entry never had.
    pub(crate) fn replace(&mut self, voted: Option<PublicPart>) {
        if let Some(superseded) = &self.whole {
            self.supplies.note_superseded(&superseded.voted().subject);
        }
        self.whole = voted.map(|voted| ConsolidatedText::new(voted, self.supplies.clone()));
    }

    pub(crate) fn merge(&mut self, entry: &EntryId, merged: &ConsolidatedText) {
        self.supplies.add(entry, &merged.voted().subject, merged.supplies());
        self.whole = self.whole.as_ref().map(|whole| whole.merged_with(entry, merged));
    }
}
