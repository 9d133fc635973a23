//! Approves a batch, without the items that the person has struck.

use comity_client::answer::{Approval, ApprovalState, BatchItem};
use comity_client::signing::ItemSignature;
use comity_core::approvals::approval::ApprovalId;

use super::endings;
use crate::approvals::batch_signatures;
use crate::approvals::reviews::Review;
use crate::language::texts::{fill, texts};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    other_strikes: "The excluded items differ from those that this page showed. Nothing was done: read it again \
        below.", "Les éléments écartés ne sont pas ceux que cette page affichait. Rien n’a été exécuté : relisez \
        ci-dessous.";
    all_struck: "You have excluded every item. Refuse the request instead, and give a reason.", "Vous avez écarté \
        tous les éléments. Refusez plutôt la demande, en indiquant le motif.";
    changed: "Item {} has changed since you read it. Nothing was signed and nothing was done: read it again.", "L’élément {} a changé depuis que vous l’avez lu. Rien n’a été signé ni exécuté : relisez-le.";
} }

pub(super) async fn approve(context: &RequestContext, id: &ApprovalId) -> Result<Approval, Problem> {
    let words = Words::of(context.language);
    let approval = Approval::get(context.node(), id).await?;
    let is_own = approval.decided_by.as_ref().is_some_and(|person| person.is_same_person(context.node().caller()));
    // The form was sent twice.
    if is_own && matches!(approval.state, ApprovalState::Running | ApprovalState::Done | ApprovalState::Failed) {
        return Ok(approval);
    }
    let review = context.review(id, |review| review.clone());
    // INVARIANT: the items that are struck are those that the page of the decision named.
    if review.struck_text() != context.typed("struck") {
        return Err(Problem::field("approve", words.other_strikes));
    }
    if approval.set.as_ref().is_some_and(|set| review.struck.len() + set.struck >= set.items) {
        return Err(Problem::field("approve", words.all_struck));
    }
    // INVARIANT: an item that was shown as one that will not be done is not approved once its obstacle is gone, nor
    // one with a warning that came after the page of the decision.
    if approval.state == ApprovalState::Pending && !review.order.is_empty() {
        let items = BatchItem::without_texts(context.node(), id).await?;
        let mut possible = items.iter().filter(|item| item.is_open() && !item.is_prevented());
        let has_new_warning =
            |item: &BatchItem| !review.struck.contains(&item.number) && review.warnings.lacks_one_of(item);
        if let Some(item) = possible.find(|item| review.was_shown_prevented(item.number) || has_new_warning(item)) {
            return Err(Problem::field("approve", fill(words.changed, &[&item.number.to_string()])));
        }
    }
    endings::ensure_as_shown(context, &approval)?;
    let signatures = signatures(context, &approval, &review).await?;
    Ok(Approval::approve_set(context.node(), id, context.typed("etag"), &review.struck, &signatures).await?)
}

async fn signatures(
    context: &RequestContext,
    approval: &Approval,
    review: &Review,
) -> Result<Vec<ItemSignature>, Problem> {
    // The node refuses a batch that has ended, or that is not the one that was shown.
    if approval.signatures_needed == 0
        || approval.state != ApprovalState::Pending
        || approval.etag != context.typed("etag")
    {
        return Ok(Vec::new());
    }
    let items = BatchItem::all(context.node(), &approval.id).await?;
    // INVARIANT: nothing is signed that differs from what the person was shown.
    let mut signed = items.iter().filter(|item| !review.struck.contains(&item.number));
    if let Some(item) = signed.find(|item| review.was_shown_otherwise(item.number, &item.digest_to_sign())) {
        return Err(Problem::field("approve", fill(Words::of(context.language).changed, &[&item.number.to_string()])));
    }
    let to_sign = batch_signatures::check(context, approval, items, review.struck.clone()).await?;
    batch_signatures::sign(context, to_sign).await
}
