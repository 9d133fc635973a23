//! Opens the log, makes the parts of consensus around it, and starts them.

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_core::list::ListState;
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::node_id;
use comity_core::{KnownSync, MemberId};
use openraft::SnapshotPolicy;
use openraft::errors::{InitializeError, RaftError};
use tokio::sync::{Mutex, RwLock, Semaphore};

use super::{Consensus, Inner};
use crate::archive::archiver;
use crate::config::{ConsensusConfig, Timing, Tuning};
use crate::log_store::{Leaves, LogOwner, LogStore, OpenLogError};
use crate::members::membership;
use crate::members::membership_steps;
use crate::members::roster_catch_up;
use crate::reads::list_age::{LeaderContact, QuorumAge};
use crate::replication::lost_leader;
use crate::replication::network::PeerNetworks;
use crate::replication::server::{self, PeerConsensus};
use crate::runtime::boxed::boxed;
use crate::snapshots::pages;
use crate::snapshots::pull::Puller;
use crate::snapshots::texts;
use crate::state::applied::AppliedList;
use crate::state::replay::ReplayError;
use crate::state::restart;
use crate::state::state_machine::{Raft, StateMachine};
use crate::state::state_upkeep;
use crate::state::stored_states::StoredStates;
use crate::submission::forwarding::{Forwarder, Nodes};
use crate::submission::pending;
use crate::submission::pool::Pool;
use crate::submission::proposer::Proposer;
use crate::transport::peers::{Dial, Peers};
use crate::validation::guard::Guard;

/// After how many election timeouts without a leader a node asks others for newer commands.
const QUIET_ELECTIONS: u32 = 2;

/// Why consensus did not start.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum OpenError {
    /// Only voting members take part in consensus.
    #[error(
        "{0} is not a voting member of this founding file: only voting members take part in consensus; a new member \
         joins with its invitation"
    )]
    NotAVoter(MemberId),
    /// The roster names a newer node of this member.
    #[error(
        "this is node {incarnation} of {member}; the members count node {now}: set up a new one as that, with an empty data folder"
    )]
    Retired {
        /// The member that this node belongs to.
        member: MemberId,
        /// The number of this node.
        incarnation: u32,
        /// The number in the roster.
        now: u32,
    },
    /// The log cannot be opened.
    #[error(transparent)]
    Log(#[from] OpenLogError),
    /// The folder of stored states cannot be used.
    #[error("the folder `states` in the data folder cannot be used: {0}")]
    States(#[source] std::io::Error),
    /// The configured times contradict each other.
    #[error("timing: {0}")]
    Timing(#[from] openraft::ConfigError),
    /// The commands in the log do not give a valid list.
    #[error(transparent)]
    Replay(#[from] ReplayError),
    /// openraft cannot continue with the log.
    #[error("consensus.db cannot be taken up: {0}")]
    Recover(String),
}

/// The identity of this node and its federation.
pub(crate) struct NodeIdentity {
    pub(crate) genesis: Arc<Genesis>,
    pub(crate) member: MemberId,
    pub(crate) incarnation: u32,
    pub(crate) bootstrap: Option<Arc<ListState>>,
    pub(crate) start_state: Option<Arc<ListState>>,
}

impl Consensus {
    /// Opens the log and rebuilds the list from it. Nothing is sent or decided before [`Self::start`], so that the peer
    /// port can be opened first.
    ///
    /// # Errors
    /// The member has no vote and is not about to be admitted, or the log is in use, damaged, or belongs to another
    /// node.
    #[boxed]
    pub async fn open(config: ConsensusConfig) -> Result<Self, OpenError> {
        let ConsensusConfig {
            folder,
            genesis,
            member,
            observes,
            incarnation,
            bootstrap,
            start_state,
            credentials,
            trust,
            proxy,
            timing,
            tuning,
        } = config;
        let (identity, dial) = (
            NodeIdentity { genesis, member, incarnation, bootstrap, start_state },
            Dial::Tls { credentials, trust, proxy },
        );
        if observes {
            return Self::observe(identity, dial);
        }
        let owner = LogOwner { federation: identity.genesis.federation(), member, node: node_id(member, incarnation) };
        let log = LogStore::open(folder.clone(), owner).await?;
        let states = StoredStates::open(&folder, owner.federation, log.is_empty()).await.map_err(OpenError::States)?;
        Box::pin(Self::assemble(identity, timing, tuning, dial, log, states)).await
    }

    /// For a recipient's node, which only has a roster and connections to the nodes in it.
    pub(crate) fn observe(identity: NodeIdentity, dial: Dial) -> Result<Self, OpenError> {
        let NodeIdentity { genesis, member, incarnation, bootstrap, .. } = identity;
        let peers = Peers::new(genesis.federation(), node_id(member, incarnation), dial);
        let list = bootstrap.map_or_else(|| ListState::new(genesis), Arc::unwrap_or_clone);
        ensure_not_retired(member, incarnation, [&list])?;
        let applied = AppliedList::new(list, 0, Leaves::default(), None);
        applied.roster(|roster| peers.follow(roster, &BTreeSet::new()));
        Ok(Self { member, applied, peers, part: None })
    }

    /// Makes the parts of consensus around a log. `dial` says how other nodes are reached.
    pub(crate) async fn assemble(
        identity: NodeIdentity,
        timing: Timing,
        tuning: Tuning,
        dial: Dial,
        log: LogStore,
        states: StoredStates,
    ) -> Result<Self, OpenError> {
        let NodeIdentity { genesis, member, incarnation, bootstrap, start_state } = identity;
        // Without the earlier commands, no index of ids could be made.
        let start_state = start_state.filter(|state| !state.needs_old_ids());
        let node = node_id(member, incarnation);
        let raft_config = openraft::Config {
            cluster_name: genesis.federation().to_string(),
            heartbeat_interval: timing.heartbeat_ms,
            election_timeout_min: timing.election_min_ms,
            election_timeout_max: timing.election_max_ms,
            enable_pre_vote: Some(true),
            // A leader without answers from a quorum stays silent for this time, then tries again. Otherwise the nodes that still hear it
            // would prevent the others from electing a leader that a quorum hears.
            quorum_loss_probe_interval: Some(3 * timing.election_max_ms),
            // A snapshot copies no data, and allows the log before it to be purged.
            snapshot_policy: SnapshotPolicy::LogsSinceLast(tuning.snapshot_every_entries),
            max_in_snapshot_log_to_keep: tuning.keep_entries,
            max_payload_entries: 512,
            // A restarted leader would ask for votes at once and without a pre-vote, and so depose one that the
            // others have elected meanwhile.
            enable_leader_restore: Some(false),
            ..openraft::Config::default()
        };
        let raft_config = Arc::new(raft_config.validate()?);
        let peers = Peers::new(genesis.federation(), node, dial);
        let list = restart::list(&genesis, &log, &states, start_state.as_ref()).await?;
        ensure_not_retired(member, incarnation, std::iter::once(&list).chain(bootstrap.as_deref()))?;
        let is_founder = incarnation == 1 && genesis.member(member).is_some_and(|row| row.voting);
        if !is_founder && log.is_empty() && bootstrap.is_none() {
            return Err(OpenError::NotAVoter(member));
        }
        let pool = Pool::new(tuning.resubmit_ms);
        let from = log.purged_before().map_or(0, |purged| purged.last.index + 1);
        let applied = AppliedList::new(list, from, log.leaves().clone(), bootstrap);
        let quorum_age = QuorumAge::default();
        let raft = Box::pin(Raft::build(
            node,
            raft_config,
            PeerNetworks { peers: peers.clone(), log: log.clone(), quorum_age: quorum_age.clone() },
            log.clone(),
            StateMachine::new(applied.clone(), log.clone(), pool.clone()).with_states(states.clone()),
        ))
        .await
        .map_err(|fatal| OpenError::Recover(fatal.to_string()))?;
        // Everything committed is applied only now. Before, the roster may still be that of the genesis.
        applied.roster(|roster| peers.follow(roster, &BTreeSet::new()));
        quorum_age.follow(&raft);
        let proposer = Proposer::new(raft.clone(), applied.clone());
        let guard = Guard { own: peers.own(), own_member: member, log: log.clone(), applied: applied.clone() };
        let puller = Puller::new(applied.clone(), log.clone(), peers.clone(), states.ids().clone(), start_state);
        let leader_contact = LeaderContact::default();
        let service = PeerConsensus::new(server::Inner {
            raft: raft.clone(),
            guard,
            proposer: proposer.clone(),
            applied: applied.clone(),
            pool: pool.clone(),
            puller: puller.clone(),
            leader_contact: leader_contact.clone(),
            pages: Arc::new(Semaphore::new(pages::MAX_STREAMS)),
            taking_entries: Mutex::default(),
            placing: RwLock::default(),
            taking: Mutex::default(),
        });
        let submissions = Semaphore::new(Inner::MAX_SUBMISSIONS);
        let inner = Inner {
            member,
            is_founder,
            raft,
            log,
            applied: applied.clone(),
            peers: peers.clone(),
            forwarder: Forwarder::start(Nodes { member, proposer, peers: peers.clone() }),
            submissions,
            batch_submissions: Semaphore::new(Inner::MAX_SUBMISSIONS),
            pool,
            leader_contact,
            quorum_age,
            puller,
            service,
            timing,
            tuning,
            states,
        };
        Ok(Self { member, applied, peers, part: Some(KnownSync::new(inner)) })
    }

    /// Starts taking part in consensus. At the first start, each founding node writes the same first entry, the voters of the genesis, into
    /// its log.
    ///
    /// # Errors
    /// This node has stopped already.
    #[boxed]
    pub async fn start(&self) -> Result<(), OpenError> {
        let Some(part) = &self.part else { return Ok(()) };
        let Inner { raft, is_founder, .. } = &**part;
        let election_max = part.election_max();
        raft.run();
        tokio::spawn(pending::run(part.downgrade()));
        tokio::spawn(membership_steps::follow(part.downgrade()));
        tokio::spawn(lost_leader::run(part.downgrade()));
        tokio::spawn(texts::run(part.downgrade(), election_max));
        tokio::spawn(roster_catch_up::run(part.downgrade(), election_max * QUIET_ELECTIONS));
        tokio::spawn(state_upkeep::run(part.downgrade()));
        tokio::spawn(archiver::run(part.downgrade(), election_max));
        if let Some(index) = part.overdue_purge() {
            raft.trigger().purge_log(index).await.map_err(|fatal| OpenError::Recover(fatal.to_string()))?;
        }
        // A member that joins later receives the first entries from the others.
        if !is_founder {
            return Ok(());
        }
        match raft.initialize(membership::founders(self.genesis())).await {
            // `NotAllowed` means that the log already has its first entry.
            Ok(()) | Err(RaftError::APIError(InitializeError::NotAllowed(_))) => Ok(()),
            Err(error) => Err(OpenError::Recover(error.to_string())),
        }
    }
}

impl Inner {
    /// The last entry to purge at the start, if that is overdue. openraft counts the entries until its next snapshot from the start on. So
    /// a node that is restarted often would never purge, and each start would apply more entries.
    fn overdue_purge(&self) -> Option<u64> {
        let (purged, applied) = (self.log.purged()?.index + 1, self.applied.position().borrow().applied);
        let end = applied.saturating_sub(self.tuning.keep_entries);
        (end > purged && applied - purged >= self.tuning.snapshot_every_entries).then(|| end - 1)
    }
}

/// Checks that no list names a newer node of this member.
fn ensure_not_retired<'a>(
    member: MemberId,
    incarnation: u32,
    lists: impl IntoIterator<Item = &'a ListState>,
) -> Result<(), OpenError> {
    let counted = lists.into_iter().filter_map(|list| Some(list.roster().get(member)?.incarnation)).max();
    match counted.filter(|now| *now > incarnation) {
        Some(now) => Err(OpenError::Retired { member, incarnation, now }),
        None => Ok(()),
    }
}
