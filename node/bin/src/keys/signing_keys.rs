//! Checks this node's signing keys against the roster. Every node refuses what is signed with another key.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use comity_app::{Keys, Node};
use comity_consensus::Consensus;
use comity_core::members::genesis::RosterMember;
use comity_core::messages::warning::Warning;
use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical;
use comity_core::{KeyId, MemberId};
use comity_identity::{SigningKeyError, with_causes};
use comity_system::file;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use crate::config::Config;
use crate::keys::signing_key_files::{self, ROW_FILE, last_row, pending_roster_row};

/// If the data folder is lost or from a backup, the known roster may be older than the keys.
const NEWER_LIST: &str = ". If the members have agreed on this key and this node cannot know that, name their list in the configuration, before the \
    first [section]: bootstrap = \"list.json\", which any other member's people write with `comity list export --commands -O list.json`";
/// After the file could not be written.
const AGAIN_AFTER: Duration = Duration::from_secs(60);
/// How often the node looks for a key that the roster names and it does not have.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// A key is not the one of the roster.
#[derive(Debug, thiserror::Error)]
#[error("{setting} {}: it is {what}; the member list names key {expected} of {member} there: replace the file by the \
    one with that key{hint}", path.display())]
pub struct UnfitKey {
    setting: &'static str,
    path: PathBuf,
    what: WrongKey,
    expected: KeyId,
    member: MemberId,
    hint: String,
}

/// The members have replaced this node, and refuse it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct ReplacedNode(Box<Warning>);

impl ReplacedNode {
    /// `None` if this node was not replaced.
    fn of(config: &Config, consensus: &Consensus) -> Option<Self> {
        let replaced_by = consensus.roster(|roster| roster.get(config.member).map(|standing| standing.incarnation))?;
        let (member, incarnation) = (config.member, config.incarnation);
        (replaced_by > incarnation).then(|| Self(Box::new(Warning::NodeReplaced { member, incarnation, replaced_by })))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum WrongKey {
    Exchanged { with: &'static str },
    Recovery,
    Former(KeyId),
    Unknown(KeyId),
}

impl fmt::Display for WrongKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exchanged { with } => write!(f, "the key that belongs under {with}"),
            Self::Recovery => f.write_str("the recovery key, which does not belong on a node"),
            Self::Former(key) => write!(f, "key {key}, which was replaced, or is another member's"),
            Self::Unknown(key) => {
                write!(f, "key {key}, which the member list does not know: of another coalition, or not agreed yet")
            }
        }
    }
}

/// The known part of the roster.
struct KnownRoster<'a> {
    /// The member's row, and others of its own that may be in force soon.
    rows: Vec<RosterMember>,
    /// Whether a key was ever in the roster. `None` if the rows may be out of date.
    knows: Option<&'a dyn Fn(PublicKey) -> bool>,
}

impl KnownRoster<'_> {
    fn ensure_fit(&self, config: &Config, keys: &Keys) -> Result<(), UnfitKey> {
        type Of = fn(&RosterMember) -> PublicKey;
        let (node, decision): (Of, Of) = (|row| row.node_key, |row| row.decision_key);
        let [held_node, held_decision] = keys.public();
        for (setting, path, found, of, with, of_other) in [
            ("keys.node", &config.keys.node, held_node, node, "keys.decision", decision),
            ("keys.decision", &config.keys.decision, held_decision, decision, "keys.node", node),
        ] {
            let is = |of: Of| self.rows.iter().any(|row| of(row) == found);
            let Some(row) = self.rows.first().filter(|_| !is(of)) else { continue };
            // A key's purpose never changes, so exchanged keys are wrong even by an old row.
            let what = match self.knows {
                _ if is(of_other) => WrongKey::Exchanged { with },
                _ if is(|row| row.recovery_key) => WrongKey::Recovery,
                None => continue,
                Some(knows) if knows(found) => WrongKey::Former(KeyId::of(&found.0)),
                Some(_) => WrongKey::Unknown(KeyId::of(&found.0)),
            };
            let (expected, member, hint) = (KeyId::of(&of(row).0), row.member, String::new());
            return Err(UnfitKey { setting, path: path.clone(), what, expected, member, hint });
        }
        Ok(())
    }
}

/// Checks the keys against the row that the node starts with. If the node has a list, whose roster may be newer, only keys with another
/// purpose are refused.
///
/// # Errors
/// Names the file.
pub(crate) fn ensure_fit_at_first(
    config: &Config,
    keys: &Keys,
    own: &RosterMember,
    begins: bool,
) -> Result<(), UnfitKey> {
    let knows: &dyn Fn(PublicKey) -> bool = &|_| false;
    let fits = KnownRoster { rows: vec![own.clone()], knows: begins.then_some(knows) }.ensure_fit(config, keys);
    fits.map_err(|unfit| match config.bootstrap {
        Some(_) => unfit,
        None => UnfitKey { hint: NEWER_LIST.to_owned(), ..unfit },
    })
}

/// Checks the keys against the row that the node stored last.
///
/// # Errors
/// Names the file.
pub(crate) fn ensure_fit_last(config: &Config, keys: &Keys) -> Result<(), UnfitKey> {
    let file = config.data_dir.join(ROW_FILE);
    let Some(row) = last_row(config) else { return Ok(()) };
    let knows: &dyn Fn(PublicKey) -> bool = &|_| false;
    let for_row = signing_key_files::load(config, &row, knows).ok();
    let rows = [row].into_iter().chain(pending_roster_row(config)).collect();
    KnownRoster { rows, knows: Some(knows) }.ensure_fit(config, for_row.as_ref().unwrap_or(keys)).map_err(|unfit| {
        let hint =
            format!(". If the members have agreed on this key since the node last ran, remove {}", file.display());
        UnfitKey { hint, ..unfit }
    })
}

/// Checks the keys against the roster of the opened log, and stores the member's row for `config check`.
///
/// # Errors
/// Names the file.
pub(crate) fn ensure_fit(
    config: &Config,
    keys: &Keys,
    own: &RosterMember,
    consensus: &Consensus,
) -> Result<(), UnfitKey> {
    let (row, keyring) = (row_of(config, consensus), consensus.roster(|roster| Arc::clone(roster.keyring())));
    if let Some(row) = &row {
        // Stored even if the keys are refused. Otherwise `config check` could use an old row for ever, and prevent every start.
        keep(&config.data_dir, row);
    }
    let own = Some(own.clone()).filter(|own| row.is_none() || !keyring.knows(own.node_key));
    let rows = row.into_iter().chain(own).chain(pending_roster_row(config)).collect();
    KnownRoster { rows, knows: Some(&|key| keyring.knows(key)) }.ensure_fit(config, keys).map_err(|unfit| {
        match unfit.what {
            WrongKey::Unknown(_) => UnfitKey { hint: NEWER_LIST.to_owned(), ..unfit },
            _ => unfit,
        }
    })
}

pub(crate) fn ensure_not_replaced(config: &Config, consensus: &Consensus) -> Result<(), ReplacedNode> {
    ReplacedNode::of(config, consensus).map_or(Ok(()), Err)
}

/// The row that the roster has for this very node.
pub(crate) fn row_of(config: &Config, consensus: &Consensus) -> Option<RosterMember> {
    consensus.roster(|roster| {
        let standing = roster.get(config.member).filter(|standing| standing.incarnation == config.incarnation);
        standing.map(|standing| standing.row.clone())
    })
}

/// Answers whether the file has the row.
fn keep(data_dir: &Path, row: &RosterMember) -> bool {
    let (file, bytes) = (data_dir.join(ROW_FILE), canonical::to_vec(row));
    if std::fs::read(&file).is_ok_and(|kept| kept == bytes) {
        return true;
    }
    let written = file::write(&file, &bytes, file::ORDINARY);
    if let Err(error) = &written {
        tracing::warn!(%error, "{} could not be written: `config check` uses an older member list", file.display());
    }
    written.is_ok()
}

/// Follows the roster: switches to the keys that it names, warns while their files are missing, and stores the member's row.
pub(crate) async fn follow(node: Arc<Node>, config: Arc<Config>, shutdown: CancellationToken) {
    let mut news = node.agreed_list.consensus().subscribe();
    // The version of the roster that was checked last, and when to check it again.
    let (mut checked, mut again_at) = (None, None);
    loop {
        news.borrow_and_update();
        let version = node.members.roster(|roster| roster.version());
        if checked != Some(version) || again_at.is_some_and(|at| at <= Instant::now()) {
            let (node, config) = (Arc::clone(&node), Arc::clone(&config));
            let Ok(pause) = tokio::task::spawn_blocking(move || adopt_roster(&node, &config)).await else { return };
            (checked, again_at) = (Some(version), pause.map(|pause| Instant::now() + pause));
        }
        tokio::select! {
            changed = news.changed() => if changed.is_err() { return },
            () = tokio::time::sleep_until(again_at.unwrap_or_else(Instant::now)), if again_at.is_some() => {}
            () = shutdown.cancelled() => return,
        }
    }
}

/// Returns after which pause it must be called again, even if the roster stays the same.
fn adopt_roster(node: &Node, config: &Config) -> Option<Duration> {
    let consensus = node.agreed_list.consensus();
    let row = row_of(config, consensus);
    let lacking = || row.as_ref().filter(|row| !node.members.signs_as(row));
    let unreadable = lacking().and_then(|row| switch_keys(node, config, row).err());
    let keys_replaced = lacking().map(|row| Warning::KeysReplaced {
        node_key: KeyId::of(&row.node_key.0),
        decision_key: KeyId::of(&row.decision_key.0),
    });
    let look_again = keys_replaced.is_some().then_some(LOOK_EVERY);
    let node_replaced = ReplacedNode::of(config, consensus).map(|replaced| *replaced.0);
    node.monitor.note_setting("keys", node_replaced.or(keys_replaced));
    let refused =
        unreadable.map(|error| Warning::FileRefused { setting: "keys".to_owned(), cause: with_causes(&error) });
    node.monitor.note_setting("key files", refused);
    let is_kept = row.is_none_or(|row| keep(&config.data_dir, &row));
    look_again.or((!is_kept).then_some(AGAIN_AFTER))
}

fn switch_keys(node: &Node, config: &Config, row: &RosterMember) -> Result<(), SigningKeyError> {
    let (held, keyring) = (node.members.keys(), node.members.roster(|roster| Arc::clone(roster.keyring())));
    let mut keys = Keys::clone(&held);
    let updated = signing_key_files::update(config, row, &|key| keyring.knows(key), &mut keys);
    let ids = |keys: &Keys| keys.public().map(|key| KeyId::of(&key.0));
    if ids(&keys) != ids(&held) {
        let [node_key, decision_key] = ids(&keys);
        node.replace_signing_keys(keys);
        tracing::info!(setting = "keys", %node_key, %decision_key, "reloaded: the signing keys that the member \
            list names");
    }
    updated
}

#[cfg(test)]
#[path = "signing_keys_tests.rs"]
mod tests;
