//! Support for the deterministic simulation: random numbers from a seed, a disk in memory, and simulated connections.
//!
//! Everything else in a simulated node is the same code as in a real one. Only built with the `simulation` feature.

use std::sync::Arc;

use comity_core::MemberId;
use comity_core::list::ListState;
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::node_id;

use crate::config::{Timing, Tuning};
use crate::consensus::Consensus;
use crate::consensus::opening::{NodeIdentity, OpenError};
use crate::log_store::{LogOwner, LogStore};
use crate::runtime::boxed::boxed;
use crate::runtime::random;
use crate::state::stored_states::StoredStates;
use crate::transport::peers::Dial;
use crate::votes_given;

pub use crate::log_store::{DiskFaults, SimulatedDisk};
pub use crate::transport::peers::Dialler;
pub use crate::votes_given::broken_promise;

/// Makes all random numbers of this thread follow from a seed, and forgets the votes of the last simulation; `None` makes them random again.
pub fn set_seed(seed: Option<u64>) {
    random::set_seed(seed);
    votes_given::reset();
}

/// The configuration of a simulated node.
pub struct SimulatedConfig {
    /// Its disk, which keeps its data when the node crashes.
    pub disk: SimulatedDisk,
    /// The federation's genesis.
    pub genesis: Arc<Genesis>,
    /// The member whose node this is.
    pub member: MemberId,
    /// Which of the member's nodes this is, from 1.
    pub incarnation: u32,
    /// A verified list from a file, for a node that has no log yet.
    pub bootstrap: Option<Arc<ListState>>,
    /// How it connects to the others.
    pub dialler: Dialler,
    /// How fast failures are noticed.
    pub timing: Timing,
    /// How much is kept, and how often undecided commands are submitted again.
    pub tuning: Tuning,
}

impl Consensus {
    /// Like [`Self::open`], with a simulated disk and network.
    ///
    /// # Errors
    /// As [`Self::open`].
    #[boxed]
    pub async fn open_simulated(config: SimulatedConfig) -> Result<Self, OpenError> {
        let SimulatedConfig { disk, genesis, member, incarnation, bootstrap, dialler, timing, tuning } = config;
        let owner = LogOwner { federation: genesis.federation(), member, node: node_id(member, incarnation) };
        let log = LogStore::open_simulated(disk, owner);
        let identity = NodeIdentity { genesis, member, incarnation, bootstrap, start_state: None };
        Box::pin(Self::assemble(identity, timing, tuning, Dial::Simulated(dialler), log, StoredStates::default())).await
    }

    /// Starts the only voter of a federation, on a disk that never fails.
    ///
    /// # Errors
    /// As [`Self::open`] and [`Self::start`].
    #[boxed]
    pub async fn start_alone(genesis: Arc<Genesis>, member: MemberId) -> Result<Self, OpenError> {
        let config = SimulatedConfig {
            disk: SimulatedDisk::new(DiskFaults { sync_max_ms: 0, crashes_once_in: 0 }),
            genesis,
            member,
            incarnation: 1,
            bootstrap: None,
            // A channel connects at its first call, and consensus never calls a recipient.
            dialler: Arc::new(|_, endpoint| endpoint.connect_lazy()),
            timing: Timing::default(),
            tuning: Tuning::default(),
        };
        let consensus = Self::open_simulated(config).await?;
        consensus.start().await?;
        consensus.check_start_with_leader().await;
        Ok(consensus)
    }

    /// For a recipient's node on a simulated network.
    ///
    /// # Errors
    /// As [`Self::open`].
    pub fn observe_simulated(genesis: Arc<Genesis>, member: MemberId, dialler: Dialler) -> Result<Self, OpenError> {
        let identity = NodeIdentity { genesis, member, incarnation: 1, bootstrap: None, start_state: None };
        Self::observe(identity, Dial::Simulated(dialler))
    }
}
