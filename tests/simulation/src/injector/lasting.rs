//! Links that are cut permanently or repeatedly, outside a majority of machines that all reach one another.

use std::collections::{BTreeMap, BTreeSet};

use super::cut::Cut;
use crate::random::SeededRandom;

/// Longer than any simulation.
const PERMANENT_MS: u64 = 3_600_000;

/// How a link is cut, and for how long.
#[derive(Debug, Clone, Copy)]
pub(super) struct CutPattern {
    pub(super) cut: Cut,
    /// How long it is cut at a time.
    pub(super) cut_ms: u64,
    /// How long it works between two cuts.
    pub(super) up_ms: u64,
}

/// How the leader's links are cut.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LeaderLinks {
    /// Like all other links.
    Usual,
    /// Permanently, except the link to one machine.
    ReachesOne,
    /// All with the same pattern.
    Alike,
}

/// Chooses the links to cut and their patterns. The other links keep working.
pub(super) fn draw(
    random: &mut SeededRandom,
    machines: usize,
    leader: Option<usize>,
) -> BTreeMap<(usize, usize), CutPattern> {
    let majority = majority(random, machines, leader);
    let leader = leader.filter(|leader| !majority.contains(leader));
    let leader_links = [LeaderLinks::Usual, LeaderLinks::ReachesOne, LeaderLinks::Alike];
    let leader_links = random.pick(&leader_links).copied().filter(|_| leader.is_some()).unwrap_or(LeaderLinks::Usual);
    let reached = random.pick(&majority.iter().copied().collect::<Vec<_>>()).copied();
    let (alike, outward) = (draw_pattern(random), random.percent(50));
    let up_percent = *random.pick(&[0, 20, 50]).unwrap_or(&0);
    let mut patterns = BTreeMap::new();
    for a in 0..machines {
        for b in a + 1..machines {
            if majority.contains(&a) && majority.contains(&b) {
                continue;
            }
            let other = if Some(a) == leader { b } else { a };
            let leads = leader.filter(|leader| [a, b].contains(leader));
            match (leader_links, leads) {
                (LeaderLinks::ReachesOne, Some(_)) if Some(other) == reached => {}
                (LeaderLinks::ReachesOne, Some(_)) => {
                    patterns.insert((a, b), CutPattern { cut: Cut::Both, cut_ms: PERMANENT_MS, up_ms: 0 });
                }
                (LeaderLinks::Alike, Some(leader)) => {
                    patterns.insert(if outward { (leader, other) } else { (other, leader) }, alike);
                }
                _ if random.percent(up_percent) => {}
                _ => {
                    patterns.insert(if random.percent(50) { (a, b) } else { (b, a) }, draw_pattern(random));
                }
            }
        }
    }
    patterns
}

fn draw_pattern(random: &mut SeededRandom) -> CutPattern {
    let cut = *random.pick(&[Cut::Both, Cut::OneWay, Cut::Refused, Cut::Stalled]).unwrap_or(&Cut::Both);
    if random.percent(50) {
        return CutPattern { cut, cut_ms: PERMANENT_MS, up_ms: 0 };
    }
    CutPattern { cut, cut_ms: random.between(100, 8_000), up_ms: random.between(100, 8_000) }
}

/// The smallest majority of the machines, usually without the leader.
fn majority(random: &mut SeededRandom, machines: usize, leader: Option<usize>) -> BTreeSet<usize> {
    let mut rest: Vec<usize> = (0..machines).collect();
    if let Some(leader) = leader.filter(|_| random.percent(75)) {
        rest.retain(|machine| *machine != leader);
    }
    let mut majority = BTreeSet::new();
    while majority.len() < machines / 2 + 1 && !rest.is_empty() {
        majority.insert(rest.swap_remove(random.between(0, rest.len() as u64 - 1) as usize));
    }
    majority
}
