//! Detects record ids that a list reuses for another subject. Decisions about the first subject do not apply to the
//! second.

use std::collections::BTreeMap;

use comity_core::Timestamp;
use comity_core::official::same_subject::Profile;
use comity_core::official::scope::Scope;
use comity_core::subjects::subject::{Slug, SourceRecord};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::scopes::ScopeVersion;

/// The cache is cleared at this size.
const CACHED_MAX: usize = 100_000;

impl OfficialLists {
    /// The newest snapshot of each list.
    pub(crate) async fn newest_snapshots(&self) -> Result<BTreeMap<Slug, (u64, Timestamp)>, AppError> {
        let found = self.snapshots(None, None).await?;
        Ok(found.into_iter().map(|snapshot| (snapshot.list, (snapshot.number, snapshot.at))).collect())
    }

    /// Removes the rules about record ids that were reused after the scope was applied. Also returns descriptions of
    /// those rules.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn without_reused_ids(&self, version: ScopeVersion) -> Result<(Scope, Vec<String>), AppError> {
        let newest = self.newest_snapshots().await?;
        let (mut scope, at, mut lapsed) = (version.scope, version.at, Vec::new());
        for rule in std::mem::take(&mut scope.include) {
            match rule.concern.record() {
                Some(record) if self.is_id_reused(record, at, &newest).await? => {
                    lapsed.push(format!("{}, which is somebody else now", rule.concern));
                }
                _ => scope.include.push(rule),
            }
        }
        for rule in std::mem::take(&mut scope.exclude) {
            if self.is_id_reused(&rule.record, at, &newest).await? {
                lapsed.push(format!("exclude {}, which is somebody else now", rule.record));
            } else {
                scope.exclude.push(rule);
            }
        }
        Ok((scope, lapsed))
    }

    /// Whether the list has given a record's id to another subject since a decision about it.
    pub(crate) async fn is_id_reused(
        &self,
        record: &SourceRecord,
        then: Timestamp,
        newest: &BTreeMap<Slug, (u64, Timestamp)>,
    ) -> Result<bool, AppError> {
        let Some((number, imported)) = newest.get(&record.list) else { return Ok(false) };
        if *imported <= then {
            return Ok(false);
        }
        let key = (record.clone(), then);
        if let Some((_, found)) = self.reused_ids.lock().await.get(&key).filter(|(at, _)| at == number) {
            return Ok(*found);
        }
        let lists = self.store.official_lists();
        let before = lists.designation_then(record, then).await.map_err(InternalError::Store)?;
        let now = lists.designation(record).await.map_err(InternalError::Store)?;
        let found = before.zip(now).is_some_and(|(before, now)| !Profile::of(&now).continues(&Profile::of(&before)));
        let mut remembered = self.reused_ids.lock().await;
        if remembered.len() >= CACHED_MAX {
            remembered.clear();
        }
        remembered.insert(key, (*number, found));
        Ok(found)
    }
}
