//! What a new table of people changes, for the access log.
//!
//! INVARIANT: the log has no markings and no display names, so it names no compartment.

use std::cmp::Ordering;
use std::collections::BTreeSet;

use super::{People, Person};
use crate::audit::access::AccessedResource;

/// So many fit into a leaf.
const CHANGES_MAX: usize = 900;
/// It stands for those without a row. No name has brackets.
const DEFAULT: &str = "(default)";

crate::words! {
    /// What has happened to one person's clearance.
    pub enum ClearanceEvent {
        Raised = "clearance_raised",
        Lowered = "clearance_lowered",
        CompartmentAdded = "compartment_added",
        CompartmentRemoved = "compartment_removed",
        TitlesAllowed = "titles_allowed",
        TitlesDenied = "titles_denied",
        /// It has the number of further changes in place of a name.
        More = "more_clearances_changed",
    }
}

impl People {
    /// Each has its event as the view. Its `because` is the person's name and, for another tier, the old and the new.
    pub fn changes_since(&self, before: &Self) -> Vec<AccessedResource> {
        let names: BTreeSet<&str> = self.people.keys().chain(before.people.keys()).map(String::as_str).collect();
        let names = std::iter::once(DEFAULT).chain(names);
        let mut all: Vec<AccessedResource> =
            names.flat_map(|name| changes(name, &before.row(name), &self.row(name))).collect();
        if all.len() > CHANGES_MAX {
            let more = all.split_off(CHANGES_MAX).len();
            all.push(accessed_resource(ClearanceEvent::More, &[&more.to_string()]));
        }
        all
    }
}

fn changes(name: &str, old: &Person, new: &Person) -> Vec<AccessedResource> {
    let tiers = format!("{} → {}", old.tier, new.tier);
    let of_tier = match new.tier.cmp(&old.tier) {
        Ordering::Greater => Some(accessed_resource(ClearanceEvent::Raised, &[name, &tiers])),
        Ordering::Less => Some(accessed_resource(ClearanceEvent::Lowered, &[name, &tiers])),
        Ordering::Equal => None,
    };
    let others = [
        (ClearanceEvent::CompartmentAdded, !new.compartments.is_subset(&old.compartments)),
        (ClearanceEvent::CompartmentRemoved, !old.compartments.is_subset(&new.compartments)),
        (ClearanceEvent::TitlesAllowed, new.sees_titles && !old.sees_titles),
        (ClearanceEvent::TitlesDenied, old.sees_titles && !new.sees_titles),
    ];
    let others = others
        .into_iter()
        .filter(|(_, has_happened)| *has_happened)
        .map(|(event, _)| accessed_resource(event, &[name]));
    of_tier.into_iter().chain(others).collect()
}

fn accessed_resource(event: ClearanceEvent, because: &[&str]) -> AccessedResource {
    let because = because.iter().map(ToString::to_string).collect();
    AccessedResource { because, ..AccessedResource::resource("people").by(event.as_str()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Tier;

    #[test]
    fn each_right_that_changes_is_named_and_no_compartment_is() {
        let before = br#"{"default":{"tier":"official"},"people":{"left":{"tier":"secret"},"same":{"tier":"secret"},
            "moved":{"tier":"secret","compartments":["LION"]}}}"#;
        let after = br#"{"default":{"tier":"restricted"},"people":{"same":{"tier":"secret","display_name":"Ana"},
            "moved":{"tier":"secret","compartments":["TIGER"],"sees_titles":true}}}"#;
        let changes = People::from_json(after).unwrap().changes_since(&People::from_json(before).unwrap());
        let line =
            |change: AccessedResource| format!("{} {}", change.view.unwrap(), change.because.join(": ")).to_lowercase();
        let expected = [
            "clearance_raised (default): official → restricted",
            "clearance_lowered left: secret → restricted",
            "compartment_added moved",
            "compartment_removed moved",
            "titles_allowed moved",
        ];
        assert_eq!(changes.into_iter().map(line).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn the_changes_of_the_largest_table_fit_into_a_leaf() {
        let before = People::all_cleared_to(Tier::Confidential);
        let row = |n| (format!("{n:064}"), Person::new(Tier::Restricted, BTreeSet::new()));
        let changes =
            People { people: (0..People::MAX_PEOPLE).map(row).collect(), ..before.clone() }.changes_since(&before);
        assert_eq!(changes.last().unwrap().because, ["1100"]);
        assert!(
            crate::values::canonical::to_vec(&changes).len() < crate::audit::access::bundle::RECORD_MAX_BYTES * 3 / 4
        );
    }
}
