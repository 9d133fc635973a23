//! `BallotService`.

use std::sync::Arc;

use comity_app::{ApprovalView, BallotView, Node};
use comity_core::audit::access::AccessedResource;
use comity_core::subjects::subject::SubjectKind;
use comity_core::{Cause, FieldProblem, MemberId, RecordId};
use comity_names::NameSearch;
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::AccessScope;
use crate::caller::context;
use crate::convert;
use crate::idempotency::Repeatable;
use crate::paging::read_matching_page;
use crate::services::service::service;
use crate::status;

service!(Ballots);

/// The most proposals whose ballots one request asks for.
const PROPOSALS_MAX: usize = 200;
/// A page ends once its texts have this size. Each is sent twice.
const PAGE_TEXTS_MAX_BYTES: usize = 1024 * 1024;

/// Notes a new approval and its resource for the access record, and returns it.
fn approval_response(view: ApprovalView, scope: &AccessScope) -> Response<v1::Approval> {
    scope.touch(AccessedResource::resource(view.action.resource()));
    super::pending::pending(view, scope)
}

/// Answers with a ballot and its text, and records that the caller saw the public part of its proposal.
fn whole_ballot(view: BallotView, scope: &AccessScope) -> Response<v1::Ballot> {
    scope.touch(view.touched());
    let shown = view.ballot.motion.proposal().filter(|_| !view.text.is_empty());
    scope.touch_all(shown.map(|proposal| AccessedResource::record(proposal, None).by("public_part")));
    Response::new(convert::ballot(view, true))
}

impl Ballots {
    /// As [`whole_ballot`], with the consequences of each answer.
    fn with_answers(&self, view: BallotView, scope: &AccessScope) -> Response<v1::Ballot> {
        let consequences = self.node.ballots.cautions.consequences(&view.ballot);
        whole_ballot(view, scope).map(|ballot| convert::with_consequences(ballot, &consequences))
    }

    /// A page of ballots as `GetBallot` answers each. `next` is the leaf below which the next page begins.
    async fn with_texts(
        &self,
        found: Vec<BallotView>,
        mut next: Option<u64>,
        scope: &AccessScope,
    ) -> Result<v1::ListBallotsResponse, Status> {
        let (mut ballots, mut bytes, mut last) = (Vec::new(), 0, None);
        for view in found {
            if bytes >= PAGE_TEXTS_MAX_BYTES {
                next = last;
                break;
            }
            bytes += view.text.len();
            last = Some(view.ballot.leaf);
            let whole = self.node.ballots.reader.ballot_view(&view.ballot.id.to_string()).await.map_err(status::of)?;
            ballots.push(whole_ballot(whole, scope).into_inner());
        }
        Ok(v1::ListBallotsResponse { ballots, next_page_token: next.map(|last| last.to_string()).unwrap_or_default() })
    }
}

#[tonic::async_trait]
impl v1::ballot_service_server::BallotService for Ballots {
    async fn list_ballots(
        &self,
        request: Request<v1::ListBallotsRequest>,
    ) -> Result<Response<v1::ListBallotsResponse>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        let size = convert::page_size(request.page_size)?;
        let below = convert::parse_optional::<u64>("page_token", &request.page_token)?;
        let state = v1::BallotState::try_from(request.state);
        let state = state
            .map_err(|_| status::field("state", Cause::Choice.explained("is not a state that this node knows")))?;
        let open_only = request.open_only || state == v1::BallotState::Open;
        let name = NameSearch::new(&request.name);
        if request.proposals.len() > PROPOSALS_MAX {
            return Err(status::field("proposals", FieldProblem::TooMany { max: PROPOSALS_MAX }));
        }
        let proposals = request.proposals.iter().map(|id| convert::parse::<RecordId>("proposals", id));
        let proposals = proposals.collect::<Result<Vec<_>, _>>()?;
        let us = self.node.members.member().to_string();
        let is_wanted = |view: &BallotView| {
            let is_so = state == v1::BallotState::Unspecified || convert::ballot_state(&view.ballot.state) == state;
            let is_missed = || was_missed(&convert::ballot(view.clone(), false), &us);
            let has_name = || name.as_ref().is_none_or(|name| name.is_in(&view.subject, SubjectKind::Person));
            let is_on_proposal =
                proposals.is_empty() || view.ballot.motion.proposal().is_some_and(|id| proposals.contains(&id));
            is_on_proposal && is_so && has_name() && (!request.missed_only || is_missed())
        };
        let read = |below, count| self.node.ballots.reader.ballots(open_only, below, count);
        let (found, next) =
            read_matching_page(size, below, read, |view| view.ballot.leaf, is_wanted).await.map_err(status::of)?;
        if request.with_texts {
            return Ok(Response::new(self.with_texts(found, next, &scope).await?));
        }
        scope.touch_all(found.iter().map(BallotView::touched));
        let mut ballots = Vec::with_capacity(found.len());
        for view in found {
            if request.with_consequences {
                let consequences = self.node.ballots.cautions.consequences_of_votes(&view.ballot);
                ballots.push(convert::with_consequences(convert::ballot(view, false), &consequences));
                // A page of 1,000 must not block the runtime.
                tokio::task::yield_now().await;
            } else {
                ballots.push(convert::ballot(view, false));
            }
        }
        let next_page_token = next.map(|last| last.to_string()).unwrap_or_default();
        Ok(Response::new(v1::ListBallotsResponse { ballots, next_page_token }))
    }

    async fn get_ballot(&self, request: Request<v1::GetBallotRequest>) -> Result<Response<v1::Ballot>, Status> {
        let (caller, scope) = context(&request)?;
        let found = self.node.ballots.reader.ballot_view(&request.into_inner().id).await;
        let found = found.map_err(|error| status::with_field_name(error, "ballot", "id"))?;
        let cautions =
            self.node.ballots.cautions.cautions_of_ballot(&caller.peer.id, &found).await.map_err(status::of)?;
        Ok(self
            .with_answers(found, &scope)
            .map(|ballot| v1::Ballot { cautions: convert::cautions(cautions), ..ballot }))
    }

    async fn cast_vote(&self, request: Request<v1::CastVoteRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::CastVoteRequest { ballot, choice, reason, correct, .. } = request.into_inner();
        let choice = convert::from_choice("choice", choice)?;
        let reason = Some(reason).filter(|r| !r.is_empty());
        let view = call
            .request_once(self.node.ballots.requests.request_vote(&caller.peer.id, &ballot, choice, reason, correct))
            .await
            .map_err(status::of)?;
        Ok(approval_response(view, &scope))
    }

    async fn table_motion(&self, request: Request<v1::TableMotionRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::TableMotionRequest { motion_json, statement, .. } = request.into_inner();
        let ask = self.node.ballots.requests.request_motion(&caller.peer.id, &motion_json, statement);
        let view = call.request_once(ask).await.map_err(status::of)?;
        Ok(approval_response(view, &scope))
    }

    async fn acknowledge_ballot(
        &self,
        request: Request<v1::AcknowledgeBallotRequest>,
    ) -> Result<Response<v1::Ballot>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::AcknowledgeBallotRequest { ballot, command_id, signature, .. } = request.into_inner();
        let signed = match signature {
            None => None,
            Some(signature) => {
                Some((convert::parse("command_id", &command_id)?, convert::signature("signature", signature)?))
            }
        };
        let acknowledge = move |node: Arc<Node>, author| async move {
            let found = node.ballots.requests.acknowledge_ballot(&author, &ballot, signed).await.map_err(status::of)?;
            Ok(v1::GetBallotRequest { id: found.ballot.id.to_string() })
        };
        let acknowledged = call.answer_once(acknowledge).await?;
        let found = self.node.ballots.reader.ballot_view(&acknowledged.id).await.map_err(status::of)?;
        Ok(self.with_answers(found, &scope))
    }

    async fn place_hold(&self, request: Request<v1::PlaceHoldRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::PlaceHoldRequest { ballot, reason, .. } = request.into_inner();
        let view = call
            .request_once(self.node.ballots.requests.request_hold(&caller.peer.id, &ballot, reason))
            .await
            .map_err(status::of)?;
        Ok(approval_response(view, &scope))
    }

    async fn extend_hold(&self, request: Request<v1::ExtendHoldRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::ExtendHoldRequest { ballot, holder, .. } = request.into_inner();
        let holder: MemberId = convert::parse("holder", &holder)?;
        let view = call
            .request_once(self.node.ballots.requests.request_hold_extension(&caller.peer.id, &ballot, holder))
            .await
            .map_err(status::of)?;
        Ok(approval_response(view, &scope))
    }

    async fn lift_hold(&self, request: Request<v1::LiftHoldRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let view = call
            .request_once(
                self.node.ballots.requests.request_hold_lifting(&caller.peer.id, &request.into_inner().ballot),
            )
            .await
            .map_err(status::of)?;
        Ok(approval_response(view, &scope))
    }

    async fn object(&self, request: Request<v1::ObjectRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::ObjectRequest { ballot, reason, .. } = request.into_inner();
        let view = call
            .request_once(self.node.ballots.requests.request_objection(&caller.peer.id, &ballot, reason))
            .await
            .map_err(status::of)?;
        Ok(approval_response(view, &scope))
    }

    async fn withdraw_ballot(
        &self,
        request: Request<v1::WithdrawBallotRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let view = call
            .request_once(self.node.ballots.requests.request_withdrawal(&caller.peer.id, &request.into_inner().ballot))
            .await
            .map_err(status::of)?;
        Ok(approval_response(view, &scope))
    }
}

/// Whether silence adopted it while a member was absent.
fn was_missed(ballot: &v1::Ballot, member: &str) -> bool {
    let absent = ballot.silence.as_ref().map(|silence| &silence.absent);
    let is_among = |members: &Vec<String>| members.iter().any(|absent| absent == member);
    ballot.state() == v1::BallotState::Adopted && (is_among(&ballot.unheard) || absent.is_some_and(is_among))
}
