//! Keeps display names apart, so that an approver knows who made a request.

use std::collections::BTreeMap;

use super::person::Person;
use crate::values::violation::{FieldProblem, Violations};

/// Refuses a display name that is also another person's name or display name.
pub(super) fn check(people: &BTreeMap<String, Person>, violations: &mut Violations) {
    let mut shown = BTreeMap::new();
    for (name, person) in people {
        if let Some(display_name) = &person.display_name {
            let plain = display_name.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
            let named = people.get_key_value(&plain).map(|(other, _)| other).filter(|other| *other != name);
            if let Some(other) = named.or(shown.insert(plain, name)) {
                let problem = format!("is also the name of {other}: add an initial or a department");
                violations.push(format!("people.{name}.display_name"), FieldProblem::Duplicate.explained(problem));
            }
        }
    }
}
