//! Incidents: attacks, with what their originator knows about them.

use serde::{Deserialize, Serialize};

use crate::records::document::content::{Content, Named, SourcesBody};
use crate::records::document::title::Title;
use crate::records::marking::Marking;
use crate::records::proposal::{Proposal, Source, check_count, check_sources};
use crate::subjects::subject::{CountryCode, Subject, check_prose, check_text};
use crate::values::edtf::DateRange;
use crate::values::violation::Violations;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Incident {
    pub title: String,
    pub marking: Marking,
    pub date: DateRange,
    pub place: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<CountryCode>,
    /// `sarin`, `chlorine`, …
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    /// Who is held responsible, and by whom.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attributions: Vec<Attribution>,
    /// Reveals the sources.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sources: Vec<Source>,
}

/// A statement that somebody is responsible.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Attribution {
    /// Who made it: `OPCW Investigation and Identification Team`.
    pub by: String,
    /// Who is held responsible.
    pub to: String,
    /// The title of the report, and the paragraph.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finding: Option<String>,
    /// When it was made.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub date: Option<DateRange>,
}

/// What the `read` view shows of an incident: everything except its sources.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct IncidentRead {
    pub title: String,
    pub date: DateRange,
    pub place: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<CountryCode>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attributions: Vec<Attribution>,
}

impl Incident {
    pub(super) fn read_body(&self) -> IncidentRead {
        IncidentRead {
            title: self.title.clone(),
            date: self.date,
            place: self.place.clone(),
            country: self.country,
            agent: self.agent.clone(),
            description: self.description.clone(),
            attributions: self.attributions.clone(),
        }
    }
}

impl Named for Incident {
    fn title(&self) -> Title {
        Title::Text { text: self.title.clone() }
    }
}

impl Content for Incident {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        check_text(violations, "title", &self.title, Proposal::TITLE_MAX_CHARS);
        check_text(violations, "place", &self.place, Subject::TEXT_MAX_CHARS);
        if let Some(agent) = &self.agent {
            check_text(violations, "agent", agent, Subject::TEXT_MAX_CHARS);
        }
        if let Some(description) = &self.description {
            check_prose(violations, "description", description, Proposal::PROSE_MAX_CHARS);
        }
        check_count(violations, "attributions", self.attributions.len());
        for (i, attribution) in self.attributions.iter().take(Proposal::MAX_ITEMS).enumerate() {
            let at = format!("attributions[{i}]");
            check_text(violations, &format!("{at}.by"), &attribution.by, Subject::TEXT_MAX_CHARS);
            check_text(violations, &format!("{at}.to"), &attribution.to, Subject::TEXT_MAX_CHARS);
            if let Some(finding) = &attribution.finding {
                check_prose(violations, &format!("{at}.finding"), finding, Proposal::PROSE_MAX_CHARS);
            }
        }
        check_sources(violations, &self.sources);
    }

    fn sources_body(&self) -> SourcesBody {
        SourcesBody::Sources(self.sources.clone())
    }
}

impl Named for IncidentRead {
    fn title(&self) -> Title {
        Title::Text { text: self.title.clone() }
    }
}
