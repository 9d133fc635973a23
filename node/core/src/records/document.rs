//! The documents of records, one type for each kind. Each has a marking and is shown in three views.

mod compatibility;
mod content;
mod covering_note;
mod delisting;
mod evidence;
mod evidence_sources;
mod incident;
mod inquiry;
pub mod known_fields;
mod link_target;
mod onward;
mod opinion;
mod proposal;
mod purpose;
mod recall;
mod stance;
mod title;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

pub use content::SourcesBody;
pub use covering_note::CoveringNote;
pub use evidence::{Evidence, EvidenceRead, NotAppended};
pub use evidence_sources::{Collected, CustodyEvent, EvidenceSources};
pub use incident::{Attribution, Incident, IncidentRead};
pub use inquiry::{Inquiry, InquiryReply};
pub use link_target::{InvalidLinkTarget, LinkTarget};
pub use onward::{Grant, GrantDecision, Request};
pub use opinion::Opinion;
pub use purpose::{IntendedUse, InvalidUse, Purpose};
pub use recall::Recall;
pub use stance::Stance;
pub use title::Title;

use crate::members::member::MemberId;
use crate::records::delisting::{DelistingRefusal, DelistingRequest};
pub use crate::records::document_version::DocumentVersion;
use crate::records::marking::Marking;
use crate::records::proposal::{Proposal, ProposalRead};
use crate::records::record::{RecordId, RecordKind};
use crate::records::record_kinds::record_kinds;
use crate::values::canonical::{self, InvalidJson};
use crate::values::violation::{Cause, FieldProblem, Violations};
use content::{Content, Named};

macro_rules! documents {
    ($($(#[$what:meta])* $kind:ident, $name:literal, $letter:literal, $document:ty, $read:ty;)+) => {
        /// The content of a record.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum Document {
            $($(#[$what])* $kind($document),)+
        }

        /// What the `read` view shows, by kind.
        #[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub enum ReadBody {
            $($(#[$what])* $kind($read),)+
        }

        impl Document {
            /// Replaces the marking, and checks nothing.
            pub fn set_marking(&mut self, marking: Marking) {
                match self {
                    $(Self::$kind(document) => document.marking = marking,)+
                }
            }

            fn read(kind: RecordKind, bytes: &[u8]) -> Result<Self, InvalidJson> {
                Ok(match kind {
                    $(RecordKind::$kind => Self::$kind(canonical::from_slice(bytes)?),)+
                })
            }

            pub fn to_json(&self) -> Vec<u8> {
                match self {
                    $(Self::$kind(document) => canonical::to_vec(document),)+
                }
            }

            pub fn kind(&self) -> RecordKind {
                match self {
                    $(Self::$kind(_) => RecordKind::$kind,)+
                }
            }

            /// What the `read` view shows.
            pub fn read_body(&self) -> ReadBody {
                match self {
                    $(Self::$kind(document) => ReadBody::$kind(document.read_body().into()),)+
                }
            }

            fn content(&self) -> &dyn Content {
                match self {
                    $(Self::$kind(document) => document.as_content(),)+
                }
            }
        }

        impl ReadBody {
            pub fn kind(&self) -> RecordKind {
                match self {
                    $(Self::$kind(_) => RecordKind::$kind,)+
                }
            }

            fn named(&self) -> &dyn Named {
                match self {
                    $(Self::$kind(body) => body.as_named(),)+
                }
            }
        }
    };
}
record_kinds!(documents);

impl Document {
    /// The largest document, as JSON.
    pub const MAX_BYTES: usize = Proposal::MAX_BYTES;

    /// Reads and checks a JSON document of a kind.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn from_json(kind: RecordKind, bytes: &[u8]) -> Result<Self, Violations> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(Violations::one(
                "document",
                FieldProblem::TooLarge { bytes: bytes.len(), max: Self::MAX_BYTES },
            ));
        }
        let document = Self::read(kind, bytes)?;
        document.check()?;
        Ok(document)
    }

    /// Checks what the types cannot ensure.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn check(&self) -> Result<(), Violations> {
        let mut violations = Violations::default();
        // A proposal checks its marking itself, to keep the order of its fields.
        if !matches!(self, Self::Proposal(_)) {
            self.marking().check("marking", &mut violations);
        }
        self.content().check(&mut violations);
        violations.into_result()
    }

    pub fn marking(&self) -> &Marking {
        self.content().marking()
    }

    /// The first version that has everything in it. A partner that reads an older one does not get it.
    pub fn version(&self) -> DocumentVersion {
        match self {
            Self::Proposal(proposal) => proposal.public_part().document_version(),
            Self::Opinion(_)
            | Self::Incident(_)
            | Self::Evidence(_)
            | Self::Request(_)
            | Self::Grant(_)
            | Self::Recall(_) => DocumentVersion::FIRST,
            Self::DelistingRequest(_) | Self::DelistingRefusal(_) => DocumentVersion::SECOND,
            Self::Inquiry(_) | Self::InquiryReply(_) => DocumentVersion::THIRD,
        }
    }

    /// The document in its newest form, to be shown or interpreted: an opinion can be a request for delisting, or a refusal.
    #[must_use]
    pub fn upgraded(self) -> Self {
        let Self::Opinion(opinion) = &self else { return self };
        let request = compatibility::request_in(opinion).map(Self::DelistingRequest);
        request.or_else(|| compatibility::refusal_in(opinion).map(Self::DelistingRefusal)).unwrap_or(self)
    }

    /// The English title of the form in which it is stored.
    pub fn title(&self) -> String {
        self.content().title().to_string()
    }

    /// The title of its newest form.
    pub fn title_code(&self) -> Title {
        match self {
            Self::Opinion(note) if note.covering_note().is_some() => Title::CoveringNote { proposal: note.about },
            Self::Opinion(_) => self.clone().upgraded().content().title(),
            _ => self.content().title(),
        }
    }

    /// The partner's record that it answers. It may only be sent to that record's originator.
    pub fn about(&self) -> Option<RecordId> {
        self.content().about()
    }

    /// The own proposal that it goes with, if it is a covering note. `id` is that of its own record.
    pub fn accompanied(&self, id: RecordId) -> Option<RecordId> {
        let Self::Opinion(opinion) = self else { return None };
        (opinion.about.originator() == id.originator() && opinion.covering_note().is_some()).then_some(opinion.about)
    }

    /// What it points to. Readers see only the links that they may discover.
    pub fn links(&self) -> &[LinkTarget] {
        self.content().links()
    }

    /// What the `read_sources` view adds.
    pub fn sources_body(&self) -> SourcesBody {
        self.content().sources_body()
    }
}

impl ReadBody {
    /// As [`Document::upgraded`].
    #[must_use]
    pub fn upgraded(self) -> Self {
        let Self::Opinion(opinion) = &self else { return self };
        let request = compatibility::request_in(opinion).map(Self::DelistingRequest);
        request.or_else(|| compatibility::refusal_in(opinion).map(Self::DelistingRefusal)).unwrap_or(self)
    }

    /// As [`Document::title`].
    pub fn title(&self) -> String {
        self.named().title().to_string()
    }

    /// As [`Document::title_code`].
    pub fn title_code(&self) -> Title {
        match self {
            Self::Opinion(note) if note.covering_note().is_some() => Title::CoveringNote { proposal: note.about },
            Self::Opinion(_) => self.clone().upgraded().named().title(),
            _ => self.named().title(),
        }
    }

    /// The partner's record that it answers.
    pub fn about(&self) -> Option<RecordId> {
        self.named().about()
    }

    /// The records and entries that its text refers to. The links of evidence are a view of their own.
    pub fn references(self) -> Vec<LinkTarget> {
        use LinkTarget::{Entry, Record};
        match self.upgraded() {
            Self::Proposal(_) | Self::Incident(_) | Self::Evidence(_) => Vec::new(),
            Self::Opinion(opinion) => vec![Record(opinion.about)],
            Self::Request(request) => vec![Record(request.about)],
            Self::Grant(grant) => vec![Record(grant.about)],
            Self::Recall(recall) => vec![Record(recall.about)],
            Self::DelistingRequest(request) => vec![Entry(request.entry)],
            Self::DelistingRefusal(refusal) => vec![Record(refusal.request)],
            Self::Inquiry(inquiry) => inquiry.entries.into_iter().map(Entry).collect(),
            Self::InquiryReply(reply) => vec![Record(reply.about)],
        }
    }
}

/// The marking of an answer to a partner's record: as strict as that record's, and only for its originator.
pub fn answer_marking(about: RecordId, of: &Marking) -> Marking {
    Marking { releasable_to: BTreeSet::from([about.originator()]), ..of.clone() }
}

/// Checks that an answer is protected as well as what it answers. It may only be released to the originator, and everything else must be
/// at least as strict.
pub fn check_answer(own: MemberId, about: RecordId, of: &Marking, marking: &Marking, violations: &mut Violations) {
    if about.originator() == own {
        return;
    }
    let strict = Marking { releasable_to: marking.releasable_to.clone(), ..of.clone() };
    if !marking.is_at_least(&strict) {
        violations.push(
            "marking",
            FieldProblem::MarkingTooWeak
                .explained(format!("expected at least as strict as what it answers, {}", strict)),
        );
    }
    if marking.releasable_to.iter().any(|party| *party != about.originator()) {
        violations.push(
            "marking.releasable_to",
            Cause::AnswerToOthers
                .explained(format!("an answer goes only to {}, whose record it is about", about.originator())),
        );
    }
}

#[cfg(test)]
mod schemas;
#[cfg(test)]
mod tests;
