//! Tables motions that have no proposal, with a statement for publication.

use comity_client::answer::Ballot;
use comity_core::list::{Motion, Statement};
use comity_offline::failure::Failure;

use crate::approvals::approve;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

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
    approve::report_pending(session, &node, approval.clone(), |command| approval.tables(command, motion, &text)).await
}
