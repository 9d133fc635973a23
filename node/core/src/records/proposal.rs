//! Proposals: a member's reasons for designating a subject.

mod event;
mod involvement;
pub mod lost;
mod outdated;
pub mod past_dates;
mod translation;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

pub use self::event::SubjectEvent;
pub use self::involvement::Involvement;
pub use self::translation::Translation;
use crate::list::command::measure::Measure;
use crate::records::document_version::DocumentVersion;
use crate::records::marking::Marking;
use crate::subjects::subject::{CountryCode, Slug, Subject, check_prose, check_text};
use crate::values::edtf::DateRange;
use crate::values::violation::{Cause, FieldProblem, Violations};

/// A complete proposal. When it is tabled, all members see its public part. Only those who may read the record see `assessment`, and only
/// those who may read sources see `sources`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<SubjectEvent>,
    /// That of the statement of case.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<Slug>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub translations: Vec<Translation>,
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
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<SubjectEvent>,
    /// That of the statement of case.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<Slug>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub translations: Vec<Translation>,
    /// Further information that is never published.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assessment: Option<String>,
}

/// A sanction that the proposer asks for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct MeasureSought {
    /// `asset_freeze`, `travel_ban`, `arms_embargo`, …
    pub kind: Slug,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// An attack, with what may be published about it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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
    /// What the subject did: `ordered`, `carried_out`, `supplied`, …
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub roles: BTreeSet<Slug>,
    /// The body that attributed the attack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attributed_by: Option<String>,
}

impl IncidentMention {
    /// The roles that have words in each language, in the order in which they are shown.
    pub const ROLES: [&str; 7] =
        ["ordered", "planned", "carried_out", "produced", "supplied", "transported", "concealed"];

    /// An attack, with nothing about who is responsible.
    pub const fn new(date: DateRange, place: String, country: Option<CountryCode>, agent: Option<String>) -> Self {
        Self { date, place, country, agent, finding: None, roles: BTreeSet::new(), attributed_by: None }
    }

    /// The same attack, without what one text says about its own subject.
    #[must_use]
    pub fn bare(&self) -> Self {
        Self::new(self.date, self.place.clone(), self.country, self.agent.clone())
    }

    /// Whether it has a field of [`DocumentVersion::FOURTH`].
    pub(crate) fn has_attribution(&self) -> bool {
        !self.roles.is_empty() || self.attributed_by.is_some()
    }
}

/// A source of information, with the two grades of NATO (STANAG 2511): how reliable the source is, and how likely the information.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Source {
    pub description: String,
    /// A (completely reliable) to F (cannot be judged).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reliability: Option<Reliability>,
    /// 1 (confirmed) to 6 (cannot be judged).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1, max = 6)))]
    pub credibility: Option<u8>,
    /// Where the originator keeps it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub locator: Option<String>,
}

/// How reliable a source is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<SubjectEvent>,
    /// That of the statement of case.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<Slug>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub translations: Vec<Translation>,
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
        let proposal: Self = crate::values::canonical::from_slice(bytes)?;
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
            events: self.events.clone(),
            language: self.language.clone(),
            translations: self.translations.clone(),
            assessment: self.assessment.clone(),
        }
    }

    /// A proposal with this public part and nothing else, named after its subject.
    pub fn of_text(part: PublicPart, marking: Marking) -> Self {
        let PublicPart { subject, statement_of_case, measures, incidents, involvement, events, .. } = part;
        let title = subject.primary_name().chars().take(Self::TITLE_MAX_CHARS).collect();
        let (assessment, sources) = (None, Vec::new());
        Self {
            title,
            marking,
            subject,
            statement_of_case,
            measures,
            incidents,
            involvement,
            events,
            language: part.language,
            translations: part.translations,
            assessment,
            sources,
        }
    }

    /// The part that all members would see if it were tabled.
    pub fn public_part(&self) -> PublicPart {
        self.read_body().into_public_part()
    }
}

impl ProposalRead {
    /// The part that all members would see if it were tabled.
    pub fn into_public_part(self) -> PublicPart {
        let Self {
            subject, statement_of_case, measures, incidents, involvement, events, language, translations, ..
        } = self;
        PublicPart { subject, statement_of_case, measures, incidents, involvement, events, language, translations }
    }
}

impl PublicPart {
    /// The largest public part, as JSON. It must fit beside a list command.
    pub const MAX_BYTES: usize = 256 * 1024;

    /// A text with nothing but its subject and its statement.
    pub fn new(subject: Subject, statement_of_case: String) -> Self {
        let (measures, incidents, involvement, events, language, translations) = Default::default();
        Self { subject, statement_of_case, measures, incidents, involvement, events, language, translations }
    }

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
        let part: Self = crate::values::canonical::from_slice(bytes)?;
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
        let is_fourth = self.subject.links.iter().any(|link| !link.period().is_unknown())
            || self.incidents.iter().any(IncidentMention::has_attribution)
            || !self.events.is_empty()
            || self.language.is_some()
            || !self.translations.is_empty();
        if is_fourth { DocumentVersion::FOURTH } else { DocumentVersion::FIRST }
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
        for (field, _) in self.reasons().filter(|(_, text)| text.contains(Proposal::TO_BE_COMPLETED)) {
            violations.push(
                field,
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

    /// The statement of case, and then its translations.
    pub fn statements(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.statement_of_case).chain(self.translations.iter().map(|it| &it.statement_of_case))
    }

    /// The statement of case, its translations, and the texts of attacks and events, each with its field.
    pub(crate) fn reasons(&self) -> impl Iterator<Item = (String, &String)> {
        let mut all = vec![("statement_of_case".to_owned(), Some(&self.statement_of_case))];
        for (i, it) in self.translations.iter().enumerate() {
            all.push((format!("translations[{i}].statement_of_case"), Some(&it.statement_of_case)));
        }
        for (i, it) in self.incidents.iter().enumerate() {
            all.push((format!("incidents[{i}].finding"), it.finding.as_ref()));
            all.push((format!("incidents[{i}].attributed_by"), it.attributed_by.as_ref()));
        }
        for (i, it) in self.events.iter().enumerate() {
            all.push((format!("events[{i}].authority"), it.authority.as_ref()));
            all.push((format!("events[{i}].reference"), it.reference.as_ref()));
        }
        all.into_iter().filter_map(|(field, text)| Some((field, text?)))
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
        check_count(violations, "events", self.events.len());
        event::check(violations, &self.events);
        check_count(violations, "translations", self.translations.len());
        translation::check(violations, self.language.as_ref(), &self.translations, Proposal::PROSE_MAX_CHARS);
    }
}

pub(crate) fn check_incidents(violations: &mut Violations, incidents: &[IncidentMention]) {
    for (i, incident) in incidents.iter().take(Proposal::MAX_ITEMS).enumerate() {
        let at = format!("incidents[{i}]");
        check_text(violations, &format!("{at}.place"), &incident.place, Subject::TEXT_MAX_CHARS);
        if let Some(agent) = &incident.agent {
            check_text(violations, &format!("{at}.agent"), agent, Subject::TEXT_MAX_CHARS);
        }
        check_count(violations, &format!("{at}.roles"), incident.roles.len());
        if let Some(body) = &incident.attributed_by {
            check_text(violations, &format!("{at}.attributed_by"), body, Subject::TEXT_MAX_CHARS);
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
mod attribution_tests;
#[cfg(test)]
mod tests;
