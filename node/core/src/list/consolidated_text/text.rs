//! The whole text of an entry.

use std::collections::BTreeSet;
use std::ops::Deref;

use crate::list::EntryId;
use crate::list::consolidated_text::detail::{Detail, MergedDetail};
use crate::list::consolidated_text::merger_inputs::MergerInputs;
use crate::records::proposal::PublicPart;
use crate::subjects::subject::Subject;

/// An entry's text with what mergers have added. Its fields are those of the whole text: whoever needs the voted one
/// must ask for it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsolidatedText {
    voted: PublicPart,
    supplies: MergerInputs,
    merged_details: Vec<MergedDetail>,
    /// `None` if it is the voted one.
    whole: Option<Box<PublicPart>>,
}

impl ConsolidatedText {
    pub fn new(voted: PublicPart, supplies: MergerInputs) -> Self {
        let mut whole: Option<Box<PublicPart>> = None;
        let mut merged_details = Vec::new();
        for supply in supplies.iter() {
            let known = &whole.as_deref().unwrap_or(&voted).subject;
            let left = supply.left_beside(&voted.subject).map(Detail::without_primacy);
            let Some(detail) = left.filter(|detail| !detail.is_repeated_in(known)) else { continue };
            detail.clone().append_to(&mut whole.get_or_insert_with(|| Box::new(voted.clone())).subject);
            merged_details.push(MergedDetail { entry: supply.entry.clone(), detail });
        }
        Self { voted, supplies, merged_details, whole }
    }

    /// That of an entry into which nothing was merged.
    pub fn unmerged(voted: PublicPart) -> Self {
        Self::new(voted, MergerInputs::default())
    }

    /// The text of the entry's last ballot. Digests, dossiers and released JSON fields mean this one.
    pub const fn voted(&self) -> &PublicPart {
        &self.voted
    }

    pub const fn supplies(&self) -> &MergerInputs {
        &self.supplies
    }

    /// What it has beyond the voted text.
    pub fn merged_details(&self) -> &[MergedDetail] {
        &self.merged_details
    }

    /// The spellings that are screened for only because of a merger, or only because of it without a doubt.
    pub fn only_from_mergers(&self) -> BTreeSet<String> {
        let details = self.merged_details.iter().map(|merged| &merged.detail);
        details.filter(|it| it.stated_in(&self.voted.subject) < it.stated()).map(Detail::spelling).collect()
    }

    /// The whole text, for a draft to start from.
    pub fn into_part(self) -> PublicPart {
        self.whole.map_or(self.voted, |whole| *whole)
    }

    /// The text after another entry is merged into this one.
    #[must_use]
    pub fn merged_with(&self, entry: &EntryId, merged: &Self) -> Self {
        let mut supplies = self.supplies.clone();
        supplies.add(entry, &merged.voted.subject, &merged.supplies);
        Self::new(self.voted.clone(), supplies)
    }

    /// The same subject with every repetition, by the numbers of the merged entries. The codes of alerts depend on this
    /// form, and banks have dismissed alerts by their codes.
    pub fn screened_subject(&self) -> Subject {
        let mut supplies: Vec<_> = self.supplies.iter().collect();
        supplies.sort_by_key(|supply| &supply.entry);
        let mut subject = self.voted.subject.clone();
        for detail in supplies.into_iter().filter_map(|supply| supply.left_beside(&self.voted.subject)) {
            detail.append_to(&mut subject);
        }
        subject
    }

    /// The text as the files of edition 9 have it: no amendment makes a merged copy weak or forged, or corrects it.
    pub fn in_ninth_edition(&self) -> PublicPart {
        let mut part = self.voted.clone();
        for supply in self.supplies.iter().filter(|it| !it.is_removed_by(&self.voted.subject)) {
            if !supply.detail.is_repeated_in(&part.subject) {
                supply.detail.clone().without_primacy().append_to(&mut part.subject);
            }
        }
        part
    }
}

impl Deref for ConsolidatedText {
    type Target = PublicPart;

    fn deref(&self) -> &PublicPart {
        self.whole.as_deref().unwrap_or(&self.voted)
    }
}
