//! Sets and their items.

use std::collections::BTreeMap;

use comity_app::{BatchDecision, ItemView, ToSign};
use comity_core::FieldProblem;
use comity_core::approvals::approval::{CautionCode, ItemState, LeftOut};
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::values::code::RawCode;
use comity_proto::v1;
use tonic::Status;

use crate::caller::AccessScope;
use crate::convert::ballots::consequences;
use crate::convert::codes::{code, raw_code};
use crate::convert::fields::{item_count, signature, tabled};
use crate::status;

/// Adds how many items of a set need attention.
pub(crate) fn with_attention(mut approval: v1::Approval, attention: usize) -> v1::Approval {
    if let Some(set) = &mut approval.set {
        set.attention = item_count(attention);
    }
    approval
}

pub(crate) fn left_out(LeftOut { id, name, reason, problem, message }: LeftOut) -> v1::LeftOut {
    let reason = Some(raw_code(RawCode::new(reason.as_str())));
    v1::LeftOut { id, name, reason, message, problem: problem.as_ref().map(code) }
}

pub(crate) fn approval_item(item: ItemView, scope: &AccessScope) -> v1::ApprovalItem {
    scope.touch_all(item.touched);
    let state = match item.state {
        ItemState::Waiting => v1::ItemState::Waiting,
        ItemState::Submitted => v1::ItemState::Submitted,
        ItemState::Done => v1::ItemState::Done,
        ItemState::NotDone => v1::ItemState::NotDone,
        ItemState::Struck => v1::ItemState::Struck,
    };
    let sign = |ToSign { payload_type, payload, tabled: text }| {
        (v1::SignedCommand { payload_type, payload }, text.map(tabled))
    };
    let (to_sign, tabled) = item.to_sign.map(sign).unzip();
    let (outcome, outcome_code) = item.outcome.map(|stored| (stored.english, stored.code)).unwrap_or_default();
    let attention = |it: &CautionCode| v1::ItemAttention { code: Some(code(it)), message: it.to_string() };
    let draft = item.draft.map(|(title, marking, author)| (title, marking.to_string(), author.to_string()));
    let (title, banner, author) = draft.unwrap_or_default();
    v1::ApprovalItem {
        consequences: consequences(&item.consequences),
        title,
        banner,
        author,
        number: item_count(item.number),
        name: item.name,
        id: item.id,
        state: state.into(),
        details: item.details,
        supplies: item.supplies,
        attention: item.attention.iter().map(attention).collect(),
        to_sign,
        tabled: tabled.flatten(),
        signed_by: item.signed_by,
        outcome,
        outcome_code: outcome_code.map(raw_code),
    }
}

pub(crate) fn set_decision(decision: v1::SetDecision) -> Result<BatchDecision, Status> {
    Ok(BatchDecision {
        struck: decision.struck.into_iter().map(|number| number as usize).collect(),
        signatures: item_signatures("set.signatures", decision.signatures)?,
    })
}

/// By the numbers of their items, not verified yet.
pub(crate) fn item_signatures(
    field: &str,
    signatures: Vec<v1::ItemSignature>,
) -> Result<BTreeMap<usize, EnvelopeSignature>, Status> {
    let read = |(index, item): (usize, v1::ItemSignature)| {
        let field = format!("{field}[{index}].signature");
        let given = item.signature.ok_or_else(|| status::field(&field, FieldProblem::Required))?;
        Ok((item.number as usize, signature(&field, given)?))
    };
    signatures.into_iter().enumerate().map(read).collect()
}
