//! Tables motions that have no proposal, with a statement for publication.

use comity_client::answer::Approval;
use comity_core::canonical;
use comity_core::list::{Motion, Statement};
use comity_proto::v1;

use crate::approve;
use crate::failure::Failure;
use crate::refusal::Asked;
use crate::session::Session;

/// Requests approval for tabling a motion.
pub(crate) async fn table(
    session: &mut Session<'_>,
    motion: &Motion,
    statement: String,
    look: &str,
) -> Result<(), Failure> {
    let node = session.node().await?;
    let text = Statement { statement: statement.clone() };
    let request = v1::TableMotionRequest { motion_json: canonical::to_vec(motion), statement, ..Default::default() };
    let asked = Asked::about(motion.to_string(), look);
    let approval = node.ballots().table_motion(request).await.map_err(|s| asked.refused(s))?.into_inner();
    let approval = Approval::from(approval);
    approve::deferred(session, &node, approval.clone(), |command| approval.tables(command, motion, &text)).await
}
