//! What an amendment changes in an entry.

use std::collections::BTreeSet;

use crate::list::consolidated_text::detail::Detail;
use crate::list::consolidated_text::text::ConsolidatedText;
use crate::records::proposal::PublicPart;

/// An entry's whole text before and after an amendment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Amendment {
    before: ConsolidatedText,
    after: ConsolidatedText,
}

impl Amendment {
    pub fn new(before: ConsolidatedText, tabled: PublicPart) -> Self {
        let mut supplies = before.supplies().clone();
        supplies.note_superseded(&before.voted().subject);
        Self { before, after: ConsolidatedText::new(tabled, supplies) }
    }

    pub const fn before(&self) -> &ConsolidatedText {
        &self.before
    }

    pub const fn after(&self) -> &ConsolidatedText {
        &self.after
    }

    /// The spellings of merged entries that it removes, makes weak or marks as forged.
    pub fn ended_copies(&self) -> BTreeSet<String> {
        let old = &self.before.voted().subject;
        let new = &self.after.voted().subject;
        let pairs = self.before.supplies().iter().zip(self.after.supplies().iter());
        let ended = pairs.filter(|(before, after)| after.stated_beside(new) < before.stated_beside(old));
        let ended = ended.map(|(before, _)| &before.detail);
        // A number of which only the country is corrected is screened for as before.
        let weakened = ended.filter(|it| it.stated_in(&self.after.subject) < it.stated_in(&self.before.subject));
        weakened.map(Detail::spelling).collect()
    }

    /// The spellings that the tabled text lacks or doubts, and that the entry keeps from a merger all the same. Among
    /// them are the numbers that the tabled text has with other fields.
    pub fn staying(&self) -> BTreeSet<String> {
        let merged = self.after.merged_details().iter().map(|merged| &merged.detail);
        let numbers = merged.filter(|detail| matches!(detail, Detail::Identifier(_))).map(Detail::spelling);
        self.after.only_from_mergers().into_iter().chain(numbers).collect()
    }
}
