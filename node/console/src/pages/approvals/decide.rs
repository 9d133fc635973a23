//! Carries out the decision: approve or refuse exactly what was shown, or withdraw one's own request.

use comity_client::answer::{Approval, ApprovalState};
use comity_core::approvals::approval::ApprovalId;
use comity_core::approvals::outcome::Outcome;
use comity_core::signatures::dsse::EnvelopeSignature;

use super::{batch_decision, endings};
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::page::Done;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    choose: "Choose whether to approve or refuse.", "Choisissez d’approuver ou de refuser.";
    why: "Give a reason, so that your colleague knows what to change.", "Indiquez le motif, pour que votre collègue sache quoi modifier.";
    changed: "The request has changed since you opened it. Nothing was signed and nothing was done. Read it again below.", "La demande a changé depuis que vous l’avez ouverte. Rien n’a été signé ni exécuté. Relisez-la ci-dessous.";
    approved: "Approved and carried out: {}", "Approuvé et exécuté : {}";
    refused: "Refused. Nothing was done: {}", "Refusé. Rien n’a été fait : {}";
    stopped: "Your node no longer sends this request, but it may take effect all the same, as explained below: {}",
        "Votre nœud n’envoie plus cette demande, mais elle peut prendre effet malgré tout, comme indiqué ci-dessous : {}";
    recalled_while_tabled: "Approved and carried out, but a ballot on it may open, as explained below: {}",
        "Approuvé et exécuté, mais un scrutin à son sujet peut s’ouvrir, comme indiqué ci-dessous : {}";
    withdrawn: "Request withdrawn: {}", "Demande retirée : {}";
    failed: "Approved, but it could not be carried out: {}", "Approuvé, mais l’exécution a échoué : {}";
    undecided: "The decision has not been confirmed yet: {}", "La décision n’est pas encore confirmée : {}";
    set_approved: "Approved. The result of each item is below: {}", "Approuvé. Le résultat de chaque élément figure ci-dessous : {}";
    set_running: "Approved. It is being carried out, and will continue if you leave this page: {}", "Approuvé. L’exécution est en cours et se poursuivra si vous quittez cette page : {}";
    no_effect: "Approved, but it had no effect: {}", "Approuvé, mais sans effet : {}";
    partly: "Approved, but only partly sent. What stayed behind, and why, is below: {}",
        "Approuvé, mais transmis en partie seulement. Ce qui a été retenu figure ci-dessous, avec le motif : {}";
    blocked: "Approved, but not sent, for the reason below: {}", "Approuvé, mais non transmis, pour le motif indiqué ci-dessous : {}";
} }

/// The value of the form that withdraws one's own request.
pub(super) const WITHDRAW: &str = "take_back";

async fn withdraw(context: &RequestContext) -> Result<Done, Problem> {
    let approval = Approval::withdraw(context.node(), &context.parsed_id("id")?).await?;
    let words = Words::of(context.language);
    let text = if approval.late_effect.is_some() { words.stopped } else { words.withdrawn };
    let message = fill(text, &[&context.approval(&approval).await]);
    Ok(Done::new(format!("/approvals/{}", approval.id), message).marked(&approval.banner))
}

pub(super) async fn decide(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let approve = match context.typed("approve") {
        "yes" => true,
        "no" => false,
        WITHDRAW => return withdraw(context).await,
        _ => return Err(Problem::field("approve", words.choose)),
    };
    if !approve && context.typed("reason").is_empty() {
        return Err(Problem::field("reason", words.why));
    }
    let id: ApprovalId = context.parsed_id("id")?;
    let approval = match approve {
        // Only the form of a batch has this field.
        true if context.typed.raw("struck").is_some() => batch_decision::approve(context, &id).await?,
        true => {
            if !context.typed(endings::FIELD).is_empty() {
                endings::ensure_as_shown(context, &Approval::get(context.node(), &id).await?)?;
            }
            Approval::approve(context.node(), &id, context.typed("etag"), signature(context, &id).await?.as_ref())
                .await?
        }
        false => Approval::refuse(context.node(), &id, context.typed("reason")).await?,
    };
    let outcome = approval.outcome.as_ref().and_then(|outcome| outcome.code.as_ref());
    let has_no_effect = matches!(outcome, Some(Outcome::VoteNotCounted { .. } | Outcome::ShareExpired { .. }));
    let is_blocked =
        matches!(outcome, Some(Outcome::Shared { parties, denied, .. }) if parties.is_empty() && !denied.is_empty());
    let is_partly_sent =
        matches!(outcome, Some(Outcome::Shared { partly, denied, .. }) if !partly.is_empty() || !denied.is_empty());
    // The page of the approval says why.
    let (start, own) = ("/".to_owned(), format!("/approvals/{id}"));
    let (to, text) = match approval.state {
        ApprovalState::Done if approval.set.is_some() => (own, words.set_approved),
        ApprovalState::Running if approval.set.is_some() => (own, words.set_running),
        ApprovalState::Done if is_blocked => (own, words.blocked),
        ApprovalState::Done if is_partly_sent => (own, words.partly),
        ApprovalState::Done if has_no_effect => (own, words.no_effect),
        ApprovalState::Done if matches!(outcome, Some(Outcome::Recalled { tabling: Some(_), .. })) => {
            (own, words.recalled_while_tabled)
        }
        ApprovalState::Done => (start, words.approved),
        ApprovalState::Refused if approval.late_effect.is_some() => (own, words.stopped),
        ApprovalState::Refused => (start, words.refused),
        ApprovalState::Failed => (own, words.failed),
        ApprovalState::Pending | ApprovalState::Running | ApprovalState::Expired | ApprovalState::Unknown => {
            (own, words.undecided)
        }
    };
    let message = fill(text, &[&context.approval(&approval).await]);
    Ok(Done::new(to, message).marked(&approval.banner))
}

/// The person's signature, if one is required, over exactly what was shown.
async fn signature(context: &RequestContext, id: &ApprovalId) -> Result<Option<EnvelopeSignature>, Problem> {
    if context.node().signing_key().is_none() {
        return Ok(None);
    }
    let approval = Approval::get(context.node(), id).await?;
    match approval.to_sign(context.node())? {
        // INVARIANT: nothing is signed that differs from what the person was shown.
        Some(_) if approval.etag != context.typed("etag") || approval.digest_to_sign() != context.typed("signs") => {
            Err(Problem::field("approve", Words::of(context.language).changed))
        }
        Some(to_sign) => signatures::sign(context, &to_sign).map(Some),
        None => Ok(None),
    }
}
