//! Suggests the next step in a demonstration, by asking each ministry's node what waits there.

use std::sync::Arc;

use comity_client::answer::{
    Approval, ApprovalFilter, ApprovalState, Ballot, BallotFilter, BallotKind, BallotState, Record, RecordFilter,
    RecordState,
};
use comity_core::approval::ApprovalId;
use comity_core::{RecordKind, Role};

use crate::act::named;
use crate::language::Language;
use crate::motion::kind_of;
use crate::pages;
use crate::person::Person;
use crate::problem::Problem;
use crate::shared::Shared;
use crate::texts::{fill, texts};

texts! { struct Words {
    act_as: "Continue as {}", "Continuer en tant que {}";
    approve: "A request awaits approval {}: {}", "Une demande attend son approbation {} : {}";
    vote: "A ballot awaits the vote {}: {}", "Un scrutin attend le vote {} : {}";
    table: "A draft {} is ready to be shared with partners and tabled: {}", "Un projet {} peut être partagé avec les partenaires et déposé : {}";
    listed: "The states have designated {}, as {}. {}", "Les États ont désigné {}, sous le numéro {}. {}";
    draft: "No approval, vote or draft is waiting. Draft a proposal to begin a new case.",
        "Aucune approbation, aucun vote ni projet n’est en attente. Rédigez une proposition pour ouvrir un dossier.";
} }

/// How many items of each list are looked at.
const NEWEST_MAX: usize = 50;

/// A step, and who can do it.
#[derive(Debug)]
pub(crate) struct Step {
    pub(crate) sentence: String,
    /// The id of the person.
    pub(crate) person: String,
    /// The text of the button, with their name and role.
    pub(crate) button: String,
    /// The address of the page.
    pub(crate) to: String,
}

/// `None` if no node answers.
pub(crate) async fn next_step(shared: &Arc<Shared>, language: Language) -> Option<Step> {
    let (person, sentence, to) = Box::pin(find(shared, language)).await?;
    let names = shared.display_names(person).await;
    let name = names.of(&person.name).unwrap_or(&person.name);
    let who = format!("{name} ({}, {})", language.role(person.role), language.member(person.member.as_str()));
    Some(Step { sentence, person: person.id.clone(), button: fill(Words::of(language).act_as, &[&who]), to })
}

/// Who can do the next step, what it is, and the address of its page.
async fn find(shared: &Shared, language: Language) -> Option<(&Person, String, String)> {
    let words = Words::of(language);
    for approver in shared.people.iter().filter(|person| person.role == Role::Approver) {
        if let Ok(Some((id, description))) = to_approve(shared, language, approver).await {
            let sentence = fill(words.approve, &[&language.in_state(approver.member.as_str()), &description]);
            return Some((approver, sentence, format!("/approvals/{id}")));
        }
    }
    let first = shared.people.iter().find(|person| person.role == Role::Operator)?;
    let operators = || shared.people.iter().filter(|person| person.role == Role::Operator);
    if pages::has("/ballots/{id}") {
        let ballots = ballots(shared, first, true).await.unwrap_or_default();
        for operator in operators() {
            let member = operator.member;
            if let Some(ballot) = ballots.iter().find(|ballot| ballot.silent().any(|silent| silent == member)) {
                let about = Some(ballot.subject.clone()).filter(|subject| !subject.is_empty());
                let about = about.unwrap_or_else(|| kind_of(language, ballot).to_owned());
                let sentence = fill(words.vote, &[&language.of_state(member.as_str()), &about]);
                return Some((operator, sentence, format!("/ballots/{}", ballot.id)));
            }
        }
    }
    for operator in operators().filter(|_| pages::has("/proposals/{id}")) {
        if let Ok(Some(draft)) = draft(shared, operator).await {
            let sentence =
                fill(words.table, &[&language.of_state(operator.member.as_str()), &language.record_title(&draft)]);
            return Some((operator, sentence, format!("/proposals/{}", draft.id)));
        }
    }
    let newest = ballots(shared, first, false).await.unwrap_or_default().into_iter().next();
    let listing = newest.filter(|ballot| ballot.kind == BallotKind::List && ballot.state == BallotState::Adopted);
    let sentence = match listing.and_then(|ballot| Some((ballot.subject, ballot.entry?))) {
        Some((subject, entry)) => fill(words.listed, &[&subject, &entry.to_string(), words.draft]),
        None => words.draft.to_owned(),
    };
    pages::has("/proposals/new").then(|| (first, sentence, "/proposals/new".to_owned()))
}

/// An approval that this person can decide: its id and a description. People cannot decide what they asked for in another role.
async fn to_approve(
    shared: &Shared,
    language: Language,
    approver: &Person,
) -> Result<Option<(ApprovalId, String)>, Problem> {
    let node = shared.connections.of(approver).await?;
    let (approvals, _) = Approval::list(&node, &ApprovalFilter::default(), NEWEST_MAX).await?;
    let can_decide = |approval: &Approval| {
        approval.state == ApprovalState::Pending && !approval.author.is_same_person(node.caller())
    };
    let Some(approval) = approvals.into_iter().find(can_decide) else { return Ok(None) };
    let description = named(language, &node, &approval).await;
    Ok(Some((approval.id, description)))
}

/// The newest first.
async fn ballots(shared: &Shared, operator: &Person, open_only: bool) -> Result<Vec<Ballot>, Problem> {
    let node = shared.connections.of(operator).await?;
    Ok(Ballot::list(&node, &BallotFilter { open_only, ..BallotFilter::default() }, NEWEST_MAX).await?.0)
}

async fn draft(shared: &Shared, operator: &Person) -> Result<Option<Record>, Problem> {
    let node = shared.connections.of(operator).await?;
    let (records, _) = Record::list(&node, &RecordFilter::of_kind(RecordKind::Proposal), NEWEST_MAX).await?;
    Ok(records.into_iter().find(|record| matches!(record.state, RecordState::Draft | RecordState::Shared)))
}
