//! Which machines reach one another, and since when.

use std::collections::BTreeMap;
use std::time::Duration;

/// With more machines than this, majorities are not searched, because there are too many.
pub(crate) const MAJORITIES_MAX: usize = 7;

/// Since when each pair of machines has reached one another in both directions. Other pairs are left out.
#[derive(Debug)]
pub(crate) struct Reach {
    machines: usize,
    since: BTreeMap<(usize, usize), Duration>,
    majorities: Vec<Majority>,
}

/// A smallest majority of the machines, each of which reaches every other.
#[derive(Debug)]
pub(crate) struct Majority {
    pub(crate) machines: Vec<usize>,
    pub(crate) since: Duration,
}

fn pair(a: usize, b: usize) -> (usize, usize) {
    (a.min(b), a.max(b))
}

impl Reach {
    /// All reach one another.
    pub(crate) fn new(machines: usize) -> Self {
        let pairs = (0..machines).flat_map(|a| (a + 1..machines).map(move |b| (a, b)));
        let since = pairs.map(|pair| (pair, Duration::ZERO)).collect();
        let mut reach = Self { machines, since, majorities: Vec::new() };
        reach.find_majorities();
        reach
    }

    /// One of them does not reach the other any more.
    pub(crate) fn lose(&mut self, a: usize, b: usize) {
        if self.since.remove(&pair(a, b)).is_some() {
            self.find_majorities();
        }
    }

    /// They reach one another again.
    pub(crate) fn regain(&mut self, a: usize, b: usize, now: Duration) {
        self.since.entry(pair(a, b)).or_insert(now);
        self.find_majorities();
    }

    /// All majorities whose machines reach one another.
    pub(crate) fn majorities(&self) -> &[Majority] {
        &self.majorities
    }

    fn find_majorities(&mut self) {
        self.majorities.clear();
        if self.machines <= MAJORITIES_MAX {
            self.grow(&mut Vec::new(), Duration::ZERO);
        }
    }

    /// Finds the majorities that begin with `group`, whose machines have reached one another since `since`.
    fn grow(&mut self, group: &mut Vec<usize>, since: Duration) {
        if group.len() == self.machines / 2 + 1 {
            self.majorities.push(Majority { machines: group.clone(), since });
            return;
        }
        for next in group.last().map_or(0, |last| last + 1)..self.machines {
            let links = group.iter().map(|member| self.since.get(&pair(*member, next)).copied());
            if let Some(links) = links.collect::<Option<Vec<_>>>() {
                group.push(next);
                self.grow(group, links.into_iter().fold(since, Duration::max));
                group.pop();
            }
        }
    }
}
