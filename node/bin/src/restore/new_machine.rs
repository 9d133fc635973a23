//! Restores a backup on an empty machine. The lost node is replaced first, because its log of Raft is never restored.

use std::fs;
use std::path::{Path, PathBuf};

use toml::Table;

use super::args::Args;
use super::backup_file::BackupFile;
use super::error::{RestoreError, at};
use super::newer_files::NewerFiles;
use super::unpacked::{self, Unpacked};
use super::{invitation, report};
use crate::backup::manifest::{ARCHIVES, CONFIG, EQUIVALENCES};
use crate::setup::Setup;

/// In the data folder: when the backup was made. It shows that the command is being repeated.
const RESTORED_FROM: &str = "restored-from";
/// Beside `node.toml`, until that is written: the lost node's settings, which the administrator can edit if they do not work here.
const OLD_SETTINGS: &str = "node.toml.restored";
const EQUIVALENCES_FILE: &str = "equivalences.json";

pub(super) fn restore(
    mut args: Args,
    invitation: &Path,
    backup: &BackupFile,
    newer: NewerFiles,
) -> Result<(), RestoreError> {
    let member = *args.setup.member.get_or_insert(backup.manifest.member);
    let incarnation = invitation::ensure_signed_by(member, &backup.manifest, invitation)?;
    // INVARIANT: the node that made the backup never starts again without its log of Raft.
    if args.by_ballot && incarnation <= backup.manifest.incarnation {
        return Err(RestoreError::NotReplaced { member });
    }
    let mut setup = Setup::new(args.setup)?;
    setup.revocation_lists = backup.revocation_lists()?;
    let (layout, made) = (&setup.layout, backup.manifest.created_at.to_string());
    if setup.is_installed() {
        if as_node(&setup, || unpacked::text(&layout.data().join(RESTORED_FROM)))? != Some(made) {
            return Err(RestoreError::Installed { path: layout.config() });
        }
        setup.ensure_installed_fits()?;
        report::unchanged(&newer);
        return Ok(setup.start()?);
    }
    report::verified(&backup.manifest);
    let prepared = if args.by_ballot { Some(setup.join(invitation)?) } else { setup.replace(invitation)? };
    let Some(mut prepared) = prepared else { return Ok(()) };
    if !backup.manifest.has_database && !args.database_restored {
        return Err(RestoreError::DatabaseFirst);
    }

    let files = as_node(&setup, || Unpacked::new(backup, &layout.data()))?;
    let settings = old_settings(&setup, &files);
    // Also after an error, so that it is not root who deletes the folder.
    let (settings, kept) = as_node(&setup, || {
        let (files, settings) = (files, settings?);
        let kept = files.put_in_place(&layout.store_key(), &archive_dir(&setup, &settings), newer)?;
        unpacked::write(&layout.data().join(RESTORED_FROM), made.as_bytes())?;
        Ok((settings, kept))
    })?;
    report::restored(&backup.manifest, kept);
    report::later_revocations();
    if settings.contains_key("console") {
        report::console_files();
    }
    prepared.keep_settings(settings);
    let (finished, old) = (setup.finish(prepared), layout.etc().join(OLD_SETTINGS));
    if layout.config().exists() {
        fs::remove_file(&old).map_err(at(&old))?;
    } else {
        report::settings_do_not_work(&old);
    }
    Ok(finished?)
}

/// The lost node's settings, as an earlier run left them or from the backup. Installs the table of equivalences that they name.
fn old_settings(setup: &Setup, files: &Unpacked) -> Result<Table, RestoreError> {
    let (config, equivalences) = as_node(setup, || Ok((files.text(CONFIG)?, files.text(EQUIVALENCES)?)))?;
    let path = setup.layout.etc().join(OLD_SETTINGS);
    let text = unpacked::text(&path)?.or(config).unwrap_or_default();
    unpacked::write(&path, text.as_bytes())?;
    let mut settings: Table = text.parse().map_err(|error| RestoreError::Settings { path, source: Box::new(error) })?;
    if let Some(table) = equivalences {
        let path = setup.layout.etc().join(EQUIVALENCES_FILE);
        unpacked::write(&path, table.as_bytes())?;
        setup.layout.share(&path).map_err(at(&path))?;
        settings.insert("equivalences".to_owned(), EQUIVALENCES_FILE.into());
    }
    Ok(settings)
}

fn archive_dir(setup: &Setup, settings: &Table) -> PathBuf {
    let named = settings.get("access_log").and_then(|section| section.get("archive_dir")?.as_str());
    named.map_or_else(|| setup.layout.data().join(ARCHIVES), |folder| setup.layout.etc().join(folder))
}

fn as_node<T: Send>(setup: &Setup, work: impl FnOnce() -> Result<T, RestoreError> + Send) -> Result<T, RestoreError> {
    setup.layout.as_node(work).map_err(RestoreError::User)?
}
