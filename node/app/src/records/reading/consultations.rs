//! Who was asked about each proposal, and what they said, as far as a reader may know.
//!
//! A partner counts as asked once it was sent the text. So nothing here asks a policy, which would be slow for hundreds
//! of proposals and dozens of partners.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::list::standing::Consultation;
use comity_core::records::document::Document;
use comity_core::sharing::holder::HolderState;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::{Marking, MemberId, RecordId, RecordKind, SpiffeId, Timestamp, VersionId};
use comity_store::records::StoredRecord;
use jiff::civil::Date;

use crate::ballots::proposals::proposal_of;
use crate::error::{AppError, InternalError};
use crate::policies::annulled::Amends;
use crate::records::reading::RecordReader;
use crate::records::reading::questions::{covering_note, received_stance};
use crate::records::view::{Outline, RecordView};
use crate::records::{Position, ROWS_PER_PAGE, ensure_not_taken_back};

/// A version of a record of which something is shown.
#[derive(Debug, Clone)]
pub(crate) struct UsedRecord {
    pub(crate) id: RecordId,
    pub(crate) version: VersionId,
    pub(crate) marking: Marking,
    /// When it was written or received.
    time: Timestamp,
}

/// An own or a received proposal whose text the reader may see.
#[derive(Debug)]
pub(crate) struct HeldProposal {
    pub(crate) record: UsedRecord,
    pub(crate) text: Outline,
    /// Known only of an own one.
    pub(crate) amends: Option<EntryId>,
}

/// The consultation on one proposal.
#[derive(Debug, Default)]
pub(crate) struct KnownConsultation {
    pub(crate) states: Consultation,
    /// The day that the newest covering note names.
    pub(crate) reply_by: Option<Date>,
    /// The opinion of each state that counts, and under the proposer its note.
    pub(crate) used: BTreeMap<MemberId, UsedRecord>,
}

impl UsedRecord {
    pub(crate) fn of(record: &RecordView) -> Self {
        Self { id: record.id(), version: record.version(), marking: record.marking().clone(), time: record.time() }
    }

    fn of_row(row: &StoredRecord) -> Self {
        Self { id: row.id, version: row.version, marking: row.document.marking().clone(), time: row.written }
    }
}

impl RecordReader {
    pub(crate) async fn held_proposals(&self, person: &SpiffeId) -> Result<BTreeMap<RecordId, HeldProposal>, AppError> {
        let amended = self.notes.all_notes::<Amends>().await?;
        let mut held = BTreeMap::new();
        for row in self.own_rows(person, RecordKind::Proposal).await? {
            let amends = amended.get(&row.id.to_string()).map(|note| note.entry.clone());
            let text = proposal_of(&row).map(|it| Outline::of(&it.subject, &it.incidents))?;
            held.insert(row.id, HeldProposal { record: UsedRecord::of_row(&row), text, amends });
        }
        for copy in self.all_of(person, RecordKind::Proposal, &|_| true, Position::RECEIVED).await? {
            let Some(text) = copy.outline() else { continue };
            held.insert(copy.id(), HeldProposal { record: UsedRecord::of(&copy), text, amends: None });
        }
        Ok(held)
    }

    /// The consultations on proposals that the person holds. `partners` are the states that could have been asked.
    pub(crate) async fn consultations(
        &self,
        person: &SpiffeId,
        proposals: &[&UsedRecord],
        partners: &[MemberId],
    ) -> Result<BTreeMap<RecordId, KnownConsultation>, AppError> {
        let own = self.members.member();
        let readers = self.readers_of(proposals).await?;
        let mut found = BTreeMap::<RecordId, KnownConsultation>::new();
        for proposal in proposals.iter().map(|proposal| proposal.id) {
            let is_asked = |partner: &MemberId| (*partner, readers.contains(&(proposal, *partner)));
            found.entry(proposal).or_default().states.asked = match proposal.originator() == own {
                true => partners.iter().map(is_asked).collect(),
                false => [(own, true)].into(),
            };
        }
        self.add_own_messages(person, &mut found).await?;
        let is_wanted = |record: &RecordView| record.about().is_some_and(|about| found.contains_key(&about));
        let mut received = self.all_of(person, RecordKind::Opinion, &is_wanted, Position::RECEIVED).await?;
        received.sort_by_key(RecordView::arrival);
        for record in received {
            let Some(known) = record.about().and_then(|about| found.get_mut(&about)) else { continue };
            let sender = record.id().originator();
            match (received_stance(&record), covering_note(&record)) {
                (Some(stance), _) => drop(known.states.opinions.insert(sender, stance)),
                (None, Some(note)) => known.reply_by = note.reply_by,
                (None, None) => continue,
            }
            known.used.insert(sender, UsedRecord::of(&record));
        }
        for proposal in proposals {
            let Some(known) = found.get_mut(&proposal.id) else { continue };
            let earlier = known.used.iter().filter(|(_, opinion)| opinion.time < proposal.time);
            known.states.outdated = earlier.map(|(state, _)| *state).collect();
        }
        Ok(found)
    }

    /// Adds this member's opinions and covering notes that have reached a partner.
    async fn add_own_messages(
        &self,
        person: &SpiffeId,
        found: &mut BTreeMap<RecordId, KnownConsultation>,
    ) -> Result<(), AppError> {
        let own = self.members.member();
        let mut rows = self.own_rows(person, RecordKind::Opinion).await?;
        rows.retain(|row| row.document.about().is_some_and(|about| found.contains_key(&about)));
        rows.sort_by_key(|row| (row.written, row.position));
        let used: Vec<UsedRecord> = rows.iter().map(UsedRecord::of_row).collect();
        let readers = self.readers_of(&Vec::from_iter(&used)).await?;
        let sent: BTreeSet<RecordId> = readers.into_iter().map(|(record, _)| record).collect();
        for (row, used) in rows.into_iter().zip(used).filter(|(row, _)| sent.contains(&row.id)) {
            let Document::Opinion(opinion) = row.document.upgraded() else { continue };
            let Some(known) = found.get_mut(&opinion.about) else { continue };
            match opinion.covering_note() {
                _ if opinion.about.originator() != own => drop(known.states.opinions.insert(own, opinion.stance)),
                Some(note) => known.reply_by = note.reply_by,
                None => continue,
            }
            known.used.insert(own, used);
        }
        Ok(())
    }

    /// The own records among these, each with every party that was sent the text of that version and still has it.
    async fn readers_of(&self, records: &[&UsedRecord]) -> Result<BTreeSet<(RecordId, MemberId)>, AppError> {
        let own = records.iter().filter(|record| record.id.originator() == self.members.member());
        let versions: BTreeMap<RecordId, VersionId> = own.map(|record| (record.id, record.version)).collect();
        let copies = self.store.outbox().sent_copies(None, &Vec::from_iter(versions.keys().copied())).await;
        let readable = copies.map_err(InternalError::Store)?.into_iter().filter(|copy| {
            matches!(copy.holder.state, HolderState::Acknowledged | HolderState::Sent)
                && copy.holder.view >= ReleaseLevel::Read
                && versions.get(&copy.record) == Some(&copy.holder.version)
        });
        Ok(readable.map(|copy| (copy.record, copy.holder.party)).collect())
    }

    /// The own records of a base kind that are in force, and that the person may see.
    async fn own_rows(&self, person: &SpiffeId, kind: RecordKind) -> Result<Vec<StoredRecord>, AppError> {
        let mut found = Vec::new();
        let mut below = None;
        loop {
            let rows =
                self.store.records().list(Some(kind), below, ROWS_PER_PAGE).await.map_err(InternalError::Store)?;
            below = rows.get(ROWS_PER_PAGE - 1).map(|row| row.position);
            let is_shown =
                |row: &StoredRecord| ensure_not_taken_back(row).is_ok() && self.visibility.may_see_own(person, row);
            found.extend(rows.into_iter().filter(is_shown));
            if below.is_none() {
                return Ok(found);
            }
        }
    }
}
