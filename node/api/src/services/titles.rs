//! Answers the two calls that give only the titles of records.

use std::collections::BTreeSet;

use comity_app::{Node, RecordTitle};
use comity_core::audit::access::AccessedResource;
use comity_core::{FieldProblem, RecordId, Role};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::context;
use crate::convert::{self, parse};
use crate::paging::page;
use crate::status;

/// As many as one leaf can name.
const IDS_MAX: usize = 1_000;

pub(super) async fn list(
    node: &Node,
    request: Request<v1::ListTitlesRequest>,
) -> Result<Response<v1::ListTitlesResponse>, Status> {
    let (caller, scope) = context(&request)?;
    let v1::ListTitlesRequest { ids, page_size, page_token } = request.into_inner();
    if ids.len() > IDS_MAX {
        return Err(status::field("ids", FieldProblem::TooMany { max: IDS_MAX }));
    }
    let ids = ids.iter().enumerate().map(|(i, id)| parse::<RecordId>(&format!("ids[{i}]"), id));
    let ids: BTreeSet<RecordId> = ids.collect::<Result<_, _>>()?;
    let (ids, next_page_token) = page(Vec::from_iter(ids), (page_size, &page_token), RecordId::to_string)?;
    let person = &caller.peer.id;
    if person.role() == Role::Auditor && !node.policies.audits_titles(person) {
        return Ok(Response::new(v1::ListTitlesResponse { withheld: true, ..Default::default() }));
    }
    let titles = node.records.visibility.titles(person, &ids).await.map_err(status::of)?;
    let shown: BTreeSet<RecordId> = titles.iter().map(|title| title.id).collect();
    scope.touch_all(ids.into_iter().map(|id| match shown.contains(&id) {
        true => AccessedResource::record(id, None).by("title"),
        false => AccessedResource::record(id, None).by("no_title"),
    }));
    let titles = titles.into_iter().map(wire).collect();
    Ok(Response::new(v1::ListTitlesResponse { titles, next_page_token, withheld: false }))
}

fn wire(RecordTitle { id, english, title, marking }: RecordTitle) -> v1::RecordTitle {
    v1::RecordTitle {
        id: id.to_string(),
        title: english,
        title_code: Some(convert::code(&title)),
        banner: marking.to_string(),
    }
}
