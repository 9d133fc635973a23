//! The table of a member's people: what each may see, and their display names.

pub mod changes;
pub mod effects;
mod person;
mod unique_display_names;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

pub use self::person::Person;
use crate::members::spiffe::SpiffeId;
use crate::records::marking::{Compartment, Marking, Tier};
use crate::values::violation::{Cause, FieldProblem, Violations};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Clearance {
    /// The highest tier that the person may see.
    pub tier: Tier,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub compartments: BTreeSet<Compartment>,
}

impl Clearance {
    /// The first part of a marking that this clearance does not cover. `tier` is the effective tier of the record.
    pub fn lacks(&self, tier: Tier, marking: &Marking) -> Option<MissingClearance> {
        if tier > self.tier {
            return Some(MissingClearance::Tier);
        }
        // The person must be in all compartments of the record.
        marking.compartments.iter().find(|c| !self.compartments.contains(c)).map(|_| MissingClearance::Compartment)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MissingClearance {
    Tier,
    Compartment,
}

/// The table of a member's people. Two people put this document into force, like a policy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct People {
    /// For everybody who is not in `people`.
    pub default: Clearance,
    /// By the name in the certificate: `desk-7` for `spiffe://fr.comity.example/operator/desk-7`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub people: BTreeMap<String, Person>,
}

impl People {
    /// The most people in one document.
    pub const MAX_PEOPLE: usize = 2_000;
    /// The largest document, as JSON.
    pub const MAX_BYTES: usize = 512 * 1024;

    /// The clearances before the first document, on a node that is accredited up to `ceiling`.
    ///
    /// INVARIANT: nobody sees more than `restricted` until two people have said so.
    pub fn before_any(ceiling: Tier) -> Self {
        Self::all_cleared_to(ceiling.min(Tier::Restricted))
    }

    /// A table that gives everybody this tier, and nobody a compartment.
    pub fn all_cleared_to(tier: Tier) -> Self {
        Self { default: Clearance { tier, compartments: BTreeSet::new() }, people: BTreeMap::new() }
    }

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
        let people: Self = crate::values::canonical::from_slice(bytes)?;
        let mut violations = Violations::default();
        if people.people.len() > Self::MAX_PEOPLE {
            violations.push(
                "people",
                FieldProblem::TooMany { max: Self::MAX_PEOPLE }.explained(format!(
                    "{} people: at most {}",
                    people.people.len(),
                    Self::MAX_PEOPLE
                )),
            );
        }
        let mut check_compartments = |row: &str, compartments: &BTreeSet<Compartment>| {
            if compartments.len() > Marking::MAX_ITEMS {
                violations.push(format!("{row}.compartments"), FieldProblem::TooMany { max: Marking::MAX_ITEMS });
            }
        };
        check_compartments("default", &people.default.compartments);
        for (name, person) in &people.people {
            check_compartments(&format!("people.{name}"), &person.compartments);
        }
        for (name, person) in &people.people {
            let row = format!("people.{name}");
            // Released nodes accepted and stored an empty name, which is nobody's.
            if !name.is_empty() && format!("spiffe://a/operator/{name}").parse::<SpiffeId>().is_err() {
                violations
                    .push(&row, Cause::PersonName.explained("expected the name in a certificate, such as desk-7"));
            }
            person.check(&row, &mut violations);
        }
        unique_display_names::check(&people.people, &mut violations);
        violations.into_result()?;
        Ok(people)
    }

    /// The clearance of a person, whichever role they use.
    pub fn of(&self, person: &SpiffeId) -> Clearance {
        match self.people.get(person.name()) {
            Some(row) => Clearance { tier: row.tier, compartments: row.compartments.clone() },
            None => self.default.clone(),
        }
    }

    /// A person's row. Somebody who has none has the default clearance and nothing else.
    pub fn row(&self, name: &str) -> Person {
        let default = || Person::new(self.default.tier, self.default.compartments.clone());
        self.people.get(name).cloned().unwrap_or_else(default)
    }

    /// Whether this table gives a person, by name, a right that `before` does not.
    pub fn gives_more_to(&self, name: &str, before: &Self) -> bool {
        let (old, new) = (before.row(name), self.row(name));
        // The default is everybody's, so no approver would be left to change it.
        let is_named = self.people.contains_key(name) || before.people.contains_key(name);
        is_named && (new.tier > old.tier || !new.compartments.is_subset(&old.compartments))
            || new.sees_titles && !old.sees_titles
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn people() -> People {
        People::from_json(
            br#"{"default":{"tier":"official"},"people":{"desk-7":{"tier":"secret","compartments":["TIGER","LION"]}}}"#,
        )
        .unwrap()
    }

    #[test]
    fn a_person_needs_the_tier_and_every_compartment() {
        let of = |id: &str| people().of(&id.parse().unwrap());
        let (desk, other) =
            (of("spiffe://fr.comity.example/operator/desk-7"), of("spiffe://fr.comity.example/operator/desk-8"));
        assert_eq!(of("spiffe://fr.comity.example/approver/desk-7"), desk, "the same person in another role");
        let mut marking = Marking::originator_only(Tier::Secret);
        assert_eq!(
            (desk.lacks(Tier::Secret, &marking), other.lacks(Tier::Secret, &marking)),
            (None, Some(MissingClearance::Tier))
        );
        assert_eq!(desk.lacks(Tier::TopSecret, &marking), Some(MissingClearance::Tier));
        marking.compartments.insert("TIGER".parse().unwrap());
        assert_eq!(desk.lacks(Tier::Secret, &marking), None);
        marking.compartments.insert("WOLF".parse().unwrap());
        assert_eq!(desk.lacks(Tier::Secret, &marking), Some(MissingClearance::Compartment));
        assert_eq!(other.lacks(Tier::Official, &marking), Some(MissingClearance::Compartment));
    }

    fn table(rows: &serde_json::Value) -> Result<People, Violations> {
        People::from_json(
            serde_json::json!({ "default": { "tier": "official" }, "people": rows }).to_string().as_bytes(),
        )
    }

    #[test]
    fn a_display_name_has_no_markup_or_direction_mark_and_is_nobody_elses() {
        let named = |name: &str| {
            let row = |name: &str| serde_json::json!({ "tier": "official", "display_name": name });
            table(&serde_json::json!({ "desk-1": row("Claire Martin"), "desk-2": row(name) }))
        };
        for name in ["Zoë d’Arc-O'Neil", "ليلى حداد"] {
            named(name).unwrap();
        }
        for name in [
            " ",
            "<b>A</b>",
            "A\u{202e}B",
            "A\u{200f}",
            "A\nB",
            "A (approver)",
            "claire  MARTIN",
            "Desk-1",
            &"a".repeat(81),
        ] {
            assert!(named(name).unwrap_err().to_string().contains("people.desk-2.display_name"), "{name}");
        }
    }

    #[test]
    fn gaining_a_right_is_told_from_losing_one() {
        let before = table(&serde_json::json!({ "a": { "tier": "official" } })).unwrap();
        for (rows, gains) in [
            (serde_json::json!({ "b": { "tier": "secret" } }), false),
            (serde_json::json!({ "a": { "tier": "public", "display_name": "A" } }), false),
            (serde_json::json!({ "a": { "tier": "secret" } }), true),
            (serde_json::json!({ "a": { "tier": "official", "compartments": ["TIGER"] } }), true),
            (serde_json::json!({ "a": { "tier": "official", "sees_titles": true } }), true),
        ] {
            assert_eq!(table(&rows).unwrap().gives_more_to("a", &before), gains, "{rows}");
        }
    }

    #[test]
    fn unknown_or_invalid_fields_are_refused_by_name() {
        for (text, field) in [
            (r#"{"people":{}}"#, "default"),
            (r#"{"default":{"tier":"cosmic"}}"#, "tier"),
            (r#"{"default":{"tier":"secret","deputy":true}}"#, "deputy"),
            (r#"{"default":{"tier":"secret"},"people":{"Desk 7":{"tier":"secret"}}}"#, "people.Desk 7"),
        ] {
            let refused = People::from_json(text.as_bytes()).unwrap_err();
            assert!(refused.to_string().contains(field), "{refused}");
        }
    }
}
