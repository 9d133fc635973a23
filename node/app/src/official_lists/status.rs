//! Which imported lists count, and which are due for an import.

use std::collections::BTreeSet;

use comity_core::members::calendar::days_after;
use comity_core::messages::warning::Warning;
use comity_core::official::designation::{Unread, may_have_added_columns};
use comity_core::subjects::subject::Slug;
use comity_core::{FieldProblem, Timestamp, Violations};
use comity_store::official::{LastImport, ListSettings, Snapshot};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;

const DEFAULT_MAX_AGE_DAYS: u32 = 14;
const MAX_AGE_DAYS_MAX: u32 = 366;
/// The lists that their authorities have closed, each with its successor.
const CLOSED: [(&str, &str); 1] = [("uk-ofsi-conlist", "uk-sanctions-list")];

/// An imported list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListStatus {
    pub newest: Snapshot,
    /// Its last import, even if that changed nothing.
    pub imported: Timestamp,
    pub unread: Option<Unread>,
    /// Whether its notes may have a column that somebody has added to the authority's table.
    pub may_have_foreign_notes: bool,
    /// A retired list asks for no entry, measure or detail, keeps no measure alive, and is not screened against.
    pub is_retired: bool,
    pub max_age_days: u32,
}

impl ListStatus {
    /// Whether a subject can be on the authority's list and not in the newest snapshot.
    pub(super) fn is_partial(&self) -> bool {
        !self.newest.programmes.is_empty() || self.unread == Some(Unread::Records)
    }

    /// When its next import was due, if that has passed.
    pub fn stale_since(&self, now: Timestamp) -> Option<Timestamp> {
        Some(days_after(self.imported, self.max_age_days)).filter(|due| !self.is_retired && *due <= now)
    }
}

impl OfficialLists {
    /// Every imported list, in the order of their names.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn statuses(&self) -> Result<Vec<ListStatus>, AppError> {
        let newest = self.snapshots(None, None).await?;
        let stored = self.store.official_lists().settings().await.map_err(InternalError::Store)?;
        let status = |snapshot: &Snapshot| {
            let unknown = LastImport { at: snapshot.at, unread: None, has_only_official_columns: false };
            let (import, set) = stored.get(&snapshot.list).copied().unwrap_or((unknown, ListSettings::default()));
            let is_retired = set.is_retired.unwrap_or_else(|| newest.iter().any(|other| succeeds(other, snapshot)));
            let max_age_days = set.max_age_days.unwrap_or(DEFAULT_MAX_AGE_DAYS);
            ListStatus {
                newest: snapshot.clone(),
                imported: import.at,
                unread: import.unread,
                may_have_foreign_notes: !import.has_only_official_columns && may_have_added_columns(&snapshot.list),
                is_retired,
                max_age_days,
            }
        };
        Ok(newest.iter().map(status).collect())
    }

    pub(super) async fn retired(&self) -> Result<BTreeSet<Slug>, AppError> {
        Ok(lists_that(&self.statuses().await?, |it| it.is_retired))
    }

    /// Changes the settings that are given.
    ///
    /// # Errors
    /// The list was not imported, or the number of days is invalid.
    #[boxed]
    pub async fn update_list(&self, list: Slug, settings: ListSettings) -> Result<ListStatus, AppError> {
        if settings.max_age_days.is_some_and(|days| !(1..=MAX_AGE_DAYS_MAX).contains(&days)) {
            let problem = FieldProblem::invalid(format!("expected 1 to {MAX_AGE_DAYS_MAX}"));
            return Err(Violations::one("max_age_days", problem).into());
        }
        self.store.official_lists().set(list.clone(), settings).await.map_err(InternalError::Store)?;
        self.statuses().await?.into_iter().find(|it| it.newest.list == list).ok_or(AppError::NotFound("imported list"))
    }

    /// The warning of the lists that are due for an import.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn stale_warning(&self) -> Result<Option<Warning>, AppError> {
        let stale = self.statuses().await?.into_iter().filter(|it| it.stale_since(comity_system::now()).is_some());
        let lists = Vec::from_iter(stale.map(|it| it.newest.list));
        Ok((!lists.is_empty()).then_some(Warning::ListsStale { lists }))
    }
}

pub(super) fn lists_that(statuses: &[ListStatus], is_so: fn(&ListStatus) -> bool) -> BTreeSet<Slug> {
    statuses.iter().filter(|it| is_so(it)).map(|it| it.newest.list.clone()).collect()
}

/// A part of the successor does not count, because the subjects of its other programmes would look removed.
fn succeeds(new: &Snapshot, old: &Snapshot) -> bool {
    CLOSED.contains(&(old.list.as_str(), new.list.as_str())) && new.member == old.member && new.programmes.is_empty()
}
