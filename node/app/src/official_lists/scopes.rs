//! The versions of this member's scope: the rules for which subjects concern the coalition.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::official::scope::Scope;
use comity_core::{SpiffeId, Timestamp};
use comity_store::notes::{NoteKind, StoredNote};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::notes::{new_note, parse_note};

const KIND: NoteKind = NoteKind::Scope;

/// A version of the scope.
#[derive(Debug, Clone)]
pub struct ScopeVersion {
    /// Later ones have greater numbers.
    pub version: u64,
    pub scope: Scope,
    /// Who applied it.
    pub author: SpiffeId,
    pub at: Timestamp,
}

impl OfficialLists {
    /// The current scope, if there is one.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn scope(&self) -> Result<Option<ScopeVersion>, AppError> {
        let found = self.store.notes().history(KIND, "", None, 1).await.map_err(InternalError::Store)?;
        found.into_iter().next().map(read).transpose()
    }

    /// One version.
    ///
    /// # Errors
    /// There is none.
    #[boxed]
    pub async fn scope_version(&self, version: u64) -> Result<ScopeVersion, AppError> {
        let found = self.store.notes().history(KIND, "", Some(version.saturating_add(1)), 1).await;
        let found = found.map_err(InternalError::Store)?.into_iter().find(|note| note.position == version);
        found.map_or(Err(AppError::NotFound("version of the scope")), read)
    }

    /// Every version, newest first, from below `before` on.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn scope_versions(&self, before: Option<u64>, limit: usize) -> Result<Vec<ScopeVersion>, AppError> {
        let found = self.store.notes().history(KIND, "", before, limit).await;
        found.map_err(InternalError::Store)?.into_iter().map(read).collect()
    }

    /// Replaces version `expected` of the scope, which is 0 if there is none. An unchanged scope makes no new version.
    ///
    /// # Errors
    /// The scope is invalid, or `expected` is not the current version.
    #[boxed]
    pub async fn apply_scope(
        &self,
        author: &SpiffeId,
        document: &[u8],
        expected: u64,
    ) -> Result<ScopeVersion, AppError> {
        let scope = Scope::from_json(document).map_err(|violations| AppError::from(violations).within("document"))?;
        match self.scope().await? {
            Some(current) if current.scope == scope && current.version == expected => return Ok(current),
            _ => {}
        }
        let document = comity_core::values::canonical::to_vec(&scope);
        self.store.notes().add(vec![new_note(KIND, String::new(), document, author)], Some(expected)).await?;
        self.scope().await?.ok_or(AppError::NotFound("scope"))
    }
}

fn read(note: StoredNote) -> Result<ScopeVersion, AppError> {
    let scope = parse_note(&note)?;
    Ok(ScopeVersion { version: note.position, scope, author: note.author, at: note.at })
}
