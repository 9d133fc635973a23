//! Requests for assistance, and the replies to them.

use jiff::civil::Date;
use serde::{Deserialize, Serialize};

use crate::list::EntryId;
use crate::records::document::content::{Content, Named};
use crate::records::document::incident::IncidentRead;
use crate::records::document::purpose::IntendedUse;
use crate::records::document::title::Title;
use crate::records::marking::Marking;
use crate::records::proposal::{IncidentMention, Proposal, check_count, check_incidents};
use crate::records::record::{RecordId, RecordKind, VersionId};
use crate::subjects::subject::{Name, check_prose, check_text};
use crate::values::violation::{Cause, FieldProblem, Violations};

/// A request for records that the asker does not hold.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Inquiry {
    pub marking: Marking,
    /// The asker's own reference.
    pub case: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub entries: Vec<EntryId>,
    /// People and bodies that have no entry, in words.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub subjects: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub incidents: Vec<IncidentMention>,
    pub wanted: String,
    #[serde(rename = "use")]
    pub intended_use: IntendedUse,
    /// The last day for a reply.
    #[cfg_attr(test, schemars(with = "String", pattern("^[0-9]{4}-[0-9]{2}-[0-9]{2}$")))]
    pub due: Date,
}

/// INVARIANT: a reply has no text and names no record. So a decline follows from the request alone.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct InquiryReply {
    /// That of the request, for the asker alone.
    pub marking: Marking,
    pub about: RecordId,
    /// An edited request needs a new reply.
    pub about_version: VersionId,
    /// Otherwise records were shared.
    pub declined: bool,
}

impl Inquiry {
    pub(super) fn read_body(&self) -> Self {
        self.clone()
    }

    /// Whether an incident may be one of those that it names. Places have too many spellings to be compared.
    pub fn may_mean(&self, incident: &IncidentRead) -> bool {
        let (first, last) = incident.date.span();
        self.incidents.iter().any(|named| {
            let (from, to) = named.date.span();
            from <= last && first <= to && named.country.zip(incident.country).is_none_or(|(a, b)| a == b)
        })
    }
}

impl Named for Inquiry {
    fn title(&self) -> Title {
        Title::Inquiry { case: self.case.clone() }
    }
}

impl Content for Inquiry {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        check_text(violations, "case", &self.case, Proposal::TITLE_MAX_CHARS);
        if self.entries.is_empty() && self.subjects.is_empty() && self.incidents.is_empty() {
            violations
                .push("entries", FieldProblem::Required.explained("name at least one entry, subject or incident"));
        }
        check_count(violations, "entries", self.entries.len());
        check_count(violations, "subjects", self.subjects.len());
        for (i, subject) in self.subjects.iter().take(Proposal::MAX_ITEMS).enumerate() {
            check_text(violations, &format!("subjects[{i}]"), subject, Name::MAX_CHARS);
        }
        check_count(violations, "incidents", self.incidents.len());
        check_incidents(violations, &self.incidents);
        // INVARIANT: a request has version 3, and a node that reads no later one would refuse its whole page.
        for (i, _) in self.incidents.iter().enumerate().filter(|(_, it)| it.has_attribution()) {
            let description = "only a proposal has `roles` and `attributed_by`: write that in `wanted`";
            violations.push(format!("incidents[{i}]"), FieldProblem::NotAllowed.explained(description));
        }
        check_prose(violations, "wanted", &self.wanted, Proposal::PROSE_MAX_CHARS);
    }
}

impl InquiryReply {
    pub(super) fn read_body(&self) -> Self {
        self.clone()
    }
}

impl Named for InquiryReply {
    fn title(&self) -> Title {
        let inquiry = self.about;
        if self.declined { Title::InquiryDeclined { inquiry } } else { Title::InquiryAnswered { inquiry } }
    }

    fn about(&self) -> Option<RecordId> {
        Some(self.about)
    }
}

impl Content for InquiryReply {
    fn marking(&self) -> &Marking {
        &self.marking
    }

    fn check(&self, violations: &mut Violations) {
        if self.about.kind() != RecordKind::Inquiry.base() {
            let description = "expected a request for assistance, such as OPCW-O-8K3M9QXT2V4N6R7W";
            violations.push("about", Cause::RecordKind.explained(description));
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;
    use crate::records::document::Document;

    #[test]
    fn an_incident_may_be_meant_if_the_dates_overlap_and_the_countries_do_not_differ() {
        let inquiry: Inquiry = from_value(json!({
            "marking": {"tier": "official"}, "case": "1", "wanted": "All.", "use": "lead", "due": "2030-01-01",
            "incidents": [{"date": "2017-04-04", "place": "A", "country": "SY"}, {"date": "2013", "place": "B"}],
        }))
        .unwrap();
        for (date, country, expected) in [
            ("2017-04-04", Some("SY"), true),
            ("2017-04", None, true),
            ("2017-04-01/2017-04-04", Some("SY"), true),
            ("2017-04-05", Some("SY"), false),
            ("2017-04-04", Some("IQ"), false),
            ("2013-08-21", Some("IQ"), true),
        ] {
            let incident = from_value(json!({"title": "T", "date": date, "place": "C", "country": country})).unwrap();
            assert_eq!(inquiry.may_mean(&incident), expected, "{date} {country:?}");
        }
        let about_nothing = Document::Inquiry(Inquiry { incidents: Vec::new(), ..inquiry });
        assert!(about_nothing.check().unwrap_err().to_string().contains("at least one"));
    }
}
