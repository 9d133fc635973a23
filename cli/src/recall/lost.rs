//! This member's records that its node's store has lost and that partners still have.

use comity_client::answer::{LostRecords, NodeStatus};
use comity_proto::v1;
use tonic::Response;

use crate::failure::Failure;
use crate::page::table;
use crate::refusal::Asked;
use crate::session::Session;

fn about_lost() -> Asked {
    Asked::about("lost records", "comity node status")
}

pub(super) async fn list(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let view = LostRecords::get(&node).await.map_err(|s| about_lost().refused(s))?;
    let open = view.records.iter().filter(|lost| lost.recall.is_none()).count();
    session.output.show(&view, |style| {
        let rows = view.records.iter().map(|lost| {
            vec![lost.record.clone(), lost.parties.join(", "), lost.recall.clone().unwrap_or_else(|| "-".to_owned())]
        });
        let lost = table(style, &["RECORD", "HELD BY", "RECALL"], rows.collect());
        if view.withheld.is_empty() {
            return lost;
        }
        let rows = view.withheld.iter().map(|share| vec![share.record.clone(), share.parties.join(", ")]);
        format!("{lost}\n\n{}", table(style, &["SHARED AND WITHHELD", "FROM"], rows.collect()))
    })?;
    if open > 0 {
        session.output.note(&format!(
            "{open} not recalled: comity recall start RECORD --reason TEXT, or all of them with comity recall start --lost --reason TEXT"
        ));
    }
    if !view.withheld.is_empty() {
        session.output.note(
            "what is withheld was shared when the copy was made from which the node's store was put back, and the partner has not shown that it \
             still has as much: share it again (comity incident share, comity proposal share, comity evidence share), or withdraw it",
        );
    }
    note_unknown_holdings(session).await
}

/// Names the parties that have not reported their copies, because what is listed or recalled is incomplete without them.
async fn note_unknown_holdings(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let status = NodeStatus::get(&node).await.map_err(|s| about_lost().refused(s))?;
    for warning in status.warnings.iter().filter(|warning| warning.reason == "HOLDINGS_UNKNOWN") {
        session.output.note(&format!("warning: {}", warning.message));
    }
    Ok(())
}

pub(super) async fn recall_all(
    session: &mut Session<'_>,
    reason: String,
    yes: bool,
) -> Result<Response<v1::Approval>, Failure> {
    let what = "everything that partners hold and this node's store has lost will be taken back from them, which cannot be undone: \
                nobody has it then";
    note_unknown_holdings(session).await?;
    session.confirm(what, "lost", yes)?;
    let node = session.node().await?;
    let asked = node.recalls().recall_lost_records(v1::RecallLostRecordsRequest { reason, ..Default::default() }).await;
    asked.map_err(|s| about_lost().refused(s))
}
