//! The feed of changes to records.

use comity_core::RecordId;
use comity_proto::v1;
use serde::Serialize;
use tonic::Streaming;

use super::Record;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::parse;

#[derive(Debug)]
pub struct RecordFeed(Streaming<v1::WatchRecordsResponse>);

#[derive(Debug, Clone)]
pub struct RecordEvents {
    pub events: Vec<RecordEvent>,
    /// Store it in one transaction with the events.
    pub cursor: String,
    /// With these events the reader has caught up.
    pub is_current: bool,
}

#[derive(Debug, Clone, Serialize)]
#[serde(tag = "change", rename_all = "snake_case")]
pub enum RecordEvent {
    Created {
        id: RecordId,
        record: Box<Record>,
    },
    Changed {
        id: RecordId,
        record: Box<Record>,
    },
    Gone {
        id: RecordId,
        #[serde(skip_serializing_if = "String::is_empty")]
        reason: String,
    },
}

impl RecordFeed {
    /// With an empty cursor, every record comes as created.
    pub async fn open(node: &Node, cursor: &str, follow: bool) -> Result<Self, CallError> {
        let request = v1::WatchRecordsRequest { cursor: cursor.to_owned(), follow };
        Ok(Self(node.records().watch_records(request).await?.into_inner()))
    }

    /// `None` if the node has closed the stream.
    pub async fn next(&mut self) -> Result<Option<RecordEvents>, CallError> {
        let Some(answer) = self.0.message().await? else { return Ok(None) };
        let events = answer.events.into_iter().map(RecordEvent::read).collect::<Result<_, _>>()?;
        Ok(Some(RecordEvents { events, cursor: answer.cursor, is_current: answer.current }))
    }
}

impl RecordEvent {
    fn read(event: v1::RecordEvent) -> Result<Self, CallError> {
        let id = parse("events.id", &event.id)?;
        match (event.change.as_str(), event.record.map(Record::read).transpose()?.map(Box::new)) {
            ("created", Some(record)) => Ok(Self::Created { id, record }),
            ("changed", Some(record)) => Ok(Self::Changed { id, record }),
            ("gone", None) => Ok(Self::Gone { id, reason: event.reason }),
            _ => Err(CallError::InvalidAnswer { field: "events.change" }),
        }
    }
}
