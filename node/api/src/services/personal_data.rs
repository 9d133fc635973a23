//! `PersonalDataService`.

use std::collections::BTreeSet;

use comity_app::{ErasuresPreview, ExportedRecord, ExportedVersion, PersonalDataHit};
use comity_core::approvals::action::BulkErasure;
use comity_core::approvals::approval::ApprovalId;
use comity_core::audit::access::AccessedResource;
use comity_core::personal_data::holdings::{Ended, NotSearched, inventory};
use comity_core::sharing::release::ReleaseLevel;
use comity_core::values::canonical;
use comity_core::{FieldProblem, RecordId};
use comity_names::{Fit, NameSearch};
use comity_proto::v1;
use prost::Message as _;
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::{AccessScope, context};
use crate::convert::{self, parse};
use crate::idempotency::Repeatable;
use crate::services::records::record_id;
use crate::services::service::service;
use crate::{paging, status};

/// How many further records one export may ask for, and the size of an answer at which no more are added.
const MORE_EXPORTS_MAX: usize = 100;
const MORE_EXPORTS_BYTES: usize = 1_000_000;

service!(PersonalData);

#[tonic::async_trait]
impl v1::personal_data_service_server::PersonalDataService for PersonalData {
    async fn search_person(
        &self,
        request: Request<v1::SearchPersonRequest>,
    ) -> Result<Response<v1::SearchPersonResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::SearchPersonRequest { name, page_size, page_token, names_only } = request.into_inner();
        scope.touch_all((!names_only).then(|| AccessedResource::resource("personal-data")));
        convert::page_size(page_size)?;
        let name = NameSearch::new(&name).filter(|_| name.contains(char::is_alphanumeric));
        let name = name.ok_or_else(|| status::field("name", FieldProblem::Empty.explained("expected a name")))?;
        let person = &caller.peer.id;
        let held = match names_only {
            true => self.node.named_work(person, name).await,
            false => self.node.holdings(person, name).await,
        };
        let held = held.map_err(status::of)?;
        let (total, wanted) = (held.found.len() as u64, (paging::clamp_page_size(page_size), page_token.as_str()));
        let (page, next_page_token) = paging::page(held.found, wanted, PersonalDataHit::key)?;
        scope.touch_all(page.iter().map(|it| AccessedResource::resource(&it.id).by("title")));
        let mut not_searched = inventory::not_searched();
        if self.node.records.visibility.misses_damaged(&caller.peer.id).await.map_err(status::of)? {
            not_searched.insert(0, NotSearched::Damaged);
        }
        if !names_only {
            let count = self.node.recalls.count_unsearched_copies(person).await.map_err(status::of)?;
            not_searched.extend((count > 0).then_some(NotSearched::RetainedCopies { count }));
        }
        Ok(Response::new(v1::SearchPersonResponse {
            holdings: page.into_iter().map(holding).collect(),
            next_page_token,
            total,
            searched: convert::cautions(held.searched),
            not_searched: convert::cautions(not_searched),
        }))
    }

    async fn preview_erasure(
        &self,
        request: Request<v1::PreviewErasureRequest>,
    ) -> Result<Response<v1::PreviewErasureResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::PreviewErasureRequest { record, more_records } = request.into_inner();
        let record = record_id("record", &record, &scope)?;
        if !more_records.is_empty() {
            let mut records = parse_record_ids("more_records", &more_records, &scope)?;
            records.insert(record);
            let preview = self.node.approvals.preview_erasures(&caller.peer.id, &records).await.map_err(status::of)?;
            return Ok(Response::new(preview_of_many(preview)));
        }
        let preview = self.node.approvals.preview_erasure(&caller.peer.id, record).await.map_err(status::of)?;
        Ok(Response::new(v1::PreviewErasureResponse {
            is_erased: preview.is_erased,
            obstacles: convert::cautions(preview.obstacles),
            remains: convert::cautions(preview.remains),
            banner: preview.marking.to_string(),
            records: Vec::new(),
        }))
    }

    async fn erase_record(&self, request: Request<v1::EraseRecordRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::EraseRecordRequest { record, reason, overrule, .. } = request.into_inner();
        let record = record_id("record", &record, &scope)?;
        let overruled = overrule.iter().map(|party| parse("overrule", party)).collect::<Result<_, _>>()?;
        let ask = self.node.recalls.request_erasure(&caller.peer.id, record, reason, overruled);
        let asked = call.request_once(ask).await.map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn erase_records(&self, request: Request<v1::EraseRecordsRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::EraseRecordsRequest { records, reason, .. } = request.into_inner();
        let records = parse_record_ids("records", &records, &scope)?;
        let ask = self.node.recalls.request_erasures(&caller.peer.id, &records, reason);
        let asked = call.request_once(ask).await.map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn erase_review_reasons(
        &self,
        request: Request<v1::EraseReviewReasonsRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::EraseReviewReasonsRequest { approval, reason, .. } = request.into_inner();
        let review: ApprovalId = parse("approval", &approval)?;
        let ask = self.node.approvals.request_erasure_of_reasons(&caller.peer.id, review.as_str(), reason);
        Ok(pending(call.request_once(ask).await.map_err(status::of)?, &scope))
    }

    async fn export_record(
        &self,
        request: Request<v1::ExportRecordRequest>,
    ) -> Result<Response<v1::ExportRecordResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ExportRecordRequest { record, with_sources, page_token, more_records } = request.into_inner();
        let record = record_id("record", &record, &scope)?;
        if more_records.len() > MORE_EXPORTS_MAX {
            return Err(status::field("more_records", FieldProblem::TooMany { max: MORE_EXPORTS_MAX }));
        }
        let more_records: Vec<RecordId> =
            more_records.iter().map(|id| parse("more_records", id)).collect::<Result<_, _>>()?;
        let first = if page_token.is_empty() { 0 } else { page_token.parse().map_err(|_| paging::unknown_token())? };
        let export = |record, first| self.node.recalls.export_record(&caller.peer.id, record, first, with_sources);
        let mut answer = export_answer(record, export(record, first).await.map_err(status::of)?, with_sources, &scope);
        for record in more_records {
            if !answer.next_page_token.is_empty() || answer.encoded_len() > MORE_EXPORTS_BYTES {
                break;
            }
            // The caller asks for this one by itself next, and is then told what is wrong with it.
            let Some(whole) = export(record, 0).await.ok().filter(|it| it.next.is_none()) else { break };
            answer.more.push(export_answer(record, whole, with_sources, &scope));
        }
        Ok(Response::new(answer))
    }
}

/// Logs the versions as read.
fn export_answer(
    record: RecordId,
    exported: ExportedRecord,
    with_sources: bool,
    scope: &AccessScope,
) -> v1::ExportRecordResponse {
    let view = if with_sources { ReleaseLevel::ReadSources } else { ReleaseLevel::Read };
    scope.touch_all(
        exported.versions.iter().map(|it| AccessedResource::record(record, Some(it.version)).by(view.as_str())),
    );
    v1::ExportRecordResponse {
        kind: exported.kind.to_string(),
        versions: exported.versions.into_iter().map(exported_version).collect(),
        next_page_token: exported.next.map(|number| number.to_string()).unwrap_or_default(),
        is_tabled: exported.is_tabled,
        may_be_incomplete: exported.may_have_more_receivers,
        authorities: exported.authorities.iter().map(ToString::to_string).collect(),
        marking: canonical::to_vec(&exported.marking),
        more: Vec::new(),
    }
}

fn parse_record_ids(field: &'static str, ids: &[String], scope: &AccessScope) -> Result<BTreeSet<RecordId>, Status> {
    if ids.len() > BulkErasure::RECORDS_MAX {
        return Err(status::field(field, FieldProblem::TooMany { max: BulkErasure::RECORDS_MAX }));
    }
    ids.iter().map(|id| record_id(field, id, scope)).collect()
}

fn preview_of_many(preview: ErasuresPreview) -> v1::PreviewErasureResponse {
    let records = preview.records.into_iter().map(|(planned, obstacles)| v1::PlannedErasure {
        record: planned.record.to_string(),
        obstacles: convert::cautions(obstacles),
        parties: planned.parties.iter().map(ToString::to_string).collect(),
        authorities: planned.authorities.iter().map(ToString::to_string).collect(),
        is_stopped: planned.is_stopped,
        stop: planned.stop.map(|stop| stop.to_string()).unwrap_or_default(),
    });
    v1::PreviewErasureResponse {
        records: records.collect(),
        remains: convert::cautions(preview.remains),
        banner: preview.marking.map(|marking| marking.to_string()).unwrap_or_default(),
        ..v1::PreviewErasureResponse::default()
    }
}

fn exported_version(exported: ExportedVersion) -> v1::ExportedVersion {
    let sent = exported.releases.iter().map(|release| v1::SentVersion {
        party: release.party.to_string(),
        view: release.view.as_str().to_owned(),
        send_time: convert::time(release.at),
    });
    v1::ExportedVersion {
        version: exported.version.to_string(),
        write_time: convert::time(exported.written),
        banner: exported.marking.to_string(),
        sent: sent.collect(),
        document: exported.document,
    }
}

fn holding(found: PersonalDataHit) -> v1::Holding {
    let kind = found.kind.map(|kind| kind.to_string());
    v1::Holding {
        place: found.place.to_string(),
        id: found.id,
        title: found.title.to_string(),
        title_code: kind.is_some().then(|| convert::code(&found.title)),
        kind: kind.unwrap_or_default(),
        banner: found.marking.map(|marking| marking.to_string()).unwrap_or_default(),
        ended: found.ended.map_or("", Ended::as_str).to_owned(),
        fields: found.fields.into_iter().collect(),
        is_partial: found.fit == Fit::Partial,
    }
}
