//! Compares a screening with the receipt of an earlier one. Only that one's hits are in memory.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::Timestamp;
use comity_core::values::canonical::Hex32;
use serde::Serialize;

use super::lines::{CustomerLine, HitLine, Run};
use super::losses::ScreeningExtent;
use super::reader::{InvalidReceipt, Receipt};
use crate::alert::Alert;
use crate::answer::{AlertStatus, Answer};
use crate::decision::DecisionKind;
use crate::decisions::Decisions;

/// An earlier screening, and what the present one has found again so far.
pub struct Baseline {
    run: Run,
    /// Each hit, and in how many rows it has yet to come. Customers can share a placeholder as their id.
    hits: BTreeMap<Alert, (HitLine, i64)>,
    /// Each alert with each row that had it. The code of a party with an account is the same in all its payments.
    rows: BTreeSet<(Alert, Hex32)>,
    /// The open alerts that were not found again, with their customers.
    missing: BTreeMap<Alert, Hex32>,
    /// The customers with a hit that were not checked again with the same data.
    absent: BTreeSet<Hex32>,
    /// What the earlier screening had, or should have had.
    due: ScreeningExtent,
    accepts_losses: bool,
    /// How many customers could be checked.
    checked: u64,
    new: u64,
    still_open: u64,
    oldest_open: Option<Timestamp>,
}

/// How the alerts have changed. Dismissed ones are not counted.
#[derive(Debug, Serialize)]
pub struct Changes {
    /// The time of the earlier screening.
    pub at: Timestamp,
    pub new: u64,
    pub still_open: u64,
    /// When the oldest of these was new.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oldest_open: Option<Timestamp>,
    pub gone: Vec<Gone>,
    /// What is missing or older than before, unless that is accepted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub losses: Vec<String>,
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
    pub fn read(mut receipt: Receipt, accepts_losses: bool) -> Result<Self, InvalidReceipt> {
        let (mut hits, mut missing, mut checked_before) = (BTreeMap::new(), BTreeMap::new(), 0);
        let mut rows = BTreeSet::new();
        while let Some(line) = receipt.next_customer()? {
            checked_before += u64::from(line.is_checked_customer());
            missing.extend(line.hits.iter().filter(|hit| !hit.dismissed).map(|hit| (hit.alert, line.customer)));
            rows.extend(line.hits.iter().map(|hit| (hit.alert, line.customer)));
            line.hits.into_iter().for_each(|hit| hits.entry(hit.alert).or_insert((hit, 0)).1 += 1);
        }
        let absent = missing.values().copied().collect();
        let due = receipt.due.unwrap_or_else(|| ScreeningExtent::of(checked_before, &receipt.run.lists));
        Ok(Self {
            run: receipt.run,
            hits,
            rows,
            missing,
            absent,
            due,
            accepts_losses,
            checked: 0,
            new: 0,
            still_open: 0,
            oldest_open: None,
        })
    }

    /// Gives each hit that is not dismissed its status. `line` is what the new receipt says of this answer, and
    /// `earlier` what an earlier matcher would have said.
    ///
    /// INVARIANT: a hit is new unless it was open with the same measures, and stayed so. Without an id it is always
    /// new, because it may be another customer of that name, or another payment.
    pub(super) fn mark(&mut self, answer: &mut Answer<'_>, line: &mut CustomerLine, earlier: &CustomerLine) {
        let is_identified = answer.is_identified();
        let has_earlier_codes = self.run.has_earlier_codes();
        let customer = if has_earlier_codes { earlier.customer } else { line.customer };
        self.checked += u64::from(line.is_checked_customer());
        if !line.not_checked {
            self.absent.remove(&customer);
        }
        for ((hit, now), then) in answer.hits.iter_mut().zip(&mut line.hits).zip(&earlier.hits) {
            let HitLine { alert, measures, .. } = if has_earlier_codes { then.clone() } else { now.clone() };
            self.missing.remove(&alert);
            if now.dismissed {
                continue;
            }
            let is_same = |(then, rows): &mut (HitLine, i64)| {
                *rows -= 1;
                *rows >= 0 && !then.dismissed && (then.measures, then.undone) == (measures, now.undone)
            };
            let is_same_row = is_identified && self.rows.contains(&(alert, customer));
            let (status, count) = match is_same_row && self.hits.get_mut(&alert).is_some_and(is_same) {
                true => (AlertStatus::StillOpen, &mut self.still_open),
                false => (AlertStatus::New, &mut self.new),
            };
            hit.status = Some(status);
            *count += 1;
            if status == AlertStatus::StillOpen {
                let since = self.hits.get(&alert).and_then(|(then, _)| then.open_since).unwrap_or(self.run.at);
                now.open_since = Some(since);
                hit.open_since = Some(since);
                self.oldest_open = self.oldest_open.into_iter().chain([since]).min();
            }
        }
    }

    /// The first line of the earlier receipt.
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// Returns the changes, and the extent that the next screening must reach if this one has lost something.
    pub(super) fn finish(self, now: &Run, decisions: &Decisions) -> (Changes, Option<ScreeningExtent>) {
        let gone = self.missing.iter().map(|(&alert, customer)| Gone {
            alert,
            same_customer: !self.absent.contains(customer),
            confirmed: decisions.get(DecisionKind::Confirmation, alert).is_some(),
        });
        let (mut losses, due) = self.due.losses(&ScreeningExtent::of(self.checked, &now.lists));
        let advice = if self.accepts_losses { "accepted" } else { "check that nothing is missing" };
        let warnings = losses.iter().map(|loss| format!("{loss}: {advice}")).chain(self.warnings(now)).collect();
        losses.retain(|_| !self.accepts_losses);
        let due = (!losses.is_empty()).then_some(due);
        let Self { new, still_open, oldest_open, .. } = self;
        (Changes { at: self.run.at, new, still_open, oldest_open, gone: gone.collect(), losses, warnings }, due)
    }

    /// Why else the comparison may mislead.
    fn warnings(&self, now: &Run) -> Vec<String> {
        let mut warnings = Vec::new();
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
