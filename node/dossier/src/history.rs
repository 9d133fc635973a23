//! The publications that can change what a dossier says, each with its text if that is still known.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;

use comity_core::list::entry_graph::LinkedText;
use comity_core::list::export::{ListExport, PublicList};
use comity_core::list::{DecidedBy, EntryId, Mergers, Publication, PublishedEvent, Statement};
use comity_core::members::contact::Contact;
use comity_core::members::genesis::Genesis;
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::Link;
use comity_core::values::canonical;
use comity_core::{MemberId, Timestamp};

#[derive(Debug, Clone)]
pub struct ListHistory {
    pub(crate) first_contacts: BTreeMap<MemberId, Contact>,
    pub(crate) steps: Vec<Step>,
    by_entry: BTreeMap<EntryId, Vec<Arc<EntryText>>>,
    pub(crate) mergers: Mergers,
}

#[derive(Debug, Clone)]
pub(crate) struct Step {
    pub(crate) leaf: u64,
    pub(crate) time: Timestamp,
    pub(crate) event: PublishedEvent,
    /// Who acted, or tabled the ballot.
    pub(crate) member: MemberId,
    /// The new text, if the step is a listing or an amendment.
    pub(crate) text: Option<Arc<EntryText>>,
    /// The reasons, if the step is a delisting.
    pub(crate) reasons: Option<String>,
}

#[derive(Debug)]
pub(crate) struct EntryText {
    pub(crate) part: PublicPart,
    pub(crate) linked: Arc<LinkedText>,
    /// Whether the list has erased or annulled it, and only a dossier's own proof still has it.
    pub(crate) is_erased: bool,
    /// The entries that its links name by number.
    numbers: Vec<EntryId>,
}

/// The entries on which the ties of one entry have ever depended.
pub(crate) struct Neighbourhood {
    /// The entry, and those that decide where its links and the links to it lead.
    pub(crate) near: BTreeSet<EntryId>,
    /// The entries that link to the entry. One that is not also in `near` decides only its own ties.
    pub(crate) linking: BTreeSet<EntryId>,
}

impl Step {
    pub(crate) fn lacks_text(&self) -> bool {
        sets_text(&self.event) && self.text.is_none()
    }
}

pub(crate) const fn sets_text(event: &PublishedEvent) -> bool {
    matches!(event, PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. })
}

impl ListHistory {
    pub fn new(genesis: &Genesis) -> Self {
        let founders = genesis.document().members.iter();
        let first_contacts = founders.filter_map(|row| Some((row.member, row.contact.clone()?))).collect();
        Self { first_contacts, steps: Vec::new(), by_entry: BTreeMap::new(), mergers: Mergers::default() }
    }

    /// The history as the holder of a dossier knows it, and the annulled entries. `export` must be that from which
    /// `newer` was proven.
    pub fn of_export(
        genesis: &Genesis,
        proof: &PublicList,
        newer: &PublicList,
        export: &ListExport,
    ) -> (Self, BTreeSet<EntryId>) {
        // The newer list may have erased the texts from which the dossier was made.
        let own_texts = proof.entries().filter_map(|it| Some((it.texts().digests.pop()?, it.whole_text()?.voted())));
        let own_texts = BTreeMap::from_iter(own_texts);
        let annulled = BTreeSet::from_iter(newer.entries().map(|it| it.id.clone()).filter(|id| newer.is_annulled(id)));
        let mut history = Self::new(genesis);
        for (leaf, exported) in (0..).zip(&export.publications) {
            let Ok(publication) = Publication::from_bytes(exported.leaf.as_bytes()) else { continue };
            let is_annulled = publication.event.entry().is_some_and(|id| annulled.contains(id));
            let published = exported.text.as_ref().filter(|_| !is_annulled);
            let text = match (published, &publication.by) {
                (Some(found), _) => Some(found.text.as_bytes().to_vec()),
                (None, DecidedBy::Ballot(decided)) => own_texts.get(&decided.public_part).map(canonical::to_vec),
                (None, DecidedBy::Member(_)) => None,
            };
            history.push_step(leaf, publication, text.as_deref(), published.is_none());
        }
        (history, annulled)
    }

    /// Adds the next publication, with the text of its ballot unless that is erased.
    pub fn push(&mut self, leaf: u64, publication: Publication, text: Option<&[u8]>) {
        self.push_step(leaf, publication, text, false);
    }

    fn push_step(&mut self, leaf: u64, publication: Publication, text: Option<&[u8]>, is_erased: bool) {
        let Publication { event, by, list_time } = publication;
        let member = match by {
            DecidedBy::Ballot(decided) => decided.proposer,
            DecidedBy::Member(consent) => consent.member,
        };
        let is_delisting = matches!(event, PublishedEvent::Delisted { .. });
        let reasons = text.filter(|_| is_delisting).and_then(|text| Some(Statement::from_json(text).ok()?.statement));
        let part = text.filter(|_| sets_text(&event)).and_then(|text| PublicPart::from_json(text).ok());
        let text = part.map(|part| {
            let numbers = part.subject.links.iter().filter_map(Link::number).collect();
            Arc::new(EntryText { linked: LinkedText::of(&part.subject), is_erased, numbers, part })
        });
        if let Some((entry, text)) = event.entry().zip(text.clone()) {
            self.by_entry.entry(entry.clone()).or_default().push(text);
        }
        if let PublishedEvent::Merged { entry, into } = &event {
            self.mergers.add(entry.clone(), into.clone());
        }
        self.steps.push(Step { leaf, time: list_time, event, member, text, reasons });
    }

    /// The first leaf that is not older than this time.
    pub fn first_leaf_since(&self, time: Timestamp) -> u64 {
        self.steps.iter().find(|step| step.time >= time).map_or(u64::MAX, |step| step.leaf)
    }

    /// The listings and amendments whose texts are not known, by their leaves.
    pub fn without_text(&self) -> impl Iterator<Item = (u64, &EntryId)> {
        self.steps.iter().filter(|step| step.lacks_text()).filter_map(|step| Some((step.leaf, step.event.entry()?)))
    }

    /// The listings from a leaf on, by their leaves.
    pub fn listings_since(&self, leaf: u64) -> impl Iterator<Item = (u64, &EntryId)> {
        self.steps.iter().filter_map(move |step| match &step.event {
            PublishedEvent::Listed { entry, .. } if step.leaf >= leaf => Some((step.leaf, entry)),
            _ => None,
        })
    }

    /// The leaf at which an entry left the list.
    pub fn delisting_of(&self, id: &EntryId) -> Option<u64> {
        let delists = |step: &&Step| matches!(&step.event, PublishedEvent::Delisted { entry, .. } if entry == id);
        self.steps.iter().find(delists).map(|step| step.leaf)
    }

    pub(crate) fn neighbourhood(&self, entry: &EntryId) -> Neighbourhood {
        let own = self.mergers.joined_with([entry]);
        let mut near = own.clone();
        let mut own_records = HashSet::new();
        let mut linked_records = HashSet::new();
        for (_, text) in self.texts().filter(|(id, _)| own.contains(id)) {
            near.extend(text.numbers.iter().cloned());
            own_records.extend(&text.part.subject.source_records);
            linked_records.extend(text.part.subject.links.iter().flat_map(|link| &link.record));
        }
        let mut linking = BTreeSet::new();
        for (id, text) in self.texts() {
            let subject = &text.part.subject;
            if subject.source_records.iter().any(|it| own_records.contains(it) || linked_records.contains(it)) {
                near.insert(id.clone());
            }
            let by_record = subject.links.iter().flat_map(|link| &link.record).any(|it| own_records.contains(it));
            if by_record || text.numbers.iter().any(|number| own.contains(number)) {
                linking.insert(id.clone());
            }
        }
        Neighbourhood { near: self.mergers.joined_with(&near), linking }
    }

    /// The known texts of an entry, the oldest first.
    pub(crate) fn texts_of(&self, entry: &EntryId) -> &[Arc<EntryText>] {
        self.by_entry.get(entry).map_or(&[], Vec::as_slice)
    }

    fn texts(&self) -> impl Iterator<Item = (&EntryId, &EntryText)> {
        self.steps.iter().filter_map(|step| Some((step.event.entry()?, step.text.as_deref()?)))
    }
}
