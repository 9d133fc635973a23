//! The first table of people. Without one, nobody reads above RESTRICTED.

use std::path::Path;

use crate::runner::{CommandRunner, StepError};

/// A policy officer asks that everybody be cleared to SECRET, and an approver approves. Both are named by their
/// contexts.
pub(crate) async fn clear_to_secret(federation: &Path, officer: &str, approver: &str) -> Result<(), StepError> {
    let path = federation.join("first-people.yaml");
    std::fs::write(&path, "default: {tier: secret}\n")
        .map_err(|source| StepError::File { path: path.clone(), source })?;
    let runner = CommandRunner::new(federation);
    let apply = ["policy", "people", "--apply", &path.to_string_lossy()];
    let approval = runner.text(officer, &apply, "/id").await?;
    runner.json(approver, &["approve", "show", &approval]).await?;
    runner.json(approver, &["approve", "yes", &approval]).await.map(drop)
}
