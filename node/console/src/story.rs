//! Suggests the next step in a demonstration, by asking each ministry's node what waits there.

use std::sync::Arc;

use comity_client::answer::{Approval, Ballot, Record};
use comity_core::{Role, SpiffeId};
use comity_proto::v1;

use crate::act::named;
use crate::language::Language;
use crate::pages;
use crate::person::Person;
use crate::problem::Problem;
use crate::shared::Shared;
use crate::texts::{fill, texts};

texts! { struct Words {
    approve: "Somebody in {} asked for this, and a second person decides: {}", "{} : quelqu’un a demandé ceci, et une seconde personne en décide : {}";
    vote: "{} has not voted yet on this ballot: {}", "{} : pas encore de vote sur ce scrutin : {}";
    table: "A draft of {} can be shown to partners and tabled: {}", "Un projet de {} peut être montré aux partenaires et soumis : {}";
    listed: "The states have put {} on the agreed list, as {}. {}", "Les États ont inscrit {} sur la liste commune, sous le numéro {}. {}";
    draft: "Nothing waits anywhere. Draft a proposal to begin a new case.", "Rien n’attend nulle part. Rédigez une proposition pour commencer un nouveau dossier.";
} }

/// A step, and who can do it.
#[derive(Debug)]
pub(crate) struct Step {
    pub(crate) sentence: String,
    /// The id of the person.
    pub(crate) person: String,
    /// Their name and role.
    pub(crate) who: String,
    /// The address of the page.
    pub(crate) to: String,
}

/// `None` if no node answers.
pub(crate) async fn next_step(shared: &Arc<Shared>, language: Language) -> Option<Step> {
    let words = Words::of(language);
    let step = |person: &Person, sentence: String, to: String| Step {
        sentence,
        who: format!("{} ({}, {})", person.name, language.role(person.role), language.member(person.member.as_str())),
        person: person.id.clone(),
        to,
    };
    for approver in shared.people.iter().filter(|person| person.role == Role::Approver) {
        if let Ok(Some((id, said))) = to_approve(shared, language, approver).await {
            let sentence = fill(words.approve, &[language.member(approver.member.as_str()), &said]);
            return Some(step(approver, sentence, format!("/approvals/{id}")));
        }
    }
    let first = shared.people.iter().find(|person| person.role == Role::Operator)?;
    let operators = || shared.people.iter().filter(|person| person.role == Role::Operator);
    if pages::has("/ballots/{id}") {
        let ballots = ballots(shared, first, true).await.unwrap_or_default();
        for operator in operators() {
            let member = operator.member.as_str();
            if let Some(ballot) = ballots.iter().find(|ballot| ballot.silent().any(|silent| silent == member)) {
                let about = Some(ballot.subject.clone()).filter(|subject| !subject.is_empty());
                let about = about.unwrap_or_else(|| language.term("ballot", &ballot.kind));
                let sentence = fill(words.vote, &[language.member(member), &about]);
                return Some(step(operator, sentence, format!("/ballots/{}", ballot.id)));
            }
        }
    }
    for operator in operators().filter(|_| pages::has("/proposals/{id}")) {
        if let Ok(Some(draft)) = draft(shared, operator).await {
            let sentence = fill(words.table, &[language.member(operator.member.as_str()), &draft.title]);
            return Some(step(operator, sentence, format!("/proposals/{}", draft.id)));
        }
    }
    let newest = ballots(shared, first, false).await.unwrap_or_default().into_iter().next();
    let sentence = match newest.filter(|ballot| ballot.kind == "list" && ballot.state == "adopted") {
        Some(ballot) => fill(words.listed, &[&ballot.subject, &ballot.entry, words.draft]),
        None => words.draft.to_owned(),
    };
    pages::has("/proposals/new").then(|| step(first, sentence, "/proposals/new".to_owned()))
}

/// An approval that this person can decide: its id and a description. People cannot decide what they asked for in another role.
async fn to_approve(
    shared: &Shared,
    language: Language,
    approver: &Person,
) -> Result<Option<(String, String)>, Problem> {
    let node = shared.connections.of(approver).await?;
    let request = v1::ListApprovalsRequest { page_size: 50, ..Default::default() };
    let approvals = node.approvals().list_approvals(request).await?.into_inner().approvals;
    let is_own = |approval: &Approval| {
        approval.author.parse::<SpiffeId>().is_ok_and(|author| author.is_same_person(node.caller()))
    };
    let mut approvals = approvals.into_iter().map(Approval::from);
    let Some(approval) = approvals.find(|approval| approval.state == "pending" && !is_own(approval)) else {
        return Ok(None);
    };
    let said = named(language, &node, &approval).await;
    Ok(Some((approval.id, said)))
}

/// The newest first.
async fn ballots(shared: &Shared, operator: &Person, open_only: bool) -> Result<Vec<Ballot>, Problem> {
    let node = shared.connections.of(operator).await?;
    let request = v1::ListBallotsRequest { open_only, ..Default::default() };
    let ballots = node.ballots().list_ballots(request).await?.into_inner().ballots;
    Ok(ballots.into_iter().map(Ballot::from).collect())
}

async fn draft(shared: &Shared, operator: &Person) -> Result<Option<Record>, Problem> {
    let node = shared.connections.of(operator).await?;
    let request = v1::ListRecordsRequest { kind: v1::RecordKind::Proposal.into(), ..Default::default() };
    let records = node.records().list_records(request).await?.into_inner().records;
    Ok(records.into_iter().map(Record::from).find(|record| matches!(record.state.as_str(), "draft" | "shared")))
}
