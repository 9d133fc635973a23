//! Who holds this member's records, and the request to take some back from one party.

use comity_core::sharing::holder::HolderState;
use comity_core::{MemberId, RecordId, VersionId};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::access_level::AccessLevel;
use super::approval::Approval;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{instant, parse};

/// A copy that a party has or may have, by what was sent and acknowledged.
#[derive(Debug, Clone, Serialize)]
pub struct Holder {
    pub party: MemberId,
    pub version: VersionId,
    /// The node's store has lost that version.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_lost_version: bool,
    pub view: AccessLevel,
    /// When it was sent.
    pub since: Option<Timestamp>,
    pub state: HolderState,
}

impl Holder {
    /// Whether the party's people may be able to open it.
    pub fn can_read(&self) -> bool {
        self.state != HolderState::Retained
    }

    pub(super) fn read(holder: &v1::Holder) -> Result<Self, CallError> {
        Ok(Self {
            party: parse("holders.party", &holder.party)?,
            version: parse("holders.version", &holder.version)?,
            is_lost_version: holder.is_lost_version,
            view: AccessLevel::from_word(&holder.view),
            since: instant(holder.send_time.as_ref()),
            state: holder.state.parse().unwrap_or(HolderState::Unknown),
        })
    }
}

/// All that one party holds, as far as the caller is cleared for it.
#[derive(Debug, Clone, Serialize)]
pub struct HeldRecords {
    pub party: MemberId,
    pub records: Vec<HeldRecord>,
    /// The node's store has lost something, so the party may hold more.
    pub may_be_incomplete: bool,
}

#[derive(Debug, Clone, Serialize)]
pub struct HeldRecord {
    pub id: RecordId,
    /// The marking of the version that the party has, in one line.
    pub banner: String,
    #[serde(flatten)]
    pub holder: Holder,
}

impl HeldRecords {
    pub async fn get(node: &Node, party: MemberId) -> Result<Self, CallError> {
        let mut held = Self { party, records: Vec::new(), may_be_incomplete: false };
        let mut page_token = String::new();
        loop {
            let request = v1::ListHeldRecordsRequest { party: party.to_string(), page_size: 0, page_token };
            let page = node.recalls().list_held_records(request).await?.into_inner();
            held.may_be_incomplete |= page.may_hold_more;
            for v1::HeldRecord { record, banner, holder } in page.records {
                let holder = Holder::read(&holder.unwrap_or_default())?;
                held.records.push(HeldRecord { id: parse("record", &record)?, banner, holder });
            }
            page_token = page.next_page_token;
            if page_token.is_empty() {
                return Ok(held);
            }
        }
    }

    /// Requests approval to end the shares and grants of these records for a party.
    pub async fn take_back(node: &Node, party: MemberId, records: &[RecordId]) -> Result<Approval, CallError> {
        request_take_back(node, party, records.iter().map(RecordId::to_string).collect(), false).await
    }

    /// The same for all that the party holds or may get, as far as both people are cleared for them.
    pub async fn take_back_all(node: &Node, party: MemberId) -> Result<Approval, CallError> {
        request_take_back(node, party, Vec::new(), true).await
    }
}

async fn request_take_back(
    node: &Node,
    party: MemberId,
    records: Vec<String>,
    all: bool,
) -> Result<Approval, CallError> {
    let request = v1::TakeBackRecordsRequest { party: party.to_string(), records, all, request_id: node.request_id() };
    node.recalls().take_back_records(request).await?.into_inner().try_into()
}
