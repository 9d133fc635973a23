//! `AuditService`.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use comity_app::{AccessExport, AccessWatch, LOG_RESOURCE, LogCheck, LogReader, Node, ReadLeaf, WatchRange};
use comity_core::audit::access::review::{REPORT_PREFIX, REVIEW, Review, SignOff};
use comity_core::audit::access::{AccessedResource, Outcome};
use comity_core::list::{CaseId, EntryId};
use comity_core::values::canonical::Hex32;
use comity_core::{Cause, FieldProblem, MemberId, RecordId, Role, SpiffeId};
use comity_proto::v1;
use comity_store::audit::access_log::{AccessFilter, ActionFilter};
use comity_store::audit::witness::Conflict;
use futures::stream::{iter, once, try_unfold};
use futures::{StreamExt as _, TryStreamExt as _};
use tonic::{Request, Response, Status};

use crate::caller::{AccessScope, context};
use crate::convert::{self, parse, parse_optional};
use crate::idempotency::Repeatable;
use crate::paging::{page, position};
use crate::services::chunks::{Answers, chunks, whole_within, within};
use crate::services::service::service;
use crate::table::RPCS;
use crate::typed_id::is_id;
use crate::{status, witnessing};

service!(Audits);

/// The most contradictions of one answer.
const CONFLICTS_MAX: usize = 1_000;
/// The most leaves of one answer.
const LEAVES_MAX: usize = 1_000;
/// No action or resource in the log is longer, in bytes.
const WORDS_MAX_BYTES: usize = 512;

fn outcome(text: &str) -> Result<Option<Outcome>, Status> {
    match text {
        "" => Ok(None),
        "allowed" => Ok(Some(Outcome::Allowed)),
        "denied" => Ok(Some(Outcome::Denied)),
        "failed" => Ok(Some(Outcome::Failed)),
        "withheld" => Ok(Some(Outcome::Withheld)),
        _ => Err(status::field(
            "filter.outcome",
            Cause::Choice.explained("expected allowed, denied, failed or withheld"),
        )),
    }
}

/// The filter as text, for the access record of this search. That stays for ever, so it gets no typed name.
fn words(filter: &v1::AccessRecordFilter) -> String {
    fn only_if(is_id: bool, text: &str) -> &str {
        if is_id || text.is_empty() { text } else { "…" }
    }
    let call = filter.action.strip_prefix(comity_core::audit::access::BEGIN_PREFIX).unwrap_or(&filter.action);
    let is_call = RPCS.iter().any(|rpc| rpc.name.starts_with(call.trim_end_matches('*')));
    let texts = [
        ("person", only_if(filter.who.parse::<SpiffeId>().is_ok(), &filter.who)),
        ("role", only_if(filter.role.parse::<Role>().is_ok(), &filter.role)),
        ("partner", only_if(filter.member.parse::<MemberId>().is_ok(), &filter.member)),
        ("record", only_if(is_id(&filter.resource), &filter.resource)),
        ("action", only_if(is_call, &filter.action)),
        ("outcome", only_if(outcome(&filter.outcome).is_ok(), &filter.outcome)),
    ];
    let mut words: Vec<String> =
        texts.iter().filter(|(_, text)| !text.is_empty()).map(|(name, text)| format!("{name}={text}")).collect();
    for (name, at) in [("since", filter.since), ("until", filter.until)] {
        if let Ok(Some(at)) = convert::from_time(name, at) {
            words.push(format!("{name}={at}"));
        }
    }
    words.join(" ")
}

fn text(field: &str, text: String) -> Result<Option<String>, Status> {
    if text.len() > WORDS_MAX_BYTES {
        let problem = format!("has {} bytes: nothing in the log has more than {WORDS_MAX_BYTES} there", text.len());
        return Err(status::field(field, FieldProblem::TooLong { max: WORDS_MAX_BYTES }.explained(problem)));
    }
    Ok(Some(text).filter(|text| !text.is_empty()))
}

/// Which leaves are wanted, each once and in order.
fn leaves(one: Option<u64>, several: Vec<u64>) -> Result<Vec<u64>, Status> {
    if several.len() > LEAVES_MAX {
        return Err(status::field(
            "leaves",
            FieldProblem::TooMany { max: LEAVES_MAX }
                .explained(format!("has {}: expected at most {LEAVES_MAX}", several.len())),
        ));
    }
    if one.is_some() && !several.is_empty() {
        return Err(status::field(
            "leaf",
            FieldProblem::NotAllowed.explained("cannot be combined with others: name all of them in leaves"),
        ));
    }
    Ok(one.into_iter().chain(several).collect::<BTreeSet<_>>().into_iter().collect())
}

/// Notes the filter for the access record, even if it is invalid, and then parses it.
fn filter(asked: Option<v1::AccessRecordFilter>, scope: &AccessScope) -> Result<(AccessFilter, String), Status> {
    let asked = asked.unwrap_or_default();
    let words = words(&asked);
    let looked = AccessedResource::resource(LOG_RESOURCE);
    scope.touch(if words.is_empty() { looked } else { looked.by(words.as_str()) });
    let filter = AccessFilter {
        who: parse_optional::<SpiffeId>("filter.who", &asked.who)?,
        role: parse_optional::<Role>("filter.role", &asked.role)?,
        member: parse_optional::<MemberId>("filter.member", &asked.member)?,
        action: text("filter.action", asked.action)?.map(|action| ActionFilter::from(action.as_str())),
        outcome: outcome(&asked.outcome)?,
        resource: text("filter.resource", asked.resource)?,
        since: convert::from_time("filter.since", asked.since)?,
        until: convert::from_time("filter.until", asked.until)?,
    };
    Ok((filter, words))
}

fn review(asked: Option<v1::Review>) -> Result<Review, Status> {
    let required = |field| status::field(field, FieldProblem::Required);
    let asked = asked.ok_or_else(|| required("review"))?;
    Ok(Review {
        since: convert::from_time("review.since", asked.since)?,
        until: convert::from_time("review.until", asked.until)?.ok_or_else(|| required("review.until"))?,
        root: parse("review.root", &asked.root)?,
        report_sha256: parse("review.report_sha256", &asked.report_sha256)?,
        origin: asked.origin,
        size: asked.size,
        unread_archives: asked.unread_archives,
    })
}

fn sign_off(SignOff { leaf, who, at, review }: SignOff) -> v1::SignOff {
    let review = v1::Review {
        since: review.since.and_then(convert::time),
        until: convert::time(review.until),
        origin: review.origin,
        size: review.size,
        unread_archives: review.unread_archives,
        root: review.root.to_string(),
        report_sha256: review.report_sha256.to_string(),
    };
    v1::SignOff { leaf, who: who.to_string(), time: convert::time(at), review: Some(review) }
}

#[tonic::async_trait]
impl v1::audit_service_server::AuditService for Audits {
    async fn sign_off_review(
        &self,
        request: Request<v1::SignOffReviewRequest>,
    ) -> Result<Response<v1::SignOff>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        scope.touch(AccessedResource::resource(REVIEW));
        let review = review(request.into_inner().review)?;
        let connection = (caller.remote.to_string(), caller.peer.logged.touched_key());
        let sign = move |node: Arc<Node>, who| async move {
            node.access_log.sign_off(&who, connection, review).await.map(sign_off).map_err(status::of)
        };
        call.answer_once(sign).await.map(Response::new)
    }

    async fn log_readers_report(
        &self,
        request: Request<v1::LogReadersReportRequest>,
    ) -> Result<Response<v1::LogReadersReportResponse>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let record: RecordId = parse("record", &request.get_ref().record)?;
        scope.touch(AccessedResource::record(record, None));
        let sha256: Hex32 = parse("report_sha256", &request.get_ref().report_sha256)?;
        scope.touch(AccessedResource::resource(format!("{REPORT_PREFIX}{sha256}")));
        let log = move |node: Arc<Node>, _| async move {
            let leaf = node.access_log.log_readers_report(record, sha256).await.map_err(status::of)?;
            Ok(v1::LogReadersReportResponse { leaf })
        };
        call.answer_once(log).await.map(Response::new)
    }

    async fn get_last_sign_off(
        &self,
        request: Request<v1::GetLastSignOffRequest>,
    ) -> Result<Response<v1::GetLastSignOffResponse>, Status> {
        context(&request)?.1.touch(AccessedResource::resource(REVIEW));
        let last = self.node.access_log.last_sign_off().await.map_err(status::of)?;
        Ok(Response::new(v1::GetLastSignOffResponse { sign_off: last.map(sign_off) }))
    }

    async fn get_audited_ballots(
        &self,
        request: Request<v1::GetAuditedBallotsRequest>,
    ) -> Result<Response<v1::GetAuditedBallotsResponse>, Status> {
        context(&request)?.1.touch(AccessedResource::resource(LOG_RESOURCE));
        let ids = self.node.ballots.reader.audited_ids(&request.get_ref().id);
        let is_case = request.get_ref().id.parse::<EntryId>().is_ok();
        let mut answer = v1::GetAuditedBallotsResponse::default();
        for id in ids.map_err(|error| status::with_field_name(error, "ballot", "id"))? {
            match id {
                CaseId::Ballot(ballot) => answer.ballots.push(ballot.to_string()),
                CaseId::Proposal(proposal) if !is_case => answer.proposal = proposal.to_string(),
                CaseId::Proposal(_) | CaseId::Entry(_) => answer.case_ids.push(id.to_string()),
            }
        }
        Ok(Response::new(answer))
    }

    async fn list_audited_titles(
        &self,
        request: Request<v1::ListTitlesRequest>,
    ) -> Result<Response<v1::ListTitlesResponse>, Status> {
        crate::services::titles::list(&self.node, request).await
    }

    async fn list_access_records(
        &self,
        request: Request<v1::ListAccessRecordsRequest>,
    ) -> Result<Response<v1::ListAccessRecordsResponse>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        let (filter, _) = filter(request.filter, &scope)?;
        let size = convert::page_size(request.page_size)?;
        let before = parse_optional::<u64>("page_token", &request.page_token)?;
        let (found, more) = self.node.access_log.access_records(&filter, before, size).await.map_err(status::of)?;
        let next_page_token = more.map(|before| before.to_string()).unwrap_or_default();
        let records = found.into_iter().map(|(leaf, record)| convert::access_record(leaf, record)).collect();
        Ok(Response::new(v1::ListAccessRecordsResponse {
            records,
            next_page_token,
            loss_time: self.node.access_log.loss_after(filter.since).await.map_err(status::of)?.and_then(convert::time),
            archived: self.node.access_log.unsearched_before(&filter).await.map_err(status::of)?,
        }))
    }

    type WatchAccessRecordsStream = Answers<v1::WatchAccessRecordsResponse>;

    async fn watch_access_records(
        &self,
        request: Request<v1::WatchAccessRecordsRequest>,
    ) -> Result<Response<Self::WatchAccessRecordsStream>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::WatchAccessRecordsRequest { filter: asked, from, follow, only_new } = request.into_inner();
        let (filter, looked_for) = filter(asked, &scope)?;
        let reader = LogReader {
            who: caller.peer.id.clone(),
            from: caller.remote.to_string(),
            request_id: caller.request_id.clone(),
            looked_for,
        };
        let loss_time =
            self.node.access_log.loss_after(filter.since).await.map_err(status::of)?.and_then(convert::time);
        let reach = WatchRange { from, follow, only_new };
        let watch = self.node.access_log.watch_access_log(reader, filter, reach).await.map_err(status::of)?;
        let (next, archived) = (watch.position(), watch.archived());
        let log = self.node.access_log.access_log_origin();
        let begins = v1::WatchAccessRecordsResponse { next, archived, log, loss_time, ..Default::default() };
        let answers = try_unfold(Some(watch), |watch: Option<AccessWatch>| async move {
            let Some(mut watch) = watch else { return Ok(None) };
            let Some(batch) = watch.next().await? else {
                let (next, done) = (watch.position(), watch.is_done());
                return Ok(Some((v1::WatchAccessRecordsResponse { next, done, ..Default::default() }, None)));
            };
            let records = batch.records.into_iter().map(|(leaf, record)| convert::access_record(leaf, record));
            let answer =
                v1::WatchAccessRecordsResponse { records: records.collect(), next: batch.next, ..Default::default() };
            Ok(Some((answer, Some(watch))))
        });
        let answers = once(async { Ok(begins) }).chain(answers.map_err(status::of));
        Ok(Response::new(within(caller.lifetime, answers)))
    }

    async fn read_access_leaves(
        &self,
        request: Request<v1::ReadAccessLeavesRequest>,
    ) -> Result<Response<v1::ReadAccessLeavesResponse>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(LOG_RESOURCE));
        let v1::ReadAccessLeavesRequest { first, limit } = request.into_inner();
        let limit = convert::limit("limit", limit, LEAVES_MAX, LEAVES_MAX)?;
        let found = self.node.access_log.access_leaves(first, limit).await.map_err(status::of)?;
        let leaves = found
            .into_iter()
            .map(|(leaf, read)| match read {
                ReadLeaf::Here(l) => v1::AccessLeaf {
                    leaf,
                    salt: l.salt.0.to_vec(),
                    record: l.record,
                    annex: l.annex,
                    ..Default::default()
                },
                ReadLeaf::Archived(hash) => {
                    v1::AccessLeaf { leaf, archived_hash: hash.0.to_vec(), ..Default::default() }
                }
            })
            .collect();
        Ok(Response::new(v1::ReadAccessLeavesResponse { leaves }))
    }

    async fn list_archived_segments(
        &self,
        request: Request<v1::ListArchivedSegmentsRequest>,
    ) -> Result<Response<v1::ListArchivedSegmentsResponse>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(LOG_RESOURCE).by("archives"));
        let v1::ListArchivedSegmentsRequest { from, page_size, page_token } = request.into_inner();
        let found = self.node.access_log.archived_segments(position(&page_token, from)?).await.map_err(status::of)?;
        let (found, _) = page(found, (page_size, ""), |view| view.segment.end)?;
        // Only an empty page is known to be the last, because large files make pages shorter.
        let next_page_token = found.last().map(|last| last.segment.end.to_string()).unwrap_or_default();
        let segments = found.into_iter().map(|view| convert::segment(view.segment, view.is_there)).collect();
        Ok(Response::new(v1::ListArchivedSegmentsResponse { segments, next_page_token }))
    }

    async fn list_witness_conflicts(
        &self,
        request: Request<v1::ListWitnessConflictsRequest>,
    ) -> Result<Response<v1::ListWitnessConflictsResponse>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource("witness-conflicts"));
        let v1::ListWitnessConflictsRequest { page_size, page_token } = request.into_inner();
        let found = self.node.witness.witness_conflicts(CONFLICTS_MAX).await.map_err(status::of)?;
        let key = |conflict: &Conflict| {
            let offered = Hex32(comity_core::sha256(&conflict.offered.to_bytes()));
            (Reverse(conflict.at), conflict.member, offered)
        };
        let (found, next_page_token) = page(found, (page_size, &page_token), key)?;
        let conflicts = found.into_iter().map(|conflict| v1::WitnessConflict {
            member: conflict.member.to_string(),
            why: conflict.why,
            known: conflict.known.to_bytes(),
            offered: conflict.offered.to_bytes(),
            time: convert::time(conflict.at),
        });
        Ok(Response::new(v1::ListWitnessConflictsResponse { conflicts: conflicts.collect(), next_page_token }))
    }

    async fn get_access_checkpoint(
        &self,
        request: Request<v1::GetAccessCheckpointRequest>,
    ) -> Result<Response<v1::AccessCheckpoint>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(LOG_RESOURCE));
        let mut note = witnessing::offer_head_with_timeout(&self.node).await.map_err(status::of)?;
        let witnessed = self.node.access_log.witnessed_checkpoint().await.map_err(status::of)?;
        // Another round may have ended since. A head behind the cosigned checkpoint would tell the caller that leaves were removed.
        if witnessed.as_ref().is_some_and(|witnessed| witnessed.checkpoint.size > note.checkpoint.size) {
            note = self.node.access_log.access_checkpoint().await.map_err(status::of)?;
        }
        let witnessed = witnessed.map(|note| note.to_bytes()).unwrap_or_default();
        Ok(Response::new(v1::AccessCheckpoint { note: note.to_bytes(), witnessed }))
    }

    type CheckAccessLogStream = Answers<v1::CheckAccessLogResponse>;

    async fn check_access_log(
        &self,
        request: Request<v1::CheckAccessLogRequest>,
    ) -> Result<Response<Self::CheckAccessLogStream>, Status> {
        let (caller, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(LOG_RESOURCE).by("check"));
        let answers = self.node.access_log.check_access_log().map_ok(|LogCheck { checked, size, faults }| {
            let done = faults.is_some();
            v1::CheckAccessLogResponse { checked, size, faults: faults.unwrap_or_default(), done }
        });
        Ok(Response::new(within(caller.lifetime, answers.map_err(status::of))))
    }

    type ExportAccessLogStream = Answers<v1::ExportAccessLogResponse>;

    async fn export_access_log(
        &self,
        request: Request<v1::ExportAccessLogRequest>,
    ) -> Result<Response<Self::ExportAccessLogStream>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        let leaves = leaves(request.leaf, request.leaves)?;
        let asked = AccessExport {
            since: convert::from_time("since", request.since)?,
            until: convert::from_time("until", request.until)?,
            party: parse_optional::<MemberId>("party", &request.party)?,
            leaves,
            stretch: None,
            older: request.older,
        };
        if !asked.leaves.is_empty() && (asked.since.is_some() || asked.until.is_some() || asked.party.is_some()) {
            return Err(status::field(
                "leaf",
                FieldProblem::NotAllowed.explained("cannot be combined with since, until or party"),
            ));
        }
        // Noted first, so that the attempt is recorded even if nothing matches.
        scope.touch(AccessedResource::resource("access-log").by(asked.to_string()));
        // Try to get the newest leaves cosigned. Unreachable witnesses delay this by one timeout at most.
        witnessing::offer_head_with_timeout(&self.node).await.map_err(status::of)?;
        let (archived, pieces) = self.node.access_log.export_access_log(asked).await.map_err(status::of)?;
        let begins = iter((archived > 0).then(|| Ok(v1::ExportAccessLogResponse { archived, ..Default::default() })));
        let answers = chunks(pieces).map_ok(|chunk| v1::ExportAccessLogResponse { chunk, ..Default::default() });
        Ok(Response::new(whole_within(caller.lifetime, begins.chain(answers))))
    }
}
