//! `RevocationService`.

use std::sync::Arc;

use comity_app::Node;
use comity_core::audit::access::AccessedResource;
use comity_core::{FieldProblem, MemberId};
use comity_identity::revocation::{InvalidCrl, IssuerId, ListId, Removals, RevocationList};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::context;
use crate::convert;
use crate::idempotency::Repeatable;
use crate::revocations::Revocations;
use crate::revocations::versions::version_of;
use crate::status;

#[derive(Debug)]
pub(crate) struct RevocationLists {
    node: Arc<Node>,
    revocations: Revocations,
}

impl RevocationLists {
    pub(crate) fn new(node: Arc<Node>, revocations: Revocations) -> Self {
        Self { node, revocations }
    }
}

#[tonic::async_trait]
impl v1::revocation_service_server::RevocationService for RevocationLists {
    async fn submit_revocation_list(
        &self,
        request: Request<v1::SubmitRevocationListRequest>,
    ) -> Result<Response<v1::SubmitRevocationListResponse>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::SubmitRevocationListRequest { list, allow_removals, .. } = request.into_inner();
        let removals = if allow_removals { Removals::Allowed } else { Removals::Refused };
        let revocations = self.revocations.clone();
        let submit = move |_, _| async move {
            let adding = revocations.clone();
            let added = tokio::task::spawn_blocking(move || adding.add(&list, None, removals)).await;
            let added = added.map_err(|_| status::handler_failed())?.map_err(|error| refusal_status(&error))?;
            let lists = added.iter().map(|added| &added.list);
            scope.touch_all(
                lists.map(|list| AccessedResource::resource(format!("revocations/{}/{}", list.member, list.number))),
            );
            if !revocations.write(false).await {
                return Err(status::handler_failed());
            }
            let lists = added.iter().map(|added| info(&added.list)).collect();
            Ok(v1::SubmitRevocationListResponse { lists, is_new: added.iter().any(|added| added.is_new) })
        };
        Ok(Response::new(call.answer_once(submit).await?))
    }

    async fn get_revocation_list(
        &self,
        request: Request<v1::GetRevocationListRequest>,
    ) -> Result<Response<v1::GetRevocationListResponse>, Status> {
        context(&request)?;
        let v1::GetRevocationListRequest { member, issuer, scope } = request.into_inner();
        let invalid = |field, expected| status::field(field, FieldProblem::invalid(expected));
        let member: MemberId = member.parse().map_err(|_| invalid("member", "expected a member's code, as FR"))?;
        let issuer = IssuerId::from_bytes(&issuer).ok_or_else(|| invalid("issuer", "expected 32 bytes"))?;
        let id = ListId::from_parts(member.as_str(), &issuer.0, &scope)
            .ok_or_else(|| invalid("scope", "expected 32 bytes"))?;
        let newest_partition = || {
            let lists = self.revocations.versions().0.into_iter();
            lists.filter(|list| ListId { scope: None, ..list.id() } == id).max_by_key(|list| list.number.clone())
        };
        let pem =
            self.revocations.store().get(id).or_else(newest_partition).map(|list| list.pem.clone()).unwrap_or_default();
        Ok(Response::new(v1::GetRevocationListResponse { pem }))
    }

    async fn get_revocation_status(
        &self,
        request: Request<v1::GetRevocationStatusRequest>,
    ) -> Result<Response<v1::RevocationStatus>, Status> {
        context(&request)?;
        let own = self.revocations.versions();
        let (confirmed, unconfirmed) = self.revocations.confirmed_and_unconfirmed(&own);
        Ok(Response::new(v1::RevocationStatus {
            lists: own.0.iter().map(|list| info(list)).collect(),
            confirmed: confirmed.iter().map(ToString::to_string).collect(),
            unconfirmed: unconfirmed.iter().map(ToString::to_string).collect(),
            cannot_enforce: Vec::new(),
        }))
    }
}

fn info(list: &RevocationList) -> v1::RevocationListInfo {
    v1::RevocationListInfo {
        version: Some(version_of(list)),
        revoked: list.serials.len() as u64,
        make_time: convert::time(list.made_at),
        next_due_time: list.next_due.and_then(convert::time),
    }
}

fn refusal_status(error: &InvalidCrl) -> Status {
    let (field, problem) = match *error {
        InvalidCrl::Removes { .. } => ("allow_removals", FieldProblem::Required),
        InvalidCrl::NotNewer { .. } => ("list", FieldProblem::OutOfOrder),
        InvalidCrl::UnknownIssuer => ("list", FieldProblem::InvalidSignature),
        InvalidCrl::TooLarge { bytes, max } => ("list", FieldProblem::TooLarge { bytes, max }),
        InvalidCrl::Certificates { max }
        | InvalidCrl::TooManyIssuers { max, .. }
        | InvalidCrl::TooManyPartitions { max, .. } => ("list", FieldProblem::TooMany { max }),
        InvalidCrl::Malformed
        | InvalidCrl::NoNumber
        | InvalidCrl::Partial
        | InvalidCrl::CriticalExtension { .. }
        | InvalidCrl::NotAListSigner
        | InvalidCrl::IssuerNotValid => ("list", FieldProblem::Invalid { cause: None }),
    };
    status::field(field, problem.explained(error.to_string()))
}
