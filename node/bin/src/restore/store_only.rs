//! Restores the store of the node that is installed on this machine.

use comity_store::RESTORED_FILE;

use super::args::Args;
use super::backup_file::BackupFile;
use super::error::{RestoreError, at};
use super::newer_files::{NewerFiles, folder_of_backup};
use super::unpacked::UnpackedBackup;
use super::{database, late_erasures, lost_key, report};
use crate::backup::signers;
use crate::config::Config;
use crate::host::node_user::NodeUser;
use crate::keys::folder_revocations::adopt_revocations;
use crate::lifecycle::materials::store_location;
use crate::monitoring::local_status::ask::{AskError, ask};

pub(super) fn restore(args: &Args, backup: &BackupFile, mut newer: NewerFiles) -> Result<(), RestoreError> {
    let config = Config::load(&args.config.path, std::env::vars())?;
    ensure_stopped(&config)?;
    // The data folder may be lost, too, and the signing key may be sealed.
    let user = NodeUser::owner_of(&config.data_dir).or_else(|_| NodeUser::owner_of(&config.keys.node));
    let user = user.or_else(|_| NodeUser::owner_of(&config.tls.key)).map_err(at(&config.tls.key))?;
    user.run(|| ensure_fits(args, &config, backup)).map_err(RestoreError::User)??;
    if let Some(path) = &args.dump_to {
        return backup.extract_dump(path).map(|()| report::dump_written(path));
    }
    if !args.database_restored && user.run(|| lost_key::put_back(&config, backup)).map_err(RestoreError::User)?? {
        report::key_put_back(&config);
        return Ok(());
    }
    // Until the node has started, the restore itself can be repeated.
    if !newer.erasures.is_empty() && !args.database_restored && !config.data_dir.join(RESTORED_FILE).exists() {
        let merged = user.run(|| late_erasures::merge(&config, &backup.manifest, &newer.erasures));
        if let merged @ Some(_) = merged.map_err(RestoreError::User)?? {
            report::restored_already(&newer, merged);
            report::start_again();
            return Ok(());
        }
    }
    database::ensure_in_place(args, &backup.manifest)?;
    let mut folders = vec![folder_of_backup(args)];
    folders.extend(config.backup.as_ref().map(|settings| settings.dir.as_path()));
    newer.add_copies_in(&folders, &backup.manifest)?;
    let work = || -> Result<_, RestoreError> {
        let files = UnpackedBackup::new(backup, &config.data_dir)?;
        let store_key = &config.store_key();
        let found = database::examine(args, &backup.manifest, &files, store_key, || store_location(&config))?;
        let archive_dir = config.access_log.archive_folder(&config.data_dir);
        Ok((found, files.put_in_place(store_key, &archive_dir, newer)?))
    };
    let (found, kept) = user.run(work).map_err(RestoreError::User)??;
    if let Some(keys) = &args.setup.keys {
        adopt_revocations(keys, &config);
    }
    report::print_restored(&backup.manifest, found.as_ref(), kept);
    report::after_store_only(config.data_dir.join("consensus.db").exists());
    Ok(())
}

pub(super) fn ensure_stopped(config: &Config) -> Result<(), RestoreError> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    match runtime.map_err(at(&config.data_dir))?.block_on(ask(config)) {
        Ok(_) => Err(RestoreError::Runs { data_dir: config.data_dir.clone() }),
        Err(AskError::NotRunning { .. }) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

fn ensure_fits(args: &Args, config: &Config, backup: &BackupFile) -> Result<(), RestoreError> {
    let genesis = signers::read_genesis(&config.genesis).map_err(|error| RestoreError::Genesis(Box::new(error)))?;
    signers::ensure_own(&backup.manifest, config, &genesis)?;
    let other = |backup, node| Err(RestoreError::OtherDatabase { config: args.config.path.clone(), backup, node });
    match (backup.manifest.has_database, config.store.url.is_some()) {
        (true, true) => other("SQLite", "PostgreSQL"),
        (false, false) => other("PostgreSQL", "SQLite"),
        (true, false) | (false, true) => Ok(()),
    }
}
