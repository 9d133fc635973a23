//! What a report of readers says.
//!
//! INVARIANT: it has no role, call, time of day, refusal, reason, ballot, marking or other record. Those would give away
//! the partner's clearances and staff.

use std::collections::BTreeMap;

use comity_core::values::canonical::{self, Hex32};
use comity_core::{MemberId, RecordId};
use jiff::civil::Date;
use serde::{Deserialize, Serialize};

/// A party's word on who has read its copy of a record. Its days are those of UTC.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReadersReport {
    pub record: RecordId,
    pub party: MemberId,
    /// The party's access log was read up to here.
    pub checkpoint: ReportedCheckpoint,
    /// When that checkpoint was cosigned.
    pub until_day: Date,
    /// Whether archives of the log were not at the node, and so were not read.
    pub lacks_archives: bool,
    /// When a part of the log was last declared lost.
    pub loss_day: Option<Date>,
    /// In the order of their first access.
    pub readers: Vec<Reader>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReportedCheckpoint {
    pub origin: String,
    pub size: u64,
    pub root: Hex32,
}

/// One person, in all their roles.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reader {
    pub number: usize,
    /// Only if the party's auditor has chosen to give it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The most that they saw.
    pub saw: Extent,
    /// Whether they took it out of the node, through the feed, an export or a dossier.
    pub has_exported: bool,
    pub first_day: Date,
    pub last_day: Date,
}

/// How much of a record somebody saw. Each includes those before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Extent {
    Existence,
    Title,
    Text,
    Sources,
}

impl Extent {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Existence => "existence",
            Self::Title => "title",
            Self::Text => "text",
            Self::Sources => "sources",
        }
    }
}

impl ReadersReport {
    /// Keeps it among its party's reports, the oldest first. A newer one replaces none: it may lack an archive or a name.
    pub fn add_to(self, reports: &mut BTreeMap<MemberId, Vec<Self>>) {
        let of_party = reports.entry(self.party).or_default();
        if !of_party.contains(&self) {
            of_party.push(self);
            of_party.sort_by_key(|report| (report.until_day, report.checkpoint.size));
        }
    }

    /// What the leaf in the party's log has.
    pub(super) fn sha256(&self) -> Hex32 {
        Hex32(comity_core::sha256(&canonical::to_vec(self)))
    }
}
