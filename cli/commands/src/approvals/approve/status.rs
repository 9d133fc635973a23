//! The status of an approval: who requested it, who has signed, and what it waits for.

use comity_client::answer::Approval;
use comity_core::approvals::approval::{ApprovalId, ApprovalKind};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::Format;
use comity_offline::page::{Page, clean};
use serde::Serialize;

use super::{outcome, summary};
use crate::connection::session::Session;
use crate::input::time_argument;
use crate::list::consequences;

/// The state, or that a pending approval has lapsed, and why.
pub(super) fn in_words(view: &Approval) -> String {
    if view.has_lapsed() {
        format!("can no longer be approved [{}]", view.lapse_reason)
    } else {
        view.state.to_string()
    }
}

/// The beginning of an approval's page.
pub(super) fn show(page: &mut Page, view: &Approval) {
    page.heading(&format!("{}  {}", view.id, summary::of(view)));
    page.field("kind", &view.kind_name);
    page.field("status", in_words(view));
    if view.set.is_none() {
        page.field("about", &view.resource);
    }
    page.field("author", crate::connection::wire::person(&view.author));
    page.field("requested", time_argument::local(view.create_time));
    page.field("decided by", view.decided_by.as_ref().map(crate::connection::wire::person).unwrap_or_default());
    page.field("decided", time_argument::local(view.decide_time));
    page.field("ballot due", time_argument::local(view.ballot_due_time));
    page.field("request due", view.due_day.map(|day| day.to_string()).unwrap_or_default());
    page.field("expires", time_argument::local(view.expire_time));
    page.field("outcome", outcome::in_words(view));
    page.field("if approved", consequences::in_words(&view.consequences));
    if view.signatures_needed > 0 {
        let who = if view.signed_by.is_empty() { "nobody yet".to_owned() } else { view.signed_by.join(", ") };
        page.field("signatures", format!("{} of {}: {who}", view.signed_by.len(), view.signatures_needed));
    }
}

/// Shows the reasons of a review. It shows nothing for any other approval.
pub(super) fn show_review_reasons(page: &mut Page, view: &Approval) {
    if view.kind != Some(ApprovalKind::Review) {
        return;
    }
    page.heading("Why it stays, never published");
    let Some(reasons) = &view.review_reasons else {
        return page.prose("No reasons that you may read are stored with this review.");
    };
    page.field("marking", &reasons.banner);
    page.prose(&reasons.text);
    for examined in &reasons.entries {
        let since = if examined.is_text_replaced { ", which has been replaced since" } else { "" };
        let evidence: Vec<String> = examined.evidence.iter().map(ToString::to_string).collect();
        let evidence = if evidence.is_empty() { "none".to_owned() } else { evidence.join(", ") };
        page.field(&examined.entry.to_string(), format!("its text at the review{since}; evidence: {evidence}"));
    }
}

/// Says that an approval waits. `data` is what programs get.
pub(super) fn report_pending(session: &mut Session<'_>, view: &Approval, data: &impl Serialize) -> Result<(), Failure> {
    let waits = format!("waits for approval {0}: another person runs  comity approve show {0}", view.id);
    session.output.show(data, |_| format!("{}\n{waits}", clean(&summary::of(view))))?;
    if session.output.format() != Format::Table {
        session.output.note(&waits);
    }
    Ok(())
}

/// Tells an author without a signing key how to sign later.
pub(super) fn note_unsigned(session: &mut Session<'_>, id: &ApprovalId) {
    session.output.note(&format!(
        "this member requires personal signatures, and the context names no signing key\nnext:  comity approve sign {id} \
         with a context that names yours (comity context add ... --signing-key FILE)"
    ));
}

/// The node wants the author to sign a command that the author did not request.
pub(super) fn not_requested(id: &ApprovalId, words: &str) -> Failure {
    let message = format!(
        "approval {id}: the node asks to sign something other than what was requested: {words}; nothing was signed"
    );
    Failure::new(Exit::VerificationFailed, message).next(format!("comity approve no {id} --reason TEXT"))
}

pub(super) fn nothing_to_sign(id: &ApprovalId) -> Failure {
    Failure::new(Exit::Conflict, format!("approval {id}: there is nothing to sign"))
        .next(format!("comity approve show {id}"))
}
