//! Proposals: a member's reasons for designating a subject.

mod involvement;
mod lost;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

pub use self::involvement::Involvement;
use crate::document_version::DocumentVersion;
use crate::edtf::DateRange;
use crate::list::command::measure::Measure;
use crate::marking::Marking;
use crate::subject::{CountryCode, Slug, Subject, check_prose, check_text};
use crate::violation::{Cause, FieldProblem, Violations};

/// A complete proposal. When it is tabled, all members see its public part. Only those who may read the record see `assessment`, and only
/// those who may read sources see `sources`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Proposal {
    pub title: String,
    pub marking: Marking,
    /// Who or what should be designated.
    pub subject: Subject,
    /// The statement of case. It will be published.
    pub statement_of_case: String,
    /// The measures that the proposer asks for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measures: Vec<MeasureSought>,
    /// The attacks that the subject is held responsible for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub incidents: Vec<IncidentMention>,
    /// What the subject has to do with chemical weapons.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub involvement: BTreeSet<Involvement>,
    /// Further information that is never published.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assessment: Option<String>,
    /// Reveals the sources.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sources: Vec<Source>,
}

/// What the `read` view shows of a proposal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProposalRead {
    pub title: String,
    pub subject: Subject,
    pub statement_of_case: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measures: Vec<MeasureSought>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub incidents: Vec<IncidentMention>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub involvement: BTreeSet<Involvement>,
    /// Further information that is never published.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assessment: Option<String>,
}

/// A sanction that the proposer asks for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MeasureSought {
    /// `asset_freeze`, `travel_ban`, `arms_embargo`, …
    pub kind: Slug,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// An attack, with what may be published about it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct IncidentMention {
    pub date: DateRange,
    pub place: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<CountryCode>,
    /// `sarin`, `chlorine`, …
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// Who found it: the title of a report, and the paragraph.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finding: Option<String>,
}

/// A source of information, with the two grades of NATO (STANAG 2511): how reliable the source is, and how likely the information.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Source {
    pub description: String,
    /// A (completely reliable) to F (cannot be judged).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reliability: Option<Reliability>,
    /// 1 (confirmed) to 6 (cannot be judged).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credibility: Option<u8>,
    /// Where the originator keeps it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub locator: Option<String>,
}

/// How reliable a source is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Reliability {
    /// Completely reliable.
    A,
    /// Usually reliable.
    B,
    /// Fairly reliable.
    C,
    /// Not usually reliable.
    D,
    /// Unreliable.
    E,
    /// Cannot be judged.
    F,
}

/// The part of a proposal that all members see when it is tabled. It is published if the ballot is adopted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PublicPart {
    pub subject: Subject,
    pub statement_of_case: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measures: Vec<MeasureSought>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub incidents: Vec<IncidentMention>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub involvement: BTreeSet<Involvement>,
}

impl Proposal {
    pub const TITLE_MAX_CHARS: usize = 200;
    /// The longest statement of case, assessment or description of a source.
    pub const PROSE_MAX_CHARS: usize = 20_000;
    /// The most measures, incidents or sources.
    pub const MAX_ITEMS: usize = 100;
    /// The most drafts that are named or saved in one call.
    pub const MAX_DRAFTS: usize = 1_000;
    /// The largest document, as JSON.
    pub const MAX_BYTES: usize = 512 * 1024;
    /// The beginning of a sentence in a draft that says what the author must still write. A proposal that contains it cannot be tabled.
    pub const TO_BE_COMPLETED: &str = "To be completed before tabling:";

    /// Reads and checks a JSON document.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn from_json(bytes: &[u8]) -> Result<Self, Violations> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(Violations::one(
                "document",
                FieldProblem::TooLarge { bytes: bytes.len(), max: Self::MAX_BYTES },
            ));
        }
        let proposal: Self = crate::canonical::from_slice(bytes)?;
        proposal.check()?;
        Ok(proposal)
    }

    /// Checks what the types cannot ensure.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn check(&self) -> Result<(), Violations> {
        let mut violations = Violations::default();
        self.check_into(&mut violations);
        violations.into_result()
    }

    pub(crate) fn check_into(&self, violations: &mut Violations) {
        check_text(violations, "title", &self.title, Self::TITLE_MAX_CHARS);
        self.marking.check("marking", violations);
        self.public_part().check_into(violations);
        if let Some(assessment) = &self.assessment {
            check_prose(violations, "assessment", assessment, Self::PROSE_MAX_CHARS);
        }
        check_sources(violations, &self.sources);
    }

    /// What the `read` view shows: everything except the marking and the sources.
    pub fn read_body(&self) -> ProposalRead {
        ProposalRead {
            title: self.title.clone(),
            subject: self.subject.clone(),
            statement_of_case: self.statement_of_case.clone(),
            measures: self.measures.clone(),
            incidents: self.incidents.clone(),
            involvement: self.involvement.clone(),
            assessment: self.assessment.clone(),
        }
    }

    /// A proposal with this public part and nothing else, named after its subject.
    pub fn of_text(part: PublicPart, marking: Marking) -> Self {
        let PublicPart { subject, statement_of_case, measures, incidents, involvement } = part;
        let title = subject.primary_name().chars().take(Self::TITLE_MAX_CHARS).collect();
        let (assessment, sources) = (None, Vec::new());
        Self { title, marking, subject, statement_of_case, measures, incidents, involvement, assessment, sources }
    }

    /// The part that all members would see if it were tabled.
    pub fn public_part(&self) -> PublicPart {
        PublicPart {
            subject: self.subject.clone(),
            statement_of_case: self.statement_of_case.clone(),
            measures: self.measures.clone(),
            incidents: self.incidents.clone(),
            involvement: self.involvement.clone(),
        }
    }
}

impl PublicPart {
    /// The largest public part, as JSON. It must fit beside a list command.
    pub const MAX_BYTES: usize = 256 * 1024;

    /// Reads and checks a JSON document.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn from_json(bytes: &[u8]) -> Result<Self, Violations> {
        if bytes.len() > Self::MAX_BYTES {
            return Err(Violations::one(
                "public_part",
                FieldProblem::TooLarge { bytes: bytes.len(), max: Self::MAX_BYTES },
            ));
        }
        let part: Self = crate::canonical::from_slice(bytes)?;
        let mut violations = Violations::default();
        part.check_into(&mut violations);
        violations.into_result()?;
        Ok(part)
    }

    /// The first version that has everything in it, both in a record and as a public text.
    ///
    /// A field or value of a later version needs that version if it is set. `document/known_fields.rs` lists them all. It is never
    /// 2 or 3: see [`DocumentVersion::needs_rules`].
    pub fn document_version(&self) -> DocumentVersion {
        DocumentVersion::FIRST
    }

    /// Checks whether it can be tabled. It must say what the subject has to do with chemical weapons, by an incident or by its
    /// involvement. It must be complete, and each measure in it must be possible.
    ///
    /// # Errors
    /// What is missing in which field.
    pub fn check_case(&self) -> Result<(), Violations> {
        let mut violations = Violations::default();
        if self.incidents.is_empty() && self.involvement.is_empty() {
            violations.push(
                "involvement",
                FieldProblem::NoCase.explained(format!(
                    "no chemical-weapons case: name an incident, or one or more of {}",
                    Involvement::names()
                )),
            );
        }
        if self.statement_of_case.contains(Proposal::TO_BE_COMPLETED) {
            violations.push(
                "statement_of_case",
                FieldProblem::Unfinished.explained(format!(
                    "still says `{}`: write what it asks for, and take it out",
                    Proposal::TO_BE_COMPLETED
                )),
            );
        }
        for (i, kind) in self.measures.iter().map(|measure| &measure.kind).enumerate() {
            if !Measure::is_kind(kind) {
                let known = "expected one such as asset_freeze or travel_ban";
                violations.push(
                    format!("measures[{i}].kind"),
                    Cause::MeasureKind.explained(format!("`{kind}` is not a known kind of measure: {known}")),
                );
            }
        }
        violations.into_result()
    }

    fn check_into(&self, violations: &mut Violations) {
        self.subject.check("subject", violations);
        check_prose(violations, "statement_of_case", &self.statement_of_case, Proposal::PROSE_MAX_CHARS);
        check_count(violations, "measures", self.measures.len());
        for (i, measure) in self.measures.iter().take(Proposal::MAX_ITEMS).enumerate() {
            if let Some(note) = &measure.note {
                check_text(violations, &format!("measures[{i}].note"), note, Subject::TEXT_MAX_CHARS);
            }
        }
        check_count(violations, "incidents", self.incidents.len());
        check_incidents(violations, &self.incidents);
    }
}

pub(crate) fn check_incidents(violations: &mut Violations, incidents: &[IncidentMention]) {
    for (i, incident) in incidents.iter().take(Proposal::MAX_ITEMS).enumerate() {
        let at = format!("incidents[{i}]");
        check_text(violations, &format!("{at}.place"), &incident.place, Subject::TEXT_MAX_CHARS);
        if let Some(agent) = &incident.agent {
            check_text(violations, &format!("{at}.agent"), agent, Subject::TEXT_MAX_CHARS);
        }
        if let Some(finding) = &incident.finding {
            check_prose(violations, &format!("{at}.finding"), finding, Proposal::PROSE_MAX_CHARS);
        }
    }
}

pub(crate) fn check_sources(violations: &mut Violations, sources: &[Source]) {
    check_count(violations, "sources", sources.len());
    for (i, source) in sources.iter().take(Proposal::MAX_ITEMS).enumerate() {
        let at = format!("sources[{i}]");
        check_prose(violations, &format!("{at}.description"), &source.description, Proposal::PROSE_MAX_CHARS);
        if source.credibility.is_some_and(|c| !(1..=6).contains(&c)) {
            violations.push(
                format!("{at}.credibility"),
                FieldProblem::between(1, 6u8).explained("expected 1 (confirmed) to 6 (cannot be judged)"),
            );
        }
        if let Some(locator) = &source.locator {
            check_text(violations, &format!("{at}.locator"), locator, Subject::TEXT_MAX_CHARS);
        }
    }
}

pub(crate) fn check_count(violations: &mut Violations, field: &str, count: usize) {
    if count > Proposal::MAX_ITEMS {
        violations.push(
            field,
            FieldProblem::TooMany { max: Proposal::MAX_ITEMS }
                .explained(format!("{count} items: at most {}", Proposal::MAX_ITEMS)),
        );
    }
}

#[cfg(test)]
mod tests;
