//! Logs a page that a console has refused. A person can only report their own refusals.

use comity_app::Node;
use comity_core::audit::access::{AccessRecord, AccessedResource, Outcome};
use comity_core::list::{BallotId, EntryId};
use comity_core::messages::reason::Reason;
use comity_core::{FieldProblem, RecordId};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::context;
use crate::status;

/// The action in the log.
const PAGE_REFUSED: &str = "console page";
const PAGE_MAX_BYTES: usize = 80;
const IDS_MAX: usize = 4;
/// A form that was made for another page, session or person.
const FORM_NOT_OWN: &str = "FORM_NOT_OWN";

pub(super) async fn report(
    node: &Node,
    request: Request<v1::ReportRefusedPageRequest>,
) -> Result<Response<v1::ReportRefusedPageResponse>, Status> {
    let (caller, _) = context(&request)?;
    let v1::ReportRefusedPageRequest { page, reason, ids } = request.into_inner();
    let is_pattern = page.bytes().all(|byte| byte.is_ascii_lowercase() || b"/{}-_".contains(&byte));
    if !is_pattern || !page.starts_with('/') || page.len() > PAGE_MAX_BYTES {
        let problem = "expected the pattern of an address, such as /approvals/{id}";
        return Err(status::field("page", FieldProblem::invalid(problem)));
    }
    if ![Reason::RoleNotAllowed.as_str(), Reason::NotFound.as_str(), FORM_NOT_OWN].contains(&reason.as_str()) {
        let problem = "expected ROLE_NOT_ALLOWED, NOT_FOUND or FORM_NOT_OWN";
        return Err(status::field("reason", FieldProblem::invalid(problem)));
    }
    if ids.len() > IDS_MAX {
        return Err(status::field("ids", FieldProblem::TooMany { max: IDS_MAX }));
    }
    caller.record_connection(node).await;
    let (now, action) = (comity_system::now(), format!("{PAGE_REFUSED} {page}"));
    let record = AccessRecord {
        who: Some(caller.peer.id.clone()),
        member: Some(caller.peer.member),
        outcome: Outcome::Denied,
        reason: Some(reason),
        touched: ids.iter().filter_map(|text| id(text)).map(AccessedResource::resource).collect(),
        request_id: Some(caller.request_id),
        ..AccessRecord::new(now, caller.remote.to_string(), action)
    };
    node.access_log.record_call(record, true).await.map_err(|_| status::access_log_unavailable(None))?;
    Ok(Response::new(v1::ReportRefusedPageResponse {}))
}

/// INVARIANT: only ids reach the log. Other text in an address may be a name.
fn id(text: &str) -> Option<String> {
    let capital = text.to_ascii_uppercase();
    let is_random = |digits: &str| digits.len() == 8 && digits.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let record = capital.parse::<RecordId>().ok().map(|id| id.to_string());
    record
        .or_else(|| capital.parse::<EntryId>().ok().map(|id| id.to_string()))
        // Any word parses as the id of an approval.
        .or_else(|| capital.strip_prefix("A-").is_some_and(is_random).then(|| capital.clone()))
        .or_else(|| text.parse::<BallotId>().ok().map(|id| id.to_string()))
}
