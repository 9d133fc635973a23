//! Stores the decisions to share records with parties, and to take them back.

use std::collections::BTreeSet;

use comity_core::{MemberId, RecordId};

use crate::boxed::boxed;
use crate::database::Connection;
use crate::erasures::Erasures;
use crate::error::StoreError;
use crate::judgements::{self, Judgement};
use crate::outbox::{queue, refused};
use crate::records::later_decisions::{self, LaterDecision};
use crate::records::rows::{self, Doubt};
use crate::records::types::{NewRecord, NewShare, RecordError, RecordState};
use crate::records::{Records, ended_terms, insert, lost_version};
use crate::seal::Sealer;
use crate::taken_back;

impl Records {
    /// Shares records with more parties, or on other terms: all of them or none. How much each party gets is decided when it fetches
    /// them. A draft becomes shared. Repeating the call only makes the decisions again.
    ///
    /// # Errors
    /// One of the records does not exist, has another version by now, is withdrawn, recalled or known to be replaced, or
    /// the database failed.
    #[boxed]
    pub async fn share(&self, new: NewShare) -> Result<(), RecordError> {
        self.create_and_share(Vec::new(), vec![new], Vec::new(), None).await
    }

    /// What a share would undo, if the approval at this position asks for it.
    #[boxed]
    pub async fn later_decisions(&self, share: &NewShare, approval: u64) -> Result<Vec<LaterDecision>, StoreError> {
        later_decisions(&mut self.database.read().await?, share, approval).await
    }

    /// Ends the shares and grants of records for one party, which gets a retraction of each that it has. If it is not
    /// active and `may_hold_any`, it gets one of each.
    #[boxed]
    pub async fn take_back(
        &self,
        party: MemberId,
        records: BTreeSet<RecordId>,
        may_hold_any: bool,
    ) -> Result<(), StoreError> {
        let sealer = self.sealer.clone();
        let erasures = self.erasures.clone();
        let database = self.database.changing(records.iter().copied());
        let ended = database.write(move |c| {
            Box::pin(async move { taken_back::end_shares(c, &sealer, &erasures, party, &records, may_hold_any).await })
        });
        self.notified(ended.await)
    }

    /// Stores records and shares records, as one decision that is carried out completely or not at all. It can be carried out again
    /// without further effect. `notes` are about the shares, and `approval` is the position of the one that asks for it.
    ///
    /// # Errors
    /// As [`Records::create`] and [`Records::share`], or it would undo a [`LaterDecision`].
    #[boxed]
    pub async fn create_and_share(
        &self,
        new: Vec<NewRecord>,
        shares: Vec<NewShare>,
        notes: Vec<Judgement>,
        approval: Option<u64>,
    ) -> Result<(), RecordError> {
        new.iter().try_for_each(|new| self.ensure_ours(new))?;
        let sealer = self.sealer.clone();
        let erasures = self.erasures.clone();
        let shared = shares.iter().flat_map(|share| &share.records).map(|(record, _)| *record);
        let result = self
            .database
            .changing(new.iter().map(|new| new.id).chain(shared))
            .write(move |c| {
                Box::pin(async move {
                    if let Some(approval) = approval {
                        expect_no_later_decision(c, &shares, approval).await?;
                    }
                    judgements::append(c, &sealer, notes).await?;
                    create_and_share(c, &sealer, &erasures, new, shares).await
                })
            })
            .await;
        self.notified(result)
    }
}

async fn later_decisions(
    connection: &mut Connection,
    share: &NewShare,
    approval: u64,
) -> Result<Vec<LaterDecision>, StoreError> {
    let records: Vec<RecordId> = share.records.iter().map(|(record, _)| *record).collect();
    let mut found = Vec::new();
    for party in &share.parties {
        found.extend(later_decisions::find(connection, &records, *party, &share.terms, approval).await?);
    }
    Ok(found)
}

async fn expect_no_later_decision(
    connection: &mut Connection,
    shares: &[NewShare],
    approval: u64,
) -> Result<(), RecordError> {
    for share in shares {
        if let Some(later) = later_decisions(connection, share, approval).await?.pop() {
            return Err(later.into());
        }
    }
    Ok(())
}

/// Stores and shares what one decision asks for, all of it or nothing. A record that already exists with the same content was stored by
/// the same decision before.
async fn create_and_share(
    connection: &mut Connection,
    sealer: &Sealer,
    erasures: &Erasures,
    new: Vec<NewRecord>,
    shares: Vec<NewShare>,
) -> Result<(), RecordError> {
    for new in new {
        match rows::load(connection, sealer, new.id).await? {
            Some(found) if found.document == new.document => {}
            Some(_) => return Err(RecordError::IdTaken { id: new.id }),
            None => insert(connection, sealer, new).await?,
        }
    }
    for new in &shares {
        share(connection, sealer, erasures, new).await?;
    }
    // Last, because a rollback does not undo a line in the file.
    for new in &shares {
        let records = Vec::from_iter(new.records.iter().map(|(record, _)| *record));
        for party in &new.parties {
            taken_back::note_shared(connection, erasures, *party, &records, &new.terms).await?;
        }
    }
    Ok(())
}

async fn share(
    connection: &mut Connection,
    sealer: &Sealer,
    erasures: &Erasures,
    new: &NewShare,
) -> Result<(), RecordError> {
    let parties: Vec<MemberId> = new.parties.iter().copied().collect();
    for (id, expected) in &new.records {
        let found = rows::require(connection, sealer, *id).await?;
        found.expect_state(&[RecordState::Draft, RecordState::Shared, RecordState::Tabled])?;
        found.expect_version(*expected)?;
        lost_version::expect_up_to_date(erasures, &found)?;
        let key = rows::key_of(connection, sealer, *id).await?.ok_or(RecordError::NotFound { id: *id })?;
        for party in &new.parties {
            rows::put_share(connection, &key, *id, *party, &new.terms, new.at).await?;
            refused::offer_again(connection, *party, *id).await?;
            queue::enqueue(connection, *party, *id).await?;
        }
        // Two people have been shown the earlier terms now.
        ended_terms::change(connection, sealer, std::slice::from_ref(&found), &parties, new.at, |_, _, _| None).await?;
        // Both people have also been told of the lost version, so the record is no longer in doubt.
        if found.lost_version.is_some() {
            rows::set_doubt(connection, *id, Doubt::None).await?;
        }
        if found.state == RecordState::Draft {
            rows::set_state(connection, *id, RecordState::Shared, new.at).await?;
        }
    }
    Ok(())
}
