//! The highest marking of everything on a page.

use std::collections::BTreeSet;

use comity_core::marking::{Caveat, Handling, Marking, Tier};
use serde_json::Value;

/// A marking that is at least as strict as that of everything on a page.
#[derive(Debug, Clone, Default)]
pub(crate) struct HighestMarking(Option<Marking>);

impl HighestMarking {
    /// From the marking lines that the node gives for records. An empty line means no marking.
    pub(crate) fn of<'a>(banners: impl IntoIterator<Item = &'a str>) -> Self {
        let markings = banners.into_iter().filter(|banner| !banner.is_empty()).map(read);
        Self(markings.reduce(|one, other| one.combine(&other)))
    }

    /// From all markings anywhere in a document.
    pub(crate) fn within(document: Option<&Value>) -> Self {
        let mut markings = Vec::new();
        document.into_iter().for_each(|document| collect(document, &mut markings));
        Self(markings.into_iter().reduce(|one, other| one.combine(&other)))
    }

    /// The highest of both.
    #[must_use]
    pub(crate) fn and(&self, other: &Self) -> Self {
        Self(match (&self.0, &other.0) {
            (Some(one), Some(other)) => Some(one.combine(other)),
            (one, other) => one.as_ref().or(other.as_ref()).cloned(),
        })
    }

    /// `None` if nothing on the page is marked.
    pub(crate) fn tier(&self) -> Option<Tier> {
        self.0.as_ref().map(|marking| marking.tier)
    }

    /// The marking as one line. Empty if nothing on the page is marked.
    pub(crate) fn line(&self) -> String {
        self.0.as_ref().map(ToString::to_string).unwrap_or_default()
    }
}

fn collect(value: &Value, markings: &mut Vec<Marking>) {
    match value {
        Value::Object(fields) => {
            for (name, value) in fields {
                match name.as_str() {
                    "marking" if value.is_object() => {
                        let marking = serde_json::from_value(value.clone());
                        markings.push(marking.unwrap_or_else(|_| Marking::originator_only(Tier::TopSecret)));
                    }
                    "banner" => markings.extend(value.as_str().map(read)),
                    _ => collect(value, markings),
                }
            }
        }
        Value::Array(items) => items.iter().for_each(|item| collect(item, markings)),
        _ => {}
    }
}

/// Reads `CONFIDENTIAL//ORCON//TIGER//REL TO DE, GB`. An unreadable marking counts as the strictest.
fn read(banner: &str) -> Marking {
    let mut parts = banner.split("//");
    let tier = parts.next().unwrap_or_default().to_ascii_lowercase().replace(' ', "_").parse();
    let mut marking = Marking::originator_only(tier.unwrap_or(Tier::TopSecret));
    marking.handling = Handling::Free;
    for part in parts {
        if let Some(parties) = part.strip_prefix("REL TO ") {
            marking.releasable_to = parties.split(", ").filter_map(|party| party.parse().ok()).collect();
        } else if part == "ORCON" {
            marking.caveats = BTreeSet::from([Caveat::Orcon]);
        } else {
            marking.compartments.extend(part.parse());
        }
    }
    marking
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_has_the_combined_marking_of_its_content() {
        let lines = ["RESTRICTED//ORCON//REL TO CA, DE", "TOP SECRET//TIGER//REL TO DE"];
        assert_eq!(HighestMarking::of(lines).line(), "TOP SECRET//ORCON//TIGER//REL TO DE");
        assert_eq!(HighestMarking::of([lines[0]]).line(), lines[0]);
        assert_eq!(HighestMarking::of([]).line(), "");
        assert_eq!(
            HighestMarking::of([""]).and(&HighestMarking::of(["SECRET"])).and(&HighestMarking::default()).line(),
            "SECRET"
        );
        assert_eq!(HighestMarking::of(["?"]).line(), "TOP SECRET");
        let document = serde_json::json!({ "action": [{ "marking": { "tier": "secret" } }], "banner": "OFFICIAL" });
        assert_eq!(HighestMarking::within(Some(&document)).line(), "SECRET");
    }
}
