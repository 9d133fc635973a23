//! Why a message from a peer is rejected, and what the peer is told.

use std::sync::Arc;

use comity_core::list::Refusal;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Role};
use tonic::{Code, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

use crate::archive::segment::MissingSegment;
use crate::snapshots::pull::PullError;
use crate::transport::wire::InvalidMessage;
use crate::types::NodeId;

/// The reason of [`PeerRejection::Busy`].
pub(crate) const BUSY: &str = "BUSY";

/// The reason with which a node that lacks old commands ends a stream of them.
pub(crate) const SEGMENT_MISSING: &str = "SEGMENT_MISSING";

/// Why a message from a peer is rejected.
#[derive(Debug, thiserror::Error)]
pub(crate) enum PeerRejection {
    /// The request has no peer certificate.
    #[error("the connection has no identity: the peer port was put together wrongly")]
    NoIdentity,
    /// The peer is a person.
    #[error("{0} is not a node: only nodes take part in consensus")]
    NotANode(Role),
    /// The peer belongs to no voting member.
    #[error("{0} is not a voting member of this coalition")]
    NotAVoter(MemberId),
    /// The peer belongs to another federation.
    #[error(
        "{peer} has the founding file {theirs}, {own} has the founding file {ours}: compare the founding files, one \
         of the two is wrong"
    )]
    OtherFederation { peer: MemberId, theirs: Hex32, own: MemberId, ours: Hex32 },
    /// The message names another node than the certificate.
    #[error("{peer} speaks as node {claimed}, but is node {actual}")]
    OtherSender { peer: MemberId, claimed: NodeId, actual: NodeId },
    /// The message is not valid.
    #[error(transparent)]
    Invalid(#[from] InvalidMessage),
    /// The message contains the vote of another node.
    #[error("{peer} sent a message under the vote of node {leader}")]
    OthersVote { peer: MemberId, leader: NodeId },
    /// Entries were sent with a vote that no quorum gave.
    #[error("{0} sent entries under a vote that is not committed")]
    VoteNotCommitted(MemberId),
    /// The term is far too high.
    #[error("{peer} is at term {term}, far beyond {known}")]
    TermTooFar { peer: MemberId, term: u64, known: u64 },
    /// The message would change committed entries.
    #[error(
        "{peer} would rewrite entry {index}, which is committed: it holds another log. Keep both nodes' files and \
         call its administrator"
    )]
    Rewrite { peer: MemberId, index: u64 },
    /// The roster does not ask for this membership.
    #[error("{0} sent a membership that the member list does not ask for")]
    OtherMembership(MemberId),
    /// A command is not valid. Both nodes log this error, so it does not quote the command.
    #[error("{peer} sent a command that does not hold, at entry {index}: {}", refusal.reason())]
    Forged { peer: MemberId, index: u64, refusal: Refusal },
    /// The snapshot could not be used.
    #[error("{peer} offered a snapshot that is not used: {problem}")]
    Snapshot { peer: MemberId, problem: Arc<PullError> },
    /// The requested leaves do not exist.
    #[error("log entry {first} was asked for, there are {commands}")]
    NoSuchLeaf { first: u64, commands: u64 },
    /// This node lacks the requested leaves. Another node may have them.
    #[error(transparent)]
    SegmentMissing(MissingSegment),
    /// No quorum confirms that this node leads, so nothing can be read.
    #[error("no quorum confirmed in time that this node leads: {0}")]
    NoQuorum(String),
    /// A submitted command is not valid.
    #[error("the command does not hold: {0}")]
    Refused(Refusal),
    /// Too many commands are being proposed.
    #[error("{limit} commands are being proposed already: try again in a moment")]
    Busy { limit: usize },
    /// The command was not committed in time.
    #[error(
        "the command was not committed within {0} ms: whether it will be is not known, and handing it in again is safe"
    )]
    TimedOut(u128),
    /// This node's Raft has stopped.
    #[error("this node takes no part in consensus at present: {0}")]
    Stopped(String),
    /// This node's log cannot be read.
    #[error("this node cannot read its log: {0}")]
    Log(std::io::Error),
}

impl PeerRejection {
    /// The reason for programs, in upper case. It never changes.
    pub(crate) fn reason(&self) -> &'static str {
        match self {
            Self::NoIdentity => "NO_IDENTITY",
            Self::NotANode(_) => "NOT_A_NODE",
            Self::NotAVoter(_) => "NOT_A_VOTER",
            Self::OtherFederation { .. } => "OTHER_FEDERATION",
            Self::OtherSender { .. } => "OTHER_SENDER",
            Self::Invalid(_) => "MESSAGE_INVALID",
            Self::OthersVote { .. } => "OTHERS_VOTE",
            Self::VoteNotCommitted(_) => "VOTE_NOT_COMMITTED",
            Self::TermTooFar { .. } => "TERM_TOO_FAR",
            Self::Rewrite { .. } => "COMMITTED_REWRITE",
            Self::OtherMembership(_) => "OTHER_MEMBERSHIP",
            Self::Forged { .. } => "COMMAND_FORGED",
            Self::Refused(refusal) => refusal.reason(),
            Self::Snapshot { problem, .. } => problem.reason(),
            Self::NoSuchLeaf { .. } => "NO_SUCH_LEAF",
            Self::SegmentMissing(_) => SEGMENT_MISSING,
            Self::NoQuorum(_) => "NO_QUORUM",
            Self::Busy { .. } => BUSY,
            Self::TimedOut(_) => "NOT_COMMITTED_IN_TIME",
            Self::Stopped(_) => "CONSENSUS_STOPPED",
            Self::Log(_) => "LOG_UNREADABLE",
        }
    }

    fn code(&self) -> Code {
        match self {
            Self::NoIdentity | Self::Log(_) => Code::Internal,
            Self::NotANode(_) | Self::NotAVoter(_) | Self::OtherSender { .. } | Self::OthersVote { .. } => {
                Code::PermissionDenied
            }
            Self::Snapshot { problem, .. } if problem.is_passing() => Code::Unavailable,
            Self::OtherFederation { .. } | Self::Rewrite { .. } | Self::Snapshot { .. } => Code::FailedPrecondition,
            Self::NoSuchLeaf { .. } => Code::OutOfRange,
            Self::Busy { .. } => Code::ResourceExhausted,
            Self::TimedOut(_) => Code::DeadlineExceeded,
            Self::Stopped(_) | Self::NoQuorum(_) | Self::SegmentMissing(_) => Code::Unavailable,
            Self::Invalid(_)
            | Self::VoteNotCommitted(_)
            | Self::TermTooFar { .. }
            | Self::OtherMembership(_)
            | Self::Forged { .. }
            | Self::Refused(_) => Code::InvalidArgument,
        }
    }

    /// Whether something is probably wrong with the sender or with this node.
    fn is_alarming(&self) -> bool {
        !matches!(
            self,
            Self::Busy { .. }
                | Self::TimedOut(_)
                | Self::Refused(_)
                | Self::NoSuchLeaf { .. }
                | Self::SegmentMissing(_)
                | Self::NoQuorum(_)
        )
    }
}

impl From<PeerRejection> for Status {
    fn from(rejection: PeerRejection) -> Self {
        if rejection.is_alarming() {
            tracing::warn!(problem = %rejection, "a peer's message was turned away");
        }
        let details = ErrorDetails::with_error_info(rejection.reason(), "comity", std::collections::HashMap::new());
        Status::with_error_details(rejection.code(), rejection.to_string(), details)
    }
}
