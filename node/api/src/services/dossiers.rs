//! `DossierService`.

use std::collections::BTreeSet;

use comity_app::{AppError, ApprovalView, DossierView, Enclosures, NewDossier};
use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::approval::ApprovalId;
use comity_core::audit::access::AccessedResource;
use comity_core::list::EntryId;
use comity_core::sharing::dossier::{AUTHORITY_PREFIX, Addressee, Selection};
use comity_core::{FieldProblem, SpiffeId};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::AccessScope;
use crate::caller::context;
use crate::convert::{self, parse, parse_optional};
use crate::idempotency::Repeatable;
use crate::services::service::service;
use crate::typed_id::is_id;
use crate::{paging, status};

service!(Dossiers);

impl Dossiers {
    /// The approval of a dossier, if the person may see it.
    async fn approval(
        &self,
        person: &SpiffeId,
        id: &str,
        scope: &AccessScope,
    ) -> Result<(ApprovalView, Selection), Status> {
        let id = parse::<ApprovalId>("approval", id)?.to_string();
        scope.touch_all(is_id(&id).then(|| AccessedResource::resource(&id)));
        let found = self.node.approvals.approval(person, &id).await.map_err(status::of)?;
        match found.action.clone() {
            Action::Record(RecordAction::Dossier(selection)) => Ok((found, *selection)),
            _ => Err(status::of(AppError::NotFound("dossier"))),
        }
    }
}

#[tonic::async_trait]
impl v1::dossier_service_server::DossierService for Dossiers {
    async fn request_dossier(
        &self,
        request: Request<v1::RequestDossierRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        for (field, count, max) in [
            ("with_sources", request.with_sources.len(), Selection::RECORDS_MAX),
            ("add", request.add.len(), Selection::RECORDS_MAX),
            ("leave_out", request.leave_out.len(), Selection::LEFT_OUT_MAX),
        ] {
            if count > max {
                return Err(status::field(field, FieldProblem::TooMany { max }));
            }
        }
        let leave_out =
            request.leave_out.into_iter().map(|it| parse("leave_out", &it.record).map(|id| (id, it.reason)));
        let new = NewDossier {
            entry: parse("entry", &request.entry)?,
            to: Addressee { authority: request.authority, case: request.case },
            intended_use: parse("intended_use", &request.intended_use)?,
            with_sources: request.with_sources.iter().map(|id| parse("with_sources", id)).collect::<Result<_, _>>()?,
            add: request.add.iter().map(|id| parse("add", id)).collect::<Result<_, _>>()?,
            leave_out: leave_out.collect::<Result<_, _>>()?,
        };
        scope.touch(AccessedResource::resource(new.entry.to_string()));
        let asked =
            call.request_once(self.node.dossiers.request_dossier(&caller.peer.id, new)).await.map_err(status::of)?;
        scope.touch(AccessedResource::resource(&asked.approval.id));
        scope.touch_all(asked.action.records_with_documents().into_iter().map(|id| AccessedResource::record(id, None)));
        Ok(Response::new(convert::approval(asked, true, &scope)))
    }

    async fn list_dossier_omissions(
        &self,
        request: Request<v1::ListDossierOmissionsRequest>,
    ) -> Result<Response<v1::ListDossierOmissionsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let (person, request) = (&caller.peer.id, request.into_inner());
        convert::limit("page_size", request.page_size, paging::PAGE_MAX, paging::PAGE_MAX)?;
        let (found, selection) = self.approval(person, &request.approval, &scope).await?;
        let all =
            self.node.dossiers.dossier_omissions(person, &found.approval, &selection).await.map_err(status::of)?;
        let named = BTreeSet::from_iter(selection.records());
        let asked = (paging::clamp_page_size(request.page_size), request.page_token.as_str());
        let (page, next_page_token) = paging::page(all, asked, |it| (named.contains(&it.id), it.id))?;
        scope.touch_all(page.iter().map(|it| AccessedResource::record(it.id, Some(it.version)).by("title")));
        let records = page.into_iter().map(|it| v1::OmittedRecord {
            id: it.id.to_string(),
            title: it.title,
            banner: it.marking.to_string(),
            why: Some(convert::code(&it.why)),
            message: it.why.to_string(),
            is_later: it.is_later,
        });
        Ok(Response::new(v1::ListDossierOmissionsResponse { records: records.collect(), next_page_token }))
    }

    async fn list_dossiers(
        &self,
        request: Request<v1::ListDossiersRequest>,
    ) -> Result<Response<v1::ListDossiersResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        let only: Option<EntryId> = parse_optional("entry", &request.entry)?;
        let is_wanted = |_: &str, entry: &EntryId| only.as_ref().is_none_or(|only| only == entry);
        let all = self.node.dossiers.dossiers(&caller.peer.id, &is_wanted).await.map_err(status::of)?;
        let asked = (paging::clamp_page_size(request.page_size), request.page_token.as_str());
        let (page, next_page_token) = paging::page(all, asked, |it| (it.requested, it.approval.clone()))?;
        scope.touch_all(page.iter().map(|it| AccessedResource::resource(&it.approval)));
        Ok(Response::new(v1::ListDossiersResponse {
            dossiers: page.into_iter().map(dossier).collect(),
            next_page_token,
        }))
    }

    async fn export_dossier(
        &self,
        request: Request<v1::ExportDossierRequest>,
    ) -> Result<Response<v1::ExportDossierResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let (person, request) = (&caller.peer.id, request.into_inner());
        let (found, selection) = self.approval(person, &request.approval, &scope).await?;
        let enclosures = Enclosures {
            proof_sha256: parse("proof_sha256", &request.proof_sha256)?,
            proof_size: request.proof_size,
            material: request.material.into_iter().map(|it| (it.exhibit, it.ending)).collect(),
        };
        // INVARIANT: the access layer has these on the disk before it sends the answer.
        let because = vec![format!("{AUTHORITY_PREFIX}{}", selection.to.authority)];
        let exhibits = selection.exhibits.iter().map(|it| {
            AccessedResource::record(it.record, Some(it.version)).by(if it.with_sources {
                "read_sources"
            } else {
                "read"
            })
        });
        scope.touch_all(
            exhibits
                .chain([AccessedResource::resource(selection.entry.to_string())])
                .map(|it| AccessedResource { because: because.clone(), ..it }),
        );
        let files = self
            .node
            .dossiers
            .export_dossier(person, &found.approval, &selection, &enclosures)
            .await
            .map_err(status::of)?;
        let files = files.into_iter().map(|(name, contents)| v1::DossierFile { name, contents }).collect();
        Ok(Response::new(v1::ExportDossierResponse { files }))
    }
}

fn dossier(view: DossierView) -> v1::Dossier {
    let of_evidence = view.changes.iter().filter_map(|it| Some(it.evidence.as_ref()?.marking.clone()));
    let marking = view.marking.into_iter().chain(of_evidence).reduce(|all, next| all.combine(&next));
    let changes = view.changes.into_iter().map(|it| v1::DossierChange {
        code: Some(convert::code(&it.change)),
        message: it.change.in_words(),
        task: it.task,
        is_told: it.told.is_some(),
    });
    v1::Dossier {
        approval: view.approval,
        entry: view.selection.entry.to_string(),
        intended_use: view.selection.intended_use.as_str().to_owned(),
        exhibits: u32::try_from(view.selection.exhibits.len()).unwrap_or(u32::MAX),
        authority: view.selection.to.authority,
        case: view.selection.to.case,
        banner: marking.map(|it| it.to_string()).unwrap_or_default(),
        approve_time: convert::time(view.approved),
        write_time: view.written.and_then(convert::time),
        is_given: view.is_given,
        changes: changes.collect(),
    }
}
