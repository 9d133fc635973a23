//! Rules that find unusual accesses in an access log. They have thresholds and read the records in order. They use only the times in the
//! records, not a clock.
//!
//! A finding is not an accusation. It names the rule, the numbers, and the leaves that show it. Memory is limited: each rule forgets
//! identities that were inactive for the longest time, and each window forgets its oldest accesses. [`Detector::forgotten`] says how
//! often this happened.

mod access;
mod change;
mod episodes;
mod finding;
mod first_time;
mod keys;
mod rules;
mod track;

pub use self::finding::{Finding, IDENTITIES_MAX, Identity, LEAVES_MAX, WINDOW_MAX};
pub use self::keys::NewKey;
pub use self::rules::{
    AppliedRule, DenialRun, FirstTimeReader, MassExport, OutOfHours, PolicyChangeThenReads, Rule, Rules,
};
use crate::audit::access::AccessRecord;
use crate::audit::access::certificate::Port;

use self::access::Access;
use self::change::Changes;
use self::first_time::Readers;
use self::keys::Keys;
use self::track::{Measure, Tracks, Weight};

/// Applies the rules to the records of an access log, which must be given in order.
#[derive(Debug)]
pub struct Detector {
    rules: Rules,
    readers: Readers,
    out_of_hours: Tracks,
    denials: Tracks,
    by_person: Tracks,
    to_partner: Tracks,
    changes: Changes,
    keys: Keys,
}

impl Detector {
    pub fn new(rules: Rules) -> Self {
        let window = |span: Option<i64>| span.unwrap_or_default();
        let out_of_hours = rules.out_of_hours.as_ref();
        Self {
            readers: Readers::default(),
            out_of_hours: Tracks::new(
                Measure::Distinct,
                out_of_hours.map_or(u64::MAX, |rule| rule.reads),
                window(out_of_hours.map(|rule| rule.window_micros)),
            ),
            denials: Tracks::new(
                Measure::Sum,
                // "This or more" is the same as "more than one less".
                rules.denial_run.map_or(u64::MAX, |rule| rule.denials.saturating_sub(1)),
                window(rules.denial_run.map(|rule| rule.window_micros)),
            ),
            by_person: Tracks::new(
                Measure::Distinct,
                rules.mass_export.map_or(u64::MAX, |rule| rule.by_person),
                window(rules.mass_export.map(|rule| rule.window_micros)),
            ),
            to_partner: Tracks::new(
                Measure::Distinct,
                rules.mass_export.map_or(u64::MAX, |rule| rule.to_partner),
                window(rules.mass_export.map(|rule| rule.window_micros)),
            ),
            changes: Changes::default(),
            keys: Keys::default(),
            rules,
        }
    }

    /// Reads the next record. Returns the findings that end with it.
    pub fn take(&mut self, leaf: u64, record: &AccessRecord) -> Vec<Finding> {
        // The leaf with which the call ends is the one that counts.
        if record.begun_call().is_some() {
            return Vec::new();
        }
        // Every command connects anew, so such a leaf must not end a run of denials.
        if Port::of_action(&record.action).is_some() {
            self.readers.begin(record.at);
            return Vec::from_iter(self.keys.take(leaf, record).filter(|_| self.rules.older_key));
        }
        let mut findings = Vec::new();
        let access = Access::of(leaf, record);
        let person = access.reading_person();
        if let (Some(rule), Some(who)) = (self.rules.first_time_reader, access.reader()) {
            findings.extend(self.readers.take(rule, who, leaf, record.at));
        } else {
            self.readers.begin(record.at);
        }
        if let (Some(rule), Some(person)) = (&self.rules.out_of_hours, &person)
            && !rule.is_at_work(record.at)
        {
            let ended = self.out_of_hours.push(person, leaf, record.at, access.shown());
            findings.extend(ended.into_iter().map(|(who, episode)| rule.finding(who, episode)));
        }
        if let Some(rule) = self.rules.denial_run {
            if access.is_refusal() {
                let ended = self.denials.push(&access.anybody(), leaf, record.at, [Weight::Many(record.count)]);
                findings.extend(ended.into_iter().map(|(who, episode)| rule.finding(who, episode)));
            } else if access.ends_refusals() {
                let who = access.anybody();
                findings.extend(self.denials.cut(&who).map(|episode| rule.finding(who, episode)));
            }
        }
        if let Some(rule) = self.rules.mass_export {
            if let Some(person) = person {
                let ended = self.by_person.push(&person, leaf, record.at, access.shown());
                findings.extend(ended.into_iter().map(|(who, episode)| rule.finding(who, episode)));
            }
            if let Some(party) = access.sent_to.map(Identity::Party) {
                let ended = self.to_partner.push(&party, leaf, record.at, access.shown());
                findings.extend(ended.into_iter().map(|(who, episode)| rule.finding(who, episode)));
            }
        }
        if let Some(rule) = self.rules.policy_change_then_reads {
            findings.extend(self.changes.take(rule, &access));
        }
        findings
    }

    /// The last keys that people have used for the first time, oldest first. They are no findings.
    pub fn new_keys(&self) -> impl Iterator<Item = &NewKey> {
        self.keys.new.iter()
    }

    /// Returns the findings that had not ended.
    pub fn finish(mut self) -> Vec<Finding> {
        let mut findings = Vec::new();
        if let Some(rule) = &self.rules.out_of_hours {
            findings.extend(self.out_of_hours.finish().map(|(who, episode)| rule.finding(who, episode)));
        }
        if let Some(rule) = self.rules.denial_run {
            findings.extend(self.denials.finish().map(|(who, episode)| rule.finding(who, episode)));
        }
        if let Some(rule) = self.rules.mass_export {
            findings.extend(self.by_person.finish().map(|(who, episode)| rule.finding(who, episode)));
            findings.extend(self.to_partner.finish().map(|(who, episode)| rule.finding(who, episode)));
        }
        if let Some(rule) = self.rules.policy_change_then_reads {
            findings.extend(self.changes.finish(rule));
        }
        findings
    }

    /// How often something was forgotten because memory is limited. Then findings can be missing, or too many reads can count as new.
    pub fn forgotten(&self) -> u64 {
        let tracks = [&self.out_of_hours, &self.denials, &self.by_person, &self.to_partner];
        tracks.iter().map(|tracks| tracks.forgotten()).sum::<u64>()
            + self.readers.forgotten()
            + self.changes.forgotten()
            + self.keys.forgotten
    }
}

#[cfg(test)]
mod oracle_tests;
#[cfg(test)]
mod tests;
