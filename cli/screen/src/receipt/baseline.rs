//! Compares a screening with the receipt of an earlier one. Only that one's hits are in memory.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::Timestamp;
use comity_core::canonical::Hex32;
use serde::Serialize;

use super::lines::{CustomerLine, HitLine, Run};
use super::reader::{InvalidReceipt, Receipt};
use crate::alert::Alert;
use crate::answer::{AlertStatus, Answer};
use crate::decisions::{DecisionKind, Decisions};

/// Losing more customers or records than this is worth a warning.
const LOSS_MAX_PERCENT: u64 = 5;

/// An earlier screening, and what the present one has found again so far.
pub struct Baseline {
    run: Run,
    /// Each hit, and in how many rows it has yet to come. Customers can share a placeholder as their id.
    hits: BTreeMap<Alert, (HitLine, i64)>,
    /// The open alerts that were not found again, with their customers.
    missing: BTreeMap<Alert, Hex32>,
    /// The customers with a hit that were not checked again with the same data.
    absent: BTreeSet<Hex32>,
    /// How many customers could be checked.
    checked_before: u64,
    checked: u64,
    new: u64,
    still_open: u64,
}

/// How the alerts have changed. Dismissed ones are not counted.
#[derive(Debug, Serialize)]
pub struct Changes {
    /// The time of the earlier screening.
    pub at: Timestamp,
    pub new: u64,
    pub still_open: u64,
    pub gone: Vec<Gone>,
    pub warnings: Vec<String>,
}

/// An alert that was open, and is not raised any more.
#[derive(Debug, Serialize)]
pub struct Gone {
    pub alert: Alert,
    /// Whether its customer was checked again with the same data.
    pub same_customer: bool,
    pub confirmed: bool,
}

impl Baseline {
    pub fn read(mut receipt: Receipt) -> Result<Self, InvalidReceipt> {
        let (mut hits, mut missing, mut checked_before) = (BTreeMap::new(), BTreeMap::new(), 0);
        while let Some(line) = receipt.next_customer()? {
            checked_before += u64::from(!line.not_checked);
            missing.extend(line.hits.iter().filter(|hit| !hit.dismissed).map(|hit| (hit.alert, line.customer)));
            line.hits.into_iter().for_each(|hit| hits.entry(hit.alert).or_insert((hit, 0)).1 += 1);
        }
        let absent = missing.values().copied().collect();
        Ok(Self { run: receipt.run, hits, missing, absent, checked_before, checked: 0, new: 0, still_open: 0 })
    }

    /// Gives each hit that is not dismissed its status. `line` is what the new receipt says of this answer.
    ///
    /// INVARIANT: a hit is new unless it was open with the same measures, and stayed so. Without an id it is always
    /// new, because it may be another customer of that name.
    pub(super) fn mark(&mut self, answer: &mut Answer<'_>, line: &CustomerLine) {
        if !line.not_checked {
            self.checked += 1;
            self.absent.remove(&line.customer);
        }
        for (hit, now) in answer.hits.iter_mut().zip(&line.hits) {
            self.missing.remove(&now.alert);
            if now.dismissed {
                continue;
            }
            let is_same = |(then, rows): &mut (HitLine, i64)| {
                *rows -= 1;
                *rows >= 0 && !then.dismissed && (then.measures, then.undone) == (now.measures, now.undone)
            };
            let (status, count) = match answer.has_id && self.hits.get_mut(&now.alert).is_some_and(is_same) {
                true => (AlertStatus::StillOpen, &mut self.still_open),
                false => (AlertStatus::New, &mut self.new),
            };
            hit.status = Some(status);
            *count += 1;
        }
    }

    pub(super) fn finish(self, now: &Run, decisions: &Decisions) -> Changes {
        let gone = self.missing.iter().map(|(&alert, customer)| Gone {
            alert,
            same_customer: !self.absent.contains(customer),
            confirmed: decisions.get(DecisionKind::Confirmation, alert).is_some(),
        });
        let (gone, warnings) = (gone.collect(), self.warnings(now));
        Changes { at: self.run.at, new: self.new, still_open: self.still_open, gone, warnings }
    }

    /// Why the comparison may mislead.
    fn warnings(&self, now: &Run) -> Vec<String> {
        let dwindled = |what: &str, before: u64, after: u64| {
            (before.saturating_sub(after) * 100 > before * LOSS_MAX_PERCENT)
                .then(|| format!("{what} have dwindled from {before} to {after}: check that nothing is missing"))
        };
        let mut warnings = Vec::from_iter(dwindled("the checked customers", self.checked_before, self.checked));
        for list in BTreeSet::from_iter(self.run.lists.iter().map(|it| &it.list)) {
            let files = [&self.run, now].map(|run| run.lists.iter().filter(|it| it.list == *list));
            let [before, after] = files.clone().map(|files| files.map(|it| it.entries as u64).sum());
            warnings.extend(dwindled(&format!("the records of {list}"), before, after));
            if let [Some(before), Some(after)] = files.map(|files| files.filter_map(|it| it.date).max())
                && after < before
            {
                warnings.push(format!("{list} is of {after}, and was of {before} before: fetch it again"));
            }
        }
        if now.min_score > self.run.min_score {
            warnings.push(format!("--min-score was {} before, so fewer hits are found now", self.run.min_score));
        }
        if self.hits.values().any(|(hit, _)| hit.measures.is_none()) {
            warnings.push("a receipt of 0.4.0 does not record measures, so all alerts count as new".to_owned());
        }
        warnings
    }
}

impl Changes {
    /// A line with the counts, and one for each gone alert.
    pub fn in_words(&self) -> Vec<String> {
        let Self { at, new, still_open, gone, .. } = self;
        let counts = format!("Alerts since {at}: {new} new, {still_open} still open, {} gone.", gone.len());
        let gone = gone.iter().map(|it| {
            let cause = match it.same_customer {
                true => "the customer is unchanged, so look at the entry",
                false => "the customer has changed, is missing or was not checked",
            };
            format!("Gone: {}{}: {cause}.", it.alert, if it.confirmed { ", which was CONFIRMED" } else { "" })
        });
        [counts].into_iter().chain(gone).collect()
    }
}
