//! The tasks around taking records back: what a suspended party holds, and the courts that must be told.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::RecordId;
use comity_core::members::roster::MemberStatus;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::records::document::{IntendedUse, Purpose};
use comity_core::sharing::holder::HolderState;
use comity_store::copies::FormerConsent;

use crate::error::{AppError, InternalError};
use crate::records::view::{ReceivedCopy, RecordView};
use crate::tasks::item::Item;
use crate::tasks::services::{TaskQuery, TaskServices};

impl TaskServices {
    /// One for each suspended or expelled party that holds records which nobody has taken back.
    pub(super) async fn records_of_inactive_parties(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let inactive = self.members.roster(|roster| {
            let others = roster.iter().filter(|it| it.status != MemberStatus::Active && it.row.member != of.own);
            Vec::from_iter(others.map(|it| (it.row.member, it.status == MemberStatus::Expelled, it.since)))
        });
        let mut items = Vec::new();
        for (party, is_expelled, since) in inactive {
            if !of.about.is_empty() && !of.about.contains(party.as_str()) {
                continue;
            }
            let mut held = self.records.reader.held_by(of.person, party, None, usize::MAX).await?;
            held.retain(|it| matches!(it.holder.state, HolderState::Acknowledged | HolderState::Sent));
            let records = BTreeSet::from_iter(held.iter().map(|it| it.record));
            if records.is_empty() {
                continue;
            }
            // An expulsion, or another suspension, needs a new decision.
            let occasion =
                format!("{party}/{}/{}", if is_expelled { "expelled" } else { "suspended" }, since.as_micros());
            let item = Item::new(TaskKind::DecideHeldRecords { party, is_expelled, records: records.len() }, party);
            items.push(Item {
                keys: vec![format!("held/{occasion}")],
                // INVARIANT: a tick covers only the records that its person was cleared for.
                tick_keys: records.iter().map(|record| format!("{occasion}/{record}")).collect(),
                ..item
            });
        }
        self.with_ticks(Tick::RecordsKept, of, items).await
    }

    /// One for each partner's record that was released for proceedings, and that the person cannot read for them
    /// any more. A retraction has no reason, so an edit or an expiry gives this task, too.
    pub(super) async fn courts_to_tell(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let mut consents = BTreeMap::<RecordId, Vec<FormerConsent>>::new();
        for consent in self.store.copies().former_consents().await.map_err(InternalError::Store)? {
            if self.policies.is_cleared(of.person, consent.record.originator(), &consent.marking, consent.since) {
                consents.entry(consent.record).or_default().push(consent);
            }
        }
        let mut items = Vec::new();
        for (record, mut consents) in consents {
            match self.records.reader.visible(of.person, record).await {
                Ok(RecordView::Received(copy)) => self.leave_out_renewed(record, &copy, &mut consents).await?,
                Ok(RecordView::Own(_)) | Err(AppError::NotFound(_)) => {}
                Err(error) => return Err(error),
            }
            if !consents.is_empty() {
                items.push(self.court_item(record, &consents).await?);
            }
        }
        self.with_ticks(Tick::CourtTold, of, items).await
    }

    /// A consent renews an earlier one only for the same court and the same version.
    async fn leave_out_renewed(
        &self,
        record: RecordId,
        copy: &ReceivedCopy,
        consents: &mut Vec<FormerConsent>,
    ) -> Result<(), AppError> {
        let Some(court) = court_of(copy) else { return Ok(()) };
        let histories = self.store.markings().histories(&[record]).await.map_err(InternalError::Store)?;
        let of_version = histories.values().flatten().filter(|it| it.version == copy.discover.version);
        let arrivals = BTreeSet::from_iter(of_version.map(|it| it.since));
        consents.retain(|consent| consent.purpose != court || !arrivals.contains(&consent.since));
        Ok(())
    }

    async fn court_item(&self, record: RecordId, consents: &[FormerConsent]) -> Result<Item, AppError> {
        let recalls = self.store.received_recalls().list(Some(record), 1).await.map_err(InternalError::Store)?;
        let is_recalled = !recalls.is_empty();
        // The court must be told again of a recall after a withdrawal, and if a consent came back and has gone again.
        let occasion = match consents.last() {
            Some(last) if !is_recalled => format!("{record}/{}", last.since.as_micros()),
            Some(_) | None => format!("{record}/recalled"),
        };
        let purposes = Vec::from_iter(BTreeSet::from_iter(consents.iter().map(|it| it.purpose.clone())));
        let item = Item::new(TaskKind::TellCourt { record, purposes, is_recalled }, record);
        let item = consents.iter().fold(item, |item, consent| item.marked(&consent.marking));
        Ok(Item { keys: vec![format!("court/{occasion}")], tick_keys: vec![occasion], ..item })
    }
}

/// The purpose of a copy that may be read for proceedings.
fn court_of(copy: &ReceivedCopy) -> Option<String> {
    let purpose = Purpose::from_text(copy.discover.terms.as_ref()?.purpose.as_deref()?);
    (copy.body.is_some() && purpose.intended_use == Some(IntendedUse::Proceedings)).then_some(purpose.text)
}
