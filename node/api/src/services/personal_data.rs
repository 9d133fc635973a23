//! `PersonalDataService`.

use comity_core::access::Touched;
use comity_proto::v1;
use comity_system::now;
use tonic::{Request, Response, Status};

use crate::caller::context;
use crate::convert::{self, parse};
use crate::repeated::Repeatable;
use crate::services::records::record_id;
use crate::services::service::service;
use crate::status;

service!(PersonalData);

#[tonic::async_trait]
impl v1::personal_data_service_server::PersonalDataService for PersonalData {
    async fn preview_erasure(
        &self,
        request: Request<v1::PreviewErasureRequest>,
    ) -> Result<Response<v1::PreviewErasureResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let record = record_id("record", &request.into_inner().record, &scope)?;
        let preview = self.node.recalls.preview_erasure(&caller.peer.id, record).await.map_err(status::of)?;
        Ok(Response::new(v1::PreviewErasureResponse {
            is_erased: preview.is_erased,
            obstacles: convert::cautions(preview.obstacles),
            remains: convert::cautions(preview.remains),
            banner: preview.marking.to_string(),
        }))
    }

    async fn erase_record(&self, request: Request<v1::EraseRecordRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::EraseRecordRequest { record, reason, overrule, .. } = request.into_inner();
        let record = record_id("record", &record, &scope)?;
        let overruled = overrule.iter().map(|party| parse("overrule", party)).collect::<Result<_, _>>()?;
        let ask = self.node.recalls.ask_erasure(&caller.peer.id, record, reason, overruled);
        let asked = call.ask_once(ask).await.map_err(status::of)?;
        scope.touch(Touched::resource(&asked.approval.id));
        Ok(Response::new(convert::approval(asked, true, now())))
    }
}
