//! Counts what each identity did within a moving window, and finds the periods in which that was above the threshold.

use std::collections::{BTreeMap, VecDeque};

use crate::audit::anomaly::finding::{Finding, IDENTITIES_MAX, Identity, LEAVES_MAX, WINDOW_MAX};
use crate::audit::anomaly::rules::Rule;
use crate::list::BallotId;
use crate::records::record::RecordId;
use crate::values::timestamp::Timestamp;

/// What is counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Measure {
    /// Accesses.
    Sum,
    /// Different records.
    Distinct,
}

/// What one access adds to the count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Weight {
    /// This many accesses.
    Many(u64),
    Record {
        shown: ReadRecordKey,
        is_text: bool,
    },
}

/// What counts as one record that was read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ReadRecordKey {
    Record(RecordId),
    Ballot(BallotId),
}

/// A period in which the count stayed above the threshold.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Episode {
    from: Timestamp,
    to: Timestamp,
    /// The greatest count.
    pub(super) count: u64,
    texts: Option<u64>,
    leaves: Vec<u64>,
    last_leaf: u64,
}

impl Episode {
    pub(super) fn finding(self, rule: Rule, who: Identity, threshold: u64, sentence: String) -> Finding {
        let Self { from, to, count, texts, leaves, last_leaf } = self;
        Finding { rule, who, from, to, count, texts, threshold, leaves, last_leaf, sentence }
    }

    fn add(&mut self, leaf: u64) {
        self.last_leaf = leaf;
        if self.leaves.len() < LEAVES_MAX && self.leaves.last() != Some(&leaf) {
            self.leaves.push(leaf);
        }
    }
}

#[derive(Debug, Clone, Copy)]
struct Event {
    at: Timestamp,
    leaf: u64,
    weight: Weight,
}

/// The accesses of one identity.
#[derive(Debug, Default)]
struct Track {
    window: VecDeque<Event>,
    sum: u64,
    distinct: BTreeMap<ReadRecordKey, usize>,
    /// Those of them of which a text was shown.
    texts: BTreeMap<ReadRecordKey, usize>,
    /// The latest time so far. Records of the same moment can be written out of order.
    now: Option<Timestamp>,
    last_leaf: u64,
    episode: Option<Episode>,
}

/// The accesses of every identity, for one rule.
#[derive(Debug)]
pub(super) struct Tracks {
    measure: Measure,
    threshold: u64,
    window_micros: i64,
    tracks: BTreeMap<Identity, Track>,
    forgotten: u64,
}

impl Tracks {
    /// An episode begins when the count within the window is greater than `threshold`.
    pub(super) fn new(measure: Measure, threshold: u64, window_micros: i64) -> Self {
        Self { measure, threshold, window_micros, tracks: BTreeMap::new(), forgotten: 0 }
    }

    /// Adds an access. Returns the episodes that ended before it: that of the same identity, and those of identities that are forgotten.
    pub(super) fn push(
        &mut self,
        who: &Identity,
        leaf: u64,
        at: Timestamp,
        weights: impl IntoIterator<Item = Weight>,
    ) -> Vec<(Identity, Episode)> {
        let mut ended = Vec::new();
        if self.tracks.len() >= IDENTITIES_MAX && !self.tracks.contains_key(who) {
            ended = self.forget_some();
        }
        let track = self.tracks.entry(who.clone()).or_default();
        let now = track.now.map_or(at, |now| now.max(at));
        track.now = Some(now);
        track.last_leaf = leaf;
        track.remove_before(now.as_micros().saturating_sub(self.window_micros));
        for weight in weights {
            track.add_event(Event { at: now, leaf, weight });
            if track.window.len() > WINDOW_MAX {
                track.remove_first();
                self.forgotten += 1;
            }
        }
        let count = match self.measure {
            Measure::Sum => track.sum,
            Measure::Distinct => track.distinct.len() as u64,
        };
        if count <= self.threshold {
            ended.extend(track.episode.take().map(|episode| (who.clone(), episode)));
            return ended;
        }
        let texts = (self.measure == Measure::Distinct).then_some(track.texts.len() as u64);
        match &mut track.episode {
            Some(episode) => {
                episode.count = episode.count.max(count);
                episode.texts = episode.texts.max(texts);
                episode.to = now;
                episode.add(leaf);
            }
            None => {
                let from = track.window.front().map_or(now, |event| event.at);
                let mut episode = Episode { from, to: now, count, texts, leaves: Vec::new(), last_leaf: leaf };
                track.window.iter().for_each(|event| episode.add(event.leaf));
                track.episode = Some(episode);
            }
        }
        ended
    }

    /// Starts again from zero for one identity.
    pub(super) fn cut(&mut self, who: &Identity) -> Option<Episode> {
        self.tracks.remove(who).and_then(|track| track.episode)
    }

    /// The episodes that have not ended.
    pub(super) fn finish(&mut self) -> impl Iterator<Item = (Identity, Episode)> + use<> {
        std::mem::take(&mut self.tracks).into_iter().filter_map(|(who, track)| Some((who, track.episode?)))
    }

    pub(super) fn forgotten(&self) -> u64 {
        self.forgotten
    }

    #[cfg(test)]
    pub(super) fn len(&self) -> usize {
        self.tracks.len()
    }

    /// Forgets a tenth of the identities, those that were inactive for the longest time.
    fn forget_some(&mut self) -> Vec<(Identity, Episode)> {
        let mut leaves: Vec<u64> = self.tracks.values().map(|track| track.last_leaf).collect();
        let (_, quiet, _) = leaves.select_nth_unstable(IDENTITIES_MAX / 10);
        let quiet = *quiet;
        let gone = self.tracks.extract_if(.., |_, track| track.last_leaf < quiet).collect::<Vec<_>>();
        self.forgotten += gone.len() as u64;
        gone.into_iter().filter_map(|(who, track)| Some((who, track.episode?))).collect()
    }
}

impl Track {
    fn add_event(&mut self, event: Event) {
        match event.weight {
            Weight::Many(count) => self.sum = self.sum.saturating_add(count),
            Weight::Record { shown, is_text } => {
                *self.distinct.entry(shown).or_default() += 1;
                if is_text {
                    *self.texts.entry(shown).or_default() += 1;
                }
            }
        }
        self.window.push_back(event);
    }

    /// Removes accesses of this time and earlier.
    fn remove_before(&mut self, micros: i64) {
        while self.window.front().is_some_and(|event| event.at.as_micros() <= micros) {
            self.remove_first();
        }
    }

    fn remove_first(&mut self) {
        let Some(event) = self.window.pop_front() else { return };
        match event.weight {
            Weight::Many(count) => self.sum = self.sum.saturating_sub(count),
            Weight::Record { shown, is_text } => {
                remove_once(&mut self.distinct, shown);
                if is_text {
                    remove_once(&mut self.texts, shown);
                }
            }
        }
    }
}

fn remove_once(counts: &mut BTreeMap<ReadRecordKey, usize>, shown: ReadRecordKey) {
    match counts.get_mut(&shown) {
        Some(times) if *times > 1 => *times -= 1,
        _ => _ = counts.remove(&shown),
    }
}
