use comity_core::list::{BallotId, Command};
use comity_core::testing::Federation;

use super::*;

const HOUR_S: i64 = 3_600;
const STEP_S: i64 = 5;

/// Nodes that follow their schedules. What they attest in one step is in the list at the next.
struct Nodes {
    federation: Federation,
    list: ListState,
    schedules: Vec<Schedule>,
    /// How far each clock is ahead.
    ahead_s: Vec<i64>,
    running: usize,
    now: Timestamp,
    attestations: u64,
}

fn later(time: Timestamp, seconds: i64) -> Timestamp {
    Timestamp::from_micros(time.as_micros() + seconds * 1_000_000).unwrap()
}

impl Nodes {
    fn new(count: usize) -> Self {
        let federation = Federation::with(count, |document| {
            document.rules_version = 2;
            let rule = "no_objection(period=2,notice=1)".parse().unwrap();
            document.rules.set(comity_core::members::rule::BallotKind::List, rule);
        });
        let list = ListState::new(federation.genesis.clone());
        let schedules = federation.voters().into_iter().map(|member| Schedule::new(member, 1_800)).collect();
        let now = later(list.list_time(), 2 * HOUR_S);
        Self { federation, list, schedules, ahead_s: vec![0; count], running: count, now, attestations: 0 }
    }

    fn attest(&mut self, node: usize, time: Timestamp, supports: u32) {
        let member = self.schedules[node].member;
        if self.list.may_attest(member, time).is_ok() {
            self.attestations += 1;
            let mut command = self.federation.attest_command(member, time, 1_000 + self.attestations);
            if let Command::AttestTime(attest) = &mut command {
                attest.supports = supports;
            }
            self.list.apply(&self.federation.sign(&command, None)).unwrap();
        }
    }

    /// Returns how many attestations were added.
    fn run(&mut self, seconds: i64) -> u64 {
        let before = self.attestations;
        for _ in 0..seconds / STEP_S {
            self.now = later(self.now, STEP_S);
            let mut due = Vec::new();
            for (node, schedule) in self.schedules.iter_mut().enumerate().take(self.running) {
                let now = later(self.now, self.ahead_s[node]);
                if let Some(time) = schedule.due(&self.list, now) {
                    assert!(time <= now);
                    schedule.note_tried(now);
                    due.push((node, time));
                }
            }
            due.into_iter().for_each(|(node, time)| self.attest(node, time, ListState::SUPPORTED_RULES));
        }
        self.attestations - before
    }

    /// What a node does before a decision.
    fn begin_wave(&mut self, node: usize) {
        self.attest(node, later(self.now, self.ahead_s[node]), ListState::SUPPORTED_RULES);
    }

    fn age_s(&self) -> i64 {
        seconds_between(self.list.list_time(), self.now)
    }

    fn table(&mut self) -> BallotId {
        let (tabling, ballot) = self.federation.table(self.schedules[0].member, 1);
        self.list.apply(&tabling).unwrap();
        ballot
    }
}

#[test]
fn idle_nodes_attest_at_the_start_and_every_half_hour_and_stay_heard() {
    let mut nodes = Nodes::new(7);
    assert_eq!(nodes.run(60), 7);
    assert_eq!(nodes.run(3 * HOUR_S), 7 * 6);
    for member in nodes.federation.voters() {
        let heard = nodes.list.attested(member).unwrap().heard.unwrap();
        assert!(seconds_between(heard.since, nodes.now) >= 3 * HOUR_S && !nodes.list.is_unheard(member));
    }
}

#[test]
fn one_attestation_makes_list_time_current_with_a_third_of_forty_down() {
    let mut nodes = Nodes::new(40);
    nodes.run(60);
    nodes.running = 27;
    nodes.run(1_200);
    nodes.begin_wave(3);
    assert_eq!((nodes.run(STEP_S), nodes.age_s()), (26, STEP_S));
    assert_eq!(nodes.run(1_700), 0);
}

#[test]
fn nodes_that_started_one_after_the_other_do_not_answer_each_other_for_ever() {
    let mut nodes = Nodes::new(40);
    for running in 1..=40 {
        nodes.running = running;
        nodes.run(2 * STEP_S);
    }
    nodes.run(60);
    assert_eq!(nodes.run(1_200), 0);
}

#[test]
fn wrong_clocks_begin_waves_and_cause_no_echo() {
    for ahead_s in [-600, 200, 600, 1_740, 24 * HOUR_S] {
        let mut nodes = Nodes::new(5);
        nodes.ahead_s[0] = ahead_s;
        nodes.run(1_200);
        nodes.begin_wave(0);
        nodes.run(2 * STEP_S);
        assert!((0..=CURRENT_S).contains(&nodes.age_s()), "{ahead_s}: {}", nodes.age_s());
        let attestations = nodes.run(3 * HOUR_S);
        assert!(attestations <= 2 * 5 * 6, "{ahead_s}: {attestations}");
    }
}

#[test]
fn a_clock_that_was_set_back_is_corrected() {
    let mut nodes = Nodes::new(3);
    nodes.ahead_s[0] = 24 * HOUR_S;
    nodes.run(600);
    nodes.ahead_s[0] = 0;
    nodes.run(STEP_S);
    assert_eq!(nodes.list.attested(nodes.schedules[0].member).unwrap().time, nodes.now);
}

#[test]
fn beside_a_released_node_all_attest_every_five_minutes() {
    let mut nodes = Nodes::new(4);
    nodes.running = 3;
    for _ in 0..12 {
        nodes.attest(3, nodes.now, 2);
        assert_eq!(nodes.run(CURRENT_S), 3);
    }
    // After its upgrade it says so, although its last attestation is too recent at first.
    nodes.attest(3, nodes.now, 2);
    nodes.running = 4;
    nodes.run(CURRENT_S);
    assert_eq!(nodes.list.attested(nodes.schedules[3].member).unwrap().supports, ListState::SUPPORTED_RULES);
    assert_eq!(nodes.run(900), 0);
}

#[test]
fn list_time_is_current_on_the_day_before_a_deadline_and_passes_it_soon() {
    let mut nodes = Nodes::new(2);
    nodes.run(65);
    let ballot = nodes.table();
    let deadline = nodes.list.next_deadline().unwrap();
    nodes.run(seconds_between(nodes.now, deadline) - 24 * HOUR_S);
    while nodes.now < deadline {
        nodes.run(STEP_S);
        assert!(nodes.age_s() <= CURRENT_S);
    }
    nodes.run(60 + STEP_S);
    assert!(!nodes.list.ballot(&ballot).unwrap().is_open());
}
