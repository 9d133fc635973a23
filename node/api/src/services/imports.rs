//! `ImportService`.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use comity_app::{CallStart, Node, SNAPSHOTS_MAX};
use comity_core::audit::access::AccessedResource;
use comity_core::list::EntryId;
use comity_core::members::pins::{NotAdmitted, Restriction};
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Slug, SourceRecord};
use comity_core::values::canonical;
use comity_proto::v1;
use comity_store::official::{Change, ListSettings};
use futures::stream::once;
use futures::{StreamExt as _, TryStreamExt as _};
use prost::Message as _;
use tonic::{Request, Response, Status, Streaming};

use crate::caller::context;
use crate::convert::{self, parse, parse_optional};
use crate::idempotency::{Repeatable, decode_stored_answer, run_to_completion};
use crate::paging::{page, position};
use crate::services::chunks::{Answers, within};
use crate::services::import_stream::{WholeList, cut_short, digest_of};
use crate::services::service::service;
use crate::status;

service!(Imports);

/// `None` if only the records of entries are wanted, and this is another.
fn change(change: Change, listed: Option<&BTreeMap<String, EntryId>>) -> Option<v1::DesignationChange> {
    let entry = listed.map_or(Some(String::new()), |listed| listed.get(&change.id).map(ToString::to_string))?;
    let json = |designation: Option<Designation>| designation.map(|d| canonical::to_vec(&d)).unwrap_or_default();
    Some(v1::DesignationChange { record: change.id, before: json(change.before), after: json(change.after), entry })
}

#[tonic::async_trait]
impl v1::import_service_server::ImportService for Imports {
    async fn import_list(
        &self,
        request: Request<Streaming<v1::ImportListRequest>>,
    ) -> Result<Response<v1::ImportListResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let mut messages = request.into_inner();
        let first = messages.message().await?.ok_or_else(cut_short)?;
        let list: Slug = parse("list", &first.list)?;
        scope.touch(AccessedResource::resource(list.as_str()));
        // Only a person overrules the checks of a list, or changes whose measures it has.
        if !self.node.pins.is_admitted(&caller.peer.id, caller.peer.logged.key) {
            let newest = self.node.official_lists.snapshots(None, None).await.map_err(status::of)?;
            if first.anyway || newest.iter().any(|it| it.list == list && it.member != first.member.parse().ok()) {
                return Err(status::not_admitted(NotAdmitted::Restricted(Restriction::Imports), &caller.peer));
            }
        }
        let author = &caller.peer.id;
        let call = Repeatable::of_message(&self.node, &caller, scope, &first, &first.request_id)?;
        let guard = match call.begin_stream().await? {
            None => None,
            Some(CallStart::Answered(before)) => {
                return Ok(Response::new(decode_stored_answer(before, digest_of(first, messages).await?)?));
            }
            Some(CallStart::New(guard)) => Some(guard),
        };
        let list = WholeList::take(&self.node, author, first, messages).await?;
        // The caller's deadline can cancel the upload, but not the commit of a complete list.
        let imported = run_to_completion(async move {
            let digest = list.digest;
            let answer = list.finish().await?;
            if let Some(guard) = guard {
                guard.answered(digest, answer.encode_to_vec()).await;
            }
            Ok(answer)
        });
        Ok(Response::new(imported.await?))
    }

    async fn list_snapshots(
        &self,
        request: Request<v1::ListSnapshotsRequest>,
    ) -> Result<Response<v1::ListSnapshotsResponse>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        let list: Option<Slug> = parse_optional("list", &request.list)?;
        scope.touch(AccessedResource::resource(list.as_ref().map_or("official-lists", Slug::as_str)));
        let (size, token) = (request.page_size, request.page_token.as_str());
        let (snapshots, next_page_token) = if list.is_some() {
            let before = Some(position(token, request.before)?).filter(|before| *before > 0);
            let found = self.node.official_lists.snapshots(list.as_ref(), before).await.map_err(status::of)?;
            let full = found.last().filter(|_| found.len() >= SNAPSHOTS_MAX).map(|last| last.number.to_string());
            let (found, next) = page(found, (size, ""), |snapshot| Reverse(snapshot.number))?;
            (
                found.into_iter().map(convert::snapshot).collect(),
                if next.is_empty() { full.unwrap_or_default() } else { next },
            )
        } else {
            let lists = self.node.official_lists.statuses().await.map_err(status::of)?;
            let (lists, next) = page(lists, (size, token), |list| list.newest.list.to_string())?;
            (lists.into_iter().map(convert::newest_snapshot).collect(), next)
        };
        Ok(Response::new(v1::ListSnapshotsResponse { snapshots, next_page_token }))
    }

    async fn update_list(&self, request: Request<v1::UpdateListRequest>) -> Result<Response<v1::Snapshot>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::UpdateListRequest { list, is_retired, max_age_days, .. } = request.into_inner();
        let list: Slug = parse("list", &list)?;
        let touched = AccessedResource::resource(list.as_str());
        scope.touch(match is_retired {
            Some(is_retired) => touched.by(if is_retired { "retired" } else { "in_use" }),
            None => touched,
        });
        let update = move |node: Arc<Node>, _| async move {
            let updated = node.official_lists.update_list(list, ListSettings { is_retired, max_age_days }).await;
            updated.map(convert::newest_snapshot).map_err(status::of)
        };
        Ok(Response::new(call.answer_once(update).await?))
    }

    async fn get_designation(
        &self,
        request: Request<v1::GetDesignationRequest>,
    ) -> Result<Response<v1::GetDesignationResponse>, Status> {
        let (_, scope) = context(&request)?;
        let record: SourceRecord = parse("record", &request.into_inner().record)?;
        scope.touch(AccessedResource::resource(record.to_string()));
        let (designation, versions) = self.node.official_lists.designation(&record).await.map_err(status::of)?;
        let versions = versions
            .into_iter()
            .map(|v| v1::DesignationVersion { snapshot: Some(convert::snapshot(v.snapshot)), is_there: v.is_there });
        Ok(Response::new(v1::GetDesignationResponse {
            designation: canonical::to_vec(&designation),
            versions: versions.collect(),
        }))
    }

    type DiffSnapshotsStream = Answers<v1::DiffSnapshotsResponse>;

    async fn diff_snapshots(
        &self,
        request: Request<v1::DiffSnapshotsRequest>,
    ) -> Result<Response<Self::DiffSnapshotsStream>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::DiffSnapshotsRequest { list, from, to, only_listed } = request.into_inner();
        let list: Slug = parse("list", &list)?;
        scope.touch(AccessedResource::resource(list.as_str()));
        let mut listed = None;
        if only_listed {
            listed = Some(self.node.official_lists.records_of_entries(&list).await.map_err(status::of)?);
        }
        let changes = self.node.official_lists.list_changes(list, (from, to)).await.map_err(status::of)?;
        let answers = changes.map_err(status::of).map_ok(move |changes| v1::DiffSnapshotsResponse {
            changes: changes.into_iter().filter_map(|it| change(it, listed.as_ref())).collect(),
            done: false,
        });
        let end = once(async { Ok(v1::DiffSnapshotsResponse { done: true, ..Default::default() }) });
        Ok(Response::new(within(caller.lifetime, answers.chain(end))))
    }
}
