//! Leaves out, and names, the drafts that a filter does not take along.

use comity_client::answer::{Draft, Filtered, NeedsItsId};

use crate::page::one_line;
use crate::session::Session;

/// `drafts` are all that fit the filter.
pub(crate) fn leave_out(drafts: &mut Vec<Draft>, session: &mut Session<'_>) {
    let filtered = Filtered::drafts(drafts);
    drafts.retain(|draft| {
        let why = match filtered.draft(draft) {
            None => return true,
            Some(NeedsItsId::HigherMarking) => format!("{} is a higher marking than most have", draft.proposal.marking),
            Some(NeedsItsId::Struck(None)) => "an approver struck it".to_owned(),
            Some(NeedsItsId::Struck(Some(approval))) => format!("an approver struck it from {approval}"),
        };
        let (id, title) = (draft.id, one_line(&draft.proposal.title));
        session.output.note(&format!("left out: {id} ({title}): {why}. To include it, name it by its id"));
        false
    });
}
