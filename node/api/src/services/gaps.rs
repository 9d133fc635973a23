//! `GapService`.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use comity_app::{ComparedMeasure, GapJudged, Node};
use comity_core::audit::access::AccessedResource;
use comity_core::official::gaps::{Gap, GapId, GapKind};
use comity_core::subjects::subject::Programme;
use comity_core::values::canonical;
use comity_core::{FieldProblem, Violations};
use comity_proto::v1;
use futures::stream::iter;
use tonic::{Request, Response, Status};

use crate::caller::context;
use crate::convert::{self, parse};
use crate::idempotency::Repeatable;
use crate::paging::{page, position};
use crate::services::chunks::{Answers, within};
use crate::services::service::service;
use crate::status;

service!(Gaps);

/// The resource that the access log names.
const GAPS: &str = "gaps";
const SCOPE: &str = "scope";
/// The most versions of the scope of one answer.
const SCOPE_VERSIONS_MAX: usize = 100;
/// How many gaps one call dismisses beside the first.
const MORE_IDS_MAX: usize = 999;
const LIST_GAPS: &str = comity_core::messages::rpc::Rpc::named("GapService/ListGaps").name;
/// How many gaps one message has.
const GAPS_PER_MESSAGE: usize = 200;

#[tonic::async_trait]
impl v1::gap_service_server::GapService for Gaps {
    type ListGapsStream = Answers<v1::ListGapsResponse>;

    async fn list_gaps(&self, request: Request<v1::ListGapsRequest>) -> Result<Response<Self::ListGapsStream>, Status> {
        let (caller, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(GAPS));
        let v1::ListGapsRequest { filter, page_size, page_token } = request.into_inner();
        let filter = convert::gap_filter(filter)?;
        let report = self.node.official_lists.gaps(&caller.peer.id, &filter).await.map_err(status::of)?;
        let key = |(gap, _): &(Gap, Option<String>)| {
            let kind = GapKind::ALL.iter().position(|kind| *kind == gap.kind);
            (kind, gap.entry.clone(), gap.subject.clone(), gap.what.clone(), gap.id.to_string())
        };
        let (gaps, next_page_token) = page(report.gaps, (page_size, &page_token), key)?;
        let gaps: Vec<v1::Gap> = gaps.into_iter().map(convert::gap).collect();
        let drafts = BTreeSet::from_iter(gaps.iter().map(|gap| &gap.drafted).filter(|id| !id.is_empty()));
        let drafts: Vec<AccessedResource> =
            drafts.into_iter().map(|id| AccessedResource::resource(id).by("name")).collect();
        // INVARIANT: whoever is shown a subject with its draft is logged under that draft.
        caller.record_shown(&self.node, LIST_GAPS, &scope, &drafts).await?;
        let mut answers: Vec<v1::ListGapsResponse> = gaps
            .chunks(GAPS_PER_MESSAGE)
            .map(|gaps| v1::ListGapsResponse { gaps: gaps.to_vec(), ..Default::default() })
            .collect();
        let (dismissed, idle_rules) = (report.dismissed as u64, report.idle_rules);
        answers.push(v1::ListGapsResponse { done: true, dismissed, idle_rules, next_page_token, gaps: Vec::new() });
        Ok(Response::new(within(caller.lifetime, iter(answers.into_iter().map(Ok)))))
    }

    async fn draft_gaps(
        &self,
        request: Request<v1::DraftGapsRequest>,
    ) -> Result<Response<v1::DraftGapsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(GAPS).by("drafts"));
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::DraftGapsRequest { filter, marking, together, replace, .. } = request.into_inner();
        let (filter, drafting) = (convert::gap_filter(filter)?, convert::drafting(&marking, together, replace)?);
        let shown = scope.clone();
        let author = caller.author();
        let draft = move |node: Arc<Node>, _| async move {
            let made = node.official_lists.draft_gaps(&author, &filter, &drafting).await.map_err(status::of)?;
            Ok(convert::gap_drafts(made, &shown))
        };
        let made = call.answer_once(draft).await?;
        let ids = made.drafts.iter().map(|draft| draft.approval.as_ref().map_or(&draft.proposal, |it| &it.id));
        let ids = ids.chain(made.approval.iter().chain(&made.ending).map(|approval| &approval.id));
        scope.touch_all(ids.filter(|id| !id.is_empty()).map(AccessedResource::resource));
        Ok(Response::new(made))
    }

    async fn dismiss_gap(&self, request: Request<v1::DismissGapRequest>) -> Result<Response<v1::GapJudgement>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::DismissGapRequest { id, more_ids, because, reopen, .. } = request.into_inner();
        if more_ids.len() > MORE_IDS_MAX {
            return Err(status::of(Violations::one("more_ids", FieldProblem::TooMany { max: MORE_IDS_MAX }).into()));
        }
        let more_ids = more_ids.iter().map(|id| parse("more_ids", id));
        let ids: Vec<GapId> = [parse("id", &id)].into_iter().chain(more_ids).collect::<Result<_, _>>()?;
        scope.touch_all(ids.iter().map(|id| AccessedResource::resource(id.to_string())));
        let judge = move |node: Arc<Node>, author| async move {
            let judged = node.official_lists.judge_gaps(&author, &ids, because, reopen).await.map_err(status::of)?;
            let mut judged = judged.into_iter().map(convert::gap_judgement);
            let first = judged.next().unwrap_or_default();
            Ok(v1::GapJudgement { more: judged.len() as u64, ..first })
        };
        Ok(Response::new(call.answer_once(judge).await?))
    }

    async fn list_dismissed_gaps(
        &self,
        request: Request<v1::ListDismissedGapsRequest>,
    ) -> Result<Response<v1::ListDismissedGapsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(GAPS).by("dismissed"));
        let v1::ListDismissedGapsRequest { page_size, page_token } = request.into_inner();
        let mut dismissed = self.node.official_lists.dismissed_gaps(&caller.peer.id).await.map_err(status::of)?;
        dismissed.reverse();
        let key = |judged: &GapJudged| (Reverse(judged.at), judged.gap.id.clone());
        let (dismissed, next_page_token) = page(dismissed, (page_size, &page_token), key)?;
        let dismissed = dismissed.into_iter().map(convert::gap_judgement).collect();
        Ok(Response::new(v1::ListDismissedGapsResponse { dismissed, next_page_token }))
    }

    async fn compare_measures(
        &self,
        request: Request<v1::CompareMeasuresRequest>,
    ) -> Result<Response<v1::CompareMeasuresResponse>, Status> {
        let (caller, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(GAPS).by("measures"));
        let v1::CompareMeasuresRequest { page_size, page_token } = request.into_inner();
        let measures = self.node.official_lists.compare_measures(&caller.peer.id).await.map_err(status::of)?;
        let key = |it: &ComparedMeasure| (it.entry.clone(), it.measure.id.clone());
        let (measures, next_page_token) = page(measures, (page_size, &page_token), key)?;
        let measures = measures.into_iter().map(convert::compared_measure).collect();
        Ok(Response::new(v1::CompareMeasuresResponse { measures, next_page_token }))
    }

    async fn get_scope(&self, request: Request<v1::GetScopeRequest>) -> Result<Response<v1::ScopeVersion>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(SCOPE));
        let v1::GetScopeRequest { version, preview, candidate, effective, programmes } = request.into_inner();
        let found = match version {
            0 => self.node.official_lists.scope().await,
            version => self.node.official_lists.scope_version(version).await.map(Some),
        };
        let found = found.map_err(status::of)?;
        let mut answer = found.as_ref().map(|version| convert::scope_version(version, !preview)).unwrap_or_default();
        if effective && let Some(version) = found {
            let (scope, _) = self.node.official_lists.without_reused_ids(version).await.map_err(status::of)?;
            answer.effective_document = canonical::to_vec(&scope);
        }
        if programmes {
            let counted = self.node.official_lists.programmes().await.map_err(status::of)?.into_iter();
            let to_wire = |(Programme { authority, code }, subjects)| v1::ScopeProgramme { authority, code, subjects };
            answer.programmes = counted.map(to_wire).collect();
        }
        if preview {
            let counted = self.node.official_lists.preview_scope(&candidate).await.map_err(status::of)?;
            answer.preview = Some(convert::scope_preview(counted));
        }
        Ok(Response::new(answer))
    }

    async fn apply_scope(&self, request: Request<v1::ApplyScopeRequest>) -> Result<Response<v1::ScopeVersion>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(SCOPE));
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::ApplyScopeRequest { document, replaces, .. } = request.into_inner();
        let apply = move |node: Arc<Node>, author| async move {
            let applied = node.official_lists.apply_scope(&author, &document, replaces).await.map_err(status::of)?;
            Ok(convert::scope_version(&applied, true))
        };
        Ok(Response::new(call.answer_once(apply).await?))
    }

    async fn list_scope_versions(
        &self,
        request: Request<v1::ListScopeVersionsRequest>,
    ) -> Result<Response<v1::ListScopeVersionsResponse>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(SCOPE).by("versions"));
        let v1::ListScopeVersionsRequest { before, page_size, page_token } = request.into_inner();
        let size = convert::limit("page_size", page_size, SCOPE_VERSIONS_MAX, SCOPE_VERSIONS_MAX)?;
        let before = Some(position(&page_token, before)?).filter(|before| *before > 0);
        let found = self.node.official_lists.scope_versions(before, size).await.map_err(status::of)?;
        let next_page_token = match found.last() {
            Some(last) if found.len() >= size => last.version.to_string(),
            _ => String::new(),
        };
        Ok(Response::new(v1::ListScopeVersionsResponse {
            versions: found.iter().map(|version| convert::scope_version(version, false)).collect(),
            next_page_token,
        }))
    }
}
