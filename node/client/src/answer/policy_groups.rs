//! Groups of partners, and one policy for several partners.

use comity_core::MemberId;
use comity_core::approvals::approval::CautionCode;
use comity_core::members::party_group::{GroupName, PartyGroup, PartyOrGroup};
use comity_core::sharing::policy_preview::PolicyPreview;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use serde::Serialize;

use super::approval::Approval;
use super::approval::read_cautions;
use super::policy_trial::SimulatedChange;
use crate::coded::Coded;
use crate::connection::Node;
use crate::pages::collect;
use crate::refusal::CallError;
use crate::wire::{parse, parse_all};

/// `@all`, and this member's named groups.
#[derive(Debug, Clone, Serialize)]
pub struct PartyGroups {
    pub groups: Vec<PartyGroup>,
}

impl PartyGroups {
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        let pages = collect(usize::MAX, |page_size, page_token| async move {
            let page = node
                .policies()
                .list_party_groups(v1::ListPartyGroupsRequest { page_size, page_token })
                .await?
                .into_inner();
            Ok((page.groups, page.next_page_token))
        });
        Ok(Self { groups: pages.await?.0.iter().map(read_group).collect::<Result<_, _>>()? })
    }

    /// Creates a group, or replaces its members.
    pub async fn set(node: &Node, name: &GroupName, members: &[MemberId]) -> Result<PartyGroup, CallError> {
        let request =
            v1::SetPartyGroupRequest { name: name.to_string(), members: texts(members), request_id: node.request_id() };
        read_group(node.policies().set_party_group(request).await?.get_ref())
    }

    pub async fn delete(node: &Node, name: &GroupName) -> Result<(), CallError> {
        let request = v1::DeletePartyGroupRequest { name: name.to_string(), request_id: node.request_id() };
        node.policies().delete_party_group(request).await?;
        Ok(())
    }

    /// Requests approval of the group's policy for these undecided parties. If there are none, for all of them.
    pub async fn extend_policy(node: &Node, name: &GroupName, parties: &[MemberId]) -> Result<Approval, CallError> {
        let request = v1::ExtendGroupPolicyRequest {
            name: name.to_string(),
            parties: texts(parties),
            request_id: node.request_id(),
        };
        node.policies().extend_group_policy(request).await?.into_inner().try_into()
    }

    /// Notes that these undecided parties are not to get the group's policy.
    pub async fn decline_policy(node: &Node, name: &GroupName, parties: &[MemberId]) -> Result<PartyGroup, CallError> {
        let request = v1::DeclineGroupPolicyRequest {
            name: name.to_string(),
            parties: texts(parties),
            request_id: node.request_id(),
        };
        read_group(node.policies().decline_group_policy(request).await?.get_ref())
    }
}

/// One policy for several partners.
#[derive(Debug, Clone)]
pub struct PoliciesRequest {
    pub parties: Vec<PartyOrGroup>,
    pub text: String,
}

/// What one policy would replace and change for several partners.
#[derive(Debug, Clone, Serialize)]
pub struct PoliciesPreview {
    pub previews: Vec<PolicyPreview>,
    /// What does not change at once, and the last copies that it ends.
    pub cautions: Vec<Coded<CautionCode>>,
    pub changes: Vec<SimulatedChange>,
    /// How many further changes there are, counted for each partner.
    pub unnamed: u64,
}

impl PoliciesRequest {
    /// What it would replace and change, and what of that does not come at once. Nothing is applied.
    pub async fn preview(&self, node: &Node) -> Result<PoliciesPreview, CallError> {
        let request = v1::PreviewPoliciesRequest { parties: texts(&self.parties), text: self.text.clone() };
        let answer = node.policies().preview_policies(request).await?.into_inner();
        let previews = answer.previews.iter().map(read_preview).collect::<Result<_, _>>()?;
        let changes = answer.changes.into_iter().map(SimulatedChange::read).collect::<Result<_, _>>()?;
        Ok(PoliciesPreview { previews, cautions: read_cautions(answer.cautions), changes, unnamed: answer.unnamed })
    }

    /// Requests approval.
    pub async fn send(&self, node: &Node) -> Result<Approval, CallError> {
        let request = v1::ApplyPoliciesRequest {
            parties: texts(&self.parties),
            text: self.text.clone(),
            request_id: node.request_id(),
        };
        node.policies().apply_policies(request).await?.into_inner().try_into()
    }
}

fn read_group(group: &v1::PartyGroup) -> Result<PartyGroup, CallError> {
    Ok(PartyGroup {
        name: parse("name", &group.name)?,
        parties: parse_all("parties", &group.parties)?,
        suspended: parse_all("suspended", &group.suspended)?,
        outside: parse_all("outside", &group.outside)?,
        policy_sha256: digest_if_any("policy_sha256", &group.policy_sha256)?,
        undecided: parse_all("undecided", &group.undecided)?,
    })
}

fn read_preview(preview: &v1::PolicyPreview) -> Result<PolicyPreview, CallError> {
    Ok(PolicyPreview {
        party: parse("party", &preview.party)?,
        replaces: preview.replaces,
        sha256: digest_if_any("sha256", &preview.sha256)?,
        is_unchanged: preview.unchanged,
        gained: preview.gained,
        lost: preview.lost,
    })
}

fn digest_if_any(field: &'static str, text: &str) -> Result<Option<Hex32>, CallError> {
    if text.is_empty() { Ok(None) } else { parse(field, text).map(Some) }
}

fn texts(items: &[impl ToString]) -> Vec<String> {
    items.iter().map(ToString::to_string).collect()
}
