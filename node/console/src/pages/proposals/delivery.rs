//! Whether a question, opinion or reply of this ministry has left it, and what to do if it has not.

use comity_client::answer::{Approval, ApprovalFilter, ApprovalState, Record, Share, ShareRequest};
use comity_core::sharing::no_access::NoAccess;
use comity_core::{MemberId, Role};

use crate::language::capitalised;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Tone};
use crate::messages::problem::Problem;
use crate::pages::approvals::{outcome, status};
use crate::pages::pending_requests::PendingRequests;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    pending: "Awaiting approval", "En attente d’approbation";
    request: "View the approval", "Voir l’approbation";
    not_sent: "Not sent", "Non envoyé";
    not_approved: "It was not approved. If it is still needed, submit it again.", "Ce message n’a pas été approuvé. S’il est toujours utile, soumettez-le de nouveau.";
    shared: "Shared", "Partagé";
    with: "with {}", "avec {}";
    blocked: "Blocked", "Bloqué";
    held_back: "Held back", "Différé";
    refused: "Its node has refused it, because it rates the marking above its accreditation.",
        "Son nœud l’a refusé, car il juge le marquage supérieur à son homologation.";
    unseen: "{} cannot see it, although it was approved. {}", "Bien qu’il ait été approuvé, ce message n’est pas accessible pour {}. {}";
    withdraw: "Withdraw this message", "Retirer ce message";
} }

/// The tags and links for an own message that is meant for a partner.
pub(super) async fn status(context: &RequestContext, message: &Record) -> Result<Vec<Cell>, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let mut cells = Vec::new();
    if message.all_shares.is_empty() {
        let asked = PendingRequests::pending(context, Some(message.id.to_string())).await?;
        if let Some(request) = asked.address() {
            return Ok(vec![Cell::tag(words.pending, Tone::Waiting), Cell::link(words.request, request)]);
        }
        cells.push(match asked.lapse(language) {
            Some(lapse) => lapse,
            None => why_not_sent(context, message).await?,
        });
    }
    if !message.shared_with.is_empty() {
        let with = fill(words.with, &[&language.the_states(message.shared_with.iter().map(MemberId::as_str))]);
        cells.push(Cell::tag(words.shared, Tone::Active).note(with));
    }
    cells.extend(blocked_tags(context, message).await);
    // A message is a record of its own, so a partner keeps it when its proposal is withdrawn or recalled.
    if context.person.role == Role::Operator {
        cells.push(Cell::link(words.withdraw, format!("/records/{}/withdraw", message.id)));
    }
    Ok(cells)
}

/// A message whose approval has failed says so in the words of that approval.
async fn why_not_sent(context: &RequestContext, message: &Record) -> Result<Cell, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let filter = ApprovalFilter { decided: true, about: Some(message.id.to_string()) };
    let (newest, _) = Approval::list(context.node(), &filter, 1).await?;
    Ok(match newest.first().filter(|approval| approval.state == ApprovalState::Failed) {
        Some(failed) => status::state(language, failed).note(outcome::of(language, failed).unwrap_or_default()),
        None => Cell::tag(words.not_sent, Tone::Neutral).note(words.not_approved),
    })
}

/// One tag for each partner that sees nothing of it.
async fn blocked_tags(context: &RequestContext, message: &Record) -> Vec<Cell> {
    let language = context.language;
    let words = Words::of(language);
    let unseen: Vec<&Share> = message.all_shares.iter().filter(|share| share.sees_nothing).collect();
    let mut reached = Vec::new();
    // Only operators may ask for the reason. The status is shown without it, too.
    if !unseen.is_empty() && context.person.role == Role::Operator {
        let request = ShareRequest::one(message.id, None, unseen.iter().map(|share| share.party).collect());
        reached = request.preview(context.node()).await.unwrap_or_default();
    }
    let cell = |share: &Share| {
        let obstacle = reached.iter().find(|it| it.party == share.party).and_then(|it| it.obstacle.as_ref());
        let why = match share.cause == Some(NoAccess::Refused) {
            true => words.refused.to_owned(),
            false => obstacle.map(|obstacle| language.obstacle(obstacle)).unwrap_or_default(),
        };
        let note = capitalised(fill(words.unseen, &[&language.the(share.party.as_str()), &why]).trim_end());
        let (text, tone) =
            if share.is_held_back { (words.held_back, Tone::Waiting) } else { (words.blocked, Tone::Alarm) };
        Cell::tag(text, tone).note(note)
    };
    unseen.into_iter().map(cell).collect()
}
