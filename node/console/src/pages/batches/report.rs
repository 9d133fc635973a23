//! What follows the request for a set: the author's signatures, and the list of what the node left out.

use std::collections::BTreeSet;

use askama::Template;
use comity_client::Coded;
use comity_client::answer::{AcknowledgeResult, Approval, ApprovalState, BatchItem, LeftOut, RequestedBatch, Titles};
use comity_client::signing::ToSign;
use comity_core::RecordId;

use crate::approvals::batch_signatures;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Table};
use crate::messages::problem::Problem;
use crate::pages::approvals::item_words::address_of;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    requested: "Requested: {}. It now awaits a colleague’s approval.", "Demande enregistrée : {}. Elle attend maintenant l’approbation d’un collègue.";
    signed: "Each item has been signed with your key.", "Chaque élément a été signé avec votre clé.";
    no_key: "Your ministry also requires your personal signature, which cannot be made here. Sign on the computer that holds your key, with: comity approve sign {}", "Votre ministère exige aussi votre signature personnelle, qui ne peut pas être apposée ici. Signez sur l’ordinateur qui détient votre clé, avec : comity approve sign {}";
    other: "it asks you to sign something other than what you requested: {}", "il vous demande de signer autre chose que ce que vous avez demandé : {}";
    acknowledged: "Ballots acknowledged: {}. All states can see this.", "Scrutins dont il a été accusé réception : {}. Tous les États en sont informés.";
    nothing: "Every item was left out, so nothing was done.", "Tous les éléments ont été exclus : rien n’a été fait.";
    title: "Items left out: {}", "Éléments exclus : {}";
    caption: "Nothing was done with these items", "Ces éléments n’ont pas été traités";
    item: "Item", "Élément";
    why: "Reason", "Motif";
    approval: "View the approval", "Voir l’approbation";
    again: "Start a new selection", "Recommencer la sélection";
} }

#[derive(Template)]
#[template(path = "sets/report.html")]
pub(in crate::pages) struct Report {
    pub(in crate::pages) message: String,
    pub(in crate::pages) links: Vec<Cell>,
    /// The items that were left out.
    pub(in crate::pages) table: Table,
}

/// The sentence that tells the author to sign a set with the command.
pub(in crate::pages) fn sign_by_command(language: Language, approval: &Approval) -> String {
    fill(Words::of(language).no_key, &[approval.id.as_str()])
}

/// If the author must sign too, this signs each command, after `is_asked` has confirmed that it is a requested one.
pub(in crate::pages) async fn requested(
    context: &RequestContext,
    set: RequestedBatch,
    is_asked: impl Fn(&ToSign) -> bool + Send,
) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let Some(approval) = &set.approval else {
        return left_out(context, words.nothing.to_owned(), None, &set.left_out).await;
    };
    let mut message = fill(words.requested, &[&context.approval(approval).await]);
    if approval.needs_signature() && approval.state == ApprovalState::Pending {
        message = format!("{message} {}", Box::pin(sign(context, approval, is_asked)).await?);
    }
    if set.left_out.is_empty() {
        return Ok(Done::new(format!("/approvals/{}", approval.id), message).marked(&approval.banner));
    }
    left_out(context, message, Some(approval), &set.left_out).await
}

/// Returns the sentence that says whether it is signed.
async fn sign(
    context: &RequestContext,
    approval: &Approval,
    is_asked: impl Fn(&ToSign) -> bool + Send,
) -> Result<String, Problem> {
    let words = Words::of(context.language);
    if context.is_served_by_node() || context.node().signing_key().is_none() {
        return Ok(sign_by_command(context.language, approval));
    }
    let items = BatchItem::all(context.node(), &approval.id).await?;
    let to_sign = batch_signatures::check(context, approval, items, BTreeSet::new()).await?;
    if let Some((_, other)) = to_sign.commands().iter().find(|(_, it)| !is_asked(it)) {
        return Err(Problem::NotProved(fill(words.other, &[&context.language.signed(other)])));
    }
    if to_sign.commands().is_empty() {
        return Ok(String::new());
    }
    let signatures = batch_signatures::sign(context, to_sign).await?;
    Approval::sign_set(context.node(), &approval.id, &signatures).await?;
    Ok(words.signed.to_owned())
}

pub(super) async fn acknowledged(context: &RequestContext, answer: &AcknowledgeResult) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let message = match answer.acknowledged.len() {
        0 => words.nothing.to_owned(),
        count => fill(words.acknowledged, &[&count.to_string()]),
    };
    if answer.left_out.is_empty() {
        return Ok(Done::new("/ballots", message));
    }
    left_out(context, message, None, &answer.left_out).await
}

/// The node does not keep what it left out, so the answer to the form is the only page that can list it.
async fn left_out(
    context: &RequestContext,
    message: String,
    approval: Option<&Approval>,
    items: &[LeftOut],
) -> Result<Done, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let proposals: Vec<RecordId> = items.iter().filter_map(|item| item.id.parse().ok()).collect();
    let titles = Titles::get(context.node(), proposals).await?;
    let rows = items.iter().map(|item| {
        let name = if item.name.is_empty() { &item.id } else { &item.name };
        vec![Cell::link(name, address_of(&item.id)), why(language, item).into()]
    });
    let request = approval.map(|approval| Cell::link(words.approval, format!("/approvals/{}", approval.id)));
    let page = Report {
        message,
        links: request.into_iter().chain([Cell::link(words.again, &context.path)]).collect(),
        table: Table::new(language, words.caption, &[words.item, words.why], rows.collect()),
    };
    let title = fill(words.title, &[&items.len().to_string()]);
    Ok(Done::show(PageContent::new(title, HighestMarking::of(titles.banners()), &page)?))
}

fn why(language: Language, item: &LeftOut) -> String {
    match (&item.problem, item.reason) {
        (Some(problem), _) => {
            language.field_problem(&Coded { code: Some(problem.clone()), english: item.message.clone() })
        }
        (None, Some(reason)) => language.reason(reason).to_owned(),
        (None, None) => language.in_english(&item.message),
    }
}
