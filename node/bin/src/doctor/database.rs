//! Checks the national store and, while the node is down, every page of the SQLite files.

use std::path::Path;

use comity_core::members::genesis::Genesis;
use comity_identity::with_causes;
use comity_store::{
    Contents, KeyFile, KeyFileError, OpenError, RESTORED_FILE, StoreLocation, contents, first_damage, inspect,
};
use tokio::runtime::Runtime;

use super::finding::Finding;
use super::installation::{Installation, RESTORE, quote};
use crate::lifecycle::materials::store_location;
use crate::lifecycle::whole_databases;

const CHECK: &str = "database";

pub(super) fn check(installation: &Installation<'_>, is_down: bool, runtime: &Runtime) -> Vec<Finding> {
    let (store, opens) = store(installation, is_down, runtime);
    // Reading a whole file would keep a running node from destroying recalled copies.
    let damage = if is_down { damage(installation, opens, runtime) } else { Vec::new() };
    if damage.is_empty() { vec![store] } else { damage }
}

/// `opens` says whether the store's key opens the national store.
fn damage(installation: &Installation<'_>, opens: bool, runtime: &Runtime) -> Vec<Finding> {
    let store = &installation.config.store;
    let key = (opens && store.url.is_none()).then(|| KeyFile::at(installation.config.store_key()));
    let data_dir = &installation.config.data_dir;
    if let Err(error) = whole_databases::ensure(data_dir) {
        return vec![Finding::failed(CHECK, error.to_string(), fix_for(&error.path))];
    }
    let check = |name: &str| {
        let path = Some(data_dir.join(name)).filter(|path| path.exists())?;
        let fix = fix_for(&path);
        Some(match runtime.block_on(first_damage(&path, key.as_ref().filter(|_| name == "national.db"))) {
            Ok(damage) => Finding::failed(CHECK, format!("{} is damaged: {}", path.display(), damage?), fix),
            Err(error) => {
                let message = format!(
                    "{} cannot be read: {}. Unless its disk is full, it is damaged",
                    path.display(),
                    with_causes(&error)
                );
                Finding::failed(CHECK, message, fix)
            }
        })
    };
    whole_databases::FILES.into_iter().filter_map(check).collect()
}

fn fix_for(damaged: &Path) -> String {
    if damaged.ends_with("checkpoints.db") {
        format!("rm {}*   # the node makes a new one when it starts", quote(damaged))
    } else if damaged.ends_with("consensus.db") {
        "comity-node setup --replace INVITATION --same-machine".to_owned()
    } else {
        RESTORE.to_owned()
    }
}

/// Also returns whether there is a store, and its key opens it.
fn store(installation: &Installation<'_>, is_down: bool, runtime: &Runtime) -> (Finding, bool) {
    let config = installation.config;
    let Some(genesis) = std::fs::read(&config.genesis).ok().and_then(|bytes| Genesis::from_bytes(&bytes).ok()) else {
        return (Finding::skipped(CHECK, "it needs the founding file"), false);
    };
    let location = match store_location(config) {
        Ok(location) => location,
        Err(error) => return (Finding::failed(CHECK, with_causes(&error), installation.edit()), false),
    };
    let is_server = matches!(location, StoreLocation::Server(_));
    let kind = if is_server { "PostgreSQL" } else { "SQLite" };
    let key_file = KeyFile::at(config.store_key());
    // These exist only if a node has had a store.
    let had_store =
        ["last-write", "checkpoints.db", RESTORED_FILE].iter().any(|name| config.data_dir.join(name).exists());
    let inspected = runtime.block_on(Box::pin(inspect(&location, &key_file, config.member, genesis.federation())));
    let opens = matches!(inspected, Ok(Some(_)));
    let unchecked = if is_down && !is_server { "" } else { "; its contents were not checked for corruption" };
    let found = inspected.is_ok().then(|| runtime.block_on(contents(&location)).ok()).flatten();
    let finding = match inspected {
        _ if let Some(found @ Contents::HalfLoaded { .. }) = &found => {
            Finding::failed(CHECK, format!("{kind}: {found}"), RESTORE)
        }
        Ok(Some(version)) => {
            let figures = found.map(|found| format!("\n{found}")).unwrap_or_default();
            let message = format!("{kind}, schema version {version}; the database key opens it{unchecked}{figures}");
            Finding::ok(CHECK, message)
        }
        Ok(None) if had_store => Finding::failed(
            CHECK,
            format!("{kind}: the national database is missing or empty, but this node has had one"),
            RESTORE,
        ),
        Ok(None) => Finding::ok(CHECK, format!("{kind}, still empty: the first start makes the database")),
        Err(error) => {
            let fix = match &error {
                OpenError::NewerSchema { .. } => "apt install ./comity_NEWER_VERSION.deb".to_owned(),
                OpenError::Key(KeyFileError::Readable { path, .. }) => format!("chmod 600 {}", quote(path)),
                OpenError::Key(_) => installation.restore_key(),
                OpenError::OtherMember { .. } | OpenError::OtherFederation { .. } => installation.edit(),
                _ if is_server => format!("{}   # or start the server", installation.edit()),
                _ => RESTORE.to_owned(),
            };
            Finding::failed(CHECK, format!("{kind}: {}", with_causes(&error)), fix)
        }
    };
    (finding, opens)
}
