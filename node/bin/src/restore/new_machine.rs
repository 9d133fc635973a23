//! Restores a backup on an empty machine. The lost node is replaced first, because its log of Raft is never restored.

use std::fs;
use std::path::{Path, PathBuf};

use comity_store::{LateErasures, StoreLocation};
use toml::Table;

use super::args::Args;
use super::backup_file::BackupFile;
use super::error::{RestoreError, at};
use super::newer_files::{NewerFiles, folder_of_backup};
use super::store_only::ensure_stopped;
use super::unpacked::{self, UnpackedBackup};
use super::{cards, database, invitation, late_erasures, report};
use crate::backup::manifest::{ARCHIVES, EQUIVALENCES};
use crate::config::Config;
use crate::host::jobs;
use crate::lifecycle::materials::server_location;
use crate::lifecycle::start_error::StartError;
use crate::setup::{Setup, own_console};

/// Beside `node.toml`, until that is written: the lost node's settings, which the administrator can edit if they do not work here.
const OLD_SETTINGS: &str = "node.toml.restored";
const EQUIVALENCES_FILE: &str = "equivalences.json";

pub(super) fn restore(
    mut args: Args,
    invitation: &Path,
    backup: &BackupFile,
    mut newer: NewerFiles,
) -> Result<(), RestoreError> {
    let member = *args.setup.member.get_or_insert(backup.manifest.member);
    let incarnation = invitation::ensure_signed_by(member, &backup.manifest, invitation)?;
    // INVARIANT: the node that made the backup never starts again without its log of Raft.
    if args.by_ballot && incarnation <= backup.manifest.incarnation {
        return Err(RestoreError::NotReplaced { member });
    }
    if let Some(path) = &args.dump_to {
        return backup.extract_dump(path).map(|()| report::dump_written(path));
    }
    let config = backup.config()?;
    args.setup.console = args.setup.console.take().or_else(|| own_console(&config));
    let mut setup = Setup::new(args.setup.clone())?;
    setup.revocation_lists = backup.revocation_lists()?;
    setup.token_key = backup.token_key()?;
    let layout = &setup.layout;
    if setup.is_installed() {
        if !as_node(&setup, || unpacked::is_restored_from(&layout.data(), &backup.manifest))? {
            return Err(RestoreError::Installed { path: layout.config() });
        }
        setup.ensure_installed_fits()?;
        report::restored_already(&newer, merge_late_erasures(&setup, backup, &newer.erasures)?);
        return Ok(setup.start()?);
    }
    report::print_verified(&backup.manifest);
    if args.by_ballot {
        setup.ensure_file_key_is_wanted()?;
    }
    let prepared = if args.by_ballot { Some(setup.join(invitation)?) } else { setup.replace(invitation)? };
    let Some(mut prepared) = prepared else { return Ok(()) };
    database::ensure_in_place(&args, &backup.manifest)?;
    newer.add_copies_in(&[folder_of_backup(&args), &layout.backups()], &backup.manifest)?;

    let files = as_node(&setup, || UnpackedBackup::new(backup, &layout.data()))?;
    let settings = old_settings(&setup, &files, &config);
    // Also after an error, so that it is not root who deletes the folder.
    let restored = as_node(&setup, || {
        let (files, settings) = (files, settings?);
        let location = || server(&setup, &settings);
        let found = database::examine(&args, &backup.manifest, &files, &layout.store_key(), location)?;
        jobs::note_lost(&layout.data(), &backup.manifest.jobs).map_err(at(&layout.data()))?;
        let kept = files.put_in_place(&layout.store_key(), &archive_dir(&setup, &settings), newer)?;
        Ok((settings, found, kept))
    });
    let old = layout.etc().join(OLD_SETTINGS);
    if let Err(RestoreError::Database(_)) = &restored {
        report::settings_do_not_work(&old);
    }
    let (settings, found, kept) = restored?;
    report::print_restored(&backup.manifest, found.as_ref(), kept);
    if settings.contains_key("console") && args.setup.console.is_none() {
        report::console_files();
    }
    prepared.keep_settings(settings);
    let finished = setup.finish(prepared);
    if layout.config().exists() {
        fs::remove_file(&old).map_err(at(&old))?;
    } else {
        report::settings_do_not_work(&old);
    }
    Ok(finished?)
}

fn merge_late_erasures(
    setup: &Setup,
    backup: &BackupFile,
    files: &[String],
) -> Result<Option<LateErasures>, RestoreError> {
    if files.is_empty() {
        return Ok(None);
    }
    let config = Config::load(&setup.layout.config(), std::env::vars())?;
    ensure_stopped(&config)?;
    as_node(setup, || late_erasures::merge(&config, &backup.manifest, files))
}

/// The lost node's settings, as an earlier run left them or from the backup. Installs the files that they name.
fn old_settings(setup: &Setup, files: &UnpackedBackup, config: &str) -> Result<Table, RestoreError> {
    let equivalences = as_node(setup, || files.text(EQUIVALENCES))?;
    let path = setup.layout.etc().join(OLD_SETTINGS);
    let text = unpacked::text(&path)?.unwrap_or_else(|| config.to_owned());
    unpacked::write(&path, text.as_bytes())?;
    let mut settings: Table = text.parse().map_err(|error| RestoreError::Settings { path, source: Box::new(error) })?;
    if let Some(table) = equivalences {
        let path = setup.layout.etc().join(EQUIVALENCES_FILE);
        unpacked::write(&path, table.as_bytes())?;
        setup.layout.share(&path).map_err(at(&path))?;
        settings.insert("equivalences".to_owned(), EQUIVALENCES_FILE.into());
    }
    cards::install(setup, files, config, &mut settings)?;
    Ok(settings)
}

fn server(setup: &Setup, settings: &Table) -> Result<StoreLocation, StartError> {
    let setting = |name: &str| settings.get("store")?.get(name)?.as_str();
    let password_file = setting("password_file").map(|path| setup.layout.etc().join(path));
    server_location(setting("url").unwrap_or_default(), password_file.as_deref())
}

fn archive_dir(setup: &Setup, settings: &Table) -> PathBuf {
    let named = settings.get("access_log").and_then(|section| section.get("archive_dir")?.as_str());
    named.map_or_else(|| setup.layout.data().join(ARCHIVES), |folder| setup.layout.etc().join(folder))
}

fn as_node<T: Send>(setup: &Setup, work: impl FnOnce() -> Result<T, RestoreError> + Send) -> Result<T, RestoreError> {
    setup.layout.as_node(work).map_err(RestoreError::User)?
}
