//! The calls that search, export and check a node's access log.

use std::sync::{Mutex, PoisonError};

use comity_core::MemberId;
use comity_proto::v1;
use jiff::Timestamp;
use tonic::Streaming;

use super::filter::AccessFilter;
use super::logged::LoggedAccess;
use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{instant, text_or_empty, to_wire};

/// What a search could not read.
#[derive(Debug, Clone, Copy, Default)]
pub struct UnsearchedParts {
    /// Leaves before this one can be missing, because their archives are not at the node.
    pub archived: u64,
    /// When a loss was declared. Leaves from before that may be missing.
    pub loss_time: Option<Timestamp>,
}

impl UnsearchedParts {
    /// Whether the search has read all that was ever logged.
    pub const fn is_empty(&self) -> bool {
        self.archived == 0 && self.loss_time.is_none()
    }
}

/// The newest accesses that match a filter.
#[derive(Debug, Clone)]
pub struct NewestAccesses {
    /// Newest first.
    pub accesses: Vec<LoggedAccess>,
    pub has_more: bool,
    pub unsearched: UnsearchedParts,
}

impl NewestAccesses {
    pub async fn get(node: &Node, filter: &AccessFilter, limit: usize) -> Result<Self, CallError> {
        let last = &Mutex::new(UnsearchedParts::default());
        let (accesses, has_more) = collect(limit, |page_size, page_token| async move {
            let request = v1::ListAccessRecordsRequest { page_size, page_token, filter: Some(filter.to_proto()) };
            let page = node.audit().list_access_records(request).await?.into_inner();
            *last.lock().unwrap_or_else(PoisonError::into_inner) =
                UnsearchedParts { archived: page.archived, loss_time: instant(page.loss_time.as_ref()) };
            Ok((page.records.into_iter().map(LoggedAccess::from).collect(), page.next_page_token))
        })
        .await?;
        let unsearched = *last.lock().unwrap_or_else(PoisonError::into_inner);
        Ok(Self { accesses, has_more, unsearched })
    }
}

/// Whether the log and its archives never had the person or the id of a filter, in any period. An empty answer then
/// comes from a typing error, and does not show that nobody looked.
pub async fn is_unknown(node: &Node, filter: &AccessFilter) -> Result<bool, CallError> {
    let of_person = AccessFilter { who: filter.who.clone(), ..AccessFilter::default() };
    let of_id = AccessFilter { resource: filter.resource.clone(), ..AccessFilter::default() };
    for alone in [of_person, of_id].iter().filter(|alone| **alone != AccessFilter::default()) {
        let found = NewestAccesses::get(node, alone, 1).await?;
        if found.accesses.is_empty() && found.unsearched.archived == 0 {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The accesses that match a filter, oldest first. Check their order with [`InOrder`](super::InOrder).
#[derive(Debug)]
pub struct AccessWatch {
    answers: Streaming<v1::WatchAccessRecordsResponse>,
    /// The origin of a log that is followed.
    log: Option<String>,
}

/// Which leaves are searched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WatchRange {
    /// Up to the leaf that is the last one now.
    ToPresent { from: u64 },
    /// Without end.
    Follow { from: u64 },
    /// Only new leaves, without end.
    FollowNew,
}

#[derive(Debug, Clone)]
pub struct AccessBatch {
    pub accesses: Vec<LoggedAccess>,
    /// All leaves before this one were searched.
    pub next: u64,
    pub is_last: bool,
    /// Only in the first batch.
    pub unsearched: UnsearchedParts,
}

impl AccessWatch {
    pub async fn open(node: &Node, filter: &AccessFilter, range: WatchRange) -> Result<Self, CallError> {
        let (from, follow, only_new) = match range {
            WatchRange::ToPresent { from } => (from, false, false),
            WatchRange::Follow { from } => (from, true, false),
            WatchRange::FollowNew => (0, true, true),
        };
        let request = v1::WatchAccessRecordsRequest { filter: Some(filter.to_proto()), from, follow, only_new };
        // The first message names the log.
        let log = follow.then(String::new);
        Ok(Self { answers: node.audit().watch_access_records(request).await?.into_inner(), log })
    }

    /// `None` if the node has closed the stream.
    pub async fn next(&mut self) -> Result<Option<AccessBatch>, CallError> {
        let Some(batch) = self.answers.message().await? else { return Ok(None) };
        if self.log.is_some() && !batch.log.is_empty() {
            self.log = Some(batch.log);
        }
        Ok(Some(AccessBatch {
            accesses: batch.records.into_iter().map(|it| LoggedAccess { log: self.log.clone(), ..it.into() }).collect(),
            next: batch.next,
            is_last: batch.done,
            unsearched: UnsearchedParts { archived: batch.archived, loss_time: instant(batch.loss_time.as_ref()) },
        }))
    }
}

/// A bundle as it arrives. Verify it with [`Checker`](crate::bundle::Checker).
#[derive(Debug)]
pub struct AccessExport(Streaming<v1::ExportAccessLogResponse>);

/// Which leaves a bundle has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ExportSelection {
    /// With `party`, only the pages that were exchanged with it.
    Period {
        since: Option<Timestamp>,
        until: Option<Timestamp>,
        party: Option<MemberId>,
    },
    Leaf(u64),
    /// At most 1,000.
    Leaves(Vec<u64>),
}

#[derive(Debug, Clone)]
pub struct ExportChunk {
    pub bytes: Vec<u8>,
    /// If not 0, leaves before this one are archived, and some that were selected are left out.
    pub archived: u64,
}

impl AccessExport {
    /// The bundle also proves that the log is consistent with its checkpoints of the sizes in `older`.
    pub async fn open(node: &Node, selection: ExportSelection, older: Vec<u64>) -> Result<Self, CallError> {
        let request = v1::ExportAccessLogRequest { older, ..Default::default() };
        let request = match selection {
            ExportSelection::Period { since, until, party } => v1::ExportAccessLogRequest {
                since: since.map(to_wire),
                until: until.map(to_wire),
                party: text_or_empty(party),
                ..request
            },
            ExportSelection::Leaf(leaf) => v1::ExportAccessLogRequest { leaf: Some(leaf), ..request },
            ExportSelection::Leaves(leaves) => v1::ExportAccessLogRequest { leaves, ..request },
        };
        Ok(Self(node.audit().export_access_log(request).await?.into_inner()))
    }

    /// `None` at the end.
    pub async fn next(&mut self) -> Result<Option<ExportChunk>, CallError> {
        Ok(self.0.message().await?.map(|part| ExportChunk { bytes: part.chunk, archived: part.archived }))
    }
}

/// The node compares its search index with its leaves.
#[derive(Debug)]
pub struct IndexCheck(Streaming<v1::CheckAccessLogResponse>);

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum IndexProgress {
    Running {
        checked: u64,
        size: u64,
    },
    /// The differences, in English. None if the index is correct.
    Done {
        faults: Vec<String>,
    },
}

impl IndexCheck {
    pub async fn start(node: &Node) -> Result<Self, CallError> {
        Ok(Self(node.audit().check_access_log(v1::CheckAccessLogRequest {}).await?.into_inner()))
    }

    /// `None` if the node has closed the stream.
    pub async fn next(&mut self) -> Result<Option<IndexProgress>, CallError> {
        Ok(self.0.message().await?.map(|answer| match answer.done {
            true => IndexProgress::Done { faults: answer.faults },
            false => IndexProgress::Running { checked: answer.checked, size: answer.size },
        }))
    }
}
