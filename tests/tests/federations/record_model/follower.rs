//! A system that mirrors what one person may see, from the feed of changes alone.

use std::collections::BTreeMap;

use comity_client::{CallError, Node};
use comity_core::messages::reason::Reason;
use comity_proto::v1;
use comity_testkit::wait_until;
use futures::TryStreamExt as _;
use tonic::{Code, Status};

pub const WATCH_RECORDS: &str = "RecordService/WatchRecords";

#[derive(Default)]
pub struct Follower {
    cursor: String,
    mirror: BTreeMap<String, v1::Record>,
}

impl Follower {
    /// Catches up, and returns the records that came. `is_hidden_step`: the person may know of no change.
    pub async fn follow(&mut self, node: &Node, is_hidden_step: bool) -> Result<Vec<v1::Record>, String> {
        let mut answers = self.ask(node).await;
        if answers.as_ref().is_err_and(|it| CallError::from(it.clone()).reason() == Some(Reason::StartAgain)) {
            *self = Self::default();
            answers = self.ask(node).await;
        }
        let mut came = Vec::new();
        for answer in answers.map_err(|status| status.to_string())? {
            let has_moved = !self.cursor.is_empty() && answer.cursor != self.cursor;
            if has_moved && (is_hidden_step || answer.events.is_empty()) {
                return Err(format!("something hidden moved the cursor: {answer:?}"));
            }
            for v1::RecordEvent { id, change, record, reason, .. } in answer.events {
                match (change.as_str(), self.mirror.remove(&id), &record) {
                    ("created", None, Some(_)) | ("gone", Some(_), None) => {}
                    ("gone", None, None) if reason == "recalled" => {}
                    ("changed", Some(had), Some(new)) if had != *new => {}
                    (_, had, _) => return Err(format!("{id} is {change}, and the mirror had {had:?}")),
                }
                came.extend(record.clone());
                self.mirror.extend(record.map(|record| (id, record)));
            }
            self.cursor = answer.cursor;
        }
        Ok(came)
    }

    async fn ask(&self, node: &Node) -> Result<Vec<v1::WatchRecordsResponse>, Status> {
        wait_until(WATCH_RECORDS, async || {
            let request = v1::WatchRecordsRequest { cursor: self.cursor.clone(), follow: false };
            match node.records().watch_records(request).await {
                Err(status) if status.code() == Code::Unavailable => Err(status),
                Err(status) => Ok(Err(status)),
                Ok(stream) => Ok(stream.into_inner().try_collect().await),
            }
        })
        .await
    }

    /// The mirror must be the person's list without what is taken back, each record as it is when opened.
    pub async fn compare_with_list(&self, node: &Node) -> Result<(), String> {
        let request = v1::ListRecordsRequest { page_size: 200, ..Default::default() };
        let mut due = BTreeMap::new();
        for listed in node.records().list_records(request).await.unwrap().into_inner().records {
            if !matches!(listed.state(), v1::RecordState::Withdrawn | v1::RecordState::Recalled) {
                let request = v1::GetRecordRequest { id: listed.id.clone(), with_grants: false };
                let opened = node.records().get_record(request).await.unwrap().into_inner();
                // These fields come only from `GetRecord`.
                let fed = v1::Record { cautions: Vec::new(), was_released: false, first_receive_time: None, ..opened };
                due.insert(listed.id, fed);
            }
        }
        if due == self.mirror { Ok(()) } else { Err(format!("the mirror has {:?}\nthe list has {due:?}", self.mirror)) }
    }
}
