//! Why a node was not set up.

use std::io;
use std::path::{Path, PathBuf};

use comity_core::MemberId;
use comity_identity::key_file::KeyFileError;

use crate::backup::key::KeyError;
use crate::config::ConfigError;
use crate::lifecycle::start_error::StartError;

const BEGIN_AGAIN: &str =
    "leave the option out. If you are not yet a member, you can start again: see docs/how-to/correct-setup.md";

#[derive(Debug, thiserror::Error)]
pub(crate) enum SetupError {
    #[error("there is no terminal to ask on: repeat this with {flag}")]
    Missing { flag: &'static str },
    #[error("the input ended without an answer: repeat this with {flag}")]
    NoAnswer { flag: &'static str },
    #[error(
        "only root can install the node: repeat this with sudo, or with --root DIR to install it in a folder of your own"
    )]
    NotRoot,
    #[error(
        "this would set the node up with a decision key in a file, and only a replacement makes one in a token: \
         repeat this with --token none, and then run `comity member rotate-keys --decision --token URI`"
    )]
    NoToken,
    #[error(transparent)]
    TokenKey(#[from] comity_identity::SigningKeyError),
    #[error("{0}: install the package, which makes it, or repeat this with --root DIR")]
    NoUser(#[source] io::Error),
    #[error("systemd does not run here: repeat this with --root / and start the node yourself")]
    NoSystemd,
    #[error("--keys {}: these keys must not stay in the node's folders: name a folder on a removable disk", keys.display())]
    KeysOnNode { keys: PathBuf },
    #[error("--keys {}: its files belong in the subfolder {}: move them there, or name the folder above", keys.display(), member.to_lowercase())]
    MemberFolder { keys: PathBuf, member: MemberId },
    #[error("{}: no such file: mount the folder with this member's keys, and name it with --keys", path.display())]
    NoKeys { path: PathBuf },
    #[error("{}: it has {setting} {found}, not {given}; nothing was changed: correct the option, or use another folder or machine", path.display())]
    Differs { path: PathBuf, setting: &'static str, found: String, given: String },
    #[error("{}: it has {setting} {found}, not {given}; nothing was changed: {BEGIN_AGAIN}", path.display())]
    OtherRow { path: PathBuf, setting: &'static str, found: String, given: String },
    #[error("{}: its keys were made without a passphrase; nothing was changed: {BEGIN_AGAIN}", folder.display())]
    NotEncrypted { folder: PathBuf },
    #[error("{}: it has another {setting} than the option; nothing was changed: change that, and restart the node", path.display())]
    OtherSetting { path: PathBuf, setting: &'static str },
    #[error("--same-machine: there is no {}: repeat this without that option", path.display())]
    NotInstalled { path: PathBuf },
    #[error(
        "the members still count node {incarnation}, which is installed here; it was not changed: use --replace, or a newer invitation"
    )]
    NotReplaced { incarnation: u32 },
    #[error("the old node still runs: stop it, and repeat this")]
    StillRuns,
    #[error("{}: left by another node, and not changed: restore that node's node.toml, or move {} away and repeat this", path.display(), state.display())]
    OtherNode { path: PathBuf, state: PathBuf },
    #[error(
        "the keys folder has no authority that could issue the node's certificate: get one from your PKI (`comity pki request`), and repeat this with --certificate FILE --key FILE"
    )]
    NoCertificate,
    #[error(
        "the keys folder has no authority that could issue the console's certificate: get one from your PKI, and \
         repeat this with --console-certificate FILE --console-key FILE"
    )]
    NoConsoleCertificate,
    #[error(
        "{}: the certificates were issued for {found} days; nothing was changed: leave out --days, and give each \
         holder another lifetime with `comity pki issue --days N --force`",
        folder.display()
    )]
    OtherDays { folder: PathBuf, found: u64 },
    #[error("{}: {source}; fix that and repeat this, which continues where it stopped", path.display())]
    File { path: PathBuf, source: io::Error },
    #[error("{program} cannot be started: {source}; install it beside comity-node or in PATH")]
    Program { program: &'static str, source: io::Error },
    #[error("`{command}` failed, see above: fix that and repeat this, which continues where it stopped")]
    Failed { command: String },
    #[error("`{command}` printed unexpected output: comity and comity-node must be of the same version")]
    Output { command: String },
    #[error("cannot work as the user comity: {0}")]
    User(#[source] io::Error),
    #[error(
        "the node could not listen on {address}: {source}: repeat this with another {flag}, or stop the program that uses it"
    )]
    Port { address: String, flag: &'static str, source: io::Error },
    #[error("the node would not start: {0}")]
    Unfit(#[source] Box<StartError>),
    #[error(
        "the node is set up, but it stopped: `journalctl -u comity-node` and `comity-node doctor` say why; then repeat this"
    )]
    Stopped,
    #[error(
        "the other members remember an earlier node with these keys, so this one serves nothing: run `comity-node setup --replace INVITE --same-machine`"
    )]
    RolledBack,
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    Key(#[from] KeyFileError),
    #[error(transparent)]
    BackupKey(#[from] KeyError),
}

/// Adds the path to an error of the file system.
pub(super) fn at(path: &Path) -> impl FnOnce(io::Error) -> SetupError {
    move |source| SetupError::File { path: path.to_owned(), source }
}
