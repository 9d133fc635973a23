//! Dated facts about a subject, such as a warrant or an acquittal.

use serde::{Deserialize, Serialize};

use crate::subjects::subject::{Slug, Subject, check_text};
use crate::values::edtf::{DateRange, PartialDate};
use crate::values::violation::Violations;

/// Something that has happened to the subject. It is no measure, and does not say that the subject is wanted today.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SubjectEvent {
    /// `warrant`, `indictment`, `conviction`, `acquittal`, `warrant_quashed`, `death`, …
    pub kind: Slug,
    /// When it happened.
    pub date: PartialDate,
    /// The court or office that decided or recorded it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authority: Option<String>,
    /// The number of the case or the document.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
}

impl SubjectEvent {
    /// The events of a text, the oldest first. Those whose dates overlap keep their order, so that
    /// a warrant of March 2023 stays before its quashing in 2023.
    pub fn in_order(events: &[Self]) -> Vec<&Self> {
        let (mut rest, mut sorted) = (Vec::from_iter(events), Vec::new());
        while let Some(ends_first) = rest.iter().map(|it| it.date).min_by_key(|it| DateRange::single(*it).span().1) {
            let next = rest.iter().position(|event| !ends_first.is_earlier(event.date));
            sorted.push(rest.remove(next.unwrap_or_default()));
        }
        sorted
    }

    /// Its authority and its reference, as far as they are known.
    pub fn source(&self) -> Vec<&str> {
        self.authority.iter().chain(&self.reference).map(String::as_str).collect()
    }

    /// The event as published files have it: `2023-11-14: warrant, Court of Tellban, 23/114`.
    pub fn one_line(&self) -> String {
        format!("{}: {}", self.date, [vec![self.kind.as_str()], self.source()].concat().join(", "))
    }
}

pub(super) fn check(violations: &mut Violations, events: &[SubjectEvent]) {
    for (i, event) in events.iter().enumerate() {
        for (field, text) in [("authority", &event.authority), ("reference", &event.reference)] {
            if let Some(text) = text {
                check_text(violations, &format!("events[{i}].{field}"), text, Subject::TEXT_MAX_CHARS);
            }
        }
    }
}
