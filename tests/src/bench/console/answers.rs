//! The calls that the console makes for a page, without the page.

use comity_client::{Node, collect, full_page};
use comity_proto::v1;
use tonic::Status;

use super::case::{Case, NOBODY};

/// As many entries as on a page of the console.
const ENTRIES: usize = 50;
const DRAFTS: i32 = 50;
const OPINIONS: i32 = 200;
const BALLOTS: usize = 1_000;
const GAPS: i32 = 1_000;

/// Makes the calls for one page.
pub(super) async fn to(node: &Node, case: Case) -> Result<(), Status> {
    match case {
        Case::Start => Box::pin(start(node)).await,
        Case::List => entries(node, "").await,
        Case::Search => entries(node, NOBODY).await,
    }
}

/// Everything that can wait for an operator.
async fn start(node: &Node) -> Result<(), Status> {
    let status = async { node.node().get_node_status(v1::GetNodeStatusRequest {}).await };
    let drafts = v1::ListRecordsRequest {
        page_size: DRAFTS,
        kind: v1::RecordKind::Proposal.into(),
        state: v1::RecordState::Draft.into(),
        ..Default::default()
    };
    let kind = v1::RecordKind::Opinion.into();
    let opinions = v1::ListRecordsRequest { page_size: OPINIONS, kind, ..Default::default() };
    let records = |request| async move { node.records().list_records(request).await };
    let requests =
        async { node.delistings().list_delisting_requests(v1::ListDelistingRequestsRequest::default()).await };
    let recalls = async { node.recalls().list_recalls(v1::ListRecallsRequest::default()).await };
    let releases = async { node.releases().list_releases(v1::ListReleasesRequest::default()).await };
    tokio::try_join!(
        status,
        records(drafts),
        records(opinions),
        requests,
        recalls,
        releases,
        gaps(node),
        open_ballots(node)
    )?;
    Ok(())
}

/// The subjects that are on official lists but not on the agreed list.
async fn gaps(node: &Node) -> Result<(), Status> {
    let filter = v1::GapFilter { kinds: vec!["missing_entry".to_owned()], ..Default::default() };
    let request = v1::ListGapsRequest { filter: Some(filter), page_size: GAPS, ..Default::default() };
    let mut answers = node.gaps().list_gaps(request).await?.into_inner();
    while answers.message().await?.is_some() {}
    Ok(())
}

/// How many ballots are open.
pub(super) async fn open_ballots(node: &Node) -> Result<usize, Status> {
    let (ballots, _) = collect(BALLOTS, |page_size, page_token| {
        let mut client = node.ballots();
        async move {
            let request = v1::ListBallotsRequest { page_size, page_token, open_only: true, ..Default::default() };
            let page = client.list_ballots(request).await?.into_inner();
            Ok((page.ballots, page.next_page_token))
        }
    })
    .await?;
    Ok(ballots.len())
}

async fn entries(node: &Node, name: &str) -> Result<(), Status> {
    let entries = full_page(ENTRIES, "", |page_size, page_token| {
        let (mut client, name) = (node.list(), name.to_owned());
        async move {
            let request = v1::ListEntriesRequest { page_size, page_token, name, ..Default::default() };
            let page = client.list_entries(request).await?.into_inner();
            Ok((page.entries, page.next_page_token))
        }
    });
    entries.await.map(drop)
}
