//! Whether a node serves, and what it knows about the witnesses of its access log.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;

use comity_core::audit::access::LostRange;
use comity_core::messages::peer_problem::WitnessProblem;
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use comity_core::{MemberId, SpiffeId, Timestamp};

/// Whether a node serves.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ServingState {
    /// Too few members have reported how much of the access log they saw: nothing is served or signed.
    Waiting {
        /// How many have answered.
        heard: usize,
        /// How many must answer.
        needed: usize,
    },
    /// It serves.
    Serving,
    /// Members cosigned leaves that are not here, or the store lacks writes that this node saw in it: nothing is served or signed until
    /// the loss is declared.
    Behind {
        /// The missing leaves, for each head that a member knows. Empty if only other writes are lost.
        lost: Vec<LostRange>,
        /// The members that know of the loss. This member is one of them if its node noticed it.
        known_by: Vec<MemberId>,
    },
    /// `consensus.db` was rolled back, or is missing. Nothing is served or signed, because lost Raft state
    /// could split the federation.
    ConsensusRolledBack {
        /// The members with a newer head than the file records.
        known_by: Vec<MemberId>,
    },
}

impl ServingState {
    /// In one word.
    pub const fn as_str(&self) -> &'static str {
        match self {
            Self::Waiting { .. } => "waiting",
            Self::Serving => "serving",
            Self::Behind { .. } => "behind",
            Self::ConsensusRolledBack { .. } => "put-back",
        }
    }
}

/// Who started the node before enough members had confirmed its access log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnconfirmedStart {
    pub by: SpiffeId,
    pub since: Timestamp,
}

/// What is known of the members that cosign this node's access log.
#[derive(Debug, Default)]
pub(super) struct Witnesses {
    /// The heads that each member reported: the last of each incarnation.
    pub(super) heard: BTreeMap<MemberId, Vec<SignedCheckpoint>>,
    /// The earlier heads that each said it can confirm.
    pub(super) older_heads: BTreeMap<MemberId, Vec<Checkpoint>>,
    pub(super) health: BTreeMap<MemberId, WitnessHealth>,
}

/// The status of cosigning by one member.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct WitnessHealth {
    /// The size of the last head that it cosigned.
    pub size: Option<u64>,
    /// When it cosigned that head.
    pub at: Option<Timestamp>,
    /// Why the last request to it failed.
    pub problem: Option<WitnessProblem>,
}
