//! Tasks for partners that joined a group after its policy was applied.

use comity_client::answer::PartyGroups;
use comity_client::{CallError, StatusCode};

use crate::act::party_names;
use crate::pages::subject::Task;
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    decide: "Decide whether these get the policy of the group {}: {}", "Décider si ceux-ci obtiennent la politique du groupe {} : {}";
    commands: "In a terminal: comity policy group extend {}, or comity policy group decline {}", "Dans un terminal : comity policy group extend {}, ou comity policy group decline {}";
} }

pub(super) async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let groups = match PartyGroups::get(visit.node()).await {
        // Released nodes have no groups.
        Err(CallError::Refused(refusal)) if refusal.code == StatusCode::Unimplemented => return Ok(Vec::new()),
        groups => groups?.groups,
    };
    let tasks = groups.iter().filter(|group| !group.undecided.is_empty()).map(|group| Task {
        text: fill(words.decide, &[&group.name.to_string(), &party_names(language, &group.undecided)]),
        to: "/partners".to_owned(),
        note: fill(words.commands, &[group.name.as_str(), group.name.as_str()]),
        due: None,
        banner: String::new(),
    });
    Ok(tasks.collect())
}
