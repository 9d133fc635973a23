//! `SetService`.

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_app::{BallotToAcknowledge, BatchRequest, ItemQuery, Node, ProposalToTable};
use comity_core::FieldProblem;
use comity_core::approvals::action::BatchAction;
use comity_core::audit::access::{AccessedResource, NOTHING_SHOWN};
use comity_core::list::EntryId;
use comity_core::list::tabled_together::BallotClass;
use comity_core::messages::reason::Reason;
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::{AccessScope, context};
use crate::convert::{self, parse, parse_optional};
use crate::idempotency::Repeatable;
use crate::services::approvals::{approval_id, compare_with_lists};
use crate::services::service::service;
use crate::status;
use crate::typed_id::is_id;

service!(Sets);

/// An item with texts is up to two resources in the access record.
const PAGE_MAX_ITEMS_WITH_TEXTS: usize = BatchAction::ITEMS_MAX / 2;

impl Sets {
    /// Stores the set, and notes it and everything that was named for the access record.
    async fn requested(
        &self,
        call: Repeatable,
        set: BatchRequest,
        scope: &AccessScope,
    ) -> Result<Response<v1::RequestedSet>, Status> {
        let (view, left_out) = call.request_batch_once(set).await.map_err(status::of)?;
        let mut approval = None;
        if let Some(mut view) = view {
            scope.touch(AccessedResource::resource(&view.approval.id));
            scope
                .touch_all(view.action.commands().iter().map(|item| AccessedResource::resource(item.about().resource)));
            let author = view.approval.author.clone();
            let attention = compare_with_lists(&self.node, &author, &mut view).await?;
            approval = Some(convert::with_attention(convert::approval(view, true, scope), attention));
        }
        let view = |reason| if reason == Reason::NotFound { NOTHING_SHOWN } else { "left_out" };
        let is_typed = |reason| matches!(reason, Reason::NotFound | Reason::FieldInvalid);
        let named = left_out.iter().filter(|left| !is_typed(left.reason) || is_id(&left.id));
        scope.touch_all(named.map(|left| AccessedResource::resource(&left.id).by(view(left.reason))));
        Ok(Response::new(v1::RequestedSet {
            approval,
            left_out: left_out.into_iter().map(convert::left_out).collect(),
        }))
    }
}

#[tonic::async_trait]
impl v1::set_service_server::SetService for Sets {
    async fn table_proposals(
        &self,
        request: Request<v1::TableProposalsRequest>,
    ) -> Result<Response<v1::RequestedSet>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let mut proposals = Vec::new();
        let is_filter = request.get_ref().is_filter;
        for (index, proposal) in request.into_inner().proposals.into_iter().enumerate() {
            proposals.push(ProposalToTable {
                id: parse(&format!("proposals[{index}].id"), &proposal.id)?,
                expected: parse_optional(&format!("proposals[{index}].etag"), &proposal.etag)?,
                amends: parse_optional(&format!("proposals[{index}].amends"), &proposal.amends)?,
            });
        }
        let mut set =
            self.node.ballots.batches.request_tablings(&caller.peer.id, proposals).await.map_err(status::of)?;
        if is_filter {
            self.node.ballots.cautions.leave_out_annulled(&caller.peer.id, &mut set).await.map_err(status::of)?;
        }
        self.requested(call, set, &scope).await
    }

    async fn cast_votes(&self, request: Request<v1::CastVotesRequest>) -> Result<Response<v1::RequestedSet>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::CastVotesRequest { ballots, choice, reason, correct, delistings, is_filter, .. } = request.into_inner();
        let choice = convert::from_choice("choice", choice)?;
        let reason = Some(reason).filter(|reason| !reason.is_empty());
        let set = self
            .node
            .ballots
            .batches
            .request_votes(&caller.peer.id, (ballots, BallotClass::new(delistings)), choice, reason, correct)
            .await;
        let mut set = set.map_err(status::of)?;
        if is_filter {
            self.node.ballots.cautions.leave_out_annulled(&caller.peer.id, &mut set).await.map_err(status::of)?;
        }
        self.requested(call, set, &scope).await
    }

    async fn withdraw_ballots(
        &self,
        request: Request<v1::WithdrawBallotsRequest>,
    ) -> Result<Response<v1::RequestedSet>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::WithdrawBallotsRequest { ballots, delistings, .. } = request.into_inner();
        let set =
            self.node.ballots.batches.request_withdrawals(&caller.peer.id, ballots, BallotClass::new(delistings)).await;
        self.requested(call, set.map_err(status::of)?, &scope).await
    }

    async fn end_measures(
        &self,
        request: Request<v1::EndMeasuresRequest>,
    ) -> Result<Response<v1::RequestedSet>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let (request, mut measures) = (request.into_inner(), Vec::new());
        for (index, item) in request.measures.iter().enumerate() {
            let field = |name| format!("measures[{index}].{name}");
            let ended = crate::convert::parse_optional(&field("ended"), &item.ended)?;
            let ended = ended.map_or_else(|| parse("ended", &request.ended), Ok)?;
            measures.push((parse(&field("entry"), &item.entry)?, parse(&field("measure"), &item.measure)?, ended));
        }
        let set = self.node.ballots.batches.request_measure_ends(&caller.peer.id, measures).await;
        self.requested(call, set.map_err(status::of)?, &scope).await
    }

    async fn attach_measures(
        &self,
        request: Request<v1::AttachMeasuresRequest>,
    ) -> Result<Response<v1::RequestedSet>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let mut measures = Vec::new();
        for (index, item) in request.into_inner().measures.into_iter().enumerate() {
            let field = format!("measures[{index}].measure");
            let measure = item.measure.ok_or_else(|| status::field(&field, FieldProblem::Required))?;
            measures.push((
                parse(&format!("measures[{index}].entry"), &item.entry)?,
                convert::from_measure(&field, measure)?,
            ));
        }
        let set = self
            .node
            .ballots
            .batches
            .request_measure_attachments(&caller.peer.id, measures)
            .await
            .map_err(status::of)?;
        self.requested(call, set, &scope).await
    }

    async fn review_entries(
        &self,
        request: Request<v1::ReviewEntriesRequest>,
    ) -> Result<Response<v1::RequestedSet>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::ReviewEntriesRequest { entries, reasons, .. } = request.into_inner();
        let reasons = crate::convert::from_review_reasons(reasons)?;
        let mut set = self
            .node
            .ballots
            .batches
            .request_reviews(&caller.peer.id, entry_ids(&entries)?)
            .await
            .map_err(status::of)?;
        if let Some(asked) = set.asked {
            set.asked = Some(self.node.approvals.with_reasons(asked, reasons).await.map_err(status::of)?);
        }
        self.requested(call, set, &scope).await
    }

    async fn table_delistings(
        &self,
        request: Request<v1::TableDelistingsRequest>,
    ) -> Result<Response<v1::RequestedSet>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::TableDelistingsRequest { entries, ground, statement, .. } = request.into_inner();
        let (entries, ground) = (entry_ids(&entries)?, parse("ground", &ground)?);
        let set = self.node.ballots.batches.request_delistings(&caller.peer.id, entries, ground, statement);
        self.requested(call, set.await.map_err(status::of)?, &scope).await
    }

    async fn object_to_delistings(
        &self,
        request: Request<v1::ObjectToDelistingsRequest>,
    ) -> Result<Response<v1::RequestedSet>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::ObjectToDelistingsRequest { ballots, reason, .. } = request.into_inner();
        let set = self.node.ballots.batches.request_objections(&caller.peer.id, ballots, reason);
        self.requested(call, set.await.map_err(status::of)?, &scope).await
    }

    async fn acknowledge_ballots(
        &self,
        request: Request<v1::AcknowledgeBallotsRequest>,
    ) -> Result<Response<v1::AcknowledgeBallotsResponse>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let (mut ballots, class) = (Vec::new(), BallotClass::new(request.get_ref().delistings));
        for (index, item) in request.into_inner().ballots.into_iter().enumerate() {
            let signed = match item.signature {
                None => None,
                Some(signature) => Some((
                    parse(&format!("ballots[{index}].command_id"), &item.command_id)?,
                    convert::signature(&format!("ballots[{index}].signature"), signature)?,
                )),
            };
            ballots.push(BallotToAcknowledge { ballot: item.ballot, signed });
        }
        // They are noted first, because some may be acknowledged although the call fails.
        let named: BTreeSet<_> =
            ballots.iter().filter_map(|it| self.node.ballots.reader.ballot_id(&it.ballot)).collect();
        scope.touch_all(named.into_iter().map(|id| AccessedResource::resource(id.to_string())));
        let acknowledge = move |node: Arc<Node>, author| async move {
            let done = node.ballots.requests.acknowledge_ballots(&author, ballots, class).await.map_err(status::of)?;
            Ok(v1::AcknowledgeBallotsResponse {
                acknowledged: done
                    .acknowledged
                    .into_iter()
                    .map(|(id, name)| v1::AcknowledgedBallot { id, name })
                    .collect(),
                left_out: done.left_out.into_iter().map(convert::left_out).collect(),
            })
        };
        Ok(Response::new(call.answer_once(acknowledge).await?))
    }

    async fn list_approval_items(
        &self,
        request: Request<v1::ListApprovalItemsRequest>,
    ) -> Result<Response<v1::ListApprovalItemsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListApprovalItemsRequest { id, page_size, page_token, without_texts, numbers } = request.into_inner();
        let most = if without_texts { BatchAction::ITEMS_MAX } else { PAGE_MAX_ITEMS_WITH_TEXTS };
        let mut query = ItemQuery {
            gaps: Default::default(),
            size: convert::limit("page_size", page_size, 50, most)?,
            token: page_token,
            without_texts,
            numbers: numbers.into_iter().map(|number| number as usize).collect(),
        };
        let id = approval_id(&id, &scope)?;
        let set = self.node.approvals.outline(&caller.peer.id, &id).await.map_err(status::of)?;
        query.gaps = self.node.official_lists.gaps_under_review(&caller.peer.id, &set).await.map_err(status::of)?;
        let found = self.node.approvals.approval_items(&caller.peer.id, &id, &query).await;
        let (items, next_page_token) = found.map_err(status::of)?;
        let items = items.into_iter().map(|item| convert::approval_item(item, &scope)).collect();
        Ok(Response::new(v1::ListApprovalItemsResponse { items, next_page_token }))
    }
}

fn entry_ids(entries: &[String]) -> Result<Vec<EntryId>, Status> {
    entries.iter().enumerate().map(|(index, entry)| parse(&format!("entries[{index}]"), entry)).collect()
}
