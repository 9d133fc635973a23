//! Finds the rows that an earlier version's decisions were about, so that a person can seal them under today's codes.
//!
//! INVARIANT: a decision is offered only for the one row in which its code stood, and for the entry as it was then.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::Timestamp;
use comity_core::text::csv;
use comity_core::text::shown_text::one_line;
use comity_names::Verdict;
use serde::Serialize;

use super::lines::CustomerLine;
use super::reader::{InvalidReceipt, Receipt};
use crate::alert::Alert;
use crate::answer::{Answer, ListHit};
use crate::cell::RowKind;
use crate::decision::{Decision, DecisionKind, DecisionRenewal};
use crate::decisions::Decisions;
use crate::key::ReceiptKey;
use crate::lists::ListInfo;
use crate::words::record_in_words;

/// The decisions of one receipt, while its customers are screened again.
pub struct Renewal {
    key: ReceiptKey,
    /// By their earlier codes.
    waiting: BTreeMap<Alert, PendingRenewal>,
    /// The earlier codes in the line of each customer, counted from 0.
    by_customer: BTreeMap<u64, Vec<Alert>>,
    /// The lists that are exactly those of the receipt.
    same_lists: BTreeSet<String>,
    /// Today's codes that were decided after the upgrade.
    decided: BTreeSet<Alert>,
    customers_then: u64,
    customers_now: u64,
    not_in_receipt: usize,
}

struct PendingRenewal {
    kind: DecisionKind,
    decision: Decision,
    /// In how many rows of the receipt its code stands.
    rows_then: u64,
    was_certain: bool,
    result: Option<EarlierResult>,
    found: Vec<RenewalMatch>,
    /// How many customers stand before its row.
    position: u64,
}

/// What the results of the earlier screening say of an alert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EarlierResult {
    /// The customer's name.
    pub customer: String,
    /// `LIST:RECORD`. Empty for a customer who was not checked.
    pub entry: String,
}

struct RenewalMatch {
    /// `None` if the row has no declared id or account.
    alert: Option<Alert>,
    is_certain: bool,
    row: String,
    entry: String,
}

/// A decision with what a person must read before it is sealed.
#[derive(Debug, Serialize)]
pub struct Renewable {
    #[serde(skip)]
    pub kind: DecisionKind,
    /// Under today's code.
    pub decision: Decision,
    pub row: String,
    pub entry: String,
}

/// Why a decision of the receipt must be made again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, thiserror::Error)]
#[serde(rename_all = "snake_case")]
pub enum NotRenewed {
    #[error("its code stands in several rows, and nobody knows which of them was seen")]
    SeveralRows,
    #[error("its hit is not found again: give that day's results, lists and customers, and the daily map")]
    NotFound,
    #[error("no id or account is declared for its row: give a map that declares one")]
    NotIdentified,
    #[error("the hit is certain now, and was not then")]
    NowCertain,
    #[error("somebody has decided its alert since")]
    DecidedSince,
}

#[derive(Debug, Serialize)]
pub struct Renewals {
    pub renewable: Vec<Renewable>,
    /// By their earlier codes.
    pub not_renewed: BTreeMap<Alert, NotRenewed>,
    /// How many further unsealed decisions the folder has.
    pub not_in_receipt: usize,
}

impl Renewal {
    /// # Errors
    /// The receipt has changed since it was opened.
    pub fn new(
        mut receipt: Receipt,
        decisions: &Decisions,
        results: &BTreeMap<Alert, EarlierResult>,
        lists: &[ListInfo],
    ) -> Result<Self, InvalidReceipt> {
        let mut waiting = BTreeMap::<Alert, PendingRenewal>::new();
        let mut by_customer = BTreeMap::<u64, Vec<Alert>>::new();
        let mut customers_then = 0;
        while let Some(line) = receipt.next_customer()? {
            let hits = line.hits.iter().map(|hit| (hit.alert, hit.dismissed, hit.certain));
            let not_checked = line.not_checked_alert.map(|alert| (alert, line.not_checked_dismissed, false));
            for (alert, was_dismissed, was_certain) in hits.chain(not_checked) {
                // Anybody could add a line to the file, but only the holder of the key could seal the receipt.
                let kind = if was_dismissed { DecisionKind::Dismissal } else { DecisionKind::Confirmation };
                let Some(decision) = decisions.unsealed().get(&(kind, alert)).cloned() else { continue };
                let result = results.get(&alert).cloned();
                let new = PendingRenewal {
                    kind,
                    decision,
                    rows_then: 0,
                    was_certain,
                    result,
                    found: Vec::new(),
                    position: customers_then,
                };
                waiting.entry(alert).or_insert(new).rows_then += 1;
                if !line.no_customer {
                    by_customer.entry(customers_then).or_default().push(alert);
                }
            }
            customers_then += u64::from(!line.no_customer);
        }
        let same_lists = lists.iter().filter(|list| receipt.run.lists.contains(&list.version()));
        Ok(Self {
            not_in_receipt: decisions.unsealed().len() - waiting.len(),
            same_lists: same_lists.map(|list| list.list.clone()).collect(),
            decided: decisions.decided().clone(),
            key: receipt.key,
            waiting,
            by_customer,
            customers_then,
            customers_now: 0,
        })
    }

    /// Takes the next answer of the repeated screening.
    pub fn add(&mut self, answer: &Answer<'_>) {
        let is_customer = answer.kind == RowKind::Customer;
        let codes_then =
            is_customer.then(|| self.by_customer.remove(&self.customers_now)).flatten().unwrap_or_default();
        self.customers_now += u64::from(is_customer);
        if answer.hits.is_empty() && answer.not_checked.is_none() {
            return;
        }
        let now = CustomerLine::of(&self.key, answer);
        let earlier = CustomerLine::earlier(&self.key, answer, answer.own_id.as_deref());
        let mut found = Vec::new();
        for ((hit, now), then) in answer.hits.iter().zip(&now.hits).zip(&earlier.hits) {
            let by_code = Some(then.alert).filter(|alert| self.waiting.contains_key(alert));
            let code = by_code.or_else(|| self.code_in_results(answer, Some(hit), &codes_then));
            let entry = format!("{} ({})", hit.entry.primary_name, record_in_words(&hit.entry.list, &hit.entry.record));
            let alert = answer.identifies(hit).then_some(now.alert);
            let is_certain = hit.verdict == Verdict::Certain;
            found.extend(code.map(|code| (code, RenewalMatch { alert, is_certain, row: row_in_words(answer), entry })));
        }
        if answer.not_checked.is_some() {
            let by_code = earlier.not_checked_alert.filter(|alert| self.waiting.contains_key(alert));
            let code = by_code.or_else(|| self.code_in_results(answer, None, &codes_then));
            let entry = "not checked".to_owned();
            let row = row_in_words(answer);
            found.extend(
                code.map(|code| (code, RenewalMatch { alert: now.not_checked_alert, is_certain: false, row, entry })),
            );
        }
        for (code, found) in found {
            self.waiting.entry(code).and_modify(|waiting| waiting.found.push(found));
        }
    }

    /// The earlier code of a hit in a row that is read in another way today. The receipt has it in the line of this
    /// customer, and the results have it with this name and this entry.
    fn code_in_results(&self, answer: &Answer<'_>, hit: Option<&ListHit<'_>>, codes_then: &[Alert]) -> Option<Alert> {
        // In another version of its list, the entry may have got a text that nobody has seen.
        if hit.is_some_and(|hit| !self.same_lists.contains(hit.entry.list.as_str())) {
            return None;
        }
        let entry = hit.map(|hit| format!("{}:{}", hit.entry.list, hit.entry.record)).unwrap_or_default();
        let is_its = |result: &EarlierResult| {
            result.entry == entry
                && [&answer.name, &csv::escape_formula(&one_line(&answer.name))].contains(&&result.customer)
        };
        let result_of = |code: &Alert| self.waiting.get(code)?.result.as_ref();
        let codes: Vec<Alert> = codes_then.iter().filter(|code| result_of(code).is_some_and(is_its)).copied().collect();
        codes.first().copied().filter(|_| codes.len() == 1)
    }

    /// How many customers the receipt has, and how many were screened again.
    pub fn customers(&self) -> (u64, u64) {
        (self.customers_then, self.customers_now)
    }

    /// `by` is asked to agree, at this time.
    pub fn finish(self, by: &str, at: Timestamp) -> Renewals {
        let mut renewable = Vec::new();
        let mut not_renewed = BTreeMap::new();
        let mut all = Vec::from_iter(self.waiting);
        all.sort_by_key(|(_, waiting)| waiting.position);
        for (code, waiting) in all {
            match waiting.renewed(DecisionRenewal { alert: code, by: by.to_owned(), at }) {
                Ok(renewed) if self.decided.contains(&renewed.decision.alert) => {
                    not_renewed.insert(code, NotRenewed::DecidedSince);
                }
                Ok(renewed) => renewable.push(renewed),
                Err(cause) => not_renewed.extend([(code, cause)]),
            }
        }
        Renewals { renewable, not_renewed, not_in_receipt: self.not_in_receipt }
    }
}

impl PendingRenewal {
    fn renewed(mut self, renews: DecisionRenewal) -> Result<Renewable, NotRenewed> {
        if self.rows_then > 1 || self.found.len() > 1 {
            return Err(NotRenewed::SeveralRows);
        }
        let RenewalMatch { alert, is_certain, row, entry } = self.found.pop().ok_or(NotRenewed::NotFound)?;
        if self.kind == DecisionKind::Dismissal && is_certain && !self.was_certain {
            return Err(NotRenewed::NowCertain);
        }
        let decision =
            Decision { alert: alert.ok_or(NotRenewed::NotIdentified)?, renews: Some(renews), ..self.decision };
        Ok(Renewable { kind: self.kind, decision, row, entry })
    }
}

/// All that the new code covers.
fn row_in_words(answer: &Answer<'_>) -> String {
    let mut parts = Vec::from_iter(answer.own_id.clone());
    for party in &answer.parties {
        parts.extend(party.names().map(str::to_owned));
        parts.extend(party.customer.birth_dates.iter().map(|date| date.in_words()));
        parts.extend(party.customer.countries.iter().map(ToString::to_string));
        parts.extend(party.customer.identifiers.iter().cloned());
    }
    parts.extend(answer.rest.iter().map(|cell| format!("{}: {}", cell.column.title(), cell.text)));
    let place = answer.place_in_words().map(|place| place + ": ").unwrap_or_default();
    one_line(&format!("{place}{}", parts.join("; ")))
}
