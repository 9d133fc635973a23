//! Recognises subjects that the members have delisted.
//!
//! INVARIANT: an annulled entry has no text. It is recognised only by proposals that the person may read, by the
//! references of its measures, which are public, and by the digests of its names and numbers, which were public.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::approval::CautionCode;
use comity_core::list::annulment::annulled_origins;
use comity_core::list::{Delisting, EntryId};
use comity_core::official::same_subject::{Decision, Group, Groups, Profile, Support, SuppressionList};
use comity_core::records::document::{LinkTarget, ReadBody};
use comity_core::subjects::subject::{Slug, SourceRecord, Subject};
use comity_core::{MemberId, RecordId, SpiffeId};

use crate::error::{AppError, InternalError};
use crate::records::cautions::RecordCautions;

/// The latest former entry of a subject.
#[derive(Debug, Clone)]
pub(crate) struct FormerEntry {
    pub(crate) delisting: Delisting,
    /// The official records that it is known to have had.
    pub(crate) records: Vec<SourceRecord>,
}

impl RecordCautions {
    /// The former entry of each subject, in the same order. A subject has a profile for each of its records.
    pub(crate) async fn former_entries(
        &self,
        person: &SpiffeId,
        subjects: Vec<Vec<Profile>>,
        decisions: Vec<Decision>,
    ) -> Result<Vec<Option<FormerEntry>>, AppError> {
        if subjects.is_empty() {
            return Ok(Vec::new());
        }
        let mut former = self.agreed_list.names().await?.delisted.clone();
        former.extend(self.annulled_profiles(person).await?);
        let mut annulled = self.named_by_annulled_measures(&subjects).await?;
        let suppressed = self.agreed_list.suppression_list().await?;
        for (profiles, entries) in subjects.iter().zip(&mut annulled) {
            entries.extend(profiles.iter().flat_map(|profile| suppressed.entries_of(profile)));
        }
        let records: BTreeMap<EntryId, Vec<SourceRecord>> =
            former.iter().filter_map(|it| Some((it.record().entry()?, it.references().to_vec()))).collect();
        let found = tokio::task::spawn_blocking(move || same_subjects(former, &subjects, &decisions)).await;
        let found = found.map_err(|error| InternalError::Stopped(error.to_string()))?;
        Ok(self.consensus.read(|list| {
            let latest = |(entries, annulled): (BTreeSet<EntryId>, BTreeSet<EntryId>)| {
                let delistings = entries.union(&annulled).filter_map(|entry| Delisting::of(list, entry));
                let delisting = delistings.max_by_key(|it| it.at)?;
                Some(FormerEntry { records: records.get(&delisting.entry).cloned().unwrap_or_default(), delisting })
            };
            found.into_iter().zip(annulled).map(latest).collect()
        }))
    }

    /// Warns that the subject of a proposal without a ballot seems to be that of an annulled entry.
    pub(super) fn caution_of_annulled_subject(
        &self,
        suppressed: &SuppressionList,
        proposal: RecordId,
        subject: &Subject,
    ) -> Option<CautionCode> {
        let entry =
            suppressed.entries_of_subject(subject).pop_last().filter(|_| self.reader.ballot_of(proposal).is_none())?;
        let Delisting { entry, ground, .. } = self.consensus.read(|list| Delisting::of(list, &entry))?;
        Some(CautionCode::DelistedBefore { entry, ground })
    }

    /// Warns of the other entries, listed or delisted, that seem to be about the subject of this one.
    pub(crate) async fn other_entries(&self, entry: &EntryId) -> Result<Option<CautionCode>, AppError> {
        let names = self.agreed_list.names().await?;
        let own_record = SourceRecord::of_entry(entry);
        let all = names.profiles().chain(&names.delisted).cloned();
        let (own, others): (Vec<_>, Vec<_>) = all.partition(|profile| *profile.record() == own_record);
        // Two records of one list count as different subjects.
        let of_other_list = "subject:1".parse().ok();
        let Some(subject) = own.first().zip(of_other_list).map(|(own, id)| own.as_record(id)) else { return Ok(None) };
        let found = tokio::task::spawn_blocking(move || same_subjects(others, &[vec![subject]], &[])).await;
        let found = found.map_err(|error| InternalError::Stopped(error.to_string()))?;
        let entries = Vec::from_iter(found.into_iter().flatten());
        Ok((!entries.is_empty()).then_some(CautionCode::OtherEntries { entries }))
    }

    /// The newest listed entry that seems to be about the subject of a former one.
    pub(crate) async fn still_listed_as(
        &self,
        person: &SpiffeId,
        former: &EntryId,
    ) -> Result<Option<EntryId>, AppError> {
        let names = self.agreed_list.names().await?;
        let is_annulled = self.consensus.read(|list| list.is_annulled(former));
        let annulled = if is_annulled { self.annulled_profiles(person).await? } else { Vec::new() };
        let record = SourceRecord::of_entry(former);
        let mut others = self.agreed_list.noted_entries_of(former).await?;
        if let Some(own) = names.delisted.iter().chain(&annulled).find(|profile| *profile.record() == record) {
            let alike = names.profiles().filter(|other| other.seems_to_be(own));
            others.extend(alike.filter_map(|other| other.record().entry()));
        }
        Ok(self.consensus.read(|list| {
            let present = others.iter().filter_map(|other| list.after_mergers(other));
            present.filter(|entry| entry.is_listed()).map(|entry| entry.id.clone()).max()
        }))
    }

    /// The proposals of annulled entries that a person may know of, each with its entry.
    pub(crate) async fn annulled_proposals(&self, person: &SpiffeId) -> Result<Vec<(RecordId, EntryId)>, AppError> {
        let mut known = Vec::new();
        for (origin, annulment) in self.consensus.read(annulled_origins) {
            if let LinkTarget::Record(proposal) = origin
                && self.visibility.may_know(person, proposal).await?
            {
                known.push((proposal, annulment.entry));
            }
        }
        Ok(known)
    }

    async fn annulled_profiles(&self, person: &SpiffeId) -> Result<Vec<Profile>, AppError> {
        let mut subjects: BTreeMap<EntryId, Subject> = BTreeMap::new();
        for (proposal, entry) in self.annulled_proposals(person).await? {
            let body = match self.reader.visible(person, proposal).await {
                Err(AppError::NotFound(_)) => None,
                view => view?.body(),
            };
            let Some(ReadBody::Proposal(body)) = body else { continue };
            let merge = |subject: &mut Subject| {
                subject.names.extend_from_slice(&body.subject.names);
                subject.birth_dates.extend_from_slice(&body.subject.birth_dates);
                subject.identifiers.extend_from_slice(&body.subject.identifiers);
                subject.source_records.extend_from_slice(&body.subject.source_records);
            };
            subjects.entry(entry).and_modify(merge).or_insert_with(|| body.subject.clone());
        }
        Ok(subjects.iter().map(|(entry, subject)| Profile::of_subject(entry, subject)).collect())
    }

    /// For each subject, the annulled entries with a measure that refers to one of its records.
    async fn named_by_annulled_measures(&self, subjects: &[Vec<Profile>]) -> Result<Vec<BTreeSet<EntryId>>, AppError> {
        let mut references: BTreeMap<MemberId, BTreeMap<String, EntryId>> = BTreeMap::new();
        self.consensus.read(|list| {
            for entry in list.entries_after(None).filter(|it| !it.is_listed() && list.is_annulled(&it.id)) {
                for (member, reference) in
                    entry.measures.iter().filter_map(|it| Some((it.member, it.measure.reference.as_ref()?)))
                {
                    let bodies = list.roster().get(member).into_iter().flat_map(|it| it.row.implements.iter().copied());
                    for whose in bodies.chain([member]) {
                        references.entry(whose).or_default().insert(reference.clone(), entry.id.clone());
                    }
                }
            }
        });
        let (lists, mut found) = (self.store.official_lists(), vec![BTreeSet::new(); subjects.len()]);
        if references.is_empty() {
            return Ok(found);
        }
        let snapshots = lists.current().await.map_err(InternalError::Store)?;
        let of_list: BTreeMap<&Slug, _> =
            snapshots.iter().filter_map(|it| Some((&it.list, references.get(&it.member?)?))).collect();
        for (profiles, found) in subjects.iter().zip(&mut found) {
            let records = Vec::from_iter(profiles.iter().flat_map(|it| it.references().iter().chain([it.record()])));
            for record in records {
                let Some(references) = of_list.get(&record.list) else { continue };
                let designation = lists.designation(record).await.map_err(InternalError::Store)?;
                let reference = designation.as_ref().map_or(record.id.as_str(), |it| it.reference());
                found.extend(references.get(reference).cloned());
            }
        }
        Ok(found)
    }
}

/// For each subject, the former entries that have one of its records or numbers, or a like name and nothing against it.
fn same_subjects(former: Vec<Profile>, subjects: &[Vec<Profile>], decisions: &[Decision]) -> Vec<BTreeSet<EntryId>> {
    if former.is_empty() {
        return vec![BTreeSet::new(); subjects.len()];
    }
    let groups = Groups::new(former.into_iter().chain(subjects.iter().flatten().cloned()).collect(), decisions);
    let mut alike: BTreeMap<Option<usize>, BTreeSet<EntryId>> = BTreeMap::new();
    for candidate in comity_names::candidates(&groups, |group| group.entry().is_some(), usize::MAX) {
        for (one, other) in [(&candidate.a, &candidate.b), (&candidate.b, &candidate.a)] {
            let entry = groups.of(other).and_then(Group::entry).filter(|_| candidate.support != Support::Against);
            alike.entry(groups.position(one)).or_default().extend(entry);
        }
    }
    let entries_of = |profile: &Profile| {
        let by_name = alike.get(&groups.position(profile.record())).into_iter().flatten().cloned();
        by_name.chain(groups.of(profile.record()).and_then(Group::entry))
    };
    subjects.iter().map(|profiles| profiles.iter().flat_map(entries_of).collect()).collect()
}
