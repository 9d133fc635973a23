//! Where this member's records are, and how they go to partners.

use std::path::PathBuf;

use comity_consensus::FARTHEST_ROUND_TRIP_MS;
use serde::Deserialize;

use super::error::Problem;

/// A receipt comes after a round trip, and after the partner has verified the page and synced it to its disk.
const SHORTEST_RECEIPT_MS: u64 = FARTHEST_ROUND_TRIP_MS + 600;

/// The national store.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Store {
    /// A PostgreSQL database, as `postgres://comity@db.example/comity?sslmode=verify-full`; left out, it is SQLite in `data_dir`.
    pub url: Option<String>,
    /// A file whose first line is the password for it.
    pub password_file: Option<PathBuf>,
    /// The key that wraps the keys of records: outside the database, made at the first start, mode 0600.
    pub key_file: PathBuf,
    /// For how many days backups of this node keep destroyed records. Answers to recalls report it.
    pub backup_days: u32,
}

impl Default for Store {
    fn default() -> Self {
        Self { url: None, password_file: None, key_file: "store.key".into(), backup_days: 30 }
    }
}

impl Store {
    pub(super) fn check(&self) -> Result<(), Problem> {
        if self.password_file.is_some() && self.url.is_none() {
            return Err(("store.password_file", "there is no store.url that it is for".into()));
        }
        if self.backup_days > 36_500 {
            return Err(("store.backup_days", "expected 0 to 36500".into()));
        }
        Ok(())
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Exchange {
    /// The longest pause after failures, in milliseconds.
    pub backoff_max_ms: u64,
    /// How long a page may wait for its receipt before the stream ends, in milliseconds: it is resumed from what was stored.
    pub receipt_timeout_ms: u64,
    /// Pages that are not full, and answers without news, are sent at multiples of this time, so that their timing does not show refused
    /// records. 0 sends them at once.
    pub answer_tick_ms: u64,
}

impl Default for Exchange {
    fn default() -> Self {
        Self { backoff_max_ms: 60_000, receipt_timeout_ms: 60_000, answer_tick_ms: 50 }
    }
}

impl Exchange {
    pub(super) fn check(&self) -> Result<(), Problem> {
        if !(500..=3_600_000).contains(&self.backoff_max_ms) {
            return Err(("exchange.backoff_max_ms", "expected 500 to 3600000".into()));
        }
        if !(500..=600_000).contains(&self.receipt_timeout_ms) {
            return Err(("exchange.receipt_timeout_ms", "expected 500 to 600000".into()));
        }
        if self.answer_tick_ms > 1_000 {
            return Err(("exchange.answer_tick_ms", "expected 0 to 1000".into()));
        }
        Ok(())
    }

    /// Why the exchange with members on other continents keeps breaking off, if it does.
    pub(super) fn unfit(&self) -> Option<String> {
        (self.receipt_timeout_ms < SHORTEST_RECEIPT_MS).then(|| {
            format!(
                "receipt_timeout_ms = {}: members up to {FARTHEST_ROUND_TRIP_MS} ms away cannot store a page and sign for it in this time; \
                 expected at least {SHORTEST_RECEIPT_MS}. Leave it out, or write {}",
                self.receipt_timeout_ms,
                Self::default().receipt_timeout_ms
            )
        })
    }
}
