//! Certificate revocation lists at a node.

use comity_core::MemberId;
use comity_identity::revocation::{IssuerId, Scope};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire;

/// The lists in force at a node, and which partners have them.
#[derive(Debug, Clone, Serialize)]
pub struct RevocationStatus {
    pub lists: Vec<RevocationListInfo>,
    /// Their nodes have reported that they have all of these lists.
    pub confirmed: Vec<MemberId>,
    pub unconfirmed: Vec<MemberId>,
    /// Always empty. Scripts for 0.8.0 read it.
    pub cannot_enforce: Vec<MemberId>,
}

impl RevocationStatus {
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        let status = node.revocations().get_revocation_status(v1::GetRevocationStatusRequest {}).await?.into_inner();
        Ok(Self {
            lists: status.lists.into_iter().map(TryInto::try_into).collect::<Result<_, _>>()?,
            confirmed: wire::parse_all("confirmed", &status.confirmed)?,
            unconfirmed: wire::parse_all("unconfirmed", &status.unconfirmed)?,
            cannot_enforce: wire::parse_all("cannot_enforce", &status.cannot_enforce)?,
        })
    }
}

/// The list of one authority.
#[derive(Debug, Clone, Serialize)]
pub struct RevocationListInfo {
    pub member: MemberId,
    /// The beginning of the signer's id, as in the name of the node's file.
    pub issuer: String,
    /// Whether a root signed it, and not an intermediate.
    pub is_of_root: bool,
    /// The beginning of its scope, if it is a partition.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub partition: Option<String>,
    /// In decimal. It can have 49 digits.
    pub number: String,
    /// How many certificates it revokes.
    pub revoked: u64,
    pub made_at: Option<Timestamp>,
    /// It stays in force after this time.
    pub next_due: Option<Timestamp>,
}

impl RevocationListInfo {
    /// The list itself in PEM, not verified. `None` if the node has none.
    pub async fn file(node: &Node, member: MemberId, issuer: IssuerId) -> Result<Option<String>, CallError> {
        let request =
            v1::GetRevocationListRequest { member: member.to_string(), issuer: issuer.0.to_vec(), scope: Vec::new() };
        let pem = node.revocations().get_revocation_list(request).await?.into_inner().pem;
        Ok(Some(pem).filter(|pem| !pem.is_empty()))
    }
}

impl TryFrom<v1::RevocationListInfo> for RevocationListInfo {
    type Error = CallError;

    fn try_from(info: v1::RevocationListInfo) -> Result<Self, CallError> {
        let version = info.version.ok_or(CallError::InvalidAnswer { field: "version" })?;
        let issuer = IssuerId::from_bytes(&version.issuer).ok_or(CallError::InvalidAnswer { field: "issuer" })?;
        Ok(Self {
            member: wire::parse("member", &version.member)?,
            issuer: issuer.to_string(),
            is_of_root: version.issuer == version.root,
            partition: version.scope.try_into().ok().map(|scope| Scope(scope).to_string()),
            number: version.number,
            revoked: info.revoked,
            made_at: wire::instant(info.make_time.as_ref()),
            next_due: wire::instant(info.next_due_time.as_ref()),
        })
    }
}

/// A list that is in force at the node now.
#[derive(Debug, Clone, Serialize)]
pub struct SubmittedRevocationList {
    /// More than one only if several members have the same root.
    pub lists: Vec<RevocationListInfo>,
    /// False if it was in force before.
    pub is_new: bool,
}

impl SubmittedRevocationList {
    /// With `allow_removals`, the list may leave out certificates that are revoked now.
    pub async fn submit(node: &Node, list: Vec<u8>, allow_removals: bool) -> Result<Self, CallError> {
        let request = v1::SubmitRevocationListRequest { list, allow_removals, request_id: node.request_id() };
        let answer = node.revocations().submit_revocation_list(request).await?.into_inner();
        let lists = answer.lists.into_iter().map(TryInto::try_into).collect::<Result<_, _>>()?;
        Ok(Self { lists, is_new: answer.is_new })
    }
}
