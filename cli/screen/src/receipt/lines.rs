//! What the lines of a receipt contain.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::Timestamp;
use comity_core::values::canonical::Hex32;
use comity_names::Verdict;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::losses::ScreeningExtent;
use crate::alert::Alert;
use crate::answer::Answer;
use crate::cell::RowKind;
use crate::decision::{DecisionKind, LastSeals};
use crate::key::ReceiptKey;
use crate::left_out::LeftOut;
use crate::list_version::ListVersion;
use crate::party::PartyField;

pub(super) const FORMAT: &str = "comity-screening-receipt/1";
/// The first version of the matcher whose codes cover the whole row.
const FIRST_WITH_WHOLE_ROWS: u32 = 6;

/// The first line. With the customers and the lists, it is all that the results depend on.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Run {
    pub(super) format: String,
    /// By the clock of the machine that screened.
    pub at: Timestamp,
    /// The version of `comity`.
    pub program: String,
    pub matcher: u32,
    pub min_score: u8,
    pub file: FileSettings,
    pub lists: Vec<ListVersion>,
    pub(super) key_id: Hex32,
    /// The decisions as they were when it began. Versions before 0.9.0 sealed none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) decisions: Option<LastSeals>,
}

impl Run {
    /// Whether its codes are those of [`CustomerLine::earlier`].
    pub(super) const fn has_earlier_codes(&self) -> bool {
        self.matcher < FIRST_WITH_WHOLE_ROWS
    }

    /// Whether sealed decisions existed when it began.
    pub fn has_decisions(&self) -> bool {
        self.decisions.is_some_and(|seals| DecisionKind::ALL.iter().any(|kind| seals.of(*kind).is_some()))
    }
}

/// How the file of customers is read, as the options say it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileSettings {
    pub map: Option<BTreeMap<String, PartyField>>,
    pub sheet: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub further_sheets: Vec<String>,
    pub dates: Option<String>,
    pub encoding: Option<String>,
}

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct CustomerLine {
    pub(super) customer: Hex32,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) not_checked: bool,
    /// It is a title or another row that has a hit and is no customer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) no_customer: bool,
    /// The code with which a customer that was not checked can be dismissed. Only a customer with an id has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) not_checked_alert: Option<Alert>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) not_checked_dismissed: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) hits: Vec<HitLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct HitLine {
    pub(super) alert: Alert,
    pub(super) certain: bool,
    score: u8,
    pub(super) dismissed: bool,
    /// A keyed hash of the entry's measures, with the alert, so that two hits on one entry do not look alike.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) measures: Option<Hex32>,
    /// How often a dismissal was taken back.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) undone: Option<u32>,
    /// When it was new, if that was in an earlier screening.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) open_since: Option<Timestamp>,
}

impl CustomerLine {
    /// Its hits have the order of the answer's, and none is dismissed.
    pub(super) fn of(key: &ReceiptKey, answer: &Answer<'_>) -> Self {
        Self::with_hash(key, answer, key.row(answer), answer.own_id.is_some())
    }

    /// The line with the codes that matchers before 6 gave to a row with this id and these parties.
    pub(super) fn earlier(key: &ReceiptKey, answer: &Answer<'_>, id: Option<&str>) -> Self {
        Self::with_hash(key, answer, key.customer(id, answer), id.is_some())
    }

    fn with_hash(key: &ReceiptKey, answer: &Answer<'_>, customer: Hex32, has_id: bool) -> Self {
        let hits = answer.hits.iter().zip(key.alerts(customer, answer)).map(|(hit, alert)| HitLine {
            alert,
            certain: hit.verdict == Verdict::Certain,
            score: (hit.score * 100.0).round() as u8,
            dismissed: false,
            measures: Some(key.hash("measures", &(alert, &hit.entry.measures))),
            undone: None,
            open_since: None,
        });
        Self {
            customer,
            not_checked: answer.not_checked.is_some(),
            no_customer: answer.kind != RowKind::Customer,
            not_checked_alert: key.not_checked_alert(customer, answer).filter(|_| has_id),
            not_checked_dismissed: false,
            hits: hits.collect(),
        }
    }

    pub(super) const fn is_checked_customer(&self) -> bool {
        !self.not_checked && !self.no_customer
    }

    /// What a repeated screening must find again.
    pub(super) fn result(&self) -> impl PartialEq + use<> {
        (self.not_checked, Vec::from_iter(self.hits.iter().map(|hit| (hit.alert, hit.certain, hit.score))))
    }

    /// The codes of its hits.
    pub(super) fn alerts(&self) -> BTreeSet<Alert> {
        self.hits.iter().map(|hit| hit.alert).collect()
    }
}

/// The line after the customers, unless it would be empty.
#[derive(Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct EndLine {
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) left_out: BTreeSet<LeftOut>,
    /// If this screening has lost customers or entries: the extent that the next one must reach.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) due: Option<ScreeningExtent>,
}

/// The hash of the lines so far. Their ends count as line feeds, so that a copy through Windows stays valid.
#[derive(Default)]
pub(super) struct Seal(Sha256);

impl Seal {
    pub(super) fn add(&mut self, line: &[u8]) {
        self.0.update(line);
        self.0.update(b"\n");
    }

    pub(super) fn sha256(&self) -> Hex32 {
        Hex32(self.0.clone().finalize().into())
    }

    /// The keyed hash, and the last line with it.
    pub(super) fn finish(&self, key: &ReceiptKey) -> (Hex32, String) {
        let seal = key.hash("receipt", &self.sha256());
        (seal, format!("{{\"seal\":\"{seal}\"}}"))
    }
}
