//! `DossierService`.

use comity_app::{AppError, Enclosures, NewDossier};
use comity_core::FieldProblem;
use comity_core::access::Touched;
use comity_core::action::{Action, RecordAction};
use comity_core::approval::ApprovalId;
use comity_core::dossier::{AUTHORITY_PREFIX, Addressee, Selection};
use comity_proto::v1;
use comity_system::now;
use tonic::{Request, Response, Status};

use crate::caller::context;
use crate::convert::{self, parse};
use crate::repeated::Repeatable;
use crate::services::service::service;
use crate::status;

service!(Dossiers);

#[tonic::async_trait]
impl v1::dossier_service_server::DossierService for Dossiers {
    async fn request_dossier(
        &self,
        request: Request<v1::RequestDossierRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        for (field, count) in [("with_sources", request.with_sources.len()), ("leave_out", request.leave_out.len())] {
            if count > Selection::RECORDS_MAX {
                return Err(status::field(field, FieldProblem::TooMany { max: Selection::RECORDS_MAX }));
            }
        }
        let leave_out =
            request.leave_out.into_iter().map(|it| parse("leave_out", &it.record).map(|id| (id, it.reason)));
        let new = NewDossier {
            entry: parse("entry", &request.entry)?,
            to: Addressee { authority: request.authority, case: request.case },
            intended_use: parse("intended_use", &request.intended_use)?,
            with_sources: request.with_sources.iter().map(|id| parse("with_sources", id)).collect::<Result<_, _>>()?,
            leave_out: leave_out.collect::<Result<_, _>>()?,
        };
        scope.touch(Touched::resource(new.entry.to_string()));
        let asked = call.ask_once(self.node.records.ask_dossier(&caller.peer.id, new)).await.map_err(status::of)?;
        scope.touch(Touched::resource(&asked.approval.id));
        scope.touch_all(asked.action.records().into_iter().map(|id| Touched::record(id, None)));
        Ok(Response::new(convert::approval(asked, true, now())))
    }

    async fn export_dossier(
        &self,
        request: Request<v1::ExportDossierRequest>,
    ) -> Result<Response<v1::ExportDossierResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let (person, request) = (&caller.peer.id, request.into_inner());
        let id = parse::<ApprovalId>("approval", &request.approval)?.to_string();
        scope.touch(Touched::resource(&id));
        let found = self.node.approvals.approval(person, &id).await.map_err(status::of)?;
        let Action::Record(RecordAction::Dossier(selection)) = &found.action else {
            return Err(status::of(AppError::NotFound("dossier")));
        };
        let enclosures = Enclosures {
            proof_sha256: parse("proof_sha256", &request.proof_sha256)?,
            proof_size: request.proof_size,
            material: request.material.into_iter().map(|it| (it.exhibit, it.ending)).collect(),
        };
        // INVARIANT: the access layer has these on the disk before it sends the answer.
        let because = vec![format!("{AUTHORITY_PREFIX}{}", selection.to.authority)];
        let exhibits = selection.exhibits.iter().map(|it| {
            Touched::record(it.record, Some(it.version)).by(if it.with_sources { "read_sources" } else { "read" })
        });
        scope.touch_all(
            exhibits
                .chain([Touched::resource(selection.entry.to_string())])
                .map(|it| Touched { because: because.clone(), ..it }),
        );
        let files = self
            .node
            .records
            .export_dossier(person, &found.approval, selection, &enclosures)
            .await
            .map_err(status::of)?;
        let files = files.into_iter().map(|(name, contents)| v1::DossierFile { name, contents }).collect();
        Ok(Response::new(v1::ExportDossierResponse { files }))
    }
}
