//! Ballots: reading them, and this member's commands on them.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

#[cfg(test)]
mod batch_entries_tests;
pub(crate) mod batches;
pub(crate) mod cautions;
mod duplicates;
pub(crate) mod erased;
mod last_comparison;
mod left_out;
#[cfg(test)]
mod mergers_tests;
mod order;
pub(crate) mod planning;
pub(crate) mod proposals;
pub(crate) mod reading;
pub(crate) mod requests;
pub(crate) mod services;
pub(crate) mod submission;

use comity_core::audit::access::AccessedResource;
use comity_core::list::{Ballot, PublicText};
use comity_core::records::proposal::PublicPart;
use comity_core::{MemberId, Timestamp};

/// The bytes from which a ballot's id is computed, so that a signer need not trust this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TabledBytes {
    /// The payload of the tabling command: its SHA-256 is the ballot's id.
    pub payload: Vec<u8>,
    /// The tabled text; `None` once it is erased.
    pub text: Option<PublicText>,
}

/// A ballot and the text that was tabled.
#[derive(Debug, Clone)]
pub struct BallotView {
    pub ballot: Ballot,
    /// The exact bytes of the text; empty if it was erased.
    pub text: Vec<u8>,
    /// The bytes from which its id is computed; left out of lists.
    pub tabled: Option<TabledBytes>,
    /// The primary name of its subject, if it has one.
    pub subject: String,
    /// Now, in list time.
    pub list_time: Timestamp,
    /// The members whose silence does not count, because their nodes were not heard.
    pub unheard: Vec<MemberId>,
    /// Whether the entry that it listed or is about was annulled.
    pub is_annulled: bool,
    /// Whether it is open, and about an entry that has left the list already.
    pub is_former: bool,
}

impl BallotView {
    /// For the access log. A ballot without a view there means that its reader saw the subject's name.
    pub fn touched(&self) -> AccessedResource {
        let touched = AccessedResource::resource(self.ballot.id.to_string());
        let is_about_subject = self.ballot.motion.has_subject() || self.ballot.motion.entry().is_some();
        if is_about_subject && self.subject.is_empty() { touched.by("no_text") } else { touched }
    }
}

pub(crate) fn subject_name(text: &[u8]) -> String {
    PublicPart::from_json(text).map(|p| p.subject.primary_name().to_owned()).unwrap_or_default()
}

#[cfg(test)]
mod tests;
#[cfg(test)]
pub(crate) mod undoing_tests;
