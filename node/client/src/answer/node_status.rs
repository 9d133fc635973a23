//! The state of a node and of its connections.

use comity_core::messages::disk_usage::DiskUsage;
use comity_core::messages::peer_problem::{ExchangeProblem, WitnessProblem};
use comity_core::messages::warning::Warning;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, SpiffeId};
use comity_proto::v1;
use serde::{Serialize, Serializer};

use super::quorum::Quorum;
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{self, states};

#[derive(Debug, Clone, Serialize)]
pub struct NodeStatus {
    /// The version of its program.
    pub version: String,
    /// The member that the node belongs to.
    pub member: MemberId,
    pub federation: Hex32,
    pub caller: SpiffeId,
    /// The member whose node is the leader, if one is known.
    #[serde(serialize_with = "wire::or_empty")]
    pub leader: Option<MemberId>,
    /// The term of the leader.
    pub term: u64,
    /// How many commands of the list it has applied.
    pub commands: u64,
    /// How many leaves the public log has.
    pub publications: u64,
    /// How many of them enough members have cosigned.
    pub agreed_publications: u64,
    /// Whether the access log can be written. If not, every access is refused.
    pub access_log_healthy: bool,
    /// In leaves.
    pub access_log_size: u64,
    /// The incarnation of the access log: 1, plus 1 for each restore.
    pub access_log_incarnation: u64,
    /// The size of the newest checkpoint of the access log that enough members cosigned.
    pub access_log_witnessed: u64,
    /// The time between checkpoints.
    pub checkpoint_interval_seconds: u32,
    #[serde(rename = "standing")]
    pub state: ServingState,
    /// How many members have reported how much of the access log they saw.
    pub witnesses_heard: u32,
    /// How many members must report it.
    pub witnesses_asked: u32,
    /// The person who allowed the node to serve, as long as too few members have reported it.
    #[serde(serialize_with = "wire::or_empty")]
    pub unconfirmed_by: Option<SpiffeId>,
    /// How long ago that was.
    pub unconfirmed_seconds: i64,
    /// How many members must cosign a checkpoint.
    pub witnesses_needed: u32,
    /// The members that cosign its access log.
    pub witnesses: Vec<Witness>,
    /// Leaves of the access log that others saw and that are missing here.
    pub lost: Vec<LostLeaves>,
    /// How many checkpoints of other members' access logs contradict what this node cosigned.
    pub witness_conflicts: u64,
    /// The other nodes.
    pub peers: Vec<Partner>,
    /// Since its start.
    pub uptime_seconds: i64,
    /// Whether it is a recipient's node, which has no list.
    pub recipient: bool,
    /// What an administrator should fix.
    pub warnings: Vec<NodeWarning>,
    /// `None` if the node has no vote, or its version does not report it.
    pub quorum: Option<Quorum>,
    /// Empty if the caller may not see sizes, or the node's version does not report them.
    pub disks: Vec<DiskUsage>,
    /// `None` for a recipient, or if the node's version does not report it.
    pub history: Option<CommandHistory>,
    #[serde(skip)]
    pub witnessed: Vec<WitnessedLog>,
}

states! {
    /// Whether a node serves, and if not, why.
    pub enum ServingState {
        Serving = "serving",
        /// Too few members have confirmed its access log.
        Waiting = "waiting",
        /// Its access log or its national store was rolled back.
        Behind = "behind",
        /// Its `consensus.db` was rolled back, or is missing.
        ConsensusRolledBack = "put-back",
    }
}

impl NodeStatus {
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        Self::read(node.node().get_node_status(v1::GetNodeStatusRequest {}).await?.into_inner())
    }

    fn read(status: v1::NodeStatus) -> Result<Self, CallError> {
        Ok(Self {
            witnessed: status.witnessed.into_iter().map(WitnessedLog::read).collect::<Result<_, _>>()?,
            peers: status.peers.into_iter().map(Partner::read).collect::<Result<_, _>>()?,
            witnesses: status.witnesses.into_iter().map(Witness::read).collect::<Result<_, _>>()?,
            lost: status.lost.into_iter().map(LostLeaves::read).collect(),
            warnings: status.warnings.into_iter().map(NodeWarning::read).collect(),
            access_log_incarnation: status.access_log_incarnation,
            access_log_witnessed: status.access_log_witnessed,
            checkpoint_interval_seconds: status.checkpoint_interval_seconds,
            state: ServingState::from_word(&status.standing),
            witnesses_heard: status.witnesses_heard,
            witnesses_asked: status.witnesses_asked,
            unconfirmed_by: wire::parse_optional("unconfirmed_by", &status.unconfirmed_by)?,
            unconfirmed_seconds: status.unconfirmed_seconds,
            witnesses_needed: status.witnesses_needed,
            witness_conflicts: status.witness_conflicts,
            version: status.version,
            member: wire::parse("member", &status.member)?,
            federation: wire::parse("federation", &status.federation)?,
            caller: wire::parse("caller", &status.caller)?,
            leader: wire::parse_optional("leader", &status.leader)?,
            term: status.term,
            commands: status.commands,
            publications: status.publications,
            agreed_publications: status.agreed_publications,
            access_log_healthy: status.access_log_healthy,
            access_log_size: status.access_log_size,
            uptime_seconds: status.uptime_seconds,
            recipient: status.recipient,
            quorum: status.quorum.map(Quorum::from),
            disks: status.disks.into_iter().map(disk_usage).collect(),
            history: status.history.map(CommandHistory::read),
        })
    }
}

fn disk_usage(disk: v1::DiskUsage) -> DiskUsage {
    let v1::DiskUsage { path, bytes, free_bytes, growth_bytes_per_day, measured_days, full_in_days } = disk;
    DiskUsage { path, bytes, free_bytes, growth_bytes_per_day, measured_days, full_in_days }
}

/// The old commands of the list, in segments.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct CommandHistory {
    /// How many complete segments the list has.
    pub segments: u64,
    /// How many of them the node must still fetch from others.
    pub missing: u64,
    /// The size of the node's archives of commands.
    pub archive_bytes: u64,
}

impl CommandHistory {
    fn read(history: v1::CommandHistory) -> Self {
        Self { segments: history.segments, missing: history.missing, archive_bytes: history.archive_bytes }
    }
}

/// A problem that an administrator should fix.
#[derive(Debug, Clone, Serialize)]
pub struct NodeWarning {
    /// The code as the node sent it, known or not, such as `CLOCK_WRONG`.
    pub reason: String,
    pub message: Coded<Warning>,
}

impl NodeWarning {
    fn read(warning: v1::NodeWarning) -> Self {
        Self { reason: warning.reason, message: Coded::read(warning.code, warning.message) }
    }
}

/// How much of the node's access log a member has cosigned.
#[derive(Debug, Clone, Serialize)]
pub struct Witness {
    pub member: MemberId,
    /// The size of the last checkpoint that it cosigned.
    pub size: Option<u64>,
    /// How long ago. `None` if it has not cosigned since the node started.
    #[serde(serialize_with = "or_minus_one")]
    pub cosigned_seconds: Option<i64>,
    /// Why it did not cosign when it was last asked.
    #[serde(serialize_with = "english_or_empty")]
    pub problem: Option<Coded<WitnessProblem>>,
}

impl Witness {
    fn read(witness: v1::WitnessStatus) -> Result<Self, CallError> {
        Ok(Self {
            member: wire::parse("witnesses.member", &witness.member)?,
            size: u64::try_from(witness.size).ok(),
            cosigned_seconds: unless_negative(witness.cosigned_seconds),
            problem: (!witness.problem.is_empty()).then(|| Coded::read(witness.problem_code, witness.problem)),
        })
    }
}

/// How much of another member's access log the node has cosigned.
#[derive(Debug, Clone, Serialize)]
pub struct WitnessedLog {
    pub member: MemberId,
    pub incarnation: u64,
    pub size: u64,
    pub cosigned_seconds: i64,
}

impl WitnessedLog {
    fn read(log: v1::WitnessedLog) -> Result<Self, CallError> {
        let v1::WitnessedLog { member, incarnation, size, cosigned_seconds } = log;
        Ok(Self { member: wire::parse("witnessed.member", &member)?, incarnation, size, cosigned_seconds })
    }
}

/// Leaves of the access log that others saw and that are missing here.
#[derive(Debug, Clone, Serialize)]
pub struct LostLeaves {
    /// The name of the log.
    pub origin: String,
    pub first: u64,
    pub last: u64,
}

impl LostLeaves {
    fn read(lost: v1::LostRange) -> Self {
        Self { origin: lost.origin, first: lost.first, last: lost.end.saturating_sub(1) }
    }
}

/// The state of the exchange with a partner. The numbers of records and the last receipt are `None` for callers who are not cleared for
/// the node's highest tier.
#[derive(Debug, Clone, Serialize)]
pub struct Partner {
    pub member: MemberId,
    /// The address of its node.
    pub endpoint: String,
    /// How many records wait for a decision for it.
    #[serde(serialize_with = "or_minus_one")]
    pub queued: Option<i64>,
    /// How many released changes it has not acknowledged.
    #[serde(serialize_with = "or_minus_one")]
    pub unacknowledged: Option<i64>,
    /// The time since its last receipt.
    #[serde(serialize_with = "or_minus_one")]
    pub last_receipt_seconds: Option<i64>,
    /// The time since its last message.
    #[serde(serialize_with = "or_minus_one")]
    pub last_heard_seconds: Option<i64>,
    /// Whether everything that it had for this node had arrived then.
    pub up_to_date: bool,
    /// How many copies of its records are here.
    #[serde(serialize_with = "or_minus_one")]
    pub copies: Option<i64>,
    /// Why the exchange was interrupted.
    #[serde(serialize_with = "english_or_empty")]
    pub problem: Option<Coded<ExchangeProblem>>,
    /// The shortest of the last measurements.
    pub round_trip_ms: Option<u32>,
    /// `None` before the first short call to it.
    #[serde(rename = "line", serialize_with = "wire::or_empty")]
    pub connection: Option<ConnectionState>,
    /// How far its clock is ahead of this node's. Negative if it is behind.
    pub clock_ahead_seconds: Option<i64>,
    /// The newest version of documents that its node can read. `None` if it is not known.
    pub document_version: Option<u32>,
    /// The version of its node's program. `None` if it is not known.
    pub version: Option<String>,
}

states! {
    /// The result of the last short call to a partner's node.
    pub enum ConnectionState { Answered = "answered", Slow = "slow", Unreachable = "unreachable" }
}

impl Partner {
    fn read(peer: v1::PeerStatus) -> Result<Self, CallError> {
        Ok(Self {
            member: wire::parse("peers.member", &peer.member)?,
            endpoint: peer.endpoint,
            queued: unless_negative(peer.queued),
            unacknowledged: unless_negative(peer.unacknowledged),
            last_receipt_seconds: unless_negative(peer.last_receipt_seconds),
            last_heard_seconds: unless_negative(peer.last_heard_seconds),
            up_to_date: peer.up_to_date,
            copies: unless_negative(peer.copies),
            problem: (!peer.problem.is_empty()).then(|| Coded::read(peer.problem_code, peer.problem)),
            round_trip_ms: peer.round_trip_ms,
            connection: (!peer.line.is_empty()).then(|| ConnectionState::from_word(&peer.line)),
            clock_ahead_seconds: peer.clock_ahead_seconds,
            document_version: peer.document_version,
            version: (!peer.version.is_empty()).then_some(peer.version),
        })
    }
}

fn unless_negative(number: i64) -> Option<i64> {
    (number >= 0).then_some(number)
}

fn or_minus_one<S: Serializer>(number: &Option<i64>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_i64(number.unwrap_or(-1))
}

fn english_or_empty<T, S: Serializer>(message: &Option<Coded<T>>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(message.as_ref().map_or("", |message| &message.english))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_warning_without_a_known_code_keeps_its_english_text() {
        let read = |code: Option<&str>| {
            let code = code.map(|code| v1::Code { code: code.to_owned(), ..Default::default() });
            NodeWarning::read(v1::NodeWarning { reason: "R".to_owned(), message: "in English".to_owned(), code })
        };
        assert_eq!(read(Some("DELETED_DATA_REMAINS")).message.code, Some(Warning::DeletedDataRemains));
        for unknown in [read(None), read(Some("FROM_A_NEWER_NODE")), read(Some("STORE_RESTORED"))] {
            assert_eq!(unknown.message.code, None);
            assert_eq!(json!(unknown), json!({"reason": "R", "message": "in English"}));
        }
    }

    #[test]
    fn what_is_not_known_of_a_partner_is_written_as_released_clients_write_it() {
        let peer = v1::PeerStatus { member: "DE".to_owned(), queued: -1, copies: 3, ..Default::default() };
        let partner = Partner::read(peer).unwrap();
        assert_eq!((partner.queued, partner.copies, partner.connection), (None, Some(3), None));
        let written = json!(partner);
        let fields = ["queued", "copies", "problem", "line", "document_version"].map(|field| &written[field]);
        assert_eq!(json!(fields), json!([-1, 3, "", "", null]));
    }
}
