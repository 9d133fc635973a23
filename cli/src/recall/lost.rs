//! This member's records that its node's store has lost and that partners still have.

use comity_client::answer::{Approval, LostRecords, NodeStatus, Recall};
use comity_core::MemberId;

use crate::failure::Failure;
use crate::node_status::warning_note;
use crate::page::table;
use crate::refusal::Asked;
use crate::session::Session;

fn about_lost() -> Asked {
    Asked::about("lost records", "comity node status")
}

pub(super) async fn list(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let view = LostRecords::get(&node).await.map_err(|error| about_lost().refused(error))?;
    let open = view.records.iter().filter(|lost| lost.recall.is_none()).count();
    session.output.show(&view, |style| {
        let rows = view.records.iter().map(|lost| {
            let recall = lost.recall.map_or_else(|| "-".to_owned(), |recall| recall.to_string());
            vec![lost.record.to_string(), joined(&lost.parties), recall]
        });
        let lost = table(style, &["RECORD", "HELD BY", "RECALL"], rows.collect());
        if view.withheld.is_empty() {
            return lost;
        }
        let rows = view.withheld.iter().map(|share| vec![share.record.to_string(), joined(&share.parties)]);
        format!("{lost}\n\n{}", table(style, &["PAUSED OR ENDED SHARE", "WITH"], rows.collect()))
    })?;
    if open > 0 {
        session.output.note(&format!(
            "{open} not recalled: comity recall start RECORD --reason TEXT, or all of them with comity recall start --lost --reason TEXT"
        ));
    }
    if !view.withheld.is_empty() {
        session.output.note(
            "each of these shares was in force when the restored backup was made, and the partner has not shown that \
             it still has as much. The record may have been corrected since: check its text, then share it again \
             (comity incident share, comity proposal share, comity evidence share), or withdraw it",
        );
    }
    note_unknown_holdings(session).await
}

fn joined(parties: &[MemberId]) -> String {
    parties.iter().map(MemberId::as_str).collect::<Vec<_>>().join(", ")
}

/// Names the parties that have not reported their copies, because what is listed or recalled is incomplete without them.
async fn note_unknown_holdings(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let status = NodeStatus::get(&node).await.map_err(|error| about_lost().refused(error))?;
    // Released nodes send the reason, and no code with arguments.
    for warning in status.warnings.iter().filter(|warning| warning.reason == "HOLDINGS_UNKNOWN") {
        session.output.note(&warning_note(warning));
    }
    Ok(())
}

pub(super) async fn recall_all(session: &mut Session<'_>, reason: String, yes: bool) -> Result<Approval, Failure> {
    let what = "everything that partners hold and this node's store has lost will be recalled from them, which cannot be undone: \
                nobody has it then";
    note_unknown_holdings(session).await?;
    session.confirm(what, "lost", yes)?;
    let node = session.node().await?;
    Recall::start_for_lost(&node, reason).await.map_err(|error| about_lost().refused(error))
}
