//! Stores the decisions to share records with parties, and to take them back.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::share_row::{ShareCap, ShareEvent};
use comity_core::{MemberId, RecordId, Timestamp};

use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::{query, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::later_decisions::{self, LaterDecision};
use crate::records::rows::{self, LostVersionState};
use crate::records::types::{NewRecord, NewShare, RecordError, RecordState, StoredRecord};
use crate::records::{Records, covering_notes, insert, lost_version};
use crate::restore::erasure_journal::ErasureJournal;
use crate::restore::taken_back;
use crate::sharing::outbox::refused;
use crate::sharing::shares;
use crate::sharing::shares::Pair;
use crate::sharing::shares::table::pair_of;

pub(crate) const CAPPED: &str = "SELECT record, party, cap_number FROM share WHERE cap_number IS NOT NULL";

impl Records {
    /// Shares records with more parties, or on other terms: all of them or none. How much each party gets is decided when it fetches
    /// them. A draft becomes shared. Repeating the call only makes the decisions again.
    ///
    /// # Errors
    /// One of the records does not exist, has another version by now, is withdrawn, recalled or known to be replaced, or
    /// the database failed.
    #[boxed]
    pub async fn share(&self, new: NewShare) -> Result<(), RecordError> {
        self.create_and_share(Vec::new(), vec![new], BTreeMap::new(), None).await
    }

    /// What a share would undo, if the approval at this position asks for it.
    #[boxed]
    pub async fn later_decisions(&self, share: &NewShare, approval: u64) -> Result<Vec<LaterDecision>, StoreError> {
        later_decisions::find(&mut self.database.read().await?, &self.sealer, share, approval).await
    }

    /// The pairs of these records for which a share, earlier terms or a taking back are stored.
    #[boxed]
    pub async fn decided_pairs(&self, records: &[RecordId]) -> Result<BTreeSet<(RecordId, MemberId)>, StoreError> {
        let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
        let select = "SELECT record, party FROM share WHERE record IN";
        select_in(&mut self.database.read().await?, select, None, &keys, "").await?.iter().map(pair_of).collect()
    }

    /// Ends the shares and grants of records and their covering notes for one party, which gets a retraction of each
    /// that it has. If it is not active and `may_hold_any`, it gets one of each.
    #[boxed]
    pub async fn take_back(
        &self,
        party: MemberId,
        mut records: BTreeSet<RecordId>,
        may_hold_any: bool,
    ) -> Result<(), StoreError> {
        let notes = covering_notes::ending_for_party(&mut self.database.read().await?, &records, party).await?;
        records.extend(notes);
        let sealer = self.sealer.clone();
        let erasures = self.erasures.clone();
        let database = self.database.changing(records.iter().copied());
        let ended = database.write(move |connection| {
            Box::pin(async move {
                let event = ShareEvent::TakeBack { at: comity_system::now(), is_blind: may_hold_any };
                let applied = shares::apply_to_party(connection, &sealer, party, records, event).await?;
                taken_back::note_shares(connection, &erasures, &applied.lines).await
            })
        });
        self.notified(ended.await)
    }

    /// Limits the shares of one record to what each party may have now, until two people share it again.
    #[boxed]
    pub async fn cap_shares(
        &self,
        record: RecordId,
        caps: Vec<(MemberId, Option<ReleaseLevel>)>,
        at: Timestamp,
    ) -> Result<(), StoreError> {
        let number = at.as_micros().unsigned_abs();
        let capped = |(party, most)| ((record, party), ShareEvent::Capped(ShareCap { most, number }));
        let events = caps.into_iter().map(capped).collect();
        let sealer = self.sealer.clone();
        self.database.write(move |c| Box::pin(async move { shares::apply(c, &sealer, events).await.map(drop) })).await
    }

    /// The record and the party of each capped share, and the number of its cap.
    #[boxed]
    pub async fn capped_shares(&self) -> Result<Vec<(RecordId, MemberId, u64)>, StoreError> {
        let mut capped = Vec::new();
        for row in query(CAPPED).fetch_all(&mut self.database.read().await?).await? {
            let (record, party) = pair_of(&row)?;
            capped.push((record, party, columns::count(&row, "cap_number")?));
        }
        Ok(capped)
    }

    /// Stores records and shares records, as one decision that is carried out completely or not at all. It can be carried out again
    /// without further effect. `annulled` has the annulled entries of which the two people know, and `approval` is the
    /// position of the one that asks for it.
    ///
    /// # Errors
    /// As [`Records::create`] and [`Records::share`], or it would undo a [`LaterDecision`].
    #[boxed]
    pub async fn create_and_share(
        &self,
        new: Vec<NewRecord>,
        shares: Vec<NewShare>,
        annulled: BTreeMap<RecordId, EntryId>,
        approval: Option<u64>,
    ) -> Result<(), RecordError> {
        new.iter().try_for_each(|new| self.ensure_ours(new))?;
        let sealer = self.sealer.clone();
        let erasures = self.erasures.clone();
        let mut events = Vec::new();
        for share in &shares {
            let notes = covering_notes::returning_with(&mut self.database.read().await?, share).await?;
            events.extend(notes.into_iter().map(|pair| (pair, ShareEvent::TakeBack { at: share.at, is_blind: false })));
        }
        let shared = shares.iter().flat_map(|share| &share.records).map(|(record, _)| *record);
        let shared = shared.chain(events.iter().map(|((note, _), _)| *note));
        let result = self
            .database
            .changing(new.iter().map(|new| new.id).chain(shared))
            .write(move |c| {
                Box::pin(async move {
                    create_missing(c, &sealer, new).await?;
                    for share in &shares {
                        mark_as_shared(c, &sealer, &erasures, share).await?;
                        events.extend(events_of(share, &annulled, approval, &erasures));
                    }
                    let applied = shares::apply(c, &sealer, events).await?;
                    if let Some(&(pair, kind)) = applied.refused.first() {
                        return Err(LaterDecision::of(pair, kind).into());
                    }
                    Ok(taken_back::note_shares(c, &erasures, &applied.lines).await?)
                })
            })
            .await;
        self.notified(result)
    }
}

fn events_of(
    share: &NewShare,
    annulled: &BTreeMap<RecordId, EntryId>,
    approval: Option<u64>,
    erasures: &ErasureJournal,
) -> Vec<(Pair, ShareEvent)> {
    let last_lines = erasures.last_lines();
    let event = |pair @ (record, _): Pair| ShareEvent::Share {
        terms: share.terms.clone(),
        at: share.at,
        approval,
        after_annulment: annulled.get(&record).cloned(),
        last_line: last_lines.get(&pair).copied(),
    };
    share.pairs().into_iter().map(|pair| (pair, event(pair))).collect()
}

/// A record that already exists with the same content was stored by the same decision before.
async fn create_missing(connection: &mut Connection, sealer: &Sealer, new: Vec<NewRecord>) -> Result<(), RecordError> {
    for new in new {
        match rows::load(connection, sealer, new.id).await? {
            Some(found) if found.document == new.document => {}
            Some(_) => return Err(RecordError::IdTaken { id: new.id }),
            None => insert(connection, sealer, new).await?,
        }
    }
    Ok(())
}

/// Checks that the records may be shared, and does all that a share does outside its row.
async fn mark_as_shared(
    connection: &mut Connection,
    sealer: &Sealer,
    erasures: &ErasureJournal,
    new: &NewShare,
) -> Result<(), RecordError> {
    let ids: Vec<RecordId> = new.records.iter().map(|(id, _)| *id).collect();
    let loaded = rows::load_all(connection, sealer, &ids).await?;
    let mut loaded: BTreeMap<RecordId, StoredRecord> = loaded.into_iter().map(|row| (row.id, row)).collect();
    let mut drafts = Vec::new();
    for (id, expected) in &new.records {
        let found = match loaded.remove(id) {
            Some(found) => found,
            // Reading it alone tells a damaged record from a missing one.
            None => rows::require(connection, sealer, *id).await?,
        };
        found.expect_state(&[RecordState::Draft, RecordState::Shared, RecordState::Tabled])?;
        found.expect_version(*expected)?;
        lost_version::expect_up_to_date(erasures, &found)?;
        // Both people have been told of the lost version, so the record is no longer in doubt.
        if found.lost_version.is_some() {
            rows::set_lost_version_state(connection, *id, LostVersionState::None).await?;
        }
        if found.state == RecordState::Draft {
            drafts.push(id.to_string());
        }
    }
    let update = "UPDATE record SET state = 'shared', updated_at = $1 WHERE id IN ";
    select_in(connection, update, Some(new.at.as_micros().into()), &drafts, "").await?;
    let keys: Vec<String> = ids.iter().map(RecordId::to_string).collect();
    for party in &new.parties {
        refused::offer_again(connection, *party, &keys).await?;
    }
    Ok(())
}
