//! The current roster, and this node's own member and signing keys.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

pub(crate) mod decision_key;
mod parties;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use comity_consensus::{Consensus, History, Timing};
use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::members::roster::{MemberState, Roster};
use comity_core::members::rule::Rules;
use comity_core::messages::warning::Warning;
use comity_core::records::document::DocumentVersion;
use comity_core::sharing::release::Party;
use comity_core::signatures::dsse::PublicKey;
use comity_core::{KnownSync, MemberId, Role, SpiffeId, Timestamp, TrustDomain};
use ed25519_dalek::{SigningKey, VerifyingKey};

use crate::error::{AppError, InternalError};
use crate::members::decision_key::DecisionSigner;
use crate::service::app_service;

/// The member's keys that are stored on this node. `Debug` shows only their public halves.
#[derive(Debug, Clone)]
pub struct Keys {
    /// Signs deciding commands.
    pub decision: DecisionSigner,
    /// Signs pages, receipts, times and checkpoints.
    pub node: SigningKey,
}

impl Keys {
    /// The node key and the decision key.
    pub fn public(&self) -> [PublicKey; 2] {
        [self.node.verifying_key(), self.decision.verifying_key()].map(PublicKey)
    }
}

app_service! {
    /// The federation's members and recipients, this node's own among them.
    Members
}

/// The state that clones of [`Members`] share.
pub struct Fields {
    own: RosterMember,
    pub(crate) genesis: Arc<Genesis>,
    genesis_file: Vec<u8>,
    keys: Mutex<Arc<Keys>>,
    consensus: Consensus,
    /// As in the store. At most one item per party in the roster.
    document_versions: Mutex<BTreeMap<MemberId, DocumentVersion>>,
}

/// A member or recipient, whatever its status.
#[derive(Debug, Clone)]
pub struct MemberView {
    pub standing: MemberState,
    /// The last time that its node attested.
    pub attested: Option<Timestamp>,
    /// The highest rules version that its node can follow, as it has attested.
    pub supports_rules: Option<u32>,
}

/// The roster, for display.
#[derive(Debug, Clone)]
pub struct MembersView {
    /// Everybody who ever belonged to it, by code.
    pub members: Vec<MemberView>,
    /// The rule of each kind of ballot.
    pub rules: Rules,
    /// The rules version that is in force.
    pub rules_version: u32,
}

impl Members {
    pub(crate) fn new(
        own: RosterMember,
        (genesis, genesis_file): (Arc<Genesis>, Vec<u8>),
        keys: Keys,
        consensus: Consensus,
    ) -> Self {
        Self(KnownSync::new(Fields {
            own,
            genesis,
            genesis_file,
            keys: Mutex::new(Arc::new(keys)),
            consensus,
            document_versions: Mutex::default(),
        }))
    }

    /// The member that this node belongs to.
    pub fn member(&self) -> MemberId {
        self.own.member
    }

    /// The trust domain of this member's people and node.
    pub(crate) fn trust_domain(&self) -> &TrustDomain {
        &self.own.trust_domain
    }

    /// This member's row in the roster, or the one from its own files if it is not admitted yet.
    pub fn roster_row(&self) -> RosterMember {
        self.roster(|roster| parties::own_row(roster, &self.own))
    }

    /// The rows that authenticate this node and its people: the roster's, and the one from its own files while it
    /// awaits admission or new keys.
    pub fn own_rows(&self) -> Vec<RosterMember> {
        self.roster(|roster| parties::own_rows(roster, &self.own))
    }

    /// The author of what the node notes by itself.
    pub(crate) fn node_id(&self) -> Result<SpiffeId, InternalError> {
        let id = SpiffeId::new(self.trust_domain().clone(), Role::Node, "node");
        id.map_err(|error| InternalError::Corrupt { what: "own id", problem: error.to_string() })
    }

    pub fn genesis(&self) -> &Arc<Genesis> {
        &self.genesis
    }

    /// The exact bytes of the genesis file.
    pub fn genesis_file(&self) -> &[u8] {
        &self.genesis_file
    }

    /// Reads this node's current roster, or its initial one until it has caught up. `look` must be short and must not
    /// block.
    pub fn roster<R>(&self, look: impl FnOnce(&Roster) -> R) -> R {
        self.consensus.roster(look)
    }

    /// The keys that this node signs with now.
    pub fn keys(&self) -> Arc<Keys> {
        Arc::clone(&self.keys.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(crate) fn replace_keys(&self, keys: Keys) {
        *self.keys.lock().unwrap_or_else(PoisonError::into_inner) = Arc::new(keys);
    }

    /// A member or recipient as input for the release decision.
    pub(crate) fn party(&self, member: MemberId) -> Option<Party> {
        let version = self.document_version_of(member).unwrap_or(DocumentVersion::OF_UNHEARD_PARTNER);
        self.roster(|roster| parties::party(roster, member, version))
    }

    /// The version that a partner's node named when it last opened an exchange. `None` if none is stored.
    pub fn document_version_of(&self, partner: MemberId) -> Option<DocumentVersion> {
        self.document_versions.lock().unwrap_or_else(PoisonError::into_inner).get(&partner).copied()
    }

    pub(crate) fn set_document_version(&self, partner: MemberId, version: DocumentVersion) {
        self.document_versions.lock().unwrap_or_else(PoisonError::into_inner).insert(partner, version);
    }

    /// The rows of the other active members and recipients.
    pub fn partners(&self) -> Vec<RosterMember> {
        self.roster(|roster| parties::partners(roster, self.member()).cloned().collect())
    }

    /// Whether a member or recipient is active.
    pub fn takes_part(&self, member: MemberId) -> bool {
        self.roster(|roster| roster.active().any(|standing| standing.row.member == member))
    }

    /// The other members whose nodes hold the list, and so get every tabled text.
    pub(crate) fn others_with_list(&self) -> Vec<MemberId> {
        self.roster(|roster| parties::others_with_list(roster, self.member()))
    }

    pub(crate) fn ensure_partner(&self, party: MemberId, field: &str) -> Result<(), AppError> {
        self.roster(|roster| parties::ensure_partner(roster, self.member(), party, field))
    }

    pub(crate) fn ensure_in_roster(&self, party: MemberId, field: &str) -> Result<(), AppError> {
        self.roster(|roster| parties::ensure_in_roster(roster, self.member(), party, field))
    }

    /// The current key of a partner's node, unless it is revoked.
    pub(crate) fn node_key_of(&self, partner: MemberId) -> Result<PublicKey, AppError> {
        self.roster(|roster| parties::node_key_of(roster, partner))
    }

    /// Every key that a member's node ever had, as far as this one knows.
    pub(crate) fn node_keys_ever(&self, member: MemberId) -> Vec<VerifyingKey> {
        let keyring = self.roster(|roster| std::sync::Arc::clone(roster.keyring()));
        keyring.node_keys_of(member).map(|key| key.0).collect()
    }

    /// All other parties in the roster, whatever their status, because each may have released records to this node.
    pub fn recall_sources(&self) -> Vec<MemberId> {
        self.roster(|roster| parties::recall_sources(roster, self.member()))
    }

    /// Whether this member is suspended or expelled. It then receives only recalls.
    pub fn is_suspended_or_expelled(&self) -> bool {
        self.roster(|roster| parties::is_suspended_or_expelled(roster, self.member()))
    }

    /// Whether this node signs with the keys that a row names.
    pub fn signs_as(&self, row: &RosterMember) -> bool {
        let keys = self.keys();
        keys.public() == [row.node_key, row.decision_key]
    }

    /// Whether this node could sign an objection now.
    pub(crate) fn can_decide(&self) -> bool {
        let key = &self.keys().decision;
        key.is_ready() && key.verifying_key() == self.roster_row().decision_key.0
    }

    pub(crate) fn consensus(&self) -> &Consensus {
        &self.consensus
    }

    pub(crate) fn list_time(&self) -> Timestamp {
        self.consensus.read(|list| list.list_time())
    }

    /// Why this node takes no part in the list any more, if it has stopped.
    pub fn list_stopped(&self) -> Option<String> {
        self.consensus.status().stopped
    }

    /// A warning while this node lacks segments of the command log.
    pub(crate) fn missing_segments(&self) -> Option<Warning> {
        let History { missing, segments, .. } = self.consensus.history();
        (missing > 0).then_some(Warning::SegmentsMissing { missing, segments })
    }

    /// How this node's consensus is timed; `None` if it takes no part in any.
    pub(crate) fn timing(&self) -> Option<Timing> {
        self.consensus.timing()
    }

    /// This node's current roster.
    pub fn members(&self) -> MembersView {
        let from_members = self.consensus.kept_in_force().filter(|_| self.consensus.observes());
        self.consensus.read(|list| {
            let roster = from_members.as_ref().map_or(list.roster(), |kept| kept.roster());
            let view = |standing: &MemberState| {
                let attested = list.attested(standing.row.member);
                MemberView {
                    standing: standing.clone(),
                    attested: attested.map(|attested| attested.time),
                    supports_rules: attested.map(|attested| attested.supports),
                }
            };
            MembersView {
                members: roster.iter().map(view).collect(),
                rules: *roster.rules(),
                rules_version: list.rules_version(),
            }
        })
    }

    /// Whether records are exchanged with a member or recipient: it is active, and is not this node's member.
    pub(crate) fn exchanges_with(&self, partner: MemberId) -> bool {
        self.roster(|roster| parties::exchanges_with(roster, self.member(), partner))
    }
}
