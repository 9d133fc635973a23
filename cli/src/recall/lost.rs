//! What partners hold of this member's records that its node's store has lost.

use comity_proto::v1;
use serde::Serialize;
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
    let (mut records, mut withheld): (Vec<LostView>, Vec<WithheldView>) = Default::default();
    let mut page_token = String::new();
    loop {
        let page = v1::ListLostRecordsRequest { page_token, ..Default::default() };
        let found = node.recalls().list_lost_records(page).await.map_err(|s| about_lost().refused(s))?.into_inner();
        records.extend(found.records.into_iter().map(LostView::from));
        withheld.extend(found.withheld.into_iter().map(|w| WithheldView { record: w.record, parties: w.parties }));
        page_token = found.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }
    let open = records.iter().filter(|lost| lost.recall.is_none()).count();
    let view = LostRecordsView { records, withheld };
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
    let status = node.node().get_node_status(v1::GetNodeStatusRequest {}).await.map_err(|s| about_lost().refused(s))?;
    for warning in status.into_inner().warnings.iter().filter(|warning| warning.reason == "HOLDINGS_UNKNOWN") {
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

#[derive(Debug, Clone, Serialize)]
struct LostRecordsView {
    records: Vec<LostView>,
    withheld: Vec<WithheldView>,
}

/// A withheld share as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct WithheldView {
    record: String,
    parties: Vec<String>,
}

/// A lost record as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct LostView {
    record: String,
    /// Who holds it.
    parties: Vec<String>,
    recall: Option<String>,
}

impl From<v1::LostRecord> for LostView {
    fn from(lost: v1::LostRecord) -> Self {
        let recall = Some(lost.recall).filter(|recall| !recall.is_empty());
        Self { record: lost.record, parties: lost.parties, recall }
    }
}
