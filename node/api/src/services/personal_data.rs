//! `PersonalDataService`.

use comity_app::Holding;
use comity_core::FieldProblem;
use comity_core::access::Touched;
use comity_core::holdings::{Ended, NotSearched, inventory};
use comity_names::{Fit, NameSearch};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::context;
use crate::convert::{self, parse};
use crate::repeated::Repeatable;
use crate::services::records::record_id;
use crate::services::service::service;
use crate::{paging, status};

service!(PersonalData);

#[tonic::async_trait]
impl v1::personal_data_service_server::PersonalDataService for PersonalData {
    async fn search_person(
        &self,
        request: Request<v1::SearchPersonRequest>,
    ) -> Result<Response<v1::SearchPersonResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::SearchPersonRequest { name, page_size, page_token, names_only } = request.into_inner();
        scope.touch_all((!names_only).then(|| Touched::resource("personal-data")));
        convert::page_size(page_size)?;
        let name = NameSearch::new(&name).filter(|_| name.contains(char::is_alphanumeric));
        let name = name.ok_or_else(|| status::field("name", FieldProblem::Empty.explained("expected a name")))?;
        let person = &caller.peer.id;
        let held = match names_only {
            true => self.node.named_work(person, name).await,
            false => self.node.holdings(person, name).await,
        };
        let held = held.map_err(status::of)?;
        let (total, wanted) = (held.found.len() as u64, (paging::limited(page_size), page_token.as_str()));
        let (page, next_page_token) = paging::page(held.found, wanted, Holding::key)?;
        scope.touch_all(page.iter().map(|it| Touched::resource(&it.id).by("title")));
        let mut not_searched = inventory::not_searched();
        if self.node.records.misses_damaged(&caller.peer.id).await.map_err(status::of)? {
            not_searched.insert(0, NotSearched::Damaged);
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
        let record = record_id("record", &request.into_inner().record, &scope)?;
        let preview = self.node.approvals.preview_erasure(&caller.peer.id, record).await.map_err(status::of)?;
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
        Ok(pending(asked, &scope))
    }
}

fn holding(found: Holding) -> v1::Holding {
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
