//! One person's decision on one alert.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::Timestamp;
use comity_core::values::canonical::Hex32;
use serde::{Deserialize, Serialize};

use crate::alert::Alert;

/// For so many days a customer who cannot be checked stays dismissed. No new listing would end that dismissal.
pub const NOT_CHECKED_DISMISSAL_DAYS: u32 = 30;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DecisionKind {
    Dismissal,
    Confirmation,
}

/// One line of a file. It has either `dismissed` or `confirmed`, which is false if it takes a decision back.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Decision {
    pub alert: Alert,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dismissed: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirmed: Option<bool>,
    pub reason: String,
    pub by: String,
    pub at: Timestamp,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub renews: Option<DecisionRenewal>,
    /// Versions before 0.9.0 wrote none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seal: Option<Hex32>,
}

/// The code that an unsealed decision had, and who has agreed to seal it.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DecisionRenewal {
    pub alert: Alert,
    pub by: String,
    pub at: Timestamp,
}

/// The seal of the last sealed line in each file.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LastSeals {
    dismissals: Option<Hex32>,
    confirmations: Option<Hex32>,
}

impl DecisionKind {
    pub const ALL: [Self; 2] = [Self::Dismissal, Self::Confirmation];

    /// What it makes an alert, and the name of its field.
    pub const fn state(self) -> &'static str {
        match self {
            Self::Dismissal => "dismissed",
            Self::Confirmation => "confirmed",
        }
    }

    pub(crate) const fn file(self) -> &'static str {
        match self {
            Self::Dismissal => "dismissals.jsonl",
            Self::Confirmation => "confirmations.jsonl",
        }
    }

    pub(crate) const fn other(self) -> Self {
        match self {
            Self::Dismissal => Self::Confirmation,
            Self::Confirmation => Self::Dismissal,
        }
    }
}

impl Decision {
    /// Its reason, author and day.
    pub fn in_words(&self) -> String {
        let renewed = self.renews.as_ref().map(|it| format!("; renewed by {}", it.by)).unwrap_or_default();
        format!("{} ({}, {}{renewed})", self.reason, self.by, self.at.to_jiff().strftime("%F"))
    }

    pub(crate) const fn says(&self, kind: DecisionKind) -> Option<bool> {
        match kind {
            DecisionKind::Dismissal => self.dismissed,
            DecisionKind::Confirmation => self.confirmed,
        }
    }
}

impl LastSeals {
    pub(crate) const fn of(&self, kind: DecisionKind) -> Option<Hex32> {
        match kind {
            DecisionKind::Dismissal => self.dismissals,
            DecisionKind::Confirmation => self.confirmations,
        }
    }

    pub(crate) fn set(&mut self, kind: DecisionKind, seal: Hex32) {
        match kind {
            DecisionKind::Dismissal => self.dismissals = Some(seal),
            DecisionKind::Confirmation => self.confirmations = Some(seal),
        }
    }
}
