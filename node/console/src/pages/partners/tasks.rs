//! The policy officer's tasks: blocked messages, policies that expire, and new members of groups.

use std::collections::BTreeSet;

use comity_client::answer::{BlockedAnswer, Policy};
use comity_core::{MemberId, Role};
use futures::try_join;
use jiff::{SignedDuration, Timestamp};

use super::groups::group;
use crate::marking::HighestMarking;
use crate::pages::asked::Asked;
use crate::pages::subject::Task;
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    expires: "Renew the policy for {}: it expires soon", "Renouveler la politique de partage pour {}, qui expire bientôt";
    blocked: "Review the policy for {}: it is blocking an approved message", "Réexaminer la politique de partage pour {} : elle bloque un message approuvé";
    blocked_several: "Review the policy for {}: it is blocking {} approved messages", "Réexaminer la politique de partage pour {} : elle bloque {} messages approuvés";
    decide: "Decide whether to extend the policy of the group {} {}", "Décider s’il faut étendre la politique du groupe {} {}";
} }

/// How long before it expires a policy is shown on the start page.
const EXPIRES_SOON: SignedDuration = SignedDuration::from_hours(14 * 24);

pub(super) async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    if visit.person.role != Role::Policy {
        return Ok(Vec::new());
    }
    let (language, words, node) = (visit.language, Words::of(visit.language), visit.node());
    let (in_force, mut blocked, mut groups) =
        try_join!(Policy::in_force(node), BlockedAnswer::all(node), group::all(node))?;
    if !blocked.is_empty() || groups.iter().any(|group| !group.undecided.is_empty()) {
        // While a new policy awaits approval, the officer has nothing to do. The task returns if that policy does not settle it.
        let requested = Box::pin(Asked::pending(visit, None)).await?.policy_parties();
        blocked.retain(|answer| !requested.contains(&answer.party));
        for group in &mut groups {
            group.undecided.retain(|party| !requested.contains(party));
        }
    }
    let task = |text, to| Task { text, to, note: String::new(), due: None, banner: String::new() };
    let mut tasks = Vec::new();
    for party in blocked.iter().map(|answer| answer.party).collect::<BTreeSet<MemberId>>() {
        let banners: Vec<&str> = blocked.iter().filter(|it| it.party == party).map(|it| it.banner.as_str()).collect();
        let text = if banners.len() == 1 { words.blocked } else { words.blocked_several };
        let text = fill(text, &[&language.the(party.as_str()), &banners.len().to_string()]);
        tasks.push(Task { banner: HighestMarking::of(banners).line(), ..task(text, format!("/partners/{party}")) });
    }
    let now = Timestamp::now();
    for policy in in_force.iter().filter(|it| it.end_time.is_some_and(|ends| ends.duration_since(now) <= EXPIRES_SOON))
    {
        let text = fill(words.expires, &[&language.the(policy.party.as_str())]);
        tasks.push(Task { due: policy.end_time, ..task(text, format!("/partners/{}", policy.party)) });
    }
    for group in groups.iter().filter(|group| !group.undecided.is_empty()) {
        let to = language.to_states(group.undecided.iter().map(MemberId::as_str));
        tasks.push(task(fill(words.decide, &[&group.name.to_string(), &to]), format!("/groups/{}/decide", group.name)));
    }
    Ok(tasks)
}
