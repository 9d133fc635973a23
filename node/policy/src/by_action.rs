//! Sorts policies by the actions in their scope, so that Cedar does not evaluate those that are about another action.

use cedar_policy::{ActionConstraint, EntityUid, Policy, PolicySet};
use comity_core::sharing::release::ReleaseLevel;

/// For each action, the policies that can apply to it. Cedar checks the scope of a policy before its conditions, so a policy for another
/// action neither applies nor fails.
#[derive(Debug, Clone, Default)]
pub(crate) struct ByAction {
    discover: PolicySet,
    read: PolicySet,
    read_sources: PolicySet,
}

impl ByAction {
    pub(crate) fn new<'a>(policies: impl Iterator<Item = &'a Policy>) -> Self {
        let mut sorted = Self::default();
        for policy in policies {
            let scope = policy.action_constraint();
            let sets = [
                (ReleaseLevel::Discover, &mut sorted.discover),
                (ReleaseLevel::Read, &mut sorted.read),
                (ReleaseLevel::ReadSources, &mut sorted.read_sources),
            ];
            for (action, set) in sets {
                // INVARIANT: all ids come from one set, so they are different. If two were equal, nothing would be permitted.
                if includes(&scope, action) && set.add(policy.clone()).is_err() {
                    return Self::default();
                }
            }
        }
        sorted
    }

    pub(crate) fn on(&self, action: ReleaseLevel) -> &PolicySet {
        match action {
            ReleaseLevel::Discover => &self.discover,
            ReleaseLevel::Read => &self.read,
            ReleaseLevel::ReadSources => &self.read_sources,
        }
    }
}

/// The schema has no groups of actions, so `in` means one of those named.
fn includes(scope: &ActionConstraint, action: ReleaseLevel) -> bool {
    let names_it = |uid: &EntityUid| uid.id().unescaped() == action.as_str();
    match scope {
        ActionConstraint::Any => true,
        ActionConstraint::Eq(uid) => names_it(uid),
        ActionConstraint::In(uids) => uids.iter().any(names_it),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::model;

    #[test]
    fn a_policy_is_with_each_action_of_its_scope_and_no_other() {
        let all: PolicySet = r#"
            forbid(principal, action, resource) when { action == Action::"read" };
            permit(principal, action == Action::"read", resource);
            permit(principal, action in Action::"read_sources", resource);
            permit(principal, action in [Action::"discover", Action::"read_sources"], resource);
            permit(principal, action in [], resource);"#
            .parse()
            .unwrap();
        let sorted = ByAction::new(all.policies());
        let ids = ReleaseLevel::ALL.map(|action| {
            let mut ids: Vec<String> = sorted.on(action).policies().map(|policy| policy.id().to_string()).collect();
            ids.sort();
            ids.join(" ")
        });
        assert_eq!(ids, ["policy0 policy3", "policy0 policy1", "policy0 policy2 policy3"]);
    }

    #[test]
    fn the_schema_has_no_groups_of_actions() {
        let schema = &model().unwrap().schema;
        assert_eq!(schema.action_groups().count(), 0);
        assert_eq!(schema.actions().count(), ReleaseLevel::ALL.len());
    }
}
