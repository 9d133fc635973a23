//! What partners hold of this member's records that its node's store has lost.

use comity_proto::v1;
use serde::Serialize;
use tonic::Status;

use crate::connection::Node;

#[derive(Debug, Clone, Default, Serialize)]
pub struct LostRecords {
    pub records: Vec<LostRecord>,
    pub withheld: Vec<WithheldShare>,
}

impl LostRecords {
    pub async fn get(node: &Node) -> Result<Self, Status> {
        let (mut lost, mut page_token) = (Self::default(), String::new());
        loop {
            let request = v1::ListLostRecordsRequest { page_token, ..Default::default() };
            let page = node.recalls().list_lost_records(request).await?.into_inner();
            lost.records.extend(page.records.into_iter().map(LostRecord::from));
            lost.withheld
                .extend(page.withheld.into_iter().map(|w| WithheldShare { record: w.record, parties: w.parties }));
            page_token = page.next_page_token;
            if page_token.is_empty() {
                return Ok(lost);
            }
        }
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct LostRecord {
    pub record: String,
    /// Who holds it.
    pub parties: Vec<String>,
    pub recall: Option<String>,
}

/// A share from before the restore. The parties get nothing of it until it is shared again.
#[derive(Debug, Clone, Serialize)]
pub struct WithheldShare {
    pub record: String,
    pub parties: Vec<String>,
}

impl From<v1::LostRecord> for LostRecord {
    fn from(lost: v1::LostRecord) -> Self {
        let recall = Some(lost.recall).filter(|recall| !recall.is_empty());
        Self { record: lost.record, parties: lost.parties, recall }
    }
}
