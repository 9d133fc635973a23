//! The types with which openraft works.

use std::fmt;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use comity_core::list::{
    AcceptedCommand, CheckedCommand, ListState, Refusal, Submission, check_for_replay, check_submission,
};
use comity_core::members::roster::Keyring;
use comity_core::signatures::merkle;
use comity_core::values::canonical::Hex32;
use openraft::BasicNode;
use openraft::impls::leader_id_adv::LeaderId;

use crate::transport::bandwidth::time_to_carry;

openraft::declare_raft_types!(
    /// The configuration of Raft. Several leaders may follow each other in a term, so that two candidates do not block each other. A node
    /// is described by its member's code, so that no address enters the log.
    pub(crate) TypeConfig:
        D = Command,
        R = Outcome,
        NodeId = u64,
        Node = BasicNode,
        AsyncRuntime = crate::runtime::Runtime,
);

pub(crate) type NodeId = u64;
pub(crate) type RaftLeaderId = LeaderId<u64, NodeId>;
pub(crate) type LogId = openraft::LogId<RaftLeaderId>;
pub(crate) type Vote = openraft::Vote<RaftLeaderId>;
pub(crate) type Payload = openraft::EntryPayload<Command, Membership>;
pub(crate) type Entry = openraft::Entry<RaftLeaderId, Payload>;
pub(crate) type Membership = openraft::Membership<NodeId, BasicNode>;
pub(crate) type StoredMembership = openraft::StoredMembership<RaftLeaderId, Membership>;
pub(crate) type SnapshotMeta = openraft::storage::SnapshotMeta<RaftLeaderId, Membership>;

/// The command in a log entry, as it was submitted, and the result of its check. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Command(Arc<CommandInner>);

struct CommandInner {
    submission: Submission,
    source: Source,
    checked: OnceLock<Result<CheckedCommand, Refusal>>,
    text_digest: OnceLock<Hex32>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Source {
    /// A new command, submitted here or sent by a peer. Its text must be there.
    Arriving,
    /// A command that is already decided: read from this node's own disk after it was checked, or committed according to the leader, or
    /// part of a snapshot. Its text may have been erased.
    Settled,
}

impl Command {
    pub(crate) fn arriving(submission: Submission) -> Self {
        Self::new(submission, Source::Arriving)
    }

    pub(crate) fn settled(submission: Submission) -> Self {
        Self::new(submission, Source::Settled)
    }

    /// A command that is committed at another node. If it has a text, the text is checked. If not, the text was erased.
    pub(crate) fn committed_elsewhere(submission: Submission) -> Self {
        let source = if submission.public_text.is_some() { Source::Arriving } else { Source::Settled };
        Self::new(submission, source)
    }

    /// The same command without its text.
    pub(crate) fn without_text(&self) -> Self {
        let (envelope, checked) = (self.0.submission.envelope.clone(), OnceLock::new());
        if let Some(Ok(found)) = self.0.checked.get() {
            let _ = checked.set(Ok(found.clone()));
        }
        let submission = Submission { envelope, public_text: None };
        Self(Arc::new(CommandInner { submission, source: Source::Settled, checked, text_digest: OnceLock::new() }))
    }

    /// Reuses the result of the check of the same submission.
    pub(crate) fn adopt(&self, known: &Self) {
        if self.0.submission == known.0.submission
            && let Some(Ok(found)) = known.0.checked.get()
        {
            let _ = self.0.checked.set(Ok(found.clone()));
        }
    }

    fn new(submission: Submission, source: Source) -> Self {
        let (checked, text_digest) = (OnceLock::new(), OnceLock::new());
        Self(Arc::new(CommandInner { submission, source, checked, text_digest }))
    }

    pub(crate) fn submission(&self) -> &Submission {
        &self.0.submission
    }

    pub(crate) fn has_text(&self) -> bool {
        self.0.submission.public_text.is_some()
    }

    /// The digest of the text beside it. It is also known without the text if the command was checked.
    pub(crate) fn text_digest(&self) -> Option<Hex32> {
        if let Some(text) = &self.0.submission.public_text {
            return Some(*self.0.text_digest.get_or_init(|| text.digest()));
        }
        match self.0.checked.get() {
            Some(Ok(checked)) => checked.command().public_part(),
            _ => None,
        }
    }

    /// The RFC 9162 leaf hash of its envelope. It identifies the command everywhere.
    pub(crate) fn leaf_hash(&self) -> Hex32 {
        match self.0.checked.get() {
            Some(Ok(checked)) => checked.leaf_hash(),
            _ => merkle::leaf_hash(&self.0.submission.envelope),
        }
    }

    /// Roughly how much memory it needs, in bytes.
    pub(crate) fn size_bytes(&self) -> usize {
        let text = self.0.submission.public_text.as_ref().map_or(0, |text| text.bytes.len() + 32);
        self.0.submission.envelope.len() + text
    }

    /// How long the slowest line needs for its text.
    pub(crate) fn time_to_carry(&self) -> Duration {
        time_to_carry(self.submission().public_text.as_ref().map_or(0, |text| text.bytes.len()))
    }

    /// Checks form, federation, public part and signatures the first time, and remembers the result. If the key of a signature is not known
    /// yet, the signature is checked when the command is applied, because the roster may have the key by then.
    ///
    /// INVARIANT: an entry is only added to the log after its command passed this check as [`Source::Arriving`]. A command without text may
    /// pass as [`Source::Settled`] if it is committed according to the leader or is a leaf already. A text is only erased after its command
    /// is committed, so an honest leader sends all others with their text. If a lying leader leaves one out, this node asks the others for
    /// it (`texts.rs`). The list is the same in both cases, because applying does not use the text.
    pub(crate) fn check(&self, keys: &Keys) -> Result<&CheckedCommand, &Refusal> {
        let check = || {
            let checked = match self.0.source {
                Source::Arriving => check_submission(keys.federation, &self.0.submission),
                Source::Settled => check_for_replay(keys.federation, &self.0.submission.envelope),
            };
            checked.and_then(|checked| checked.verify_with(&keys.keyring))
        };
        self.0.checked.get_or_init(check).as_ref()
    }

    /// Whether the result of [`Self::check`] is known already.
    pub(crate) fn is_checked(&self) -> bool {
        self.0.checked.get().is_some()
    }
}

impl PartialEq for Command {
    fn eq(&self, other: &Self) -> bool {
        self.0.submission.envelope == other.0.submission.envelope
    }
}

// INVARIANT: the content of a command is not logged. openraft logs entries with these formats.
impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "command of {} bytes", self.size_bytes())
    }
}

/// The result of applying an entry.
#[derive(Debug, Clone)]
pub(crate) enum Outcome {
    /// A command was accepted or refused.
    Decided(Result<AcceptedCommand, Refusal>),
    /// The entry had no command.
    NoCommand,
}

/// The federation and the known keys, against which commands are checked before they are applied.
#[derive(Debug, Clone)]
pub(crate) struct Keys {
    pub(crate) federation: Hex32,
    pub(crate) keyring: Arc<Keyring>,
}

impl Keys {
    pub(crate) fn of(list: &ListState) -> Self {
        Self { federation: list.genesis().federation(), keyring: Arc::clone(list.roster().keyring()) }
    }
}
