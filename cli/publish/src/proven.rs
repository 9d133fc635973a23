//! A verified list, and the state of each entry at each position of its log.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use comity_core::list::consolidated_text::{ConsolidatedText, FollowedText};
use comity_core::list::export::{
    CheckedBefore, KnownVoterRule, ListExport, PublicEntry, PublishedStatus, UnprovenExport, VerifiedList,
};
use comity_core::list::{DecidedBy, EntryId, EntryTexts, Measure, Publication, PublishedEvent, Statement};
use comity_core::members::contact::Contact;
use comity_core::members::genesis::Genesis;
use comity_core::records::proposal::PublicPart;
use comity_core::signatures::merkle::MerkleLog;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Timestamp};
use comity_system::parallel::both;

use crate::edition::{Edition, MemberMeasure};
use crate::link_history::LinkHistory;
use crate::newer::NewerExport;

/// A list export that was verified against the genesis. All published files are made from it.
#[derive(Debug)]
pub struct ProvenList {
    export: ListExport,
    bytes: Vec<u8>,
    log: MerkleLog,
    list: VerifiedList,
    genesis: Arc<Genesis>,
    edition: Edition,
    link_history: OnceLock<LinkHistory>,
}

/// The state of a listed entry at some position.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct ListedEntryState<'a> {
    pub(crate) id: &'a EntryId,
    /// Its text, as this edition has it.
    pub(crate) part: Cow<'a, PublicPart>,
    /// The measures of all members, including ended ones, in the order in which they were attached.
    pub(crate) measures: Vec<MemberMeasure<'a>>,
    /// The member that proposed it.
    pub(crate) proposer: MemberId,
    /// The members that consented by a vote.
    pub(crate) consents: &'a [MemberId],
    /// The members that consented by silence.
    pub(crate) silent: &'a [MemberId],
    /// When it was listed, in list time.
    pub(crate) listed: Timestamp,
    /// When any of the fields above last changed.
    pub(crate) changed: Timestamp,
    /// The edition that describes its measures.
    pub(crate) edition: Edition,
}

impl ListedEntryState<'_> {
    /// The measures that are in force at an instant.
    pub(crate) fn in_force(&self, at: Timestamp) -> impl Iterator<Item = &MemberMeasure<'_>> {
        self.measures.iter().filter(move |measure| self.edition.is_in_force(measure, at))
    }
}

impl ProvenList {
    /// Verifies an export with the genesis alone.
    ///
    /// # Errors
    /// The export is not valid.
    pub fn new(bytes: &[u8], genesis: &Arc<Genesis>) -> Result<Self, UnprovenExport> {
        Self::after(bytes, genesis, &KnownVoterRule::FOUNDERS, None)
    }

    /// Verifies an export. Signatures that were checked before are skipped.
    ///
    /// # Errors
    /// The export is not valid.
    pub fn after(
        bytes: &[u8],
        genesis: &Arc<Genesis>,
        known: &KnownVoterRule,
        before: Option<&CheckedBefore>,
    ) -> Result<Self, UnprovenExport> {
        let mut export = ListExport::from_bytes(bytes)?;
        // INVARIANT: only the public depth is published. Commands are only for members: they contain rejected
        // proposals, the members that objected, and people's pseudonyms.
        export.commands = None;
        let (list, bytes) = both(|| export.prove_after(genesis, known, before), || export.to_bytes());
        let (list, genesis, log) = (list?, Arc::clone(genesis), MerkleLog::default());
        let mut proven =
            Self { export, bytes, log, list, genesis, edition: Edition::NEWEST, link_history: OnceLock::new() };
        proven.append_to_log(0);
        Ok(proven)
    }

    /// The export that was verified.
    pub const fn verified_export(&self) -> &ListExport {
        &self.export
    }

    /// Finds the new publications in an export. Returns the export as an error if it must be parsed from its beginning.
    pub(crate) fn newer(&self, export: Vec<u8>) -> Result<NewerExport, Vec<u8>> {
        if self.export.annulments.is_some() || !self.list.list.annulled_texts().is_empty() {
            return Err(export);
        }
        NewerExport::than(&self.bytes, self.export.federation, export)
    }

    /// Verifies a newer export. The publications that both have are not read again.
    ///
    /// # Errors
    /// The export is not valid.
    pub(crate) fn with(mut self, newer: NewerExport, known: &KnownVoterRule) -> Result<Self, UnprovenExport> {
        let before = self.export.publications.len();
        self.export.publications.extend(newer.publications);
        (self.export.checkpoint, self.bytes) = (newer.checkpoint, newer.bytes);
        self.list = self.export.prove_beyond(&self.genesis, known, self.list)?;
        self.append_to_log(before);
        self.link_history.take();
        Ok(self)
    }

    /// Takes the texts of annulled entries out of the proof, so that they are not published again.
    #[must_use]
    pub(crate) fn without_annulled_texts(mut self) -> Self {
        let leaves = self.list.list.annulled_texts();
        if !leaves.is_empty() {
            let publications = (0..).zip(&mut self.export.publications);
            publications.filter(|(leaf, _)| leaves.contains_key(leaf)).for_each(|(_, it)| it.text = None);
            self.bytes = self.export.to_bytes();
        }
        self
    }

    /// Adds the publications from this position on.
    fn append_to_log(&mut self, from: usize) {
        let publications = self.export.publications.get(from..).unwrap_or_default().iter();
        publications.for_each(|one| self.log.append(Publication::leaf_hash(one.leaf.as_bytes())));
    }

    /// The verified state, so that it need not be checked again.
    pub(crate) fn checked(&self) -> CheckedBefore {
        CheckedBefore::all_of(&self.export, &self.list)
    }

    /// When the last member cosigned, as it claims.
    pub fn cosigned(&self) -> Timestamp {
        let micros = i64::try_from(self.list.latest_cosignature_seconds).ok().and_then(|it| it.checked_mul(1_000_000));
        micros.and_then(Timestamp::from_micros).unwrap_or(self.list.list.list_time())
    }

    /// The same list, to make again the data files of a folder in an older edition.
    #[must_use]
    pub fn with_edition(self, edition: Edition) -> Self {
        Self { edition, link_history: OnceLock::new(), ..self }
    }

    /// The edition in which it is written.
    pub(crate) fn edition(&self) -> Edition {
        self.edition
    }

    /// Empty for the editions that do not resolve links.
    pub(crate) fn link_history(&self) -> &LinkHistory {
        self.link_history.get_or_init(|| match self.edition >= Edition::Seventh {
            true => LinkHistory::new(&self.list.list, self.edition, |entry| self.earlier_texts_in_proof(entry)),
            false => LinkHistory::default(),
        })
    }

    /// The verified list.
    pub fn list(&self) -> &VerifiedList {
        &self.list
    }

    /// The genesis of the list's federation.
    pub fn genesis(&self) -> &Genesis {
        &self.genesis
    }

    /// The public addresses of the members that take part and have given one.
    pub fn contacts(&self) -> &BTreeMap<MemberId, Contact> {
        &self.list.contacts
    }

    /// The name of the federation.
    pub(crate) fn name(&self) -> &str {
        &self.genesis.document().name
    }

    /// The export that proves the list, exactly as it is published.
    pub fn proof(&self) -> &[u8] {
        &self.bytes
    }

    /// The leaves of the public log from one position on, the newest last.
    pub(crate) fn publications(&self, from: u64) -> impl DoubleEndedIterator<Item = (u64, Publication)> {
        let skipped = usize::try_from(from).unwrap_or(usize::MAX);
        let leaves = self.export.publications.get(skipped..).unwrap_or_default().iter().enumerate();
        // INVARIANT: every leaf was read when the export was proved.
        leaves.filter_map(move |(n, p)| Some((from + n as u64, Publication::from_bytes(p.leaf.as_bytes()).ok()?)))
    }

    /// The root of the log at this size. `None` if the log is shorter.
    pub fn root_at(&self, size: u64) -> Option<Hex32> {
        self.log.root_at(size)
    }

    /// The entries that are on the list, by number.
    pub(crate) fn listed(&self) -> impl Iterator<Item = ListedEntryState<'_>> {
        self.list.list.entries().filter_map(|entry| self.now(entry))
    }

    /// Whether no text about an entry is shown, because it is annulled, withheld or wholly erased.
    pub(crate) fn hides_texts(&self, id: &EntryId) -> bool {
        self.edition.hides_texts(&self.list.list, id)
    }

    /// The last text of a present or former entry, if it may be shown.
    pub(crate) fn text_of<'a>(&self, entry: &'a PublicEntry) -> Option<&'a ConsolidatedText> {
        entry.whole_text().filter(|_| !self.hides_texts(&entry.id))
    }

    /// The name in that text. The first edition names no former entry.
    pub(crate) fn name_of(&self, id: &EntryId) -> Option<&str> {
        let is_named = |entry: &&PublicEntry| self.edition > Edition::First || entry.status == PublishedStatus::Listed;
        Some(self.text_of(self.list.list.get(id).filter(is_named)?)?.subject.primary_name())
    }

    /// All entries, including former ones, by number.
    pub(crate) fn entries(&self) -> Vec<&PublicEntry> {
        self.list.list.entries().collect()
    }

    /// The present state of an entry. `None` if it is not on the list.
    pub(crate) fn now<'a>(&self, entry: &'a PublicEntry) -> Option<ListedEntryState<'a>> {
        let text = entry.whole_text().filter(|_| entry.status == PublishedStatus::Listed)?;
        Some(ListedEntryState {
            id: &entry.id,
            part: self.edition.part_of(text),
            measures: entry.measures.iter().map(|(member, measure, ended)| (*member, measure, *ended)).collect(),
            proposer: entry.proposer,
            consents: &entry.consents,
            silent: &entry.silent,
            listed: entry.list_time,
            changed: changes(entry, self.list.size).last().map_or(entry.list_time, |(_, p)| p.list_time),
            edition: self.edition,
        })
    }

    /// The whole text of an entry at this size of the log. `None` if it is erased.
    fn whole_text_at(&self, entry: &PublicEntry, size: u64) -> Option<ConsolidatedText> {
        let list = &self.list.list;
        let merged = list.mergers().merged_into(&entry.id);
        // Without a merger the earlier texts do not matter.
        if merged.is_empty() {
            return self.text_at(text_leaves(entry, size).last()?).map(ConsolidatedText::unmerged);
        }
        let all = merged.into_iter().filter_map(|id| list.get(id)).chain([entry]);
        let by_leaf: BTreeMap<_, _> =
            all.flat_map(|it| changes(it, size)).map(|(leaf, it)| (*leaf, &it.event)).collect();
        FollowedText::after(&entry.id, by_leaf.into_iter().map(|(leaf, event)| (event, self.text_at(leaf))))
    }

    /// Whether an entry was on the list at this size of the log.
    pub(crate) fn was_listed(&self, id: &EntryId, size: u64) -> bool {
        let Some(entry) = self.list.list.get(id) else { return false };
        let left = |event: &PublishedEvent| match event {
            PublishedEvent::Delisted { .. } => true,
            PublishedEvent::Merged { entry, .. } => entry == id,
            _ => false,
        };
        let mut changes = changes(entry, size).peekable();
        changes.peek().is_some() && !changes.any(|(_, publication)| left(&publication.event))
    }

    /// Whether a motion has erased the text that an entry had at this size of the log.
    pub(crate) fn was_erased(&self, id: &EntryId, size: u64) -> bool {
        let Some(entry) = self.list.list.get(id) else { return false };
        EntryTexts::of(changes(entry, size).map(|(_, publication)| publication)).digests.len() <= entry.texts().erased
    }

    /// The state of an entry at this size of the log. `None` if it was not listed then, or was annulled since, because its texts are
    /// erased. The time depends only on the length of the entry's own history.
    pub(crate) fn standing(&self, id: &EntryId, size: u64) -> Option<ListedEntryState<'_>> {
        let entry = self.list.list.get(id)?;
        if size >= self.list.size {
            return self.now(entry);
        }
        if !self.was_listed(id, size) || self.hides_texts(id) {
            return None;
        }
        let changed = changes(entry, size).last().map_or(entry.list_time, |(_, last)| last.list_time);
        let text = self.whole_text_at(entry, size)?;
        Some(ListedEntryState {
            id: &entry.id,
            part: Cow::Owned(self.edition.part_of(&text).into_owned()),
            measures: self.measures_at(id, size),
            proposer: entry.proposer,
            consents: &entry.consents,
            silent: &entry.silent,
            listed: entry.list_time,
            changed,
            edition: self.edition,
        })
    }

    /// The earlier texts of an entry. Empty if they may not be shown.
    pub(crate) fn earlier_texts(&self, entry: &PublicEntry) -> Vec<PublicPart> {
        if self.hides_texts(&entry.id) { Vec::new() } else { self.earlier_texts_in_proof(entry) }
    }

    fn earlier_texts_in_proof(&self, entry: &PublicEntry) -> Vec<PublicPart> {
        let mut leaves = Vec::from_iter(text_leaves(entry, u64::MAX));
        leaves.pop();
        leaves.into_iter().filter_map(|leaf| self.text_at(leaf)).collect()
    }

    /// `None` if it is erased.
    fn text_at(&self, leaf: u64) -> Option<PublicPart> {
        let text = self.export.publications.get(usize::try_from(leaf).ok()?)?.text.as_ref()?;
        // INVARIANT: every text was read when the export was proved.
        PublicPart::from_json(text.text.as_bytes()).ok()
    }

    /// The statement of the motion that a leaf publishes. `None` if its text is a public part, or it has none.
    pub(crate) fn statement(&self, leaf: u64) -> Option<String> {
        let text = self.export.publications.get(usize::try_from(leaf).ok()?)?.text.as_ref()?;
        Some(Statement::from_json(text.text.as_bytes()).ok()?.statement)
    }

    /// The measures of an entry at this size of the log, including those of entries that were merged into it.
    fn measures_at(&self, id: &EntryId, size: u64) -> Vec<MemberMeasure<'_>> {
        let mut measures: Vec<MemberMeasure<'_>> = Vec::new();
        let Some(entry) = self.list.list.get(id) else { return measures };
        for (leaf, publication) in changes(entry, size) {
            match &publication.event {
                PublishedEvent::MeasureAttached { measure, .. } => {
                    if let DecidedBy::Member(consent) = &publication.by {
                        measures.push((consent.member, measure, None));
                    }
                }
                PublishedEvent::MeasureEnded { measure: ended, ended: on, .. } => {
                    let DecidedBy::Member(consent) = &publication.by else { continue };
                    let is_it = |(whose, measure, end): &&mut MemberMeasure<'_>| {
                        *whose == consent.member && measure.id == *ended && end.is_none()
                    };
                    if let Some(measure) = measures.iter_mut().find(is_it) {
                        measure.2 = Some(*on);
                    }
                }
                PublishedEvent::Merged { entry: gone, into } if into == id => {
                    measures.extend(self.measures_at(gone, *leaf));
                }
                _ => {}
            }
        }
        measures
    }

    /// The measure that edition 10 calls the replacement of one that this leaf ends: the newest of the same member on
    /// the same entry that is in force then, has no end of its own yet, and imposes all that the ended one did.
    pub(crate) fn replacement(&self, leaf: u64, publication: &Publication) -> Option<&Measure> {
        let Publication { event, by: DecidedBy::Member(by), list_time } = publication else { return None };
        let PublishedEvent::MeasureEnded { entry, measure, ended: last_day } = event else { return None };
        if self.edition != Edition::Tenth {
            return None;
        }
        let own =
            self.measures_at(entry, leaf).into_iter().filter(|(whose, _, end)| *whose == by.member && end.is_none());
        let (ended, others): (Vec<_>, Vec<_>) = own.map(|(_, it, _)| it).partition(|it| it.id == *measure);
        let imposed = &ended.first()?.imposes;
        others.into_iter().rfind(|other| {
            other.standing(None, *list_time).is_in_force()
                && !other.until.is_some_and(|until| until.is_earlier(*last_day))
                && imposed.iter().all(|kind| other.imposes.contains(kind))
        })
    }

    /// The entries that the publications from one position to another are about.
    pub(crate) fn touched(&self, from: u64, to: u64) -> BTreeSet<EntryId> {
        let mut touched = BTreeSet::new();
        for (_, publication) in self.publications(from).take_while(|(leaf, _)| *leaf < to) {
            if let PublishedEvent::Merged { into, .. } = &publication.event {
                touched.insert(into.clone());
            }
            touched.extend(publication.event.entry().cloned());
        }
        touched
    }
}

/// The changes of an entry before this size of the log. Reviews and erasures are none.
fn changes(entry: &PublicEntry, size: u64) -> impl Iterator<Item = &(u64, Publication)> {
    let before = entry.history.iter().take_while(move |(leaf, _)| *leaf < size);
    before.filter(|(_, publication)| {
        !matches!(publication.event, PublishedEvent::Reviewed { .. } | PublishedEvent::TextsErased { .. })
    })
}

/// The leaves of an entry's listing and amendments before this size of the log.
fn text_leaves(entry: &PublicEntry, size: u64) -> impl Iterator<Item = u64> {
    let has_text =
        |event: &PublishedEvent| matches!(event, PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. });
    changes(entry, size).filter(move |(_, publication)| has_text(&publication.event)).map(|(leaf, _)| *leaf)
}
