//! The erasure of an own record, or of a review's reasons.

use comity_core::approvals::approval::ApprovalId;
use comity_core::personal_data::erasure::{ErasureObstacle, ErasureResidue, ErasureStop};
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use serde::Serialize;

use super::approval::Approval;
use super::review_reasons::ReviewReasons;
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{parse, parse_all};

/// What prevents the erasure of a record, and what would remain or has remained.
#[derive(Debug, Clone, Serialize)]
pub struct ErasurePreview {
    pub record: RecordId,
    pub banner: String,
    pub is_erased: bool,
    pub obstacles: Vec<Coded<ErasureObstacle>>,
    pub remains: Vec<Coded<ErasureResidue>>,
}

impl ErasurePreview {
    pub async fn get(node: &Node, record: RecordId) -> Result<Self, CallError> {
        let request = v1::PreviewErasureRequest { record: record.to_string(), more_records: Vec::new() };
        let answer = node.personal_data().preview_erasure(request).await?.into_inner();
        Ok(Self {
            record,
            banner: answer.banner,
            is_erased: answer.is_erased,
            obstacles: answer.obstacles.into_iter().map(|it| Coded::read(it.code, it.message)).collect(),
            remains: answer.remains.into_iter().map(|it| Coded::read(it.code, it.message)).collect(),
        })
    }

    /// Removes the obstacles of the parties that have not answered the recall and are overruled. Returns those parties.
    pub fn overrule(&mut self, is_overruled: impl Fn(&MemberId) -> bool) -> Vec<MemberId> {
        let overruled = |obstacle: &Coded<ErasureObstacle>| match obstacle.code {
            Some(ErasureObstacle::Unanswered { party }) => Some(party).filter(&is_overruled),
            _ => None,
        };
        let parties = self.obstacles.iter().filter_map(overruled).collect();
        self.obstacles.retain(|obstacle| overruled(obstacle).is_none());
        parties
    }

    /// Requests approval to erase a record, without waiting for the answers of the parties in `overruled`.
    pub async fn request(
        node: &Node,
        record: RecordId,
        reason: String,
        overruled: &[MemberId],
    ) -> Result<Approval, CallError> {
        let (record, overrule) = (record.to_string(), overruled.iter().map(ToString::to_string).collect());
        let request = v1::EraseRecordRequest { record, reason, overrule, request_id: node.request_id() };
        node.personal_data().erase_record(request).await?.into_inner().try_into()
    }
}

/// What the erasure of several records would do.
#[derive(Debug, Clone, Serialize)]
pub struct ErasuresPreview {
    pub banner: String,
    pub records: Vec<PlannedErasure>,
    pub remains: Vec<Coded<ErasureResidue>>,
}

/// What becomes of one of several records that are erased together.
#[derive(Debug, Clone, Serialize)]
pub struct PlannedErasure {
    pub record: RecordId,
    /// The obstacles that make the node refuse the request.
    pub obstacles: Vec<Coded<ErasureObstacle>>,
    /// The parties that must first answer that they have destroyed the record.
    pub parties: Vec<MemberId>,
    /// The authorities that must first be told of the record's recall.
    pub authorities: Vec<String>,
    /// Whether the record will not be erased, because it has an obstacle or a party keeps it.
    pub is_stopped: bool,
    /// Why it is stopped, if the node says so.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop: Option<ErasureStop>,
}

impl ErasuresPreview {
    /// Asks the node for the preview. `records` must have at least two ids.
    pub async fn get(node: &Node, records: &[RecordId]) -> Result<Self, CallError> {
        let mut ids = records.iter().map(ToString::to_string);
        let request = v1::PreviewErasureRequest { record: ids.next().unwrap_or_default(), more_records: ids.collect() };
        let answer = node.personal_data().preview_erasure(request).await?.into_inner();
        Ok(Self {
            banner: answer.banner,
            records: answer.records.into_iter().map(PlannedErasure::read).collect::<Result<_, _>>()?,
            remains: answer.remains.into_iter().map(|it| Coded::read(it.code, it.message)).collect(),
        })
    }

    /// Requests one approval to erase them all.
    pub async fn request(node: &Node, records: &[RecordId], reason: String) -> Result<Approval, CallError> {
        let records = records.iter().map(ToString::to_string).collect();
        let request = v1::EraseRecordsRequest { records, reason, request_id: node.request_id() };
        node.personal_data().erase_records(request).await?.into_inner().try_into()
    }
}

impl PlannedErasure {
    fn read(planned: v1::PlannedErasure) -> Result<Self, CallError> {
        Ok(Self {
            record: parse("records.record", &planned.record)?,
            obstacles: planned.obstacles.into_iter().map(|it| Coded::read(it.code, it.message)).collect(),
            parties: parse_all("records.parties", &planned.parties)?,
            authorities: planned.authorities,
            is_stopped: planned.is_stopped,
            stop: planned.stop.parse().ok(),
        })
    }
}

impl ReviewReasons {
    /// Requests approval to erase the reasons of a review.
    pub async fn erase(node: &Node, review: &ApprovalId, reason: String) -> Result<Approval, CallError> {
        let request =
            v1::EraseReviewReasonsRequest { approval: review.to_string(), reason, request_id: node.request_id() };
        Approval::try_from(node.personal_data().erase_review_reasons(request).await?.into_inner())
    }
}
