//! One simulation, from its plan to its end.

use std::any::Any;
use std::cell::RefCell;
use std::panic::AssertUnwindSafe;
use std::rc::Rc;
use std::time::{Duration, UNIX_EPOCH};

use comity_consensus::simulation::{DiskFaults, set_seed};
use comity_core::MemberId;
use comity_core::list::{Ballot, BallotState, ListState};
use comity_core::testing::{ballot_id, proposal_id, public_text};
use comity_core::values::fault;
use turmoil::Sim;

use crate::cities;
use crate::history::History;
use crate::injector::FaultInjector;
use crate::invariants::Broken;
use crate::keychain::is_able;
use crate::ledger::Ledger;
use crate::node;
use crate::plan::Plan;
use crate::random::SeededRandom;
use crate::world::{LastBallot, Machine, Shared, Waited, World};

/// How often the invariants are checked.
const CHECK_EVERY: Duration = Duration::from_millis(20);

/// How long a node's disk may lag behind its list.
const SETTLING: Duration = Duration::from_secs(1);

/// The result of a simulation without a failure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Report {
    /// A hash over everything that happened.
    pub trace: String,
    /// The number of lines in the trace.
    pub lines: u64,
    /// Leaves of the command log.
    pub leaves: u64,
    /// Entries on the list.
    pub entries: u64,
    /// Commands that were submitted.
    pub submitted: usize,
    /// Submitted commands that were acknowledged.
    pub acknowledged: usize,
    /// The longest waits for a decision in a connected majority.
    pub waited: Waited,
}

/// Why a simulation failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    /// An invariant does not hold.
    #[error("after {at:?}: {broken}")]
    Broken {
        /// When it was detected.
        at: Duration,
        /// Which invariant, and what is wrong.
        broken: Broken,
    },
    /// The federation did not heal in time.
    #[error("not healed after {0:?}: {1}")]
    NotHealed(Duration, String),
    /// Something panicked.
    #[error("panicked: {0}")]
    Panicked(String),
    /// A node ended by itself.
    #[error("after {0:?} a node ended: {1}")]
    Ended(Duration, String),
}

/// Runs a simulation. Only one can run in a thread at a time.
///
/// # Errors
/// The first failure.
pub fn run(plan: &Plan) -> Result<Report, Failure> {
    set_seed(Some(plan.seed));
    fault::set(plan.fault);
    let result = std::panic::catch_unwind(AssertUnwindSafe(|| simulate(plan)));
    fault::set(None);
    set_seed(None);
    result.unwrap_or_else(|panic| Err(Failure::Panicked(message(&*panic))))
}

fn message(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(|text| (*text).to_owned());
    text.or_else(|| panic.downcast_ref::<String>().cloned()).unwrap_or_else(|| "without a word".to_owned())
}

fn simulate(plan: &Plan) -> Result<Report, Failure> {
    let world: Shared = Rc::new(RefCell::new(World::new(plan)));
    let mut sim = turmoil::Builder::new()
        .rng_seed(plan.seed)
        .epoch(UNIX_EPOCH + Duration::from_secs(1_764_000_000))
        .simulation_duration(plan.fault_time + plan.healing + SETTLING * 2)
        .tick_duration(plan.tick)
        .tcp_capacity(1_024)
        .enable_random_order()
        .build();
    let machines = world.borrow().machines.len();
    for machine in 0..machines {
        let host = world.borrow().machines[machine].host();
        let world = Rc::clone(&world);
        sim.host(host, move || node::run(Rc::clone(&world), machine));
    }
    set_latencies(&sim, &world, plan);
    let history = History::new(&world.borrow());
    let mut runner = Runner { history, world, checked: Duration::ZERO, waited: Waited::default() };
    let mut injector = FaultInjector::new(plan);
    while sim.elapsed() < plan.fault_time {
        injector.act(&mut sim, &runner.world);
        runner.step(&mut sim)?;
    }
    runner.stop_faults(&mut sim, &mut injector);
    runner.heal(&mut sim, &mut injector, plan)?;
    runner.settle(&mut sim)?;
    runner.report(&sim)
}

/// Gives each link a latency, from the seed or between real cities. No message takes longer than half of the longest round trip.
fn set_latencies(sim: &Sim<'_>, world: &Shared, plan: &Plan) {
    let mut random = SeededRandom::new(plan.seed, "distances");
    let hosts: Vec<String> = world.borrow().machines.iter().map(Machine::host).collect();
    for (n, a) in hosts.iter().enumerate() {
        for (m, b) in hosts.iter().enumerate().skip(n + 1) {
            let (most_us, least_percent) = if plan.rates.churn {
                (cities::round_trip_ms(n, m) * 500, 90)
            } else {
                (random.between(0, plan.rates.round_trip_max_ms * 500), random.between(50, 100))
            };
            let least_us = most_us * least_percent / 100;
            sim.set_link_latency(a.as_str(), b.as_str(), Duration::from_micros(least_us));
            sim.set_link_max_message_latency(a.as_str(), b.as_str(), Duration::from_micros(most_us));
        }
    }
}

struct Runner {
    world: Shared,
    history: History,
    checked: Duration,
    waited: Waited,
}

impl Runner {
    fn step(&mut self, sim: &mut Sim<'_>) -> Result<(), Failure> {
        sim.step().map_err(|error| Failure::Ended(sim.elapsed(), error.to_string()))?;
        let now = sim.elapsed();
        if now >= self.checked + CHECK_EVERY {
            self.checked = now;
            self.check(now)?;
        }
        Ok(())
    }

    fn check(&mut self, now: Duration) -> Result<(), Failure> {
        let down: Vec<usize> = {
            let world = self.world.borrow();
            (0..world.machines.len()).filter(|n| world.machines[*n].consensus.is_none()).collect()
        };
        down.into_iter().for_each(|machine| self.history.forget(machine));
        let waited = self.world.borrow().waited(now);
        self.waited.majority = self.waited.majority.max(waited.majority);
        self.waited.member = self.waited.member.max(waited.member);
        self.history.check(&self.world, now).map_err(|broken| Failure::Broken { at: now, broken })
    }

    fn stop_faults(&mut self, sim: &mut Sim<'_>, injector: &mut FaultInjector) {
        {
            let mut world = self.world.borrow_mut();
            world.network.stop_losing_calls();
            let sync_max_ms = world.plan.rates.sync_max_ms;
            for machine in &world.machines {
                machine.disk.set_faults(DiskFaults { sync_max_ms, crashes_once_in: 0 });
            }
            world.line(sim.elapsed(), "everything heals");
        }
        injector.crash_stopped(sim, &self.world);
        injector.heal(sim, &self.world);
    }

    /// Runs until every voting member's node is up and has decided a new ballot on which all vote.
    fn heal(&mut self, sim: &mut Sim<'_>, injector: &mut FaultInjector, plan: &Plan) -> Result<(), Failure> {
        let began = sim.elapsed();
        loop {
            injector.crash_stopped(sim, &self.world);
            injector.heal(sim, &self.world);
            self.step(sim)?;
            let Some(unfinished) = self.unfinished(sim) else { return Ok(()) };
            let waited = sim.elapsed().saturating_sub(began);
            if waited > plan.healing {
                return Err(Failure::NotHealed(waited, unfinished));
            }
        }
    }

    /// Gives the nodes time to write what they have applied to disk.
    fn settle(&mut self, sim: &mut Sim<'_>) -> Result<(), Failure> {
        self.history.note_applied(&self.world.borrow());
        let until = sim.elapsed() + SETTLING;
        while sim.elapsed() < until {
            self.step(sim)?;
        }
        Ok(())
    }

    /// What is still missing for the federation to be healed, if anything.
    fn unfinished(&self, sim: &Sim<'_>) -> Option<String> {
        let mut world = self.world.borrow_mut();
        let Some(voters) = world.furthest(|list| list.roster().voters().keys().copied().collect::<Vec<_>>()) else {
            return Some("no node runs".to_owned());
        };
        let down = |voter: &MemberId| world.machines[world.index_of(*voter)].consensus.is_none();
        if let Some(down) = voters.iter().find(|voter| down(voter)) {
            return Some(format!("{down}'s node does not run"));
        }
        let able = |member: MemberId| world.furthest(|list| is_able(list, member)) == Some(true);
        let failed = |id| world.furthest(|list| list.ballot(&id).is_some_and(|ballot| has_failed(list, ballot)));
        let has_not_failed = |last_ballot: &LastBallot| failed(last_ballot.ballot) != Some(true);
        let tabling = world.last_ballot.clone().filter(has_not_failed);
        let tabling = tabling.filter(|last_ballot| able(world.machines[last_ballot.machine].member));
        let Some(last_ballot) = tabling else {
            let Some(member) = voters.into_iter().find(|voter| able(*voter)) else {
                return Some("no member is left that can decide anything".to_owned());
            };
            world.line(sim.elapsed(), &format!("every node runs, and {member} tables the last ballot"));
            let (machine, serial) = (world.index_of(member), world.ledger.serial());
            let text = public_text(serial);
            let command = world.federation.table_command(proposal_id(member, serial), &text, serial);
            world.last_ballot = Some(LastBallot { machine, ballot: ballot_id(&command), command, text });
            return Some("nothing is tabled".to_owned());
        };
        let id = last_ballot.ballot;
        let waits = |voter: &&MemberId| {
            let node = world.machines[world.index_of(**voter)].consensus.as_ref();
            !node.is_some_and(|node| node.read(|list| list.ballot(&id).is_some_and(|ballot| is_done(list, ballot))))
        };
        voters.iter().find(waits).map(|voter| format!("ballot {id} is not decided at {voter}'s node"))
    }

    fn report(mut self, sim: &Sim<'_>) -> Result<Report, Failure> {
        let now = sim.elapsed();
        self.check(now)?;
        let world = self.world.borrow();
        self.history.end(&world).map_err(|broken| Failure::Broken { at: now, broken })?;
        let entries = world.machines.iter().filter_map(|machine| machine.consensus.as_ref());
        let entries = entries.map(|node| node.read(|list| list.entry_count())).max().unwrap_or(0);
        let ledger: &Ledger = &world.ledger;
        Ok(Report {
            trace: world.trace.hash(),
            lines: world.trace.lines(),
            leaves: self.history.len(),
            entries: entries as u64,
            submitted: ledger.commands().len(),
            acknowledged: ledger.acknowledged(),
            waited: self.waited,
        })
    }
}

/// Whether the last ballot is finished. If its whole electorate can vote, it must be adopted.
fn is_done(list: &ListState, ballot: &Ballot) -> bool {
    let mut able = ballot.electorate.iter().filter(|member| is_able(list, **member));
    let all = ballot.electorate.iter().all(|member| is_able(list, *member));
    matches!(ballot.state, BallotState::Adopted(_))
        || !all && (!ballot.is_open() || able.all(|member| ballot.votes.contains_key(member)))
}

/// Whether a ballot failed although all could vote. That happens if list time had to catch up, which ends the time to
/// acknowledge at once.
fn has_failed(list: &ListState, ballot: &Ballot) -> bool {
    let adopted = matches!(ballot.state, BallotState::Adopted(_));
    !ballot.is_open() && !adopted && ballot.electorate.iter().all(|member| is_able(list, *member))
}
