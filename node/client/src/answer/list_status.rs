//! How far the agreed list is, and who has cosigned it.

use comity_core::MemberId;
use comity_core::list::export::ListDigest;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::quorum::Quorum;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{instant, or_empty, parse, parse_all, parse_optional};

#[derive(Debug, Clone, Serialize)]
pub struct ListStatus {
    pub federation: Hex32,
    pub name: String,
    pub entries: u64,
    pub commands: u64,
    pub publications: u64,
    pub agreed_publications: u64,
    /// What others compare a list with. `None` if nothing is agreed.
    pub agreed_digest: Option<ListDigest>,
    pub agreed_commands: u64,
    pub cosigners: Vec<MemberId>,
    pub cosigners_needed: i32,
    pub cosigners_missing: Vec<MemberId>,
    pub list_time: Option<Timestamp>,
    pub rules_version: u32,
    #[serde(serialize_with = "or_empty")]
    pub leader: Option<MemberId>,
    pub fork_alarm: bool,
    /// `None` if the node has no vote, or its version does not say.
    pub quorum: Option<Quorum>,
}

impl ListStatus {
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        let status = node.list().get_list_status(v1::GetListStatusRequest {}).await?.into_inner();
        Ok(Self {
            list_time: instant(status.list_time.as_ref()),
            federation: parse("federation", &status.federation)?,
            name: status.name,
            entries: status.entries,
            commands: status.commands,
            publications: status.publications,
            agreed_publications: status.agreed_publications,
            agreed_digest: parse_optional("agreed_root", &status.agreed_root)?
                .map(|root| ListDigest { size: status.agreed_publications, root }),
            agreed_commands: status.agreed_commands,
            cosigners: parse_all("cosigners", &status.cosigners)?,
            cosigners_needed: status.cosigners_needed,
            cosigners_missing: parse_all("cosigners_missing", &status.cosigners_missing)?,
            rules_version: status.rules_version,
            leader: parse_optional("leader", &status.leader)?,
            fork_alarm: status.fork_alarm,
            quorum: status.quorum.map(Quorum::from),
        })
    }
}
