//! Adds to own records what this member's people are shown with them.

use std::collections::BTreeMap;

use comity_core::approvals::action::CommandAction;
use comity_core::list::BallotId;
use comity_core::sharing::holder::Holder;
use comity_core::sharing::no_access::NoAccess;
use comity_core::{MemberId, RecordId, SpiffeId};
use comity_store::records::StoredRecord;

use crate::error::{AppError, InternalError};
use crate::records::notes::stored::VisibleBatches;
use crate::records::reading::RecordReader;
use crate::records::view::OwnRecord;

impl RecordReader {
    /// Own records as this member's people are shown them: with their ballots, and with who has them and who gets them.
    pub(crate) async fn own_all(&self, person: &SpiffeId, rows: Vec<StoredRecord>) -> Result<Vec<OwnRecord>, AppError> {
        let mut own = self.own_without_parties(person, rows).await?;
        self.add_parties(person, own.iter_mut().collect()).await?;
        Ok(own)
    }

    /// Adds who has each record and who gets it. That asks the policy of each party, which takes far longer than
    /// reading the record, so a search does it only for what it has found.
    pub(super) async fn add_parties(&self, person: &SpiffeId, records: Vec<&mut OwnRecord>) -> Result<(), AppError> {
        let mut shared = BTreeMap::<MemberId, Vec<RecordId>>::new();
        for OwnRecord { row, .. } in &records {
            row.shares.keys().for_each(|party| shared.entry(*party).or_default().push(row.id));
        }
        let mut causes = BTreeMap::<RecordId, BTreeMap<MemberId, NoAccess>>::new();
        for (party, records) in shared {
            for (record, cause) in self.policies.causes(person, party, &records).await? {
                causes.entry(record).or_default().insert(party, cause);
            }
        }
        let mut holders = BTreeMap::<RecordId, Vec<Holder>>::new();
        for held in self.held_copies(person, None, &Vec::from_iter(records.iter().map(|own| own.row.id))).await? {
            holders.entry(held.record).or_default().push(held.holder);
        }
        for own in records {
            own.without_access = causes.remove(&own.row.id).unwrap_or_default();
            own.holders = holders.remove(&own.row.id).unwrap_or_default();
        }
        Ok(())
    }

    /// INVARIANT: until [`Self::add_parties`], nobody may ask these who sees them, or whether they count as shared.
    pub(super) async fn own_without_parties(
        &self,
        person: &SpiffeId,
        rows: Vec<StoredRecord>,
    ) -> Result<Vec<OwnRecord>, AppError> {
        let mut struck = self.notes.struck_among(&rows).await?;
        let left_out = self.notes.left_out_among(&rows).await?;
        let mut own = Vec::with_capacity(rows.len());
        let mut sets = VisibleBatches::new();
        for row in rows {
            let of = row.id;
            let (is_struck, struck_from) = match struck.remove(&of) {
                Some(set) => (true, self.notes.may_see_batch(person, &set, &mut sets).await?.then_some(set)),
                None => (false, None),
            };
            let ballot = self.ballot_of_version(&row).await?;
            let was_left_out = ballot.is_none() && left_out.contains(&of);
            let was_withdrawn = self.store.records().was_withdrawn(of);
            own.push(OwnRecord {
                ballot,
                without_access: BTreeMap::new(),
                holders: Vec::new(),
                is_struck,
                struck_from,
                was_left_out,
                was_withdrawn,
                row,
            });
        }
        Ok(own)
    }

    /// A proposal can be edited once its tabling is refused. If that takes effect all the same, the ballot has another
    /// text, and the present one is not tabled.
    async fn ballot_of_version(&self, row: &StoredRecord) -> Result<Option<BallotId>, AppError> {
        let ballot = self.ballot_of(row.id);
        if ballot.is_none() || row.ballot == ballot {
            return Ok(ballot);
        }
        let tables_other_version = |command: &CommandAction| matches!(command, CommandAction::Table { proposal, version, .. } if *proposal == row.id && *version != row.version);
        for approval in self.store.approvals().unsettled().await.map_err(InternalError::Store)? {
            let action = approval.action().map_err(InternalError::Store)?;
            if row.tabling.is_none() && action.commands().iter().any(tables_other_version) {
                return Ok(None);
            }
        }
        Ok(ballot)
    }

    pub(crate) async fn own(&self, person: &SpiffeId, row: StoredRecord) -> Result<OwnRecord, AppError> {
        let missing = || InternalError::Corrupt { what: "record", problem: "one was asked for, and none came".into() };
        Ok(self.own_all(person, vec![row]).await?.pop().ok_or_else(missing)?)
    }

    /// The ballot of a tabled record.
    pub(crate) fn ballot_of(&self, record: RecordId) -> Option<BallotId> {
        self.consensus.read(|list| list.ballot_of(record).map(|ballot| ballot.id))
    }
}
