//! `PolicyService`.

use std::fmt::Display;
use std::str::FromStr;
use std::sync::Arc;

use comity_app::{ApprovalView, Node};
use comity_core::approvals::action::Action;
use comity_core::audit::access::AccessedResource;
use comity_core::members::party_group::{GroupName, PartyGroup, PartyOrGroup};
use comity_core::members::pins::{PINS, Pins};
use comity_core::values::canonical;
use comity_core::{FieldProblem, MemberId};
use comity_proto::v1;
use comity_system::now;
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::{AccessScope, context};
use crate::convert::{self, parse, parse_optional};
use crate::idempotency::Repeatable;
use crate::paging::page;
use crate::services::records::record_id;
use crate::services::service::service;
use crate::status;

service!(Policies);

fn party(text: &str, scope: &AccessScope) -> Result<MemberId, Status> {
    let party: MemberId = parse("party", text)?;
    scope.touch(AccessedResource::resource(format!("policy/{party}")));
    Ok(party)
}

fn group(text: &str, scope: &AccessScope) -> Result<GroupName, Status> {
    let name: GroupName = parse("name", text)?;
    scope.touch(AccessedResource::resource(format!("group/{}", name.as_str())));
    Ok(name)
}

/// A list of codes, or of codes and groups.
fn parse_all<T: FromStr<Err: Display>>(field: &str, texts: &[String]) -> Result<Vec<T>, Status> {
    if texts.len() > PartyGroup::MEMBERS_MAX {
        return Err(status::field(field, FieldProblem::TooMany { max: PartyGroup::MEMBERS_MAX }));
    }
    texts.iter().enumerate().map(|(at, text)| parse(&format!("{field}[{at}]"), text)).collect()
}

/// The answer to a request for several partners. The access log names each of their policies.
fn approval_response(asked: ApprovalView, scope: &AccessScope) -> Response<v1::Approval> {
    scope.touch(AccessedResource::resource(&asked.approval.id));
    if let Action::Policy(action) = &asked.action {
        scope.touch_all(action.resources().into_iter().map(AccessedResource::resource));
    }
    Response::new(convert::approval(asked, true, scope))
}

fn problems(invalid: &comity_policy::InvalidPolicy) -> Vec<String> {
    invalid.problems.iter().map(ToString::to_string).collect()
}

#[tonic::async_trait]
impl v1::policy_service_server::PolicyService for Policies {
    async fn check_policy(
        &self,
        request: Request<v1::CheckPolicyRequest>,
    ) -> Result<Response<v1::CheckPolicyResponse>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        let party = party(&request.party, &scope)?;
        let answer = match self.node.policies.check_policy(party, &request.text).map_err(status::of)? {
            Ok(policy) => v1::CheckPolicyResponse {
                valid: true,
                problems: Vec::new(),
                warnings: policy.warnings_at(now()).iter().map(ToString::to_string).collect(),
                policy_ids: policy.ids().iter().map(|id| id.as_str().to_owned()).collect(),
            },
            Err(invalid) => v1::CheckPolicyResponse {
                valid: false,
                problems: problems(&invalid),
                warnings: Vec::new(),
                policy_ids: Vec::new(),
            },
        };
        Ok(Response::new(answer))
    }

    async fn test_policy(
        &self,
        request: Request<v1::TestPolicyRequest>,
    ) -> Result<Response<v1::TestPolicyResponse>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        let replaced = match request.party.as_str() {
            "" => None,
            text => Some((party(text, &scope)?, request.text.as_str())),
        };
        let tested = self.node.policies.test_policy(replaced, &request.cases).map_err(status::of)?;
        Ok(Response::new(match tested {
            Ok(outcomes) => v1::TestPolicyResponse {
                problems: Vec::new(),
                outcomes: outcomes.into_iter().map(convert::case_outcome).collect(),
            },
            Err(invalid) => v1::TestPolicyResponse { problems: problems(&invalid), outcomes: Vec::new() },
        }))
    }

    async fn explain_release(
        &self,
        request: Request<v1::ExplainReleaseRequest>,
    ) -> Result<Response<v1::ExplainReleaseResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        let record = record_id("record", &request.record, &scope)?;
        let party = party(&request.party, &scope)?;
        let explained = self.node.policies.explain_release(&caller.peer.id, record, party).await.map_err(status::of)?;
        Ok(Response::new(convert::explanation(explained)))
    }

    async fn simulate_policy(
        &self,
        request: Request<v1::SimulatePolicyRequest>,
    ) -> Result<Response<v1::SimulatePolicyResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        let party = party(&request.party, &scope)?;
        let simulated =
            self.node.policies.simulate_policy(&caller.peer.id, party, &request.text).await.map_err(status::of)?;
        Ok(Response::new(match simulated {
            Ok(simulation) => convert::simulation(simulation),
            Err(invalid) => v1::SimulatePolicyResponse { problems: problems(&invalid), ..Default::default() },
        }))
    }

    async fn apply_policy(&self, request: Request<v1::ApplyPolicyRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let party = party(&request.party, &scope)?;
        let replaces = parse_optional("etag", &request.etag)?;
        let asked = call
            .request_once(self.node.policies.request_policy(&caller.peer.id, party, request.text, replaces))
            .await
            .map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn preview_policies(
        &self,
        request: Request<v1::PreviewPoliciesRequest>,
    ) -> Result<Response<v1::PreviewPoliciesResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let request = request.into_inner();
        let named: Vec<PartyOrGroup> = parse_all("parties", &request.parties)?;
        let preview =
            self.node.policies.preview_policies(&caller.peer.id, &named, request.text).await.map_err(status::of)?;
        scope.touch_all(preview.previews.iter().map(|it| AccessedResource::resource(format!("policy/{}", it.party))));
        Ok(Response::new(convert::policies_preview(preview)))
    }

    async fn apply_policies(
        &self,
        request: Request<v1::ApplyPoliciesRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let named: Vec<PartyOrGroup> = parse_all("parties", &request.parties)?;
        let asked = call.request_once(self.node.policies.request_policies(&caller.peer.id, &named, request.text)).await;
        Ok(approval_response(asked.map_err(status::of)?, &scope))
    }

    async fn list_party_groups(
        &self,
        request: Request<v1::ListPartyGroupsRequest>,
    ) -> Result<Response<v1::ListPartyGroupsResponse>, Status> {
        let v1::ListPartyGroupsRequest { page_size, page_token } = request.into_inner();
        let all = self.node.policies.groups().await.map_err(status::of)?;
        let (groups, next_page_token) =
            page(all, (page_size, &page_token), |group| (!group.name.is_all(), group.name.clone()))?;
        Ok(Response::new(v1::ListPartyGroupsResponse {
            groups: groups.into_iter().map(convert::party_group).collect(),
            next_page_token,
        }))
    }

    async fn set_party_group(
        &self,
        request: Request<v1::SetPartyGroupRequest>,
    ) -> Result<Response<v1::PartyGroup>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let name = group(&request.name, &scope)?;
        let members: Vec<MemberId> = parse_all("members", &request.members)?;
        scope.touch_all(
            members.iter().map(|member| AccessedResource::resource(format!("group/{}/{member}", name.as_str()))),
        );
        let set = move |node: Arc<Node>, _| async move {
            let group = node.policies.set_group(name, members.into_iter().collect()).await;
            group.map(convert::party_group).map_err(status::of)
        };
        call.answer_once(set).await.map(Response::new)
    }

    async fn delete_party_group(
        &self,
        request: Request<v1::DeletePartyGroupRequest>,
    ) -> Result<Response<v1::DeletePartyGroupResponse>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let name = group(&request.get_ref().name, &scope)?;
        let delete = move |node: Arc<Node>, _| async move {
            node.policies.delete_group(name).await.map(|()| v1::DeletePartyGroupResponse {}).map_err(status::of)
        };
        call.answer_once(delete).await.map(Response::new)
    }

    async fn extend_group_policy(
        &self,
        request: Request<v1::ExtendGroupPolicyRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let name = group(&request.name, &scope)?;
        let parties: Vec<MemberId> = parse_all("parties", &request.parties)?;
        let asked = call.request_once(self.node.policies.request_extension(&caller.peer.id, name, &parties)).await;
        Ok(approval_response(asked.map_err(status::of)?, &scope))
    }

    async fn decline_group_policy(
        &self,
        request: Request<v1::DeclineGroupPolicyRequest>,
    ) -> Result<Response<v1::PartyGroup>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let name = group(&request.name, &scope)?;
        let parties: Vec<MemberId> = parse_all("parties", &request.parties)?;
        scope.touch_all(parties.iter().map(|party| AccessedResource::resource(format!("policy/{party}"))));
        let decline = move |node: Arc<Node>, _| async move {
            node.policies.decline_group_policy(&name, &parties).await.map(convert::party_group).map_err(status::of)
        };
        call.answer_once(decline).await.map(Response::new)
    }

    async fn confirm_policies(
        &self,
        request: Request<v1::ConfirmPoliciesRequest>,
    ) -> Result<Response<v1::ConfirmPoliciesResponse>, Status> {
        let (_, scope) = context(&request)?;
        let confirm = |node: Arc<Node>, _| async move {
            let all = node.policies.confirm_all().await.map_err(status::of)?;
            let own = node.members.member();
            let partners = all.iter().filter(|party| **party != own).map(ToString::to_string).collect();
            let imports = node.pins.confirm_imports().await.map_err(status::of)?;
            Ok(v1::ConfirmPoliciesResponse { people: all.contains(&own), partners, imports })
        };
        let confirmed = Repeatable::new(&self.node, &request, |r| &r.request_id)?.answer_once(confirm).await?;
        scope.touch_all(confirmed.people.then(|| AccessedResource::resource("people")));
        scope.touch_all(confirmed.imports.then(|| AccessedResource::resource(PINS)));
        scope.touch_all(confirmed.partners.iter().map(|party| AccessedResource::resource(format!("policy/{party}"))));
        Ok(Response::new(confirmed))
    }

    async fn get_policy(&self, request: Request<v1::GetPolicyRequest>) -> Result<Response<v1::Policy>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        let party = party(&request.party, &scope)?;
        let Ok(version @ 1..) = u64::try_from(request.version) else {
            let view = self.node.policies.policy(party).await.map_err(status::of)?;
            return Ok(Response::new(convert::policy(view, true)));
        };
        let found =
            self.node.policies.policy_history(party, Some(version.saturating_add(1)), 1).await.map_err(status::of)?;
        let found = found.into_iter().find(|found| found.ordinal == version);
        let found = found.ok_or_else(|| status::of(comity_app::AppError::NotFound("version of this policy")))?;
        Ok(Response::new(convert::policy_version(found, true)))
    }

    async fn list_policy_versions(
        &self,
        request: Request<v1::ListPolicyVersionsRequest>,
    ) -> Result<Response<v1::ListPolicyVersionsResponse>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        // Noted for the access log, whatever else is wrong.
        let party = party(&request.party, &scope);
        let size = convert::page_size(request.page_size)?;
        let before = convert::parse_optional::<u64>("page_token", &request.page_token)?;
        let found = self.node.policies.policy_history(party?, before, size).await.map_err(status::of)?;
        let next_page_token = match found.last() {
            Some(last) if found.len() >= size => last.ordinal.to_string(),
            _ => String::new(),
        };
        let policies = found.into_iter().map(|version| convert::policy_version(version, false)).collect();
        Ok(Response::new(v1::ListPolicyVersionsResponse { policies, next_page_token }))
    }

    async fn apply_people(&self, request: Request<v1::ApplyPeopleRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        scope.touch(AccessedResource::resource("people"));
        let request = request.into_inner();
        let replaces = parse_optional("etag", &request.etag)?;
        let asked = call
            .request_once(self.node.policies.request_table_of_people(&caller.peer.id, &request.document, replaces))
            .await
            .map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn get_display_names(
        &self,
        _: Request<v1::GetDisplayNamesRequest>,
    ) -> Result<Response<v1::DisplayNames>, Status> {
        let names = self.node.policies.display_names().into_iter();
        let names = names.map(|(name, display_name)| v1::DisplayName { name, display_name }).collect();
        Ok(Response::new(v1::DisplayNames { names }))
    }

    async fn get_people(&self, request: Request<v1::GetPeopleRequest>) -> Result<Response<v1::Policy>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource("people"));
        let found = self.node.policies.people().await.map_err(status::of)?;
        Ok(Response::new(convert::policy_version(found, true)))
    }

    async fn apply_pins(&self, request: Request<v1::ApplyPinsRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        scope.touch(AccessedResource::resource(PINS));
        let (request, author) = (request.into_inner(), &caller.peer);
        let replaces = parse_optional("etag", &request.etag)?;
        let ask = async { self.node.pins.ask(&author.id, author.logged.key, &request.document, replaces) };
        Ok(approval_response(call.request_once(ask).await.map_err(status::of)?, &scope))
    }

    async fn get_pins(&self, request: Request<v1::GetPinsRequest>) -> Result<Response<v1::Pins>, Status> {
        context(&request)?.1.touch(AccessedResource::resource(PINS));
        let Some(found) = self.node.pins.in_force() else {
            return Ok(Response::new(v1::Pins { document: canonical::to_vec(&Pins::default()), ..Default::default() }));
        };
        let [author, approver] = found.applied.by.clone().map(|by| by.map(|who| who.to_string())).unwrap_or_default();
        Ok(Response::new(v1::Pins {
            version: found.applied.version,
            document: canonical::to_vec(&found.applied.pins),
            author,
            approver,
            apply_time: convert::time(found.applied.at),
            unconfirmed_time: found.unconfirmed.as_ref().and_then(|change| convert::time(change.at)),
        }))
    }

    async fn confirm_pins(
        &self,
        request: Request<v1::ConfirmPinsRequest>,
    ) -> Result<Response<v1::ConfirmPinsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        scope.touch(AccessedResource::resource(PINS));
        let (key, seen) = (caller.peer.logged.key, request.get_ref().version);
        let confirm = move |node: Arc<Node>, _| async move {
            node.pins.confirm(key, seen).await.map(|()| v1::ConfirmPinsResponse {}).map_err(status::of)
        };
        Repeatable::new(&self.node, &request, |r| &r.request_id)?.answer_once(confirm).await.map(Response::new)
    }

    async fn list_policies(
        &self,
        request: Request<v1::ListPoliciesRequest>,
    ) -> Result<Response<v1::ListPoliciesResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListPoliciesRequest { page_size, page_token, with_texts, with_blocked } = request.into_inner();
        let blocked = match with_blocked {
            true => self.node.policies.blocked_answers(&caller.peer.id).await.map_err(status::of)?,
            false => Vec::new(),
        };
        scope.touch_all(blocked.iter().map(|it| AccessedResource::record(it.record, None)));
        let blocked = blocked.into_iter().map(|it| v1::BlockedAnswer {
            record: it.record.to_string(),
            party: it.party.to_string(),
            banner: it.marking.to_string(),
        });
        let blocked = blocked.collect();
        let all = self.node.policies.policies().await.map_err(status::of)?;
        let (all, next_page_token) = page(all, (page_size, &page_token), |view| view.applied.party.to_string())?;
        scope.touch_all(all.iter().map(|p| AccessedResource::resource(format!("policy/{}", p.applied.party))));
        let policies = all.into_iter().map(|p| convert::policy(p, with_texts)).collect();
        Ok(Response::new(v1::ListPoliciesResponse { policies, next_page_token, blocked }))
    }
}
