//! Where each link led at each position of the log. The work for a position depends on the links that are asked about, not on the list.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use comity_core::list::consolidated_text::ConsolidatedText;
use comity_core::list::entry_graph::only_holder;
use comity_core::list::export::{PublicEntry, PublicList};
use comity_core::list::{EntryId, Mergers, PublishedEvent};
use comity_core::official::ftm;
use comity_core::records::proposal::PublicPart;
use comity_core::sha256;
use comity_core::subjects::subject::{Link, SourceRecord, SubjectKind};
use comity_core::values::canonical::Hex32;

use crate::edition::Edition;

/// What a link names. Links with the same key lead to the same subject.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum Key {
    Number(EntryId),
    Record(SourceRecord),
    Name(String),
}

impl Key {
    fn of(link: &Link) -> Self {
        let exact = link.number().map(Self::Number).or_else(|| link.record.clone().map(Self::Record));
        exact.unwrap_or_else(|| Self::Name(link.name.clone()))
    }

    fn hash_text(&self) -> String {
        let text = match self {
            Self::Number(entry) => format!("number {entry}"),
            Self::Record(record) => format!("record {}:{}", record.list, record.id),
            Self::Name(name) => format!("name {name}"),
        };
        Hex32(sha256(text.as_bytes())).to_string().chars().take(32).collect()
    }
}

/// The other end of a link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Target {
    Listed(EntryId, SubjectKind),
    Delisted(EntryId, SubjectKind),
    Unlisted { hash: String, name: String, kind: Option<SubjectKind>, record: Option<SourceRecord> },
}

#[derive(Debug, Default)]
pub(crate) struct LinkHistory {
    /// INVARIANT: annulled and withheld entries are only in `annulled`, so that no position shows anything of them.
    entries: BTreeMap<EntryId, Life>,
    annulled: BTreeSet<EntryId>,
    /// The entries to which no link leads, although the proof has their texts. Their official records still say which
    /// links mean them, so that those do not become stubs with their names.
    hidden: BTreeSet<EntryId>,
    /// The leaves that annul an entry or erase texts.
    erasures: BTreeSet<u64>,
    /// By leaf: the entry that gets a text there, or leaves the list.
    changes: BTreeMap<u64, EntryId>,
    /// By leaf: the entry that goes, and the one that stays.
    mergers: BTreeMap<u64, (EntryId, EntryId)>,
    /// The entries that have ever had a link with each key.
    linkers: HashMap<Key, BTreeSet<EntryId>>,
    /// The entries that have ever had each official record.
    holders: HashMap<SourceRecord, BTreeSet<EntryId>>,
}

#[derive(Debug, Default)]
struct Life {
    /// The leaf of its listing, if a motion has erased that text.
    first_erased: Option<u64>,
    texts: Vec<Text>,
    /// The leaf at which it left the list.
    left: Option<u64>,
}

#[derive(Debug)]
struct Text {
    leaf: u64,
    kind: SubjectKind,
    records: Vec<SourceRecord>,
    /// With the name, and the kind that the relation implies.
    links: Vec<(Key, String, Option<SubjectKind>)>,
}

impl LinkHistory {
    pub(crate) fn new(
        list: &PublicList,
        edition: Edition,
        earlier_texts: impl Fn(&PublicEntry) -> Vec<PublicPart>,
    ) -> Self {
        let mut history = Self::default();
        for entry in list.entries() {
            if list.is_annulled(&entry.id) {
                let annuls = |event: &_| matches!(event, PublishedEvent::Delisted { ground, .. } if ground.annuls());
                history.erasures.extend(entry.history.iter().filter(|(_, it)| annuls(&it.event)).map(|(leaf, _)| leaf));
                history.annulled.insert(entry.id.clone());
            } else {
                if edition.hides_texts(list, &entry.id) {
                    history.hidden.insert(entry.id.clone());
                }
                history.add(
                    entry,
                    edition,
                    earlier_texts(entry).iter().chain(entry.whole_text().map(ConsolidatedText::voted)),
                );
            }
        }
        history
    }

    fn add<'a>(&mut self, entry: &PublicEntry, edition: Edition, mut parts: impl Iterator<Item = &'a PublicPart>) {
        let (mut life, erased) = (Life::default(), Vec::from_iter(entry.erased_leaves()));
        life.first_erased = erased.first().copied();
        for (leaf, publication) in &entry.history {
            match &publication.event {
                _ if erased.contains(leaf) => {}
                PublishedEvent::TextsErased { .. } => self.erasures.extend([*leaf]),
                PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. } => {
                    life.texts.extend(parts.next().map(|PublicPart { subject, .. }| {
                        let link = |it: &Link| {
                            let kind = ftm::implied_kind(edition.number(), subject.kind, it.relation.as_str());
                            (Key::of(it), it.name.clone(), kind)
                        };
                        let links = subject.links.iter().map(link).collect();
                        Text { leaf: *leaf, kind: subject.kind, records: subject.source_records.clone(), links }
                    }));
                }
                PublishedEvent::Merged { into, .. } if *into == entry.id => continue,
                PublishedEvent::Merged { into, .. } => {
                    self.mergers.insert(*leaf, (entry.id.clone(), into.clone()));
                    life.left = Some(*leaf);
                }
                PublishedEvent::Delisted { .. } => life.left = life.left.or(Some(*leaf)),
                _ => continue,
            }
            self.changes.insert(*leaf, entry.id.clone());
        }
        for text in &life.texts {
            for record in &text.records {
                self.holders.entry(record.clone()).or_default().insert(entry.id.clone());
            }
            for (key, ..) in &text.links {
                self.linkers.entry(key.clone()).or_default().insert(entry.id.clone());
            }
        }
        self.entries.insert(entry.id.clone(), life);
    }

    /// The links at this size of the log.
    pub(crate) fn at(&self, size: u64) -> Links<'_> {
        let mergers = self.mergers.range(..size).map(|(_, merger)| merger.clone()).collect();
        Links { history: self, size, mergers, known: Default::default() }
    }

    /// The entries whose links may lead elsewhere at one position than at the other.
    pub(crate) fn relinked(&self, from: u64, to: u64) -> BTreeSet<&EntryId> {
        let mut open: Vec<&EntryId> = self.changes.range(from..to.max(from)).map(|(_, entry)| entry).collect();
        let mergers: Mergers = self.mergers.values().cloned().collect();
        let (mut seen, mut keys) = (BTreeSet::new(), HashSet::new());
        while let Some(id) = open.pop() {
            let Some(life) = self.entries.get(id).filter(|_| seen.insert(id)) else { continue };
            open.extend(mergers.merged_into(id));
            keys.insert(Key::Number(id.clone()));
            for text in &life.texts {
                keys.extend(text.records.iter().cloned().map(Key::Record));
                keys.extend(text.links.iter().map(|(key, ..)| key.clone()));
            }
        }
        let (before, after) = (self.at(from), self.at(to));
        let linkers =
            keys.iter().filter_map(|key| self.linkers.get(key).filter(|_| before.find(key) != after.find(key)));
        linkers.flatten().collect()
    }

    /// If texts were erased between two positions: all entries that have had a link. Readers may hold edges to an entry
    /// whose erased text no longer says which links led there by an official record.
    pub(crate) fn to_repeat(&self, from: u64, to: u64) -> BTreeSet<&EntryId> {
        if self.erasures.range(from..to.max(from)).next().is_none() {
            return BTreeSet::new();
        }
        let had_link = |life: &Life| life.texts.iter().any(|text| text.leaf < to && !text.links.is_empty());
        self.entries.iter().filter(|(_, life)| had_link(life)).map(|(id, _)| id).collect()
    }
}

/// The links at one position.
pub(crate) struct Links<'a> {
    history: &'a LinkHistory,
    pub(crate) size: u64,
    mergers: Mergers,
    /// An unlisted subject follows from all links to it, and there can be hundreds.
    known: RefCell<HashMap<Key, Option<Target>>>,
}

impl<'a> Links<'a> {
    /// `None` for an entry whose text is erased.
    pub(crate) fn target(&self, link: &Link) -> Option<Target> {
        self.known.borrow_mut().entry(Key::of(link)).or_insert_with_key(|key| self.find(key)).clone()
    }

    fn find(&self, key: &Key) -> Option<Target> {
        let (entry, record) = match key {
            Key::Number(id) if self.history.annulled.contains(id) => return None,
            Key::Number(id) => (Some(self.mergers.survivor(id).clone()), None),
            Key::Record(record) => {
                let holders = self.history.holders.get(record).into_iter().flatten();
                let holders = holders.filter(|id| self.text(id).is_some_and(|text| text.records.contains(record)));
                let holders: BTreeSet<_> = holders.map(|id| self.mergers.survivor(id).clone()).collect();
                let is_listed = |id: &EntryId| self.left(id).is_none();
                // Somebody who was delisted twice gets no name either.
                let former = holders.last().filter(|_| !holders.iter().any(is_listed)).cloned();
                (only_holder(&holders, is_listed).or(former), Some(record.clone()))
            }
            Key::Name(_) => (None, None),
        };
        let was_erased = |id: &EntryId| {
            let first = self.history.entries.get(id).and_then(|life| life.first_erased);
            match self.text(id) {
                Some(_) => self.history.hidden.contains(id),
                None => first.is_some_and(|leaf| leaf < self.size),
            }
        };
        if entry.as_ref().is_some_and(was_erased) {
            return None;
        }
        if let Some((text, id)) = entry.and_then(|id| self.text(&id).zip(Some(id))) {
            return Some(if self.left(&id).is_none() {
                Target::Listed(id, text.kind)
            } else {
                Target::Delisted(id, text.kind)
            });
        }
        let texts =
            self.history.linkers.get(key)?.iter().filter(|id| self.left(id).is_none()).filter_map(|id| self.text(id));
        let mut links = texts.flat_map(|text| &text.links).filter(|(other, ..)| other == key).peekable();
        let name = links.peek()?.1.clone();
        let mut kinds = links.filter_map(|(.., kind)| *kind);
        let kind = kinds.next().filter(|first| kinds.all(|kind| kind == *first));
        Some(Target::Unlisted { hash: key.hash_text(), name, kind, record })
    }

    fn text(&self, id: &EntryId) -> Option<&'a Text> {
        self.history.entries.get(id)?.texts.iter().rfind(|text| text.leaf < self.size)
    }

    fn left(&self, id: &EntryId) -> Option<u64> {
        self.history.entries.get(id)?.left.filter(|leaf| *leaf < self.size)
    }
}
