//! Finds subjects by name or by record, and pairs of subjects that may be the same.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use comity_core::list::EntryId;
use comity_core::official::same_subject::{Candidate, Group, Profile};
use comity_core::personal_data::holdings::{Ended, Place, Searched};
use comity_core::subjects::subject::{Slug, SourceRecord};
use comity_names::{Fit, FoundPositions, KeptPairs, NameSearch};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::cache::JoinedSubjects;
use crate::personal_data::reading::PersonalDataHit;

/// The most candidates of one answer.
const CANDIDATES_MAX: usize = 1_000;
/// The pairs of so many records are sought at a time. What their searches share is freed afterwards.
const STEP_RECORDS: usize = 2_000;

/// Two subjects that may be the same, with their names.
#[derive(Debug, Clone)]
pub struct NamedCandidate {
    /// A record of each, and the evidence for a match.
    pub candidate: Candidate,
    /// The names of the two subjects.
    pub names: [String; 2],
    /// All records of each of the two subjects.
    pub records: [Vec<SourceRecord>; 2],
    /// The dates in all records of each.
    pub birth_dates: [BTreeSet<String>; 2],
    /// A post of each. Can be empty.
    pub posts: [String; 2],
}

/// A subject with all its records.
#[derive(Debug, Clone)]
pub struct MatchedSubject {
    /// Its records, and what joins them.
    pub group: Group,
    /// Why it concerns the coalition, or does not.
    pub because: Option<String>,
    /// Whether it concerns the coalition.
    pub is_in_scope: bool,
}

impl OfficialLists {
    /// Pairs of subjects that may be the same, the likeliest first. Without `all`, only pairs of which one subject is
    /// in the scope or on the agreed list.
    ///
    /// # Errors
    /// The lists cannot be read.
    #[boxed]
    pub async fn match_candidates(&self, all: bool, limit: usize) -> Result<Vec<NamedCandidate>, AppError> {
        self.has_asked_for_all_pairs.fetch_or(all, Ordering::Relaxed);
        self.seek_pairs(all).await?;
        self.with_pairs(move |pairs, subjects| {
            let matters = |group: &Group| all || subjects.is_of_concern(group);
            let found = pairs.candidates(&subjects.groups, &subjects.lists(), matters, limit.min(CANDIDATES_MAX));
            let name = |record: &SourceRecord| {
                let group = subjects.groups.of(record);
                group.map(|group| group.name().to_owned()).unwrap_or_default()
            };
            let named = |candidate: Candidate| {
                let names = [name(&candidate.a), name(&candidate.b)];
                let records = [&candidate.a, &candidate.b]
                    .map(|record| subjects.groups.of(record).into_iter().flat_map(Group::records).cloned().collect());
                let profiles = [&candidate.a, &candidate.b]
                    .map(|it| subjects.groups.of(it).map(Group::profiles).unwrap_or_default());
                let birth_dates =
                    profiles.map(|all| all.iter().flat_map(Profile::birth_dates).map(ToString::to_string).collect());
                let posts = profiles
                    .map(|all| all.iter().map(Profile::post).max_by_key(|it| it.len()).unwrap_or_default().to_owned());
                NamedCandidate { candidate, names, records, birth_dates, posts }
            };
            found.into_iter().map(named).collect()
        })
        .await
    }

    /// For each entry, its undecided pairs with subjects that have no entry, and a record on one of these lists.
    pub(super) async fn pairs_with_entries(
        &self,
        lists: BTreeSet<Slug>,
    ) -> Result<BTreeMap<EntryId, Vec<[SourceRecord; 2]>>, AppError> {
        let mut found: BTreeMap<_, Vec<_>> = BTreeMap::new();
        if lists.is_empty() {
            return Ok(found);
        }
        self.with_pairs(move |pairs, subjects| {
            let is_on_lists = |profile: &Profile| profile.is_on_its_list() && lists.contains(&profile.record().list);
            let entry_beside = |one: &SourceRecord, other: &SourceRecord| {
                let other = subjects.groups.of(other)?;
                let is_meant = other.entry().is_none() && other.profiles().iter().any(is_on_lists);
                subjects.groups.of(one)?.entry().filter(|_| is_meant)
            };
            let has_entry = |group: &Group| group.entry().is_some();
            for Candidate { a, b, .. } in pairs.candidates(&subjects.groups, &subjects.lists(), has_entry, usize::MAX) {
                if let Some(entry) = entry_beside(&a, &b).or_else(|| entry_beside(&b, &a)) {
                    found.entry(entry).or_default().push([a, b]);
                }
            }
            found
        })
        .await
    }

    /// Makes the searches for [`Self::match_candidates`] that are not kept. Other calls get a turn after each step.
    pub(super) async fn seek_pairs(&self, all: bool) -> Result<(), AppError> {
        let mut passed = 0;
        loop {
            let step = self.with_pairs(move |pairs, subjects| {
                let groups = subjects.groups.all().iter().filter(|group| all || subjects.is_of_concern(group));
                pairs.search(groups.flat_map(Group::profiles).skip(passed), &subjects.lists(), STEP_RECORDS)
            });
            // It never goes back, so it also ends while the lists keep changing.
            let Some(next) = step.await? else { return Ok(()) };
            passed += next;
        }
    }

    async fn with_pairs<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut KeptPairs, &JoinedSubjects) -> T + Send + 'static,
    ) -> Result<T, AppError> {
        // The lock comes first, so that a call that has waited for it does not bring older lists.
        let mut pairs = Arc::clone(&self.pairs).lock_owned().await;
        let subjects = self.joined().await?;
        let done = tokio::task::spawn_blocking(move || work(&mut pairs, &subjects)).await;
        done.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }

    /// The subjects that a search finds, in no order. Similar names count only if none fits.
    ///
    /// # Errors
    /// The lists cannot be read.
    #[boxed]
    pub async fn search_subjects(&self, sought: NameSearch) -> Result<Vec<MatchedSubject>, AppError> {
        let subjects = self.joined().await?;
        let look = tokio::task::spawn_blocking(move || {
            let searched =
                Vec::from_iter(subjects.lists().into_iter().map(|it| (it.index.search(&sought), it.profiles)));
            let positions = |of: fn(&FoundPositions) -> &BTreeSet<usize>| -> BTreeSet<usize> {
                let records =
                    searched.iter().flat_map(|(found, all)| of(found).iter().filter_map(|at| *all.get(*at)?));
                records.filter_map(|profile| subjects.groups.position(profile.record())).collect()
            };
            let mut found = positions(|found| &found.fitting);
            if found.is_empty() {
                found = positions(|found| &found.similar);
            }
            found.extend(positions(|found| &found.shorter));
            found.into_iter().filter_map(|at| MatchedSubject::at(&subjects, at)).collect()
        });
        look.await.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }

    /// The records of the imported lists that have a name.
    pub(crate) async fn holdings(&self, sought: NameSearch) -> Result<(Vec<PersonalDataHit>, Searched), AppError> {
        let subjects = self.joined().await?;
        let look = tokio::task::spawn_blocking(move || {
            let (mut all, mut count) = (Vec::new(), 0);
            for list in &subjects.imported {
                let FoundPositions { fitting, shorter, .. } = list.index.search(&sought);
                let found = fitting.union(&shorter).filter_map(|at| Some((at, list.profiles.get(*at)?)));
                all.extend(found.map(|(at, profile)| PersonalDataHit {
                    ended: (!profile.is_on_its_list()).then_some(Ended::Delisted),
                    fields: ["names".to_owned()].into(),
                    fit: if fitting.contains(at) { Fit::Whole } else { Fit::Partial },
                    ..PersonalDataHit::new(Place::OfficialList, profile.record().to_string(), profile.name())
                }));
                count += list.profiles.len() as u64;
            }
            (all, Searched::OfficialRecords { count })
        });
        look.await.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }

    /// The subject of a record.
    ///
    /// # Errors
    /// No list has the record.
    #[boxed]
    pub async fn matched_subject(&self, record: &SourceRecord) -> Result<MatchedSubject, AppError> {
        let subjects = self.joined().await?;
        let found = subjects.groups.position(record).and_then(|at| MatchedSubject::at(&subjects, at));
        found.ok_or(AppError::NotFound("record in an imported list"))
    }
}

impl MatchedSubject {
    fn at(subjects: &JoinedSubjects, at: usize) -> Option<Self> {
        let (is_in_scope, because) = subjects.standing.get(&at).map(|(is_in, why)| (*is_in, why.to_string())).unzip();
        Some(Self { group: subjects.groups.all().get(at)?.clone(), because, is_in_scope: is_in_scope == Some(true) })
    }
}
