//! The state outside the nodes: members, disks, clocks, submitted commands and the trace.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use comity_consensus::Consensus;
use comity_consensus::simulation::{DiskFaults, SimulatedDisk};
use comity_core::MemberId;
use comity_core::list::{BallotId, Command, ListState, PublicText};
use comity_core::testing::{Federation, members};

use crate::clock::Clock;
use crate::keychain::Keychain;
use crate::ledger::Ledger;
use crate::network::{Network, host};
use crate::plan::Plan;
use crate::random::SeededRandom;
use crate::reach::Reach;
use crate::trace::Trace;

/// Shared by all tasks of the thread. Each borrows it only for a moment.
pub(crate) type Shared = Rc<RefCell<World>>;

pub(crate) struct World {
    pub(crate) plan: Plan,
    pub(crate) federation: Federation,
    pub(crate) network: Arc<Network>,
    pub(crate) reach: Reach,
    pub(crate) machines: Vec<Machine>,
    pub(crate) ledger: Ledger,
    pub(crate) keychain: Keychain,
    /// Once this is set, members only table this ballot and vote on it.
    pub(crate) last_ballot: Option<LastBallot>,
    pub(crate) trace: Trace,
    /// A wrong answer that a client noticed.
    pub(crate) wrong_answer: Option<String>,
}

/// Seconds of wall time per simulated second: two days.
const RATE: u32 = 172_800;
/// A day in fifteen seconds, for runs in which nodes must be heard throughout a day.
const SLOW_RATE: u32 = 5_760;

/// The ballot at the end, and on whose machine it is tabled.
#[derive(Debug, Clone)]
pub(crate) struct LastBallot {
    pub(crate) machine: usize,
    pub(crate) ballot: BallotId,
    pub(crate) command: Command,
    pub(crate) text: PublicText,
}

/// A member's machine.
pub(crate) struct Machine {
    pub(crate) member: MemberId,
    pub(crate) disk: SimulatedDisk,
    pub(crate) clock: Clock,
    /// Decides what its member does.
    pub(crate) random: SeededRandom,
    /// While the node on it runs.
    pub(crate) consensus: Option<Consensus>,
    /// When a command of its member was last decided.
    pub(crate) decided_at: Duration,
    /// Whether its member lies.
    pub(crate) lies: bool,
    /// Which of its member's nodes runs on it: 1, or more after a node was lost.
    pub(crate) incarnation: u32,
}

/// The longest waits for a decision in majorities whose members all reach one another.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Waited {
    /// Until a command of any member of such a majority was decided.
    pub majority: Duration,
    /// Until a command of each of its members was decided.
    pub member: Duration,
}

impl Machine {
    /// Its name in the simulated network.
    pub(crate) fn host(&self) -> String {
        host(self.member)
    }
}

impl World {
    pub(crate) fn new(plan: &Plan) -> Self {
        let federation = Federation::with(plan.voters, |document| {
            document.rules = plan.rates.rules;
            document.rules_version = plan.rates.first_version;
        });
        let everybody = members(plan.machines());
        let network = Arc::new(Network::new(plan, &everybody));
        let mut random = SeededRandom::new(plan.seed, "machines");
        let created = federation.genesis.document().created.as_micros();
        let disk_faults =
            DiskFaults { sync_max_ms: plan.rates.sync_max_ms, crashes_once_in: plan.rates.crashes_once_in };
        let rate = if plan.rates.raises_version || plan.rates.first_version > 1 { SLOW_RATE } else { RATE };
        let machine = |(n, member): (usize, MemberId)| {
            let most = plan.rates.skew_max_s.saturating_mul(1_000_000);
            let skew = i64::try_from(random.between(0, most * 2)).unwrap_or(0) - i64::try_from(most).unwrap_or(0);
            Machine {
                member,
                disk: SimulatedDisk::new(disk_faults),
                clock: Clock { epoch_micros: created + 86_400_000_000 * 3, rate, skew_micros: skew },
                random: SeededRandom::new(plan.seed, &format!("member {member}")),
                consensus: None,
                decided_at: Duration::ZERO,
                lies: plan.rates.liar && n + 1 == plan.voters,
                incarnation: 1,
            }
        };
        let machines = everybody.into_iter().enumerate().map(machine).collect();
        Self {
            federation,
            network,
            reach: Reach::new(plan.machines()),
            machines,
            ledger: Ledger::default(),
            keychain: Keychain::of(plan.machines()),
            last_ballot: None,
            trace: Trace::new(plan.seed, plan.shown),
            plan: plan.clone(),
            wrong_answer: None,
        }
    }

    /// The index of a member's machine.
    pub(crate) fn index_of(&self, member: MemberId) -> usize {
        self.machines.iter().position(|machine| machine.member == member).expect("a member of this world")
    }

    /// How long connected majorities have waited for one of their commands to be decided. Zero if membership can
    /// change, because the majorities are not fixed then.
    pub(crate) fn waited(&self, now: Duration) -> Waited {
        let mut waited = Waited::default();
        if self.plan.rates.changes_membership {
            return waited;
        }
        for majority in self.reach.majorities() {
            let decided = majority.machines.iter().map(|machine| self.machines[*machine].decided_at);
            let (first, last) = (decided.clone().min().unwrap_or_default(), decided.max().unwrap_or_default());
            waited.majority = waited.majority.max(now.saturating_sub(last.max(majority.since)));
            waited.member = waited.member.max(now.saturating_sub(first.max(majority.since)));
        }
        waited
    }

    /// Reads the list of the running node with the most leaves. `None` if no node runs.
    pub(crate) fn furthest<R>(&self, look: impl FnOnce(&ListState) -> R) -> Option<R> {
        let running = self.machines.iter().filter_map(|machine| machine.consensus.as_ref());
        let furthest = running.max_by_key(|node| node.read(|list| list.commands().size()))?;
        Some(furthest.read(look))
    }

    pub(crate) fn line(&mut self, at: Duration, what: &str) {
        self.trace.line(at, what);
    }
}

/// How long the simulation has run. For tasks inside the simulation.
pub(crate) fn elapsed() -> Duration {
    turmoil::sim_elapsed().unwrap_or_default()
}
