//! `RecordService`.

mod drafts;
mod feed;

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_app::{
    ApprovalRequest, Author, Conversation, IfShared, Node, Origin, RecordFilter, ShownRecord, Withdrawal,
};
use comity_core::audit::access::AccessedResource;
use comity_core::list::EntryId;
use comity_core::records::conditions::ConditionChange;
use comity_core::records::document::LinkTarget;
use comity_core::records::document::{CoveringNote, Stance};
use comity_core::{FieldProblem, MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_proto::v1;
use tokio::sync::oneshot;
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::{AccessScope, context};
use crate::convert::{self, parse, parse_optional};
use crate::idempotency::Repeatable;
use crate::services::chunks::Answers;
use crate::services::service::service;
use crate::status;

service!(Records);

/// Notes a record by the id that was asked for, whether it is there or not.
pub(crate) fn record_id(field: &str, text: &str, scope: &AccessScope) -> Result<RecordId, Status> {
    let id: RecordId = parse(field, text)?;
    scope.touch(AccessedResource::record(id, None));
    Ok(id)
}

pub(crate) fn record_versions(
    named: &[v1::RecordVersion],
    scope: &AccessScope,
) -> Result<Vec<(RecordId, Option<VersionId>)>, Status> {
    let mut records = Vec::with_capacity(named.len().min(1_000));
    for (i, record) in named.iter().enumerate() {
        let id = record_id(&format!("records[{i}].id"), &record.id, scope)?;
        records.push((id, parse_optional(&format!("records[{i}].etag"), &record.etag)?));
    }
    Ok(records)
}

/// Records with the versions that were looked at, parties, and until when.
type ShareArguments = (Vec<(RecordId, Option<VersionId>)>, Vec<MemberId>, Option<Timestamp>);

fn sharing(request: v1::ShareRecordsRequest, scope: &AccessScope) -> Result<ShareArguments, Status> {
    let records = record_versions(&request.records, scope)?;
    let parties = request.parties.iter().enumerate();
    let parties = parties.map(|(i, party)| parse::<MemberId>(&format!("parties[{i}]"), party));
    Ok((records, parties.collect::<Result<_, _>>()?, convert::from_time("until", request.until)?))
}

impl Records {
    /// An own record after a call that changed it.
    async fn reload(&self, person: &SpiffeId, id: RecordId, scope: &AccessScope) -> Result<v1::Record, Status> {
        let found = self.node.records.reader.record(person, id).await.map_err(status::of)?;
        Ok(convert::record(found, scope))
    }

    /// A version that a call has stored, with the warnings about its links and attacks.
    async fn stored(&self, own: ShownRecord, scope: &AccessScope) -> Result<v1::Record, Status> {
        let cautions = convert::cautions(self.node.records.cautions.cautions(&own).await.map_err(status::of)?);
        Ok(v1::Record { cautions, ..convert::record(own, scope) })
    }

    /// The approval that a call has made.
    async fn waiting(&self, person: &SpiffeId, id: &str, scope: &AccessScope) -> Result<v1::Approval, Status> {
        scope.touch(AccessedResource::resource(id));
        let asked = self.node.approvals.approval(person, id).await.map_err(status::of)?;
        Ok(convert::approval(asked, true, scope))
    }
}

/// Names the approval that waits from now on. Its id is empty if the change needed none.
async fn store_request(
    node: &Node,
    author: &Author,
    asked: Option<ApprovalRequest>,
) -> Result<v1::GetApprovalRequest, Status> {
    let id = match asked {
        Some(asked) => node.approvals.request_by(author, asked).await.map_err(status::of)?.approval.id,
        None => String::new(),
    };
    Ok(v1::GetApprovalRequest { id, page: 0 })
}

/// The consents and onward grants of a record that the person may know. Each is recorded as read.
pub(super) async fn grants_of(
    node: &comity_app::Node,
    person: &comity_core::SpiffeId,
    record: RecordId,
    scope: &AccessScope,
) -> Result<Vec<v1::Caution>, Status> {
    let grants = node.onward.grants_of(person, record).await.map_err(status::of)?;
    scope.touch_all(
        grants.iter().filter_map(|it| it.grant()).map(|grant| AccessedResource::record(grant, None).by("purpose")),
    );
    Ok(convert::cautions(grants))
}

#[tonic::async_trait]
impl v1::record_service_server::RecordService for Records {
    async fn create_record(&self, request: Request<v1::CreateRecordRequest>) -> Result<Response<v1::Record>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let kind = convert::kind("kind", request.kind)?.ok_or_else(|| status::field("kind", FieldProblem::Required))?;
        let request_id = call.into_request_id();
        let copy_of = parse_optional("copy_of", &request.copy_of)?;
        let own = match parse_optional::<EntryId>("amends", &request.amends)? {
            Some(_) if kind != RecordKind::Proposal => {
                return Err(status::field(
                    "amends",
                    FieldProblem::NotAllowed.explained("is only allowed for a proposal"),
                ));
            }
            Some(entry) => {
                self.node.records.editor.create_amendment(&caller.peer.id, &request.document, request_id, &entry).await
            }
            None => self.node.records.editor.create_record(&caller.peer.id, kind, &request.document, request_id).await,
        };
        let own = own.map_err(status::of)?;
        if let Some(original) = copy_of.filter(|_| !request.amends.is_empty()) {
            self.node.records.editor.inherit_base(&caller.peer.id, own.id, original).await.map_err(status::of)?;
        }
        self.stored(own, &scope).await.map(Response::new)
    }

    async fn update_record(&self, request: Request<v1::UpdateRecordRequest>) -> Result<Response<v1::Record>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let id = record_id("id", &request.id, &scope)?;
        let expected: VersionId = parse("etag", &request.etag)?;
        drafts::ensure_may_edit(&self.node, &caller, vec![id]).await?;
        let last_copies = self.node.records.cautions.last_copies(&[id]).await.map_err(status::of)?;
        // Receives the new version, unless this call is a repetition.
        let (made, mut revised) = oneshot::channel();
        let revise = move |node: Arc<Node>, author| async move {
            let if_shared = if request.end_shares { IfShared::EndShares } else { IfShared::Refuse };
            let own = node.records.editor.update_record(&author, id, expected, &request.document, if_shared).await;
            // The receiver is gone if the caller's deadline has passed.
            let _ = made.send(own.map_err(status::of)?);
            Ok(v1::GetRecordRequest { id: id.to_string(), with_grants: false })
        };
        call.answer_once(revise).await?;
        let Ok(own) = revised.try_recv() else {
            return self.reload(&caller.peer.id, id, &scope).await.map(Response::new);
        };
        let mut stored = self.stored(own, &scope).await?;
        let ended = self.node.records.cautions.last_copies_ended_since(&last_copies).await.map_err(status::of)?;
        stored.cautions.extend(convert::cautions(ended));
        Ok(Response::new(stored))
    }

    async fn correct_record(
        &self,
        request: Request<v1::CorrectRecordRequest>,
    ) -> Result<Response<v1::CorrectRecordResponse>, Status> {
        use v1::correct_record_response::Result as Answer;
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let id = record_id("id", &request.id, &scope)?;
        let expected: VersionId = parse("etag", &request.etag)?;
        let author = caller.author();
        let correct = move |node: Arc<Node>, _| async move {
            let asked = node.records.sharing.correct_record(&author, id, expected, &request.document).await;
            store_request(&node, &author, asked.map_err(status::of)?).await
        };
        let author = &caller.peer.id;
        let result = match call.answer_once(correct).await?.id.as_str() {
            "" => {
                let saved = self.node.records.reader.record(author, id).await.map_err(status::of)?;
                Answer::Record(self.stored(saved, &scope).await?)
            }
            waits => Answer::Approval(self.waiting(author, waits, &scope).await?),
        };
        Ok(Response::new(v1::CorrectRecordResponse { result: Some(result) }))
    }

    async fn add_custody_event(
        &self,
        request: Request<v1::AddCustodyEventRequest>,
    ) -> Result<Response<v1::AddCustodyEventResponse>, Status> {
        use v1::add_custody_event_response::Result as Answer;
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let id = record_id("id", &request.id, &scope)?;
        let author = caller.author();
        let add = move |node: Arc<Node>, _| async move {
            let asked = node.records.sharing.add_custody_event(&author, id, &request.event).await;
            store_request(&node, &author, asked.map_err(status::of)?).await
        };
        let result = match call.answer_once(add).await?.id.as_str() {
            "" => Answer::Record(self.reload(&caller.peer.id, id, &scope).await?),
            waits => Answer::Approval(self.waiting(&caller.peer.id, waits, &scope).await?),
        };
        Ok(Response::new(v1::AddCustodyEventResponse { result: Some(result) }))
    }

    async fn change_conditions(
        &self,
        request: Request<v1::ChangeConditionsRequest>,
    ) -> Result<Response<v1::ChangeConditionsResponse>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::ChangeConditionsRequest { id, add, remove, reason, .. } = request.into_inner();
        let id = record_id("id", &id, &scope)?;
        let change = match remove {
            0 => ConditionChange::Add(add),
            number if add.is_empty() => ConditionChange::Remove(number, reason),
            _ => return Err(status::field("add", FieldProblem::NotAllowed.explained("does not go with `remove`"))),
        };
        let change = move |node: Arc<Node>, author| async move {
            node.records.notes.change_conditions(&author, id, change).await.map_err(status::of)?;
            Ok(v1::ChangeConditionsResponse {})
        };
        Ok(Response::new(call.answer_once(change).await?))
    }

    async fn get_record(&self, request: Request<v1::GetRecordRequest>) -> Result<Response<v1::Record>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::GetRecordRequest { id, with_grants } = request.into_inner();
        let id: RecordId = parse("id", &id)?;
        let found = self.node.records.reader.record(&caller.peer.id, id).await;
        let view = found.inspect_err(|_| scope.touch(AccessedResource::record(id, None))).map_err(status::of)?;
        let (mut amends, mut outdated) = (None, None);
        if let (Origin::Own(_), RecordKind::Proposal) = (&view.origin, id.kind()) {
            amends = self.node.records.editor.amended(id).await.map_err(status::of)?;
            outdated = self.node.records.editor.amended_since(id).await.map_err(status::of)?;
        }
        let of_text = self.node.records.cautions.cautions(&view).await.map_err(status::of)?;
        let conditions = self.node.records.notes.conditions(&caller.peer.id, id).await.map_err(status::of)?;
        let cautions = convert::cautions(conditions.into_iter().chain(outdated).chain(of_text));
        let amends = amends.map(|it| it.to_string()).unwrap_or_default();
        let mut grants = Vec::new();
        let mut has_nothing_to_recall = false;
        if with_grants {
            grants = grants_of(&self.node, &caller.peer.id, id, &scope).await?;
            has_nothing_to_recall = matches!(view.origin, Origin::Own(_))
                && self.node.recalls.has_nothing_to_recall(&caller.peer.id, id).await.map_err(status::of)?;
        }
        let cleared = format!("clearance:{}", self.node.policies.cleared_to(&caller.peer.id));
        let first_received = self.node.records.visibility.first_received(&caller.peer.id, id).await;
        Ok(Response::new(v1::Record {
            first_receive_time: first_received.map_err(status::of)?.and_then(convert::time),
            was_released: self.node.records.reader.was_released(&view).await.map_err(status::of)?,
            amends,
            cautions,
            grants,
            has_nothing_to_recall,
            ..convert::record_because(view, vec![cleared], &scope)
        }))
    }

    type WatchRecordsStream = Answers<v1::WatchRecordsResponse>;

    async fn watch_records(
        &self,
        request: Request<v1::WatchRecordsRequest>,
    ) -> Result<Response<Self::WatchRecordsStream>, Status> {
        feed::watch(&self.node, request).await.map(Response::new)
    }

    async fn list_records(
        &self,
        request: Request<v1::ListRecordsRequest>,
    ) -> Result<Response<v1::ListRecordsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        let size = convert::page_size(request.page_size)?;
        let filter = RecordFilter {
            kind: convert::kind("kind", request.kind)?,
            about: match request.about.parse() {
                Ok(entry) => Some(LinkTarget::Entry(entry)),
                Err(_) => parse_optional("about", &request.about)?.map(LinkTarget::Record),
            },
            id_begins: request.id_begins.to_ascii_uppercase(),
            title: request.title,
            standing: convert::parse_standing("state", request.state)?,
        };
        let page = self.node.records.reader.records(&caller.peer.id, &filter, &request.page_token, size).await;
        let page = page.map_err(status::of)?;
        let conversation = match (filter.kind, filter.about) {
            (Some(RecordKind::Opinion), Some(LinkTarget::Record(proposal))) => {
                self.node.records.reader.conversation(&caller.peer.id, proposal).await.map_err(status::of)?
            }
            _ => Conversation::default(),
        };
        let records = page.records.into_iter().map(|record| convert::message(record, &conversation, &scope)).collect();
        Ok(Response::new(v1::ListRecordsResponse { records, next_page_token: page.next }))
    }

    async fn list_titles(
        &self,
        request: Request<v1::ListTitlesRequest>,
    ) -> Result<Response<v1::ListTitlesResponse>, Status> {
        crate::services::titles::list(&self.node, request).await
    }

    async fn list_drafts(
        &self,
        request: Request<v1::ListDraftsRequest>,
    ) -> Result<Response<v1::ListDraftsResponse>, Status> {
        drafts::page(&self.node, request, false).await.map(Response::new)
    }

    async fn export_drafts(
        &self,
        request: Request<v1::ListDraftsRequest>,
    ) -> Result<Response<v1::ListDraftsResponse>, Status> {
        drafts::page(&self.node, request, true).await.map(Response::new)
    }

    async fn note_left_out_drafts(
        &self,
        request: Request<v1::NoteLeftOutDraftsRequest>,
    ) -> Result<Response<v1::NoteLeftOutDraftsResponse>, Status> {
        drafts::note_left_out(&self.node, request).await.map(Response::new)
    }

    async fn save_drafts(
        &self,
        request: Request<v1::SaveDraftsRequest>,
    ) -> Result<Response<v1::SaveDraftsResponse>, Status> {
        drafts::save(&self.node, request).await.map(Response::new)
    }

    async fn preview_share(
        &self,
        request: Request<v1::ShareRecordsRequest>,
    ) -> Result<Response<v1::PreviewShareResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let (records, parties, until) = sharing(request.into_inner(), &scope)?;
        let found = self
            .node
            .records
            .sharing
            .preview_share(&caller.peer.id, records, parties, until)
            .await
            .map_err(status::of)?;
        let reached = found.reached.into_iter().map(|preview| v1::Reached {
            is_first_share: !found.decided_before.contains(&(preview.record, preview.party)),
            ..convert::release_preview(preview)
        });
        let reached = reached.collect();
        Ok(Response::new(v1::PreviewShareResponse { reached, cautions: convert::cautions(found.cautions) }))
    }

    async fn share_records(&self, request: Request<v1::ShareRecordsRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let note = CoveringNote::new(convert::parse_optional("reply_by", &request.reply_by)?, &request.note);
        let (records, parties, until) = sharing(request, &scope)?;
        let asking = self.node.records.sharing.request_share_with_note(&caller.peer.id, records, parties, until, note);
        Ok(pending(call.request_once(asking).await.map_err(status::of)?, &scope))
    }

    async fn give_opinion(&self, request: Request<v1::GiveOpinionRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let mut about = BTreeSet::from([record_id("about", &request.about, &scope)?]);
        for (i, id) in request.also_about.iter().enumerate() {
            about.insert(record_id(&format!("also_about[{i}]"), id, &scope)?);
        }
        let stance: Stance = parse("stance", &request.stance)?;
        let text = Some(request.text).filter(|text| !text.is_empty());
        let asked = call
            .request_once(self.node.records.sharing.request_opinion(&caller.peer.id, about, stance, text))
            .await
            .map_err(status::of)?;
        scope.touch(AccessedResource::resource(&asked.approval.id));
        scope.touch(AccessedResource::resource(&asked.approval.resource));
        Ok(Response::new(convert::approval(asked, true, &scope)))
    }

    async fn table_proposal(
        &self,
        request: Request<v1::TableProposalRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let id = record_id("id", &request.id, &scope)?;
        let expected = parse_optional("etag", &request.etag)?;
        let amends = parse_optional("amends", &request.amends)?;
        let ask = async {
            if request.confirm_base {
                self.node.ballots.requests.confirm_base(&caller.peer.id, id, expected, amends.clone()).await?;
            }
            self.node.ballots.requests.request_tabling(&caller.peer.id, id, expected, amends).await
        };
        let asked = call.request_once(ask).await.map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn withdraw_record(
        &self,
        request: Request<v1::WithdrawRecordRequest>,
    ) -> Result<Response<v1::WithdrawRecordResponse>, Status> {
        use v1::withdraw_record_response::Result as Answer;
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let id = record_id("id", &request.id, &scope)?;
        let expected = parse_optional("etag", &request.etag)?;
        // The approval that waits; empty if the record was withdrawn at once.
        let author = caller.author();
        let withdraw = move |node: Arc<Node>, _| async move {
            let done = node.records.editor.withdraw_record(&author, id, expected).await.map_err(status::of)?;
            let id = match done {
                Withdrawal::Done => String::new(),
                Withdrawal::Waits(asked) => {
                    node.approvals.request_by(&author, *asked).await.map_err(status::of)?.approval.id
                }
            };
            Ok(v1::GetApprovalRequest { id, page: 0 })
        };
        let result = match call.answer_once(withdraw).await?.id.as_str() {
            "" => Answer::Record(self.reload(&caller.peer.id, id, &scope).await?),
            waits => Answer::Approval(self.waiting(&caller.peer.id, waits, &scope).await?),
        };
        Ok(Response::new(v1::WithdrawRecordResponse { result: Some(result) }))
    }
}
