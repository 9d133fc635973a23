//! What a new table of people changes for each person, for its approver. Somebody without a row has the default
//! clearance, so removing a row can raise a clearance.

use std::collections::BTreeSet;

use super::{People, Person};
use crate::approvals::action::{Action, PolicyAction};
use crate::approvals::approval::Details;
use crate::records::marking::Tier;

/// The rights that somebody has under one table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EffectiveRights {
    pub person: Person,
    /// Whether they have no row.
    pub is_default: bool,
}

/// A change for one person, or for all who have no row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StaffEffect {
    /// The name in their certificate. `None` for all who have no row in either table.
    pub name: Option<String>,
    pub before: EffectiveRights,
    pub after: EffectiveRights,
}

impl StaffEffect {
    /// The display name beside the name, since a table can give anybody any display name.
    pub fn who(&self) -> Option<String> {
        let name = self.name.as_ref()?;
        let display_name = self.before.person.display_name.as_ref().or(self.after.person.display_name.as_ref());
        Some(display_name.map_or_else(|| name.clone(), |display_name| format!("{display_name} ({name})")))
    }

    pub fn changes_display_name(&self) -> bool {
        self.before.person.display_name != self.after.person.display_name
    }
}

impl People {
    /// The default comes first, and then the people by their names.
    pub fn effects_since(&self, before: &Self) -> Vec<StaffEffect> {
        let names: BTreeSet<&String> = self.people.keys().chain(before.people.keys()).collect();
        let effect = |name: Option<&String>| StaffEffect {
            name: name.cloned(),
            before: before.rights_of(name),
            after: self.rights_of(name),
        };
        let all = std::iter::once(None).chain(names.into_iter().map(Some)).map(effect);
        all.filter(|effect| effect.before != effect.after).collect()
    }

    fn rights_of(&self, name: Option<&String>) -> EffectiveRights {
        let row = name.and_then(|name| self.people.get(name)).cloned();
        let is_default = row.is_none();
        let person = row.unwrap_or_else(|| Person::new(self.default.tier, self.default.compartments.clone()));
        EffectiveRights { person, is_default }
    }
}

impl Details {
    /// `None` unless it puts a table of people into force. `ceiling` is everybody's clearance before the first table.
    pub fn staff_effects(&self, ceiling: Tier) -> Option<Vec<StaffEffect>> {
        let Action::Policy(PolicyAction::People { document, .. }) = &self.action else { return None };
        let before = match &self.change.as_ref()?.before {
            Some(table) => serde_json::from_value(table.clone()).ok()?,
            None => People::before_any(ceiling),
        };
        Some(People::from_json(document.as_bytes()).ok()?.effects_since(&before))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removing_a_row_gives_the_default_and_an_unchanged_row_has_no_effect() {
        let before = br#"{"default":{"tier":"secret"},"people":{"same":{"tier":"official"},
            "desk-1":{"tier":"confidential","display_name":"Camille Verdier"}}}"#;
        let after = br#"{"default":{"tier":"secret"},"people":{"same":{"tier":"official"}}}"#;
        let effects = People::from_json(after).unwrap().effects_since(&People::from_json(before).unwrap());
        let [effect] = effects.as_slice() else { panic!("{effects:?}") };
        assert_eq!(effect.who().as_deref(), Some("Camille Verdier (desk-1)"));
        assert_eq!((effect.before.person.tier, effect.before.is_default), (Tier::Confidential, false));
        assert_eq!((effect.after.person.tier, effect.after.is_default), (Tier::Secret, true));
    }

    #[test]
    fn a_new_default_is_an_effect_on_all_who_have_no_row() {
        let effects = People::all_cleared_to(Tier::Secret).effects_since(&People::all_cleared_to(Tier::Official));
        assert_eq!(effects.iter().map(StaffEffect::who).collect::<Vec<_>>(), [None]);
    }
}
