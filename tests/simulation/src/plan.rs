//! What a seed decides before anything runs.

use std::time::Duration;

use comity_core::list::ListState;
use comity_core::members::rule::{BallotKind, Rule, Rules};
use comity_core::values::fault::Fault;

use crate::random::SeededRandom;
use crate::reach::MAJORITIES_MAX;

/// With more voting members than this, steps are longer and the run is shorter, because every pair of members has a
/// link.
const MANY: usize = 12;

/// What is simulated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    /// Determines all random choices.
    pub(crate) seed: u64,
    /// Voting members.
    pub(crate) voters: usize,
    /// How long faults are injected before everything is healed.
    pub(crate) fault_time: Duration,
    /// How long healing may take.
    pub(crate) healing: Duration,
    /// A deliberate fault in the code, if any.
    pub(crate) fault: Option<Fault>,
    /// Write what happens to stderr.
    pub(crate) shown: bool,
    /// How long a step of the simulation is.
    pub(crate) tick: Duration,
    pub(crate) rates: FaultRates,
}

/// How frequent and severe faults are, and how the members behave.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct FaultRates {
    /// The longest that a sync takes.
    pub(crate) sync_max_ms: u64,
    /// On average a node crashes in one of this many syncs. 0 means never.
    pub(crate) crashes_once_in: u64,
    /// How many of a thousand calls lose their request or their answer.
    pub(crate) lost_per_mille: u64,
    /// The longest round trip between two members.
    pub(crate) round_trip_max_ms: u64,
    /// The longest time between two injected faults.
    pub(crate) fault_gap_max_ms: u64,
    /// Whether the only faults are permanent or repeated cuts of links, outside a majority whose members all reach one
    /// another.
    pub(crate) lasting_cuts: bool,
    /// Whether the members are at real distances, and a changing third of their machines is down.
    pub(crate) churn: bool,
    /// Whether machines crash for a moment as soon as they have voted in an election.
    pub(crate) crashes_voters: bool,
    /// How far a clock may be off, in seconds of wall time.
    pub(crate) skew_max_s: u64,
    /// Whether the last voting member submits dishonest commands.
    pub(crate) liar: bool,
    /// Whether members are suspended, expelled, readmitted and admitted, and lose keys.
    pub(crate) changes_membership: bool,
    /// How many people of each member submit commands at the same time.
    pub(crate) clients_per_member: usize,
    /// The factor for a member's pause between two commands.
    pub(crate) slowness: u64,
    /// The share of ballots that a member ignores.
    pub(crate) ignored_percent: u64,
    pub(crate) rules: Rules,
    /// The rules version of the genesis.
    pub(crate) first_version: u32,
    /// Whether the members raise the rules version. Days then pass slowly enough that a node can be heard throughout
    /// one.
    pub(crate) raises_version: bool,
}

impl Plan {
    /// The plan of this seed for this number of voting members.
    pub fn new(seed: u64, voters: usize) -> Self {
        let mut random = SeededRandom::new(seed, "plan");
        // Some seeds have frequent faults and slow disks.
        let rough = voters <= MANY && random.percent(25);
        let rates = FaultRates {
            sync_max_ms: if rough { random.between(20, 120) } else { random.between(1, 25) },
            crashes_once_in: *random.pick::<u64>(if rough { &[20, 60] } else { &[0, 100, 300, 1_000] }).unwrap_or(&0),
            lost_per_mille: *random.pick(&[0, 5, 20, 80]).unwrap_or(&0),
            // Neighbours, or members on every continent.
            round_trip_max_ms: *random.pick(&[20, 400, 400]).unwrap_or(&400),
            fault_gap_max_ms: if rough { random.between(200, 900) } else { random.between(800, 4_000) },
            lasting_cuts: false,
            churn: false,
            crashes_voters: false,
            skew_max_s: random.between(0, 3_600 * 48),
            liar: random.percent(70),
            changes_membership: voters <= MANY && random.percent(75),
            clients_per_member: 3,
            slowness: 1,
            ignored_percent: *random.pick(&[0, 15, 45]).unwrap_or(&0),
            rules: rules(&mut random),
            first_version: 1,
            raises_version: false,
        };
        let plan = Self {
            seed,
            voters,
            fault_time: Duration::from_secs(if voters > MANY { 10 } else { 30 }),
            healing: Duration::from_secs(60),
            fault: None,
            shown: false,
            tick: Duration::from_millis(if voters > MANY { 5 } else { 1 }),
            rates,
        };
        let only_cuts = voters <= MAJORITIES_MAX && SeededRandom::new(seed, "lines").percent(20);
        if only_cuts { plan.with_lasting_cuts() } else { plan }
    }

    /// The same seed, but the only faults are cut links. They last long enough to show whether a majority keeps
    /// deciding.
    #[must_use]
    pub fn with_lasting_cuts(mut self) -> Self {
        self.fault_time = Duration::from_secs(75);
        self.tick = self.tick.max(Duration::from_millis(4));
        self.rates = FaultRates {
            crashes_once_in: 0,
            lost_per_mille: 0,
            lasting_cuts: true,
            changes_membership: false,
            clients_per_member: 1,
            slowness: 8,
            ..self.rates
        };
        self
    }

    /// The same seed, but with short distances, slow disks and frequent crashes, also directly after a vote. This finds
    /// lost writes soonest.
    #[must_use]
    pub fn with_frequent_crashes(mut self) -> Self {
        self.fault_time = Duration::from_secs(30);
        self.rates = FaultRates {
            sync_max_ms: 60,
            crashes_once_in: 20,
            round_trip_max_ms: 20,
            fault_gap_max_ms: 400,
            lasting_cuts: false,
            crashes_voters: true,
            ..self.rates
        };
        self
    }

    /// The same seed, but the members go from version 1 of the rules to the newest while ballots are open. Days pass so
    /// slowly that a connected node is heard throughout each day.
    #[must_use]
    pub fn across_versions(mut self) -> Self {
        self.fault_time = Duration::from_secs(60);
        // The last ballot may need a silence of four days and a weekend, and a day takes fifteen seconds.
        self.healing = Duration::from_secs(120);
        self.rates.raises_version = true;
        self.rates.fault_gap_max_ms = 15_000;
        // Some clocks are so far off that their nodes' attestations do not count as being heard.
        self.rates.skew_max_s = 3_600 * (1 + self.seed % 3);
        for kind in [BallotKind::List, BallotKind::Amend] {
            self.rates.rules.set(kind, SHORT_SILENCE.parse().unwrap_or(Rule::Unanimity));
        }
        self.rates.rules.reverse_silence_days = 1;
        self
    }

    /// The same seed, but at real distances, and with a third of the members down at any time. Seed 1 has the newest rules and the
    /// shortest run; the next seeds try the other versions and longer runs.
    #[must_use]
    pub fn with_churn(mut self) -> Self {
        let older = self.seed.saturating_sub(1) % u64::from(ListState::SUPPORTED_RULES);
        self.fault_time = Duration::from_secs(10 * (1 + self.seed / 4 % 3));
        self.rates = FaultRates {
            crashes_once_in: 0,
            fault_gap_max_ms: 500,
            lasting_cuts: false,
            churn: true,
            skew_max_s: 3_600,
            changes_membership: false,
            first_version: ListState::SUPPORTED_RULES - u32::try_from(older).unwrap_or(0),
            ..self.rates
        };
        // At these distances list time often leaps, so the last ballot could not be decided by silence.
        self.rates.rules.set(BallotKind::List, "quorum(1/2)".parse().unwrap_or(Rule::Unanimity));
        self
    }

    /// The number of machines: one for each voting member, and one for a new member if members can be admitted.
    pub(crate) fn machines(&self) -> usize {
        self.voters + usize::from(self.rates.changes_membership)
    }

    /// The same plan with a deliberate fault in the code.
    pub fn with_fault(self, fault: Option<Fault>) -> Self {
        Self { fault, ..self }
    }

    /// The same plan, with the trace written to stderr if `shown`.
    pub fn shown(self, shown: bool) -> Self {
        Self { shown, ..self }
    }
}

/// Short enough for a simulation that lasts some weeks.
const RULES: [&str; 5] = [
    "quorum(1/2)",
    "quorum(2/3)",
    "unanimity",
    "no_objection(period=3,notice=1,presence=2/3,closing=17,hold=1,extension=1)",
    "no_objection(period=4,notice=2,presence=3/4,closing=9,hold=1,extension=1)",
];

/// Silence that can be complete on the second day.
const SHORT_SILENCE: &str = "no_objection(period=1,notice=1,presence=2/3,closing=17,hold=1,extension=1)";

/// A random rule.
pub(crate) fn rule(random: &mut SeededRandom) -> Rule {
    random.pick(&RULES).and_then(|rule| rule.parse().ok()).unwrap_or(Rule::Unanimity)
}

/// Random rules for ballots about entries. Ballots about members get an easy quorum, so that some are adopted.
fn rules(random: &mut SeededRandom) -> Rules {
    let mut rules = Rules::uniform("quorum(1/2)".parse().unwrap_or(Rule::Unanimity));
    for kind in [BallotKind::List, BallotKind::Amend, BallotKind::Delist, BallotKind::Merge] {
        rules.set(kind, rule(random));
    }
    rules.reverse_silence_days = 5;
    rules
}
