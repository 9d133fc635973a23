//! The states, results and signatures of the items of a batch. An item is marked as submitted before its command leaves this node, and
//! gets its result afterwards.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::approval::ItemState;
use comity_core::approvals::outcome::Outcome;
use comity_core::{SpiffeId, Timestamp};

use crate::approvals::outcome::StoredOutcome;
use crate::approvals::types::{Approval, ApprovalError, ApprovalSignature, ItemResult};
use crate::approvals::{Approvals, claim, key_of, read_signature, require_pending};
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns::{self, sql_int};
use crate::database::sql::{Row, Value, insert_rows, query};
use crate::error::StoreError;

pub(super) const ITEM_OUTCOME: &str = "item outcome";
const INSERT: &str = "INSERT INTO approval_item (approval, number, state, outcome)";

impl Approvals {
    /// The states by number. Items that wait are left out.
    #[boxed]
    pub async fn item_states(&self, id: &str) -> Result<BTreeMap<usize, ItemState>, StoreError> {
        states(&mut self.database.read().await?, id).await
    }

    /// The outcomes of the items that have one, by number.
    #[boxed]
    pub async fn item_outcomes(&self, id: &str) -> Result<BTreeMap<usize, StoredOutcome>, StoreError> {
        let mut connection = self.database.read().await?;
        let key = key_of(&mut connection, &self.sealer, id).await?;
        let rows = query("SELECT number, outcome FROM approval_item WHERE approval = $1 AND outcome IS NOT NULL");
        let rows = rows.bind(id).fetch_all(&mut connection).await?;
        let read = |row: &Row| {
            let outcome = StoredOutcome::from_bytes(key.open(ITEM_OUTCOME, &columns::bytes(row, "outcome")?)?);
            Ok((number(row)?, outcome.ok_or(StoreError::Corrupt { column: "outcome" })?))
        };
        rows.iter().map(read).collect()
    }

    /// As [`Self::claim`], and strikes items in the same transaction.
    ///
    /// # Errors
    /// As [`Self::claim`], or one of these items may have been submitted.
    #[boxed]
    pub async fn claim_set(
        &self,
        id: &str,
        approver: &SpiffeId,
        struck: BTreeSet<usize>,
        at: Timestamp,
    ) -> Result<Approval, ApprovalError> {
        let (id, approver, sealer) = (id.to_owned(), approver.clone(), self.sealer.clone());
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let claimed = claim(connection, &sealer, id, &approver, at).await?;
                    let states = states(connection, &claimed.id).await?;
                    // INVARIANT: an item that may still take effect is not shown as struck.
                    let is_underway =
                        |number: &usize| matches!(states.get(number), Some(ItemState::Submitted | ItemState::Done));
                    if let Some(number) = struck.iter().copied().find(is_underway) {
                        return Err(ApprovalError::ItemUnderway { id: claimed.id, number });
                    }
                    mark_waiting(connection, &claimed.id, Vec::from_iter(struck), ItemState::Struck).await?;
                    Ok(claimed)
                })
            })
            .await
    }

    /// Notes that the commands of these items are about to be submitted.
    #[boxed]
    pub async fn mark_submitted(&self, id: &str, numbers: Vec<usize>) -> Result<(), StoreError> {
        let id = id.to_owned();
        self.database
            .write(move |c| Box::pin(async move { mark_waiting(c, &id, numbers, ItemState::Submitted).await }))
            .await
    }

    /// Stores how items ended, in one transaction.
    #[boxed]
    pub async fn finish_items(&self, id: &str, results: Vec<ItemResult>) -> Result<(), StoreError> {
        let (id, sealer) = (id.to_owned(), self.sealer.clone());
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let key = key_of(connection, &sealer, &id).await?;
                    let mut rows = Vec::with_capacity(results.len());
                    for ItemResult { number, outcome } in results {
                        let has_failed = matches!(outcome, Outcome::Failed { .. } | Outcome::VoteNotCounted { .. });
                        let state = if has_failed { ItemState::NotDone } else { ItemState::Done };
                        let sealed = key.seal(ITEM_OUTCOME, &StoredOutcome::from(&outcome).to_bytes())?;
                        rows.push(item_row(&id, number, state, Some(sealed)));
                    }
                    let replace = " ON CONFLICT (approval, number) DO UPDATE SET state = excluded.state, outcome = excluded.outcome";
                    insert_rows(connection, INSERT, replace, rows).await
                })
            })
            .await
    }

    /// Keeps one person's signatures, by the numbers of their items. They replace earlier ones by the same person.
    ///
    /// # Errors
    /// There is no such approval, it was decided before, it has expired, or the database failed.
    #[boxed]
    pub async fn sign_items(
        &self,
        id: &str,
        signatures: BTreeMap<usize, ApprovalSignature>,
    ) -> Result<(), ApprovalError> {
        let (id, sealer) = (id.to_owned(), self.sealer.clone());
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let found = require_pending(connection, &sealer, &id).await?;
                    if signatures.values().map(|signature| signature.at).max().is_some_and(|at| found.has_expired(at)) {
                        return Err(ApprovalError::Expired { id, expired: found.expires });
                    }
                    let rows: Vec<_> = signatures.into_iter().map(|(number, it)| signature_row(&id, number, it)).collect();
                    let insert = "INSERT INTO approval_item_signature (approval, person, number, keyid, sig, at)";
                    let replace = " ON CONFLICT (approval, person, number) DO UPDATE SET keyid = excluded.keyid, sig = excluded.sig, at = excluded.at";
                    Ok(insert_rows(connection, insert, replace, rows).await?)
                })
            })
            .await
    }

    /// The signatures of each item, the earliest first.
    #[boxed]
    pub async fn item_signatures(&self, id: &str) -> Result<BTreeMap<usize, Vec<ApprovalSignature>>, StoreError> {
        let rows = query("SELECT * FROM approval_item_signature WHERE approval = $1 ORDER BY at, person").bind(id);
        let mut signatures: BTreeMap<usize, Vec<ApprovalSignature>> = BTreeMap::new();
        for row in rows.fetch_all(&mut self.database.read().await?).await? {
            signatures.entry(number(&row)?).or_default().push(read_signature(&row)?);
        }
        Ok(signatures)
    }

    /// The people who have signed any item, the earliest first.
    #[boxed]
    pub async fn item_signers(&self, id: &str) -> Result<Vec<String>, StoreError> {
        let rows = query(
            "SELECT person FROM approval_item_signature WHERE approval = $1 GROUP BY person ORDER BY MIN(at), person",
        );
        let rows = rows.bind(id).fetch_all(&mut self.database.read().await?).await?;
        rows.iter().map(|row| columns::text(row, "person")).collect()
    }
}

async fn states(connection: &mut Connection, id: &str) -> Result<BTreeMap<usize, ItemState>, StoreError> {
    let rows =
        query("SELECT number, state FROM approval_item WHERE approval = $1").bind(id).fetch_all(connection).await?;
    rows.iter().map(|row| Ok((number(row)?, columns::parse_column(row, "state")?))).collect()
}

/// Gives a state to those of the items that still wait.
async fn mark_waiting(
    connection: &mut Connection,
    id: &str,
    numbers: Vec<usize>,
    state: ItemState,
) -> Result<(), StoreError> {
    let rows: Vec<_> = numbers.into_iter().map(|number| item_row(id, number, state, None)).collect();
    insert_rows(connection, INSERT, " ON CONFLICT (approval, number) DO NOTHING", rows).await
}

fn item_row(id: &str, number: usize, state: ItemState, outcome: Option<Vec<u8>>) -> [Value; 4] {
    [id.into(), sql_int(number as u64).into(), state.as_str().into(), outcome.into()]
}

fn signature_row(id: &str, number: usize, signature: ApprovalSignature) -> [Value; 6] {
    let ApprovalSignature { person, keyid, sig, at } = signature;
    [
        id.into(),
        person.into(),
        sql_int(number as u64).into(),
        keyid.to_string().into(),
        sig.to_vec().into(),
        at.as_micros().into(),
    ]
}

pub(super) fn number(row: &Row) -> Result<usize, StoreError> {
    usize::try_from(columns::count(row, "number")?).map_err(|_| StoreError::Corrupt { column: "number" })
}
