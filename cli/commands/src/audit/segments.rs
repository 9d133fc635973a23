//! `comity audit segments`: the archived ranges of leaves.

use comity_client::Node;
use comity_client::answer::ArchivedSegment;
use comity_offline::failure::Failure;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::node::node_status::{SegmentsView, segments_table};

pub(crate) async fn run(session: &mut Session<'_>) -> Result<(), Failure> {
    let segments = all(&session.node().await?).await?;
    let view = SegmentsView { segments };
    session.output.show(&view, |style| segments_table(style, &view))?;
    session.output.note(match view.segments.is_empty() {
        true => "none: all log entries are in the database",
        false => "the files are on the node's machine; each can be verified offline: comity audit verify FILE",
    });
    Ok(())
}

/// Every archive that the log names.
pub(super) async fn all(node: &Node) -> Result<Vec<ArchivedSegment>, Failure> {
    let asked = CallContext::about("access log", "comity node status");
    ArchivedSegment::all(node).await.map_err(|error| asked.refused(error))
}
