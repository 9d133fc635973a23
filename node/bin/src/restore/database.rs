//! Looks into the database before a restore calls it restored.

use std::path::Path;

use comity_store::{Contents, KeyFile, OpenError, StoreLocation, contents, inspect};

use super::args::Args;
use super::error::{RestoreError, at};
use super::unpacked::UnpackedBackup;
use crate::backup::manifest::{DATABASE, Manifest, STORE_KEY};
use crate::lifecycle::start_error::StartError;

/// The administrator loads PostgreSQL, and says so.
pub(super) fn ensure_in_place(args: &Args, manifest: &Manifest) -> Result<(), RestoreError> {
    if manifest.has_database || args.database_restored {
        return Ok(());
    }
    Err(if manifest.has_dump { RestoreError::DumpFirst } else { RestoreError::DatabaseFirst })
}

/// What the node will serve from: the backup's SQLite file, or else the database at `location`. `None` if the file is
/// too corrupt to be counted. `store_key` is the node's own file, which may be newer than the backup's.
///
/// INVARIANT: a database without the member's records is accepted only with `--incomplete-ok`.
pub(super) fn examine(
    args: &Args,
    manifest: &Manifest,
    files: &UnpackedBackup,
    store_key: &Path,
    location: impl FnOnce() -> Result<StoreLocation, StartError>,
) -> Result<Option<Contents>, RestoreError> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(at(&args.backup))?;
    if manifest.has_database {
        return Ok(runtime.block_on(contents(&StoreLocation::File(files.path(DATABASE)))).ok());
    }
    let location = location()?;
    let found = runtime.block_on(contents(&location)).map_err(|error| StartError::from(OpenError::from(error)))?;
    let Contents::Loaded { created, .. } = found else {
        return if args.incomplete_ok { Ok(Some(found)) } else { Err(RestoreError::Incomplete { found }) };
    };
    // A node that is started on an empty database makes all its tables.
    if created > Some(manifest.created_at) && !args.incomplete_ok {
        return Err(RestoreError::NewStore { found });
    }
    let open_with = |key: &Path| {
        runtime.block_on(Box::pin(inspect(&location, &KeyFile::at(key), manifest.member, manifest.federation)))
    };
    if let Err(error) = open_with(&files.path(STORE_KEY))
        && open_with(store_key).is_err()
    {
        return Err(StartError::from(error).into());
    }
    Ok(Some(found))
}
