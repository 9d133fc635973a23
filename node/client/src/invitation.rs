//! Gets the contents of an invitation from a node, and verifies them as the new member will.

use std::sync::Arc;

use comity_core::canonical::Hex32;
use comity_core::export::{ListExport, ReplayedList, UnprovenExport};
use comity_proto::v1;
use comity_proto::v1::invite_response::Part;

use crate::connection::Node;
use crate::list_export::LIST_MAX_BYTES;
use crate::refusal::CallError;

/// The genesis of the context, and a list that was replayed from it.
#[derive(Debug)]
pub struct Invitation {
    /// The exact text of the genesis.
    pub genesis: String,
    /// The exported list, with all commands.
    pub export: String,
    /// Where the inviting node listens, according to the list. If the list does not name its member, according to the context.
    pub endpoint: String,
    /// The number of commands in the list.
    pub commands: u64,
    /// How many of them are agreed.
    pub agreed_commands: u64,
    /// The number of publications in the list.
    pub publications: u64,
}

#[derive(Debug, thiserror::Error)]
pub enum NoInvitation {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error("the invitation is larger than {LIST_MAX_BYTES} bytes")]
    TooLarge,
    #[error("the node sent another genesis than that of this context")]
    OtherGenesis,
    #[error(transparent)]
    Unproven(#[from] UnprovenExport),
    #[error("it is not valid UTF-8")]
    NotText,
}

impl Invitation {
    /// Runs the new member's check at the inviting member, where a problem can still be fixed.
    ///
    /// # Errors
    /// The node refused, or its answer does not follow from the genesis of the context.
    pub async fn fetch(node: &Node) -> Result<Self, NoInvitation> {
        let mut parts = node.members().invite(v1::InviteRequest {}).await.map_err(CallError::from)?.into_inner();
        let (mut genesis, mut export) = (Vec::new(), Vec::new());
        while let Some(answer) = parts.message().await.map_err(CallError::from)? {
            match answer.part {
                Some(Part::Genesis(bytes)) => genesis = bytes,
                Some(Part::ExportChunk(bytes)) => export.extend_from_slice(&bytes),
                None => {}
            }
            if (genesis.len() + export.len()) as u64 > LIST_MAX_BYTES {
                return Err(NoInvitation::TooLarge);
            }
        }
        if Hex32(comity_core::sha256(&genesis)) != node.genesis().federation() {
            return Err(NoInvitation::OtherGenesis);
        }
        let ReplayedList { state, agreed_commands, .. } =
            ListExport::replay(&export, &Arc::new(node.genesis().clone()))?;
        let own = state.roster().get(node.member());
        let endpoint = own.map_or_else(|| node.row().endpoint.clone(), |own| own.row.endpoint.clone());
        Ok(Self {
            genesis: String::from_utf8(genesis).map_err(|_| NoInvitation::NotText)?,
            export: String::from_utf8(export).map_err(|_| NoInvitation::NotText)?,
            endpoint,
            commands: state.commands().size(),
            agreed_commands,
            publications: state.public_log().size(),
        })
    }
}
