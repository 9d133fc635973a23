//! The calls that read and decide approvals.

use std::collections::BTreeSet;

use comity_core::approvals::approval::ApprovalId;
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_proto::v1;

use crate::answer::approval::{Approval, ApprovalFilter};
use crate::connection::Node;
use crate::pages::{collect, full_page};
use crate::refusal::CallError;
use crate::signing::{ItemSignature, signature_to_proto};
use crate::wire::item_number;

impl Approval {
    pub async fn get(node: &Node, id: &ApprovalId) -> Result<Self, CallError> {
        Self::get_page(node, id, 1).await
    }

    /// An approval with one page of its records, from 1.
    pub async fn get_page(node: &Node, id: &ApprovalId, page: u32) -> Result<Self, CallError> {
        Self::read(node.approvals().get_approval(v1::GetApprovalRequest { id: id.to_string(), page }).await?)
    }

    /// An approval with the records of all its pages.
    pub async fn get_whole(node: &Node, id: &ApprovalId) -> Result<Self, CallError> {
        let mut whole = Self::get(node, id).await?;
        for page in 2..=whole.pages {
            let Some(details) = &mut whole.details else { return Ok(whole) };
            let mut next = Self::get_page(node, id, page).await?;
            if let Some(more) = next.details {
                details.records.extend(more.records);
                details.reaches.extend(more.reaches);
            }
            next.warnings.retain(|warning| !whole.warnings.contains(warning));
            whole.warnings.extend(next.warnings);
        }
        if whole.pages > 1 {
            (whole.pages, whole.details_json) = (1, Some(serde_json::json!(whole.details)));
        }
        Ok(whole)
    }

    /// The newest approvals, and whether there are more.
    pub async fn list(node: &Node, filter: &ApprovalFilter, limit: usize) -> Result<(Vec<Self>, bool), CallError> {
        collect(limit, |size, token| list_once(node, filter, false, size, token)).await
    }

    /// As [`Self::list`], for a caller that shows none of them. No title is sent, so none is logged as seen.
    pub async fn list_without_names(
        node: &Node,
        filter: &ApprovalFilter,
        limit: usize,
    ) -> Result<(Vec<Self>, bool), CallError> {
        collect(limit, |size, token| list_once(node, filter, true, size, token)).await
    }

    /// One page, newest first, and the token of the next one.
    pub async fn page(
        node: &Node,
        filter: &ApprovalFilter,
        size: usize,
        token: &str,
    ) -> Result<(Vec<Self>, String), CallError> {
        full_page(size, token, |size, token| list_once(node, filter, false, size, token)).await
    }

    /// Approves an action, which the node then carries out. It refuses if `etag` is not that of the current details.
    /// For a set, use [`Self::approve_set`].
    pub async fn approve(
        node: &Node,
        id: &ApprovalId,
        etag: &str,
        signature: Option<&EnvelopeSignature>,
    ) -> Result<Self, CallError> {
        let request = v1::DecideApprovalRequest {
            id: id.to_string(),
            approve: true,
            shows_conditions: true,
            reason: String::new(),
            signature: signature.map(signature_to_proto),
            etag: etag.to_owned(),
            request_id: node.request_id(),
            // Says that this client can show a policy for several partners.
            set: signature.is_none().then(v1::SetDecision::default),
        };
        Self::read(node.approvals().decide_approval(request).await?)
    }

    /// Approves a set without the items whose numbers are `struck`. A long set is answered as running: call [`Self::get`] until it
    /// has another state.
    pub async fn approve_set(
        node: &Node,
        id: &ApprovalId,
        etag: &str,
        struck: &BTreeSet<usize>,
        signatures: &[ItemSignature],
    ) -> Result<Self, CallError> {
        let struck = struck.iter().copied().map(item_number).collect();
        let request = v1::DecideApprovalRequest {
            id: id.to_string(),
            approve: true,
            shows_conditions: true,
            etag: etag.to_owned(),
            request_id: node.request_id(),
            set: Some(v1::SetDecision { struck, signatures: signatures.iter().map(ItemSignature::to_proto).collect() }),
            ..Default::default()
        };
        Self::read(node.approvals().decide_approval(request).await?)
    }

    pub async fn refuse(node: &Node, id: &ApprovalId, reason: &str) -> Result<Self, CallError> {
        let (id, reason, request_id) = (id.to_string(), reason.to_owned(), node.request_id());
        let request = v1::DecideApprovalRequest { id, approve: false, reason, request_id, ..Default::default() };
        Self::read(node.approvals().decide_approval(request).await?)
    }

    /// Adds the author's own signature.
    pub async fn sign(node: &Node, id: &ApprovalId, signature: &EnvelopeSignature) -> Result<Self, CallError> {
        // No request id: signing again changes nothing, and a fixed id belongs to the call that requested the approval.
        let signature = Some(signature_to_proto(signature));
        let request = v1::SignApprovalRequest { id: id.to_string(), signature, ..Default::default() };
        Self::read(node.approvals().sign_approval(request).await?)
    }

    /// Adds the author's own signatures to a set.
    pub async fn sign_set(node: &Node, id: &ApprovalId, signatures: &[ItemSignature]) -> Result<Self, CallError> {
        let item_signatures = signatures.iter().map(ItemSignature::to_proto).collect();
        let request = v1::SignApprovalRequest { id: id.to_string(), item_signatures, ..Default::default() };
        Self::read(node.approvals().sign_approval(request).await?)
    }

    /// Withdraws the caller's own request.
    pub async fn withdraw(node: &Node, id: &ApprovalId) -> Result<Self, CallError> {
        let request = v1::WithdrawApprovalRequest { id: id.to_string(), request_id: node.request_id() };
        Self::read(node.approvals().withdraw_approval(request).await?)
    }
}

async fn list_once(
    node: &Node,
    filter: &ApprovalFilter,
    without_names: bool,
    page_size: i32,
    page_token: String,
) -> Result<(Vec<Approval>, String), CallError> {
    let about = filter.about.clone().unwrap_or_default();
    let request = v1::ListApprovalsRequest { page_size, page_token, all: filter.decided, about, without_names };
    let page = node.approvals().list_approvals(request).await?.into_inner();
    Ok((page.approvals.into_iter().map(Approval::try_from).collect::<Result<_, _>>()?, page.next_page_token))
}
