//! Evidence references. The material itself stays with its originator and is never sent.

use serde::{Deserialize, Serialize};

use crate::records::document::content::{Content, Named, SourcesBody};
use crate::records::document::evidence_sources::{Collected, CustodyEvent, EvidenceSources};
use crate::records::document::link_target::LinkTarget;
use crate::records::document::title::Title;
use crate::records::marking::Marking;
use crate::records::proposal::{Proposal, Reliability, check_count};
use crate::subjects::subject::{Slug, Subject, check_prose, check_text};
use crate::values::canonical::{Hex32, SafeInt};
use crate::values::timestamp::Timestamp;
use crate::values::violation::{FieldProblem, Violations};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Evidence {
    pub title: String,
    /// It can be stricter than the marking of the proposal that the evidence supports.
    pub marking: Marking,
    /// `document`, `image`, `video`, `sample`, `testimony`, …
    pub material: Slug,
    /// What the material shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    /// Who has the material. Reveals the source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub holder: Option<String>,
    /// Where the holder can find it. It is in no view and never leaves the originator's node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub locator: Option<String>,
    /// SHA-256 of the material. Reveals the source, because others may have the same material.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sha256: Option<Hex32>,
    /// The size of the material. Reveals the source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bytes: Option<SafeInt>,
    /// Reveals the source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collected: Option<Collected>,
    /// How reliable the source is: A to F (STANAG 2511).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reliability: Option<Reliability>,
    /// How likely the information is: 1 (confirmed) to 6 (cannot be judged).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1, max = 6)))]
    pub credibility: Option<u8>,
    /// Everybody who had the material, in order. New events are only added at the end. Reveals the source.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub custody: Vec<CustodyEvent>,
    /// The proposals, incidents and entries that it is about.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<LinkTarget>,
}

/// What the `read` view shows of an evidence reference.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EvidenceRead {
    pub title: String,
    pub material: Slug,
    /// What the material shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reliability: Option<Reliability>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credibility: Option<u8>,
}

/// A new version does not continue the old one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NotAppended {
    #[error("custody[{0}] is not what it was: events are only ever added at the end")]
    Custody(usize),
    #[error("the SHA-256 is not what it was: other material is another reference")]
    Material,
}

impl Evidence {
    /// Checks that this version continues an earlier one: custody events are only added at the end, and the material stays the same.
    ///
    /// # Errors
    /// What was changed.
    pub fn continues(&self, earlier: &Self) -> Result<(), NotAppended> {
        for (i, event) in earlier.custody.iter().enumerate() {
            if self.custody.get(i) != Some(event) {
                return Err(NotAppended::Custody(i));
            }
        }
        if earlier.sha256.is_some() && self.sha256 != earlier.sha256 {
            return Err(NotAppended::Material);
        }
        Ok(())
    }

    pub(super) fn read_body(&self) -> EvidenceRead {
        EvidenceRead {
            title: self.title.clone(),
            material: self.material.clone(),
            description: self.description.clone(),
            reliability: self.reliability,
            credibility: self.credibility,
        }
    }
}

impl Named for Evidence {
    fn title(&self) -> Title {
        Title::Text { text: self.title.clone() }
    }
}

impl Content for Evidence {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        check_text(violations, "title", &self.title, Proposal::TITLE_MAX_CHARS);
        for (field, text) in [("holder", &self.holder), ("locator", &self.locator)] {
            if let Some(text) = text {
                check_text(violations, field, text, Subject::TEXT_MAX_CHARS);
            }
        }
        if let Some(description) = &self.description {
            check_prose(violations, "description", description, Proposal::PROSE_MAX_CHARS);
        }
        if let Some(collected) = &self.collected {
            for (field, text) in [("collected.by", &collected.by), ("collected.place", &collected.place)] {
                if let Some(text) = text {
                    check_text(violations, field, text, Subject::TEXT_MAX_CHARS);
                }
            }
        }
        if self.credibility.is_some_and(|c| !(1..=6).contains(&c)) {
            violations.push(
                "credibility",
                FieldProblem::between(1, 6u8).explained("expected 1 (confirmed) to 6 (cannot be judged)"),
            );
        }
        check_count(violations, "links", self.links.len());
        check_count(violations, "custody", self.custody.len());
        let mut before: Option<Timestamp> = None;
        for (i, event) in self.custody.iter().take(Proposal::MAX_ITEMS).enumerate() {
            let at = format!("custody[{i}]");
            check_text(violations, &format!("{at}.from"), &event.from, Subject::TEXT_MAX_CHARS);
            check_text(violations, &format!("{at}.to"), &event.to, Subject::TEXT_MAX_CHARS);
            for (field, text) in [("seal", &event.seal), ("note", &event.note)] {
                if let Some(text) = text {
                    check_text(violations, &format!("{at}.{field}"), text, Subject::TEXT_MAX_CHARS);
                }
            }
            if event.hash_checked && self.sha256.is_none() {
                violations.push(
                    format!("{at}.hash_checked"),
                    FieldProblem::NotAllowed.explained("there is no sha256 to check against"),
                );
            }
            if before.is_some_and(|before| event.at < before) {
                violations.push(format!("{at}.at"), FieldProblem::OutOfOrder);
            }
            before = Some(event.at);
        }
    }

    fn links(&self) -> &[LinkTarget] {
        &self.links
    }

    fn sources_body(&self) -> SourcesBody {
        SourcesBody::Evidence(Box::new(EvidenceSources {
            holder: self.holder.clone(),
            sha256: self.sha256,
            bytes: self.bytes,
            collected: self.collected.clone(),
            custody: self.custody.clone(),
        }))
    }
}

impl Named for EvidenceRead {
    fn title(&self) -> Title {
        Title::Text { text: self.title.clone() }
    }
}
