//! `MatchService`.

use std::cmp::Reverse;
use std::sync::Arc;

use comity_app::{MatchDecided, MatchedSubject, MixedText, NamedCandidate, Node};
use comity_core::FieldProblem;
use comity_core::audit::access::AccessedResource;
use comity_core::official::same_subject::{Candidate, DECISION_SET_MAX, Decision, PairOutcome};
use comity_core::official::scope::Scope;
use comity_core::subjects::subject::SourceRecord;
use comity_names::NameSearch;
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::{AccessScope, context};
use crate::convert::{self, parse};
use crate::idempotency::Repeatable;
use crate::paging::{clamp_page_size, page};
use crate::services::service::service;
use crate::status;

service!(Matches);

/// The default number of candidates in an answer.
const CANDIDATES: usize = 100;

fn decision(decided: MatchDecided) -> v1::MatchDecision {
    let Decision { a, b, is_same, because } = decided.decision;
    v1::MatchDecision {
        a: a.to_string(),
        b: b.to_string(),
        is_same,
        because,
        author: decided.author.to_string(),
        time: convert::time(decided.at),
        withdrawn: Vec::new(),
    }
}

fn pair_result((outcome, [name_a, name_b]): (PairOutcome, [String; 2])) -> v1::MatchPairResult {
    const CONTRADICTED_MAX: usize = 5;
    let (outcome, contradicted) = match outcome {
        PairOutcome::New => (v1::MatchPairOutcome::New, Vec::new()),
        PairOutcome::AlreadyDecided => (v1::MatchPairOutcome::AlreadyDecided, Vec::new()),
        PairOutcome::Duplicate => (v1::MatchPairOutcome::Duplicate, Vec::new()),
        PairOutcome::OneRecord => (v1::MatchPairOutcome::OneRecord, Vec::new()),
        PairOutcome::NotImported => (v1::MatchPairOutcome::NotImported, Vec::new()),
        PairOutcome::Contradicts(decisions) => (v1::MatchPairOutcome::Contradicts, decisions),
        PairOutcome::JoinsEntries => (v1::MatchPairOutcome::JoinsEntries, Vec::new()),
    };
    let pair = |it: &Decision| v1::MatchPair { a: it.a.to_string(), b: it.b.to_string(), is_same: it.is_same };
    let contradicts = contradicted.iter().take(CONTRADICTED_MAX).map(pair).collect();
    v1::MatchPairResult { outcome: outcome.into(), name_a, name_b, contradicts }
}

#[tonic::async_trait]
impl v1::match_service_server::MatchService for Matches {
    async fn list_candidates(
        &self,
        request: Request<v1::ListCandidatesRequest>,
    ) -> Result<Response<v1::ListCandidatesResponse>, Status> {
        let (_, scope) = context(&request)?;
        let v1::ListCandidatesRequest { limit, all, page_size, page_token } = request.into_inner();
        let paged = page_size != 0 || !page_token.is_empty();
        let most = if paged { i32::MAX as usize } else { CANDIDATES };
        let limit = convert::limit("limit", limit, most, i32::MAX as usize)?;
        scope.touch(AccessedResource::resource("official-lists").by("candidates"));
        let found = self.node.official_lists.match_candidates(all, limit).await.map_err(status::of)?;
        let key = |found: &NamedCandidate| {
            let Candidate { a, b, score, .. } = &found.candidate;
            (Reverse(*score), a.clone(), b.clone())
        };
        let (candidates, next_page_token) = page(found, (page_size, &page_token), key)?;
        let candidates = candidates.into_iter().map(convert::candidate).collect();
        Ok(Response::new(v1::ListCandidatesResponse { candidates, next_page_token }))
    }

    async fn get_subject(
        &self,
        request: Request<v1::GetSubjectRequest>,
    ) -> Result<Response<v1::MatchedSubject>, Status> {
        let (_, scope) = context(&request)?;
        let record: SourceRecord = parse("record", &request.into_inner().record)?;
        scope.touch(AccessedResource::resource(record.to_string()));
        let found = self.node.official_lists.matched_subject(&record).await.map_err(status::of)?;
        Ok(Response::new(convert::matched_subject(&found)))
    }

    async fn list_subjects(
        &self,
        request: Request<v1::ListSubjectsRequest>,
    ) -> Result<Response<v1::ListSubjectsResponse>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource("official-lists").by("subjects"));
        let v1::ListSubjectsRequest { name, page_size, page_token } = request.into_inner();
        convert::page_size(page_size)?;
        let sought = NameSearch::new(&name)
            .ok_or_else(|| status::field("name", FieldProblem::Empty.explained("expected a name, or a part of one")))?;
        let found = self.node.official_lists.search_subjects(sought).await.map_err(status::of)?;
        let key = |found: &MatchedSubject| {
            (found.group.name().to_lowercase(), found.group.records().next().map(ToString::to_string))
        };
        let (subjects, next_page_token) = page(found, (page_size, &page_token), key)?;
        let subjects = subjects.iter().map(convert::matched_subject).collect();
        Ok(Response::new(v1::ListSubjectsResponse { subjects, next_page_token }))
    }

    async fn screen_name(
        &self,
        request: Request<v1::ScreenNameRequest>,
    ) -> Result<Response<v1::ScreenNameResponse>, Status> {
        let (_, scope) = context(&request)?;
        // The hits are not logged, because they would show the name.
        scope.touch(AccessedResource::resource("official-lists").by("subjects"));
        let (customer, unread) = convert::screening::customer(request.into_inner())?;
        let found = self.node.official_lists.screen(customer).await.map_err(status::of)?;
        Ok(Response::new(convert::screening::screening_response(found, unread)))
    }

    async fn decide_match(
        &self,
        request: Request<v1::DecideMatchRequest>,
    ) -> Result<Response<v1::MatchDecision>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::DecideMatchRequest { a, b, is_same, because, anyway, .. } = request.into_inner();
        let (a, b): (SourceRecord, SourceRecord) = (parse("a", &a)?, parse("b", &b)?);
        scope.touch_all([&a, &b].map(|record| AccessedResource::resource(record.to_string())));
        let decide = move |node: Arc<Node>, author| async move {
            let decided = node.official_lists.decide_match(&author, Decision { a, b, is_same, because }, anyway).await;
            let (decided, withdrawn) = decided.map_err(status::of)?;
            Ok(v1::MatchDecision { withdrawn: withdrawn.into_iter().map(decision).collect(), ..decision(decided) })
        };
        Ok(Response::new(call.answer_once(decide).await?))
    }

    async fn decide_matches(
        &self,
        request: Request<v1::DecideMatchesRequest>,
    ) -> Result<Response<v1::DecideMatchesResponse>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::DecideMatchesRequest { pairs, because, dry_run, .. } = request.into_inner();
        // Checked before the reason is copied for each pair.
        if pairs.len() > DECISION_SET_MAX {
            return Err(status::field("pairs", FieldProblem::TooMany { max: DECISION_SET_MAX }));
        }
        if because.chars().count() > Scope::BECAUSE_MAX_CHARS {
            return Err(status::field("because", FieldProblem::empty_or_too_long(&because, Scope::BECAUSE_MAX_CHARS)));
        }
        let mut decisions = Vec::with_capacity(pairs.len());
        for v1::MatchPair { a, b, is_same } in pairs {
            decisions.push(Decision {
                a: parse("pairs.a", &a)?,
                b: parse("pairs.b", &b)?,
                is_same,
                because: because.clone(),
            });
        }
        if dry_run {
            scope.touch(AccessedResource::resource("official-lists").by("candidates"));
        } else if 2 * decisions.len() <= AccessScope::MAX_TOUCHED {
            let records = decisions.iter().flat_map(|decision| [&decision.a, &decision.b]);
            scope.touch_all(records.map(|record| AccessedResource::resource(record.to_string())));
        } else {
            // The access log has no room for each record, but for each pair.
            scope.touch_all(decisions.iter().map(|it| AccessedResource::resource(format!("{}={}", it.a, it.b))));
        }
        let decide = move |node: Arc<Node>, author| async move {
            let results = node.official_lists.decide_matches(&author, decisions, dry_run).await.map_err(status::of)?;
            Ok(v1::DecideMatchesResponse { results: results.into_iter().map(pair_result).collect() })
        };
        Ok(Response::new(call.answer_once(decide).await?))
    }

    async fn list_mixed_texts(
        &self,
        request: Request<v1::ListMixedTextsRequest>,
    ) -> Result<Response<v1::ListMixedTextsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListMixedTextsRequest { page_size, page_token, about } = request.into_inner();
        let found =
            self.node.official_lists.mixed_texts(&caller.peer.id, convert::parse_optional("about", &about)?).await;
        let (found, next_page_token) =
            page(found.map_err(status::of)?, (clamp_page_size(page_size), &page_token), |it: &MixedText| {
                it.id.clone()
            })?;
        scope.touch_all(found.iter().map(|it| AccessedResource::resource(it.id.to_string())));
        let text = |MixedText { id, name, records }| v1::MixedText {
            id: id.to_string(),
            name,
            records: records.iter().map(ToString::to_string).collect(),
        };
        Ok(Response::new(v1::ListMixedTextsResponse { texts: found.into_iter().map(text).collect(), next_page_token }))
    }

    async fn list_match_decisions(
        &self,
        request: Request<v1::ListMatchDecisionsRequest>,
    ) -> Result<Response<v1::ListMatchDecisionsResponse>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource("official-lists").by("decisions"));
        let v1::ListMatchDecisionsRequest { page_size, page_token } = request.into_inner();
        let found = self.node.official_lists.match_decisions().await.map_err(status::of)?;
        let key = |found: &MatchDecided| (Reverse(found.at), found.decision.a.clone(), found.decision.b.clone());
        let (decisions, next_page_token) = page(found.into_iter().rev().collect(), (page_size, &page_token), key)?;
        let decisions = decisions.into_iter().map(decision).collect();
        Ok(Response::new(v1::ListMatchDecisionsResponse { decisions, next_page_token }))
    }
}
