//! `WatchRecords`. The access layer only counts the call, so each answer with changes gets its leaf here.

use std::sync::Arc;

use comity_app::{FeedChange, GoneReason, Node, RecordFeed, ShownRecord};
use comity_core::audit::access::{AccessRecord, AccessedResource, NOTHING_SHOWN};
use comity_core::messages::rpc::Rpc;
use comity_proto::v1;
use futures::stream::try_unfold;
use prost::Message as _;
use tonic::{Request, Status};

use crate::caller::{AccessScope, Caller, context};
use crate::services::chunks::{Answers, whole_within, within};
use crate::{convert, status};

const WATCH_RECORDS: &Rpc = Rpc::named("RecordService/WatchRecords");

struct Follower {
    node: Arc<Node>,
    caller: Caller,
    feed: RecordFeed,
    follows: bool,
    is_current: bool,
}

pub(super) async fn watch(
    node: &Arc<Node>,
    request: Request<v1::WatchRecordsRequest>,
) -> Result<Answers<v1::WatchRecordsResponse>, Status> {
    let (caller, _) = context(&request)?;
    let v1::WatchRecordsRequest { cursor, follow } = request.into_inner();
    let feed = node.record_feed(&caller.peer.id, &cursor, encode).await.map_err(status::of)?;
    let lifetime = caller.lifetime.clone();
    let follower = Follower { node: Arc::clone(node), caller, feed, follows: follow, is_current: false };
    let answers = try_unfold(follower, Follower::next);
    Ok(if follow { within(lifetime, answers) } else { whole_within(lifetime, answers) })
}

impl Follower {
    async fn next(mut self) -> Result<Option<(v1::WatchRecordsResponse, Self)>, Status> {
        let batch = match (self.is_current, self.follows) {
            (false, _) => self.feed.batch().await.map(Some),
            (true, true) => self.feed.wait().await,
            (true, false) => Ok(None),
        };
        let Some(batch) = batch.map_err(status::of)? else { return Ok(None) };
        let scope = AccessScope::default();
        let events: Vec<_> = batch.changes.into_iter().map(|change| event(change, &scope)).collect();
        if !events.is_empty() {
            self.log(scope.take()).await?;
        }
        self.is_current = batch.is_current;
        Ok(Some((v1::WatchRecordsResponse { events, cursor: batch.cursor, current: batch.is_current }, self)))
    }

    /// INVARIANT: no text leaves before its leaf is durable.
    async fn log(&self, touched: Vec<AccessedResource>) -> Result<(), Status> {
        let Self { node, caller, .. } = self;
        caller.record_connection(node).await;
        let record = AccessRecord {
            who: Some(caller.peer.id.clone()),
            member: Some(caller.peer.member),
            touched,
            request_id: Some(caller.request_id.clone()),
            ..AccessRecord::new(comity_system::now(), caller.remote.to_string(), WATCH_RECORDS.name)
        };
        let recorded = node.access_log.record_call(record, true).await;
        recorded.map_err(|_| status::access_log_unavailable(node.access_log.write_problem()))
    }
}

/// The feed only compares these bytes, and sends none of them.
fn encode(record: ShownRecord) -> Vec<u8> {
    convert::record(record, &AccessScope::default()).encode_to_vec()
}

fn event(change: FeedChange, scope: &AccessScope) -> v1::RecordEvent {
    let (id, change, record, reason) = match change {
        FeedChange::Created(record) => (record.id, "created", Some(record), ""),
        FeedChange::Changed(record) => (record.id, "changed", Some(record), ""),
        FeedChange::Gone(id, GoneReason::Withdrawn) => (id, "gone", None, "withdrawn"),
        FeedChange::Gone(id, GoneReason::Recalled) => (id, "gone", None, "recalled"),
        FeedChange::Gone(id, GoneReason::Erased) => (id, "gone", None, "erased"),
        FeedChange::Gone(id, GoneReason::NotStated) => (id, "gone", None, ""),
    };
    let record = record.map(|record| convert::record(record, scope));
    scope.touch_all(record.is_none().then(|| AccessedResource::record(id, None).by(NOTHING_SHOWN)));
    v1::RecordEvent { id: id.to_string(), change: change.to_owned(), record, reason: reason.to_owned() }
}
