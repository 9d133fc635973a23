//! The task to decide on paused shares.

use std::collections::BTreeMap;

use comity_core::RecordId;
use comity_core::messages::task::{TaskKind, Tick};

use crate::error::AppError;
use crate::policies::paused::PausedShare;
use crate::tasks::item::Item;
use crate::tasks::services::{TaskQuery, TaskServices};

impl TaskServices {
    /// One item for each record. Those of one cause are shown as one task.
    pub(super) async fn paused_shares(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let mut by_record = BTreeMap::<RecordId, Vec<PausedShare>>::new();
        for share in self.policies.paused_shares(of.person).await? {
            if !of.pending.sent.contains(&share.record) {
                by_record.entry(share.record).or_default().push(share);
            }
        }
        let items = by_record.into_iter().filter_map(|(record, shares)| Some((record, item(&shares)?)));
        let items = self.of_visible_records(of, items.collect()).await?;
        self.with_ticks(Tick::LeftPaused, of, items).await
    }
}

/// `shares` are of one record.
fn item(shares: &[PausedShare]) -> Option<Item> {
    let &PausedShare { record, cause, .. } = shares.first()?;
    let parties = shares.iter().map(|share| share.party).collect();
    let occasions = shares.iter().map(|it| format!("{record}/{}/{}/{}", it.party, it.cause, it.occasion));
    let tick_keys: Vec<String> = occasions.collect();
    let keys = tick_keys.iter().map(|occasion| format!("paused/{occasion}")).collect();
    let item = Item::new(TaskKind::DecidePausedShare { record, parties, cause }, record);
    Some(Item { keys, tick_keys, ..item.grouped(cause, 1).notified_with_group() })
}
