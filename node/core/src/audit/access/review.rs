//! An auditor's sign-off of the report for a period. It is written into fields that every released verifier reads.

use serde::{Deserialize, Serialize};

use crate::audit::access::{AccessRecord, AccessedResource};
use crate::members::spiffe::SpiffeId;
use crate::values::canonical::Hex32;
use crate::values::quarter::Quarter;
use crate::values::timestamp::Timestamp;

/// The action of the leaf of a sign-off.
pub const SIGNED_OFF: &str = "review signed off";
/// The resource whose view is the period, as an interval of ISO 8601.
pub const REVIEW: &str = "review";
/// The beginning of the resource that has the root of the checkpoint. Its view has the origin and the size.
pub const CHECKPOINT_PREFIX: &str = "checkpoint/";
/// The beginning of the resource that has the SHA-256 of the report.
pub const REPORT_PREFIX: &str = "report/";

/// A quarter ends at most this much earlier in an auditor's zone than in UTC.
const ZONES_AHEAD_MICROS: i64 = 14 * 3_600 * 1_000_000;

/// What an auditor signs off.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Review {
    /// The period includes both its ends. `None` stands for the beginning of the log.
    pub since: Option<Timestamp>,
    pub until: Timestamp,
    /// The checkpoint up to which the report has read the log.
    pub origin: String,
    pub size: u64,
    pub root: Hex32,
    /// Of the report's JSON.
    pub report_sha256: Hex32,
    /// Whether archives that the report has not read may reach into the period.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unread_archives: bool,
}

/// A review that is in the log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignOff {
    pub leaf: u64,
    pub who: SpiffeId,
    pub at: Timestamp,
    #[serde(flatten)]
    pub review: Review,
}

impl Review {
    /// How its leaf names it.
    pub fn touched(&self) -> Vec<AccessedResource> {
        let since = self.since.map_or_else(|| "..".to_owned(), |since| since.to_string());
        let mut touched = vec![
            AccessedResource::resource(REVIEW).by(format!("{since}/{}", self.until)),
            AccessedResource::resource(format!("{CHECKPOINT_PREFIX}{}", self.root))
                .by(format!("{} {}", self.origin, self.size)),
            AccessedResource::resource(format!("{REPORT_PREFIX}{}", self.report_sha256)),
        ];
        touched.extend(self.unread_archives.then(|| AccessedResource::resource("access-log").by("archives_unread")));
        touched
    }

    /// Where the next period begins.
    pub fn next(&self) -> Timestamp {
        later(self.until, 1)
    }

    /// Whether a period that begins then leaves no time after this one unreviewed.
    pub fn is_continued_from(&self, since: Option<Timestamp>) -> bool {
        since.is_none_or(|since| since <= self.next())
    }

    /// The first quarter that it does not cover to its end.
    pub fn next_quarter(&self) -> Quarter {
        Quarter::of(later(self.next(), ZONES_AHEAD_MICROS))
    }
}

impl SignOff {
    /// Whether this is its leaf.
    pub fn is_in(&self, record: &AccessRecord) -> bool {
        (record.action.as_str(), record.who.as_ref(), record.at) == (SIGNED_OFF, Some(&self.who), self.at)
            && record.touched.starts_with(&self.review.touched())
    }
}

fn later(at: Timestamp, micros: i64) -> Timestamp {
    Timestamp::from_micros(at.as_micros().saturating_add(micros)).unwrap_or(Timestamp::MAX)
}
