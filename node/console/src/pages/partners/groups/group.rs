//! Reads groups, and describes their policies.

use comity_client::answer::{PartyGroups, Policy};
use comity_client::{CallError, Node};
use comity_core::members::party_group::{GroupName, PartyGroup};

use crate::language::Language;
use crate::language::texts::texts;
use crate::messages::problem::Problem;
use crate::pages::partners::policy::{InForce, partners_breadcrumb};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    groups: "Groups of partners", "Groupes de partenaires";
    no_policy: "No policy has been applied to this group.", "Aucune politique n’a été appliquée à ce groupe.";
    superseded: "The policy that was applied to this group is no longer in force for any partner.", "La politique appliquée à ce groupe n’est plus en vigueur pour aucun partenaire.";
} }

/// Begins with `@all`.
pub(in crate::pages::partners) async fn all(node: &Node) -> Result<Vec<PartyGroup>, CallError> {
    Ok(PartyGroups::get(node).await?.groups)
}

/// The group in the address.
pub(super) async fn of(context: &RequestContext) -> Result<PartyGroup, Problem> {
    let name: GroupName = context.parsed_id("group")?;
    all(context.node()).await?.into_iter().find(|group| group.name == name).ok_or(Problem::Missing)
}

/// It has the `@`, so that a group may be called "new".
pub(super) fn address(name: &GroupName) -> String {
    format!("/groups/{name}")
}

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).groups
}

/// The breadcrumbs of a page below the list of groups, or below one group.
pub(super) fn breadcrumbs(language: Language, name: Option<&GroupName>) -> Vec<(String, String)> {
    let above = [partners_breadcrumb(language), (title(language).to_owned(), "/groups".to_owned())];
    above.into_iter().chain(name.map(|name| (language.group(name), address(name)))).collect()
}

/// Whether a partner's policy has the text that was last applied to the group.
pub(super) fn is_policy_of(group: &PartyGroup, policy: &Policy) -> bool {
    group.policy_sha256.is_some_and(|digest| digest.to_string() == policy.sha256)
}

/// The group's policy. The node gives only its digest, so it is found among the policies in force.
pub(super) fn policy<'a>(group: &PartyGroup, in_force: &'a [Policy]) -> Option<&'a Policy> {
    in_force.iter().find(|policy| is_policy_of(group, policy))
}

pub(super) fn policy_in_words(language: Language, group: &PartyGroup, in_force: &[Policy]) -> String {
    match policy(group, in_force) {
        Some(policy) => InForce::of(Some(policy)).in_words(language, None),
        None if group.policy_sha256.is_some() => Words::of(language).superseded.to_owned(),
        None => Words::of(language).no_policy.to_owned(),
    }
}
