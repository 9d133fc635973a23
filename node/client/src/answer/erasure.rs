//! The erasure of an own record.

use comity_core::erasure::{ErasureObstacle, Remainder};
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use serde::Serialize;

use super::approval::Approval;
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;

/// What prevents the erasure of a record, and what would remain or has remained.
#[derive(Debug, Clone, Serialize)]
pub struct ErasurePreview {
    pub record: RecordId,
    pub banner: String,
    pub is_erased: bool,
    pub obstacles: Vec<Coded<ErasureObstacle>>,
    pub remains: Vec<Coded<Remainder>>,
}

impl ErasurePreview {
    pub async fn get(node: &Node, record: RecordId) -> Result<Self, CallError> {
        let request = v1::PreviewErasureRequest { record: record.to_string() };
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
