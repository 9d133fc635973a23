//! Approvals: an action waits until a person other than its author approves it.
//! It uses `database`, `encryption`, `records` and `notes`.
//!
//! An action is carried out at most once at a time. Approving it sets its state to `running`, and only the caller that did so carries it
//! out. Carrying out an action twice has the same effect as once. So if a crash interrupts one, it becomes `pending` again when the store
//! is opened, and a second approval completes it.

pub(crate) mod erasing;
pub mod idempotency;
mod items;
mod listing;
mod outcome;
pub mod request_id;
pub mod ticks;
mod types;
mod unsettled;

use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::outcome::Outcome;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{SpiffeId, Timestamp};

pub use outcome::StoredOutcome;
pub use types::{
    Approval, ApprovalError, ApprovalSignature, ApprovalState, InvalidApprovalState, ItemResult, NewApproval,
};

use crate::approvals::request_id::{RequestId, RequestKind};
use crate::boxed::boxed;
use crate::database::columns::{self, sql_limit};
use crate::database::sql::{Row, query};
use crate::database::{Connection, Database};
use crate::encryption::seal::{RecordKey, Sealer};
use crate::error::StoreError;
use crate::notes::{self, StoredNote};
use crate::records::{rows, tabling};

/// How many actions of one author may wait at the same time.
pub const PENDING_MAX_PER_AUTHOR: u64 = 1_000;

const PAYLOAD: &str = "payload";
const SUMMARY: &str = "summary";
const OUTCOME: &str = "outcome";

/// Actions that wait for a second person.
#[derive(Debug, Clone)]
pub struct Approvals {
    database: Database,
    sealer: Sealer,
}

impl Approvals {
    pub(crate) fn new(database: Database, sealer: Sealer) -> Self {
        Self { database, sealer }
    }

    /// Stores an action that needs a second person.
    ///
    /// # Errors
    /// The id is taken, the author has [`PENDING_MAX_PER_AUTHOR`] actions waiting, or the database failed.
    #[boxed]
    pub async fn create(&self, new: NewApproval) -> Result<Approval, ApprovalError> {
        self.create_for(new, None, Vec::new()).await
    }

    /// As [`Self::create`]. The same transaction stores its notes, and which request of the author created it.
    ///
    /// # Errors
    /// As [`Self::create`], or the request created something before. Then nothing is stored.
    #[boxed]
    pub async fn create_for(
        &self,
        new: NewApproval,
        request: Option<RequestId>,
        notes: Vec<StoredNote>,
    ) -> Result<Approval, ApprovalError> {
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let made = create(connection, &sealer, new).await?;
                    notes::append(connection, &sealer, notes).await?;
                    if let Some(request) = request {
                        let kind = RequestKind::Approval;
                        request_id::keep_created(connection, &sealer, &made.author, kind, &request, made.id.clone())
                            .await?;
                    }
                    Ok(made)
                })
            })
            .await
    }

    #[boxed]
    pub async fn get(&self, id: &str) -> Result<Option<Approval>, StoreError> {
        load(&mut self.database.read().await?, &self.sealer, id).await
    }

    /// Approves an action. Of several callers that do this for one approval, only one succeeds, and it carries the action out.
    ///
    /// # Errors
    /// There is no such approval, it was decided before, it has expired, the approver is its author, or the database failed.
    #[boxed]
    pub async fn claim(&self, id: &str, approver: &SpiffeId, at: Timestamp) -> Result<Approval, ApprovalError> {
        let (id, approver, sealer) = (id.to_owned(), approver.clone(), self.sealer.clone());
        self.database
            .write(move |connection| Box::pin(async move { claim(connection, &sealer, id, &approver, at).await }))
            .await
    }

    /// Keeps a person's signature. It replaces an earlier one by the same person.
    ///
    /// # Errors
    /// There is no such approval, it was decided before, it has expired, or the database failed.
    #[boxed]
    pub async fn sign(&self, id: &str, signature: ApprovalSignature) -> Result<Approval, ApprovalError> {
        let (id, sealer) = (id.to_owned(), self.sealer.clone());
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let found = require_pending(connection, &sealer, &id).await?;
                    if signature.at >= found.expires {
                        return Err(ApprovalError::Expired { id, expired: found.expires });
                    }
                    query(
                        "INSERT INTO approval_signature (approval, person, keyid, sig, at) VALUES ($1, $2, $3, $4, $5)
                         ON CONFLICT (approval, person)
                         DO UPDATE SET keyid = excluded.keyid, sig = excluded.sig, at = excluded.at",
                    )
                    .bind(id)
                    .bind(signature.person)
                    .bind(signature.keyid.to_string())
                    .bind(signature.sig.to_vec())
                    .bind(signature.at.as_micros())
                    .execute(&mut *connection)
                    .await?;
                    Ok(found)
                })
            })
            .await
    }

    /// The signatures, one for each person, the earliest first.
    #[boxed]
    pub async fn signatures(&self, id: &str) -> Result<Vec<ApprovalSignature>, StoreError> {
        let rows = query("SELECT * FROM approval_signature WHERE approval = $1 ORDER BY at, person LIMIT $2")
            .bind(id)
            .bind(sql_limit(columns::PAGE_MAX_ROWS))
            .fetch_all(&mut self.database.read().await?)
            .await?;
        rows.iter().map(read_signature).collect()
    }

    /// Stores how a running action ended: what it did, or why it failed.
    ///
    /// # Errors
    /// There is no such approval, it is not running, or the database failed.
    #[boxed]
    pub async fn finish(&self, id: &str, outcome: Outcome) -> Result<Approval, ApprovalError> {
        self.end_running(id, state_after(&outcome), Some(outcome)).await
    }

    /// Makes a running action pending again: it could not be carried out now, and another approval may carry it out later. `underway` is
    /// set if this attempt may have taken effect. Without it, what an earlier attempt has stored stays.
    ///
    /// # Errors
    /// There is no such approval, it is not running, or the database failed.
    #[boxed]
    pub async fn put_back(&self, id: &str, underway: Option<Outcome>) -> Result<Approval, ApprovalError> {
        self.end_running(id, ApprovalState::Pending, underway).await
    }

    async fn end_running(
        &self,
        id: &str,
        state: ApprovalState,
        outcome: Option<Outcome>,
    ) -> Result<Approval, ApprovalError> {
        let (id, sealer) = (id.to_owned(), self.sealer.clone());
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let found = require(connection, &sealer, &id).await?;
                    if found.state != ApprovalState::Running {
                        return Err(ApprovalError::NotRunning { id, state: found.state });
                    }
                    // Only the rules can make a submitted command fail, and then it is known to have no effect.
                    if state == ApprovalState::Failed && !found.kind.goes_to_log() {
                        keep_doubt(connection, &id).await?;
                    }
                    set_state(connection, &sealer, &id, state, outcome).await?;
                    require(connection, &sealer, &id).await
                })
            })
            .await
    }

    /// Ends all that could still be approved, because decisions on them may be lost. Returns their number.
    #[boxed]
    pub async fn end_pending(&self, approver: &SpiffeId, at: Timestamp) -> Result<usize, StoreError> {
        let (approver, sealer) = (approver.clone(), self.sealer.clone());
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let pending = query(
                        "SELECT id FROM approval WHERE state = 'pending' AND (expires_at > $1 OR outcome IS NOT NULL)",
                    );
                    let rows = pending.bind(at.as_micros()).fetch_all(&mut *connection).await?;
                    for row in &rows {
                        let id = columns::text(row, "id")?;
                        refuse(connection, &sealer, &id, (&approver, at), Outcome::EndedByLoss).await?;
                    }
                    Ok(rows.len())
                })
            })
            .await
    }

    /// Stores [`Approval::entry_text`], unless the action is decided or may have taken effect.
    #[boxed]
    pub async fn set_entry_text(&self, id: &str, digest: Hex32) -> Result<(), StoreError> {
        let update = "UPDATE approval SET entry_text = $2 WHERE id = $1 AND state = 'pending' AND outcome IS NULL";
        let update = query(update).bind(id).bind(digest.0.to_vec());
        self.database.write(move |connection| Box::pin(update.execute(connection))).await.map(drop)
    }

    /// Replaces a summary, to remove a name from it.
    #[boxed]
    pub async fn replace_summary(&self, id: &str, summary: String) -> Result<(), StoreError> {
        self.replace(id, "UPDATE approval SET summary = $2 WHERE id = $1", SUMMARY, summary.into_bytes()).await
    }

    /// Replaces an action with the part of it that was carried out.
    #[boxed]
    pub async fn replace_payload(&self, id: &str, payload: Vec<u8>) -> Result<(), StoreError> {
        self.replace(id, "UPDATE approval SET payload = $2 WHERE id = $1", PAYLOAD, payload).await
    }

    async fn replace(
        &self,
        id: &str,
        update: &'static str,
        place: &'static str,
        text: Vec<u8>,
    ) -> Result<(), StoreError> {
        let id = id.to_owned();
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let sealed = key_of(connection, &sealer, &id).await?.seal(place, &text)?;
                    query(update).bind(id).bind(sealed).execute(connection).await.map(drop)
                })
            })
            .await
    }

    /// Refuses an action. The author may withdraw the request, even if it has expired.
    ///
    /// # Errors
    /// There is no such approval, it was decided before, it is being carried out or was interrupted, or the database
    /// failed.
    #[boxed]
    pub async fn refuse(
        &self,
        id: &str,
        approver: &SpiffeId,
        outcome: Outcome,
        at: Timestamp,
    ) -> Result<Approval, ApprovalError> {
        let (id, approver, sealer) = (id.to_owned(), approver.clone(), self.sealer.clone());
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let found = require_pending(connection, &sealer, &id).await?;
                    // INVARIANT: an action that may have taken effect is refused only if the node would learn of that.
                    if found.outcome.is_some() && !found.may_be_submitted() {
                        return Err(ApprovalError::Underway { id });
                    }
                    refuse(connection, &sealer, &id, (&approver, at), outcome).await?;
                    require(connection, &sealer, &id).await
                })
            })
            .await
    }
}

/// Makes actions pending again that were running when the node crashed. They may have taken effect.
pub(crate) async fn put_back_running(connection: &mut Connection, sealer: &Sealer) -> Result<(), StoreError> {
    let rows = query("SELECT id FROM approval WHERE state = 'running'").fetch_all(&mut *connection).await?;
    for row in &rows {
        let id = columns::text(row, "id")?;
        set_state(connection, sealer, &id, ApprovalState::Pending, Some(Outcome::Interrupted)).await?;
    }
    Ok(())
}

async fn create(connection: &mut Connection, sealer: &Sealer, new: NewApproval) -> Result<Approval, ApprovalError> {
    if load(connection, sealer, &new.id).await?.is_some() {
        return Err(ApprovalError::IdTaken { id: new.id });
    }
    // INVARIANT: a request that was checked before an erasure stores no name after it.
    if rows::is_erased(connection, &new.resource).await? {
        return Err(ApprovalError::RecordErased { record: new.resource });
    }
    let row =
        query("SELECT COUNT(*) AS waiting FROM approval WHERE author = $1 AND state = 'pending' AND expires_at > $2")
            .bind(new.author.to_string())
            .bind(new.created.as_micros())
            .fetch_one(&mut *connection)
            .await?;
    if columns::count(&row, "waiting")? >= PENDING_MAX_PER_AUTHOR {
        return Err(ApprovalError::TooMany { author: new.author, limit: PENDING_MAX_PER_AUTHOR });
    }
    let id = new.id.clone();
    insert(connection, sealer, new).await?;
    require(connection, sealer, &id).await
}

/// Makes the approval of a dossier done, whose decision a restore has lost. `new` is for one whose request is lost,
/// too.
pub(crate) async fn stand_in(
    connection: &mut Connection,
    sealer: &Sealer,
    new: NewApproval,
    decided: Timestamp,
) -> Result<(), StoreError> {
    let id = new.id.clone();
    let approver = new.author.clone();
    let select = query("SELECT state FROM approval WHERE id = $1").bind(id.as_str());
    match select.fetch_optional(&mut *connection).await? {
        Some(row) if columns::parse_column::<ApprovalState>(&row, "state")? == ApprovalState::Done => return Ok(()),
        Some(_) => {}
        None => insert(connection, sealer, new).await?,
    }
    set_decider(connection, &id, (&approver, decided)).await?;
    set_state(connection, sealer, &id, ApprovalState::Done, Some(Outcome::DossierApproved)).await
}

async fn insert(connection: &mut Connection, sealer: &Sealer, new: NewApproval) -> Result<(), StoreError> {
    let (key, wrapped) = sealer.new_key(&new.id)?;
    query(
        "INSERT INTO approval (id, position, kind, state, author, seal_key, payload, summary, resource, resource_version,
             created_at, expires_at, author_chain)
         VALUES ($1, (SELECT COALESCE(MAX(position), 0) + 1 FROM approval), $2, 'pending', $3, $4, $5, $6, $7, $8, $9, $10,
             $11)",
    )
    .bind(new.id.clone())
    .bind(new.kind.as_str())
    .bind(new.author.to_string())
    .bind(wrapped)
    .bind(key.seal(PAYLOAD, &new.payload)?)
    .bind(key.seal(SUMMARY, new.summary.as_bytes())?)
    .bind(new.resource)
    .bind(new.resource_version.map(|version| version.to_string()))
    .bind(new.created.as_micros())
    .bind(new.expires.as_micros())
    .bind(new.author_chain)
    .execute(connection)
    .await
    .map(drop)
}

async fn claim(
    connection: &mut Connection,
    sealer: &Sealer,
    id: String,
    approver: &SpiffeId,
    at: Timestamp,
) -> Result<Approval, ApprovalError> {
    let found = require_pending(connection, sealer, &id).await?;
    if found.has_expired(at) {
        return Err(ApprovalError::Expired { id, expired: found.expires });
    }
    // INVARIANT: nobody can approve their own action, whichever role they use.
    if found.author.is_same_person(approver) {
        return Err(ApprovalError::SamePerson { id });
    }
    set_decider(connection, &id, (approver, at)).await?;
    set_state(connection, sealer, &id, ApprovalState::Running, None).await?;
    require(connection, sealer, &id).await
}

async fn refuse(
    connection: &mut Connection,
    sealer: &Sealer,
    id: &str,
    decider: (&SpiffeId, Timestamp),
    outcome: Outcome,
) -> Result<(), StoreError> {
    keep_doubt(connection, id).await?;
    set_decider(connection, id, decider).await?;
    set_state(connection, sealer, id, ApprovalState::Refused, Some(outcome)).await?;
    // A damaged approval must be refused all the same.
    let dropped = drop_waiting_text(connection, sealer, id).await;
    sealer.unless_damaged(id, dropped).map(drop)
}

/// Comes before an approval is refused or fails. If an earlier attempt may have taken effect, that stays known.
async fn keep_doubt(connection: &mut Connection, id: &str) -> Result<(), StoreError> {
    for update in [
        "UPDATE approval SET late_effect = 'possible', attempted_by = decided_by WHERE id = $1 AND outcome IS NOT NULL",
        "UPDATE approval_item SET is_stopped = 1 WHERE approval = $1 AND state = 'submitted'",
    ] {
        query(update).bind(id).execute(&mut *connection).await?;
    }
    Ok(())
}

fn state_after(outcome: &Outcome) -> ApprovalState {
    match outcome {
        Outcome::Failed { .. } | Outcome::SetCarriedOut { done: 0, .. } => ApprovalState::Failed,
        _ => ApprovalState::Done,
    }
}

async fn set_decider(
    connection: &mut Connection,
    id: &str,
    (who, at): (&SpiffeId, Timestamp),
) -> Result<(), StoreError> {
    let update = query("UPDATE approval SET decided_by = $2, decided_at = $3 WHERE id = $1");
    update.bind(id).bind(who.to_string()).bind(at.as_micros()).execute(connection).await.map(drop)
}

/// Without an `outcome`, the stored one stays.
///
/// INVARIANT: a record is marked as being tabled only while its approval runs, or is pending and may still commit.
async fn set_state(
    connection: &mut Connection,
    sealer: &Sealer,
    id: &str,
    state: ApprovalState,
    outcome: Option<Outcome>,
) -> Result<(), StoreError> {
    let outcome = match outcome {
        None => None,
        Some(outcome) => {
            Some(key_of(connection, sealer, id).await?.seal(OUTCOME, &StoredOutcome::from(&outcome).to_bytes())?)
        }
    };
    let update = "UPDATE approval SET state = $2, outcome = COALESCE($3, outcome) WHERE id = $1 RETURNING outcome";
    let row = query(update).bind(id).bind(state.as_str()).bind(outcome).fetch_one(&mut *connection).await?;
    let may_have_acted = columns::bytes_if_any(&row, OUTCOME)?.is_some();
    match state {
        ApprovalState::Running => Ok(()),
        ApprovalState::Pending if may_have_acted => {
            query("UPDATE approval SET decided_at = NULL WHERE id = $1").bind(id).execute(connection).await.map(drop)
        }
        ApprovalState::Pending => {
            let update = query("UPDATE approval SET decided_by = NULL, decided_at = NULL WHERE id = $1");
            update.bind(id).execute(&mut *connection).await?;
            tabling::end(connection, id).await
        }
        ApprovalState::Done | ApprovalState::Refused | ApprovalState::Failed => tabling::end(connection, id).await,
    }
}

/// The text of a refused correction may name the wrong person. If it stayed, only the record's erasure would remove it.
async fn drop_waiting_text(connection: &mut Connection, sealer: &Sealer, id: &str) -> Result<(), StoreError> {
    let action = load(connection, sealer, id).await?.and_then(|approval| approval.action().ok());
    let Some(Action::Record(RecordAction::Correction(mut correction))) = action else { return Ok(()) };
    correction.document = None;
    let payload = canonical::to_vec(&Action::Record(RecordAction::Correction(correction)));
    let sealed = key_of(connection, sealer, id).await?.seal(PAYLOAD, &payload)?;
    query("UPDATE approval SET payload = $2 WHERE id = $1").bind(id).bind(sealed).execute(connection).await.map(drop)
}

async fn require_pending(connection: &mut Connection, sealer: &Sealer, id: &str) -> Result<Approval, ApprovalError> {
    let found = require(connection, sealer, id).await?;
    if found.state == ApprovalState::Pending {
        return Ok(found);
    }
    Err(ApprovalError::NotPending { id: found.id, state: found.state, decided_by: found.decided_by })
}

async fn require(connection: &mut Connection, sealer: &Sealer, id: &str) -> Result<Approval, ApprovalError> {
    load(connection, sealer, id).await?.ok_or_else(|| ApprovalError::NotFound { id: id.to_owned() })
}

async fn load(connection: &mut Connection, sealer: &Sealer, id: &str) -> Result<Option<Approval>, StoreError> {
    let row = query("SELECT * FROM approval WHERE id = $1").bind(id).fetch_optional(connection).await?;
    row.map(|row| read(&row, sealer)).transpose()
}

async fn key_of(connection: &mut Connection, sealer: &Sealer, id: &str) -> Result<RecordKey, StoreError> {
    let row = query("SELECT seal_key FROM approval WHERE id = $1").bind(id).fetch_one(connection).await?;
    sealer.key(id, &columns::bytes(&row, "seal_key")?)
}

fn read_signature(row: &Row) -> Result<ApprovalSignature, StoreError> {
    let sig = columns::bytes(row, "sig")?.try_into().map_err(|_| StoreError::Corrupt { column: "sig" })?;
    Ok(ApprovalSignature {
        person: columns::text(row, "person")?,
        keyid: columns::parse_column(row, "keyid")?,
        sig,
        at: columns::instant(row, "at")?,
    })
}

fn read(row: &Row, sealer: &Sealer) -> Result<Approval, StoreError> {
    let id = columns::text(row, "id")?;
    let key = sealer.key(&id, &columns::bytes(row, "seal_key")?)?;
    let summary = key.open(SUMMARY, &columns::bytes(row, SUMMARY)?)?;
    let outcome = |sealed: Vec<u8>| {
        StoredOutcome::from_bytes(key.open(OUTCOME, &sealed)?).ok_or(StoreError::Corrupt { column: OUTCOME })
    };
    Ok(Approval {
        id,
        position: columns::count(row, "position")?,
        kind: columns::parse_column(row, "kind")?,
        state: columns::parse_column(row, "state")?,
        author: columns::parse_column(row, "author")?,
        author_chain: row.get("author_chain")?,
        payload: key.open(PAYLOAD, &columns::bytes(row, PAYLOAD)?)?,
        summary: String::from_utf8(summary).map_err(|_| StoreError::Corrupt { column: SUMMARY })?,
        resource: columns::text(row, "resource")?,
        resource_version: columns::parsed_if_any(row, "resource_version")?,
        created: columns::instant(row, "created_at")?,
        expires: columns::instant(row, "expires_at")?,
        decided_by: columns::parsed_if_any(row, "decided_by")?,
        decided: columns::instant_if_any(row, "decided_at")?,
        outcome: columns::bytes_if_any(row, OUTCOME)?.map(outcome).transpose()?,
        attempted_by: columns::parsed_if_any(row, "attempted_by")?,
        late_effect: columns::parsed_if_any(row, "late_effect")?,
        entry_text: columns::digest_if_any(row, "entry_text")?,
    })
}

#[cfg(test)]
#[path = "approvals_tests.rs"]
mod tests;
