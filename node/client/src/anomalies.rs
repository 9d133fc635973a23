//! Finds the unusual accesses of a period, for `comity audit anomalies` and the auditor's report.

pub mod thresholds;

use std::cmp::Reverse;

use comity_core::Timestamp;
use comity_core::audit::anomaly::{AppliedRule, Detector, Finding, NewKey, Rule, Rules};
use jiff::SignedDuration;
use serde::Serialize;

use crate::accesses::Access;

/// The most findings that are kept. Less grave ones are only counted.
const FINDINGS_MAX: usize = 10_000;

/// What was found.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Anomalies {
    /// What was looked for. Nothing else can be a finding.
    pub rules: Vec<AppliedRule>,
    /// The gravest first.
    pub findings: Vec<Finding>,
    /// How many more there are.
    pub left_out: u64,
    /// How often the rules discarded state to limit memory.
    pub forgotten: u64,
    /// Set if the rules began at this leaf, because those before it are archived. Then findings can be missing.
    pub history_from: Option<u64>,
    /// They are no findings.
    pub new_keys: Vec<NewKey>,
}

/// Applies the rules to accesses, which must come in order. Its memory does not grow with the log.
#[derive(Debug)]
pub struct AnomalySearch {
    detector: Detector,
    start: Start,
    found: Anomalies,
}

/// Where a period begins.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Start {
    /// `None` for the beginning of the log.
    pub since: Option<Timestamp>,
    /// Leaves from this one on belong to the period even if their time is earlier.
    pub late_from: Option<u64>,
}

impl Start {
    /// Whether a leaf with this time is not before the period.
    pub fn is_reached(&self, leaf: u64, at: Timestamp) -> bool {
        self.since.is_none_or(|since| at >= since) || self.late_from.is_some_and(|first| leaf >= first)
    }
}

impl AnomalySearch {
    /// Findings that end before `start` are dropped.
    pub fn new(rules: Rules, start: Start) -> Self {
        let found = Anomalies { rules: rules.applied(), ..Anomalies::default() };
        Self { detector: Detector::new(rules), start, found }
    }

    pub fn take(&mut self, access: &Access) {
        self.found.add(self.start, self.detector.take(access.leaf, &access.record));
    }

    pub fn finish(self) -> Anomalies {
        let Self { detector, start, mut found } = self;
        found.forgotten = detector.forgotten();
        found.new_keys = detector.new_keys().filter(|key| start.is_reached(key.leaf, key.at)).cloned().collect();
        found.add(start, detector.finish());
        found.keep_gravest();
        found
    }
}

impl Anomalies {
    /// The findings that a report lists, and the number of new readers, whom it only counts.
    pub fn for_report(&self) -> (Vec<&Finding>, usize) {
        let listed: Vec<_> = self.findings.iter().filter(|finding| finding.rule != Rule::FirstTimeReader).collect();
        let new_readers = self.findings.len() - listed.len();
        (listed, new_readers)
    }

    fn add(&mut self, start: Start, findings: Vec<Finding>) {
        self.findings.extend(findings.into_iter().filter(|finding| start.is_reached(finding.last_leaf, finding.to)));
        if self.findings.len() > 2 * FINDINGS_MAX {
            self.keep_gravest();
        }
    }

    fn keep_gravest(&mut self) {
        self.findings.sort_by_key(rank);
        self.left_out += self.findings.len().saturating_sub(FINDINGS_MAX) as u64;
        self.findings.truncate(FINDINGS_MAX);
    }
}

/// The least is the gravest. What rests on titles follows all else but the new readers.
fn rank(finding: &Finding) -> impl Ord + use<> {
    let weakness = (finding.rule == Rule::FirstTimeReader, finding.rests_on_titles());
    let rule = Rule::ALL.iter().position(|rule| *rule == finding.rule);
    (weakness, rule, Reverse((finding.texts, finding.count)), finding.from, finding.last_leaf)
}

/// Where reading starts for a period that begins at `since`: earlier, because the rules need earlier accesses.
pub fn scan_start(rules: &Rules, since: Option<jiff::Timestamp>) -> Option<jiff::Timestamp> {
    let spans = [
        rules.first_time_reader.map(|rule| rule.baseline_micros),
        rules.out_of_hours.as_ref().map(|rule| rule.window_micros),
        rules.denial_run.map(|rule| rule.window_micros),
        rules.mass_export.map(|rule| rule.window_micros),
    ];
    // These rules need the whole log, to know what somebody read before a change, and which keys they have used.
    if rules.policy_change_then_reads.is_some() || rules.older_key {
        return None;
    }
    let before = spans.into_iter().flatten().max().unwrap_or_default();
    since?.checked_sub(SignedDuration::from_micros(before)).ok()
}

#[cfg(test)]
mod tests {
    use comity_core::audit::access::{AccessRecord, AccessedResource, Outcome};

    use super::*;

    #[test]
    fn findings_before_the_period_are_dropped_unless_they_were_logged_late() {
        let at = |second: u64| Timestamp::from_micros(i64::try_from(second).unwrap() * 1_000_000).unwrap();
        for (since, late_from, found) in [(5, None, 1), (10, None, 0), (10, Some(7), 1), (10, Some(8), 0)] {
            let start = Start { since: Some(at(since)), late_from };
            let mut search = AnomalySearch::new(thresholds::parse("").unwrap(), start);
            for leaf in 0..8 {
                let record =
                    AccessRecord { outcome: Outcome::Denied, ..AccessRecord::new(at(leaf), "10.0.0.1:5", "x") };
                search.take(&Access { leaf, record });
            }
            assert_eq!(search.finish().findings.len(), found, "{start:?}");
        }
    }

    #[test]
    fn one_export_or_list_of_ballots_in_the_night_is_the_first_finding() {
        for (action, prefix, digits) in
            [("RecordService/ExportDrafts", "FR-P-", 16), ("BallotService/ListBallots", "", 64)]
        {
            let record = AccessRecord {
                who: "spiffe://fr.example/operator/desk-7".parse().ok(),
                touched: (0..90).map(|n| AccessedResource::resource(format!("{prefix}{n:0digits$}"))).collect(),
                ..AccessRecord::new("2026-11-24T03:00:00Z".parse().unwrap(), "x", action)
            };
            let mut search = AnomalySearch::new(thresholds::parse("").unwrap(), Start::default());
            search.take(&Access { leaf: 0, record });
            let found = Vec::from_iter(search.finish().findings.iter().map(|it| (it.rule, it.count)));
            assert_eq!(found, [(Rule::OutOfHours, 90), (Rule::FirstTimeReader, 1)]);
        }
    }

    #[test]
    fn an_export_at_night_comes_before_any_number_of_titles_and_new_readers_are_only_counted() {
        let reads = [("desk-1", "title", 900), ("desk-1", "read", 2), ("desk-2", "read", 90)];
        let mut search = AnomalySearch::new(thresholds::parse("").unwrap(), Start::default());
        for (leaf, (name, view, count)) in (0..).zip(reads) {
            let record = AccessRecord {
                who: format!("spiffe://fr.example/operator/{name}").parse().ok(),
                touched: (0..count).map(|n| AccessedResource::resource(format!("FR-P-{n:016}")).by(view)).collect(),
                ..AccessRecord::new("2026-11-24T03:00:00Z".parse().unwrap(), "x", "RecordService/ListRecords")
            };
            search.take(&Access { leaf, record });
        }
        let found = search.finish();
        let (listed, new_readers) = found.for_report();
        let listed: Vec<_> =
            listed.iter().map(|finding| (finding.rule, finding.count, finding.texts.unwrap())).collect();
        assert_eq!(listed, [(Rule::OutOfHours, 90, 90), (Rule::MassExport, 900, 2), (Rule::OutOfHours, 900, 2)]);
        assert_eq!(new_readers, 2);
    }

    #[test]
    fn the_log_is_read_from_before_the_period() {
        let (mut rules, since) = (thresholds::parse("").unwrap(), "2026-11-23T00:00:00Z".parse().ok());
        assert_eq!(scan_start(&rules, since), None, "what somebody ever had is in all of it");
        (rules.policy_change_then_reads, rules.older_key) = (None, false);
        assert_eq!(scan_start(&rules, since).unwrap().to_string(), "2026-10-24T00:00:00Z");
        assert_eq!(scan_start(&rules, None), None);
    }
}
