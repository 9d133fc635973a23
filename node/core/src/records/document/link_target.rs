//! What a record can point to.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::list::EntryId;
use crate::records::record::{RecordId, RecordKind};
use crate::values::canonical;

/// A record, or an entry of the list. Everybody may discover entries.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LinkTarget {
    /// A proposal or an incident.
    Record(RecordId),
    Entry(EntryId),
}

/// A text is not the id of something to point to.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a proposal, an incident or an entry, such as FR-P-8K3M9QXT2V4N6R7W or CW-2026-0001")]
pub struct InvalidLinkTarget;

impl FromStr for LinkTarget {
    type Err = InvalidLinkTarget;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if let Ok(record) = text.parse::<RecordId>() {
            use RecordKind::{
                DelistingRefusal, DelistingRequest, Evidence, Grant, Incident, Inquiry, InquiryReply, Opinion,
                Proposal, Recall, Request,
            };
            return match record.kind() {
                Proposal | Incident => Ok(Self::Record(record)),
                Opinion | DelistingRequest | DelistingRefusal | Inquiry | InquiryReply | Evidence | Request | Grant
                | Recall => Err(InvalidLinkTarget),
            };
        }
        text.parse().map(Self::Entry).map_err(|_| InvalidLinkTarget)
    }
}

impl fmt::Display for LinkTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Record(record) => record.fmt(f),
            Self::Entry(entry) => entry.fmt(f),
        }
    }
}

impl Serialize for LinkTarget {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for LinkTarget {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        canonical::parse_str(d)
    }
}
