//! Removes the texts about erased records from approvals and their items.

use comity_core::approvals::action::{Action, RecallAction};
use comity_core::approvals::approval::ApprovalKind;
use comity_core::approvals::outcome::Outcome;
use comity_core::personal_data::erased_record::{ERASED_TEXT, ErasedRecord};
use comity_core::values::canonical;
use comity_core::values::code::Code as _;

use crate::approvals::items::{ITEM_OUTCOME, number};
use crate::approvals::outcome::StoredOutcome;
use crate::approvals::types::{Approval, ApprovalState};
use crate::approvals::{OUTCOME, PAYLOAD, SUMMARY, key_of, read};
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;

/// Reads all approvals, because only their encrypted actions say which records they are about.
pub(crate) async fn erase_texts(
    connection: &mut Connection,
    sealer: &Sealer,
    erased: &[ErasedRecord],
) -> Result<(), StoreError> {
    let with_ids: Vec<(&ErasedRecord, Vec<String>)> = erased.iter().map(|it| (it, ids_in_approvals(it))).collect();
    let mut after = 0_i64;
    loop {
        let select = query("SELECT * FROM approval WHERE position > $1 ORDER BY position LIMIT 200");
        let rows = select.bind(after).fetch_all(connection).await?;
        let Some(last) = rows.last() else { return Ok(()) };
        after = last.get("position")?;
        for row in &rows {
            let Some(approval) = sealer.unless_damaged(columns::text(row, "id")?, read(row, sealer))? else { continue };
            // Nobody can write meanwhile, so only the actions with one of the ids are parsed.
            let named = with_ids.iter().filter(|(_, ids)| approval.has_any_id(ids));
            let named: Vec<&ErasedRecord> = named.map(|(erased, _)| *erased).collect();
            if !named.is_empty() {
                rewrite(connection, sealer, &named, approval).await?;
            }
        }
    }
}

/// A summary has only the beginning of a ballot's id.
fn ids_in_approvals(erased: &ErasedRecord) -> Vec<String> {
    erased.ballots.iter().map(|ballot| format!("{:.10}", ballot.to_string())).chain(erased.ids()).collect()
}

async fn rewrite(
    connection: &mut Connection,
    sealer: &Sealer,
    named: &[&ErasedRecord],
    approval: Approval,
) -> Result<(), StoreError> {
    let mut action = approval.action()?;
    let Approval { id, kind, state, mut summary, mut outcome, .. } = approval;
    // The erasure that is carried out keeps its reason. After a crash, it is pending with an outcome.
    let is_underway = state == ApprovalState::Running || (state == ApprovalState::Pending && outcome.is_some());
    // An erasure of several records continues after its approval is done.
    let goes_on = state == ApprovalState::Done && matches!(action, Action::Recall(RecallAction::EraseMany(_)));
    for erased in named {
        summary = erased.summary_without_name(&action, &summary).unwrap_or(summary);
        if erased.concerns(&action) && !(kind == ApprovalKind::Erase && (is_underway || goes_on)) {
            erased.erase_texts(&mut action);
            outcome = outcome.map(|outcome| without_text(outcome, state));
        }
    }
    let (old_key, (key, wrapped)) = (key_of(connection, sealer, &id).await?, sealer.new_key(&id)?);
    query("UPDATE approval SET seal_key = $2, payload = $3, summary = $4, outcome = $5 WHERE id = $1")
        .bind(id.as_str())
        .bind(wrapped)
        .bind(key.seal(PAYLOAD, &canonical::to_vec(&action))?)
        .bind(key.seal(SUMMARY, summary.as_bytes())?)
        .bind(outcome.map(|outcome| key.seal(OUTCOME, &outcome.to_bytes())).transpose()?)
        .execute(connection)
        .await?;
    let Action::Set(set) = action else { return Ok(()) };
    let select = query("SELECT number, outcome FROM approval_item WHERE approval = $1 AND outcome IS NOT NULL");
    for row in select.bind(id.as_str()).fetch_all(connection).await? {
        let opened = old_key.open(ITEM_OUTCOME, &columns::bytes(&row, OUTCOME)?).ok();
        let Some(mut outcome) = opened.and_then(StoredOutcome::from_bytes) else { continue };
        if set.item(number(&row)?).is_some_and(|item| named.iter().any(|erased| erased.concerns_command(item))) {
            outcome = without_text(outcome, state);
        }
        query("UPDATE approval_item SET outcome = $3 WHERE approval = $1 AND number = $2")
            .bind(id.as_str())
            .bind(row.get::<i64>("number")?)
            .bind(key.seal(ITEM_OUTCOME, &outcome.to_bytes())?)
            .execute(connection)
            .await?;
    }
    Ok(())
}

/// An outcome without the reason of a refusal or the message of a failure. The others have only ids.
fn without_text(outcome: StoredOutcome, state: ApprovalState) -> StoredOutcome {
    let text = ERASED_TEXT.to_owned();
    match (outcome.code.as_ref().and_then(Outcome::from_raw), state) {
        (Some(Outcome::Refused { .. }), _) => (&Outcome::Refused { reason: text }).into(),
        (Some(Outcome::Failed { reason, .. }), _) => (&Outcome::Failed { reason, message: text }).into(),
        (None, ApprovalState::Refused | ApprovalState::Failed) => StoredOutcome { english: text, code: None },
        _ => outcome,
    }
}
