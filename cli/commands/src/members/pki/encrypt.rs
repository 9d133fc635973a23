//! `comity pki passphrase`: encrypts the authority's key and the recovery key, or changes or removes their passphrase.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use comity_identity::key_file::ExistingFile;
use comity_identity::{passphrase, pki};
use comity_offline::failure::Failure;
use serde::Serialize;

use super::folder::{FolderOptions, RECOVERY_KEY_FILE, entries};
use super::passphrase::{PassphraseOptions, new_passphrase};
use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct EncryptOptions {
    #[command(flatten)]
    folder: FolderOptions,
    /// The recovery key, if it is kept in another place
    #[arg(long, value_name = "FILE")]
    recovery_key: Option<PathBuf>,
    /// Change only one of the two, so that their passphrases can differ
    #[arg(long, value_enum, value_name = "KEY")]
    only: Option<Key>,
    #[command(flatten)]
    passphrase: PassphraseOptions,
    /// A file, mode 0600, whose first line is the new passphrase [default: you are asked]
    #[arg(long, value_name = "FILE")]
    new_passphrase_file: Option<PathBuf>,
    /// Store the keys without a passphrase
    #[arg(long, conflicts_with = "new_passphrase_file")]
    remove: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Key {
    /// ca.key, and the keys of former authorities
    Authority,
    /// signing-recovery.key
    Recovery,
}

pub(super) fn run(session: &mut Session<'_>, options: &EncryptOptions) -> Result<(), Failure> {
    let paths = key_files(options)?;
    let mut keys = Vec::new();
    for path in &paths {
        let file = ExistingFile::open_private(path).map_err(Failure::error)?;
        let current = options.passphrase.for_key(session, path)?;
        let pem = passphrase::read_key(path, current.as_ref()).map_err(Failure::error)?;
        if !pem.starts_with(b"-----BEGIN PRIVATE KEY-----") {
            return Err(Failure::error(format!(
                "{}: not a private key of comity; nothing was changed",
                path.display()
            )));
        }
        keys.push((file, pem));
    }
    let file = options.new_passphrase_file.as_deref();
    let new = (!options.remove).then(|| new_passphrase(session, file, "--new-passphrase-file")).transpose()?;
    for (file, contents) in &mut keys {
        *contents = passphrase::file_contents(file.path(), contents, new.as_ref()).map_err(Failure::error)?;
    }
    let files: Vec<_> = keys.iter().map(|(file, contents)| (file, contents.as_slice())).collect();
    ExistingFile::replace_together(&files).map_err(Failure::error)?;

    let view = View { files: paths.iter().map(|path| path.display().to_string()).collect(), encrypted: new.is_some() };
    let state = if view.encrypted { "encrypted" } else { "not encrypted" };
    session.output.show(&view, |_| view.files.iter().map(|file| format!("{file}: {state}\n")).collect())?;
    if view.encrypted {
        session
            .output
            .note("without the passphrase these keys are lost. Older copies of them are unchanged: replace those");
    }
    Ok(())
}

fn key_files(options: &EncryptOptions) -> Result<Vec<PathBuf>, Failure> {
    let folder = options.folder.path();
    let mut paths = entries(&folder)?;
    paths.retain(|path| match path.file_name().and_then(|name| name.to_str()).unwrap_or_default() {
        RECOVERY_KEY_FILE => options.only != Some(Key::Authority) && options.recovery_key.is_none(),
        name => {
            let is_former = name.starts_with("ca-former") && name.ends_with(".key");
            (name == pki::AUTHORITY_KEY_FILE || is_former) && options.only != Some(Key::Recovery)
        }
    });
    paths.extend(options.recovery_key.clone().filter(|_| options.only != Some(Key::Authority)));
    if paths.is_empty() {
        return Err(Failure::error(format!("{}: none of these keys is in this folder", folder.display()))
            .next("repeat this with --keys DIR, or with --recovery-key FILE"));
    }
    Ok(paths)
}

#[derive(Debug, Clone, Serialize)]
struct View {
    files: Vec<String>,
    encrypted: bool,
}
