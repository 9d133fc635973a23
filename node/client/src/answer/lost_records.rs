//! What partners hold of this member's records that its node's store has lost.

use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use serde::Serialize;

use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{parse, parse_all, parse_optional};

#[derive(Debug, Clone, Default, Serialize)]
pub struct LostRecords {
    pub records: Vec<LostRecord>,
    pub withheld: Vec<WithheldShare>,
}

impl LostRecords {
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        let (mut lost, mut page_token) = (Self::default(), String::new());
        loop {
            let request = v1::ListLostRecordsRequest { page_token, ..Default::default() };
            let page = node.recalls().list_lost_records(request).await?.into_inner();
            for record in page.records {
                lost.records.push(LostRecord {
                    record: parse("record", &record.record)?,
                    parties: parse_all("parties", &record.parties)?,
                    recall: parse_optional("recall", &record.recall)?,
                });
            }
            for share in page.withheld {
                lost.withheld.push(WithheldShare {
                    record: parse("record", &share.record)?,
                    parties: parse_all("parties", &share.parties)?,
                });
            }
            page_token = page.next_page_token;
            if page_token.is_empty() {
                return Ok(lost);
            }
        }
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct LostRecord {
    pub record: RecordId,
    /// Who holds it.
    pub parties: Vec<MemberId>,
    pub recall: Option<RecordId>,
}

/// A share from before the restore. The parties get nothing of it until it is shared again.
#[derive(Debug, Clone, Serialize)]
pub struct WithheldShare {
    pub record: RecordId,
    pub parties: Vec<MemberId>,
}
