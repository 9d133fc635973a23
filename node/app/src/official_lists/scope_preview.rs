//! Counts what a scope would bring in, without applying it.

use comity_core::official::scope::{Scope, ScopePreview};
use comity_core::subjects::subject::Programme;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;

impl OfficialLists {
    /// The programmes that the scope can include, each with the number of its subjects.
    ///
    /// # Errors
    /// The lists cannot be read.
    #[boxed]
    pub async fn programmes(&self) -> Result<Vec<(Programme, u64)>, AppError> {
        let subjects = self.joined().await?;
        let count = tokio::task::spawn_blocking(move || subjects.scope.programmes(&subjects.groups));
        count.await.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }

    /// The preview of a scope in JSON, or of the one in force if the document is empty.
    ///
    /// # Errors
    /// The scope is invalid, or the lists cannot be read.
    #[boxed]
    pub async fn preview_scope(&self, document: &[u8]) -> Result<ScopePreview, AppError> {
        let candidate = (!document.is_empty()).then(|| Scope::from_json(document)).transpose();
        let candidate = candidate.map_err(|violations| AppError::from(violations).within("candidate"))?;
        let subjects = self.joined().await?;
        let count = tokio::task::spawn_blocking(move || {
            candidate.as_ref().unwrap_or(&subjects.scope).preview(&subjects.groups, &subjects.scope)
        });
        count.await.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }
}
