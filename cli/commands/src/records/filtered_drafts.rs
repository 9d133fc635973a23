//! Leaves out, and names, the drafts that a filter does not take along.

use comity_client::Node;
use comity_client::answer::{Draft, FilteredDrafts, NeedsItsId};
use comity_offline::failure::Failure;
use comity_offline::page::one_line;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

/// `drafts` are all that fit the filter. The node remembers one that is left out if `is_at_stake` holds: the command
/// would have changed or sent it.
pub(crate) async fn leave_out(
    node: &Node,
    filtered: FilteredDrafts,
    drafts: &mut Vec<Draft>,
    is_at_stake: impl Fn(&Draft) -> bool,
    session: &mut Session<'_>,
) -> Result<(), Failure> {
    let mut higher = Vec::new();
    drafts.retain(|draft| {
        let why = match filtered.draft(draft) {
            None => return true,
            Some(NeedsItsId::HigherMarking) => {
                higher.extend(is_at_stake(draft).then_some(draft.id));
                format!("{} is a higher marking than most have", draft.proposal.marking)
            }
            Some(NeedsItsId::TooSensitive) => format!(
                "it is {}, and a filter tables at most restricted drafts, without caveats or compartments",
                draft.proposal.marking
            ),
            Some(NeedsItsId::LeftOutBefore) => format!("an earlier filter left it out as {}", draft.proposal.marking),
            Some(NeedsItsId::Struck(None)) => "an approver excluded it".to_owned(),
            Some(NeedsItsId::Struck(Some(approval))) => format!("an approver excluded it from {approval}"),
        };
        let (id, title) = (draft.id, one_line(&draft.proposal.title));
        session.output.note(&format!("left out: {id} ({title}): {why}. To include it, name it by its id"));
        false
    });
    let remembered = FilteredDrafts::remember(node, &higher).await;
    remembered.map_err(|error| CallContext::about("the drafts", "comity proposal list").refused(error))
}
