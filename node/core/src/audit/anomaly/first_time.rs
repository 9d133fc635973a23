//! Finds those who read records and had not read any for a long time.

use std::collections::BTreeMap;

use crate::audit::anomaly::finding::{Finding, IDENTITIES_MAX, Identity, span};
use crate::audit::anomaly::rules::{FirstTimeReader, Rule};
use crate::values::timestamp::Timestamp;

#[derive(Debug, Default)]
pub(super) struct Readers {
    last_read: BTreeMap<Identity, Timestamp>,
    /// The time of the first record in the log.
    begins: Option<Timestamp>,
    forgotten: u64,
}

impl Readers {
    /// Notes the time of the first record.
    pub(super) fn begin(&mut self, at: Timestamp) {
        self.begins.get_or_insert(at);
    }

    pub(super) fn take(&mut self, rule: FirstTimeReader, who: Identity, leaf: u64, at: Timestamp) -> Option<Finding> {
        self.begin(at);
        if self.last_read.len() >= IDENTITIES_MAX && !self.last_read.contains_key(&who) {
            self.forget_some();
        }
        let before = self.last_read.insert(who.clone(), at);
        if let Some(before) = before {
            // If two records were written out of order, the later time counts.
            self.last_read.insert(who.clone(), before.max(at));
            if at.as_micros().saturating_sub(before.as_micros()) <= rule.baseline_micros {
                return None;
            }
        }
        let begins = self.begins.unwrap_or(at);
        let reach = at.as_micros().saturating_sub(begins.as_micros());
        let within = span(rule.baseline_micros);
        let sentence = if before.is_none() && reach < rule.baseline_micros {
            format!("{who} reads a record for the first time since {begins}, before which nothing was looked at here")
        } else {
            format!("{who} reads a record for the first time in {within}")
        };
        let threshold = 0;
        Some(Finding {
            rule: Rule::FirstTimeReader,
            who,
            from: at,
            to: at,
            count: 1,
            texts: None,
            threshold,
            leaves: vec![leaf],
            last_leaf: leaf,
            sentence,
        })
    }

    pub(super) fn forgotten(&self) -> u64 {
        self.forgotten
    }

    /// Forgets a tenth of the identities, those that were inactive for the longest time.
    fn forget_some(&mut self) {
        let mut times: Vec<Timestamp> = self.last_read.values().copied().collect();
        let (_, quiet, _) = times.select_nth_unstable(IDENTITIES_MAX / 10);
        let quiet = *quiet;
        let before = self.last_read.len();
        self.last_read.retain(|_, at| *at > quiet);
        self.forgotten += (before - self.last_read.len()) as u64;
    }
}
