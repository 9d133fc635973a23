//! `ApprovalService`.

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_app::{ApprovalDetails, ApprovalView, ApproverDecision, ListedAlready, Node, ServingState};
use comity_core::FieldProblem;
use comity_core::SpiffeId;
use comity_core::approvals::action::{Action, PolicyAction, RecallAction, TakeBack};
use comity_core::approvals::approval::{ApprovalId, ApprovalKind};
use comity_core::approvals::outcome::Outcome;
use comity_core::audit::access::AccessedResource;
use comity_core::list::Motion;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::values::canonical;
use comity_core::values::code::Code as _;
use comity_proto::v1;
use tokio::sync::oneshot;
use tonic::{Request, Response, Status};

use crate::caller::{AccessScope, Caller, context};
use crate::convert;
use crate::idempotency::Repeatable;
use crate::layer::DECIDE_APPROVAL;
use crate::services::service::service;
use crate::status;
use crate::table::Listener;
use crate::typed_id::is_id;

service!(Approvals);

pub(super) fn approval_id(text: &str, scope: &AccessScope) -> Result<String, Status> {
    let id = convert::parse::<ApprovalId>("id", text)?.to_string();
    scope.touch_all(is_id(&id).then(|| AccessedResource::resource(&id)));
    Ok(id)
}

fn listed_already(ListedAlready { id, is_entry, name }: ListedAlready) -> v1::ListedAlready {
    let (entry, ballot) = if is_entry { (id, String::new()) } else { (String::new(), id) };
    v1::ListedAlready { entry, ballot, name }
}

fn obstacles(reached: ReleasePreview) -> v1::ApprovalObstacles {
    let codes = reached.missing_codes.into_iter().map(convert::raw_code).collect();
    v1::ApprovalObstacles { codes, widens: reached.widens, from: reached.from.map(convert::effective_time) }
}

/// Records who is about to decide, with which key, and on what. Taking back "all" can need several leaves.
async fn record_begin(node: &Node, caller: &Caller, scope: &AccessScope, id: &str) -> Result<(), Status> {
    let resources = node.approvals.resources(&caller.peer.id, id).await.map_err(status::of)?;
    for resources in resources.chunks(AccessScope::MAX_TOUCHED) {
        let mut touched = vec![AccessedResource::resource(id)];
        touched.extend(resources.iter().map(AccessedResource::resource));
        touched.push(caller.peer.logged.touched_key());
        caller.record_begin(node, DECIDE_APPROVAL, scope, touched).await?;
    }
    Ok(())
}

/// What a decision is about, each with the state of the approval. The items of an approved set have their own results, which
/// may not be known yet, so they are recorded as approved or struck.
fn touched_by_decision(done: &ApprovalView, is_approved: bool) -> Vec<AccessedResource> {
    let state = done.approval.state.as_str();
    let mut resources = vec![done.approval.resource.clone()];
    match &done.action {
        Action::Set(set) => {
            let is_struck = |number| done.set.as_ref().is_some_and(|set| set.struck.contains(&number));
            let others = if is_approved { "approved" } else { state };
            let by = |number| if is_struck(number) { "struck" } else { others };
            return set
                .numbered()
                .map(|(number, item)| AccessedResource::resource(item.about().resource).by(by(number)))
                .collect();
        }
        Action::Recall(RecallAction::Erase(erasure)) if is_approved => {
            return [state, "erased"].map(|view| AccessedResource::record(erasure.record, None).by(view)).into();
        }
        Action::Recall(RecallAction::EraseReasons { review, .. }) if is_approved => {
            return [state, "erased"].map(|view| AccessedResource::resource(review).by(view)).into();
        }
        // The node logs each erasure when it carries that out.
        Action::Recall(RecallAction::EraseMany(erasures)) => {
            resources.extend(erasures.records.keys().map(ToString::to_string));
        }
        // "All" can be too many for one leaf. The pages that retract its records name each.
        Action::Recall(RecallAction::TakeBack(chosen)) if chosen.records.len() <= TakeBack::CHOSEN_MAX => {
            resources.extend(chosen.records.iter().map(ToString::to_string));
        }
        Action::Policy(action @ PolicyAction::Policies(_)) => resources.extend(action.resources()),
        _ => {}
    }
    resources.into_iter().map(|resource| AccessedResource::resource(resource).by(state)).collect()
}

/// The table is in force by now, so a failure must not make the leaf say that the decision has failed.
async fn changed_clearances(node: &Node, done: &ApprovalView) -> Vec<AccessedResource> {
    let outcome = done.approval.outcome.as_ref().and_then(|outcome| Outcome::from_raw(outcome.code.as_ref()?));
    let Some(Outcome::ClearancesApplied { version }) = outcome else { return Vec::new() };
    let approved = done.approval.decided.unwrap_or(done.approval.created);
    node.policies.changes_of_people(version, approved).await.unwrap_or_else(|error| {
        tracing::error!(%error, version, "the access log does not say what this table of people has changed");
        Vec::new()
    })
}

/// Adds what the official lists say against a single command, and returns how many items of a set need attention.
pub(super) async fn compare_with_lists(
    node: &Node,
    person: &SpiffeId,
    view: &mut ApprovalView,
) -> Result<usize, Status> {
    // The request is stored by now, and must stay open to a refusal. A failed comparison is logged, and the approver of
    // a set is told when its items are read.
    let gaps = node.official_lists.gaps_under_review(person, view).await.unwrap_or_default();
    let caution = node.approvals.caution_of_lists(view, &gaps).await.map_err(status::of)?;
    view.warnings.cautions.extend(caution);
    node.approvals.attention_count(person, view, &gaps).await.map_err(status::of)
}

#[tonic::async_trait]
impl v1::approval_service_server::ApprovalService for Approvals {
    async fn list_approvals(
        &self,
        request: Request<v1::ListApprovalsRequest>,
    ) -> Result<Response<v1::ListApprovalsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        let size = convert::page_size(request.page_size)?;
        let about = Some(request.about.as_str()).filter(|id| !id.is_empty());
        let found = self.node.approvals.approvals(&caller.peer.id, request.all, about, &request.page_token, size).await;
        let (mut found, next_page_token) = found.map_err(status::of)?;
        if request.without_names {
            found.iter_mut().for_each(ApprovalView::remove_names);
        }
        scope.touch_all(found.iter().map(|a| AccessedResource::resource(&a.approval.id)));
        let approvals = found.into_iter().map(|a| convert::approval(a, false, &scope)).collect();
        Ok(Response::new(v1::ListApprovalsResponse { approvals, next_page_token }))
    }

    async fn get_approval(&self, request: Request<v1::GetApprovalRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::GetApprovalRequest { id, page } = request.into_inner();
        let id = approval_id(&id, &scope)?;
        let mut found = self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?;
        let ApprovalDetails { details, etag, pages, documents, is_superseded, gone } =
            self.node.approvals.approval_details(&caller.peer.id, &found, page as usize).await.map_err(status::of)?;
        // Each page has the conditions of all records.
        let elsewhere =
            BTreeSet::from_iter(found.with_conditions().filter(|id| details.records.iter().all(|it| it.id != *id)));
        scope.touch_all(elsewhere.into_iter().map(|id| AccessedResource::record(id, None).by("approval")));
        scope.touch_all(documents);
        let grants = found.warnings.cautions.iter().filter_map(|caution| caution.grant());
        scope.touch_all(grants.map(|grant| AccessedResource::record(grant, None).by("purpose")));
        let attention = compare_with_lists(&self.node, &caller.peer.id, &mut found).await?;
        let already = self.node.approvals.listed_already(&found).await.map_err(status::of)?;
        // An approval about a ballot shows what was tabled.
        let tabled =
            found.act.motion.as_ref().and_then(Motion::proposal).filter(|id| !found.action.records().contains(id));
        scope.touch_all(tabled.map(|proposal| AccessedResource::record(proposal, None).by("public_part")));
        let consequences = self.node.approvals.consequences(&found).await;
        let mut answer = convert::with_attention(convert::approval(found, true, &scope), attention);
        scope.touch_all(already.iter().map(|other| AccessedResource::resource(&other.id).by("name")));
        answer.listed_already = already.into_iter().map(listed_already).collect();
        answer.consequences = convert::consequences(&consequences);
        answer.etag = etag;
        answer.pages = u32::try_from(pages).unwrap_or(u32::MAX);
        let warnings = answer.warnings.get_or_insert_default();
        (warnings.superseded, warnings.gone) = (is_superseded, gone.iter().map(ToString::to_string).collect());
        answer.details = canonical::to_vec(&details);
        answer.supplies = details.supplies.to_bytes();
        let stops = details.erasures.iter().map(|planned| planned.stop.map(|stop| stop.to_string()));
        answer.erasure_stops = stops.map(Option::unwrap_or_default).collect();
        answer.obstacles = details.reaches.into_iter().map(obstacles).collect();
        Ok(Response::new(answer))
    }

    async fn decide_approval(
        &self,
        request: Request<v1::DecideApprovalRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let id = approval_id(&request.id, &scope)?;
        let decided = match (request.approve, request.signature, request.set) {
            (false, ..) => ApproverDecision::No(request.reason),
            (true, None, Some(set)) => ApproverDecision::YesToSet(convert::set_decision(set)?),
            (true, signature, _) => {
                ApproverDecision::Yes(signature.map(|s| convert::signature("signature", s)).transpose()?)
            }
        };
        let is_approved = request.approve;
        // A node that does not serve only decides approvals that restore its access log.
        let state = self.node.rollback_check.serving_state();
        if state != ServingState::Serving {
            let waiting = self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?;
            if waiting.approval.kind != ApprovalKind::Restore {
                return Err(status::not_serving(&state, Listener::Operator));
            }
        }
        record_begin(&self.node, &caller, &scope, &id).await?;
        // Receives the decided approval, unless this call is a repetition.
        let (made, mut done) = oneshot::channel();
        let approval = id.clone();
        let key = caller.peer.logged.key;
        let decide = move |node: Arc<Node>, author| async move {
            if is_approved && !request.shows_conditions {
                let waiting = node.approvals.approval(&author, &approval).await;
                waiting.and_then(|waiting| waiting.ensure_no_conditions()).map_err(status::of)?;
            }
            let seen = Some(request.etag.as_str()).filter(|etag| !etag.is_empty());
            let decided = node.approvals.decide_as_seen((&author, key), &approval, decided, seen).await;
            // The receiver is gone if the caller's deadline has passed.
            let _ = made.send(decided.map_err(status::of)?);
            Ok(v1::GetApprovalRequest { id: approval, page: 0 })
        };
        call.answer_once(decide).await?;
        let done = match done.try_recv() {
            Ok(done) => done,
            Err(_) => self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?,
        };
        // Record the decision, too: a refused policy changes nothing.
        scope.touch_all(touched_by_decision(&done, is_approved));
        scope.touch_all(changed_clearances(&self.node, &done).await);
        Ok(Response::new(convert::approval(done, true, &scope)))
    }

    async fn sign_approval(&self, request: Request<v1::SignApprovalRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let id = approval_id(&request.id, &scope)?;
        let missing = || {
            status::field("signature", FieldProblem::Required.explained("is missing: sign `to_sign` with your own key"))
        };
        let of_items = convert::item_signatures("item_signatures", request.item_signatures)?;
        let signature = if of_items.is_empty() {
            Some(convert::signature("signature", request.signature.ok_or_else(missing)?)?)
        } else {
            None
        };
        let approval = id.clone();
        let sign = move |node: Arc<Node>, author| async move {
            let signed = match signature {
                Some(signature) => node.approvals.sign_approval(&author, &approval, &signature).await,
                None => node.approvals.sign_items(&author, &approval, &of_items).await,
            };
            signed.map_err(status::of)?;
            Ok(v1::GetApprovalRequest { id: approval, page: 0 })
        };
        call.answer_once(sign).await?;
        let signed = self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?;
        Ok(Response::new(convert::approval(signed, true, &scope)))
    }

    async fn withdraw_approval(
        &self,
        request: Request<v1::WithdrawApprovalRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let id = approval_id(&request.into_inner().id, &scope)?;
        let approval = id.clone();
        let withdraw = move |node: Arc<Node>, author| async move {
            node.approvals.withdraw(&author, &approval).await.map_err(status::of)?;
            Ok(v1::GetApprovalRequest { id: approval, page: 0 })
        };
        call.answer_once(withdraw).await?;
        let withdrawn = self.node.approvals.approval(&caller.peer.id, &id).await.map_err(status::of)?;
        Ok(Response::new(convert::approval(withdrawn, true, &scope)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_proto_file_names_every_kind_of_approval() {
        let proto = include_str!("../../../../proto/comity/v1/approval.proto");
        let comment = proto.split("string kind = 2;").next().unwrap().rsplit(';').next().unwrap();
        let named: Vec<&str> = comment.split([' ', ',', '.']).collect();
        for kind in ApprovalKind::ALL {
            assert!(named.contains(&kind.as_str()), "{} is not in `{comment}`", kind.as_str());
        }
    }
}
