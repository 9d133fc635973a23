//! Finds the copy of the list that a node began with.

use super::finding::Finding;
use super::installation::{Installation, quote};
use crate::lifecycle::materials::Materials;

pub(super) fn check(installation: &Installation<'_>, materials: &Materials) -> Option<Finding> {
    // The list is loaded only while the node needs it.
    let path = installation.config.bootstrap.as_ref().filter(|path| materials.bootstrap.is_none() && path.exists())?;
    let message = format!(
        "the node no longer needs {}, which keeps the text of an entry even if that is annulled: delete it",
        path.display()
    );
    Some(Finding::warning("bootstrap", message, format!("rm {}", quote(path))))
}
