//! Gets the passphrase of the authority's key and the recovery key, from a file or the terminal.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use clap::Args;
use comity_identity::key_file::{self, KeyFileError};
use comity_identity::{Passphrase, SigningKeyFile, passphrase};
use comity_offline::failure::Failure;

use crate::connection::session::Session;

/// The shortest new passphrase. Whoever has a copy of the file can try passphrases without limit.
const MIN_CHARS: usize = 12;
const ATTEMPTS: usize = 3;

/// The option that gives a passphrase.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct PassphraseOptions {
    /// A file, mode 0600, whose first line is the passphrase of the authority's key and the recovery key [default: you
    /// are asked if a key is encrypted]
    #[arg(long, env = "COMITY_PASSPHRASE_FILE", value_name = "FILE")]
    passphrase_file: Option<PathBuf>,
    /// What was typed for the first key. It is tried for the next ones.
    #[arg(skip)]
    typed: OnceLock<Passphrase>,
}

impl PassphraseOptions {
    /// The passphrase that opens a key, or `None` if the key is not encrypted.
    pub(crate) fn for_key(&self, session: &mut Session<'_>, key: &Path) -> Result<Option<Passphrase>, Failure> {
        // The caller reports a file that cannot be read.
        if !passphrase::is_encrypted(key).unwrap_or(false) {
            return Ok(None);
        }
        if let Some(file) = &self.passphrase_file {
            return Ok(Some(passphrase_of(&first_line(file)?)));
        }
        if !session.output.can_ask() {
            let message =
                format!("{}: is encrypted, and there is no terminal to ask for its passphrase", key.display());
            return Err(Failure::usage(message).next("repeat this with --passphrase-file FILE"));
        }
        let is_wrong = |typed: &Passphrase| {
            matches!(passphrase::read_key(key, Some(typed)), Err(KeyFileError::WrongPassphrase { .. }))
        };
        if let Some(typed) = self.typed.get().filter(|typed| !is_wrong(typed)) {
            return Ok(Some(typed.clone()));
        }
        for _ in 0..ATTEMPTS {
            let typed = passphrase_of(&ask(&format!("Passphrase of {}: ", key.display()))?);
            if !is_wrong(&typed) {
                let _ = self.typed.set(typed.clone());
                return Ok(Some(typed));
            }
            session.output.note("wrong passphrase");
        }
        Err(Failure::error(format!("{}: wrong passphrase; nothing was changed", key.display())))
    }

    /// The passphrase for keys that are made now: that of the file if one is given, or with `encrypt` a typed one.
    pub(crate) fn for_new_keys(&self, session: &mut Session<'_>, encrypt: bool) -> Result<Option<Passphrase>, Failure> {
        let file = self.passphrase_file.as_deref();
        (encrypt || file.is_some()).then(|| new_passphrase(session, file, "--passphrase-file")).transpose()
    }
}

/// Reads a signing key that may be encrypted.
pub(crate) fn open_signing_key(
    session: &mut Session<'_>,
    path: &Path,
    passphrase: &PassphraseOptions,
) -> Result<SigningKeyFile, Failure> {
    SigningKeyFile::load_with(path, passphrase.for_key(session, path)?.as_ref()).map_err(Failure::error)
}

/// Reads a new passphrase from a file, or asks for it twice. `option` is the one that names the file.
pub(super) fn new_passphrase(session: &Session<'_>, file: Option<&Path>, option: &str) -> Result<Passphrase, Failure> {
    Ok(passphrase_of(&new_text(session, file, option)?))
}

/// As [`new_passphrase`], for a file that is not encrypted with age.
pub(super) fn new_text(session: &Session<'_>, file: Option<&Path>, option: &str) -> Result<String, Failure> {
    let text = match file {
        Some(file) => first_line(file)?,
        None if session.output.can_ask() => ask(&format!("New passphrase, at least {MIN_CHARS} characters: "))?,
        None => {
            return Err(Failure::usage("there is no terminal to ask for a new passphrase")
                .next(format!("repeat this with {option} FILE")));
        }
    };
    if text.chars().count() < MIN_CHARS {
        return Err(Failure::usage(format!(
            "the passphrase is shorter than {MIN_CHARS} characters; nothing was changed"
        ))
        .next("repeat this with a longer one, such as five random words"));
    }
    if file.is_none() && ask("The same again: ")? != text {
        return Err(Failure::error("the two passphrases differ; nothing was changed"));
    }
    Ok(text)
}

fn passphrase_of(text: &str) -> Passphrase {
    let passphrase = Passphrase::new(text);
    if cfg!(test) { passphrase.danger_with_little_work() } else { passphrase }
}

fn ask(prompt: &str) -> Result<String, Failure> {
    rpassword::prompt_password(prompt).map_err(|e| {
        Failure::error(format!("the passphrase cannot be read from the terminal: {e}"))
            .next("repeat this with --passphrase-file FILE")
    })
}

fn first_line(file: &Path) -> Result<String, Failure> {
    let bytes = key_file::read_private(file).map_err(Failure::error)?;
    let text = std::str::from_utf8(&bytes).map_err(|_| {
        Failure::error(format!("{}: not UTF-8; expected the passphrase on the first line", file.display()))
    })?;
    Ok(text.trim_start_matches('\u{feff}').lines().next().unwrap_or_default().to_owned())
}
