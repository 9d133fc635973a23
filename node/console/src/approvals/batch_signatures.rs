//! Checks and signs the commands of a set. A thousand take long enough to hold up other pages, so this runs on a thread of its own.

use std::collections::BTreeSet;
use std::sync::Arc;

use comity_client::BatchToSign;
use comity_client::answer::{Approval, BatchItem};
use comity_client::signing::ItemSignature;
use tokio::task::spawn_blocking;

use crate::approvals::signatures;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// `items` are all items, with their texts.
pub(crate) async fn check(
    context: &RequestContext,
    approval: &Approval,
    items: Vec<BatchItem>,
    struck: BTreeSet<usize>,
) -> Result<BatchToSign, Problem> {
    let (node, approval) = (Arc::clone(&context.node), Box::new(approval.clone()));
    let checked = spawn_blocking(move || BatchToSign::check(&node, &approval, &items, &struck).map_err(Problem::from));
    checked.await.map_err(|_| Problem::NotMade)?
}

pub(crate) async fn sign(context: &RequestContext, to_sign: BatchToSign) -> Result<Vec<ItemSignature>, Problem> {
    let key = signatures::key(context)?;
    spawn_blocking(move || to_sign.sign(&key)).await.map_err(|_| Problem::NotMade)
}
