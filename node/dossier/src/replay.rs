//! The public facts of a dossier on one entry, at each position of the list.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use comity_core::list::consolidated_text::{ConsolidatedText, FollowedText};
use comity_core::list::entry_graph::{EntryGraph, LinkTargetStatus, LinkedText, Tie};
use comity_core::list::{AttachedMeasure, EntryId, PublishedEvent};
use comity_core::members::contact::Contact;
use comity_core::official::same_subject::Profile;
use comity_core::{MemberId, Timestamp};

use crate::facts::{Facts, addresses, measure_row};
use crate::history::{EntryText, ListHistory, Neighbourhood, Step};

pub(crate) struct Replay<'a> {
    /// The dossier's entry, or the one into which that was merged.
    pub(crate) entry: &'a EntryId,
    history: &'a ListHistory,
    sender: MemberId,
    contact: Option<&'a Contact>,
    neighbourhood: Neighbourhood,
    entries: BTreeMap<&'a EntryId, EntryState<'a>>,
    /// The entry with all that mergers ever join with it.
    joined: BTreeSet<EntryId>,
    /// The steps so far about one of these.
    own_steps: Vec<&'a Step>,
    /// The entries whose last known text was replaced by one that is not known.
    outdated: BTreeSet<&'a EntryId>,
    /// The entries whose last known text is the one from which the dossier was printed.
    printed: BTreeSet<EntryId>,
    /// The entries whose last known text is [erased](EntryText::is_erased).
    erased: BTreeSet<&'a EntryId>,
    /// The texts of the dossier's own entry when it was printed. Of its network, it has printed only the names.
    printed_texts: Vec<&'a EntryText>,
}

#[derive(Default)]
struct EntryState<'a> {
    /// `None` while it is listed.
    end: Option<LinkTargetStatus>,
    /// The last one that is known.
    text: Option<&'a EntryText>,
    /// The last ones of the entries that were merged into it.
    merged_texts: Vec<&'a EntryText>,
    /// How many texts it has had.
    texts: u32,
    reasons: Option<&'a str>,
    measures: Vec<AttachedMeasure>,
}

impl EntryState<'_> {
    fn links(&self) -> Arc<LinkedText> {
        self.text.map(|text| Arc::clone(&text.linked)).unwrap_or_default()
    }
}

impl<'a> Replay<'a> {
    /// Starts a replay at the state before the first publication.
    pub(crate) fn new(history: &'a ListHistory, entry: &'a EntryId, sender: MemberId) -> Self {
        let contact = history.first_contacts.get(&sender);
        Self {
            entry,
            history,
            sender,
            contact,
            neighbourhood: history.neighbourhood(entry),
            entries: BTreeMap::new(),
            joined: history.mergers.joined_with([entry]),
            own_steps: Vec::new(),
            outdated: BTreeSet::new(),
            printed: BTreeSet::new(),
            erased: BTreeSet::new(),
            printed_texts: Vec::new(),
        }
    }

    pub(crate) fn apply(&mut self, step: &'a Step) {
        self.contact = self.new_contact(step).or(self.contact);
        let Some(id) = step.event.entry() else { return };
        if self.joined.contains(id) {
            self.own_steps.push(step);
        }
        let state = self.entries.entry(id).or_default();
        match &step.event {
            PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. } => {
                if let Some(text) = &step.text {
                    state.text = Some(text);
                    self.outdated.remove(id);
                    self.printed.remove(id);
                    self.erased.remove(id);
                    self.erased.extend(text.is_erased.then_some(id));
                } else if state.text.is_some() {
                    self.outdated.insert(id);
                }
                state.texts += 1;
            }
            PublishedEvent::Delisted { ground, .. } => {
                state.end = Some(if ground.annuls() { LinkTargetStatus::Annulled } else { LinkTargetStatus::Delisted });
                state.reasons = step.reasons.as_deref();
            }
            PublishedEvent::Merged { into, .. } => {
                state.end = Some(LinkTargetStatus::MergedInto(into.clone()));
                let measures = std::mem::take(&mut state.measures);
                let texts = Vec::from_iter(state.merged_texts.drain(..).chain(state.text));
                let stays = self.entries.entry(into).or_default();
                stays.measures.extend(measures);
                stays.merged_texts.extend(texts);
                if self.entry == id {
                    self.entry = into;
                }
            }
            PublishedEvent::MeasureAttached { measure, .. } => state.measures.push(AttachedMeasure {
                member: step.member,
                measure: measure.clone(),
                attached_at: step.time,
                ended: None,
            }),
            PublishedEvent::MeasureEnded { measure, ended, .. } => {
                let mut in_force = state.measures.iter_mut().filter(|it| it.ended.is_none());
                if let Some(found) = in_force.find(|it| it.member == step.member && it.measure.id == *measure) {
                    found.ended = Some(*ended);
                }
            }
            _ => {}
        }
    }

    /// Notes that the dossier was printed at this position, with these entries in its network.
    pub(crate) fn note_printed(&mut self, named: &BTreeSet<EntryId>) {
        let printed = named.iter().chain([self.entry]).filter(|id| !self.outdated.contains(id));
        self.printed = printed.cloned().collect();
        self.printed_texts = self.own_texts().collect();
    }

    pub(crate) fn erased(&self) -> impl Iterator<Item = &'a EntryId> {
        self.erased.iter().copied()
    }

    /// The entries whose known texts must not be shown as what a step has led to.
    pub(crate) fn unfit_as_after(&self) -> BTreeSet<&'a EntryId> {
        self.outdated.iter().copied().chain(self.erased_and_not_printed()).collect()
    }

    /// Those of [`Self::unfit_as_after`] whose known texts must not be shown as what came before a step, either.
    pub(crate) fn unfit_as_before(&self) -> BTreeSet<&'a EntryId> {
        let outdated = self.outdated.iter().copied().filter(|id| !self.printed.contains(id));
        outdated.chain(self.erased_and_not_printed()).collect()
    }

    /// The dossier's proof has the texts of all entries, and a merger can make any of them the dossier's own.
    fn erased_and_not_printed(&self) -> impl Iterator<Item = &'a EntryId> {
        let is_printed = |text: &EntryText| self.printed_texts.iter().any(|printed| std::ptr::eq(*printed, text));
        let has_own = self.own_texts().any(|text| text.is_erased && !is_printed(text));
        let others = self.erased.iter().copied().filter(|id| !self.printed.contains(id));
        others.chain(has_own.then_some(self.entry))
    }

    /// The last known text of the dossier's entry, and of each that was merged into it.
    fn own_texts(&self) -> impl Iterator<Item = &'a EntryText> {
        let own = self.entries.get(self.entry).into_iter();
        own.flat_map(|state| state.text.iter().chain(&state.merged_texts)).copied()
    }

    /// The address of the dossier's sender, if a step states it.
    pub(crate) fn new_contact(&self, step: &'a Step) -> Option<&'a Contact> {
        match &step.event {
            PublishedEvent::ContactChanged { member, contact } if *member == self.sender => Some(contact),
            PublishedEvent::Admitted { member: row }
            | PublishedEvent::KeysReplaced { member: row }
            | PublishedEvent::KeysRotated { member: row }
            | PublishedEvent::NodeReplaced { member: row } => {
                row.contact.as_ref().filter(|_| row.member == self.sender)
            }
            _ => None,
        }
    }

    /// The new entry, if a step seems to list the subject of the dossier's delisted one.
    pub(crate) fn relisting(&self, step: &Step) -> Option<EntryId> {
        let PublishedEvent::Listed { entry, .. } = &step.event else { return None };
        let own = self.entries.get(self.entry).filter(|own| matches!(own.end, Some(LinkTargetStatus::Delisted)))?;
        let former = own.text.iter().chain(&own.merged_texts);
        let former = Vec::from_iter(former.map(|text| Profile::of_subject(self.entry, &text.part.subject)));
        // It may take an amendment to show who it is, and the first text may be erased.
        let mut new = self.history.texts_of(entry).iter().map(|text| Profile::of_subject(entry, &text.part.subject));
        new.any(|new| former.iter().any(|former| new.seems_to_be(former))).then(|| entry.clone())
    }

    pub(crate) fn is_neighbour(&self, id: &EntryId) -> bool {
        self.neighbourhood.near.contains(id) || self.neighbourhood.linking.contains(id)
    }

    /// Whether the entry exists, and none of its texts so far is known.
    pub(crate) fn lacks_text(&self, id: &EntryId) -> bool {
        self.entries.get(id).is_some_and(|state| state.text.is_none())
    }

    pub(crate) fn text_count(&self, id: &EntryId) -> u32 {
        self.entries.get(id).map_or(0, |state| state.texts)
    }

    /// At least those of the entry's ties that a decision on `decided` can change. A hub has thousands of others.
    pub(crate) fn ties(&self, decided: &EntryId) -> Vec<Tie> {
        self.ties_with(&self.own_links(), decided)
    }

    /// What the last known text of the dossier's entry adds to the network.
    pub(crate) fn own_links(&self) -> Arc<LinkedText> {
        self.entries.get(self.entry).map(EntryState::links).unwrap_or_default()
    }

    /// As [`Self::ties`], if the text of the dossier's entry had these links.
    pub(crate) fn ties_with(&self, own_links: &Arc<LinkedText>, decided: &EntryId) -> Vec<Tie> {
        let Neighbourhood { near, linking } = &self.neighbourhood;
        let mut ids = BTreeSet::from_iter(near);
        if !ids.insert(decided) {
            ids.extend(linking);
        }
        let parts = ids.into_iter().filter_map(|id| {
            let state = self.entries.get(id)?;
            let text = if id == self.entry { Arc::clone(own_links) } else { state.links() };
            Some((id.clone(), state.end.clone().unwrap_or(LinkTargetStatus::Listed), text))
        });
        EntryGraph::new(parts).ties_also_if_delisted(self.entry)
    }

    /// The last one that is known of the dossier's entry.
    fn whole_text(&self, state: &EntryState<'_>) -> Option<ConsolidatedText> {
        if state.merged_texts.is_empty() {
            return Some(ConsolidatedText::unmerged(state.text?.part.clone()));
        }
        let decisions = self.own_steps.iter().map(|step| (&step.event, step.text.as_ref().map(|it| it.part.clone())));
        FollowedText::after(self.entry, decisions)
            .or_else(|| Some(ConsolidatedText::unmerged(state.text?.part.clone())))
    }

    /// What a dossier says by the entry's text.
    pub(crate) fn facts_of_text(&self) -> Facts {
        let text = self.entries.get(self.entry).and_then(|state| self.whole_text(state));
        text.map(|text| Facts::of_whole_entry(&text)).unwrap_or_default()
    }

    /// What a dossier says at this time, apart from the entry's text and its ties.
    pub(crate) fn other_facts(&self, time: Timestamp) -> Facts {
        let mut facts = Facts::default();
        let Some(state) = self.entries.get(self.entry) else { return facts };
        facts.add("Reasons for the delisting", state.reasons);
        let measures = state.measures.iter().map(|it| measure_row(it.member, &it.measure, it.ended, time));
        facts.lines("National measures", measures.map(|row| row.map(Some)));
        facts.add("Contact", addresses(self.contact));
        facts
    }
}
