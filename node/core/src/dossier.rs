//! What two people decide of a dossier: which of the member's records go to an authority outside the federation.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::clearance::Clearance;
use crate::document::IntendedUse;
use crate::list::EntryId;
use crate::subject::{Subject, check_text};
use crate::{RecordId, VersionId, Violations};

/// In a leaf of the access log, `because` has the authority after this.
pub const AUTHORITY_PREFIX: &str = "authority:";

/// Who gets a dossier.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Addressee {
    pub authority: String,
    /// The authority's reference.
    pub case: String,
}

impl fmt::Display for Addressee {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({})", self.authority, self.case)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Selection {
    pub entry: EntryId,
    pub to: Addressee,
    pub intended_use: IntendedUse,
    /// The requester's. It has only the compartments of exhibits, because the names of others are secret, too.
    pub clearance: Clearance,
    /// They are numbered in this order, from 1.
    pub exhibits: Vec<Chosen>,
    /// INVARIANT: the approver sees these, and the dossier has no trace of them.
    pub left_out: Vec<Omitted>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Chosen {
    pub record: RecordId,
    pub version: VersionId,
    pub with_sources: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Omitted {
    pub record: RecordId,
    pub why: Omission,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Omission {
    /// The requester's.
    Reason(String),
    NeverInProceedings,
    /// Withdrawn or recalled. One person can withdraw a record, so the approver must see that, too.
    TakenBack,
    /// Only an earlier version was evidence on the entry. One person can remove a link, too.
    Unlinked,
}

impl Selection {
    /// One leaf of the access log names so many, each with the authority.
    pub const RECORDS_MAX: usize = 500;
    pub const ADDRESSEE_MAX_CHARS: usize = 120;
    /// Of all their documents, which the approver gets in one answer.
    pub const MAX_BYTES: usize = 3 * 1024 * 1024;

    /// The exhibits, then what is left out.
    pub fn records(&self) -> impl Iterator<Item = RecordId> {
        self.exhibits.iter().map(|it| it.record).chain(self.left_out.iter().map(|it| it.record))
    }

    pub fn numbered(&self) -> impl Iterator<Item = (u32, &Chosen)> {
        (1..).zip(&self.exhibits)
    }

    /// Checks the texts that the requester has typed.
    pub fn check(&self, violations: &mut Violations) {
        check_text(violations, "authority", &self.to.authority, Self::ADDRESSEE_MAX_CHARS);
        check_text(violations, "case", &self.to.case, Self::ADDRESSEE_MAX_CHARS);
        for Omitted { record, why } in &self.left_out {
            if let Omission::Reason(reason) = why {
                check_text(violations, &format!("leave_out[{record}]"), reason, Subject::TEXT_MAX_CHARS);
            }
        }
    }
}
