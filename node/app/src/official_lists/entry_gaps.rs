//! The gaps between an entry and the texts of its records, present and earlier.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use comity_core::list::{BallotState, Entry, EntryId, EntryStatus, ListState, Mergers};
use comity_core::official::gaps::{
    EntrySources, Gap, History, Listings, RecordText, RemovedDetails, VotedText, compare,
};
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::SourceRecord;
use comity_core::values::canonical::Hex32;
use comity_core::{RecordId, Timestamp};

use crate::agreed_list::{EntriesAmong, EntryView};
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::subjects::{Subjects, day_of};

/// This member's adopted proposals, by the digests of their texts.
type OwnTexts = HashMap<Hex32, RecordId>;

impl OfficialLists {
    /// The delisted entries on which a measure is not over. Banks still read those.
    pub(super) async fn former_with_measures(&self, now: Timestamp) -> Result<Vec<EntryView>, AppError> {
        let ids: BTreeSet<_> = self.consensus.read(|list| {
            let delisted = list.entries_after(None).filter(|it| matches!(it.status, EntryStatus::Delisted { .. }));
            let has_measure = |entry: &&Entry| !entry.measures.is_empty() && !entry.has_no_measure_left(now);
            delisted.filter(has_measure).map(|entry| entry.id.clone()).collect()
        });
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let among = EntriesAmong { listed: false, unlisted: true, ids, named: None, with_own_measure: false };
        self.agreed_list.entries_among(&among, None, usize::MAX).await
    }

    /// `measures` name the records that each member's measures stand on.
    pub(super) async fn gaps_of_texts(
        &self,
        subjects: &Subjects,
        former: &[EntryView],
        measures: &[Gap],
        now: Timestamp,
    ) -> Result<Vec<Gap>, AppError> {
        let mut bases = BTreeMap::<_, Vec<_>>::new();
        for basis in measures {
            bases.entry(basis.entry.as_ref()).or_default().push(basis);
        }
        let network = self.agreed_list.network().await?;
        let mergers = self.consensus.read(ListState::mergers);
        let own_texts = self.own_texts();
        let mut gaps = Vec::new();
        for view in subjects.entries.iter().chain(former) {
            let Some(part) = &view.whole_text else { continue };
            let entry = &view.entry;
            let histories = self.histories_of(subjects, entry, part).await?;
            let removed = match entry.is_listed() && !histories.is_empty() {
                true => self.agreed_list.removed_from(&entry.id, part, &network).await?,
                false => RemovedDetails::default(),
            };
            let cited = subjects.groups.named_by(&SourceRecord::of_entry(&entry.id));
            let voted = match histories.is_empty() {
                true => Vec::new(),
                false => self.voted_texts(&entry.id, &mergers, &own_texts).await?,
            };
            let first_text = if histories.is_empty() { None } else { self.first_text(entry).await? };
            let sources = EntrySources {
                entry,
                part,
                tabled: self.written_at(entry).await?,
                first_text: first_text.as_ref(),
                cited,
                voted: &voted,
                histories: &histories,
                strangers: &self.strangers_of(subjects, part, &histories).await?,
                bases: bases.get(&Some(&entry.id)).map_or(&[], Vec::as_slice),
                removed: &removed,
                whose: &subjects.whose,
                whole: &subjects.whole,
                unread: &subjects.unread,
                marking_weak: &subjects.marking_weak,
                with_foreign_notes: &subjects.with_foreign_notes,
                network: &network,
                own: self.members.member(),
                now,
            };
            gaps.extend(compare(&sources));
        }
        Ok(gaps)
    }

    /// When an entry's text was tabled. Its proposer knows when it was drafted.
    async fn written_at(&self, entry: &Entry) -> Result<Timestamp, AppError> {
        let ballot = self.consensus.read(|list| list.ballot(&entry.ballot).map(|it| (it.tabled_at, it.proposal())));
        let (tabled, proposal) = ballot.unwrap_or((entry.listed_at, None));
        let Some(own) = proposal.filter(|it| it.originator() == self.members.member()) else { return Ok(tabled) };
        Ok(self.drafted_at(own).await?.unwrap_or(tabled))
    }

    /// The text that listed an entry, unless it is erased.
    async fn first_text(&self, entry: &Entry) -> Result<Option<PublicPart>, AppError> {
        let Some(text) = self.consensus.read(|list| Some(list.ballot(&entry.ballot)?.public_part)) else {
            return Ok(None);
        };
        self.agreed_list.parsed_text(text).await
    }

    async fn drafted_at(&self, proposal: RecordId) -> Result<Option<Timestamp>, AppError> {
        Ok(self.store.records().get(proposal).await.map_err(InternalError::Store)?.map(|draft| draft.created))
    }

    fn own_texts(&self) -> OwnTexts {
        self.consensus.read(|list| {
            let adopted = list.ballots().filter(|ballot| matches!(ballot.state, BallotState::Adopted(_)));
            let texts = adopted.filter_map(|ballot| Some((ballot.public_part, ballot.proposal()?)));
            texts.filter(|(_, proposal)| proposal.originator() == self.members.member()).collect()
        })
    }

    /// The texts of an entry and of those that were merged into it. None if this node has drafted none of them.
    async fn voted_texts(
        &self,
        entry: &EntryId,
        mergers: &Mergers,
        own: &OwnTexts,
    ) -> Result<Vec<VotedText>, AppError> {
        let entries = mergers.merged_into(entry).into_iter().chain([entry]);
        let digests: Vec<Vec<Hex32>> =
            self.consensus.read(|list| entries.map(|id| list.entry_texts(id).digests).collect());
        let mut voted = Vec::new();
        if !digests.iter().flatten().any(|digest| own.contains_key(digest)) {
            return Ok(voted);
        }
        for digests in digests {
            let mut before = None;
            for (at, digest) in digests.into_iter().enumerate() {
                let subject = self.agreed_list.parsed_text(digest).await?.map(|part| part.subject);
                let drafted = match own.get(&digest).filter(|_| at == 0 || before.is_some()) {
                    Some(proposal) => self.drafted_at(*proposal).await?,
                    None => None,
                };
                let before = std::mem::replace(&mut before, subject.clone());
                voted.extend(subject.map(|subject| VotedText { subject, before, drafted }));
            }
        }
        Ok(voted)
    }

    /// What official lists have said of an entry's subject.
    pub(super) async fn histories_of(
        &self,
        subjects: &Subjects,
        entry: &Entry,
        part: &PublicPart,
    ) -> Result<Vec<History>, AppError> {
        let listings = match entry.is_listed() {
            true => Listings::of_entry(entry, &subjects.groups),
            false => Some(Listings::of_former(part, &subjects.groups)),
        };
        let mut histories = Vec::new();
        let mut removed = BTreeSet::new();
        for profile in listings.map(|listings| listings.profiles).unwrap_or_default() {
            let is_live = profile.is_on_its_list() && !subjects.retired.contains(&profile.record().list);
            histories.extend(self.history_of(subjects, profile.record(), is_live).await?);
            removed.extend(profile.delisted_on().map(|day| (day, profile.record())));
        }
        for (day, record) in removed {
            History::note_removal(&mut histories, record, day);
        }
        Ok(histories)
    }

    /// The histories of the imported records that a text names, and that are about other subjects.
    async fn strangers_of(
        &self,
        subjects: &Subjects,
        part: &PublicPart,
        own: &[History],
    ) -> Result<Vec<History>, AppError> {
        let mut strangers = Vec::new();
        for record in &part.subject.source_records {
            if subjects.groups.of(record).is_some() && !own.iter().any(|history| history.is_of(record)) {
                strangers.extend(self.history_of(subjects, record, false).await?);
            }
        }
        Ok(strangers)
    }

    pub(super) async fn history_of(
        &self,
        subjects: &Subjects,
        record: &SourceRecord,
        is_live: bool,
    ) -> Result<Option<History>, AppError> {
        let texts = self.store.official_lists().texts(record).await.map_err(InternalError::Store)?;
        let texts = texts.into_iter().map(|(snapshot, designation)| RecordText {
            designation: subjects.cleaned(designation),
            day: day_of(&snapshot),
            imported: snapshot.at,
        });
        Ok(History::new(texts.collect(), is_live))
    }
}
