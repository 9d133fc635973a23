//! Which of the member's records go to an authority outside the federation, which do not, and what has changed since.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod differences;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use self::differences::{Difference, Differences};
use crate::list::{EntryId, Ground, PublishedEvent};
use crate::records::clearance::Clearance;
use crate::records::document::IntendedUse;
use crate::subjects::subject::{Subject, check_text};
use crate::{RecordId, Timestamp, VersionId, Violations};

/// In a leaf of the access log, `because` has the authority after this.
pub const AUTHORITY_PREFIX: &str = "authority:";

/// For how long after its approval a dossier can be written.
pub const WRITE_DAYS: i64 = 14;

/// Whether the time to write an approved dossier has passed.
pub fn has_expired(approved: Timestamp, now: Timestamp) -> bool {
    now.as_seconds() - approved.as_seconds() > WRITE_DAYS * 24 * 3_600
}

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
    /// It is ORCON, may never be used in proceedings, or has a provider's condition, and nobody has named it.
    NotNamed,
    /// Withdrawn or recalled. One person can withdraw a record, so the approver must see that, too.
    TakenBack,
    /// Only an earlier version was evidence on the entry or its incidents. One person can remove a link, too.
    Unlinked,
}

impl Selection {
    /// The most exhibits. One leaf of the access log names so many, each with the authority.
    pub const RECORDS_MAX: usize = 500;
    /// The most records in `left_out`.
    pub const LEFT_OUT_MAX: usize = 2_000;
    pub const ADDRESSEE_MAX_CHARS: usize = 120;
    /// Of the documents of all exhibits, which the approver gets in one answer.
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

crate::values::code::codes! {
    /// Why a record that concerns a dossier is not in it. It is worked out for each reader, and never stored.
    #[derive(thiserror::Error)]
    pub enum WhyOmitted {
        #[error("the requester says: {reason}")]
        Reason = "REASON" { reason: String },
        #[error("it may never be used in proceedings")]
        NeverInProceedings = "NEVER_IN_PROCEEDINGS",
        #[error(
            "it is ORCON, may never be used in proceedings, or has a provider's condition: a new request can take it \
             with --add"
        )]
        NotNamed = "NOT_NAMED",
        #[error("it was withdrawn or recalled, or a restore has lost its correction")]
        TakenBack = "TAKEN_BACK",
        #[error("an edit has removed its link to the entry or to an incident")]
        Unlinked = "UNLINKED",
        #[error("it is evidence on an incident, and not on the entry: a new request can take it with --add")]
        OnIncident = "ON_INCIDENT",
        #[error("it was registered or linked after the request: only a new request takes it")]
        Later = "LATER",
        #[error("the requester could not see it as evidence on the entry")]
        NotSeen = "NOT_SEEN",
        #[error("it is a partner's record: only that partner can give it to the authority")]
        OfPartner = "OF_PARTNER",
    }
}

impl From<&Omission> for WhyOmitted {
    fn from(omission: &Omission) -> Self {
        match omission {
            Omission::Reason(reason) => Self::Reason { reason: reason.clone() },
            Omission::NeverInProceedings => Self::NeverInProceedings,
            Omission::NotNamed => Self::NotNamed,
            Omission::TakenBack => Self::TakenBack,
            Omission::Unlinked => Self::Unlinked,
        }
    }
}

crate::values::code::codes! {
    /// What has happened after a dossier was written.
    #[derive(thiserror::Error)]
    pub enum DossierChange {
        #[error("{entry} was amended")]
        Amended = "AMENDED" { entry: EntryId, differences: Differences },
        #[error("{entry} was delisted ({ground})")]
        Delisted = "DELISTED" { entry: EntryId, ground: Ground, differences: Differences },
        #[error("{entry} was ANNULLED: a court decided so, or the wrong person was listed")]
        Annulled = "ANNULLED" { entry: EntryId },
        #[error("{entry} was merged into {into}")]
        Merged = "MERGED" { entry: EntryId, into: EntryId, differences: Differences },
        #[error("{entry}, which is in its network, was ANNULLED")]
        NetworkAnnulled = "NETWORK_ANNULLED" { entry: EntryId },
        #[error("{entry}, which concerns its network, was {}", participle(decision))]
        NetworkChanged = "NETWORK_CHANGED" { entry: EntryId, decision: Box<PublishedEvent>, differences: Differences },
        #[error("the members have erased all texts of {entry}, with its name")]
        TextsErased = "TEXTS_ERASED" { entry: EntryId },
        #[error("the sender has another address")]
        ContactChanged = "CONTACT_CHANGED" { differences: Differences },
        #[error("the national measure {measure} was attached")]
        MeasureAttached = "MEASURE_ATTACHED" { measure: String, differences: Differences },
        #[error("the national measure {measure} has ended")]
        MeasureEnded = "MEASURE_ENDED" { measure: String, differences: Differences },
        #[error("exhibit {exhibit} was changed")]
        ExhibitChanged = "EXHIBIT_CHANGED" { exhibit: u32, record: RecordId },
        #[error("exhibit {exhibit} was withdrawn or recalled")]
        ExhibitWithdrawn = "EXHIBIT_WITHDRAWN" { exhibit: u32, record: RecordId },
        #[error("exhibit {exhibit} was recalled after its withdrawal")]
        ExhibitRecalled = "EXHIBIT_RECALLED" { exhibit: u32, record: RecordId },
        #[error("{record}, which is evidence outside the dossier, is new or has changed")]
        NewEvidence = "NEW_EVIDENCE" { record: RecordId },
        #[error("{record}, of which the authority was told, was changed, taken back or recalled by its originator")]
        EvidenceGone = "EVIDENCE_GONE" { record: RecordId },
        #[error("{record}, of which the authority was told, has been recalled since")]
        EvidenceRecalled = "EVIDENCE_RECALLED" { record: RecordId },
        #[error("its subject seems to be listed again, as {entry}")]
        ListedAgain = "LISTED_AGAIN" { entry: EntryId },
    }
}

fn participle(decision: &PublishedEvent) -> String {
    match decision {
        PublishedEvent::Delisted { ground, .. } => format!("delisted ({ground})"),
        PublishedEvent::Merged { into, .. } => format!("merged into {into}"),
        other => other.name().to_owned(),
    }
}

impl DossierChange {
    /// Old beside new. Empty if one of the two texts is erased.
    pub fn differences(&self) -> &[Difference] {
        match self {
            Self::Amended { differences, .. }
            | Self::Delisted { differences, .. }
            | Self::Merged { differences, .. }
            | Self::NetworkChanged { differences, .. }
            | Self::ContactChanged { differences }
            | Self::MeasureAttached { differences, .. }
            | Self::MeasureEnded { differences, .. } => differences.as_slice(),
            Self::Annulled { .. }
            | Self::NetworkAnnulled { .. }
            | Self::TextsErased { .. }
            | Self::ExhibitChanged { .. }
            | Self::ExhibitWithdrawn { .. }
            | Self::EvidenceGone { .. }
            | Self::EvidenceRecalled { .. }
            | Self::ListedAgain { .. }
            | Self::ExhibitRecalled { .. }
            | Self::NewEvidence { .. } => &[],
        }
    }

    /// What has happened and its differences, in English.
    pub fn in_words(&self) -> String {
        self.differences().iter().fold(self.to_string(), |words, difference| format!("{words}. {difference}"))
    }
}

crate::values::code::serialized_as_raw!(DossierChange);
