//! The signatures of a set: one confirmation, and a signature for each command.

use std::collections::BTreeSet;

use comity_client::answer::{Approval, BatchItem, RequestedBatch};
use comity_client::signing::{self, ItemSignature, ToSign};
use comity_client::{BatchToSign, Node};
use comity_core::counted;
use comity_core::list::Command;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::Format;
use comity_offline::page::one_line;

use super::calls::{about, key_file};
use super::{seen_versions, status};
use crate::approvals::batches::left_out_table;
use crate::connection::client_errors::Explained as _;
use crate::connection::session::Session;

/// Reports what was left out of a set, and that the rest waits for approval. If the member requires personal
/// signatures, signs each command after checking that it is a requested one.
pub(crate) async fn deferred_set(
    session: &mut Session<'_>,
    node: &Node,
    requested: RequestedBatch,
    is_asked: impl Fn(&Command) -> bool,
) -> Result<(), Failure> {
    Box::pin(deferred_set_with_texts(session, node, requested, |it| is_asked(&it.command))).await
}

/// Like [`deferred_set`], where the texts that are tabled were part of the request.
pub(crate) async fn deferred_set_with_texts(
    session: &mut Session<'_>,
    node: &Node,
    mut requested: RequestedBatch,
    is_asked: impl Fn(&ToSign) -> bool,
) -> Result<(), Failure> {
    let is_table = session.output.format() == Format::Table;
    if is_table && !requested.left_out.is_empty() {
        let left_out = left_out_table(&session.output.style(), &requested.left_out);
        session.output.line(&format!("{left_out}\n\n"))?;
    }
    let Some(approval) = requested.approval.take() else {
        if !is_table {
            session.output.show(&requested, |_| String::new())?;
        }
        return Err(Failure::new(Exit::Conflict, "everything was left out, so no approval was requested"));
    };
    super::warnings::warn(session, &approval);
    let approval = sign_requested(session, node, approval, is_asked).await?;
    requested.approval = Some(approval.clone());
    status::report_pending(session, &approval, &requested)?;
    if !is_table && !requested.left_out.is_empty() {
        session.output.note(&format!("left out: {}", counted(requested.left_out.len(), "item")));
    }
    if let Some(count) = approval.set.as_ref().map(|set| set.attention).filter(|count| *count > 0) {
        session.output.note(&format!(
            "to look at first, {}: comity approve show {}",
            counted(count, "item"),
            approval.id
        ));
    }
    Ok(())
}

/// Signs a set that was just requested, if that is required and the context names a key.
async fn sign_requested(
    session: &mut Session<'_>,
    node: &Node,
    approval: Approval,
    is_asked: impl Fn(&ToSign) -> bool,
) -> Result<Approval, Failure> {
    if !approval.needs_signature() {
        return Ok(approval);
    }
    if node.signing_key().is_none() {
        status::note_unsigned(session, &approval.id);
        return Ok(approval);
    }
    let to_sign = verified_batch(session, node, &approval).await?;
    if let Some((_, other)) = to_sign.commands().iter().find(|(_, it)| !is_asked(it)) {
        return Err(status::not_requested(&approval.id, &other.in_words()));
    }
    if to_sign.commands().is_empty() {
        return Ok(approval);
    }
    let mut signed = add_signatures(session, node, &approval, &to_sign, false).await?;
    // Only the answer to the request counts the items that need attention.
    signed.set = approval.set;
    Ok(signed)
}

/// `approve sign`.
pub(super) async fn sign(
    session: &mut Session<'_>,
    node: &Node,
    approval: &Approval,
    yes: bool,
) -> Result<(), Failure> {
    let to_sign = verified_batch(session, node, approval).await?;
    if to_sign.commands().is_empty() {
        return Err(status::nothing_to_sign(&approval.id));
    }
    let signed = add_signatures(session, node, approval, &to_sign, yes).await?;
    status::report_pending(session, &signed, &signed)
}

async fn verified_batch(session: &mut Session<'_>, node: &Node, approval: &Approval) -> Result<BatchToSign, Failure> {
    session.output.working("checking each command against its text");
    let items = BatchItem::all(node, &approval.id).await.map_err(|error| about(&approval.id).refused(error))?;
    seen_versions::ensure_items_shown(session, &approval.id, approval.is_by(node.caller()), items.iter())?;
    BatchToSign::check(node, approval, &items, &BTreeSet::new()).explained()
}

async fn add_signatures(
    session: &mut Session<'_>,
    node: &Node,
    approval: &Approval,
    to_sign: &BatchToSign,
    yes: bool,
) -> Result<Approval, Failure> {
    let signatures = confirm_and_sign(session, node, to_sign, yes)?;
    Approval::sign_set(node, &approval.id, &signatures).await.map_err(|error| about(&approval.id).refused(error))
}

/// On a terminal, shows each command as decoded from the bytes to sign, and asks once.
pub(super) fn confirm_and_sign(
    session: &mut Session<'_>,
    node: &Node,
    to_sign: &BatchToSign,
    yes: bool,
) -> Result<Vec<ItemSignature>, Failure> {
    let key = signing::load(key_file(node)?).explained()?;
    let (id, commands) = (signing::key_id(&key), counted(to_sign.commands().len(), "log entry"));
    if session.output.can_ask() && !yes {
        for (number, command) in to_sign.commands() {
            session.output.note(&format!("{number:>4}  {}", one_line(&command.in_words())));
        }
        session.confirm(&format!("your key {id} will sign {commands}"), "sign", false)?;
    } else {
        session.output.note(&format!("signing with key {id}: {commands}, each checked against its text"));
    }
    session.output.working("signing");
    Ok(to_sign.sign(&key))
}
