//! A cache of the subjects that the agreed list lacks. The console's start page asks for them on every visit.

use std::sync::Arc;

use comity_core::same_subject::Groups;

use crate::error::{AppError, InternalError};
use crate::official_lists::{InputVersions, MissingEntries, OfficialLists};

impl OfficialLists {
    /// The gaps that a new entry would close.
    pub(super) async fn missing_entries(&self) -> Result<Arc<MissingEntries>, AppError> {
        // Comparing whole lists is slow. A separate task fills the cache even if this caller gives up.
        let lists = self.clone();
        let found = tokio::spawn(async move { lists.find_missing_entries().await }).await;
        found.map_err(|error| InternalError::Stopped(error.to_string()))?
    }

    async fn find_missing_entries(&self) -> Result<Arc<MissingEntries>, AppError> {
        let mut kept = self.missing.lock().await;
        // INVARIANT: the versions are read before the lists, so a change in between invalidates the cache.
        let basis = self.basis().await?;
        if let Some((_, found)) = kept.as_ref().filter(|(of, _)| *of == basis) {
            return Ok(Arc::clone(found));
        }
        // Without official lists no entry is missing, and no rule matches.
        let found = if basis.snapshots.is_empty() {
            let scope = self.scope().await?.map(|version| version.scope).unwrap_or_default();
            let idle =
                scope.unused_rules(&Groups::new(Vec::new(), &[])).into_iter().map(|rule| rule.concern.to_string());
            MissingEntries { idle_rules: idle.collect(), ..MissingEntries::default() }
        } else {
            self.survey_missing_entries().await?
        };
        let found = Arc::new(found);
        *kept = Some((basis, Arc::clone(&found)));
        Ok(found)
    }

    async fn basis(&self) -> Result<InputVersions, AppError> {
        let snapshots = self.snapshots(None, None).await?;
        let judged = self.store.judgements().last_position().await.map_err(InternalError::Store)?;
        Ok(InputVersions {
            snapshots: snapshots.into_iter().map(|snapshot| (snapshot.list, snapshot.number)).collect(),
            publications: self.consensus.read(|list| list.public_log().size()),
            judged,
        })
    }
}
