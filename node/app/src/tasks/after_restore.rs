//! The tasks to decide on shares of which a restore has lost the making or the end.

use std::collections::BTreeMap;

use comity_core::messages::task::{TaskKind, Tick};
use comity_core::{MemberId, RecordId};

use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::tasks::item::{Item, Name};
use crate::tasks::services::{TaskQuery, TaskServices};

impl TaskServices {
    /// One item for each record. They are shown as one task, which no tick ends.
    pub(super) async fn lost_shares(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let mut by_record = BTreeMap::<RecordId, Vec<MemberId>>::new();
        for (record, party) in self.policies.lost_shares().await?.into_keys() {
            by_record.entry(record).or_default().push(party);
        }
        let incarnation = self.store.access_log().incarnation().number;
        let items = by_record.into_iter().map(|(record, parties)| {
            let item = Item::new(TaskKind::DecideLostShare { record, parties }, record);
            (record, item.notified(&format!("lost-share/{incarnation}")).grouped("", 1).notified_with_group())
        });
        self.of_visible_records(of, items.collect()).await
    }

    /// One item for each record.
    pub(super) async fn shares_after_lost_take_backs(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let shares = self.store.shares_after_lost_take_backs().await.map_err(InternalError::Store)?;
        let items = shares.chunk_by(|a, b| a.record == b.record).filter_map(|shares| {
            let record = shares.first()?.record;
            let parties = shares.iter().map(|share| share.party).collect();
            let tick_keys = Vec::from_iter(shares.iter().map(|share| format!("{record}/{}/{}", share.party, share.at)));
            let keys = tick_keys.iter().map(|share| format!("take-back-again/{share}")).collect();
            Some((record, Item { keys, tick_keys, ..Item::new(TaskKind::TakeBackAgain { record, parties }, record) }))
        });
        let items = self.of_visible_records(of, items.collect()).await?;
        self.with_ticks(Tick::ShareKept, of, items).await
    }

    /// The items of those records that the person may see, with their titles and markings.
    pub(super) async fn of_visible_records(
        &self,
        of: &TaskQuery<'_>,
        mut items: BTreeMap<RecordId, Item>,
    ) -> Result<Vec<Item>, AppError> {
        let records: Vec<RecordId> = items.keys().copied().collect();
        let mut visible = Vec::new();
        for step in records.chunks(ROWS_PER_PAGE) {
            for (record, row) in self.records.visibility.visible_rows(of.person, step).await? {
                let title = Name::Title(record, row.document.title());
                visible.extend(items.remove(&record).map(|item| item.named(title).marked(row.document.marking())));
            }
        }
        Ok(visible)
    }
}
