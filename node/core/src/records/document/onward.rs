//! Onward release: a partner that has a copy asks for it, and the originator decides and sends the record itself.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::records::document::content::{Content, Named};
use crate::records::document::title::Title;
use crate::records::marking::Marking;
use crate::records::proposal::Proposal;
use crate::records::record::{RecordId, RecordKind};
use crate::subjects::subject::check_prose;
use crate::values::timestamp::Timestamp;
use crate::values::violation::{Cause, FieldProblem, Violations};

/// A request to the originator to release a record to another party.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Request {
    /// For the originator of the record.
    pub marking: Marking,
    pub about: RecordId,
    /// The party that should get the record.
    pub to: MemberId,
    pub purpose: String,
    /// The end of the release, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
}

/// The originator's answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Grant {
    /// For the party that asked.
    pub marking: Marking,
    pub about: RecordId,
    /// The request. `None` if nobody asked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<RecordId>,
    /// The party that gets the record, or does not.
    pub to: MemberId,
    pub decision: GrantDecision,
    /// The purpose, or the reason for the refusal.
    pub purpose: String,
    /// The end of the release, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GrantDecision {
    Granted,
    Refused,
}

impl fmt::Display for GrantDecision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Granted => "granted",
            Self::Refused => "refused",
        })
    }
}

impl Request {
    pub(super) fn read_body(&self) -> Self {
        self.clone()
    }
}

impl Named for Request {
    fn title(&self) -> Title {
        Title::ReleaseRequest { record: self.about, to: self.to }
    }

    fn about(&self) -> Option<RecordId> {
        Some(self.about)
    }
}

impl Content for Request {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        check_prose(violations, "purpose", &self.purpose, Proposal::PROSE_MAX_CHARS);
        check_releasable(self.about, violations);
        if self.to == self.about.originator() {
            violations.push("to", Cause::Originator.explained(format!("{} is whose record it is", self.to)));
        }
    }
}

impl Grant {
    pub(super) fn read_body(&self) -> Self {
        self.clone()
    }
}

impl Named for Grant {
    fn title(&self) -> Title {
        let (record, to) = (self.about, self.to);
        match self.decision {
            GrantDecision::Granted => Title::ReleaseGranted { record, to },
            GrantDecision::Refused => Title::ReleaseRefused { record, to },
        }
    }

    fn about(&self) -> Option<RecordId> {
        self.request
    }
}

impl Content for Grant {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        check_prose(violations, "purpose", &self.purpose, Proposal::PROSE_MAX_CHARS);
        check_releasable(self.about, violations);
        if self.request.is_some_and(|request| request.kind() != RecordKind::Request) {
            violations
                .push("request", Cause::RecordKind.explained("expected a request, such as DE-Q-8K3M9QXT2V4N6R7W"));
        }
        if self.decision == GrantDecision::Refused && self.until.is_some() {
            violations.push("until", FieldProblem::NotAllowed.explained("a refusal has no end"));
        }
    }
}

/// Checks that a record may be released onward: it must be about the case, not about what members say to each other.
fn check_releasable(about: RecordId, violations: &mut Violations) {
    let is_about_the_case = match about.kind() {
        RecordKind::Proposal | RecordKind::Incident | RecordKind::Evidence => true,
        RecordKind::Opinion
        | RecordKind::DelistingRequest
        | RecordKind::DelistingRefusal
        | RecordKind::Inquiry
        | RecordKind::InquiryReply
        | RecordKind::Request
        | RecordKind::Grant
        | RecordKind::Recall => false,
    };
    if !is_about_the_case {
        violations.push(
            "about",
            Cause::RecordKind
                .explained("expected a proposal, an incident or an evidence reference, such as FR-E-8K3M9QXT2V4N6R7W"),
        );
    }
}
