//! The pinned keys of the member's people.

use comity_core::SpiffeId;
use comity_core::members::pins::Pins;
use comity_core::values::canonical;
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::approval::Approval;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{instant, parse, text_or_empty};

/// The version in force.
#[derive(Debug, Clone, Serialize)]
pub struct PinnedKeys {
    /// 0 before the first one.
    pub version: u64,
    pub apply_time: Option<Timestamp>,
    /// `None` for a version that the node took from its file.
    pub author: Option<SpiffeId>,
    pub approver: Option<SpiffeId>,
    /// When the node took a change from its file, if no auditor has confirmed that.
    pub unconfirmed_time: Option<Timestamp>,
    #[serde(flatten)]
    pub pins: Pins,
}

impl PinnedKeys {
    pub async fn get(node: &Node) -> Result<Self, CallError> {
        let found = node.policies().get_pins(v1::GetPinsRequest {}).await?.into_inner();
        let person = |field, text: &str| (!text.is_empty()).then(|| parse(field, text)).transpose();
        Ok(Self {
            version: found.version,
            apply_time: instant(found.apply_time.as_ref()),
            author: person("author", &found.author)?,
            approver: person("approver", &found.approver)?,
            unconfirmed_time: instant(found.unconfirmed_time.as_ref()),
            pins: Pins::from_json(&found.document).map_err(|_| CallError::InvalidAnswer { field: "document" })?,
        })
    }

    /// Requests approval of a document. If `replaces` is given, that version must still be in force.
    pub async fn apply(node: &Node, pins: &Pins, replaces: Option<u64>) -> Result<Approval, CallError> {
        let (document, etag) = (canonical::to_vec(pins), text_or_empty(replaces));
        let request = v1::ApplyPinsRequest { document, etag, request_id: node.request_id() };
        node.policies().apply_pins(request).await?.into_inner().try_into()
    }

    /// Confirms a change that was made on the node's machine. `version` is the one that the auditor looked at.
    pub async fn confirm(node: &Node, version: u64) -> Result<(), CallError> {
        node.policies().confirm_pins(v1::ConfirmPinsRequest { version, request_id: node.request_id() }).await?;
        Ok(())
    }
}
