//! `RecallService`.

use comity_app::TakeBackSelection;
use comity_core::approvals::action::TakeBack;
use comity_core::audit::access::AccessedResource;
use comity_core::{FieldProblem, RecordId};
use comity_proto::v1;
use comity_system::now;
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::context;
use crate::convert;
use crate::idempotency::Repeatable;
use crate::paging::unknown_token;
use crate::services::records::{grants_of, record_id};
use crate::services::service::service;
use crate::status;

/// The most recalls that one list shows, of each sort.
const LIST_MAX: usize = 200;
/// The most lost records of one answer.
const LOST_MAX: usize = 1_000;
/// The most held records of one answer.
const HELD_MAX: usize = 1_000;

service!(Recalls);

/// How far one sort of recalls was listed.
#[derive(Debug, Clone, Copy)]
enum Position {
    Begin,
    After(RecordId),
    End,
}

impl Position {
    fn last(self) -> Option<RecordId> {
        match self {
            Self::After(last) => Some(last),
            Self::Begin | Self::End => None,
        }
    }
}

/// Parses a page token: the last made and the last received recall shown, separated by a slash. An empty part means
/// that this list has ended.
fn parse_token(token: &str) -> Result<[Position; 2], Status> {
    if token.is_empty() {
        return Ok([Position::Begin; 2]);
    }
    let (made, received) = token.split_once('/').ok_or_else(unknown_token)?;
    let position = |last: &str| match last {
        "" => Ok(Position::End),
        last => last.parse().map(Position::After).map_err(|_| unknown_token()),
    };
    Ok([position(made)?, position(received)?])
}

fn token(shown: [(usize, Option<RecordId>); 2], size: usize) -> String {
    let [made, received] = shown.map(|(count, last)| last.filter(|_| count >= size).map(|id| id.to_string()));
    match (made, received) {
        (None, None) => String::new(),
        (made, received) => format!("{}/{}", made.unwrap_or_default(), received.unwrap_or_default()),
    }
}

#[tonic::async_trait]
impl v1::recall_service_server::RecallService for Recalls {
    async fn start_recall(&self, request: Request<v1::StartRecallRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let record = record_id("record", &request.record, &scope)?;
        let asked = call
            .request_once(self.node.recalls.request_recall(&caller.peer.id, record, request.reason))
            .await
            .map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn get_recall(&self, request: Request<v1::GetRecallRequest>) -> Result<Response<v1::Recall>, Status> {
        let (caller, scope) = context(&request)?;
        let id = record_id("id", &request.into_inner().id, &scope)?;
        let found = self.node.recalls.recall_status(&caller.peer.id, id).await.map_err(status::of)?;
        let grants = grants_of(&self.node, &caller.peer.id, found.recall.record, &scope).await?;
        Ok(Response::new(v1::Recall { grants, ..convert::recall(found, now()) }))
    }

    async fn list_recalls(
        &self,
        request: Request<v1::ListRecallsRequest>,
    ) -> Result<Response<v1::ListRecallsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListRecallsRequest { page_size, page_token } = request.into_inner();
        let size = convert::limit("page_size", page_size, LIST_MAX, LIST_MAX)?;
        let [made, received] = parse_token(&page_token)?;
        let made = match made {
            Position::End => Vec::new(),
            position => {
                self.node.recalls.recalls_made(&caller.peer.id, position.last(), size).await.map_err(status::of)?
            }
        };
        let received = match received {
            Position::End => Vec::new(),
            position => {
                self.node.recalls.recalls_received(&caller.peer.id, position.last(), size).await.map_err(status::of)?
            }
        };
        let shown = [
            (made.len(), made.last().map(|last| last.recall.recall)),
            (received.len(), received.last().map(|last| last.recall)),
        ];
        let next_page_token = token(shown, size);
        scope.touch_all(made.iter().map(|recall| AccessedResource::record(recall.recall.recall, None).by("read")));
        scope.touch_all(received.iter().map(|recall| AccessedResource::record(recall.recall, None).by("read")));
        let made = made.into_iter().map(|recall| convert::recall(recall, now())).collect();
        let received = received.into_iter().map(convert::received_recall).collect();
        let mut retained = Vec::new();
        if page_token.is_empty() {
            retained = self.node.recalls.retained_copies(&caller.peer.id).await.map_err(status::of)?;
        }
        scope.touch_all(retained.iter().map(|copy| AccessedResource::record(copy.record, None)));
        let retained = retained.into_iter().map(convert::retained_copy).collect();
        Ok(Response::new(v1::ListRecallsResponse { made, received, next_page_token, retained }))
    }

    async fn list_held_records(
        &self,
        request: Request<v1::ListHeldRecordsRequest>,
    ) -> Result<Response<v1::ListHeldRecordsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListHeldRecordsRequest { party, page_size, page_token } = request.into_inner();
        let size = convert::limit("page_size", page_size, HELD_MAX, HELD_MAX)?;
        let party = convert::parse("party", &party)?;
        let after = match page_token.as_str() {
            "" => None,
            token => Some(token.parse().map_err(|_| unknown_token())?),
        };
        let held = self.node.records.reader.held_by(&caller.peer.id, party, after, size).await.map_err(status::of)?;
        let may_hold_more = self.node.records.reader.may_hold_more(&caller.peer.id, party).await.map_err(status::of)?;
        scope.touch_all(held.iter().map(|held| AccessedResource::record(held.record, None)));
        let last = held.last().filter(|_| held.len() >= size);
        Ok(Response::new(v1::ListHeldRecordsResponse {
            records: held.iter().map(convert::held_record).collect(),
            next_page_token: last.map(|last| last.record.to_string()).unwrap_or_default(),
            may_hold_more,
        }))
    }

    async fn take_back_records(
        &self,
        request: Request<v1::TakeBackRecordsRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::TakeBackRecordsRequest { party, records, all, .. } = request.into_inner();
        let party = convert::parse("party", &party)?;
        let chosen = match (all, records.len()) {
            (true, 0) => TakeBackSelection::All,
            (true, _) => {
                return Err(status::field(
                    "records",
                    FieldProblem::NotAllowed.explained("name records, or ask for all"),
                ));
            }
            (false, count) if count > TakeBack::CHOSEN_MAX => {
                return Err(status::field("records", FieldProblem::none_or_too_many(count, TakeBack::CHOSEN_MAX)));
            }
            (false, _) => TakeBackSelection::Records(
                records.iter().map(|id| record_id("records", id, &scope)).collect::<Result<_, _>>()?,
            ),
        };
        let asked = call
            .request_once(self.node.recalls.request_taking_back(&caller.peer.id, party, chosen))
            .await
            .map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn hold_copy(&self, request: Request<v1::HoldCopyRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let record = record_id("record", &request.record, &scope)?;
        let because = Some(request.because).filter(|because| !because.is_empty());
        let asked = call
            .request_once(self.node.recalls.request_retention(&caller.peer.id, record, because))
            .await
            .map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn answer_cannot_comply(
        &self,
        request: Request<v1::AnswerCannotComplyRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let recall = record_id("recall", &request.recall, &scope)?;
        if request.is_destroyed && !request.because.is_empty() {
            return Err(status::field("because", FieldProblem::NotAllowed));
        }
        let because = (!request.is_destroyed).then_some(request.because);
        let asked = call
            .request_once(self.node.recalls.request_cannot_comply_answer(&caller.peer.id, recall, because))
            .await
            .map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn list_lost_records(
        &self,
        request: Request<v1::ListLostRecordsRequest>,
    ) -> Result<Response<v1::ListLostRecordsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListLostRecordsRequest { after, page_size, page_token } = request.into_inner();
        let size = convert::limit("page_size", page_size, LOST_MAX, LOST_MAX)?;
        let after = match (page_token.as_str(), after.as_str()) {
            ("", "") => None,
            ("", after) => Some(record_id("after", after, &scope)?),
            (token, _) => Some(token.parse().map_err(|_| unknown_token())?),
        };
        let mut lost = self.node.recalls.lost_records(&caller.peer.id, after, size).await.map_err(status::of)?;
        let withheld = self.node.recalls.undecided_records(&caller.peer.id, after, size).await;
        let mut withheld = withheld.map_err(status::of)?;
        // One order for both kinds: a page ends at one id, and the next one goes on after it.
        let mut ids: Vec<String> = lost
            .iter()
            .map(|lost| &lost.record)
            .chain(withheld.iter().map(|undecided| &undecided.record))
            .map(ToString::to_string)
            .collect();
        ids.sort_unstable();
        ids.truncate(size);
        let next_page_token = ids.pop().filter(|_| ids.len() + 1 >= size).unwrap_or_default();
        if !next_page_token.is_empty() {
            lost.retain(|lost| lost.record.to_string() <= next_page_token);
            withheld.retain(|undecided| undecided.record.to_string() <= next_page_token);
        }
        let records = lost.iter().map(|lost| lost.record).chain(withheld.iter().map(|it| it.record));
        scope.touch_all(records.map(|record| AccessedResource::record(record, None)));
        let records = lost.into_iter().map(convert::lost_record).collect();
        let withheld = withheld.into_iter().map(convert::withheld_share).collect();
        Ok(Response::new(v1::ListLostRecordsResponse { records, withheld, next_page_token }))
    }

    async fn recall_lost_records(
        &self,
        request: Request<v1::RecallLostRecordsRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let reason = request.into_inner().reason;
        let asked = call
            .request_once(self.node.recalls.request_recall_of_lost(&caller.peer.id, None, reason))
            .await
            .map_err(status::of)?;
        Ok(pending(asked, &scope))
    }
}
