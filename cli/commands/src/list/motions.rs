//! Tables motions that have no proposal, with a statement for publication.

use comity_client::Node;
use comity_client::answer::{Approval, Ballot};
use comity_core::approvals::approval::ApprovalId;
use comity_core::list::{Motion, Statement};
use comity_offline::failure::Failure;

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::list::consequences;

/// Requests approval for tabling a motion.
pub(crate) async fn table(
    session: &mut Session<'_>,
    motion: &Motion,
    statement: String,
    look: &str,
) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about(motion.to_string(), look);
    let approval = Ballot::table_motion(&node, motion, &statement).await.map_err(|error| asked.refused(error))?;
    let text = Statement { statement };
    approve::report_pending(session, &node, approval.clone(), |command| approval.tables(command, motion, &text))
        .await?;
    note_rule(session, &node, &approval.id).await;
    Ok(())
}

/// Says how and when the ballots of a request would be decided, as its approver will be told.
pub(super) async fn note_rule(session: &mut Session<'_>, node: &Node, id: &ApprovalId) {
    // The request exists already, so a failure here must not make anybody repeat it.
    let note = match Approval::get(node, id).await {
        Ok(approval) if approval.consequences.is_empty() => return,
        Ok(approval) => format!("if approved: {}", consequences::in_words(&approval.consequences)),
        Err(_) => format!("the rule that will apply could not be read: see  comity approve show {id}"),
    };
    session.output.note(&note);
}
