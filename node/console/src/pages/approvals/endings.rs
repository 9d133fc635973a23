//! Stops an approval that would now close a ballot, if the approver was not told so. Another state may have answered since they read it.

use comity_client::answer::Approval;

use crate::language::texts::texts;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// The hidden field that says how many ballots the approval was shown to end.
pub(super) const FIELD: &str = "endings";

texts! { struct Words {
    changed: "The effect of this request has changed since you opened it: approving it would now close a ballot. Nothing has been done. Read the effect again before you decide.", "L’effet de cette demande a changé depuis que vous l’avez ouverte : son approbation entraînerait désormais la clôture d’un scrutin. Rien n’a été exécuté. Relisez cet effet avant de vous prononcer.";
} }

/// The value of [`FIELD`]. Empty for a tabling: checking it would be logged as one more opening of the proposal.
pub(super) fn field_value(approval: &Approval) -> String {
    let is_answer = approval.ballot().is_some() || approval.set.is_some();
    if is_answer && !approval.consequences.is_empty() { approval.consequences.endings() } else { String::new() }
}

pub(super) fn ensure_as_shown(context: &RequestContext, approval: &Approval) -> Result<(), Problem> {
    if approval.consequences.ends_more_than(context.typed(FIELD)) {
        return Err(Problem::field("approve", Words::of(context.language).changed));
    }
    Ok(())
}
