//! Groups the records of the official lists and the agreed list into subjects, and loads the scope.

use std::collections::BTreeMap;
use std::sync::Arc;

use comity_core::edtf::PartialDate;
use comity_core::same_subject::{Decision, Groups, Profile};
use comity_core::scope::Scope;
use comity_core::subject::Slug;
use comity_store::official::Snapshot;

use crate::agreed_list::EntryView;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;

/// Records that are read at a time.
const STEP_ROWS: usize = 500;

/// Every subject that some list has.
#[derive(Debug)]
pub(crate) struct Subjects {
    pub(crate) groups: Groups,
    /// Without the rules about record ids that were reused.
    pub(crate) scope: Scope,
    /// Those rules, in words.
    pub(crate) lapsed_rules: Vec<String>,
    /// The agreed list.
    pub(crate) entries: Vec<EntryView>,
    /// The newest snapshot of each list.
    pub(crate) snapshots: Vec<Snapshot>,
}

impl OfficialLists {
    /// Joins the records of all lists to subjects.
    pub(crate) async fn subjects(&self) -> Result<Subjects, AppError> {
        self.subjects_with(self.match_decisions().await?.into_iter().map(|decided| decided.decision).collect()).await
    }

    /// The subjects if only these decisions are in force.
    pub(super) async fn subjects_with(&self, decisions: Vec<Decision>) -> Result<Subjects, AppError> {
        let snapshots = self.snapshots(None, None).await?;
        let mut lists = Vec::with_capacity(snapshots.len());
        {
            let mut kept = self.profiles.lock().await;
            for snapshot in &snapshots {
                let profiles = match kept.get(&snapshot.list) {
                    Some((number, profiles)) if *number == snapshot.number => Arc::clone(profiles),
                    _ => {
                        let profiles = Arc::new(self.profiles_of(snapshot).await?);
                        kept.insert(snapshot.list.clone(), (snapshot.number, Arc::clone(&profiles)));
                        profiles
                    }
                };
                lists.push(profiles);
            }
        }
        let entries = self.agreed_list.entries(None, false, usize::MAX).await?;
        let agreed =
            entries.iter().filter_map(|view| Some(Profile::of_entry(&view.entry.id, view.public_part.as_ref()?)));
        let agreed: Vec<Profile> = agreed.collect();
        let (scope, lapsed_rules) = match self.scope().await? {
            Some(version) => self.without_reused_ids(version).await?,
            None => Default::default(),
        };
        // This joins tens of thousands of records, so it must not block the runtime.
        let join = tokio::task::spawn_blocking(move || {
            let profiles = lists.iter().flat_map(|list| list.iter().cloned()).chain(agreed).collect();
            Groups::new(profiles, &decisions)
        });
        let groups = join.await.map_err(|error| InternalError::Stopped(error.to_string()))?;
        Ok(Subjects { groups, scope, lapsed_rules, entries, snapshots })
    }

    async fn profiles_of(&self, snapshot: &Snapshot) -> Result<Vec<Profile>, AppError> {
        let lists = self.store.official_lists();
        let (days, now) = (self.days_of(&snapshot.list).await?, comity_system::now());
        let (mut profiles, mut after) = (Vec::new(), String::new());
        loop {
            let found = lists.designations(&snapshot.list, snapshot.number, &after, STEP_ROWS).await;
            let found = found.map_err(InternalError::Store)?;
            let Some((last, _)) = found.last() else { return Ok(profiles) };
            after.clone_from(&last.record.id);
            for (designation, gone) in found {
                let mut profile = Profile::of(&designation);
                profile.ignore_later_delisting(now);
                if let Some(day) = gone.and_then(|number| days.get(&number)) {
                    profile.delist(*day);
                }
                profiles.push(profile);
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
            days.extend(found.iter().filter_map(|snapshot| Some((snapshot.number, day_of(snapshot)?))));
        }
    }
}

/// A snapshot's date of publication, or else of its import.
fn day_of(snapshot: &Snapshot) -> Option<PartialDate> {
    let imported = || {
        let day = snapshot.at.to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
        PartialDate::new(day.year(), Some(day.month()), Some(day.day()), false).ok()
    };
    snapshot.published.or_else(imported)
}
