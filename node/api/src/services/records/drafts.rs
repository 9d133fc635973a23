//! The calls of `RecordService` for many drafts.

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_app::{DraftTarget, DraftWrite, DraftWritten, Node};
use comity_core::audit::access::{AccessedResource, NOTHING_SHOWN};
use comity_core::members::pins::{NotAdmitted, Restriction};
use comity_core::messages::reason::Reason;
use comity_core::records::proposal::Proposal;
use comity_core::{FieldProblem, RecordId};
use comity_proto::v1;
use tonic::{Request, Status};

use crate::caller::{Caller, context};
use crate::convert::{self, parse};
use crate::idempotency::Repeatable;
use crate::paging::PAGE_MAX;
use crate::status;

const KEY_MAX_CHARS: usize = 64;

/// `is_export`: the client writes them to a file.
pub(super) async fn page(
    node: &Node,
    request: Request<v1::ListDraftsRequest>,
    is_export: bool,
) -> Result<v1::ListDraftsResponse, Status> {
    let (caller, scope) = context(&request)?;
    let request = request.into_inner();
    let size = convert::limit("page_size", request.page_size, PAGE_MAX, PAGE_MAX)?;
    let mut ids = distinct_ids(&request.ids)?;
    if request.export.chars().count() > KEY_MAX_CHARS || request.export.contains(char::is_control) {
        let problem = format!("has more than {KEY_MAX_CHARS} characters, or a control character");
        return Err(status::field("export", FieldProblem::invalid(problem)));
    }
    let is_of_export = !is_export && !request.export.is_empty();
    if is_of_export {
        ids = node.records.reader.exported(&request.export).await.map_err(status::of)?;
        if ids.is_empty() {
            return Ok(v1::ListDraftsResponse::default());
        }
    }
    let page = node.records.reader.drafts(&caller.peer.id, &ids, &request.page_token, size).await;
    let (drafts, next_page_token) = page.map_err(status::of)?;
    if request.page_token.is_empty() && drafts.len() < ids.len() {
        let left_out = node.records.reader.drafts_left_out(&caller.peer.id, &ids).await.map_err(status::of)?;
        scope.touch_all(left_out.into_iter().map(|id| AccessedResource::record(id, None).by("left_out")));
    }
    if is_export && !request.export.is_empty() && !drafts.is_empty() {
        let ids = drafts.iter().map(|own| own.id).collect();
        node.records.reader.note_export(&caller.peer.id, &request.export, ids).await.map_err(status::of)?;
    }
    // An export of hidden drafts looks like none.
    let is_of_export = is_of_export && !drafts.is_empty();
    let drafts = drafts.into_iter().map(|record| convert::record(record, &scope)).collect();
    Ok(v1::ListDraftsResponse { drafts, next_page_token, is_of_export })
}

pub(super) async fn note_left_out(
    node: &Arc<Node>,
    request: Request<v1::NoteLeftOutDraftsRequest>,
) -> Result<v1::NoteLeftOutDraftsResponse, Status> {
    let (_, scope) = context(&request)?;
    let call = Repeatable::new(node, &request, |r| &r.request_id)?;
    let ids = distinct_ids(&request.get_ref().ids)?;
    scope.touch_all(ids.iter().map(|id| AccessedResource::record(*id, None).by(NOTHING_SHOWN)));
    let note = move |node: Arc<Node>, person| async move {
        node.records.reader.note_left_out(&person, &ids).await.map_err(status::of)?;
        Ok(v1::NoteLeftOutDraftsResponse {})
    };
    call.answer_once(note).await
}

fn distinct_ids(ids: &[String]) -> Result<Vec<RecordId>, Status> {
    check_count("ids", ids.len())?;
    let ids = ids.iter().enumerate().map(|(i, id)| parse(&format!("ids[{i}]"), id));
    Ok(Vec::from_iter(ids.collect::<Result<BTreeSet<RecordId>, _>>()?))
}

pub(super) async fn save(
    node: &Arc<Node>,
    request: Request<v1::SaveDraftsRequest>,
) -> Result<v1::SaveDraftsResponse, Status> {
    let (caller, scope) = context(&request)?;
    let call = Repeatable::new(node, &request, |r| &r.request_id)?;
    let v1::SaveDraftsRequest { drafts, check_only, .. } = request.into_inner();
    check_count("drafts", drafts.len())?;
    let named: Vec<String> = drafts.iter().map(|draft| draft.id.clone()).collect();
    let edited: Vec<RecordId> = named.iter().filter_map(|id| id.parse().ok()).collect();
    let last_copies = node.records.cautions.last_copies(&edited).await.map_err(status::of)?;
    ensure_may_edit(node, &caller, edited).await?;
    let drafts = drafts.into_iter().enumerate().map(write).collect::<Result<Vec<_>, _>>()?;
    let save = move |node: Arc<Node>, author| async move {
        let (drafts, is_stored) =
            node.records.editor.save_drafts(&author, drafts, check_only).await.map_err(status::of)?;
        let stored = |it: &DraftWritten| if let DraftWritten::Stored { id, .. } = it { Some(*id) } else { None };
        let ids = Vec::from_iter(drafts.iter().filter_map(stored));
        let mut cautions = node.records.cautions.cautions_of_saved(&ids).await.map_err(status::of)?;
        for ended in node.records.cautions.last_copies_ended_since(&last_copies).await.map_err(status::of)? {
            if let Some((record, _)) = ended.last_copy() {
                cautions.entry(record).or_default().push(ended);
            }
        }
        let drafts = drafts.into_iter().map(|draft| {
            let cautions = convert::cautions(stored(&draft).and_then(|id| cautions.remove(&id)).unwrap_or_default());
            v1::DraftWritten { cautions, ..written(draft) }
        });
        Ok(v1::SaveDraftsResponse { drafts: drafts.collect(), is_stored })
    };
    let answer = call.answer_once(save).await;
    // Each draft is recorded once, with its new version if it was stored.
    for (i, named) in named.iter().enumerate() {
        let result = answer.as_ref().ok().and_then(|answer| answer.drafts.get(i));
        let refusal = result.and_then(|it| it.refusal.as_ref()).filter(|it| it.code == Reason::NotFound.as_str());
        let (view, result) = (refusal.map(|_| NOTHING_SHOWN.to_owned()), result.filter(|it| !it.id.is_empty()));
        let (id, version) = result.map_or((named, None), |result| (&result.id, result.etag.parse().ok()));
        scope.touch_all(id.parse().ok().map(|id| AccessedResource { view, ..AccessedResource::record(id, version) }));
    }
    answer
}

fn check_count(field: &str, count: usize) -> Result<(), Status> {
    if count > Proposal::MAX_DRAFTS {
        return Err(status::field(field, FieldProblem::TooMany { max: Proposal::MAX_DRAFTS }));
    }
    Ok(())
}

fn write((i, draft): (usize, v1::DraftWrite)) -> Result<DraftWrite, Status> {
    let field = |name: &str| format!("drafts[{i}].{name}");
    let amends = |it: &v1::NewAmendment| {
        let text = parse(&field("amendment.text_sha256"), &it.text_sha256)?;
        Ok::<_, Status>((parse(&field("amendment.entry"), &it.entry)?, text))
    };
    let amends = draft.amendment.as_ref().map(amends).transpose()?;
    let key = draft.amendment.map_or(draft.key, |it| it.key);
    let target = if !draft.id.is_empty() {
        DraftTarget::After {
            id: parse(&field("id"), &draft.id)?,
            version: parse(&field("etag"), &draft.etag)?,
            is_whole: draft.is_whole,
        }
    } else if key.is_empty() {
        return Err(status::field(&field("key"), FieldProblem::Required));
    } else if key.chars().count() > KEY_MAX_CHARS {
        return Err(status::field(&field("key"), FieldProblem::TooLong { max: KEY_MAX_CHARS }));
    } else {
        DraftTarget::New { key, amends }
    };
    Ok(DraftWrite { target, document: draft.document })
}

fn written(written: DraftWritten) -> v1::DraftWritten {
    let empty = v1::DraftWritten::default();
    match written {
        DraftWritten::Valid => empty,
        DraftWritten::Stored { id, version } => {
            v1::DraftWritten { id: id.to_string(), etag: version.to_string(), ..empty }
        }
        DraftWritten::Existing(id) => v1::DraftWritten { id: id.to_string(), is_existing: true, ..empty },
        DraftWritten::Erased(id) => {
            v1::DraftWritten { id: id.to_string(), is_existing: true, is_erased: true, ..empty }
        }
        DraftWritten::Refused(error) => {
            let refusal = v1::Code { code: error.reason().as_str().to_owned(), ..Default::default() };
            v1::DraftWritten { refusal: Some(refusal), message: error.to_string(), ..empty }
        }
    }
}

/// A restricted name edits only drafts, since an edit takes a record away from partners to whom two people gave it.
pub(super) async fn ensure_may_edit(node: &Node, caller: &Caller, ids: Vec<RecordId>) -> Result<(), Status> {
    if node.pins.is_admitted(&caller.peer.id, caller.peer.logged.key) {
        return Ok(());
    }
    match node.records.editor.has_shared_or_tabled(&caller.peer.id, &ids).await.map_err(status::of)? {
        true => Err(status::not_admitted(NotAdmitted::Restricted(Restriction::Drafting), &caller.peer)),
        false => Ok(()),
    }
}
