//! The highest marking of everything on a page.

use std::collections::BTreeSet;

use comity_client::answer::{Approval, Ballot, BallotState};
use comity_core::approvals::action::{ActKind, BatchKind};
use comity_core::records::marking::{Caveat, Handling, Marking, Tier};
use serde_json::Value;

use crate::language::texts::{Language, texts};

texts! { pub(crate) struct Words {
    highest: "Highest marking on this page:", "Marquage le plus élevé de cette page :";
    none: "Nothing on this page is marked", "Page sans marquage";
    not_public: "NOT PUBLIC", "NON PUBLIC";
    tabled: "for the member states only", "réservé aux États membres";
    orcon: "ORCON: no onward release without the originator’s consent",
        "ORCON : aucune transmission à un tiers sans l’accord de l’État d’origine";
} }

/// A marking that is at least as strict as that of everything on a page.
#[derive(Debug, Clone, Default)]
pub(crate) struct HighestMarking {
    marking: Option<Marking>,
    /// Whether the page has a tabled name or text that is not published. These have no marking of their own.
    is_not_public: bool,
}

impl HighestMarking {
    /// From the marking lines that the node gives for records. An empty line means no marking.
    pub(crate) fn of<'a>(banners: impl IntoIterator<Item = &'a str>) -> Self {
        Self::covering(banners.into_iter().filter(|banner| !banner.is_empty()).map(read))
    }

    /// From all markings anywhere in a document.
    pub(crate) fn within(document: Option<&Value>) -> Self {
        let mut markings = Vec::new();
        document.into_iter().for_each(|document| collect(document, &mut markings));
        Self::covering(markings)
    }

    /// That of what was tabled and has not been adopted, if the page has any.
    pub(crate) fn not_public(has_any: bool) -> Self {
        Self { marking: None, is_not_public: has_any }
    }

    /// That of the names and texts of ballots.
    pub(crate) fn of_ballots<'a>(ballots: impl IntoIterator<Item = &'a Ballot>) -> Self {
        Self::not_public(ballots.into_iter().any(|ballot| ballot.state != BallotState::Adopted))
    }

    /// That of their records and ballots. An approval does not say whether its ballot was adopted since.
    pub(crate) fn of_approvals<'a>(approvals: impl IntoIterator<Item = &'a Approval>) -> Self {
        approvals.into_iter().fold(Self::default(), |all, approval| {
            let is_about_ballots = approval.act.as_ref().is_some_and(|act| match act.kind {
                ActKind::Set(kind) => !matches!(kind, BatchKind::Measure | BatchKind::EndMeasure | BatchKind::Review),
                _ => act.motion.is_some(),
            });
            all.and(&Self::of([approval.banner.as_str()])).and(&Self::not_public(is_about_ballots))
        })
    }

    fn covering(markings: impl IntoIterator<Item = Marking>) -> Self {
        Self { marking: markings.into_iter().reduce(|one, other| one.combine(&other)), is_not_public: false }
    }

    /// The highest of both.
    #[must_use]
    pub(crate) fn and(&self, other: &Self) -> Self {
        let both = Self::covering(self.marking.iter().chain(&other.marking).cloned());
        Self { is_not_public: self.is_not_public || other.is_not_public, ..both }
    }

    /// Whether it has at least the tier, the caveats and the compartments of a line.
    pub(crate) fn covers(&self, banner: &str) -> bool {
        let other = read(banner);
        self.marking.as_ref().is_some_and(|own| {
            own.tier >= other.tier
                && own.caveats.is_superset(&other.caveats)
                && own.compartments.is_superset(&other.compartments)
        })
    }

    /// `None` if nothing on the page is marked.
    pub(crate) fn tier(&self) -> Option<Tier> {
        self.marking.as_ref().map(|marking| marking.tier)
    }

    /// The marking as one line. Empty if nothing on the page is marked.
    pub(crate) fn line(&self) -> String {
        self.marking.as_ref().map(ToString::to_string).unwrap_or_default()
    }

    pub(crate) fn banner(&self, language: Language) -> Banner {
        let (words, tier) = (Words::of(language), self.tier());
        let (line, tier, note) = if self.is_not_public && tier <= Some(Tier::Public) {
            (words.not_public.to_owned(), Some(Tier::Official), words.tabled)
        } else {
            let is_orcon = self.marking.iter().any(|marking| marking.caveats.contains(&Caveat::Orcon));
            (self.line(), tier, if is_orcon { words.orcon } else { "" })
        };
        Banner { words, line, tier, note }
    }
}

/// The line at the top and the bottom of a page: `parts/banner.html`.
#[derive(Debug)]
pub(crate) struct Banner {
    pub(crate) words: &'static Words,
    /// Empty if nothing on the page is marked.
    pub(crate) line: String,
    pub(crate) tier: Option<Tier>,
    /// What it means. Can be empty.
    pub(crate) note: &'static str,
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

    #[test]
    fn a_higher_tier_a_caveat_or_another_compartment_is_not_covered() {
        let covers = |banner| HighestMarking::of(["CONFIDENTIAL//TIGER//REL TO DE"]).covers(banner);
        assert_eq!(
            ["RESTRICTED//TIGER", "SECRET", "OFFICIAL//LION", "OFFICIAL//ORCON"].map(covers),
            [true, false, false, false]
        );
    }

    #[test]
    fn a_tabled_name_is_never_under_a_banner_that_allows_its_disclosure() {
        let tabled = HighestMarking::not_public(true);
        let banners = ["", "PUBLIC", "SECRET//ORCON"].map(|it| HighestMarking::of([it]).and(&tabled));
        let banners = banners.map(|it| it.banner(Language::English)).map(|it| (it.line, it.note.contains("consent")));
        let expected = [("NOT PUBLIC", false), ("NOT PUBLIC", false), ("SECRET//ORCON", true)];
        assert_eq!(banners, expected.map(|(line, is_explained)| (line.to_owned(), is_explained)));
    }
}
