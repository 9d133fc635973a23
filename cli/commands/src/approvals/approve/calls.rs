//! Reads an approval, and words the refusals of calls about one.

use std::path::Path;

use comity_client::answer::Approval;
use comity_client::{CallError, Node};
use comity_core::approvals::approval::ApprovalId;
use comity_offline::failure::Failure;

use super::outcome;
use crate::connection::refusal::CallContext;

pub(super) async fn get(node: &Node, id: &ApprovalId) -> Result<Approval, Failure> {
    let asked = CallContext::about(format!("approval {id}"), "comity approve list --all");
    Approval::get(node, id).await.map_err(|s| asked.refused(s))
}

pub(super) fn about(id: &ApprovalId) -> CallContext {
    CallContext::about(format!("approval {id}"), format!("comity approve show {id}"))
}

pub(super) fn not_approved(id: &ApprovalId, error: CallError) -> Failure {
    let next = error.reason().and_then(|reason| outcome::after_failure(id, reason));
    next.into_iter().fold(about(id).refused(error), Failure::next)
}

/// The file of the person's signing key, for a member that requires personal signatures.
pub(super) fn key_file(node: &Node) -> Result<&Path, Failure> {
    node.signing_key().ok_or_else(|| {
        Failure::error("this member requires personal signatures, and the context names no signing key")
            .next("comity context add NAME ... --signing-key FILE; comity pki person makes one")
    })
}
