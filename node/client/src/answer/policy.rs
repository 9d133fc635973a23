//! The policy for a partner, and whether a new one is valid.

use comity_core::records::clearance::People;
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId, SpiffeId, Violations};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::approval::Approval;
use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{instant, parse, parse_all, text_or_empty};

/// So many texts fit into one message.
const TEXTS_PER_PAGE: i32 = 20;

/// An approved answer or request that has never reached its partner, because no policy allows it.
#[derive(Debug, Clone)]
pub struct BlockedAnswer {
    pub record: RecordId,
    pub party: MemberId,
    /// The marking, in one line.
    pub banner: String,
}

impl BlockedAnswer {
    pub async fn all(node: &Node) -> Result<Vec<Self>, CallError> {
        let request = v1::ListPoliciesRequest { page_size: 1, with_blocked: true, ..Default::default() };
        let blocked = node.policies().list_policies(request).await?.into_inner().blocked;
        let read = |it: v1::BlockedAnswer| {
            Ok(Self { record: parse("record", &it.record)?, party: parse("party", &it.party)?, banner: it.banner })
        };
        blocked.into_iter().map(read).collect()
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct Policy {
    pub party: MemberId,
    pub version: i64,
    pub sha256: String,
    pub author: SpiffeId,
    pub approver: SpiffeId,
    pub apply_time: Option<Timestamp>,
    /// Not in lists.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub text: String,
    pub policy_ids: Vec<String>,
    /// For the version in force: when the next of its policies expires.
    #[serde(skip)]
    pub end_time: Option<Timestamp>,
}

/// What was unconfirmed after a restore.
#[derive(Debug, Clone, Serialize)]
pub struct RestoreConfirmation {
    /// The table of people.
    pub people: bool,
    pub partners: Vec<MemberId>,
    /// The names that may only import, read or draft.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub imports: bool,
}

impl Policy {
    /// Confirms what a restore has brought back.
    pub async fn confirm_restored(node: &Node) -> Result<RestoreConfirmation, CallError> {
        let request = v1::ConfirmPoliciesRequest { request_id: node.request_id() };
        let confirmed = node.policies().confirm_policies(request).await?.into_inner();
        let partners = parse_all("partners", &confirmed.partners)?;
        Ok(RestoreConfirmation { people: confirmed.people, partners, imports: confirmed.imports })
    }

    /// Version 0 is the one in force.
    pub async fn get(node: &Node, party: MemberId, version: i64) -> Result<Self, CallError> {
        let request = v1::GetPolicyRequest { party: party.to_string(), version };
        Self::read(node.policies().get_policy(request).await?.into_inner())
    }

    /// The policy of each partner that has one.
    pub async fn in_force(node: &Node) -> Result<Vec<Self>, CallError> {
        Self::list(node, false).await
    }

    /// As [`Self::in_force`], with their texts.
    pub async fn in_force_with_texts(node: &Node) -> Result<Vec<Self>, CallError> {
        Self::list(node, true).await
    }

    async fn list(node: &Node, with_texts: bool) -> Result<Vec<Self>, CallError> {
        let pages = collect(usize::MAX, |page_size, page_token| async move {
            let page_size = if with_texts { TEXTS_PER_PAGE } else { page_size };
            let request = v1::ListPoliciesRequest { page_size, page_token, with_texts, with_blocked: false };
            let page = node.policies().list_policies(request).await?.into_inner();
            Ok((page.policies, page.next_page_token))
        });
        pages.await?.0.into_iter().map(Self::read).collect()
    }

    /// The newest `limit` versions that were in force for a partner. For this member itself: those of its people's clearances.
    pub async fn history(node: &Node, party: MemberId, limit: usize) -> Result<Vec<Self>, CallError> {
        let pages = collect(limit, |page_size, page_token| async move {
            let request = v1::ListPolicyVersionsRequest { party: party.to_string(), page_size, page_token };
            let page = node.policies().list_policy_versions(request).await?.into_inner();
            Ok((page.policies, page.next_page_token))
        });
        pages.await?.0.into_iter().map(Self::read).collect()
    }

    /// Requests approval of a policy. If `replaces` is given, that version must still be in force; 0 stands for no policy.
    pub async fn apply(
        node: &Node,
        party: MemberId,
        text: String,
        replaces: Option<u64>,
    ) -> Result<Approval, CallError> {
        let etag = text_or_empty(replaces);
        let request = v1::ApplyPolicyRequest { party: party.to_string(), text, etag, request_id: node.request_id() };
        node.policies().apply_policy(request).await?.into_inner().try_into()
    }

    /// The clearances in force. [`Self::people`] reads them.
    pub async fn get_people(node: &Node) -> Result<Self, CallError> {
        Self::read(node.policies().get_people(v1::GetPeopleRequest {}).await?.into_inner())
    }

    /// Requests approval of the clearances of this member's people. `replaces` is as in [`Self::apply`].
    pub async fn apply_people(node: &Node, people: &People, replaces: Option<u64>) -> Result<Approval, CallError> {
        let (document, etag) = (canonical::to_vec(people), text_or_empty(replaces));
        let request = v1::ApplyPeopleRequest { document, etag, request_id: node.request_id() };
        node.policies().apply_people(request).await?.into_inner().try_into()
    }

    /// The text of the member's policy for its own people, checked.
    pub fn people(&self) -> Result<People, Violations> {
        People::from_json(self.text.as_bytes())
    }

    fn read(policy: v1::Policy) -> Result<Self, CallError> {
        Ok(Self {
            apply_time: instant(policy.apply_time.as_ref()),
            end_time: instant(policy.end_time.as_ref()),
            party: parse("party", &policy.party)?,
            version: policy.version,
            sha256: policy.sha256,
            author: parse("author", &policy.author)?,
            approver: parse("approver", &policy.approver)?,
            text: policy.text,
            policy_ids: policy.policy_ids,
        })
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct PolicyCheck {
    pub party: MemberId,
    pub valid: bool,
    pub problems: Vec<String>,
    pub warnings: Vec<String>,
    pub policy_ids: Vec<String>,
}

impl PolicyCheck {
    /// Has the node check a text. Nothing is applied.
    pub async fn get(node: &Node, party: MemberId, text: String) -> Result<Self, CallError> {
        let request = v1::CheckPolicyRequest { party: party.to_string(), text };
        let v1::CheckPolicyResponse { valid, problems, warnings, policy_ids } =
            node.policies().check_policy(request).await?.into_inner();
        Ok(Self { party, valid, problems, warnings, policy_ids })
    }
}
