//! The gaps between an entry and the texts of its records, present and earlier.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::designation::Designation;
use comity_core::gaps::{EntrySources, Gap, History, Listings, RecordText, Removed};
use comity_core::list::{Entry, EntryStatus};
use comity_core::proposal::PublicPart;
use comity_core::subject::{Slug, SourceRecord};
use comity_core::{MemberId, Timestamp};

use crate::agreed_list::{EntriesAmong, EntryView};
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::subjects::{Subjects, day_of};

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
        (subjects, former): (&Subjects, &[EntryView]),
        measures: &[Gap],
        (whose, unread): (&BTreeMap<Slug, MemberId>, &BTreeSet<Slug>),
        now: Timestamp,
    ) -> Result<Vec<Gap>, AppError> {
        let mut bases = BTreeMap::<_, Vec<_>>::new();
        for basis in measures {
            bases.entry(basis.entry.as_ref()).or_default().push(basis);
        }
        let network = self.agreed_list.network().await?;
        let mut gaps = Vec::new();
        for view in subjects.entries.iter().chain(former) {
            let Some(part) = &view.whole_text else { continue };
            let entry = &view.entry;
            let histories = self.histories_of(subjects, entry, part).await?;
            let removed = match entry.is_listed() && !histories.is_empty() {
                true => self.agreed_list.removed_from(&entry.id, part, &network).await?,
                false => Removed::default(),
            };
            let has_changed = histories.iter().any(History::has_changed);
            let sources = EntrySources {
                entry,
                part,
                tabled: self.written_at(entry, has_changed).await?,
                histories: &histories,
                strangers: &self.strangers_of(subjects, part, &histories).await?,
                bases: bases.get(&Some(&entry.id)).map_or(&[], Vec::as_slice),
                removed: &removed,
                whose,
                unread,
                network: &network,
                own: self.members.member(),
                now,
            };
            gaps.extend(sources.gaps());
        }
        Ok(gaps)
    }

    /// When an entry's text was tabled. Its proposer knows that it was drafted earlier, which matters if a record
    /// `has_changed`.
    async fn written_at(&self, entry: &Entry, has_changed: bool) -> Result<Timestamp, AppError> {
        let ballot = self.consensus.read(|list| list.ballot(&entry.ballot).map(|it| (it.tabled_at, it.proposal())));
        let (tabled, proposal) = ballot.unwrap_or((entry.listed_at, None));
        let Some(own) = proposal.filter(|it| has_changed && it.originator() == self.members.member()) else {
            return Ok(tabled);
        };
        let draft = self.store.records().get(own).await.map_err(InternalError::Store)?;
        Ok(draft.map_or(tabled, |draft| draft.created.min(tabled)))
    }

    /// What the lists state of the measures that stand on these records.
    pub(super) fn stated_in(histories: &[History], records: &[SourceRecord]) -> Vec<Designation> {
        let of = |record: &SourceRecord| histories.iter().find(|history| history.record() == record)?.stated();
        records.iter().filter_map(of).collect()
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
