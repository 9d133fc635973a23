//! Sends an official list to the node while it is being read.

use comity_core::MemberId;
use comity_core::official::designation::{Designation, Unread};
use comity_core::subjects::subject::Slug;
use comity_core::values::canonical;
use comity_core::values::edtf::PartialDate;
use comity_proto::v1;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tonic::codegen::tokio_stream::wrappers::ReceiverStream;
use tonic::{Response, Status};

use super::official_list::Snapshot;
use crate::connection::Node;
use crate::refusal::CallError;

/// The limits of one message. Its last designation may exceed the bytes.
const MESSAGE_MAX_ITEMS: usize = 500;
const MESSAGE_BYTES: usize = 1024 * 1024;
/// The most messages that wait to be sent.
const MESSAGES_MAX: usize = 4;

#[derive(Debug, Clone)]
pub struct ImportOptions {
    pub list: Slug,
    /// The member whose measures are on the list.
    pub member: Option<MemberId>,
    /// The programmes that were selected. Empty for the whole list.
    pub programmes: Vec<String>,
    /// Imports the list even if it is older than the newest snapshot, has lost more than half of its records or one of its sources, or
    /// has other programmes.
    pub force: bool,
    /// Whether the columns that the list's format does not have were left out.
    pub has_only_official_columns: bool,
}

/// An import in progress. If it is dropped before [`Self::finish`], the node stores nothing.
#[derive(Debug)]
pub struct ListImport {
    sender: mpsc::Sender<v1::ImportListRequest>,
    call: JoinHandle<Result<Response<v1::ImportListResponse>, Status>>,
    /// The next message, and the size of its designations.
    message: v1::ImportListRequest,
    bytes: usize,
    count: u64,
}

/// The result of an import.
#[derive(Debug, Clone)]
pub struct ImportResult {
    pub snapshot: Snapshot,
    /// The list is the same as that snapshot, so nothing was written.
    pub unchanged: bool,
}

impl ListImport {
    /// Starts the call on the current runtime.
    pub fn start(node: &Node, options: ImportOptions) -> Self {
        let (sender, messages) = mpsc::channel(MESSAGES_MAX);
        let mut client = node.imports();
        let call = tokio::spawn(async move { client.import_list(ReceiverStream::new(messages)).await });
        let message = v1::ImportListRequest {
            list: options.list.to_string(),
            member: options.member.map(|member| member.to_string()).unwrap_or_default(),
            programmes: options.programmes,
            anyway: options.force,
            has_only_official_columns: options.has_only_official_columns,
            request_id: node.request_id(),
            ..Default::default()
        };
        Self { sender, call, message, bytes: 0, count: 0 }
    }

    /// Adds a designation. Returns false if the node has stopped reading: then [`Self::finish`] returns its reason.
    pub async fn add(&mut self, designation: &Designation) -> bool {
        let document = canonical::to_vec(designation);
        (self.count, self.bytes) = (self.count + 1, self.bytes + document.len());
        self.message.designations.push(document);
        if self.bytes < MESSAGE_BYTES && self.message.designations.len() < MESSAGE_MAX_ITEMS {
            return true;
        }
        self.bytes = 0;
        self.sender.send(std::mem::take(&mut self.message)).await.is_ok()
    }

    /// How many designations were added.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Commits the import. `sources` are the lists that the file combines, each with its number of rows.
    pub async fn finish(
        self,
        published: Option<PartialDate>,
        sources: Vec<(String, u64)>,
        unread: Option<Unread>,
    ) -> Result<ImportResult, CallError> {
        let Self { sender, call, mut message, count, .. } = self;
        message.sent = count;
        message.published = published.map(|published| published.to_string()).unwrap_or_default();
        message.unread = unread.map(|unread| unread.to_string()).unwrap_or_default();
        message.sources = sources.into_iter().map(|(name, rows)| v1::ListSource { name, rows }).collect();
        // If the node has stopped reading, its answer has the reason.
        let _ = sender.send(message).await;
        drop(sender);
        let answer = call.await.map_err(|error| Status::cancelled(error.to_string()))??.into_inner();
        let snapshot = answer.snapshot.ok_or(CallError::InvalidAnswer { field: "snapshot" })?;
        Ok(ImportResult { snapshot: Snapshot::read(snapshot)?, unchanged: answer.unchanged })
    }
}
