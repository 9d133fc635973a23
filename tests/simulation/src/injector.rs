//! Injects faults: machines crash, one or several at a time, and links are cut or stall, in one direction or both.

mod cut;
mod lasting;

use std::collections::BTreeMap;
use std::time::Duration;

use comity_consensus::Consensus;
use comity_consensus::simulation::{DiskFaults, SimulatedDisk};
use comity_core::list::ListState;
use turmoil::Sim;

use self::cut::Cut;
use self::lasting::CutPattern;
use crate::plan::Plan;
use crate::random::SeededRandom;
use crate::world::{Machine, Shared, World};

/// Decides which faults happen and when they are repaired.
pub(crate) struct FaultInjector {
    random: SeededRandom,
    fault_gap_max_ms: u64,
    next: Duration,
    /// Crashed machines, and when they start again.
    down: BTreeMap<usize, Duration>,
    /// Links that are cut, and when they are repaired.
    cuts: BTreeMap<(usize, usize), (Cut, Duration)>,
    /// Only in runs with lasting cuts: the pattern of each link, and when it is cut next.
    lasting: Option<BTreeMap<(usize, usize), (CutPattern, Duration)>>,
    /// Only in runs where machines crash as soon as they have voted: the latest term of each.
    terms: Option<BTreeMap<usize, u64>>,
    /// Whether one machine must still lose its disk. That waits for version 2 of the rules, which can replace a node.
    will_lose_disk: bool,
}

impl FaultInjector {
    pub(crate) fn new(plan: &Plan) -> Self {
        let random = SeededRandom::new(plan.seed, "nemesis");
        let lasting = plan.rates.lasting_cuts.then(BTreeMap::new);
        // By then a leader is elected.
        let next = Duration::from_millis(if lasting.is_some() { 10_000 } else { 1_500 });
        let fault_gap_max_ms = plan.rates.fault_gap_max_ms;
        let terms = plan.rates.crashes_voters.then(BTreeMap::new);
        let will_lose_disk = plan.rates.raises_version;
        Self {
            random,
            fault_gap_max_ms,
            next,
            down: BTreeMap::new(),
            cuts: BTreeMap::new(),
            lasting,
            terms,
            will_lose_disk,
        }
    }

    /// Called between two steps of the simulation.
    pub(crate) fn act(&mut self, sim: &mut Sim<'_>, world: &Shared) {
        let now = sim.elapsed();
        self.crash_stopped(sim, world);
        let due: Vec<usize> = self.down.iter().filter(|(_, at)| **at <= now).map(|(n, _)| *n).collect();
        due.into_iter().for_each(|machine| self.restart(sim, world, machine));
        let due: Vec<_> = self.cuts.iter().filter(|(_, (_, at))| *at <= now).map(|(link, _)| *link).collect();
        due.into_iter().for_each(|link| self.repair(sim, world, link));
        if let Some(terms) = self.terms.take() {
            self.terms = Some(self.crash_voters(sim, world, terms));
        }
        if now < self.next {
            return;
        }
        if self.lasting.is_some() {
            return self.keep_cutting(sim, world);
        }
        self.next = now + Duration::from_millis(self.random.between(100, self.fault_gap_max_ms));
        if world.borrow().plan.rates.churn {
            return self.keep_a_third_down(sim, world);
        }
        let machines = world.borrow().machines.len();
        let any = self.random.between(0, machines as u64 - 1) as usize;
        if self.will_lose_disk
            && world.borrow().furthest(|list| list.rules_version() >= 2 && is_voter(list, world, any)) == Some(true)
        {
            return self.lose_disk(sim, world, any);
        }
        match self.random.between(0, 13) {
            // Several machines at once, as in a power cut or a bad update.
            10 | 11 => {
                let crashing: Vec<usize> = (0..machines).filter(|_| self.random.percent(65)).collect();
                crashing.into_iter().for_each(|machine| self.crash(sim, world, machine));
            }
            12 | 13 => self.leave_majority(sim, world),
            0..3 => self.crash(sim, world, any),
            // The leader, if there is one.
            3 => {
                let leader = leader(world).unwrap_or(any);
                self.crash(sim, world, leader);
            }
            4 => self.isolate(sim, world, any, Cut::Both),
            5 => {
                let leader = leader(world).unwrap_or(any);
                let cut = if self.random.percent(50) { Cut::Both } else { Cut::OneWay };
                self.isolate(sim, world, leader, cut);
            }
            6 | 7 => self.split(sim, world),
            _ => {
                let other = self.random.between(0, machines as u64 - 1) as usize;
                let cut =
                    *self.random.pick(&[Cut::Both, Cut::OneWay, Cut::Stalled, Cut::Refused]).unwrap_or(&Cut::Both);
                self.cut(sim, world, (any, other), cut);
            }
        }
    }

    /// Crashes random machines in place of those that have come back, each for some seconds.
    fn keep_a_third_down(&mut self, sim: &mut Sim<'_>, world: &Shared) {
        let machines = world.borrow().machines.len();
        while self.down.len() < machines / 3 {
            let machine = self.random.between(0, machines as u64 - 1) as usize;
            self.crash(sim, world, machine);
            self.down.insert(machine, sim.elapsed() + Duration::from_millis(self.random.between(2_000, 9_000)));
        }
    }

    /// Crashes machines that have just entered a term without a leader. They restart before other candidates ask for
    /// votes in the same term.
    fn crash_voters(
        &mut self,
        sim: &mut Sim<'_>,
        world: &Shared,
        mut terms: BTreeMap<usize, u64>,
    ) -> BTreeMap<usize, u64> {
        let mut voted = Vec::new();
        for (n, machine) in world.borrow().machines.iter().enumerate() {
            let Some(status) = machine.consensus.as_ref().map(Consensus::status) else { continue };
            let known = terms.entry(n).or_default();
            if status.term > *known && status.leader.is_none() {
                voted.push(n);
            }
            *known = status.term.max(*known);
        }
        for machine in voted {
            if !self.down.contains_key(&machine) && self.random.percent(50) {
                self.crash(sim, world, machine);
                let pause = self.random.between(20, 300);
                self.down.insert(machine, sim.elapsed() + Duration::from_millis(pause));
            }
        }
        terms
    }

    /// Crashes the machines whose node stopped in a sync.
    pub(crate) fn crash_stopped(&mut self, sim: &mut Sim<'_>, world: &Shared) {
        let stopped: Vec<usize> = {
            let world = world.borrow();
            world.machines.iter().enumerate().filter(|(_, m)| m.disk.take_crashed()).map(|(n, _)| n).collect()
        };
        stopped.into_iter().for_each(|machine| self.crash(sim, world, machine));
    }

    /// Repairs every link and restarts every crashed machine.
    pub(crate) fn heal(&mut self, sim: &mut Sim<'_>, world: &Shared) {
        let down: Vec<usize> = self.down.keys().copied().collect();
        down.into_iter().for_each(|machine| self.restart(sim, world, machine));
        let cuts: Vec<_> = self.cuts.keys().copied().collect();
        cuts.into_iter().for_each(|link| self.repair(sim, world, link));
    }

    /// Crashes a machine and replaces its disk with an empty one. A new node starts once the roster has it.
    fn lose_disk(&mut self, sim: &mut Sim<'_>, world: &Shared, machine: usize) {
        if self.down.contains_key(&machine) {
            return;
        }
        self.will_lose_disk = false;
        self.crash(sim, world, machine);
        let mut world = world.borrow_mut();
        let World { machines, plan, .. } = &mut *world;
        let disk_faults =
            DiskFaults { sync_max_ms: plan.rates.sync_max_ms, crashes_once_in: plan.rates.crashes_once_in };
        machines[machine].disk = SimulatedDisk::new(disk_faults);
        machines[machine].incarnation += 1;
        let line = format!("{} is lost with its disk", machines[machine].member);
        world.line(sim.elapsed(), &line);
    }

    /// Like a power cut: the other machines get no message.
    ///
    /// Messages that a node sent while it is stopped would have an order that tokio takes from a process-wide counter,
    /// which a seed cannot repeat.
    fn crash(&mut self, sim: &mut Sim<'_>, world: &Shared, machine: usize) {
        if self.down.contains_key(&machine) {
            return;
        }
        self.cuts.retain(|(a, b), _| *a != machine && *b != machine);
        let (host, others) = {
            let mut world = world.borrow_mut();
            let now = sim.elapsed();
            let member = world.machines[machine].member;
            world.line(now, &format!("{member} crashes"));
            let others: Vec<String> = world.machines.iter().map(Machine::host).collect();
            (world.machines[machine].host(), others)
        };
        others.into_iter().filter(|other| *other != host).for_each(|other| sim.partition(host.as_str(), other));
        sim.crash(host);
        let mut world = world.borrow_mut();
        (0..world.machines.len()).filter(|other| *other != machine).for_each(|other| world.reach.lose(machine, other));
        world.machines[machine].consensus = None;
        // Clears the disk's flag, so that the machine is not crashed a second time.
        world.machines[machine].disk.take_crashed();
        let pause = self.random.between(50, 4_000);
        self.down.insert(machine, sim.elapsed() + Duration::from_millis(pause));
    }

    fn restart(&mut self, sim: &mut Sim<'_>, world: &Shared, machine: usize) {
        self.down.remove(&machine);
        let host = {
            let World { machines, network, reach, .. } = &mut *world.borrow_mut();
            let own = &machines[machine];
            for (n, other) in machines.iter().enumerate() {
                if n != machine && !self.down.contains_key(&n) {
                    sim.repair(own.host(), other.host());
                    network.repair(own.member, other.member);
                    reach.regain(machine, n, sim.elapsed());
                }
            }
            own.host()
        };
        sim.bounce(host);
    }

    fn isolate(&mut self, sim: &mut Sim<'_>, world: &Shared, machine: usize, cut: Cut) {
        let machines = world.borrow().machines.len();
        let outward = self.random.percent(50);
        for other in 0..machines {
            let link = if outward { (machine, other) } else { (other, machine) };
            self.cut(sim, world, link, cut);
        }
    }

    fn split(&mut self, sim: &mut Sim<'_>, world: &Shared) {
        let machines = world.borrow().machines.len();
        let side: Vec<bool> = (0..machines).map(|_| self.random.percent(50)).collect();
        for a in 0..machines {
            for b in a + 1..machines {
                if side[a] != side[b] {
                    self.cut(sim, world, (a, b), Cut::Both);
                }
            }
        }
    }

    /// Cuts random links, except those within one majority.
    fn leave_majority(&mut self, sim: &mut Sim<'_>, world: &Shared) {
        let machines = world.borrow().machines.len();
        let patterns = lasting::draw(&mut self.random, machines, leader(world));
        patterns.into_iter().for_each(|(link, pattern)| self.cut(sim, world, link, pattern.cut));
    }

    /// Like [`Self::leave_majority`], but the cuts last or repeat until all faults end.
    fn keep_cutting(&mut self, sim: &mut Sim<'_>, world: &Shared) {
        let now = sim.elapsed();
        let mut patterns = self.lasting.take().unwrap_or_default();
        if patterns.is_empty() {
            let machines = world.borrow().machines.len();
            let drawn = lasting::draw(&mut self.random, machines, leader(world));
            patterns = drawn.into_iter().map(|(link, pattern)| (link, (pattern, now))).collect();
        }
        for (link, (pattern, next)) in patterns.iter_mut().filter(|(_, (_, next))| *next <= now) {
            self.cut_for(sim, world, *link, pattern.cut, pattern.cut_ms);
            *next = now + Duration::from_millis(pattern.cut_ms + pattern.up_ms);
        }
        self.lasting = Some(patterns);
    }

    fn cut(&mut self, sim: &mut Sim<'_>, world: &Shared, link: (usize, usize), cut: Cut) {
        let pause_ms = self.random.between(200, 6_000);
        self.cut_for(sim, world, link, cut, pause_ms);
    }

    fn cut_for(&mut self, sim: &mut Sim<'_>, world: &Shared, link: (usize, usize), cut: Cut, pause_ms: u64) {
        let (a, b) = link;
        let down = |machine: usize| self.down.contains_key(&machine);
        if a == b || down(a) || down(b) || self.cuts.contains_key(&(a, b)) || self.cuts.contains_key(&(b, a)) {
            return;
        }
        let (from, to) = {
            let mut world = world.borrow_mut();
            world.reach.lose(a, b);
            let line = format!("{} to {}: {cut:?}", world.machines[a].member, world.machines[b].member);
            world.line(sim.elapsed(), &line);
            (world.machines[a].host(), world.machines[b].host())
        };
        match cut {
            Cut::Both => sim.partition(from, to),
            Cut::OneWay => sim.partition_oneway(from, to),
            Cut::Stalled => sim.hold(from, to),
            Cut::Refused => {
                let world = world.borrow();
                world.network.refuse(world.machines[a].member, world.machines[b].member);
            }
        }
        self.cuts.insert(link, (cut, sim.elapsed() + Duration::from_millis(pause_ms)));
    }

    fn repair(&mut self, sim: &mut Sim<'_>, world: &Shared, link: (usize, usize)) {
        let Some((cut, _)) = self.cuts.remove(&link) else { return };
        let mut world = world.borrow_mut();
        world.reach.regain(link.0, link.1, sim.elapsed());
        let (a, b) = (&world.machines[link.0], &world.machines[link.1]);
        let (from, to) = (a.host(), b.host());
        match cut {
            Cut::Both => sim.repair(from, to),
            Cut::OneWay => sim.repair_oneway(from, to),
            Cut::Stalled => sim.release(from, to),
            Cut::Refused => {}
        }
        if cut != Cut::Stalled {
            world.network.repair(a.member, b.member);
        }
        let line = format!("{} to {}: mended", a.member, b.member);
        world.line(sim.elapsed(), &line);
    }
}

fn is_voter(list: &ListState, world: &Shared, machine: usize) -> bool {
    list.roster().voters().contains_key(&world.borrow().machines[machine].member)
}

fn leader(world: &Shared) -> Option<usize> {
    let world = world.borrow();
    let running = world.machines.iter().filter_map(|machine| machine.consensus.as_ref());
    // If nodes name different leaders, the latest term counts.
    let latest = running.map(|node| node.status()).max_by_key(|status| status.term)?;
    world.machines.iter().position(|machine| Some(machine.member) == latest.leader)
}
