//! Groups the records of the official lists and the agreed list into subjects, and loads the scope.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use comity_core::MemberId;
use comity_core::list::EntryId;
use comity_core::official::designation::{Designation, marks_weak_aliases};
use comity_core::official::same_subject::{Decision, Groups, KnownNames, NameForms, Profile};
use comity_core::official::scope::{Scope, ScopeVerdict};
use comity_core::subjects::subject::{NameQuality, Slug};
use comity_core::values::edtf::PartialDate;
use comity_store::notes::NoteKind;
use comity_store::official::Snapshot;

use crate::agreed_list::EntryView;
use crate::agreed_list::names::AgreedNames;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::cache::{ImportedList, JoinedSubjects};
use crate::official_lists::status::{ListStatus, lists_that};

/// Records that are read at a time.
const STEP_ROWS: usize = 500;

/// Every subject that some list has.
pub(crate) struct Subjects {
    pub(crate) groups: Arc<Groups>,
    /// The scope, without its rules about record ids that a list has reused.
    pub(crate) scope: Scope,
    /// The rules that were left out of `scope` because their record id was reused, in words.
    pub(crate) lapsed_rules: Vec<String>,
    /// The agreed list.
    pub(crate) entries: Vec<EntryView>,
    pub(crate) names: Arc<AgreedNames>,
    known_names: KnownNames,
    /// What people have decided on matches.
    pub(crate) decisions: Vec<Decision>,
    pub(crate) retired: BTreeSet<Slug>,
    /// The lists whose last import had all programmes and all rows, each with the day of its first snapshot.
    pub(crate) whole: BTreeMap<Slug, PartialDate>,
    /// The lists whose last import could not read everything.
    pub(crate) unread: BTreeSet<Slug>,
    /// The lists that mark weak aliases.
    pub(super) marking_weak: BTreeSet<Slug>,
    /// The lists whose notes may have a column that is not the authority's.
    pub(super) with_foreign_notes: BTreeSet<Slug>,
    /// For each list of a state or body, whose measures it has.
    pub(crate) whose: BTreeMap<Slug, MemberId>,
}

impl Subjects {
    /// Removes former ids, and references to records of another subject, which are errors of the authority. The
    /// titles of acts lose their names, because a measure keeps its act for ever.
    pub(super) fn cleaned(&self, mut designation: Designation) -> Designation {
        designation.remove_former_ids();
        let own = self.groups.position(&designation.record);
        designation.subject.source_records.retain(|other| self.groups.position(other).is_none_or(|at| Some(at) == own));
        if designation.legal_act().is_some() {
            let own = self.names_of(&designation);
            for title in &mut designation.legal_basis {
                if let Some(without_names) = self.known_names.replace_in(title, &own) {
                    *title = without_names;
                }
            }
        }
        designation
    }

    /// The names that a record has for its subject, and those of that subject's entry.
    fn names_of(&self, designation: &Designation) -> NameForms {
        let mut names = NameForms::of(&designation.subject);
        let entry = self.groups.of(&designation.record).and_then(|group| group.entry());
        if let Some(text) = entry.and_then(|entry| self.entry(&entry)?.whole_text.as_ref()) {
            names.add(&text.subject);
        }
        names
    }

    pub(crate) fn entry(&self, id: &EntryId) -> Option<&EntryView> {
        // The agreed list is in the order of ids.
        self.entries.get(self.entries.binary_search_by(|view| view.entry.id.cmp(id)).ok()?)
    }
}

impl OfficialLists {
    /// The subjects, with the whole agreed list.
    pub(crate) async fn subjects(&self) -> Result<Subjects, AppError> {
        let joined = self.joined().await?;
        let entries = self.agreed_list.entries(None, false, usize::MAX).await?;
        let names = self.agreed_list.names().await?;
        let decisions = names.for_survivors(joined.decisions.clone());
        let groups = if Arc::ptr_eq(&joined.agreed, &names) {
            Arc::clone(&joined.groups)
        } else {
            // The list has changed meanwhile, and the groups must be those of these entries.
            let known: HashMap<_, _> = names.indexed.iter().map(|(entry, profile)| (entry.text, profile)).collect();
            let agreed = entries.iter().filter_map(|view| match known.get(&view.entry.public_part) {
                Some(Some(profile)) => Some(profile.clone()),
                _ => Some(Profile::of_entry(&view.entry.id, view.whole_text.as_ref()?)),
            });
            let agreed = agreed.collect();
            Arc::new(join(&joined.imported, agreed, decisions.clone()).await?)
        };
        let (scope, lapsed_rules) = (joined.scope.clone(), joined.lapsed_rules.clone());
        let statuses = self.statuses().await?;
        let partial = lists_that(&statuses, ListStatus::is_partial);
        let whole = joined.imported.iter().filter(|list| !partial.contains(&list.snapshot.list));
        let whole = whole.map(|list| (list.snapshot.list.clone(), list.first_day)).collect();
        let whose = joined.snapshots().into_iter().filter_map(|it| Some((it.list, it.member?))).collect();
        let marking_weak = joined.imported.iter().filter(|it| marks_weak_aliases(&it.snapshot.list, it.has_weak_name));
        Ok(Subjects {
            groups,
            scope,
            lapsed_rules,
            entries,
            names,
            known_names: self.agreed_list.known_names().await?,
            decisions,
            retired: lists_that(&statuses, |it| it.is_retired),
            whole,
            unread: lists_that(&statuses, |it| it.unread.is_some()),
            marking_weak: marking_weak.map(|list| list.snapshot.list.clone()).collect(),
            with_foreign_notes: lists_that(&statuses, |it| it.may_have_foreign_notes),
            whose,
        })
    }

    /// The subjects if only these decisions are in force.
    pub(super) async fn groups_with(&self, decisions: Vec<Decision>) -> Result<Arc<Groups>, AppError> {
        let joined = self.joined().await?;
        if joined.decisions == decisions {
            return Ok(Arc::clone(&joined.groups));
        }
        Ok(Arc::new(join(&joined.imported, profiles_of(&joined.agreed), joined.agreed.for_survivors(decisions)).await?))
    }

    /// Joins the records of all lists to subjects, unless nothing has changed.
    #[boxed]
    pub(super) async fn joined(&self) -> Result<Arc<JoinedSubjects>, AppError> {
        // A separate task goes on if this caller gives up.
        let lists = self.clone();
        let joined = tokio::spawn(async move { lists.renew_joined().await }).await;
        joined.map_err(|error| InternalError::Stopped(error.to_string()))?
    }

    async fn renew_joined(&self) -> Result<Arc<JoinedSubjects>, AppError> {
        let mut kept = self.kept.lock().await;
        // INVARIANT: the versions are read before the data, so a change in between is seen by the next call.
        let judged = self.store.notes().last_position(&[NoteKind::Match, NoteKind::Scope]).await;
        let judged = judged.map_err(InternalError::Store)?;
        let (snapshots, agreed) = (self.snapshots(None, None).await?, self.agreed_list.names().await?);
        let (mut current, now) =
            (kept.as_ref().map(|old| old.imported.clone()).unwrap_or_default(), comity_system::now());
        current.retain(|list| list.is_current(&snapshots, now));
        let has_lists = |old: &JoinedSubjects| current.len() == snapshots.len() && current.len() == old.imported.len();
        let outdated =
            kept.take_if(|old| old.judged != judged || !has_lists(old) || !Arc::ptr_eq(&old.agreed, &agreed));
        if let Some(current) = &*kept {
            return Ok(Arc::clone(current));
        }
        // Freeing a large list would block the runtime.
        tokio::task::spawn_blocking(move || drop(outdated));
        let mut imported = Vec::new();
        for snapshot in snapshots {
            imported.push(match current.iter().find(|list| list.snapshot == snapshot) {
                Some(list) => Arc::clone(list),
                None => Arc::new(self.read_list(snapshot).await?),
            });
        }
        let decisions: Vec<Decision> = self.match_decisions().await?.into_iter().map(|it| it.decision).collect();
        let (scope, lapsed_rules) = match self.scope().await? {
            Some(version) => self.without_reused_ids(version).await?,
            None => Default::default(),
        };
        let groups = Arc::new(join(&imported, profiles_of(&agreed), agreed.for_survivors(decisions.clone())).await?);
        let joined = tokio::task::spawn_blocking(move || JoinedSubjects {
            standing: standing(&scope, &groups),
            imported,
            agreed,
            judged,
            decisions,
            groups,
            scope,
            lapsed_rules,
        });
        let joined = joined.await.map_err(|error| InternalError::Stopped(error.to_string()))?;
        Ok(Arc::clone(kept.insert(Arc::new(joined))))
    }

    async fn read_list(&self, snapshot: Snapshot) -> Result<ImportedList, AppError> {
        let (days, now) = (self.days_of(&snapshot.list).await?, comity_system::now());
        let (index, profiles, gone, later_delistings) = Default::default();
        let first_day = days.values().next().copied().unwrap_or(day_of(&snapshot));
        let mut list =
            ImportedList { snapshot, first_day, later_delistings, index, profiles, gone, has_weak_name: false };
        let mut after = String::new();
        loop {
            let (stored, Snapshot { list: name, number, .. }) = (self.store.official_lists(), &list.snapshot);
            let found = stored.designations(name, *number, &after, STEP_ROWS).await.map_err(InternalError::Store)?;
            let Some((last, _)) = found.last() else { return Ok(list) };
            after.clone_from(&last.record.id);
            for (designation, gone) in found {
                let mut profile = Profile::of(&designation);
                list.later_delistings.extend(profile.delisted_on().filter(|day| day.is_after(now)));
                profile.ignore_later_delisting(now);
                if let Some(day) = gone.and_then(|number| days.get(&number)) {
                    profile.delist(*day);
                }
                list.gone.extend(gone.map(|_| list.profiles.len()));
                list.has_weak_name |=
                    gone.is_none() && designation.subject.names.iter().any(|it| it.quality == NameQuality::Weak);
                list.index.add(&designation.subject);
                list.profiles.push(profile);
                tokio::task::consume_budget().await;
            }
        }
    }

    /// The date of each snapshot of a list.
    pub(crate) async fn days_of(&self, list: &Slug) -> Result<BTreeMap<u64, PartialDate>, AppError> {
        let (mut days, mut before) = (BTreeMap::new(), None);
        loop {
            let found = self.snapshots(Some(list), before).await?;
            let Some(last) = found.last() else { return Ok(days) };
            before = Some(last.number);
            days.extend(found.iter().map(|snapshot| (snapshot.number, day_of(snapshot))));
        }
    }
}

fn profiles_of(agreed: &AgreedNames) -> Vec<Profile> {
    agreed.profiles().cloned().collect()
}

/// This joins tens of thousands of records, so it must not block the runtime.
async fn join(
    imported: &[Arc<ImportedList>],
    mut profiles: Vec<Profile>,
    decisions: Vec<Decision>,
) -> Result<Groups, AppError> {
    imported.iter().for_each(|list| profiles.extend_from_slice(&list.profiles));
    let groups = tokio::task::spawn_blocking(move || Groups::new(profiles, &decisions)).await;
    groups.map_err(|error| InternalError::Stopped(error.to_string()).into())
}

fn standing(scope: &Scope, groups: &Groups) -> HashMap<usize, (bool, Arc<str>)> {
    let mut reasons: HashMap<&str, Arc<str>> = HashMap::new();
    let ruled = scope.apply(groups).into_iter().enumerate().filter_map(|(at, standing)| {
        let because = match standing {
            ScopeVerdict::Included(rule) => rule.because.as_str(),
            ScopeVerdict::Excluded(rule) => rule.because.as_str(),
            ScopeVerdict::Outside => return None,
        };
        Some((at, (standing.is_in_scope(), Arc::clone(reasons.entry(because).or_insert_with(|| because.into())))))
    });
    ruled.collect()
}

/// A snapshot's date of publication, or else of its import.
pub(super) fn day_of(snapshot: &Snapshot) -> PartialDate {
    snapshot.published.unwrap_or(PartialDate::of_day(snapshot.at))
}
