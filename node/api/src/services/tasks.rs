//! `TaskService`.

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_app::{Node, ServingState, TaskFilter, TaskView};
use comity_core::approvals::approval::ApprovalId;
use comity_core::audit::access::AccessedResource;
use comity_core::list::EntryId;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::values::canonical;
use comity_core::{Cause, FieldProblem, MemberId, RecordId, SpiffeId};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::{AccessScope, context};
use crate::idempotency::Repeatable;
use crate::paging::unknown_token;
use crate::read_consistency::{self, ReadConsistency};
use crate::services::service::service;
use crate::{convert, status};

service!(Tasks);

/// A task shows up to four things, and one leaf of the access log names all those of a page.
const PAGE_MAX: usize = 200;
const IDS_MAX: usize = 1_000;

#[tonic::async_trait]
impl v1::task_service_server::TaskService for Tasks {
    async fn list_tasks(
        &self,
        request: Request<v1::ListTasksRequest>,
    ) -> Result<Response<v1::ListTasksResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let is_stale_ok =
            read_consistency::requested_consistency(request.metadata().as_ref())? == ReadConsistency::Stale;
        let v1::ListTasksRequest { page_size, page_token, kind, about, wait, ticked, case } = request.into_inner();
        let size = convert::limit("page_size", page_size, PAGE_MAX, PAGE_MAX)?;
        let after = (!page_token.is_empty()).then(|| canonical::from_slice(page_token.as_bytes()));
        let after = after.transpose().map_err(|_| unknown_token())?;
        let kind = Some(kind).filter(|kind| !kind.is_empty());
        if kind.as_ref().is_some_and(|kind| !TaskKind::words().contains(kind)) {
            let known = TaskKind::words().join(", ");
            return Err(status::field("kind", Cause::Choice.explained(format!("expected one of {known}"))));
        }
        if about.len() > IDS_MAX {
            return Err(status::field("about", FieldProblem::TooMany { max: IDS_MAX }));
        }
        let is_held = self.node.rollback_check.serving_state() != ServingState::Serving;
        let case = if case.is_empty() { None } else { Some(convert::parse("case", &case)?) };
        let about = about.into_iter().collect();
        let filter = TaskFilter { kind, about, case, ticked, waits: wait, is_stale_ok, is_held };
        let mut page = self.node.tasks.list(&caller.peer.id, &filter, after, size).await.map_err(status::of)?;
        let shown = page.tasks.iter_mut().chain(&mut page.others);
        scope.touch_all(shown.flat_map(|task| std::mem::take(&mut task.touched)));
        let others = page.others.into_iter().map(|view| task(view, &scope)).collect();
        let next = page.next.map(|place| String::from_utf8_lossy(&canonical::to_vec(&place)).into_owned());
        let incomplete = page
            .incomplete
            .iter()
            .map(|it| v1::TasksIncomplete { code: Some(convert::code(it)), message: it.to_string() });
        Ok(Response::new(v1::ListTasksResponse {
            tasks: page.tasks.into_iter().map(|view| task(view, &scope)).collect(),
            next_page_token: next.unwrap_or_default(),
            incomplete: incomplete.collect(),
            colleagues: filter.case.map(|_| v1::TasksOfColleagues { tasks: others }),
        }))
    }

    async fn tick_tasks(
        &self,
        request: Request<v1::TickTasksRequest>,
    ) -> Result<Response<v1::TickTasksResponse>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::TickTasksRequest { tick, ids, undo, .. } = request.into_inner();
        let tick: Tick = convert::parse("tick", &tick)?;
        if !(1..=IDS_MAX).contains(&ids.len()) {
            return Err(status::field("ids", FieldProblem::none_or_too_many(ids.len(), IDS_MAX)));
        }
        let id = |text: &String| match tick {
            _ if tick.covers_what_was_shown()
                && let Some((record, shown)) = text.split_once('/')
                && shown.len() == 6
                && shown.bytes().all(|byte| byte.is_ascii_hexdigit()) =>
            {
                convert::parse("ids", record).map(|id: RecordId| format!("{id}/{}", shown.to_ascii_uppercase()))
            }
            Tick::MeasureKept | Tick::NoMeasure | Tick::LinksKept => {
                convert::parse("ids", text).map(|id: EntryId| id.to_string())
            }
            Tick::AuthorityTold => match text.split_once('/') {
                Some((id, key)) if key.len() == 10 && key.bytes().all(|byte| byte.is_ascii_hexdigit()) => {
                    convert::parse("ids", id).map(|id: ApprovalId| format!("{id}/{key}"))
                }
                _ => Err(status::field("ids", FieldProblem::invalid("expected an id such as A-7K3M9QXT/3F9A2C1D07"))),
            },
            Tick::RecallFollowedUp => {
                let expected = FieldProblem::invalid("expected a record and a party, such as FR-E-7K3M9QXT2V4N6R8W/DE");
                let (record, party) = text.split_once('/').ok_or_else(|| status::field("ids", expected))?;
                let record: RecordId = convert::parse("ids", record)?;
                convert::parse("ids", party).map(|party: MemberId| format!("{record}/{party}"))
            }
            Tick::ChangeNoted => {
                let expected = FieldProblem::invalid("expected an entry and a number, such as CW-2026-0001/17");
                let (entry, number) = text.split_once('/').ok_or_else(|| status::field("ids", expected))?;
                let entry: EntryId = convert::parse("ids", entry)?;
                convert::parse("ids", number).map(|number: u64| format!("{entry}/{number}"))
            }
            Tick::LateRequestKept => convert::parse("ids", text).map(|id: ApprovalId| id.to_string()),
            Tick::RecordsKept => convert::parse("ids", text).map(|party: MemberId| party.to_string()),
            Tick::PrintoutsDestroyed
            | Tick::ApplicantTold
            | Tick::CourtTold
            | Tick::LeftPaused
            | Tick::ShareKept
            | Tick::NoReplyNeeded
            | Tick::EvidenceRead
            | Tick::NoOpinion
            | Tick::ConcernConsidered
            | Tick::LeftShared
            | Tick::NotErased => convert::parse("ids", text).map(|id: RecordId| id.to_string()),
        };
        let ids: BTreeSet<String> = ids.iter().map(id).collect::<Result<_, _>>()?;
        scope.touch_all(ids.iter().map(AccessedResource::resource));
        let store = move |node: Arc<Node>, person: SpiffeId| async move {
            let changed = node.tasks.tick(&person, tick, ids, undo).await.map_err(status::of)?;
            let view = if undo { "reopened" } else { tick.as_str() };
            scope.touch_all(changed.iter().map(|id| AccessedResource::resource(id).by(view)));
            Ok(v1::TickTasksResponse {})
        };
        Ok(Response::new(call.answer_once(store).await?))
    }
}

fn task(view: TaskView, scope: &AccessScope) -> v1::Task {
    let (due_time, due_day) = convert::deadline(view.due);
    v1::Task {
        kind: Some(convert::code(&view.kind)),
        word: view.kind.word(),
        summary: view.kind.to_string(),
        about: view.about,
        tick_id: view.tick_id,
        count: u32::try_from(view.count).unwrap_or(u32::MAX),
        names: view.names,
        has_all_names: view.has_all_names,
        due_time,
        due_day,
        banner: view.marking.map(|marking| marking.to_string()).unwrap_or_default(),
        ticked_by: view.ticked.as_ref().map(|ticked| ticked.by.to_string()).unwrap_or_default(),
        tick_time: view.ticked.and_then(|ticked| convert::time(ticked.at)),
        approval: view.approval.map(|approval| convert::approval(approval, false, scope)),
    }
}
